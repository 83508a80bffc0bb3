package httpcache

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"time"

	"mirrornet/pkg/fetch"
)

const (
	// confirmAfter is the minimum delay before an origin can confirm its own 404 or 400.
	confirmAfter = time.Second
	// confirmWait is the timeout for a second origin's response.
	confirmWait = 2 * time.Second
	// unconfirmedFor is how long an unconfirmed status is remembered.
	unconfirmedFor = time.Minute
)

// unconfirmed is a 404 or 400 that contradicts a stored 200 and has been seen once.
type unconfirmed struct {
	status int
	since  time.Time
}

func (d unconfirmed) detail() string { return strconv.Itoa(d.status) + " not confirmed" }

// confirm decides whether f replaces the stored 200 of a catalogue endpoint.
//
// An origin that briefly loses its data returns 404 or 400 for everything, which must not empty the cache. The
// stored response is served until a second origin, or the same one a second later, agrees. If two origins
// disagree, the one with the data wins. Deliberate refusals (401, 403, 410, 451) apply at once.
func (c *Cache) confirm(ctx context.Context, p *Request, s lookup, f *Response, origins []fetch.Source) *Response {
	cfg := c.Settings()
	if p.Endpoint == nil || s.response == nil || s.response.Status != http.StatusOK || f.Standby {
		return f
	}
	now := cfg.Now()
	switch f.FwdStatus {
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusGone, http.StatusUnavailableForLegalReasons:
		f.replaces = true
		c.unconfirmed.Delete(p.Key)
		return f
	case http.StatusNotFound, http.StatusBadRequest:
	default:
		c.unconfirmed.Delete(p.Key)
		return f
	}
	if !s.reuse.StaleIfError { // the origin forbids serving it stale
		f.replaces = true
		return f
	}
	if d, ok := c.unconfirmed.Get(p.Key, now); ok && d.status == f.FwdStatus && now.Sub(d.since) >= confirmAfter {
		return c.replaced(p, f)
	}
	others := slices.DeleteFunc(slices.Clone(origins), func(o fetch.Source) bool { return o.Name == f.Source })
	if len(others) > 0 {
		g, err := c.loader.load(ctx, others, p, s, min(confirmWait, cfg.Timeout))
		switch {
		case err == nil && g.Standby: // its opinion is about other data
		case err == nil && g.FwdStatus == f.FwdStatus:
			g.discard()
			return c.replaced(p, f)
		case err == nil && usable(g) && g.FwdStatus != http.StatusNotFound && g.FwdStatus != http.StatusBadRequest:
			f.discard()
			cfg.Metrics.Negative("overruled")
			return g
		}
		g.discard()
	}
	if d, ok := c.unconfirmed.Get(p.Key, now); !ok || d.status != f.FwdStatus {
		c.unconfirmed.Put(p.Key, unconfirmed{f.FwdStatus, now}, now.Add(unconfirmedFor), now)
		c.recheckLater(p)
	}
	f.discard()
	cfg.Metrics.Negative("held")
	return p.staleResponse(s, f, unconfirmed{status: f.FwdStatus}.detail())
}

func (c *Cache) replaced(p *Request, f *Response) *Response {
	c.unconfirmed.Delete(p.Key)
	c.Settings().Metrics.Negative("replaced")
	f.replaces = true
	return f
}

// recheckLater repeats the request after confirmAfter. If background work is off, the next client request does so.
func (c *Cache) recheckLater(p *Request) {
	c.Background(func(ctx context.Context) {
		timer := time.NewTimer(confirmAfter)
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-ctx.Done():
			return
		}
		if s := c.storage.lookUp(ctx, p); s.found() {
			st := p.Backend.OriginStage()
			span := p.span.Child("revalidate")
			defer span.End()
			c.share(span.Context(ctx), &st, s)
		}
	})
}

// awaitsConfirmation reports whether the key got a 404 or 400 too recently for another fetch to confirm it.
func (c *Cache) awaitsConfirmation(p *Request, now time.Time) (unconfirmed, bool) {
	d, ok := c.unconfirmed.Get(p.Key, now)
	return d, ok && now.Sub(d.since) < confirmAfter
}
