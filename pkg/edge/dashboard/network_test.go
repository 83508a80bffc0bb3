package dashboard

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// world returns a visit with locations, figures, failures and events.
func world() status.Visit {
	v := full()
	r := &v.Report
	for i, at := range [][2]float64{{1.35, 103.82}, {52.08, 0.19}, {39.04, -77.49}} {
		r.Regions[i].Location = &status.Location{Lat: at[0], Lon: at[1]}
	}
	r.Regions[0].Votes = "2 of 2 nodes see it"
	r.Nodes[0].Figures = &status.Figures{Window: 60, Requests: 10, P50: 0.31, P99: 41.2,
		Hits:      map[string]float64{"lane": 0.5, "memory": 0.2, "memcached": 0.1},
		Decisions: []status.Count{{Reason: "asia is the nearest region", N: 1234}},
		Memory:    &status.CacheSize{Bytes: 12_300_000, Limit: 256_000_000, Entries: 4321},
		Memcached: &status.CacheSize{Down: true},
		GeoIP:     &status.GeoIP{Type: "GeoLite2-City", Built: noon.Add(-72 * time.Hour)}, Release: "114",
		Origins: []status.Origin{{Order: 1, State: "unreachable"}, {Order: 2, State: "serving"}}}
	r.Nodes = append(r.Nodes, status.Node{Name: "asia-2", Region: "asia", Membership: "alive", State: "draining",
		Revision: "r2", Since: noon.Add(-time.Minute),
		Figures: &status.Figures{Window: 60, Requests: 30, P99: 80, Hits: map[string]float64{"lane": 0.1},
			Memory: &status.CacheSize{Bytes: 700_000, Entries: 1}, Refused: 2}},
		status.Node{Name: "useast-1", Region: "useast", Membership: "dead", State: "unreachable", Revision: "r2"})
	r.Nearest = map[string]region.Name{"JP": "asia", "AU": "asia", "GB": "europe", "DE": "europe", "FR": "europe"}
	r.Events = []status.Event{{Seq: 8, Time: noon.Add(-10 * time.Second), Kind: status.State, Region: "useast",
		From: "serving",
		To:   "unreachable", Text: "useast is unreachable.", Detail: "10.0.0.9:7946"},
		{Seq: 7, Time: noon.Add(-3 * time.Minute), Kind: status.Joined, Node: "asia-2", Text: "asia-2 joined."}}
	return v
}

func networkAt(t *testing.T, query string, v status.Visit, o *status.Operators) (page, *html.Node) {
	t.Helper()
	p := pages(t)
	w := httptest.NewRecorder()
	r := httptest.NewRequest(http.MethodGet, "http://x.example/network?"+query, nil)
	if o == nil {
		p.Network(w, r, v)
	} else {
		p.Operators(w, r, v, *o)
	}
	root, err := html.Parse(bytes.NewReader(w.Body.Bytes()))
	if err != nil {
		t.Fatal(err)
	}
	return read(t, w.Body.String()), root
}

// The tables, the map and the summary match the report.
func TestNetwork(t *testing.T) {
	p, root := networkAt(t, "", world(), nil)
	p.contains(t, "As seen by europe-1 (europe) at 2026-11-24 12:00:00 UTC", "Working, with 2 of 3 regions",
		"US East has been down since 11:59 UTC.", "2 of 4 working", "Asia Pacific is faster from Tokyo.")
	for name, want := range map[string][]string{
		"asia":   {"Asia Pacific asia", "serving", "2 of 2", "40", "80 ms", "28%", "161.3 ms", "2"},
		"europe": {"Europe europe", "serving", "1 of 1", "–", "here", "3"},
		"useast": {"unreachable", "none of its nodes serving", "0 of 1", "–", "0"},
	} {
		row := only(t, only(t, root, "table", "id", "regions"), "tr", "data-region", name)
		expect(t, name, textOf(row), want...)
		m := only(t, only(t, root, "svg", "id", "map"), "a", "data-region", name)
		state := textOf(every(row, "span", "class", "state "+attr(m, "data-state"))[0])
		word := map[string]string{"serving": " is working", "unreachable": " is down"}[state]
		if state != attr(m, "data-state") || !strings.Contains(textOf(m), word) ||
			!strings.Contains(attr(m, "aria-label"), word) {
			t.Errorf("%s on the map: %s, %s; in the table %s", name, attr(m, "data-state"), textOf(m), state)
		}
	}
	nodes := only(t, root, "table", "id", "nodes")
	expect(t, "asia-1", textOf(only(t, nodes, "tr", "data-node", "asia-1")), "serving", "alive", "5 min", "r1 differs")
	expect(t, "useast-1", textOf(only(t, nodes, "tr", "data-node", "useast-1")), "dead")
	if row := textOf(only(t, nodes, "tr", "data-node", "asia-2")); strings.Contains(row, "differs") {
		t.Error("an equal revision is marked as different:", row)
	}
	events := every(only(t, root, "ol", "id", "events"), "li", "data-kind", "")
	if len(events) != 2 || attr(events[0], "data-kind") != "state" {
		t.Fatalf("%d events", len(events))
	}
	expect(t, "the first event", textOf(events[0]), "11:59:50", "useast is unreachable.")
	p.lacks(t, "10.0.0.9")
	if japan := textOf(only(t, root, "path", "data-key", "JP")); japan != "Japan: Asia Pacific" {
		t.Error(japan)
	}
	if n := len(every(root, "path", "data-key", "you")); n != 1 {
		t.Errorf("%d lines of the visitor's route", n)
	}
}

