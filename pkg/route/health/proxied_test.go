package health

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// The site's address stays on this machine, yet is not one of those that never get a proxy.
func TestProbeOfASiteBehindAProxy(t *testing.T) {
	var proxyStatus, proxied atomic.Int64
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		proxied.Add(1)
		w.WriteHeader(int(proxyStatus.Load()))
	}))
	defer proxy.Close()

	site := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer site.Close()
	address := strings.Replace(site.URL, "127.0.0.1", "0.0.0.0", 1)

	for _, name := range []string{"HTTP_PROXY", "http_proxy"} {
		t.Setenv(name, proxy.URL)
	}
	for _, name := range []string{"NO_PROXY", "no_proxy"} {
		t.Setenv(name, "")
	}

	type step struct {
		isProxied   bool
		proxyStatus int64
		works       bool
	}
	try := func(s step) {
		for _, connectOnly := range []bool{true, false} {
			proxyStatus.Store(s.proxyStatus)
			proxied.Store(0)
			target := Target{Kind: Origin, URL: address, ConnectOnly: connectOnly, Proxied: s.isProxied}

			err := Probe(t.Context(), target, nil, time.Minute)
			if (err == nil) != s.works || (proxied.Load() > 0) != s.isProxied {
				t.Errorf("%+v, ConnectOnly %t: got %v, with %d requests at the proxy", s, connectOnly, err, proxied.Load())
			}
		}
	}

	try(step{isProxied: false, proxyStatus: 200, works: true})
	try(step{isProxied: true, proxyStatus: 403, works: true})

	site.Close()
	try(step{isProxied: false, proxyStatus: 200, works: false})
	try(step{isProxied: true, proxyStatus: 200, works: true})
	try(step{isProxied: true, proxyStatus: 502, works: false})
}
