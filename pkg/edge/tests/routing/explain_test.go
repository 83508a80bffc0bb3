package routing_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"net/url"
	"reflect"
	"strings"
	"testing"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/util/geo"
)

// The access log, the explanation and its short form use the same words.
func TestOneVocabulary(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		log := n.NewAccessLog()
		e := n.Edge("europe-1", log.Attach)
		n.Peer("asia-1", rig.Respond(200, "from asia"))
		seen := map[string]bool{}
		check := func(client, host string, navigate bool) {
			t.Helper()
			log.Take()
			accept, param := "application/json", ""
			if navigate {
				accept, param = "text/html", "&navigate=1"
			}
			e.Get("/thing/x", "X-Forwarded-For", client, "Host", host, "Accept", accept)
			lines := log.Take()
			if len(lines) != 1 {
				t.Fatalf("not one log line: %v", lines)
			}
			logged := lines[0]
			var x status.Explanation
			if err := json.Unmarshal([]byte(e.Get("/-/route?addr="+client+"&host="+host+param).Body), &x); err != nil {
				t.Fatal(err)
			}
			w := explainToOperator(e, fmt.Sprintf("addr=%s&addr=%s&host=%s%s", client, client, host, param))
			var list []map[string]any
			if err := json.Unmarshal([]byte(w.Body), &list); err != nil || len(list) != 2 {
				t.Fatalf("%v: %s", err, w.Body)
			}
			var long map[string]any
			text, _ := json.Marshal(x)
			json.Unmarshal(text, &long)
			for _, word := range []string{"client", "action", "region", "nearest", "reason"} {
				if logged[word] != long[word] || logged[word] != list[0][word] || logged[word] == nil {
					t.Errorf("%s %s %v: %s is %q in the log, %q in the explanation, %q in short", client, host, navigate, word,
						logged[word], long[word], list[0][word])
				}
			}
			if logged["country"] != list[1]["country"] {
				t.Errorf("country %q in the log, %q in short", logged["country"], list[1]["country"])
			}
			seen[x.Action] = true
		}
		all := func() {
			t.Helper()
			for _, client := range []string{"133.39.1.1", "2001:200::1", "198.51.100.7"} {
				for _, host := range []string{"rest.test", "europe.test", "asia.test"} {
					check(client, host, false)
					check(client, host, true)
				}
			}
		}
		all()
		e.See("asia-1", health.Unreachable)
		all()
		for _, action := range []string{"serve", "redirect", "proxy"} {
			if !seen[action] {
				t.Errorf("nothing was decided %s", action)
			}
		}
	})
}

func TestExplainMany(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		for query, want := range map[string]string{
			"addr=133.39.1.1&addr=nonsense":           `"error":"addr is not an IP address`,
			strings.Repeat("addr=133.39.1.1&", 1001):  `"error":"more than 1000 addr`,
			"addr=133.39.1.1&addr=::ffff:133.39.1.1":  `[{"client":"133.39.1.1","country":"JP",`,
			"addr=133.39.1.1&addr=2001:200::1&host=x": `"client":"2001:200::1","country":"JP","action":"serve"`,
			"addr=133.39.1.1":                         `"candidates"`,
		} {
			w := explainToOperator(e, query)
			var text bytes.Buffer
			if err := json.Compact(&text, []byte(w.Body)); err != nil || !strings.Contains(text.String(), want) {
				t.Errorf("%.60s: %v %d %s", query, err, w.Status, text.String())
			}
		}
		// The public route explains one address per request.
		if w := e.Get("/-/route?addr=133.39.1.1&addr=133.39.1.2"); w.Status != 200 ||
			!strings.Contains(w.Body, `"candidates"`) {
			t.Errorf("%d %s", w.Status, w.Body)
		}
	})
}

// A place gets the same decision as a client located there.
func TestExplainPlace(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		for _, c := range []struct {
			query, nearest string
			country        string
		}{
			{"lat=35.7&lon=139.7&country=JP&navigate=1", "asia", "JP"},
			{"country=jp&navigate=1", "asia", "JP"},
			{"lat=48.9&lon=2.3", "europe", ""}, // by distance alone
			{"lat=-0&lon=180", "asia", ""},
			{"country=GB", "europe", "GB"},
		} {
			w := e.Get("/-/route?"+c.query, "X-Forwarded-For", "198.51.100.7")
			var x status.Explanation
			if err := json.Unmarshal([]byte(w.Body), &x); err != nil || w.Status != 200 {
				t.Fatalf("%s: %v %d %s", c.query, err, w.Status, w.Body)
			}
			if string(x.Nearest) != c.nearest || x.Place.Country != c.country || x.Client != "" || x.Place.Point == nil ||
				len(x.Candidates) != 2 {
				t.Errorf("%s: %+v", c.query, x)
			}
			if navigate := strings.Contains(c.query, "navigate"); x.Navigation != navigate ||
				(x.Action == "redirect") != navigate {
				t.Errorf("%s: %s, navigation %v", c.query, x.Action, x.Navigation)
			}
		}
		for query, want := range map[string]string{
			"lat=1&addr=133.39.1.1":      "not both",
			"country=JP&addr=133.39.1.1": "not both",
			"lat=1":                      "write both",
			"lon=1&country=JP":           "write both",
			"country=QQ":                 "not a known",
			"country=%00":                "not a known",
			"lat=91&lon=0":               "degrees",
			"lat=0&lon=-180.1":           "degrees",
			"lat=NaN&lon=0":              "degrees",
			"lat=0&lon=Inf":              "degrees",
			"lat=1e999&lon=0":            "degrees",
			"lat=x&lon=0":                "degrees",
		} {
			w := e.Get("/-/route?" + query)
			admin := explainToOperator(e, query)
			if w.Status != 400 || !strings.Contains(w.Body, want) || admin.Body != w.Body {
				t.Errorf("%s: %d %s, operators: %s", query, w.Status, w.Body, admin.Body)
			}
		}
	})
}

