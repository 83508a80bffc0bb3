package httpcache

import (
	"context"
	"math/bits"
	"time"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/cache/fanout"
	"mirrornet/pkg/internal/cache/flights"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
	"mirrornet/pkg/tracing"
)

const (
	// unsharedFor is how long requests for a key are not collapsed after a response that could not be shared.
	unsharedFor = 10 * time.Second
	// maxRounds limits how often a request waits for a fetch that turns out to be for another variant.
	maxRounds = 3
)

// Flight is a fetch that identical requests share.
type Flight struct {
	Request *Request
	Stored  Lookup
	// Route names the sources. Only flights with the same route are shared.
	Route string
	// NoSpare keeps the request apart from those that prefer their stale copy to the response.
	NoSpare bool
	// Fetch gets the response with [Cache.Ask] and [Cache.Read]. It runs on another goroutine, and may outlast the
	// request. Its arguments are Request and Stored, unless a purge has outdated them. All waiters get its error.
	Fetch func(context.Context, *Request, Lookup) (*Response, error)

	// The remaining fields let a request that joins an overdue flight fetch too. See [flights.Work].

	Endpoint string // is equal for requests that take about as long, given bodies of about the same length
	Responds func(since time.Time) bool
	Deadline time.Time
}

// work describes a flight for its group.
func (c *Cache) work(flight Flight) flights.Work[*Response] {
	req := flight.Request
	kind := flights.Kind{Name: flight.Endpoint, Size: 1 + bits.Len(uint(len(req.Body)))}

	return flights.Work[*Response]{Run: c.run(flight), Kind: kind,
		Responds: flight.Responds, Failed: (*Response).hidesFailure, Deadline: flight.Deadline,
		Anew: req.NoFallback} // an earlier fetch may predate the purge
}

// hidesFailure reports whether a fetch has got an error, or a stale response in its place.
func (resp *Response) hidesFailure() bool {
	return Unusable(resp.FwdStatus) || (resp.FromStore && !resp.Hit)
}

// Collapses reports whether a request may share its response with others. If not, other caches cannot help it either.
func (c *Cache) Collapses(req *Request) bool {
	return !c.unshared.Has(req.collapseKey(), c.Settings().Now()) && !req.rules().NoStore()
}

// Join runs a flight or joins a running one, which stores its response. If the response cannot be shared, Join starts a
// private flight. Unless it fails, the caller closes the Result.
func (c *Cache) Join(ctx context.Context, flight Flight) (Result, error) {
	cfg := c.Settings()
	var (
		resp      *Response
		collapsed bool
		err       error
	)
	req := flight.Request
	key, alone := c.flightKey(flight), !c.Collapses(req)

	var arrived time.Time
	if req.NoFallback {
		arrived = cfg.Now()
	}

	for range maxRounds {
		if alone {
			break
		}

		resp, collapsed, err = c.share(ctx, key, flight)
		if err != nil {
			return Result{}, err
		}

		// An edge sends NoFallback after a purge, and trusts the result. An earlier fetch may predate that purge.
		if collapsed && resp.Entry.RequestTime.Before(arrived) {
			key.afterFetch = resp.Entry.RequestTime.UnixNano()
			continue
		}
		if resp.since != flight.Request.Since.Stamp() && req.purged(resp.since, resp.Entry) != purge.Valid {
			flight.Request, flight.Stored = req.atCurrentPosition(), req.AfterPurges(flight.Stored, cfg.Now)
			key.afterPurge = flight.Request.Since.Stamp()
			continue
		}
		if req.ByVary && collapsed && rfc9111.VaryKey(resp.vary, req.ClientHeader) != resp.variant {
			key.variant = rfc9111.VaryKey(resp.vary, req.ClientHeader) // each variant gets its own flight
			continue
		}

		mayShare := !collapsed || req.canShare(resp, cfg.Now())
		if !mayShare && resp.Stream != nil && resp.Stream.Filed() {
			mayShare = c.stillValid(ctx, flight, resp)
		}
		if !mayShare {
			break // all waiters now fetch in parallel
		}
		if collapsed {
			cfg.Metrics.Collapsed()
			tracing.FromContext(ctx).Collapsed(resp.leader)
		}
		if resp.Stream == nil {
			return Result{resp, collapsed, nil}, nil
		}

		r, stalled := resp.open(ctx, collapsed)
		if r != nil {
			return Result{resp, collapsed, r}, nil
		}
		if stalled {
			continue
		}
		if err := resp.Stream.Err(); err != nil {
			return Result{}, &fetch.Error{Unusable: true}
		}
		break
	}
	if resp != nil && resp.Stream != nil && resp.Stream.Windowed() && req.NeedsFullBody {
		return Result{}, ErrPass
	}
	cfg.Metrics.Unshared()
	var own flights.Group[flightKey, *Response]
	if resp, _, err = own.Do(ctx, key, c.work(flight)); err != nil {
		return Result{}, err
	}
	if resp.Stream == nil {
		return Result{Response: resp}, nil
	}
	if r, ok := resp.Stream.Open(true); ok {
		return Result{resp, false, r}, nil
	}
	return Result{}, &fetch.Error{Unusable: true} // it has broken off already
}

