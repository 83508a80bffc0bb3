package routing_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestRoutingCookiesAndLocations(t *testing.T) {
	const attributes = "; Path=/; Max-Age=%d; SameSite=Lax"
	deleted, day, month := fmt.Sprintf(attributes, 0), fmt.Sprintf(attributes, 86400), fmt.Sprintf(attributes, 30*86400)
	longest := "az-09" + strings.Repeat("x", 27)
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")

		for _, test := range []struct {
			target, cookie, mode string
			status               int
			location, set        string
		}{
			{"rest.test/?a=1&mirror-region=asia", "", "navigate", 303, "http://asia.test/?a=1&mirror-chosen=asia",
				"to-asia" + month},
			{"europe.test/?mirror-region=asia", "", "navigate", 303, "http://rest.test/?mirror-region=asia", deleted},
			{"europe.test/?mirror-chosen=" + longest, "", "navigate", 303, "/", "to-" + longest + month},
			{"europe.test/", "to-europe", "navigate", 200, "", ""},
			{"europe.test/network", "to-europe", "cors", 200, "", ""}, // another tab refreshes itself
			{"rest.test/", "to-europe", "navigate", 200, "", ""},
			{"europe.test/?mirror-chosen=" + longest + "x", "", "navigate", 400, "", ""},
			{"europe.test/?mirror-chosen=a{", "", "navigate", 400, "", ""},
			{"europe.test/?mirror-other=1", "", "navigate", 200, "", ""},
			{"rest.test/?mirror-chosen=asia", "", "navigate", 303, "/", ""},
			{"rest.test/", "to-asia", "navigate", 307, "http://asia.test/?mirror-chosen=asia", ""},

			// After a return to automatic routing, a redirect ends the region's copy of an earlier choice.
			{"rest.test/?mirror-region=", "to-asia", "navigate", 303, "http://asia.test/?mirror-chosen=", "to-" + month},
			{"rest.test/", "to-", "navigate", 307, "http://asia.test/?mirror-chosen=", ""},
			{"rest.test/", "to-Asia", "navigate", 307, "http://asia.test/", ""},
			{"rest.test/?redirect=no", "", "navigate", 200, "", "no" + day},
			{"rest.test/?redirect=no", "", "cors", 200, "", ""},
			{"rest.test/?redirect=force", "no", "navigate", 307, "http://asia.test/", deleted},
			{"rest.test/?redirect=force", "no", "cors", 200, "", ""},
			{"rest.test/thing/a%2Fb?mirror-avoid=,useast&x=1", "", "navigate", 307, "http://asia.test/thing/a%2Fb?x=1", ""},
		} {
			host, target, _ := strings.Cut(test.target, "/")
			fields := []string{"Host", host, "X-Forwarded-For", rig.Japan.String(), "Sec-Fetch-Mode", test.mode}
			if test.cookie != "" {
				fields = append(fields, "Cookie", edgetest.StayCookie+"="+test.cookie)
			}

			w := e.Get("/"+target, fields...)
			location, set := w.Header.Get("Location"), strings.TrimPrefix(w.Header.Get("Set-Cookie"), edgetest.StayCookie+"=")
			if w.Status != test.status || location != test.location || set != test.set {
				t.Errorf("%+v: %d, Location %q, cookie %q", test, w.Status, location, set)
			}
		}
	})
}

func TestBioMartIsNeverRedirected(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		w := e.Get("/biomart/martservice?type=registry", "Host", "rest.test", "X-Forwarded-For", rig.Japan.String(),
			"Sec-Fetch-Mode", "navigate")
		if w.Header.Get("Location") != "" || w.Header.Get("Mirror-Region") != "europe" {
			t.Errorf("%d %v", w.Status, w.Header)
		}
	})
}

