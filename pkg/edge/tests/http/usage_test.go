package http_test

import (
	"maps"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/util/geo"
)

// usageCheck compares the usage that a network counts with what its clients have got.
type usageCheck struct {
	t    *testing.T
	n    *rig.Network
	want map[string]int // by keys such as "country=JP bytes"
}

// newUsageCheck gives a network a catalogue with a species, and the class campus in Tokyo.
func newUsageCheck(t *testing.T, n *rig.Network) *usageCheck {
	c := rig.Catalogue()
	c.Species = []apispec.Species{{Name: "homo_sapiens", Aliases: []string{"human"}}}
	c.Endpoints = append(c.Endpoints, apispec.Endpoint{ID: "gene", Group: "G", Method: "GET", Path: "/gene/{species}",
		Freshness: c.Endpoints[0].Freshness, Formats: []string{apispec.JSON},
		Params: []apispec.Param{{Name: "species", In: apispec.InPath, Type: apispec.String, Required: true}}})
	n.Publish(c)

	n.Place("193.62.192.1", geo.Place{Country: "GB", Continent: "EU"})
	setClasses(n, region.Class{Name: "campus", Networks: networks("133.39.0.0/16")})
	return &usageCheck{t, n, map[string]int{}}
}

var usageSeries = regexp.MustCompile(`(?m)^mirrornet_usage_[a-z]+_(requests|bytes)_total\{(.*)\} ([1-9].*)$`)

// counted sums the metrics of all nodes, for each label.
func (u *usageCheck) counted() map[string]int {
	sums := map[string]int{}
	for _, e := range u.n.Nodes() {
		for _, series := range usageSeries.FindAllStringSubmatch(e.MetricsPage(), -1) {
			value, _ := strconv.ParseFloat(series[3], 64)
			for label := range strings.SplitSeq(strings.ReplaceAll(series[2], `"`, ""), ",") {
				if !strings.HasPrefix(label, "node=") && !strings.HasPrefix(label, "region=") {
					sums[label+" "+series[1]] += int(value)
				}
			}
		}
	}
	return sums
}

// adds checks that a response has a status and has counted once. labels holds its country, species, endpoint, class,
// program and cache, and then its dataset unless that is the default. It is empty for a response that is no usage.
func (u *usageCheck) adds(what string, got *rig.Response, status int, labels string) {
	u.t.Helper()

	names, values := strings.Fields("country species endpoint class program cache dataset"), strings.Fields(labels)
	if len(values) == len(names)-1 {
		values = append(values, "default")
	}

	for i, value := range values {
		label := names[i] + "=" + value
		u.want[label+" requests"]++
		if got.Body != "" {
			u.want[label+" bytes"] += len(got.Body)
		}
	}

	if counted := u.counted(); got.Status != status || !maps.Equal(counted, u.want) {
		u.t.Fatalf("%s: got %v, want status %d\ncounted %v\nwant    %v", what, got, status, counted, u.want)
	}
}

func TestUsageOfOneNode(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		u := newUsageCheck(t, n)
		e := n.Edge("europe-1", edgetest.WithBlocks(t, 0))
		tokyo, hinxton := e.From("133.39.1.1"), e.From("193.62.192.1")

		u.adds("a miss", tokyo.Get("/gene/human", "User-Agent", "curl/8"), 200, "JP homo_sapiens gene campus curl miss")
		u.adds("a hit", hinxton.Get("/gene/human"), 200, "GB homo_sapiens gene other other hit")
		u.adds("HEAD", hinxton.Do("HEAD", "/gene/human", ""), 200, "GB homo_sapiens gene other other hit")
		u.adds("an unknown species", e.Get("/gene/unicorn"), 200, "other other gene other other miss")
		u.adds("no species", e.Get("/thing/a"), 200, "other other thing other other miss")
		u.adds("no endpoint", e.Get("/unknown"), 200, "other other other other other miss")
		u.adds("a batch", tokyo.Post("/thing", `{"ids":["a"]}`), 200, "JP other things campus other miss")
		u.adds("a passed request", e.Get("/gene/human", "Authorization", "Basic eA=="), 200,
			"other homo_sapiens gene other other miss")
		u.adds("a client that poses as an edge", e.Get("/gene/human", "CDN-Loop", `mirrornet; node="asia-1"`), 200,
			"other homo_sapiens gene other other hit")
		u.adds("a block", e.From("203.0.113.1").Get("/thing/b"), 429, "other other thing other other refused")

		u.adds("a probe", e.Get("/-/healthz"), 200, "")
		u.adds("the catalogue", e.Get(apispec.WellKnown), 200, "")
		u.adds("robots.txt", e.Get("/robots.txt"), 200, "")
		u.adds("a preflight", e.Do("OPTIONS", "/thing", "", "Origin", "https://a.test",
			"Access-Control-Request-Method", "POST"), 204, "")
		u.adds("a refused route", e.Do("TRACE", "/-/network", ""), 405, "")

		e.Origin.Kill()
		u.adds("an outage", e.Get("/thing/c"), 503, "other other thing other other miss")
	})
}

func TestRefusedUsageIsNoMiss(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		u := newUsageCheck(t, n)
		tokyo := n.Edge("europe-1", withClientLimits(edge.Limits{PerHour: 1})).From("133.39.1.1")

		u.adds("the first request", tokyo.Get("/gene/human"), 200, "JP homo_sapiens gene campus other miss")
		u.adds("the second", tokyo.Get("/gene/human"), 429, "JP homo_sapiens gene campus other refused")
		u.adds("one that is not routed", tokyo.Post("/thing", `{"ids":["a"]}`), 429, "JP other things campus other refused")
	})
}

