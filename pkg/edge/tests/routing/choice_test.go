package routing_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// visitor is a browser that follows redirects and keeps cookies per host.
type visitor struct {
	*rig.Edge
	address string
	cookies map[string]string // by host; a nil map disables cookies
}

// open follows redirects and returns each host and target. Europe's edge plays every region.
func (v *visitor) open(t *testing.T, host, target string) (way []string) {
	t.Helper()
	for range 6 {
		way = append(way, host+target)
		fields := []string{"Host", host, "X-Forwarded-For", v.address, "Accept", "text/html", "Sec-Fetch-Mode", "navigate"}
		if c := v.cookies[host]; c != "" {
			fields = append(fields, "Cookie", edgetest.StayCookie+"="+c)
		}
		w := v.Get(target, fields...)
		for _, c := range (&http.Response{Header: w.Header}).Cookies() {
			if c.Name == edgetest.StayCookie && v.cookies != nil {
				if v.cookies[host] = c.Value; c.MaxAge < 0 {
					v.cookies[host] = ""
				}
			}
		}
		location := w.Header.Get("Location")
		if location == "" {
			return way
		}
		if cc := w.Header.Get("Cache-Control"); cc != "private, no-store" {
			t.Errorf("%s%s: Cache-Control %q on a redirect for one visitor", host, target, cc)
		}
		if strings.HasPrefix(location, "/") {
			target = location
			continue
		}
		host, target, _ = strings.Cut(strings.TrimPrefix(location, "http://"), "/")
		target = "/" + target
	}
	t.Fatalf("a circle: %q", way)
	return nil
}

// A choice made on any page applies on the canonical host until it is cleared.
func TestChoice(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		v := &visitor{Edge: e, address: rig.Japan.String(), cookies: map[string]string{}}
		for _, step := range []struct{ host, target, want, rest, asia, europe string }{
			{"rest.test", "/network", "asia.test/network", "", "", ""},
			{"asia.test", "/?endpoint=x&mirror-region=europe", "europe.test/?endpoint=x", "to-europe", "", "to-europe"},
			{"rest.test", "/thing/x", "rest.test/thing/x", "to-europe", "", "to-europe"}, // served by europe's edge
			{"rest.test", "/network?mirror-region=asia", "asia.test/network", "to-asia", "to-asia", "to-europe"},
			{"rest.test", "/thing/x?a=1", "asia.test/thing/x?a=1", "to-asia", "to-asia", "to-europe"},
			{"europe.test", "/network?mirror-region=", "asia.test/network", "to-", "", ""},
			{"rest.test", "/?redirect=no", "rest.test/?redirect=no", "no", "", ""},
			{"rest.test", "/", "rest.test/", "no", "", ""},
			{"rest.test", "/?redirect=force", "asia.test/", "", "", ""},
			{"rest.test", "/", "asia.test/", "", "", ""}, // the old cookie is gone
			{"rest.test", "/?mirror-region=europe", "europe.test/", "to-europe", "", "to-europe"},
			{"rest.test", "/?redirect=force", "asia.test/", "", "", "to-europe"},
		} {
			way := v.open(t, step.host, step.target)
			if end := way[len(way)-1]; end != step.want || v.cookies["rest.test"] != step.rest ||
				v.cookies["asia.test"] != step.asia || v.cookies["europe.test"] != step.europe {
				t.Errorf("%s%s: %q with cookies %q, want the end %+v", step.host, step.target, way, v.cookies, step)
			}
		}
	})
}

// recordingVisits keeps what the network page would show.
func recordingVisits(last *status.Visit) rig.Option {
	return func(c *rig.Config) {
		c.Network = func(_ http.ResponseWriter, _ *http.Request, v status.Visit) { *last = v }
	}
}

// A region's host states a choice until the user makes another one there.
func TestRegionStatesAChoice(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		var shown status.Visit
		e := n.Edge("europe-1", recordingVisits(&shown))
		v := &visitor{Edge: e, address: rig.Japan.String(), cookies: map[string]string{}}

		for _, step := range []struct{ host, target, want string }{
			{"europe.test", "/network?mirror-region=europe", "europe"},
			{"europe.test", "/network", "europe"},
			{"rest.test", "/network", "europe"},
			{"rest.test", "/network?mirror-region=europe", "europe"},
			{"europe.test", "/network?mirror-region=removed", ""}, // ends on asia's stub
			{"europe.test", "/network", ""},
		} {
			shown = status.Visit{}
			if way := v.open(t, step.host, step.target); string(shown.Chosen) != step.want {
				t.Errorf("%q states the choice %q, want %q", way, shown.Chosen, step.want)
			}
		}
	})
}

// A browser without cookies also reaches the chosen region's host.
func TestChoiceWithoutCookies(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		for _, address := range []string{rig.Japan.String(), "193.62.192.10"} {
			for _, region := range []string{"asia", "europe"} {
				for _, from := range []string{"rest.test", "asia.test", "europe.test"} {
					v := &visitor{Edge: e, address: address}
					if way := v.open(t, from, "/network?mirror-region="+region); way[len(way)-1] != region+".test/network" {
						t.Errorf("%s from %s: %q", region, from, way)
					}
				}
			}
		}
	})
}

