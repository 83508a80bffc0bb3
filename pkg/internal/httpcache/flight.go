package httpcache

import (
	"context"
	"math/bits"
	"strconv"
	"time"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/fanout"
	"mirrornet/pkg/internal/flights"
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
	p := flight.Request
	kind := flights.Kind{Name: flight.Endpoint, Size: 1 + bits.Len(uint(len(p.Body)))}

	return flights.Work[*Response]{Run: c.run(flight), Kind: kind,
		Responds: flight.Responds, Failed: (*Response).hidesFailure, Deadline: flight.Deadline,
		Anew: p.NoFallback} // an earlier fetch may predate the purge
}

// hidesFailure reports whether a fetch has got an error, or a stale response in its place.
func (f *Response) hidesFailure() bool { return Unusable(f.FwdStatus) || (f.FromStore && !f.Hit) }

// Collapses reports whether a request may share its response with others. If not, other caches cannot help it either.
func (c *Cache) Collapses(p *Request) bool {
	_, alone := c.unshared.Get(p.collapseKey(), c.Settings().Now())
	return !alone && !p.rules().NoStore()
}

// Join runs a flight or joins a running one, which stores its response. If the response cannot be shared, Join starts a
// private flight. Unless it fails, the caller closes the Result.
func (c *Cache) Join(ctx context.Context, flight Flight) (Result, error) {
	cfg := c.Settings()
	var (
		f         *Response
		collapsed bool
		err       error
	)
	p := flight.Request
	key, alone := c.flightKey(flight), !c.Collapses(p)

	var arrived time.Time
	if p.NoFallback {
		arrived = cfg.Now()
	}

	for range maxRounds {
		if alone {
			break
		}

		f, collapsed, err = c.share(ctx, key, flight)
		if err != nil {
			return Result{}, err
		}

		// An edge sends NoFallback after a purge, and trusts the result. An earlier fetch may predate that purge.
		if collapsed && f.Entry.RequestTime.Before(arrived) {
			key += "\nafter the fetch of " + strconv.FormatInt(f.Entry.RequestTime.UnixNano(), 10)
			continue
		}
		if f.since != flight.Request.Since.Stamp() && p.purged(f.since, f.Entry) != purge.Valid {
			flight.Request, flight.Stored = p.atCurrentPosition(), p.AfterPurges(flight.Stored, cfg.Now)
			key += "\nafter " + string(flight.Request.Since.Stamp())
			continue
		}
		if p.ByVary && collapsed && rfc9111.VaryKey(f.vary, p.ClientHeader) != f.variant {
			key += "\n" + rfc9111.VaryKey(f.vary, p.ClientHeader) // each variant gets its own flight
			continue
		}

		mayShare := !collapsed || p.canShare(f, cfg.Now())
		if !mayShare && f.Stream != nil && f.Stream.Filed() {
			mayShare = c.stillValid(ctx, flight, f)
		}
		if !mayShare {
			break // all waiters now fetch in parallel
		}
		if collapsed {
			cfg.Metrics.Collapsed()
			tracing.FromContext(ctx).Collapsed(f.leader)
		}
		if f.Stream == nil {
			return Result{f, collapsed, nil}, nil
		}

		r, stalled := f.open(ctx, collapsed)
		if r != nil {
			return Result{f, collapsed, r}, nil
		}
		if stalled {
			continue
		}
		if err := f.Stream.Err(); err != nil {
			return Result{}, &fetch.Error{Unusable: true}
		}
		break
	}
	if f != nil && f.Stream != nil && f.Stream.Windowed() && p.NeedsFullBody {
		return Result{}, ErrPass
	}
	cfg.Metrics.Unshared()
	var own flights.Group[string, *Response]
	if f, _, err = own.Do(ctx, "", c.work(flight)); err != nil {
		return Result{}, err
	}
	if f.Stream != nil {
		r, ok := f.Stream.Open(true)
		if !ok { // already truncated
			return Result{}, &fetch.Error{Unusable: true}
		}
		return Result{f, false, r}, nil
	}
	return Result{Response: f}, nil
}

