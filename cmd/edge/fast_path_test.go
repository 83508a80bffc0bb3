package main

import (
	"net/http"
	"net/netip"
	"strings"
	"testing"

	"mirrornet/pkg/transport/fastpath"
)

func needFastPath(t *testing.T) {
	if !fastpath.Available() {
		t.Skip("the fast path is off with this Go; see pkg/transport/fastpath/README.md")
	}
}

func servedByFastPath(resp *http.Response) bool {
	return strings.HasSuffix(resp.Header.Get("Server-Timing"), "lane")
}

// A connection carries direct and forwarded requests. Only the direct ones may learn of HTTP/3.
func TestFastPathKeepsAltSvcFromProxies(t *testing.T) {
	needFastPath(t)
	parallelWithoutDetector(t)
	config, trust := httpsConfig(t, protocolOrigin)
	config.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
	n := start(t, config)

	for _, major := range []int{1, 2} {
		client := &http.Transport{TLSClientConfig: trust.Clone(), ForceAttemptHTTP2: major == 2}
		defer client.CloseIdleConnections()

		for _, c := range []struct {
			name, value string
			announced   bool
		}{
			{"X-Forwarded-Port", "443", true},
			{"X-Forwarded-For", "192.0.2.1", false},
			{"Via", "1.1 google", false},
			{"Accept", "*/*", true},
		} {
			waitUntilTrue(t, "an alias for "+c.name, func() bool {
				resp, _ := getVia(t, client, "https://"+n.config.HTTPS+"/a", c.name, c.value)
				if altSvc := resp.Header.Get("Alt-Svc"); resp.ProtoMajor != major || (altSvc != "") != c.announced {
					t.Fatalf("%s with %s: Alt-Svc is %q", resp.Proto, c.name, altSvc)
				}
				return servedByFastPath(resp)
			})
		}
	}
}

func TestFastPathOff(t *testing.T) {
	parallelWithoutDetector(t)
	config, trust := httpsConfig(t, protocolOrigin)
	config.NoFastPath = true
	n := start(t, config)

	for _, major := range []int{1, 2} {
		client := &http.Transport{TLSClientConfig: trust.Clone(), ForceAttemptHTTP2: major == 2}
		defer client.CloseIdleConnections()

		getVia(t, client, "https://"+n.config.HTTPS+"/a")
		for range 20 {
			resp, _ := getVia(t, client, "https://"+n.config.HTTPS+"/a")
			hit := strings.Contains(resp.Header.Get("Cache-Status"), "hit")
			if resp.ProtoMajor != major || !hit || servedByFastPath(resp) {
				t.Fatalf("%s %v", resp.Proto, resp.Header)
			}
		}
	}
}

func TestFastPathSetting(t *testing.T) {
	parallelWithoutDetector(t)
	e := newConfiguredEdge(t, "--catalogue=none")
	origins := "origins: [" + namedOrigin(t, "a") + "]\n"
	e.serve(origins + "fast_path: false")

	e.send("GET", "/x")
	for range 20 {
		e.expect(e.send("GET", "/x"), ", memory]")
	}
	e.expect(e.apply(origins), "needs a restart: fast_path")
}
