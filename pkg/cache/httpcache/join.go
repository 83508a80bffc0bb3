package httpcache

import (
	"context"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/observe/tracing"
	"mirrornet/pkg/util/singleflight"
)

// This file is a request's side of a flight: it waits for the response, and decides whether it may use it. The request
// that has started a flight is its leader. Each other waiter is "collapsed" (RFC 9211 §2.6).

// maxRounds limits the shared flights that one request waits for. After the last one, it fetches alone.
const maxRounds = 3

// roundResult is what a request does once a shared flight has a response.
//
//	result      the response                                         the request
//	served      suits the request                                    gets it
//	nextFlight  is too old, purged, another variant, or has stalled  shares another flight, up to maxRounds in all
//	ownFlight   is not for other clients, or takes no more readers   fetches alone
//	brokenOff   has a body that has failed already                   fails
type roundResult uint8

const (
	served roundResult = iota
	nextFlight
	ownFlight
	brokenOff
)

// waiter is a request within [Cache.Join]. Its flight and key change from round to round.
type waiter struct {
	cache     *Cache
	flight    Flight
	key       flightKey
	notBefore time.Time // another request's fetch must not have begun earlier; zero unless Request.NoFallback is set
}

// Collapses reports whether a request may share its response with others. It may not if it says no-store, or for
// collapsePause after a response for its key could not be shared.
func (c *Cache) Collapses(req *Request) bool {
	paused := c.pausedKeys.Has(req.collapseKey(), c.Now())
	return !paused && !req.rules().NoStore()
}

// Join starts a flight, or waits for a running one. The flight stores its response. If the request may not use that
// response, Join fetches another. Unless Join fails, the caller closes the Result.
func (c *Cache) Join(ctx context.Context, flight Flight) (Result, error) {
	req := flight.Request
	w := waiter{cache: c, flight: flight, key: c.flightKey(flight)}

	if !c.Collapses(req) {
		return w.fetchAlone(ctx)
	}
	if req.NoFallback {
		w.notBefore = c.Now()
	}

	var last *Response
	for range maxRounds {
		resp, collapsed, err := c.flights.Do(ctx, w.key, c.work(w.flight))
		if err != nil {
			return Result{}, err
		}
		last = resp

		res, next := w.receive(ctx, resp, collapsed)
		if next == served {
			return res, nil
		}
		if next == brokenOff {
			return Result{}, &fetch.Error{Unusable: true}
		}
		if next == ownFlight {
			break
		}
	}

	// The request needs the whole body at once, but the last one had no room in memory or on disk. A fetch of its own
	// would end in the same way.
	if req.NeedsFullBody && last.isWindowed() {
		return Result{}, ErrPass
	}
	return w.fetchAlone(ctx)
}

// isWindowed reports whether the body is streamed, and each piece is dropped once its readers have it.
func (resp *Response) isWindowed() bool { return resp.Stream != nil && resp.Stream.Windowed() }

// isArrivingInFile reports whether the body is being downloaded to a file of the disk tier.
func (resp *Response) isArrivingInFile() bool { return resp.Stream != nil && resp.Stream.Filed() }

// receive decides what the request does with a shared flight's response. It prepares w for the next flight if one is
// needed. The Result is empty unless the request is served.
func (w *waiter) receive(ctx context.Context, resp *Response, collapsed bool) (Result, roundResult) {
	req := w.flight.Request

	// An edge sends NoFallback after a purge, and stores the result as fresh. A fetch that began before the request
	// arrived may have read the purged data.
	if collapsed && resp.Entry.RequestTime.Before(w.notBefore) {
		w.key.afterFetch = resp.Entry.RequestTime.UnixNano()
		return Result{}, nextFlight
	}

	// The next flight begins after the purge. It must not validate a stored response that the purge has removed.
	if req.arrivedAfterPurgeOf(resp) {
		w.flight.Request = req.atCurrentPosition()
		w.flight.Stored = req.AfterPurges(w.flight.Stored, w.cache.Now)
		w.key.afterPurge = w.flight.Request.Since.Stamp()
		return Result{}, nextFlight
	}

	// The flight has fetched the response for this very request.
	if !collapsed {
		return resp.resultFor(ctx, collapsed)
	}

	// Only the response has shown which headers it varies by. Each variant gets a flight of its own.
	if req.Kind.UsesVary() {
		variant := rfc9111.VaryKey(resp.vary, req.ClientHeader)
		if variant != resp.variant {
			w.key.variant = variant
			return Result{}, nextFlight
		}
	}

	// The response may be private, and so may the next one. The waiters therefore all fetch at the same time.
	mayShare := req.canShare(resp, w.cache.Now())
	if !mayShare && resp.isArrivingInFile() {
		mayShare = w.cache.stillValid(ctx, w.flight, resp) // a 304 saves a second long download
	}
	if !mayShare {
		return Result{}, ownFlight
	}

	w.cache.Metrics.Collapsed()
	tracing.FromContext(ctx).Collapsed(resp.leader)
	return resp.resultFor(ctx, collapsed)
}

