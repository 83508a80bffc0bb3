package http_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/test/sim/rig"
)

// reflecting echoes known Origin values, as many APIs do.
func reflecting(vary bool, known ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
		if vary {
			w.Header().Set("Vary", "Origin")
		}
		for _, name := range known {
			if r.Header.Get("Origin") == name {
				w.Header().Set("Access-Control-Allow-Origin", name)
				w.Header().Set("Access-Control-Allow-Credentials", "true")
				if r.Method == http.MethodOptions {
					w.Header().Set("Access-Control-Allow-Methods", "GET, PUT")
				}
			}
		}
		if r.Method != http.MethodOptions {
			io.WriteString(w, "ok")
		}
	}
}

var corsFields = []string{"Access-Control-Allow-Origin", "Access-Control-Allow-Credentials",
	"Access-Control-Allow-Methods",
	"Access-Control-Expose-Headers", "Timing-Allow-Origin"}

// Without a catalogue, the API's CORS policy applies, even to cached responses that lack Vary.
func TestAPIDecidesOnCORS(t *testing.T) {
	const a, b, refused = "https://a.example", "https://b.example", "https://c.example"
	for _, vary := range []bool{true, false} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", rig.NoCatalogue)
			e.Origin.Handle(reflecting(vary, a, b))
			for i, tc := range []struct{ method, website, fields string }{
				{"GET", "", "||||"},
				{"GET", a, a + "|true|||"},
				{"GET", refused, "||||"},
				{"GET", b, b + "|true|||"},
				{"GET", "", "||||"},
				{"GET", a, a + "|true|||"},
				{"HEAD", b, b + "|true|||"},
				{"PUT", a, a + "|true|||"},
				{"OPTIONS", a, a + "|true|GET, PUT||"},
				{"OPTIONS", refused, "||||"},
			} {
				fields := []string{"Access-Control-Request-Method", "PUT"}
				if tc.website != "" {
					fields = append(fields, "Origin", tc.website)
				}
				h := e.Do(tc.method, "/a", "", fields...).Header
				var got []string
				for _, name := range corsFields {
					got = append(got, h.Get(name))
				}
				if strings.Join(got, "|") != tc.fields {
					t.Errorf("Vary %v, request %d: %s by %q: %q, want %s", vary, i, tc.method, tc.website, got, tc.fields)
				}
			}
		})
	}
}

// A response that allows every origin is stored once.
func TestWildcardCORSIsStoredOnce(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(rig.Respond(200, "", "Cache-Control", "max-age=60", "Access-Control-Allow-Origin", "*"))
		for _, website := range []string{"https://a.example", "https://b.example", "https://c.example"} {
			e.Get("/a", "Origin", website)
		}
		if count := e.Origin.Count(); count != 1 {
			t.Errorf("the origin got %d requests, want 1", count)
		}
		e.Do("POST", "/a", "", "Origin", "https://a.example")
		if cs := e.Get("/a", "Origin", "https://b.example").CacheStatus(); strings.Contains(cs, "; hit") {
			t.Errorf("Cache-Status %q after a POST", cs)
		}
	})
}

// An API with a catalogue is open to every website, but never with credentials.
func TestCatalogueOpensCORS(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(reflecting(true, "https://a.example"))
		for _, method := range []string{"GET", "GET", "PUT"} {
			h := e.Do(method, "/thing/x", "", "Origin", "https://a.example").Header
			if h.Get("Access-Control-Allow-Origin") != "*" || h.Get("Access-Control-Allow-Credentials") != "" ||
				h.Get("Timing-Allow-Origin") != "*" {
				t.Errorf("%s: %v", method, h)
			}
		}
	})
}
