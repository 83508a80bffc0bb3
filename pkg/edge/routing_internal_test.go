package edge

import (
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"reflect"
	"slices"
	"testing"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route"
	"mirrornet/pkg/util/geo"
)

func TestTargetsThatShareARedirect(t *testing.T) {
	for target, want := range map[string]bool{
		"/azAZ09-._~:+,@": true, "/a?b=%20;c=/&d": true, "/a?b=redirect": true,
		"": false, "//a": false, "/-/a": false, "/.well-known/a": false, "/datasets/a": false,
		"/biomart/martservice": false, "/a?": false, "/a?b&": false, "/a?b;": false, "/a%20": false, "/a{": false,
		"/a[": false, "/a`": false, "/a?b=<": false, "/a?Redirect": false, "/a?b;mirror-avoid=c": false,
		"/a?b&redirect=no": false,
	} {
		if sharesRedirect([]byte(target), nil) != want {
			t.Errorf("%q: want %v", target, want)
		}
	}
}

func TestVaryByOriginIsAddedOnce(t *testing.T) {
	for vary, want := range map[string][]string{"Accept": {"Accept", "Origin"}, "*": {"*"},
		"Origin, Range": {"Origin, Range"}} {
		response := http.Header{"Vary": {vary}}
		None.varyByOrigin(http.Header{"Origin": {"https://a.test"}}, response)
		if !slices.Equal(response["Vary"], want) {
			t.Errorf("%s became %q", vary, response["Vary"])
		}
	}
}

func TestFiguresOfADataset(t *testing.T) {
	figures := &status.Figures{Release: "115", Origins: make([]status.Origin, 2), Datasets: []status.Dataset{
		{Name: "old", Release: "110", Origins: make([]status.Origin, 1)}, {Name: "older", Release: "100"}}}

	old, other := (&dataset{name: "old"}).inFigures(figures), (&dataset{name: "other"}).inFigures(figures)
	if old.Release != "110" || len(old.Origins) != 1 || other.Release != "" || len(other.Origins) != 0 {
		t.Errorf("%+v and %+v", old, other)
	}
}

func TestSteeringIsCutFromTheQuery(t *testing.T) {
	h := http.Header{"Mirror-Prefer": {"P", "q"}, "Mirror-Avoid": {"r, s", "t"}}

	for query, want := range map[string]string{
		"a=1&":                                  "{[p q] [r s t] } a=1&",
		"a=1;Redirect=no;b=2":                   "{[p q] [r s t] no} a=1;b=2",
		"redirect=yes&redirect=force":           "{[p q] [r s t] force} redirect=yes",
		"MIRROR-PREFER=A,,b&mirror-prefer=c&d=": "{[a b c p q] [r s t] } d=",
		"mirror-avoid=a;Mirror-Avoid=b":         "{[p q] [a b r s t] } ",
	} {
		if s, rest := cutSteering(query, h); fmt.Sprintf("%v %s", s, rest) != want {
			t.Errorf("%s: got %v %s, want %s", query, s, rest, want)
		}
	}

	for query, want := range map[string]bool{
		"a;REDIRECT": true, "a&Mirror-Avoid=": true, "Mirror-Prefer=a": true, "a=redirect": false, "redirects=no": false,
	} {
		if steers(query) != want {
			t.Errorf("%s: want %t", query, want)
		}
	}
}

func TestPlaceOfAnExplanation(t *testing.T) {
	tokyo, _ := geo.At(35.7, 139.7)

	p, _, err := parsePlace(url.Values{"lat": {"35.7"}, "lon": {"139.7"}, "country": {"jp"}})
	if err != nil || p.Point != tokyo || p.Country != "JP" || p.Continent != "AS" {
		t.Errorf("got %+v, %v", p, err)
	}
}

// threeRegions lie on the equator, at 100° east, 0° and 80° west.
func threeRegions(t *testing.T) *region.Map {
	var regions []region.Region
	for name, longitude := range map[string]float64{"asia": 100, "europe": 0, "useast": -80} {
		point, _ := geo.At(0, longitude)
		regions = append(regions, region.Region{Name: region.Name(name), Title: name, Host: name + ".test",
			URL: "https://" + name + ".test", HTTPURL: "http://" + name + ".test:81", Location: point, State: region.Serving})
	}
	m, err := region.NewMap(region.Network{Canonical: []string{"https://rest.test"}, Home: "europe",
		Navigation: "redirect", API: "serve"}, regions...)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestExplanationOfThreeRegions(t *testing.T) {
	m, serving := threeRegions(t), route.Status{Serving: true}
	x := Explainer{m: m, router: route.Compile(route.World{Map: m, Self: "europe",
		Status: map[region.Name]route.Status{"asia": serving, "europe": serving, "useast": serving},
		RTT:    map[region.Name]time.Duration{"asia": 50 * time.Millisecond}})}

	countries := x.Countries()
	c := countries[slices.IndexFunc(countries, func(c status.CountryRoute) bool { return c.Country == "SG" })]
	if c.First != "asia" || c.Second != "europe" || c.ExpectedRTT >= c.SecondExpectedRTT {
		t.Errorf("Singapore: %+v", c)
	}

	asia := x.Explain(netip.Addr{}, topology.CountryPlace("SG"), "", true).Candidates[0]
	if asia.Region != "asia" || asia.RTT != 50 || asia.ClientRTT != 0 || asia.ExpectedRTT != c.ExpectedRTT {
		t.Errorf("the first candidate: %+v", asia)
	}
}

func TestHeadersNameThreeDifferentRegions(t *testing.T) {
	m := threeRegions(t)
	rs := &responder{mode: None, region: "europe"}
	for scheme, base := range map[string]string{"http": "http://useast.test:81", "https": "https://useast.test"} {
		x := &exchange{scheme: scheme, query: "b=1 2", dataset: &dataset{prefix: "/datasets/old"},
			snapshot: &topology.Snapshot{Map: m},
			decision: route.Decision{Region: "asia", Nearest: "useast"}}

		got := http.Header{}
		rs.setMirrorHeaders(got, &http.Request{URL: &url.URL{Path: "/a"}}, x)

		want := http.Header{"Mirror-Region": {"asia"}, "Mirror-Nearest": {"useast"},
			"Link": {"<" + base + `/datasets/old/a?b=1%202>; rel="alternate"`}}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}
