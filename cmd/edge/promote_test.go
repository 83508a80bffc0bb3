package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// releaseOrigin starts an origin of one release. It responds with 503 while down is set.
func releaseOrigin(t *testing.T, release string, down *atomic.Bool, species ...string) string {
	catalogue := apispec.Catalogue{Title: "test", Version: "1", Release: release, Endpoints: []apispec.Endpoint{
		{ID: "gene", Group: "G", Method: "GET", Path: "/gene", Formats: []string{apispec.JSON},
			Canaries: []string{"/gene"}},
	}}
	if len(species) > 0 {
		catalogue.Fingerprints = apispec.Fingerprints{apispec.AllData: release}
	}
	for _, name := range species {
		catalogue.Fingerprints[name] = release
	}

	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case down.Load():
			w.WriteHeader(http.StatusServiceUnavailable)
		case r.URL.Path == apispec.WellKnown:
			json.NewEncoder(w).Encode(catalogue)
		default:
			w.Header().Set(header.Release, release)
			w.Header().Set("Cache-Control", "no-store")
			fmt.Fprint(w, "gene of ", release)
		}
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// An older standby takes over by edge promote or by timeouts.takeover, until the first origin is back.
func TestOlderStandbyTakesOver(t *testing.T) {
	parallelWithoutDetector(t)
	e := newConfiguredEdge(t)
	var down atomic.Bool
	yaml := fmt.Sprintf("origins: [%s, %s]\n", releaseOrigin(t, "116", &down, "bos_taurus", "danio_rerio", "ovis_aries"),
		releaseOrigin(t, "115", new(atomic.Bool), "danio_rerio"))
	e.serve(yaml)

	await := func(want string) {
		t.Helper()
		e.eventually(want, func() error { return contains(e.send("GET", "/gene"), want) })
	}
	awaitAdmin := func(path, pattern string) {
		t.Helper()
		waitUntilTrue(t, pattern, func() bool {
			return regexp.MustCompile(pattern).MatchString(e.get(e.config.Admin, path))
		})
	}
	awaitAdmin("/metrics", `(?m)^mirrornet_origins_differing\S* 1$`)
	await("gene of 116")
	e.expectOutput("run edge promote 2 --admin "+e.config.Admin,
		"check", "--live", "--resolver", freeAddress(t), "--timeout", "1m")

	down.Store(true)
	awaitAdmin("/status.json", `"order": 1,\s+"state": "unreachable"`)
	e.expect(e.send("GET", "/gene"), "503 Service Unavailable")
	awaitAdmin("/promote/preview", `{"origin":2,"vanishing":\["bos_taurus","ovis_aries"\]}`)
	e.expect(e.command("promote"), "Origin 2 leads with release 115, in place of release 116")
	e.expect(e.send("GET", "/gene"), "gene of 115")

	down.Store(false)
	await("gene of 116")

	e.expect(e.apply(yaml+"timeouts: {takeover: 100ms}"), "applied: timeouts.takeover")
	down.Store(true)
	await("gene of 115")
}
