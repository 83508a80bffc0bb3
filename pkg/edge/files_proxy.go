package edge

import (
	"net/http"

	"mirrornet/pkg/transport/egress"
	"mirrornet/pkg/transport/fetch"
)

// wayToSites returns the transport below all requests to download sites. Only a [fetch.Pool] can be led through the
// environment's proxy, so a program's own transport keeps its own way.
func (e *Edge) wayToSites() http.RoundTripper {
	pool, isPool := e.fetcher.Transport().(*fetch.Pool)
	if !isPool {
		return e.fetcher.Transport()
	}
	return egress.New(pool, e.deps.Logger)
}
