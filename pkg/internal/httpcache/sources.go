package httpcache

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/rfc9111"
)

// errNext means that the next stage should be tried.
var errNext = errors.New("httpcache: no usable response in this stage")

// ErrOtherData means that the only responses came from sources whose data is older, or may lack what was asked for.
var ErrOtherData = errors.New("httpcache: only sources with other data responded")

// fetchStage fetches from the sources of one stage.
func (c *Cache) fetchStage(ctx context.Context, st *Stage, s lookup) (*Response, error) {
	switch st.Kind {
	case Origins:
		return c.fetchFromOrigins(ctx, st, s)
	case Sibling:
		if f := c.fetchFromCaches(ctx, st, s, st.wait); f != nil {
			return f, nil
		}
	case Regions:
		f, err := c.loader.load(ctx, st.Nodes, st.Request, lookup{reuse: s.reuse}, st.wait)
		if err == nil && f.timedOut && !s.staleIfError() {
			return f, nil
		}
		if err == nil && usable(f) && !s.outranks(f) && (!f.lastResort || f.in == nil) {
			return f, nil
		}
		f.discard()
	}
	return nil, errNext
}

// fetchFromOrigins tries the parent region and then the origins. If both fail, it falls back to a stale response.
func (c *Cache) fetchFromOrigins(ctx context.Context, st *Stage, s lookup) (*Response, error) {
	var parent *Response
	wait := st.wait
	if len(st.Nodes) > 0 && !st.shieldOutdated() {
		began, limit := time.Now(), wait/2

		// A shield waits for the origin, so starting again would only delay a slow response. A parent gets as long if
		// this node's origins could not use the time, or if it waits for a mirror.
		patient := st.shielded() || st.Request.OriginsSlow || st.Request.OriginsDown || st.Request.Patience > 0
		if patient {
			limit = wait
		}
		if parent = c.fetchFromCaches(ctx, st, s, limit); parent != nil && !parent.lastResort {
			return parent, nil
		}
		if patient {
			wait = max(wait-time.Since(began), wait/10)
		}
	}
	p := st.Request
	f, err := c.loader.load(ctx, st.origins(s), p, s, min(cmp.Or(st.timeout(s), wait), c.timeout(p)))
	s = p.afterPurges(s, c.Settings().Now)
	switch {
	case err == nil && usable(f) && s.outranks(f):
		f.discard()
		return p.staleResponse(s, f, "the standby has other data"), nil
	case err == nil && usable(f) && (!f.Standby || parent == nil):
		return c.confirm(ctx, p, s, f, st.Reachable), nil
	case ctx.Err() != nil:
		f.discard()
		return nil, context.Cause(ctx)
	case s.staleIfError():
		f.discard()
		return p.staleAfterError(s, f, err), nil
	case parent != nil:
		f.discard()
		parent.lastResort = false
		return parent, nil
	case err != nil && p.OriginsDown && !p.Lasting: // a mirror keeps its full timeout, and needs the error
		return nil, &fetch.Error{} // the timeout was shortened, so report an outage rather than a timeout
	}
	return f, err
}

// shieldOutdated reports whether all origins have become unreachable since the stage chose a shield. The stage for
// other regions includes the shield's region, so trying it here too would only delay the error.
func (st *Stage) shieldOutdated() bool {
	return st.shielded() && len(st.Reachable) > 0 &&
		!slices.ContainsFunc(st.Reachable, func(s fetch.Source) bool { return s.Up == nil || s.Up.Err() == nil })
}

// fetchFromCaches returns the response of a sibling or parent, or nil if it is not acceptable. If a long body
// is truncated,
// the origins resume it.
func (c *Cache) fetchFromCaches(ctx context.Context, st *Stage, s lookup, wait time.Duration) *Response {
	f, err := c.loader.load(ctx, st.Nodes, st.Request, s, wait)
	if err != nil {
		return nil
	}
	accepted, lastResort := st.Request.accepts(s, f)
	if len(f.Entry.Header["Age"]) > 0 && !f.storable && !st.Request.canReuse(f, c.Settings().Now()) {
		accepted, lastResort = false, false // an older version of the edge stored it for another client
	}

	mayBeSlow := st.Request.OriginsSlow || st.Request.FromMirror
	skipOrigins := st.Request.OriginsDown || (mayBeSlow && !f.Purged())
	f.lastResort = lastResort && !skipOrigins
	if !accepted && (!lastResort || (f.lastResort && f.in != nil)) {
		f.discard()
		return nil
	}
	if f.in != nil {
		f.in.sources = slices.Concat(f.in.sources, st.Origins)
	}
	return c.confirm(ctx, st.Request, s, f, nil)
}

// accepts reports whether another cache's response is as good as an origin's. A 404 or 400 cannot replace a stored
// 200, because it only repeats one origin's response. lastResort means that the response is merely too stale.
func (p *Request) accepts(s lookup, f *Response) (accepted, lastResort bool) {
	switch {
	case !usable(f):
		return f.timedOut && !s.staleIfError(), false
	case f.Purged():
		return false, true
	case p.Endpoint != nil && s.response != nil && s.response.Status == http.StatusOK &&
		(f.FwdStatus == http.StatusNotFound || f.FwdStatus == http.StatusBadRequest):
		return false, false
	case !f.storable || len(f.Entry.Header["Age"]) == 0: // fetched for this request
		return true, false
	case f.Reuse.TTL >= 0 || f.Reuse.Verdict == rfc9111.StaleWhileRevalidate:
		return true, false
	}
	return false, f.Reuse.StaleIfError && s.response == nil
}
