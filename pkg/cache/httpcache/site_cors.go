package httpcache

import (
	"context"
	"net/http"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
)

// This file keeps the CORS headers that a mirrored site has given a website for a file. Each answer is a record beside
// the file, so it outlasts an outage and a restart as the file does, and a purge of the file's URL removes it.

const (
	// corsLifetime is how long an answer is used before the site is asked again.
	corsLifetime = time.Minute
	// maxWebsite is the length of an Origin with the longest hostname. No browser sends a longer one.
	maxWebsite = len("https://") + 253 + len(":65535")
)

// SiteCORS is a site's answer for one file and one website.
type SiteCORS struct {
	Header  http.Header // empty if the site does not admit the website
	IsStale bool
}

func (req *Request) corsKey(website string) string { return req.Key + "\nwebsite 1 " + website }

// SiteCORS returns the stored answer for the request's file and a website, however old it is.
func (c *Cache) SiteCORS(ctx context.Context, req *Request, website string) (_ SiteCORS, isKnown bool) {
	r, tier, found := c.Store.Get(ctx, req.corsKey(website))
	if !found || !req.Origins.owns(r, tier) {
		return SiteCORS{}, false
	}

	verdict := req.purged(StampOf(r), r)
	if verdict == purge.Hard {
		return SiteCORS{}, false
	}

	hasExpired := c.Now().Sub(r.ResponseTime).Abs() >= corsLifetime
	return SiteCORS{Header: r.Header, IsStale: hasExpired || verdict == purge.Soft}, true
}

// KeepSiteCORS stores an answer, which the caller must not change afterwards.
func (c *Cache) KeepSiteCORS(ctx context.Context, req *Request, website string, h http.Header) {
	if req.Key == "" || len(website) > maxWebsite {
		return
	}

	now := c.Now()
	r := &store.Response{Key: req.corsKey(website), Status: http.StatusNoContent, Header: h,
		RequestTime: now, ResponseTime: now}
	req.Origins.mark(r, req.Since.Stamp())
	c.Store.Put(context.WithoutCancel(ctx), r, keepLasting)
}

// RenewSiteCORS runs ask in the background, but only once in an answer's lifetime: a viewer sends many ranges, and the
// site may hang.
func (c *Cache) RenewSiteCORS(req *Request, website string, ask func(context.Context)) {
	key, now := req.corsKey(website), c.Now()
	if c.renewedCORS.Has(key, now) {
		return
	}

	c.renewedCORS.Add(key, corsLifetime, now)
	c.Background(ask)
}
