package miss

import (
	"context"
	"net/http"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
)

// Proxy sends a request to the nodes of the region that routing has chosen. That region serves it from its own data, so
// only purges are checked. body is the request's body, if that is buffered.
func (f *Fetcher) Proxy(ctx context.Context, dataset string, nodes []fetch.Source, out fetch.Request,
	body []byte) (*fetch.Answer, error) {
	a, err := f.Network.Do(ctx, f.withPatience(nodes, out), out)
	if err != nil || !out.Repeatable {
		return a, err
	}

	f.Purges.Wait(ctx)
	asked := &httpcache.Request{Dataset: dataset, Method: out.Method, Target: out.Target, Header: out.Header, Body: body}
	if f.purgeOf(asked, a.Response.Header) != purge.Valid {
		a.Response.Body.Close()
		return nil, errPurged
	}
	return a, nil
}

// purgeOf returns the effect of this node's purges on another edge's response to a request that has bypassed the cache.
func (f *Fetcher) purgeOf(asked *httpcache.Request, h http.Header) purge.Verdict {
	log := f.Purges.Log()
	stamp := log.Latest(h.Get(header.Purges))

	isPage := h.Get("Cache-Status") == "" // pages do not come from a cache
	if isPage || stamp == log.Position().Stamp() {
		return purge.Valid
	}

	subject := purge.Subject{Dataset: asked.Dataset, Target: asked.Target, Body: asked.Body, Header: h}

	u, err := purge.ParseURL(asked.Target)
	if keys := f.Catalogue.Keys(); err == nil && keys != nil {
		c, ok := keys.Canonical(&http.Request{Method: asked.Method, URL: u, Header: asked.Header}, asked.Body)
		if ok {
			subject.Target, subject.Tags = c.Target, c.Tags()
		}
	}
	return log.Check(stamp, subject)
}
