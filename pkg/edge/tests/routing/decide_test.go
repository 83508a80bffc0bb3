package routing_test

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestDecisions(t *testing.T) {
	const nav = "navigate"
	tests := []struct {
		name, method, target string
		fields               []string
		status               int
		location, nearest    string
	}{
		{"navigation on the canonical name", "GET", "/?a=1;b=2", []string{"Host", "rest.test", "X-Forwarded-For",
			rig.Japan.String(), "Accept", "text/html", "Sec-Fetch-Mode", nav}, 307, "http://asia.test/?a=1;b=2", "asia"},
		{"IPv6", "GET", "/network", []string{"Host", "rest.test", "X-Forwarded-For", rig.Japan6.String(), "Accept",
			"text/html", "Sec-Fetch-Mode", nav}, 307, "http://asia.test/network", "asia"},
		{"stays", "GET", "/?redirect=no", []string{"Host", "rest.test", "X-Forwarded-For", rig.Japan.String(), "Accept",
			"text/html", "Sec-Fetch-Mode", nav}, 200, "", "asia"},
		{"stays by cookie", "GET", "/", []string{"Host", "rest.test", "X-Forwarded-For", rig.Japan.String(), "Accept",
			"text/html", "Sec-Fetch-Mode", nav, "Cookie", "a=b; redirect_mirror=no"}, 200, "", "asia"},
		{"forced against the cookie", "GET", "/?redirect=force", []string{"Host", "rest.test", "X-Forwarded-For",
			rig.Japan.String(), "Accept", "text/html", "Sec-Fetch-Mode", nav, "Cookie", "redirect_mirror=no"}, 307,
			"http://asia.test/", "asia"},
		{"API call", "GET", "/thing/x", []string{"Host", "rest.test", "X-Forwarded-For", rig.Japan.String()}, 200, "",
			"asia"},
		{"POST", "POST", "/thing", []string{"Host", "rest.test", "X-Forwarded-For", rig.Japan.String(), "Accept", "text/html",
			"Sec-Fetch-Mode", nav}, 200, "", "asia"},
		{"regional name", "GET", "/", []string{"Host", "europe.test", "X-Forwarded-For", rig.Japan.String(), "Accept",
			"text/html", "Sec-Fetch-Mode", nav}, 200, "", "asia"},
		{"nobody knows where", "GET", "/", []string{"Host", "rest.test", "Accept", "text/html", "Sec-Fetch-Mode", nav},
			200, "", "europe"},
	}
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		for _, tt := range tests {
			w := e.Do(tt.method, tt.target, "", tt.fields...)
			h := w.Header
			if w.Status != tt.status || h.Get("Location") != tt.location || h.Get("Mirror-Nearest") != tt.nearest {
				t.Errorf("%s: %d, Location %q, Mirror-Nearest %q; want %d, %q, %q (%s)", tt.name, w.Status, h.Get("Location"),
					h.Get("Mirror-Nearest"), tt.status, tt.location, tt.nearest, w.Body)
			}
			if tt.status == 307 && (h.Get("Cache-Control") != "private, no-store" || h.Get("Vary") == "") {
				t.Errorf("the redirect is cacheable: %v", h)
			}
			if tt.name == "stays" && !strings.Contains(h.Get("Set-Cookie"), "redirect_mirror=no") {
				t.Errorf("no cookie: %v", h)
			}
		}
		e.See("asia-1", health.Unreachable)
		if w := e.Get("/", "Host", "rest.test", "X-Forwarded-For", rig.Japan.String(), "Accept", "text/html",
			"Sec-Fetch-Mode", nav); w.Status != 200 {
			t.Errorf("redirected to a region that does not serve: %d %s", w.Status, w.Header.Get("Location"))
		}
	})
}