func TestNetworkShowsSlowOrigin(t *testing.T) {
	v := world()
	v.Report.Origins[0].Slow, v.Report.Nodes[0].Figures.Origins[1].Slow = true, true
	_, root := networkAt(t, "region=asia", v, nil)

	if text := textOf(only(t, root, "table", "id", "origins")); !strings.Contains(text, "slow") {
		t.Errorf("the table of origins: %s", text)
	}
	if text := textOf(only(t, root, "section", "id", "region-detail")); !strings.Contains(text, "(2nd origin), slow") {
		t.Errorf("the detail panel: %s", text)
	}
}

// The detail panel shows each node's figures and their totals.
func TestNetworkDetail(t *testing.T) {
	_, root := networkAt(t, "region=asia", world(), nil)
	d := only(t, root, "section", "id", "region-detail")
	rows := map[string]string{}
	for _, tr := range every(d, "tr") {
		if th := every(tr, "th", "scope", "row"); len(th) == 1 {
			rows[textOf(th[0])] = strings.TrimPrefix(textOf(tr), textOf(th[0])+" ")
		}
	}
	for name, want := range map[string]string{
		"State": "serving serving draining", "Seen by others": "2 of 2 nodes see it – –", "Revision": "mixed r1 r2",
		"Release":             "114 114 –",
		"Requests per second": "40 10 30", "Response time, p50": "0.3 ms 0.3 ms –",
		"Response time, p99": "41 to 80 ms 41 ms 80 ms",
		"Hits in the edge":   "28% 80% 10%", "Fast-path hits": "20% 50% 10%",
		"Origin":    "serving (2nd origin) serving (2nd origin) –",
		"Memory":    "13 MB of 256 MB 4,322 entries 12 MB of 256 MB 4,321 entries 700 kB 1 entry",
		"memcached": "– unreachable –",
		"GeoIP":     "– GeoLite2-City 3 days old –", "asia is the nearest region": "1,234 1,234 0",
	} {
		if rows[name] != want {
			t.Errorf("%s: %q, want %q", name, rows[name], want)
		}
	}
	expect(t, "the region", textOf(d), "Asia Pacific serving", "asia.example.org", "by a region file", "Nearest for 2 countries")
	if row := only(t, only(t, root, "table", "id", "regions"), "tr", "data-region", "asia"); attr(row, "class") != "on" {
		t.Error("the row is not marked")
	}
	p, root := networkAt(t, "region=nowhere", world(), nil)
	p.contains(t, "That region is not in this node’s region map.")
	if d := only(t, root, "section", "id", "region-detail"); attr(d, "data-region") != "europe" {
		t.Errorf("%q instead of one that is not there", attr(d, "data-region"))
	}
}

// Operators' text, figures and form input are escaped.
func TestNetworkEscaped(t *testing.T) {
	const bad = `</title></svg><script>alert(1)</script><img src=x onerror="alert(1)">'"&` + "\u2028"
	v := world()
	r := &v.Report
	r.Regions[0] = status.Region{Name: bad, Title: bad, State: bad, Why: bad, Drained: bad, Votes: bad,
		Without: []string{bad}, URL: "javascript:alert(1)", Location: &status.Location{}}
	r.Nodes[0].Region, r.Nodes[0].Name, r.Nodes[0].Drained = bad, bad, bad
	r.Nodes[0].Figures = &status.Figures{Release: bad, GeoIP: &status.GeoIP{Type: bad}, Hits: map[string]float64{bad: 1},
		Decisions: []status.Count{{Reason: bad, N: 1}}, Requests: 1,
		Origins: []status.Origin{{State: "serving", Without: []string{bad}}}}
	r.Nearest = map[string]region.Name{"JP": bad}
	r.Events = []status.Event{{Kind: bad, Text: bad, Detail: bad}}
	v.Asked = &status.Asked{Addr: bad, Country: bad, Error: bad,
		Explanation: &status.Explanation{Place: status.Place{Country: "JP"}, Reason: bad, Node: bad, Host: bad,
			Candidates: []status.Candidate{{Region: bad, Rule: bad + "x", Reason: bad}}}}
	o := status.Operators{RegionsFolder: bad, Problems: []string{bad}, Addresses: map[string]string{bad: bad},
		Drains:        []status.Drain{{Kind: bad, Name: bad, By: bad, Why: bad}},
		Announcements: []status.Announcement{{Node: bad, Region: bad, Outcome: bad, Text: bad}}}
	p, root := networkAt(t, "region="+url.QueryEscape(bad), v, &o)
	if p.elems["script"] != 1 || p.elems["img"] != 0 || p.elems["svg"] != 1 || p.elems["main"] != 1 {
		t.Errorf("data became elements: %v", p.elems)
	}
	if d := only(t, root, "section", "id", "region-detail"); attr(d, "data-region") != bad {
		t.Errorf("not in detail: %q", attr(d, "data-region"))
	}
	if n := strings.Count(p.text, "<script>alert(1)</script>"); n < 25 {
		t.Errorf("%d of the texts are shown as they are", n)
	}
	for _, l := range p.links {
		if strings.HasPrefix(l, "javascript:") {
			t.Errorf("script link: %s", l)
		}
	}
}