// arrivedAfterPurgeOf reports whether a purge forbids giving a flight's response to req.
func (req *Request) arrivedAfterPurgeOf(resp *Response) bool {
	// With equal stamps, any later purge has come after req arrived. A purge promises nothing to requests that were
	// running already, and frequent purges would otherwise keep them fetching.
	if resp.stamp == req.Since.Stamp() {
		return false
	}
	return req.purged(resp.stamp, resp.Entry) != purge.Valid
}

// resultFor returns one waiter's view of a response that it may use. A streamed body needs a reader for that.
func (resp *Response) resultFor(ctx context.Context, collapsed bool) (Result, roundResult) {
	if resp.Stream == nil {
		return Result{Response: resp, Collapsed: collapsed}, served
	}

	reader, stalled := resp.readerFor(ctx, collapsed)
	if reader != nil {
		return Result{Response: resp, Collapsed: collapsed, Reader: reader}, served
	}

	// The source has stopped sending. The client has got nothing yet, so it can still turn to another download.
	if stalled {
		return Result{}, nextFlight
	}
	if resp.Stream.Err() != nil {
		return Result{}, brokenOff
	}

	// The start of the body has been dropped already, or the body allows only one reader.
	return Result{}, ownFlight
}

// fetchAlone runs a flight that no other request can join. Its response is stored like any other.
func (w *waiter) fetchAlone(ctx context.Context) (Result, error) {
	w.cache.Metrics.Unshared()

	var own singleflight.Group[flightKey, *Response]
	resp, _, err := own.Do(ctx, w.key, w.cache.work(w.flight))
	if err != nil {
		return Result{}, err
	}
	if resp.Stream == nil {
		return Result{Response: resp}, nil
	}

	// The leader fails to open a body only if that has broken off already.
	const asLeader = true
	reader, ok := resp.Stream.Open(asLeader)
	if !ok {
		return Result{}, &fetch.Error{Unusable: true}
	}
	return Result{Response: resp, Reader: reader}, nil
}

// Await is [Cache.Join] for a background revalidation, which no client waits for. The caller must not read the body of
// the response.
func (c *Cache) Await(ctx context.Context, flight Flight) (*Response, error) {
	resp, _, err := c.flights.Do(ctx, c.flightKey(flight), c.work(flight))
	if err != nil {
		return resp, err
	}

	// No client sees this response, so each would go on getting the stale copy while it is revalidated again.
	if req := flight.Request; req.isWithdrawnBy(resp) {
		c.storage.delete(ctx, req.Key)
		if req.fileKey != "" {
			c.storage.delete(ctx, req.fileKey)
		}
	}

	// The download would otherwise depend on the last client that happens to read it, and might not be stored.
	if resp.Stream != nil {
		resp.Stream.Keep()
	}
	return resp, nil
}

// isWithdrawnBy reports whether a response that is not stored ends the stored one nevertheless (RFC 9111 §4.3.3).
func (req *Request) isWithdrawnBy(resp *Response) bool {
	// The API and mirrored files have their own rules, by which a copy outlasts a denial.
	if req.Kind != Site {
		return false
	}

	if resp.storable || resp.Hit || resp.isFailure() {
		return false
	}

	// With no-store, the client has kept the response out of the store, and not the source.
	return !req.rules().NoStore()
}