// flightKey is equal for interchangeable fetches.
type flightKey struct {
	request, route, variant string
	noSpare                 bool

	// A request never joins a flight from before an invalidation or a change of data. Join checks for purges.
	invalidations    uint64
	purgeGroup, data string

	// The requests that a flight cannot serve share the next one.
	afterFetch  int64 // when that flight's request was sent, in Unix nanoseconds
	afterPurge  purge.Stamp
	afterStalls int
}

func (c *Cache) flightKey(flight Flight) flightKey {
	req, lookup := flight.Request, flight.Stored
	key := flightKey{request: req.collapseKey(), route: flight.Route, noSpare: flight.NoSpare,
		invalidations: c.storage.invalidations.of(req.fetchKey()), purgeGroup: req.Since.Group()}

	if req.Data != nil {
		key.data = req.Data.Fingerprint()
	}
	if lookup.variants {
		key.variant = rfc9111.VaryKey(lookup.response.Vary, req.ClientHeader)
	}
	return key
}

// Await is Join for a renewal, which no client waits for. The caller must not read the body of the response.
func (c *Cache) Await(ctx context.Context, flight Flight) (*Response, error) {
	resp, _, err := c.share(ctx, c.flightKey(flight), flight)
	if err == nil && resp.Stream != nil {
		resp.Stream.Keep()
	}
	return resp, err
}

// run returns the function that fetches and stores a response once for all waiters. It publishes a long response as
// soon as the body starts.
func (c *Cache) run(flight Flight) func(context.Context, func(*Response) bool) (*Response, error) {
	cfg := c.Settings()
	req, lookup := flight.Request, flight.Stored
	return func(ctx context.Context, publish func(*Response) bool) (*Response, error) {
		// Another flight may have stored a response after the lookup.
		if !lookup.Found() && c.storage.writes.of(req.fetchKey()) != lookup.writes {
			if again := c.storage.lookUp(ctx, req); again.Fresh() {
				hit := req.Stale(again, "")
				hit.Hit = true
				hit.Fwd = ""
				hit.since = req.Since.Stamp()
				return hit, nil
			}
		}
		kept := lookup
		if lookup.variants {
			kept.response = nil
		}
		cfg.Metrics.Flight()
		resp, err := flight.Fetch(ctx, req, kept)
		if err != nil {
			return nil, err
		}

		resp.leader = tracing.FromContext(ctx)
		resp.since = req.Since.Stamp()
		resp.outdated = lookup.longKey()
		c.noteFetched(ctx, req, kept, resp)

		if resp.in != nil {
			c.prepareDownload(ctx, req, resp, lookup)
		}

		// A file is shared in any case, if need be after a validation.
		shared := resp.shared || resp.FromStore || resp.common || resp.hasFile()
		if !c.AlwaysCollapse && !shared && !c.ClientLimited(resp.FwdStatus) {
			c.unshared.Add(req.collapseKey(), unsharedFor, cfg.Now())
		}

		if resp.in == nil {
			resp.Stored = resp.storable && c.fits(resp.Entry.Body) && c.storage.mayStore(req, resp)
			c.keep(ctx, req, resp, resp.Entry.Body)
			c.stalls.noteComplete(req, resp)
			return resp, nil
		}

		if resp.hasFile() {
			key := c.flightKey(Flight{Request: req})
			c.offerDownload(key, resp)
			defer c.downloads.CompareAndDelete(key, resp)
		}
		if !publish(resp) { // no client waits any more, or another attempt has won
			resp.Stream.Finish(fanout.ErrAbandoned)
			resp.Discard()
			return nil, flights.ErrAbandoned
		}

		c.downloadRest(ctx, req, resp)
		return resp, nil
	}
}

// keep stores a complete response if it is storable, or deletes the response that it replaces.
func (c *Cache) keep(ctx context.Context, req *Request, resp *Response, body store.Body) {
	switch {
	case resp.storable:
		if resp.shared || body.Source() != nil {
			c.unshared.Delete(req.collapseKey())
		}
		if c.storage.mayStore(req, resp) {
			entry := *resp.Entry
			entry.Body = body
			c.storage.put(context.WithoutCancel(ctx), req, resp, &entry)
			c.storage.writes.add(req.fetchKey(), time.Time{})
		}
	case resp.Replaces:
		c.storage.delete(ctx, req.Key)
	}
}
