package e2e

import (
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
)

// examplesAreStored requests every example in every format through an edge. The edge must store each response under its
// own key, for the lifetime that the catalogue states. No response is older than started.
func examplesAreStored(t *testing.T, n *Network, started time.Time) {
	c, err := apispec.Decode(strings.NewReader(n.Get(origin, apispec.WellKnown).Text))
	if err != nil {
		t.Fatal(err)
	}
	ask := func(port int, e *apispec.Endpoint, target, format, body string) *Reply {
		t.Helper()
		fields := []string{"Accept", format}
		if e.Method == http.MethodPost {
			fields = append(fields, "Content-Type", "application/json")
		}
		r, err := n.Ask(e.Method, port, target, body, fields...)
		if err != nil {
			t.Fatalf("%s %s: %v", e.Method, target, err)
		}
		return r
	}
	answers, shown := 0, map[string]bool{}
	for i := range c.Endpoints {
		e := &c.Endpoints[i]
		for _, x := range e.Examples {
			for _, format := range e.Formats {
				name := e.Method + " " + x.Target + " as " + format
				want := ask(origin, e, x.Target, format, x.Body)
				first := ask(europe, e, x.Target, format, x.Body)
				second := ask(europe, e, x.Target, format, x.Body)
				if want.StatusCode != 200 { // the example does not support this format
					if x.ContentType == format {
						t.Errorf("%s: the origin returned %d %s", name, want.StatusCode, want.Text)
					}
					continue
				}
				answers++
				shown[e.ID] = true
				freshness := e.Freshness
				if e.Streams(format) { // streamed, and never stored
					freshness = apispec.Freshness{}
				}
				for _, got := range []*Reply{first, second} {
					if got.StatusCode != 200 || got.Text != want.Text ||
						got.Header.Get("Content-Type") != want.Header.Get("Content-Type") ||
						got.Header.Get("ETag") != want.Header.Get("ETag") ||
						got.Header.Get("Cache-Control") != freshness.CacheControl(200) {
						t.Errorf("%s: %d, response differs from the origin's: %v", name, got.StatusCode, got.Header)
					}
				}
				hit := second.CacheStatus()
				if freshness.MaxAge == 0 { // not cacheable
					if strings.Contains(hit, "stored") || strings.Contains(hit, "; hit") {
						t.Errorf("%s: %s, want nothing stored", name, hit)
					}
					continue
				}
				if !second.isHit() { // an edge may store a response after it has sent it
					Within(t, time.Minute, "a hit for "+name, func() error {
						hit = ask(europe, e, x.Target, format, x.Body).CacheStatus()
						return hasLines(hit, "europe-1; hit")
					})
				}

				oldest := int(time.Since(started).Seconds()) + 3 // each hop may round the age up
				_, ttl, _ := strings.Cut(hit, "ttl=")
				left, err := strconv.Atoi(strings.TrimSpace(strings.Split(ttl, ";")[0]))
				if err != nil || left > freshness.MaxAge || left < freshness.MaxAge-oldest {
					t.Errorf("%s: Cache-Status %q, want a hit that is fresh for %d s", name, hit, freshness.MaxAge)
				}
			}
		}
		if !shown[e.ID] {
			t.Errorf("%s: no example succeeds", e.ID)
		}
	}
	t.Logf("%d responses from %d endpoints", answers, len(shown))
}
