package edge

import (
	"net/http"

	"mirrornet/pkg/transport/egress"
)

// wayToSites returns the transport below all requests to download sites. Only a fetch.Pool can be led through the
// environment's proxy, so a program's own transport keeps its own way.
func (e *Edge) wayToSites() http.RoundTripper {
	if e.deps.Transport != nil {
		return e.deps.Transport
	}
	return egress.New(e.fetcher.ToSites(), e.deps.Logger)
}
