package usage

import (
	"fmt"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/util/observe"
)

var catalogue = &apispec.Catalogue{
	Endpoints: []apispec.Endpoint{{ID: "lookup"}, {ID: "sequence"}},
	Species: []apispec.Species{
		{Name: "canis_lupus", Aliases: []string{"dog", "wolf"}},
		{Name: "homo_sapiens", Aliases: []string{"Human", "9606", "dog"}},
		{Name: "wolf"}},
}

var identity = regexp.MustCompile(`^mirrornet_usage_|,?node="n"|,?region="r"|_total`)

// scrape returns the series of usage, such as `species_bytes{species="wolf"} 7`.
func scrape(metrics *observe.Metrics) (series []string) {
	page := httptest.NewRecorder()
	metrics.Handler().ServeHTTP(page, httptest.NewRequest("GET", "/metrics", nil))

	for line := range strings.SplitSeq(page.Body.String(), "\n") {
		if strings.HasPrefix(line, "mirrornet_usage_") {
			series = append(series, strings.Replace(identity.ReplaceAllString(line, ""), "{,", "{", 1))
		}
	}
	return series
}

func asking(endpoint, species string) apispec.Request {
	return apispec.Request{Endpoint: &apispec.Endpoint{ID: endpoint}, Path: map[string]string{"species": species}}
}

