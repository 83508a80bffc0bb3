package httpcache

import (
	"context"
	"math/bits"
	"time"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/trail"
	"mirrornet/pkg/util/observe/tracing"
	"mirrornet/pkg/util/singleflight"
)

// This file runs a flight: it fetches one response, hands it to the waiting requests, and stores it. join.go has the
// side of those requests.

// collapsePause is how long requests for a key are not collapsed after a response that could not be shared.
const collapsePause = 10 * time.Second

// Flight is a fetch that identical requests share.
type Flight struct {
	Request *Request
	Stored  Lookup // what the store held before the flight
	// Route names the sources. Only flights with the same route are shared.
	Route string
	// NoStaleCopy is for a second Join, after the first flight has rejected the source's response in favour of a stale
	// copy that this request lacks. Requests that set it share flights only with each other.
	NoStaleCopy bool
	// Fetch gets the response with a [Query] and [Cache.Read]. It must use its arguments, which may differ from
	// Request and Stored. It is called for two purposes:
	//
	//   - A flight calls it on another goroutine, and may outlast the request. All waiters get its error.
	//   - Join calls it on the request's goroutine, to validate another request's download. The Lookup then has that
	//     download's header and no body. Join discards the result, and takes anything but a 304 for a refusal.
	Fetch func(context.Context, *Request, Lookup) (*Response, error)

	// If a flight is overdue, a request that joins it may start a second run. The remaining fields control that.

	// Endpoint is equal for requests that take about as long, given bodies of about the same length.
	Endpoint string
	// Responds, if not nil, reports whether the source has shown since a time that a second run may do better.
	Responds func(since time.Time) bool
	// Deadline, if not zero, ends the wait for a flight that further runs have prolonged.
	Deadline time.Time
}

// flightKey is equal for the requests that may wait for the same flight.
type flightKey struct {
	request     string // see collapseKey
	route       string
	variant     string // empty until the request knows which headers the response varies by
	noStaleCopy bool

	// A request never joins a flight that began before an invalidation or a change of data or of origins.
	invalidations uint64
	data          string // its fingerprint, or else the label of the origins

	// purgeGroup changes with each purge, so a request that arrives after one starts a new flight. While purges are
	// frequent, it changes less often. Such a request may then wait for the older flight, and Join checks that flight's
	// response against the purge log.
	purgeGroup string

	// A request changes one of these fields if a flight's response cannot serve it. The other waiters of that flight
	// make the same change, so they all meet again in one further flight.
	afterFetch int64 // when the first flight's request was sent, in Unix nanoseconds
	afterPurge purge.Stamp
}

func (c *Cache) flightKey(flight Flight) flightKey {
	req := flight.Request
	key := flightKey{
		request:       req.collapseKey(),
		route:         flight.Route,
		noStaleCopy:   flight.NoStaleCopy,
		invalidations: c.storage.invalidations.of(req.fetchKey()),
		purgeGroup:    req.Since.Group(),
	}

	if req.Data != nil {
		key.data = req.Data.Fingerprint()
	}
	if key.data == "" && req.Origins != nil {
		key.data = req.Origins.label
	}

	// The store has other variants, so their Vary is known. The request need not wait for a flight of the wrong one.
	if flight.Stored.variants {
		key.variant = rfc9111.VaryKey(flight.Stored.response.Vary, req.ClientHeader)
	}
	return key
}

// work describes a flight for package singleflight.
func (c *Cache) work(flight Flight) singleflight.Work[*Response] {
	req := flight.Request

	// Request bodies count as equally long if their lengths have the same number of binary digits. The size is never
	// zero, because the zero Kind would forbid a second run.
	kind := singleflight.Kind{Name: flight.Endpoint, Size: 1 + bits.Len(uint(len(req.Body)))}

	// A flight whose clients have all left may have begun before a purge. A request with NoFallback follows a purge, so
	// it starts a new flight instead of taking that one over.
	anew := req.NoFallback

	return singleflight.Work[*Response]{
		Run: func(ctx context.Context, publish func(*Response) bool) (*Response, error) {
			return c.runFlight(ctx, flight, publish)
		},
		Kind:     kind,
		Responds: flight.Responds,
		Failed:   (*Response).isFailure,
		Deadline: flight.Deadline,
		Anew:     anew,
		Replaces: c.giveWay,
		Waited:   adoptTrail,
	}
}

// adoptTrail tells a collapsed request which sources it has waited for.
func adoptTrail(own, leader context.Context, since time.Time) {
	trail.Of(own).Adopt(trail.Of(leader), since)
}

// isFailure reports whether the source has failed. If the flight has a second run, the waiters wait for that one.
func (resp *Response) isFailure() bool {
	if Unusable(resp.FwdStatus) {
		return true
	}

	// A stored response that is no hit is a stale copy, which stands in for the source's response.
	return resp.FromStore && !resp.Hit
}