func TestRedirectsAndLinksKeepTheClientsScheme(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		var visit status.Visit
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1", func(c *rig.Config) {
			c.Home = func(_ http.ResponseWriter, _ *http.Request, v status.Visit) { visit = v }
		})
		n.ChangeRegion("asia", func(asia *region.Region) {
			asia.URL, asia.HTTPURL = "https://asia.test", "http://asia.test:81"
		})

		for scheme, want := range map[string]string{"http": "http://asia.test:81", "https": "https://asia.test"} {
			w := e.Get("/network", "Host", "rest.test", "X-Forwarded-For", rig.Japan.String(), "Sec-Fetch-Mode", "navigate",
				"X-Forwarded-Proto", scheme)
			if got := w.Header.Get("Location"); got != want+"/network" {
				t.Errorf("%s: redirected to %q", scheme, got)
			}

			e.Get("/", "X-Forwarded-Proto", scheme, "Accept", "text/html")
			asia, europe := visit.Report.Regions[0], visit.Report.Regions[1]
			if asia.URL != want || scheme+"://"+asia.Host != want || europe.URL != "http://europe.test" {
				t.Errorf("%s: links to %s (%s) and %s", scheme, asia.URL, asia.Host, europe.URL)
			}
		}
	})
}

func TestOnlyACompletePreflightIsAnsweredByTheEdge(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		origin, method := []string{"Origin", "https://a.test"}, []string{"Access-Control-Request-Method", "POST"}

		for _, fields := range [][]string{origin, method} {
			if w := e.Do("OPTIONS", "/other", "", fields...); w.Status == http.StatusNoContent {
				t.Errorf("%q counts as a preflight", fields)
			}
		}

		h := e.Do("OPTIONS", "/other", "", append(origin, method...)...).Header
		if h.Get("Access-Control-Max-Age") != "86400" || h.Get("Access-Control-Allow-Methods") != "GET, HEAD, POST, OPTIONS" {
			t.Error(h)
		}
	})
}

func TestExplanationsOnTheAdminListener(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		ask := func(query string, v any) int {
			w := explainToOperator(e, query)
			json.Unmarshal([]byte(w.Body), v)
			return w.Status
		}

		for query, want := range map[string]string{
			"navigate": "redirect asia", "navigate=1": "redirect asia", "navigate=0": "serve europe",
			"navigate=no": "serve europe", "navigate=false": "serve europe", "dataset=default": "serve europe",
			"host=asia.test": "proxy asia",
		} {
			var one status.Explanation
			var two [2]status.Routed
			ask("addr=133.39.1.1&"+query, &one)
			ask("addr=10.0.0.1&addr=::ffff:133.39.1.1&"+query, &two)
			if one.Action+" "+string(one.Region) != want || two[1].Action+" "+string(two[1].Region) != want {
				t.Errorf("%s: %s %s and %+v, want %s", query, one.Action, one.Region, two[1], want)
			}
		}

		many := strings.Repeat("addr=10.0.0.1&", 1000)
		for query, want := range map[string]int{many: 200, many + "addr=10.0.0.1": 400, "addr=::1&addr=x": 400,
			"addr=::1&dataset=none": 400, "countries=all&dataset=none": 400} {
			if got := ask(query, nil); got != want {
				t.Errorf("%.40s: %d, want %d", query, got, want)
			}
		}

		var own status.Explanation
		json.Unmarshal([]byte(e.Get("/-/route", "X-Forwarded-For", rig.Japan.String()).Body), &own)
		if direct := e.Explain(rig.Japan, "", true); own.Client != rig.Japan.String() || own.Place.City != "Tokyo" ||
			own.Action != "serve" || direct.Action != "redirect" {
			t.Errorf("the client's own route: %+v and %+v", own, direct)
		}

		for _, step := range []struct {
			asia health.State
			want string
		}{{health.Serving, "asia europe asia"}, {health.Unreachable, "europe  europe"}} {
			e.See("asia-1", step.asia)

			var countries []status.CountryRoute
			ask("countries=all", &countries)
			c := countries[slices.IndexFunc(countries, func(c status.CountryRoute) bool { return c.Country == "SG" })]
			if got := fmt.Sprintf("%s %s %s", c.First, c.Second, c.Shortest); got != step.want {
				t.Errorf("Singapore while asia is %s: %q, want %q", step.asia, got, step.want)
			}
		}
	})
}