func TestOnlyTheFirstNodeCountsUsage(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		u := newUsageCheck(t, n)
		n.ChangeNetwork(func(network *region.Network) { network.API = "proxy" })
		n.Configure(func(c *rig.Config) {
			c.Home = func(w http.ResponseWriter, _ *http.Request, _ status.Visit) { w.Write([]byte("a page")) }
			c.Network = c.Home
		})
		europe, asia := n.Edge("europe-1"), n.Edge("asia-1")
		tokyo := europe.From("133.39.1.1")

		relayed := func(target string, fields ...string) *rig.Response {
			got := tokyo.Get(target, append(fields, "Host", "rest.test")...)
			if served := got.Header.Get("Mirror-Region"); served != "asia" {
				t.Fatalf("%s: %s has served it, want asia", target, served)
			}
			return got
		}
		u.adds("a relayed miss", relayed("/gene/human"), 200, "JP homo_sapiens gene campus other miss")
		u.adds("a relayed hit", relayed("/gene/human"), 200, "JP homo_sapiens gene campus other hit")
		u.adds("a relayed refusal", relayed("/thing/a?callback=1;content-type=text/javascript"), 400,
			"JP other thing campus other refused")
		u.adds("a relayed page", relayed("/network"), 200, "")
		u.adds("a page", tokyo.Get("/network"), 200, "")
		u.adds("a redirect", relayed("/gene/human", "Sec-Fetch-Mode", "navigate", "Accept", "text/html"), 307, "")

		if counted := asia.Metric(`mirrornet_usage_country_requests_total{country="JP"`); counted != "0" {
			t.Errorf("asia has counted %q requests, want 0", counted)
		}

		asia.Kill()
		u.adds("a relay that has failed", tokyo.Get("/gene/human", "Host", "rest.test"), 200,
			"JP homo_sapiens gene campus other miss")
	})
}

func TestUsageThroughASibling(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		u := newUsageCheck(t, n)
		first, owner := n.Edge("europe-1"), n.Edge("europe-2")
		target := edgetest.OwnedBy(t, n, "europe-2")()

		before := owner.Count()
		u.want = u.counted()
		u.adds("a miss", first.Get(target), 200, "other other thing other other miss")
		if owner.Count() == before {
			t.Error("the miss has not passed the sibling")
		}
	})
}

func TestUsageOfFiles(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		u := newUsageCheck(t, n)
		_, asia := edgetest.NewMirroredSite(t, n, edgetest.ShortFile).TwoRegions()
		tokyo := asia.From("133.39.1.1")

		u.adds("a file", tokyo.Get(edgetest.MirroredFile, "User-Agent", "Wget/1"), 200,
			"JP other other campus wget miss ftp")
		u.adds("a range", tokyo.Get(edgetest.MirroredFile, "Range", "bytes=1-2"), 206,
			"JP other other campus other hit ftp")
		u.adds("a missing slash", tokyo.Get("/datasets/ftp"), 301, "")
	})
}

func TestUsageOnTheFastPath(t *testing.T) {
	const tokyo, hinxton = "X-Forwarded-For: 133.39.1.1", "X-Forwarded-For: 193.62.192.1"

	n := rig.New(t)
	u := newUsageCheck(t, n)
	e := n.Edge("europe-1", rig.FastPath)
	c := e.DialFastPath("127.0.0.1")

	fast := func(what string, status int, labels, method, target string, lines ...string) {
		t.Helper()
		c.Warm(method, target, lines...)
		u.want = u.counted()

		got := c.Do(method, target, lines...)
		if !got.ByFastPath {
			t.Fatalf("%s has missed the fast path", what)
		}
		u.adds(what, got, status, labels)
	}

	fast("a hit", 200, "JP homo_sapiens gene campus curl hit", "GET", "/gene/human", tokyo, "User-Agent: curl/8")
	fast("another client", 200, "GB homo_sapiens gene other r hit", "GET", "/gene/human", hinxton, "user-agent: R (4.3)")
	fast("no proxy", 200, "other other thing other other hit", "GET", "/thing/a")
	fast("two agents", 200, "other other thing other go hit", "GET", "/thing/a", "User-Agent: Go-http-client/1.1",
		"User-Agent: curl/8")
	fast("HEAD", 200, "JP homo_sapiens gene campus other hit", "HEAD", "/gene/human", tokyo)

	setClasses(n, region.Class{Name: "lab", Networks: networks("133.39.1.0/24")})
	fast("a new class", 200, "JP homo_sapiens gene lab other hit", "GET", "/gene/human", tokyo)

	e.Origin.Handle(rig.Respond(200, "{}", "Cache-Control", "max-age=5"))
	fast("a replica's pull", 200, "", "GET", "/data/manifest.json", tokyo)

	n.Peer("asia-1", nil)
	fast("a redirect", 307, "", "GET", "/gene/human", tokyo, "Host: rest.test", "Sec-Fetch-Mode: navigate",
		"Accept: text/html")
}

func TestUsageFollowsTheCatalogue(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		const mouse = `mirrornet_usage_species_requests_total{node="europe-1",region="europe",species="mus_musculus"}`
		e := n.Edge("europe-1")

		c := rig.Catalogue()
		c.Species = []apispec.Species{{Name: "mus_musculus"}}
		n.Publish(c)
		n.Await(func() bool { return e.Metric(mouse) == "0" })
	})
}
