package miss

import (
	"context"
	"net/http"

	"mirrornet/pkg/transport/fetch"
)

// askOrigins returns the first response of some sources. No cache may store a rejection by an origin with a lower
// limit than the usual one, because it would outlast the outage that led to that origin.
func (m *miss) askOrigins(ctx context.Context, sources []fetch.Source, out fetch.Request) (*fetch.Answer, error) {
	a, err := m.Network.Do(ctx, sources, out)
	if err == nil && m.mayBeOverLimit(a.Response) && m.Catalogue.View().Stricter(a.Source.Name) {
		a.Response.Header.Set("Cache-Control", "no-store")
	}
	return a, err
}

// mayBeOverLimit reports whether a limit may have rejected a request or a part of it. An origin gives a response with
// a rejected part the lifetime of a 400.
func (m *miss) mayBeOverLimit(resp *http.Response) bool {
	if resp.StatusCode == http.StatusBadRequest || resp.StatusCode == http.StatusRequestEntityTooLarge {
		return true
	}
	if m.Endpoint == nil || resp.StatusCode != http.StatusOK {
		return false
	}
	return resp.Header.Get("Cache-Control") == m.Endpoint.Freshness.CacheControl(http.StatusBadRequest)
}