// runFlight fetches and stores a response once for all waiters. They get a complete response when runFlight returns,
// and a streamed one earlier, through publish.
func (c *Cache) runFlight(ctx context.Context, flight Flight, publish func(*Response) bool) (*Response, error) {
	req := flight.Request

	// Another flight may have stored the response and ended between this request's lookup and its call of Join.
	hit := c.storedSince(ctx, req, flight.Stored)
	if hit != nil {
		return hit, nil
	}

	ctx = req.withStream(ctx)
	resp, err := c.fetchResponse(ctx, flight)
	if err != nil {
		return nil, err
	}

	if resp.in != nil {
		c.prepareDownload(ctx, req, resp, flight.Stored)
	}
	if c.pausesCollapsing(resp) {
		c.pausedKeys.Add(req.collapseKey(), collapsePause, c.Now())
	}

	if resp.in != nil {
		return c.publishAndDownload(ctx, req, resp, publish)
	}

	if resp.storable && c.fits(resp.Entry.Body) {
		resp.Stored = c.storage.mayStore(req, resp)
	}
	c.keep(ctx, req, resp, resp.Entry.Body)
	c.stalls.noteComplete(req, resp)
	return resp, nil
}

// storedSince returns a fresh response that has been stored since a lookup missed, or nil.
func (c *Cache) storedSince(ctx context.Context, req *Request, earlier Lookup) *Response {
	// The request did not miss. Its caller wants the source to be asked, whatever is stored.
	if earlier.Found() {
		return nil
	}

	// No flight of this node has stored a response under the key since then, so a second read would probably only delay
	// the miss.
	if c.storage.writes.of(req.fetchKey()) == earlier.writes {
		return nil
	}

	lookup := c.storage.lookUp(ctx, req)
	if !lookup.Fresh() {
		return nil
	}

	// The other waiters compare the hit's variant and stamp with their own.
	hit := lookup.Hit("")
	hit.setVariant(req, hit.Entry.Header)
	hit.stamp = req.Since.Stamp()
	return hit
}

// fetchResponse calls [Flight.Fetch], and adds to the response what the waiters and the store must know of its flight.
func (c *Cache) fetchResponse(ctx context.Context, flight Flight) (*Response, error) {
	req, stored := flight.Request, flight.Stored

	// The index of the other variants is no response, so a 304 must not be taken to confirm it.
	if stored.variants {
		stored.response = nil
	}

	c.Metrics.Flight()
	resp, err := flight.Fetch(ctx, req, stored)
	if err != nil {
		return nil, err
	}

	resp.leader = tracing.FromContext(ctx)
	resp.stamp = req.Since.Stamp()
	resp.outdated = stored.longKey()
	c.noteFetched(ctx, req, stored, resp)
	return resp, nil
}

// pausesCollapsing reports whether the next requests for a response's key should fetch at once. If this response serves
// only one client, the next one probably does too, and the other clients would wait for it in vain.
func (c *Cache) pausesCollapsing(resp *Response) bool {
	// The owner of the cache would rather let clients wait than send its source more requests.
	if c.AlwaysCollapse {
		return false
	}

	// The waiters can use this response.
	if resp.answersOthers || resp.alwaysShared {
		return false
	}

	// A stale copy says nothing about the source's next response.
	if resp.FromStore {
		return false
	}

	// A long download is costly, so clients keep waiting for each other. While it runs, a waiter can share it if the
	// source confirms its validator (stillValid). Without a validator, or if the body file is complete already, the
	// waiters fetch alone afterwards.
	if resp.hasBodyFile() {
		return false
	}

	// One client's rate limit says nothing about the responses that the other clients get.
	return !c.ClientLimited(resp.FwdStatus)
}

// publishAndDownload hands a streamed response to the waiters, and returns when its download has ended. The flight
// stays open meanwhile, so later requests can read the same download.
func (c *Cache) publishAndDownload(ctx context.Context, req *Request, resp *Response,
	publish func(*Response) bool) (*Response, error) {
	// The download of a file may last so long that the sources change. Later requests then have another route, and do
	// not find this flight. They find the download under a key without a route.
	if resp.hasBodyFile() {
		key := c.flightKey(Flight{Request: req})
		c.offerDownload(key, resp)
		defer c.downloads.CompareAndDelete(key, resp)
	}

	// Nobody takes the response if all clients have left, or if the flight's other run has answered first.
	taken := publish(resp)
	if !taken {
		resp.Stream.Finish(fanout.ErrAbandoned)
		resp.Discard()
		return nil, singleflight.ErrAbandoned
	}

	c.downloadRest(ctx, req, resp)
	return resp, nil
}
