package fetch

import (
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/egress"
)

// An API's origin and a download site may be one server. HTTP/2 would let them share a connection.
func TestOnlyDownloadSitesTakeTheProxy(t *testing.T) {
	for name, value := range map[string]string{"HTTPS_PROXY": "http://proxy", "NO_PROXY": ""} {
		t.Setenv(name, value)
		t.Setenv(strings.ToLower(name), value)
	}

	for _, http2 := range []bool{false, true} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			roots := serveTLS(n.Host("example.com"), http2, func(w http.ResponseWriter, r *http.Request) {
				address, _, _ := net.SplitHostPort(r.RemoteAddr)
				io.WriteString(w, n.Host(address).Name)
			})

			n.Host("proxy").Serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				site, _ := n.Host("proxy").Dial(r.Context(), "tcp", r.Host)
				client, _, _ := http.NewResponseController(w).Hijack()
				defer site.Close()
				defer client.Close()

				io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n")
				go io.Copy(client, site)
				io.Copy(site, client)
			}))

			d := dialerOn(n)
			pool := poolOf(d, roots).ToSites()
			ways := map[string]http.RoundTripper{"proxy": egress.New(pool, nil), "client": pool}

			for _, want := range []string{"proxy", "client", "proxy"} {
				resp, err := (&http.Client{Transport: ways[want]}).Get(secureOrigin.URL.String())
				if err != nil {
					t.Fatal(err)
				}
				got, _ := io.ReadAll(resp.Body)
				resp.Body.Close()

				if string(got) != want {
					t.Errorf("%s: the request came from %q, want %q", resp.Proto, got, want)
				}
			}
		})
	}
}