func TestSteeringParametersAreNotForwarded(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.URL.RawQuery) })
		for _, tt := range []struct{ raw, rest, redirect string }{
			{"", "", ""},
			{"a=1;b=2&c=%3b", "a=1;b=2&c=%3b", ""},
			{"redirect=no", "", "no"},
			{"a=1;redirect=no", "a=1", "no"},
			{"redirect=force&a=1;mirror-prefer=asia", "a=1", "force"},
			{"mirror-avoid=asia,useast&q=redirect=no", "q=redirect=no", ""},
		} {
			if rest := e.Do("PUT", "/other?"+tt.raw, "").Body; rest != tt.rest {
				t.Errorf("%q: the origin got %q, want %q", tt.raw, rest, tt.rest)
			}
			page := e.Get("/other?"+tt.raw, "Accept", "text/html", "Cookie", edgetest.StayCookie+"=no")
			cookie, _, _ := strings.Cut(page.Header.Get("Set-Cookie"), ";")
			if want := map[string]string{"no": edgetest.StayCookie + "=no",
				"force": edgetest.StayCookie + "="}[tt.redirect]; cookie != want {
				t.Errorf("%q: cookie %q, want %q", tt.raw, cookie, want)
			}
		}
	})
}

func TestSteeringLists(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := fiveRegions(n)
		for name, tt := range map[string]struct{ query, header, list, want string }{
			"first of a long list": {"", "Mirror-Prefer", "asia," + strings.Repeat("x,", 30000), "asia"},
			"256th name":           {"", "Mirror-Prefer", strings.Repeat("x,", 255) + "asia", "asia"},
			"257th name":           {"", "Mirror-Prefer", strings.Repeat("x,", 256) + "asia", "europe"},
			"parameter and header": {"?mirror-prefer=useast,europe,africa", "Mirror-Avoid", "useast, Europe", "africa"},
		} {
			w := e.Get("/other"+tt.query, "Host", "rest.test", "Accept", "text/html", tt.header, tt.list)
			if got := w.Header.Get("Mirror-Region"); got != tt.want {
				t.Errorf("%s: region %s, want %s", name, got, tt.want)
			}
		}
	})
}

func TestPreflight(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		w := e.Do("OPTIONS", "/thing/x", "", "Origin", "https://a.example", "Access-Control-Request-Method", "POST",
			"Access-Control-Request-Headers", "x-a")
		if w.Status != 204 || w.Header.Get("Access-Control-Allow-Headers") != "x-a" || e.Origin.Count() != 0 {
			t.Errorf("%d %v", w.Status, w.Header)
		}
	})
}

func TestDraining(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		if w := e.Get(edge.HealthPath); w.Status != 200 {
			t.Errorf("%d", w.Status)
		}
		e.Drain()
		if w := e.Get(edge.HealthPath); w.Status != 503 || !strings.Contains(w.Body, "draining") {
			t.Errorf("%d %s", w.Status, w.Body)
		}
	})
}

func TestIsolated(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		e.See("asia-1", health.Unreachable)
		if e.Status().Isolated {
			t.Error("isolated while an origin answers")
		}
		e.See(e.Origin.Name, health.Unreachable)
		if !e.Status().Isolated {
			t.Error("not isolated without any region or origin")
		}
	})
}

func TestExplain(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		w := e.Get("/-/route?addr=133.39.1.1&navigate")
		var x status.Explanation
		if err := json.Unmarshal([]byte(w.Body), &x); err != nil || x.Action != "redirect" || x.Nearest != "asia" ||
			len(x.Candidates) != 2 {
			t.Errorf("%v %+v", err, x)
		}
		if w := e.Get("/-/route?addr=nonsense"); w.Status != 400 {
			t.Errorf("%d", w.Status)
		}
		for _, path := range []string{"/-/status.json", "/.well-known/mirrors.json", apispec.WellKnown} {
			if w := e.Get(path); w.Status != 200 || !json.Valid([]byte(w.Body)) {
				t.Errorf("%s: %d %s", path, w.Status, w.Body)
			}
		}
	})
}