func TestDirectoryListsTheBestRegionFirst(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")

		for client, want := range map[netip.Addr]region.Name{rig.Japan: "asia", netip.MustParseAddr("10.0.0.1"): "europe"} {
			var directory struct {
				Nearest region.Name
				Regions [2]status.Region
			}
			w := e.Get("/.well-known/mirrors.json", "X-Forwarded-For", client.String())
			json.Unmarshal([]byte(w.Body), &directory)
			if directory.Nearest != want || directory.Regions[0].Name != want {
				t.Errorf("%s: %s", client, w.Body)
			}
		}
	})
}

func TestSamplesAreServedAtTheStatusPath(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", func(c *rig.Config) {
			c.History = http.HandlerFunc(rig.Respond(200, "history"))
		})

		for query, want := range map[string]bool{"own&samples=all": true, "own": false} {
			w := e.Get("/-/status.json?" + query)
			if (w.Body == "history") != want || w.Header.Get("Access-Control-Allow-Origin") != "*" {
				t.Errorf("%s: %v %.40s", query, w.Header, w.Body)
			}
		}
	})
}

// The fast path repeats a redirect for all targets, so none may be recorded that depends on the target or a wish.
func TestRedirectsThatTheFastPathMustNotRepeat(t *testing.T) {
	for _, test := range []struct {
		target   string
		lacks    []string // the endpoint classes that asia has lost
		recorded bool
	}{
		{"/thing/x", nil, true},
		{"/thing/x", []string{"vep"}, false},
		{"/thing/x?mirror-prefer=asia", nil, false},
		{"/thing/x?mirror-prefer=", nil, false},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			n.Peer("asia-1", nil)
			homeInAsia(n)
			e := n.Edge("europe-1", rig.FastPath)
			e.SeeStatus("asia-1", health.TargetStatus{State: health.Serving, Without: test.lacks})

			if alias := redirectAlias(e, test.target); (alias != nil) != test.recorded {
				t.Errorf("%+v: the alias is %v", test, alias)
			}
		})
	}
}

func TestRedirectsDoNotCountAgainstARateLimit(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1", func(c *rig.Config) { c.Limits.PerHour = 1 })

		for i, want := range []int{307, 307, 200, 429, 307} {
			mode := "cors"
			if want == 307 {
				mode = "navigate"
			}

			w := e.Get("/thing/x", "Host", "rest.test", "X-Forwarded-For", rig.Japan.String(), "Sec-Fetch-Mode", mode)
			if w.Status != want {
				t.Errorf("request %d: %d, want %d", i+1, w.Status, want)
			}
		}
	})
}

func TestAutomaticChoiceStaysOnTheCanonicalHostOfTheNearestRegion(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		w := e.Get("/network?mirror-region=", "Host", "rest.test", "Sec-Fetch-Mode", "navigate")
		if w.Status != http.StatusSeeOther || w.Header.Get("Location") != "/network" {
			t.Errorf("%d %v", w.Status, w.Header)
		}
	})
}

func TestDatasetIsListedOnlyInRegionsThatTakeClients(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		drains := map[string]string{}
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1", func(c *rig.Config) { c.Drains = func() map[string]string { return drains } })

		n.ChangeNetwork(func(network *region.Network) {
			network.Datasets = []region.Dataset{{Name: "old", Title: "Old", Origins: []region.Origin{{URL: e.Origins[0]}}}}
		})

		for _, test := range []struct {
			state       region.State
			drain, want string
		}{
			{region.Serving, "", "[asia europe]"}, {region.Serving, "until noon", "[europe]"},
			{region.Draining, "", "[europe]"}, {region.Retired, "", "[europe]"},
		} {
			drains = map[string]string{"region asia": test.drain}
			n.ChangeRegion("asia", func(asia *region.Region) { asia.State = test.state })
			if got := fmt.Sprint(e.Status().Datasets[0].Regions); got != test.want {
				t.Errorf("%+v: %s", test, got)
			}
		}
	})
}
