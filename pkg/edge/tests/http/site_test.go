package http_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/rig"
)

// The event stream is served locally for every host. It can be flushed and is excluded from latency histograms.
func TestEventsAreServedLocally(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", func(c *rig.Config) {
			c.Events = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				fmt.Fprint(w, "event: report\n")
				if err := http.NewResponseController(w).Flush(); err != nil {
					t.Error(err)
				}
			})
			c.Complete = func(r status.Report) status.Report {
				r.Events = []status.Event{{Seq: 1, Text: "something"}}
				r.Nodes[0].Figures = &status.Figures{Requests: 3}
				return r
			}
		})
		n.Peer("asia-1", nil)
		for _, host := range []string{"rest.test", "asia.test", "127.0.0.1"} {
			r := e.NewRequest("GET", "/-/events", nil, "X-Forwarded-For", "133.39.1.1", "Host", host, "Accept", "text/html",
				"Sec-Fetch-Mode", "navigate")
			w := httptest.NewRecorder()

			e.ServeHTTP(w, r)
			if w.Code != 200 || w.Body.String() != "event: report\n" || !w.Flushed {
				t.Errorf("%s: %d %s", host, w.Code, w.Body)
			}
		}
		if text := e.MetricsPage(); !strings.Contains(text,
			`mirrornet_requests_total{action="self",cache="",from="client",`+
				`node="europe-1",region="europe",status="2xx",tier=""} 3`) ||
			strings.Contains(text, `mirrornet_request_duration_seconds_count{`) {
			t.Errorf("%s", text)
		}
		// ?own limits the report to this node.
		for query, want := range map[string]int{"": 2, "?own": 1} {
			var r status.Report
			if err := json.Unmarshal([]byte(e.Get("/-/status.json"+query).Body), &r); err != nil {
				t.Fatal(err)
			}
			if len(r.Nodes) != want || r.Nodes[0].Figures == nil || len(r.Events) != want-1 ||
				(len(r.Nearest) > 0) != (want == 2) {
				t.Errorf("%q: %+v", query, r)
			}
		}
	})
}

// The directory lists the client's best region first and unreachable regions last.
func TestDirectoryOrder(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		for _, tt := range []struct {
			client string
			down   bool
			want   string
		}{{"133.39.1.1", false, "asia [asia europe]"}, {"8.8.8.8", false, "europe [europe asia]"},
			{"133.39.1.1", true, "europe [europe asia]"}} {
			if tt.down {
				e.See("asia-1", health.Unreachable)
			}
			var d struct {
				Nearest string
				Regions []struct{ Name string }
			}
			if err := json.Unmarshal([]byte(e.Get("/.well-known/mirrors.json", "X-Forwarded-For", tt.client).Body),
				&d); err != nil {
				t.Fatal(err)
			}
			var names []string
			for _, r := range d.Regions {
				names = append(names, r.Name)
			}
			if got := fmt.Sprint(d.Nearest, " ", names); got != tt.want {
				t.Errorf("%+v: %s", tt, got)
			}
		}
	})
}

// Requests for a failed region's host are served locally, also over HTTPS.
func TestNameOfLostRegion(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		e.See("asia-1", health.Unreachable)
		for _, target := range []string{"/thing/x", "https://asia.test/thing/x"} {
			for _, accept := range []string{"application/json", "text/html"} {
				w := e.Get(target, "Host", "asia.test", "X-Forwarded-For", "133.39.1.1", "Accept", accept)
				if w.Status != 200 || w.Header.Get("Mirror-Region") != "europe" {
					t.Errorf("%s %s: %d %v", target, accept, w.Status, w.Header)
				}
			}
		}
	})
}