func TestEachLabelAddsUpAllResponses(t *testing.T) {
	metrics := observe.NewMetrics("n", "r")
	m := New(metrics)
	subjects, campus, others := m.Subjects("e115", catalogue), m.Class("campus"), m.Class("other")
	published := len(scrape(metrics))

	m.Count(Response{campus.In("JP"), subjects.Of(asking("lookup", "human")), "curl/8.14.1", Hit, 1})
	m.Count(Response{others.In("JP"), subjects.Of(asking("sequence", "Homo_Sapiens")), "curl/7", Miss, 20})
	m.Count(Response{campus.In(""), subjects.Of(asking("lookup", "unicorn")), "ann@example.org", Hit, 300})
	m.Count(Response{campus.In("??"), subjects.Of(apispec.Request{}), "", Refused, 4000})
	m.Count(Response{others.In("GB"), subjects.Of(asking("withdrawn", "")), "Wget/1.21", Hit, 0})

	all := scrape(metrics)
	if len(all) != published {
		t.Errorf("there are %d series, but only %d were published before the first request", len(all), published)
	}

	got := strings.Join(slices.DeleteFunc(all, func(s string) bool { return strings.HasSuffix(s, " 0") }), "\n")
	const want = `class_bytes{cache="hit",class="campus"} 301
class_bytes{cache="miss",class="other"} 20
class_bytes{cache="refused",class="campus"} 4000
class_requests{cache="hit",class="campus"} 2
class_requests{cache="hit",class="other"} 1
class_requests{cache="miss",class="other"} 1
class_requests{cache="refused",class="campus"} 1
country_bytes{country="JP"} 21
country_bytes{country="other"} 4300
country_requests{country="GB"} 1
country_requests{country="JP"} 2
country_requests{country="other"} 2
dataset_bytes{dataset="e115"} 4321
dataset_requests{dataset="e115"} 5
endpoint_bytes{endpoint="lookup"} 301
endpoint_bytes{endpoint="other"} 4000
endpoint_bytes{endpoint="sequence"} 20
endpoint_requests{endpoint="lookup"} 2
endpoint_requests{endpoint="other"} 2
endpoint_requests{endpoint="sequence"} 1
program_bytes{program="curl"} 21
program_bytes{program="other"} 4300
program_requests{program="curl"} 2
program_requests{program="other"} 2
program_requests{program="wget"} 1
species_bytes{species="homo_sapiens"} 21
species_bytes{species="other"} 4300
species_requests{species="homo_sapiens"} 2
species_requests{species="other"} 3`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestSpeciesAreThoseThatTheCatalogueFinds(t *testing.T) {
	m := New(observe.NewMetrics("n", "r"))
	subjects := m.Subjects("e115", catalogue)

	for _, name := range []string{"homo_sapiens", "HUMAN", "9606", "dog", "wolf", "Canis_lupus", "cat", ""} {
		want := other
		if species, found := apispec.FindSpecies(catalogue.Species, name); found {
			want = species.Name
		}

		inQuery := apispec.Request{Endpoint: &catalogue.Endpoints[0], Query: apispec.Values{{Name: "species", Value: name}}}
		for _, r := range []apispec.Request{asking("lookup", name), inQuery} {
			if subjects.Of(r).species != m.species.get(want) {
				t.Errorf("%+v does not count for %s", r, want)
			}
		}
	}
}

func TestCountsOutliveTheirCatalogue(t *testing.T) {
	metrics := observe.NewMetrics("n", "r")
	m := New(metrics)

	for _, c := range []*apispec.Catalogue{catalogue, catalogue, nil} {
		m.Count(Response{Client: m.Class("other").In(""), Subject: m.Subjects("e115", c).Of(asking("lookup", "dog")),
			Result: Hit})
	}

	for _, want := range []string{`species_requests{species="canis_lupus"} 2`, `species_requests{species="other"} 1`,
		`class_requests{cache="hit",class="other"} 3`} {
		if !slices.Contains(scrape(metrics), want) {
			t.Errorf("there is no %s", want)
		}
	}
}

// Ensembl has about 350 vertebrates, and the API about 120 endpoints. A network has at most 32 classes.
func TestNumberOfSeries(t *testing.T) {
	if len(countries()) > maxCountries {
		t.Fatalf("%d countries do not fit in %d places", len(countries()), maxCountries)
	}

	metrics, large := observe.NewMetrics("n", "r"), new(apispec.Catalogue)
	m := New(metrics)
	for i := range 350 {
		large.Species = append(large.Species, apispec.Species{Name: fmt.Sprint("species", i)})
		large.Endpoints = append(large.Endpoints, apispec.Endpoint{ID: fmt.Sprint("endpoint", i%120)})
		m.Class(fmt.Sprint("class", i%33))
	}
	m.Subjects("e115", large)

	if n := len(scrape(metrics)); n < 2*(350+120+33+maxCountries/2) || n >= 2000 {
		t.Errorf("a node has %d series", n)
	}
}

func TestPrograms(t *testing.T) {
	seen := map[string]bool{}
	for userAgent, want := range map[string]string{
		"Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0":      "browser",
		"Mozilla/5.0 (compatible; Googlebot/2.1; +http://www.google.com/bot.html)":    "crawler",
		"Mozilla/5.0 AppleWebKit/537.36 (KHTML, like Gecko; compatible; bingbot/2.0)": "crawler",
		"R (4.3.1 x86_64-pc-linux-gnu x86_64 linux-gnu)":                              "r",
		"libcurl/8.5.0 r-curl/5.2.1 httr/1.4.7":                                       "r",
		"httr2/1.0.1 r-curl/5.2.1 libcurl/8.5.0":                                      "r",

		"biomaRt R package (https://github.com/Huber-group-EMBL/biomaRt) version 2.70.6": "r",

		"curl/8.14.1": "curl", "libcurl/8.5.0": "curl", "Wget/1.21.3": "wget", "aria2/1.36.0": "aria2",
		"python-requests/2.32.3": "python-requests", "Python-urllib/3.11": "python-urllib",
		"python-httpx/0.28.1": "python-httpx", "Python/3.13 aiohttp/3.11.0": "python-aiohttp",
		"HTTP-Tiny/0.080": "perl", "libwww-perl/6.68": "perl", "Java/17.0.2": "java", "Go-http-client/2.0": "go",
		"node": "node", "Ruby": "ruby", "HTTP.jl/1.10": "julia", "MATLAB 9.14": "matlab", "htslib/1.16": "htslib",
		"IGV Version 2.17": "igv", "PostmanRuntime/7.43.0": "postman", "mirrornet-check": "mirrornet",

		"": "other", "/": "other", "Python/3.13": "other", "curling/1": "other", "my-tool/1 curl/8": "other",
	} {
		seen[want] = true
		if got := programNames[programOf(userAgent)]; got != want {
			t.Errorf("%q: got %s, want %s", userAgent, got, want)
		}
	}

	if len(seen) != len(programNames) {
		t.Errorf("only %d of %d programs have a case", len(seen), len(programNames))
	}
}

func TestResultOfARelayedRequest(t *testing.T) {
	for _, c := range []struct {
		lines []string
		want  Result
	}{
		{nil, NotUsage},
		{[]string{"asia-1; hit"}, Hit},
		{[]string{"asia-1;hit;ttl=60"}, Hit},
		{[]string{"origin; hit", "asia-1; fwd=uri-miss; stored"}, Miss},
		{[]string{"origin; hit, asia-1; fwd=stale; fwd-status=304"}, Miss},
		{[]string{"origin; fwd=uri-miss, asia-1; hit; ttl=-5"}, Hit},
		{[]string{"origin; hit, asia-1; detail=failed"}, Refused},
		{[]string{"hit; hitherto; fwd-status=200"}, Refused},
	} {
		if got := Relayed(c.lines); got != c.want {
			t.Errorf("%q: got %d, want %d", c.lines, got, c.want)
		}
	}
}

// No name and no detail can pass for a parameter.
func FuzzRelayed(f *testing.F) {
	f.Add("asia-1", "2 of 3, stale")
	f.Add("a; hit", `\"; fwd=x\`)

	f.Fuzz(func(t *testing.T, node, detail string) {
		for want, member := range map[Result]rfc9111.CacheStatus{Hit: {Hit: true}, Miss: {Fwd: "stale"}, Refused: {}} {
			member.Cache, member.Detail = node, detail
			if got := Relayed([]string{detail, member.String()}); got != want {
				t.Errorf("%s: got %d, want %d", member, got, want)
			}
		}
		if Relayed([]string{detail}) == NotUsage {
			t.Errorf("%q passes for a page", detail)
		}
	})
}

func BenchmarkCount(b *testing.B) {
	m := New(observe.NewMetrics("n", "r"))
	r := Response{m.Class("other").In("GB"), m.Subjects("e115", catalogue).Of(asking("lookup", "human")),
		"Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/131.0.0.0 Safari/537.36", Hit, 1000}

	b.ReportAllocs()
	for b.Loop() {
		m.Count(r)
	}
}
