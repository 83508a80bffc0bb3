package origin

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

func TestOriginTellsEdgesWhoItIs(t *testing.T) {
	ask := func(h http.Handler, target string, fromEdge bool) (status int, instance string) {
		r, w := httptest.NewRequest("GET", target, nil), httptest.NewRecorder()
		if fromEdge {
			r.Header.Set("Cdn-Loop", "mirrornet; node=europe-1")
		}

		h.ServeHTTP(w, r)
		return w.Code, w.Result().Header.Get(header.Origin)
	}

	one := newHandler(t, func(c *Config) { c.Timeout = time.Millisecond })
	_, own := ask(one, apispec.WellKnown, true)
	_, other := ask(newHandler(t, func(*Config) {}), apispec.WellKnown, true)
	if own == "" || own == other {
		t.Fatalf("two origins call themselves %q and %q, want different names", own, other)
	}

	for _, target := range []string{"/thing/a", "/thing/none", "/thing/panic", "/slow"} {
		if status, got := ask(one, target, true); got != own {
			t.Errorf("%s: the %d to an edge names %q, want %q", target, status, got, own)
		}
		if status, got := ask(one, target, false); got != "" {
			t.Errorf("%s: the %d to a client names %q, want no name", target, status, got)
		}
	}
}
