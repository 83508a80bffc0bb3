package httpcache

import (
	"context"
	"strconv"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/collapse"
	"mirrornet/pkg/fetch"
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

// unshared marks a key whose last response could not be shared.
type unshared struct {
	long bool // the body was too long
}

// join gets a stage's response from a shared flight. If alone is set or the response cannot be shared, it starts a
// private flight.
func (c *Cache) join(ctx context.Context, st *Stage, s lookup, alone bool) (Result, error) {
	cfg := c.Settings()
	var (
		f         *Response
		collapsed bool
		err       error
	)
	p := st.Request
	key := c.flightKey(st, s)

	var arrived time.Time
	if p.NoFallback {
		arrived = cfg.Now()
	}

	for range maxRounds {
		if alone {
			break
		}

		f, collapsed, err = c.flights.Share(ctx, key, c.flight(st, s))
		if err != nil {
			return Result{}, err
		}

		// An edge sends NoFallback after a purge, and trusts the result. An earlier fetch may predate that purge.
		if collapsed && f.Entry.RequestTime.Before(arrived) {
			key += "\nafter the fetch of " + strconv.FormatInt(f.Entry.RequestTime.UnixNano(), 10)
			continue
		}
		if f.since != st.Request.Since.Stamp() && p.purged(f.since, f.Entry) != purge.Valid {
			st = st.atCurrentPosition()
			s, key = p.afterPurges(s, cfg.Now), key+"\nafter "+string(st.Request.Since.Stamp())
			continue
		}
		if p.ByVary && collapsed && rfc9111.VaryKey(f.vary, p.ClientHeader) != f.variant {
			key += "\n" + rfc9111.VaryKey(f.vary, p.ClientHeader) // each variant gets its own flight
			continue
		}
		if collapsed && !p.canShare(f, cfg.Now()) {
			break // all waiters now fetch in parallel
		}
		if collapsed {
			cfg.Metrics.Collapsed()
			tracing.FromContext(ctx).Collapsed(f.leader)
		}
		if f.Stream == nil {
			return Result{f, collapsed, nil}, nil
		}
		if r, ok := f.Stream.Open(!collapsed); ok {
			return Result{f, collapsed, r}, nil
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
	var own collapse.Group[string, *Response]
	if f, _, err = own.Share(ctx, "", c.flight(st, s)); err != nil {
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
func (c *Cache) flightKey(st *Stage, s lookup) string {
	// a request never joins a flight from before an invalidation or a change of data; join checks for purges
	key := st.Request.collapseKey() + "\n" + strconv.FormatUint(c.storage.invalidations.of(st.Request.Key), 10) +
		" " + st.Request.Since.Group() + " " + st.Request.Fingerprints[apispec.AllData]
	switch {
	case st.Kind == Sibling:
		key += "\nsibling"
	case st.Kind == Regions:
		key += "\nregions"
	case len(st.Nodes) > 0: // a request that needs the origin must not join a flight to the parent
		key += "\nparent"
	}
	if s.variants {
		key += "\n" + rfc9111.VaryKey(s.response.Vary, st.Request.ClientHeader)
	}
	return key
}

// share runs or joins a flight on behalf of a background revalidation.
func (c *Cache) share(ctx context.Context, st *Stage, s lookup) (*Response, error) {
	st.wait = c.timeout(st.Request)
	f, collapsed, err := c.flights.Share(ctx, c.flightKey(st, s), c.flight(st, s))
	if err == nil && !collapsed && f.Rest != nil {
		f.Rest.Close()
	}
	return f, err
}

// flight returns the function that fetches and stores a response once for all waiters. It publishes a long response
// as soon as the body starts.
func (c *Cache) flight(st *Stage, s lookup) func(context.Context, func(*Response)) (*Response, error) {
	cfg := c.Settings()
	p := st.Request
	return func(ctx context.Context, publish func(*Response)) (*Response, error) {
		if !s.found() && c.storage.writes.of(p.Key) != s.writes { // another flight stored a response after the lookup
			if again := c.storage.lookUp(ctx, p); again.fresh() {
				hit := p.staleResponse(again, nil, "")
				hit.Hit, hit.Fwd, hit.since = true, "", p.Since.Stamp()
				return hit, nil
			}
		}
		kept := s
		if s.variants {
			kept.response = nil
		}
		cfg.Metrics.Flight()
		f, err := c.fetchStage(ctx, st, kept)
		if err != nil {
			return nil, err
		}
		f.leader, f.since = tracing.FromContext(ctx), p.Since.Stamp()
		if f.Rest != nil && ctx.Err() != nil { // no client is left to close it
			f.discard()
			return nil, context.Cause(ctx)
		}
		if !c.AlwaysCollapse && !f.shared && !f.FromStore && !f.common && !c.ClientLimited(f.FwdStatus) {
			now := cfg.Now()
			long := f.Stream != nil && f.Stream.Length > c.maxObject()
			c.unshared.Put(p.collapseKey(), unshared{long}, now.Add(unsharedFor), now)
		}
		if f.in == nil {
			f.Stored = f.storable && c.fits(f.Entry.Body) && c.storage.mayStore(p, f)
			c.keep(ctx, p, f, f.Entry.Body)
			return f, nil
		}
		f.Stored = f.storable && f.Stream.Length >= 0 && !f.Stream.Windowed() && c.storage.mayStore(p, f)
		f.request, f.sources = p, f.in.sources
		publish(f)
		c.pump(ctx, p, f)
		return f, nil
	}
}

// keep stores a complete response if it is storable, or deletes the response that it replaces.
func (c *Cache) keep(ctx context.Context, p *Request, f *Response, body store.Body) {
	switch {
	case f.storable:
		if f.shared {
			c.unshared.Delete(p.collapseKey())
		}
		if c.storage.mayStore(p, f) {
			resp := *f.Entry
			resp.Body = body
			c.storage.put(context.WithoutCancel(ctx), p, f, &resp)
			c.storage.writes.add(p.Key, time.Time{})
		}
	case f.replaces:
		c.Settings().Store.Delete(ctx, p.Key)
	}
}
