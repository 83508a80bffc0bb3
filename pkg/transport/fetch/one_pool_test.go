package fetch

import (
	"net/http"
	"sync"
	"testing"

	"mirrornet/pkg/test/sim/simnet"
)

func TestDownloadSiteWithoutHTTP2SharesItsConnections(t *testing.T) {
	for hasHTTP2, wantVersion := range map[bool]int{false: 1, true: 2} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			var mu sync.Mutex
			var addresses []string

			roots := serveTLS(n.Host("example.com"), hasHTTP2, func(_ http.ResponseWriter, r *http.Request) {
				mu.Lock()
				defer mu.Unlock()
				addresses = append(addresses, r.RemoteAddr)
			})
			pool := poolOf(dialerOn(n), roots)
			client := New(Config{TransportFor: func(Source) http.RoundTripper { return pool.ToSites() }})

			var version int
			for _, long := range []bool{false, true, false} {
				a, err := client.Do(t.Context(), []Source{secureOrigin}, Request{Method: "GET", Target: "/", Long: long})
				if err != nil {
					t.Fatal(err)
				}
				a.Response.Body.Close()
				version = a.Response.ProtoMajor
			}

			mu.Lock()
			defer mu.Unlock()
			if isShared := addresses[1] == addresses[2]; isShared == hasHTTP2 || version != wantVersion {
				t.Errorf("a site with HTTP/%d: got requests from %v, the last over HTTP/%d", wantVersion, addresses, version)
			}
		})
	}
}