// If the chosen region is down or removed, the choice is kept and routing uses the location.
func TestChoiceOfUnavailableRegion(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		var shown status.Visit
		e := n.Edge("europe-1", recordingVisits(&shown))
		v := &visitor{Edge: e, address: "193.62.192.10", cookies: map[string]string{"rest.test": "to-asia"}}
		e.See("asia-1", health.Unreachable)
		if way := v.open(t, "rest.test", "/network"); way[len(way)-1] != "rest.test/network" || shown.Chosen != "asia" {
			t.Errorf("%q shows the choice %q", way, shown.Chosen)
		}
		e.See("asia-1", health.Serving)
		if way := v.open(t, "rest.test", "/network"); way[len(way)-1] != "asia.test/network" {
			t.Errorf("it serves again: %q", way)
		}
		v.cookies["rest.test"], v.address = "to-west", rig.Japan.String()
		if way := v.open(t, "rest.test", "/network"); way[len(way)-1] != "asia.test/network" ||
			v.cookies["rest.test"] != "to-west" || v.cookies["asia.test"] != "to-west" {
			t.Errorf("%q, cookies %q", way, v.cookies)
		}
	})
}

// A choice steers the pages that a browser opens, but not the requests of scripts that carry its cookie.
func TestChoiceDoesNotSteerScripts(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")

		for _, cookie := range []string{"to-europe", "to-asia"} {
			for address, want := range map[string]string{rig.Japan.String(): "asia", "193.62.192.10": "europe"} {
				w := e.Get("/thing/x", "Host", "rest.test", "X-Forwarded-For", address, "Cookie", edgetest.StayCookie+"="+cookie)
				if got := w.Header.Get("Mirror-Nearest"); got != want {
					t.Errorf("%s with %s: the nearest region is %q, want %s", address, cookie, got, want)
				}
			}
		}
	})
}

func TestInvalidChoice(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		for _, query := range []string{"mirror-region=%0d%0aX:1", "mirror-chosen=%3Cscript%3E",
			"mirror-chosen=" + strings.Repeat("x", 4000)} {
			w := e.Get("/network?"+query, "Host", "rest.test")
			if w.Status != http.StatusBadRequest || !strings.Contains(w.Body, "write one of asia, europe") ||
				len(w.Header["Set-Cookie"]) > 0 || len(w.Body) > 300 {
				t.Errorf("%.60s: %d %v %s", query, w.Status, w.Header, w.Body)
			}
		}
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.URL.RawQuery) })
		if w := e.Get("/other?mirror-region=asia"); w.Status != 200 || w.Body != "mirror-region=asia" {
			t.Errorf("on other paths it is the API's parameter: %d %s", w.Status, w.Body)
		}
	})
}

// The network's own cookies do not prevent sharing a cached response.
func TestOwnCookiesAreNotCredentials(t *testing.T) {
	for name, change := range map[string]rig.Option{"catalogue": nil,
		"no catalogue": rig.NoCatalogue} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			n.Peer("asia-1", nil)
			e := n.Edge("europe-1", change)
			asked := 0
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				asked++
				if c := r.Header.Get("Cookie"); c != "" {
					t.Errorf("%s: the origin received %q", name, c)
				}
				w.Header().Set("Last-Modified", "Mon, 02 Jan 1995 15:04:05 GMT") // fresh by heuristics, which credentials forbid
				io.WriteString(w, "for all")
			})
			for _, cookie := range []string{"redirect_mirror=to-europe", "redirect_mirror=to-asia", "redirect_mirror=no"} {
				w := e.Get("/thing/x", "Host", "europe.test", "Cookie", cookie)
				if w.Status != 200 || len(w.Header["Set-Cookie"]) > 0 ||
					strings.Contains(w.Header.Get("Cache-Control"), "private") {
					t.Errorf("%s, %s: %d %v", name, cookie, w.Status, w.Header)
				}
			}
			if asked != 1 {
				t.Errorf("%s: the origin got %d requests, want 1", name, asked)
			}
		})
	}
}

// A forwarded page request keeps the network's own cookies.
func TestForwardedPagesKnowTheChoice(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1", func(c *rig.Config) { c.Network = nil })
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.Header.Get("Cookie")) })
		for path, want := range map[string]string{"/network": "a=b; redirect_mirror=to-asia", "/other": "a=b"} {
			if got := e.Get(path, "Cookie", "a=b; redirect_mirror=to-asia").Body; got != want {
				t.Errorf("%s: %q, want %q", path, got, want)
			}
		}
	})
}

// DNS leads the hostname of a region that is down to another one, whose page must know that.
func TestPageKnowsTheRegionThatWasOpened(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		var shown status.Visit
		e := n.Edge("europe-1", recordingVisits(&shown))
		e.See("asia-1", health.Unreachable)

		for host, want := range map[string]string{"asia.test:80": "asia", "europe.test": "europe", "rest.test": ""} {
			if e.Get("/network", "Host", host); string(shown.Entry) != want {
				t.Errorf("%s: the entry is %q, want %q", host, shown.Entry, want)
			}
		}
	})
}
