package edge

import (
	"context"
	"net/http"
	"net/url"
	"slices"

	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/rfc9111"
)

// invalidateStored deletes the responses that an unsafe request may have changed (RFC 9111 §4.4).
func (pl *planner) invalidateStored(ctx context.Context, ds *dataset, r *http.Request, resp *http.Response) {
	if !rfc9111.Invalidates(r.Method, resp.StatusCode) {
		return
	}
	base := targetOf(r)
	keys := pl.plainKeys(pl.plainTarget(r)) // the raw target, which url.URL may spell differently
	for _, target := range rfc9111.InvalidatedTargets(base, resp.Header) {
		if u, err := url.Parse(target); err == nil {
			u.RawQuery = cachekey.WithoutParams(u.RawQuery, pl.settings.Load().IgnoreQuery, pl.mode != None)
			keys = append(keys, pl.keysOf(ds, &http.Request{Method: http.MethodGet, Host: r.Host,
				URL: base.ResolveReference(u), Header: http.Header{}})...)
		}
	}
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		pl.cache.Invalidate(ctx, httpcache.KeyIn(ds.namespace, key))
	}
}

// isSafePost reports whether the catalogue declares the endpoint's POST read-only. Such a request never
// invalidates, even if its body yields no key.
func (pl *planner) isSafePost(ds *dataset, r *http.Request) bool {
	e := pl.resolve(ds, r).Endpoint
	return e != nil && e.Body != nil && e.Body.Safe
}

// plainKeys returns all keys of a target that has no catalogue entry.
func (pl *planner) plainKeys(target string) []string {
	list := []string{"http " + target, "https " + target}
	if !pl.mode.opensCORS() {
		list = append(list, list[0]+forWebsites, list[1]+forWebsites)
	}

	if pl.cache.Disk != nil {
		for _, key := range list {
			list = append(list, fileKey(key))
		}
	}
	return list
}

// keysOf returns every key under which the target of r may be stored.
func (pl *planner) keysOf(ds *dataset, r *http.Request) []string {
	list := pl.plainKeys(cachekey.Plain(r))
	keys := ds.keeper.Keys()
	if pl.mode == None || keys == nil {
		return list
	}
	if c, ok := keys.Canonical(r, nil); ok { // one key per format
		for _, format := range c.Endpoint.Formats {
			r.Header.Set("Accept", format)
			if c, ok := keys.Canonical(r, nil); ok && c.Key != "" {
				list = append(list, c.Key)
			}
		}
	}
	return list
}

// targetOf returns the request's URL without steering parameters.
func targetOf(r *http.Request) *url.URL {
	return &url.URL{Scheme: "http", Host: r.Host, Path: r.URL.Path, RawPath: r.URL.RawPath, RawQuery: exchangeOf(r).query}
}
