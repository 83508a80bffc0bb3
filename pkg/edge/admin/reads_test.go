package admin

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/transport/reqguard"
)

func TestGuardReads(t *testing.T) {
	const token = "a long random text"
	h := New(reqguard.Guard{Token: fixed(token), Reads: true})
	h.Status(func() any { return "addresses" }, nil)
	h.Action("/reload", func() (any, error) { return Done, nil })
	h.Get("/metrics", func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte("figures")) })
	h.Readiness(func() error { return nil }, func() []string { return []string{"clients cannot be placed"} })

	bearer := func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+token) }
	basic := func(r *http.Request) { r.SetBasicAuth("operator", token) }
	scraper := func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+reqguard.MetricsToken(token)) }
	foreign := func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+reqguard.MetricsToken("another")) }
	nothing := func(*http.Request) {}
	for _, test := range []struct {
		method, path string
		give         func(*http.Request)
		status       int
		body         string
	}{
		{"GET", "/livez", nothing, 200, "ok\n"},
		{"GET", "/readyz", nothing, 200, "ok\n"},
		{"GET", "/readyz?verbose", nothing, 401, "Authorization: Bearer"},
		{"GET", "/readyz?verbose", bearer, 200, "ok\nwarning: clients cannot be placed\n"},
		{"GET", "/status.json", nothing, 401, "Authorization: Bearer"},
		{"HEAD", "/status.json", nothing, 401, ""},
		{"GET", "/status.json", bearer, 200, "addresses"},
		{"GET", "/status.json", basic, 200, "addresses"},
		{"GET", "/status.json", func(r *http.Request) { r.SetBasicAuth(token, "") }, 401, "Authorization: Bearer"},
		{"GET", "/metrics", nothing, 401, "Authorization: Bearer"},
		{"GET", "/metrics", bearer, 200, "figures"},
		{"GET", "/metrics", scraper, 200, "figures"},
		{"GET", "/metrics", foreign, 401, "Authorization: Bearer"},
		{"POST", "/metrics", scraper, 403, "Authorization: Bearer"},
		{"GET", "/metrics/../status.json", scraper, 401, "Authorization: Bearer"},
		{"GET", "/status.json", scraper, 401, "Authorization: Bearer"},
		{"GET", "/debug/pprof/cmdline", scraper, 401, "Authorization: Bearer"},
		{"POST", "/reload", scraper, 403, "Authorization: Bearer"},
		{"GET", "/debug/pprof/cmdline", nothing, 401, "Authorization: Bearer"},
		{"GET", "/debug/pprof/cmdline", bearer, 200, ""},
		{"POST", "/reload", basic, 403, "Authorization: Bearer"},
		{"POST", "/reload", bearer, 200, "true"},
	} {
		r := httptest.NewRequest(test.method, test.path, nil)
		r.Host = "localhost:9080"
		test.give(r)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if w.Code != test.status || !strings.Contains(w.Body.String(), test.body) ||
			(w.Code == 401) != (w.Header().Get("WWW-Authenticate") != "") {
			t.Errorf("%s %s: %d %v %q, want %d with %q", test.method, test.path, w.Code, w.Header(), w.Body, test.status,
				test.body)
		}
	}
}
