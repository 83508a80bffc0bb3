package main

import (
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"sync/atomic"
	"testing"
)

func TestClosedEntrance(t *testing.T) {
	parallelWithoutDetector(t)

	var backend atomic.Pointer[httputil.ReverseProxy]
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if proxy := backend.Load(); proxy != nil {
			proxy.ServeHTTP(w, r)
		} else {
			w.WriteHeader(http.StatusBadGateway)
		}
	}))
	defer front.Close()

	files := maps.Clone(twoRegionFiles)
	files["asia.yaml"] = strings.Replace(asiaFile, "http://asia.example.test", front.URL, 1)
	f := newFleet(t)
	europe, asia := f.start(t, "europe", files), f.start(t, "asia", files)

	// The warning ends when europe has become a witness.
	const unproven = "region asia: its URL fails: status 502, not from an edge; it is unproven"
	asia.expectOutput(unproven, "regions")
	backend.Store(proxyTo(asia))
	asia.await("no such warning", func() string {
		if out := asia.command("regions"); strings.Contains(out, unproven) {
			return out
		}
		return "no such warning"
	})

	backend.Store(nil)
	awaitRegions("asia unreachable, europe serving", europe, asia)
	asia.expectOutput("edge resume asia", "regions")
	europe.shows("/network", "its URL fails: status 502")

	// The proof outlasts a restart of its witness, and a drain.
	restartTogether(europe)
	europe.expectOutput("edge resume asia", "regions")
	europe.command("drain", "asia", "--for", "1h")
	must(t, contains(europe.command("resume", "asia"), "its entrances are closed"))
	awaitRegions("asia unreachable, europe serving", europe, asia)

	must(t, contains(asia.command("resume", "asia"), "takes clients again"))
	awaitRegions("asia serving, europe serving", europe, asia)
	europe.expectOutput(unproven, "regions")
}