// flightKey is equal for interchangeable fetches.
func (c *Cache) flightKey(flight Flight) string {
	p, s := flight.Request, flight.Stored

	var data, variant string
	if p.Data != nil {
		data = p.Data.Fingerprint()
	}
	if s.variants {
		variant = rfc9111.VaryKey(s.response.Vary, p.ClientHeader)
	}

	// A request never joins a flight from before an invalidation or a change of data. Join checks for purges.
	invalidations := strconv.FormatUint(c.storage.invalidations.of(p.fetchKey()), 10)
	return p.collapseKey() + "\n" + invalidations + " " + p.Since.Group() + " " + data + "\n" + flight.Route + "\n" +
		variant
}

// Await is Join for a renewal, which no client waits for. The caller must not read the body of the response.
func (c *Cache) Await(ctx context.Context, flight Flight) (*Response, error) {
	f, _, err := c.share(ctx, c.flightKey(flight), flight)
	if err == nil && f.Stream != nil {
		f.Stream.Keep()
	}
	return f, err
}

// run returns the function that fetches and stores a response once for all waiters. It publishes a long response as
// soon as the body starts.
func (c *Cache) run(flight Flight) func(context.Context, func(*Response) bool) (*Response, error) {
	cfg := c.Settings()
	p, s := flight.Request, flight.Stored
	return func(ctx context.Context, publish func(*Response) bool) (*Response, error) {
		if !s.Found() && c.storage.writes.of(p.fetchKey()) != s.writes { // another flight stored a response after the lookup
			if again := c.storage.lookUp(ctx, p); again.Fresh() {
				hit := p.Stale(again, "")
				hit.Hit = true
				hit.Fwd = ""
				hit.since = p.Since.Stamp()
				return hit, nil
			}
		}
		kept := s
		if s.variants {
			kept.response = nil
		}
		cfg.Metrics.Flight()
		f, err := flight.Fetch(ctx, p, kept)
		if err != nil {
			return nil, err
		}

		f.leader = tracing.FromContext(ctx)
		f.since = p.Since.Stamp()
		f.outdated = s.longKey()

		if f.in != nil {
			c.prepareDownload(ctx, p, f, s)
		}

		// A file is shared in any case, if need be after a validation.
		shared := f.shared || f.FromStore || f.common || f.hasFile()
		if !c.AlwaysCollapse && !shared && !c.ClientLimited(f.FwdStatus) {
			now := cfg.Now()
			c.unshared.Put(p.collapseKey(), struct{}{}, now.Add(unsharedFor), now)
		}

		if f.in == nil {
			f.Stored = f.storable && c.fits(f.Entry.Body) && c.storage.mayStore(p, f)
			c.keep(ctx, p, f, f.Entry.Body)
			c.stalls.noteComplete(p, f)
			return f, nil
		}

		if f.hasFile() {
			key := c.flightKey(Flight{Request: p})
			c.offerDownload(key, f)
			defer c.downloads.CompareAndDelete(key, f)
		}
		if !publish(f) { // no client waits any more, or another attempt has won
			f.Stream.Finish(fanout.ErrAbandoned)
			f.Discard()
			return nil, flights.ErrAbandoned
		}

		c.downloadRest(ctx, p, f)
		return f, nil
	}
}

// keep stores a complete response if it is storable, or deletes the response that it replaces.
func (c *Cache) keep(ctx context.Context, p *Request, f *Response, body store.Body) {
	switch {
	case f.storable:
		if f.shared || body.Source() != nil {
			c.unshared.Delete(p.collapseKey())
		}
		if c.storage.mayStore(p, f) {
			resp := *f.Entry
			resp.Body = body
			c.storage.put(context.WithoutCancel(ctx), p, f, &resp)
			c.storage.writes.add(p.fetchKey(), time.Time{})
		}
	case f.Replaces:
		c.storage.delete(ctx, p.Key)
	}
}
