package origin

import (
	"bytes"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/limit/ratelimit"
)

// TestLimits checks which client each request counts against, and the X-RateLimit headers.
func TestLimits(t *testing.T) {
	now := time.Date(2026, 11, 25, 12, 59, 57, 500e6, time.UTC)
	keys := edgeKeyFile(t)
	l, err := ratelimit.New(ratelimit.Config{Windows: ratelimit.Ensembl(3, 0), Now: func() time.Time { return now }})
	if err != nil {
		t.Fatal(err)
	}
	var log bytes.Buffer
	h, err := New(Config{
		Modules: []ensembl.Module{testModule()},
		Genome:  tiny(t),
		Logger:  slog.New(slog.NewTextHandler(&log, nil)),
		Rate: LimitConfig{Limiter: l, Edges: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}, EdgeKeyFile: keys,
			Exempt: []netip.Prefix{netip.MustParsePrefix("198.51.100.0/24")}, Now: func() time.Time { return now }},
	})
	if err != nil {
		t.Fatal(err)
	}
	as := func(client string) string { return keys.Keys().Sign(netip.MustParseAddr(client), now) }
	self := keys.Keys().Sign(netip.Addr{}, now)
	for i, tc := range []struct {
		from, field, target string
		code                int
		remaining           string
	}{
		{"192.0.2.1", "", "/thing/a", 200, "2"},
		{"192.0.2.1", "", "/thing/none", 404, "1"}, // errors count
		{"192.0.2.1", "", "/-/healthz", 200, ""},   // the origin's own routes do not count
		{"10.1.1.1", as("192.0.2.1"), "/thing/a", 200, "0"},
		{"10.1.1.1", as("192.0.2.1"), "/thing/a", 429, "0"},
		{"192.0.2.1", "", "/thing/a", 429, "0"},
		{"192.0.2.1", as("192.0.2.9"), "/thing/a", 429, "0"}, // only edges may name a client
		{"192.0.2.9", "", "/thing/a", 200, "2"},
		{"[::ffff:198.51.100.7]", "", "/thing/a", 200, ""},
		{"10.1.1.1", self, "/thing/a", 200, ""}, // the edge itself
		// also the edge; logs a warning
		{"10.1.1.1", "", "/thing/a", 200, ""},
		// forged: counts against the peer
		{"10.1.1.2", strings.Replace(as("192.0.2.9"), "2.9", "2.8", 1), "/thing/a", 200, "2"},
		{"198.51.100.7", "", "/thing/a", 200, ""},
		{"10.1.1.1", as("198.51.100.7"), "/thing/a", 200, ""},
	} {
		r := httptest.NewRequest(http.MethodGet, tc.target, nil)
		r.RemoteAddr = tc.from + ":99"
		r.Header.Set("Accept", "application/json")
		if tc.field != "" {
			r.Header.Set(header.Client, tc.field)
		}
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if w.Code != tc.code || w.Header().Get("X-RateLimit-Remaining") != tc.remaining {
			t.Errorf("request %d: %d, remaining %q; want %d, %q", i+1, w.Code, w.Header().Get("X-RateLimit-Remaining"),
				tc.code, tc.remaining)
		}
		if tc.remaining != "" && (w.Header().Get("X-RateLimit-Limit") != "3" ||
			w.Header().Get("X-RateLimit-Reset") != "3" || w.Header().Get("X-RateLimit-Period") != "3600") {
			t.Errorf("request %d: %v", i+1, w.Header())
		}
		if tc.code == 429 && (w.Header().Get("Retry-After") != "3" || w.Header().Get("Cache-Control") != "no-store" ||
			w.Header().Get("Access-Control-Allow-Origin") != "*" ||
			w.Header().Get("Access-Control-Expose-Headers") != exposedToScripts ||
			!strings.HasPrefix(w.Body.String(), "You have exceeded")) {
			t.Errorf("request %d: %v %s", i+1, w.Header(), w.Body)
		}
	}
	if n := strings.Count(log.String(), "cannot tell an edge's clients apart"); n != 1 {
		t.Errorf("logged %d warnings, want once a minute:\n%s", n, log.String())
	}
}

func TestWhichRequestsOfAnEdgeAreWarnedOf(t *testing.T) {
	now := time.Unix(1e9, 0)
	keys := edgeKeyFile(t)

	var log bytes.Buffer
	l := newLimiter(LimitConfig{Edges: []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}, EdgeKeyFile: keys,
		Now: func() time.Time { return now }}, slog.New(slog.NewTextHandler(&log, nil)))
	signed := keys.Keys().Sign(netip.MustParseAddr("198.51.100.7"), now)

	for i, c := range []struct {
		later         time.Duration
		target, agent string
		fields        []string
		isOwn, warns  bool
	}{
		{0, "/thing", probeAgent, nil, true, false},
		{0, "/-/healthz", "", nil, true, false},
		{0, "/.well-known/x", "", nil, true, false},
		{0, "/openapi.json", "", nil, true, false},
		{0, "/thing", "", []string{signed, signed}, false, true},
		{59 * time.Second, "/thing", "", nil, true, false},
		{time.Second, "/thing", "", nil, true, true},
	} {
		now = now.Add(c.later)
		log.Reset()
		r := httptest.NewRequest("GET", c.target, nil)
		r.Header = http.Header{"User-Agent": {c.agent}, header.Client: c.fields}

		client, isOwn := l.client(r)
		if client.String() != "192.0.2.1" || isOwn != c.isOwn || (log.Len() > 0) != c.warns ||
			r.Header[header.Client] != nil {
			t.Errorf("request %d: %s, %v: %s", i, client, isOwn, &log)
		}
	}
}

func edgeKeyFile(t *testing.T) *clientsig.File {
	t.Helper()
	path := filepath.Join(t.TempDir(), "origin.key")
	if err := os.WriteFile(path, []byte("YSBrZXkgb2YgdGhlIGVkZw==\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	keys, err := clientsig.OpenFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return keys
}