func FuzzAskedPlace(f *testing.F) {
	e := rig.New(f).Edge("europe-1")
	for _, q := range []string{"lat=1&lon=2&country=JP", "country=xk", "lat=NaN&lon=0x1p-2", "lat=1&addr=::1",
		"lat=%ff&lon=1;2"} {
		f.Add(q)
	}
	f.Fuzz(func(t *testing.T, query string) {
		q, _ := url.ParseQuery(query)
		a, hasPlace := e.Answer(q, true), q.Get("lat")+q.Get("lon")+q.Get("country") != ""
		if (a != nil) != (hasPlace || q.Get("addr") != "") {
			t.Fatalf("%q returns %+v", query, a)
		}
		if !hasPlace || a.Error != "" {
			return
		}
		switch p := a.Explanation.Place; {
		case p.Point == nil:
			t.Errorf("%q: %+v has no point", query, p)
		case p.Country != "" && p.Continent == "":
			t.Errorf("%q: %+v", query, p)
		}
	})
}

// The country map matches real decisions and is only recomputed when routing changes.
func TestNearestByCountry(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		check := func(want map[string]region.Name) {
			t.Helper()
			r := e.Status()
			if len(r.Nearest) != len(geo.Countries()) {
				t.Errorf("%d of %d countries", len(r.Nearest), len(geo.Countries()))
			}
			for country, name := range r.Nearest {
				var x status.Explanation
				json.Unmarshal([]byte(e.Get("/-/route?navigate=1&country="+country).Body), &x)
				if x.Nearest != name {
					t.Errorf("%s: %s, but its visitors go to %s", country, name, x.Nearest)
				}
			}
			for country, name := range want {
				if r.Nearest[country] != name {
					t.Errorf("%s: %s, want %s", country, r.Nearest[country], name)
				}
			}
		}
		check(map[string]region.Name{"JP": "asia", "AU": "asia", "FR": "europe", "US": "europe"})
		before := reflect.ValueOf(e.Status().Nearest).Pointer()
		e.Refresh()
		if reflect.ValueOf(e.Status().Nearest).Pointer() != before {
			t.Error("recomputed without a change")
		}
		e.See("asia-1", health.Unreachable)
		check(map[string]region.Name{"JP": "europe", "FR": "europe"})
	})
}

func BenchmarkStatus(b *testing.B) {
	n := rig.New(b)
	n.Peer("asia-1", nil)
	e := n.Edge("europe-1")
	b.Run("same", func(b *testing.B) {
		for b.Loop() {
			e.Status()
		}
	})
	b.Run("nearest", func(b *testing.B) {
		router := route.Compile(e.World())
		for b.Loop() {
			topology.NearestByCountry(router)
		}
	})
}

// Answer returns the same results and errors as /-/route.
func TestAnswer(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		for query, asked := range map[string]status.Asked{
			"addr=133.39.1.1":               {Addr: "133.39.1.1"},
			"country=jp":                    {Country: "JP"},
			"lat=35.7&lon=139.7&country=JP": {Country: "JP", Point: &status.Location{Lat: 35.7, Lon: 139.7, Country: "JP"}},
			"addr=x": {Addr: "x", AddrIs: "not an IP address; write one like 203.0.113.9 or 2001:db8::1",
				Error: "addr is not an IP address; write one like 203.0.113.9 or 2001:db8::1"},
			"addr=133.39.1.1&country=JP": {Addr: "133.39.1.1", Country: "JP",
				Error: "give an address (addr) or a place (lat, lon, country), not both"},
		} {
			q, err := url.ParseQuery(query)
			if err != nil {
				t.Fatal(err)
			}
			got := e.Answer(q, true)
			w := e.Get("/-/route?navigate=1&" + query)
			if asked.Error != "" {
				var said map[string]string
				if json.Unmarshal([]byte(w.Body), &said); w.Status != 400 || said["error"] != asked.Error {
					t.Errorf("%s: /-/route says %d %s", query, w.Status, w.Body)
				}
			} else {
				asked.Explanation = new(status.Explanation)
				if err := json.Unmarshal([]byte(w.Body), asked.Explanation); err != nil || asked.Explanation.Reason == "" {
					t.Errorf("%s: %v, %s", query, err, w.Body)
				}
			}
			if !reflect.DeepEqual(*got, asked) {
				t.Errorf("%s: the page is told %+v, /-/route says %+v", query, *got, asked)
			}
		}
		if got := e.Answer(url.Values{"region": {"asia"}}, true); got != nil {
			t.Errorf("an empty query returned %+v", got)
		}
	})
}

// explainToOperator asks for a route on the admin listener.
func explainToOperator(e *rig.Edge, query string) *rig.Response {
	w := httptest.NewRecorder()
	e.ServeExplanation(w, httptest.NewRequest("GET", "/route?"+query, nil))
	return &rig.Response{Status: w.Code, Body: w.Body.String()}
}