// Operators' details and controls do not appear on the public page.
func TestOperators(t *testing.T) {
	o := status.Operators{RegionsFolder: "/etc/regions",
		Problems:  []string{`asia.yaml:3:5: no field "serve"; write serves`},
		Addresses: map[string]string{"asia-1": "10.0.0.7:8080"},
		Drains: []status.Drain{{Kind: "region", Name: "useast", By: "europe-1", Why: "kernel",
			Until: noon.Add(time.Hour)}, {Kind: "node", Name: "gone-1", By: "asia-1", Until: noon}},
		Announcements: []status.Announcement{{Node: "x-1", Region: "x", Outcome: "refused",
			Text: "its URL is not among announced"}}}
	secret := []string{"/etc/regions", "asia.yaml:3:5", "10.0.0.7:8080", "10.0.0.9:7946", "kernel",
		"its URL is not among announced"}
	p, root := networkAt(t, "region=asia", world(), &o)
	p.contains(t, secret...)
	for _, want := range [][]string{{"data-drain", "asia", "data-kind", "region"},
		{"data-resume", "useast", "data-kind", "region"}, {"data-drain", "asia-1", "data-kind", "node"},
		{"data-resume", "gone-1", "data-kind", "node"}} {
		if b := only(t, root, "button", want...); !strings.Contains(textOf(b), want[1]) {
			t.Errorf("%q does not contain what it is about", textOf(b))
		}
	}
	only(t, root, "dialog", "id", "drain")
	public, root := networkAt(t, "region=asia", world(), nil)
	public.lacks(t, secret...)
	if n := len(every(root, "button", "data-drain", "")) + len(every(root, "dialog")); n != 0 {
		t.Errorf("%d controls of operators on the public page", n)
	}
}

// part=live omits the country outlines and keeps all live content.
func TestLivePart(t *testing.T) {
	_, whole := networkAt(t, "region=asia", world(), nil)
	_, part := networkAt(t, "region=asia&part=live", world(), nil)
	for _, n := range every(whole, "path", "data-key", "JP") {
		if attr(n, "d") == "" {
			t.Error("a map without land")
		}
	}
	for _, n := range every(part, "path", "data-key", "JP") {
		if attr(n, "d") != "" || attr(n, "class") != "region-1" {
			t.Error("land is sent again, or not shaded")
		}
	}
	ids := 0
	for n := range whole.Descendants() {
		if !slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == "data-live" }) {
			continue
		}
		ids++
		other := only(t, part, n.Data, "id", attr(n, "id"))
		if textOf(other) != textOf(n) {
			t.Errorf("#%s: %q, the whole page has %q", attr(n, "id"), textOf(other), textOf(n))
		}
	}
	if ids < 10 {
		t.Errorf("%d parts are live", ids)
	}
}

// The page has no inline script or style, which its policy forbids, and no duplicate IDs.
func TestNothingInline(t *testing.T) {
	o := status.Operators{}
	for _, ops := range []*status.Operators{nil, &o} {
		_, root := networkAt(t, "", world(), ops)
		for n := range root.Descendants() {
			if n.Type != html.ElementNode {
				continue
			}
			if n.Data == "style" || n.Data == "script" && attr(n, "src") == "" || attr(n, "style") != "" {
				t.Errorf("<%s %v>", n.Data, n.Attr)
			}
		}
		ids := map[string]bool{}
		for n := range root.Descendants() {
			if id := attr(n, "id"); id != "" {
				if ids[id] {
					t.Errorf("two elements are #%s", id)
				}
				ids[id] = true
			}
		}
	}
}

func TestWarnings(t *testing.T) {
	const text = "geo.database: clients cannot be placed"
	missing := problem.New(problem.GeoIPMissing, "", text).Advise("set <one>")
	p, _ := networkAt(t, "", world(), &status.Operators{NodeProblems: []problem.Problem{missing}})
	p.contains(t, text)
	p.contains(t, missing.Advice)
	public, _ := networkAt(t, "", world(), nil)
	public.lacks(t, text)
}
