package search

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/test/kit/goldentest"
)

// upstreamServer is an origin that records its requests. searchStatus, if not 0, replaces its /search with an error.
type upstreamServer struct {
	origin       *origin.Handler
	searchStatus int
	down         bool
	targets      []string
}

func newUpstream(t *testing.T, searchStatus int) *upstreamServer {
	complete := serve(t, origin.Config{Genome: goldentest.SampleGenome(t)})
	return &upstreamServer{origin: complete, searchStatus: searchStatus}
}

func (u *upstreamServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	u.targets = append(u.targets, r.RequestURI)

	switch {
	case u.down:
		http.Error(w, `{"error":"the server is down"}`, http.StatusServiceUnavailable)
	case u.searchStatus != 0 && strings.HasPrefix(r.URL.Path, "/search/"):
		http.Error(w, `{"error":"page not found"}`, u.searchStatus)
	default:
		u.origin.ServeHTTP(w, r)
	}
}

func (u *upstreamServer) count(part string) int {
	return strings.Count(strings.Join(u.targets, " "), part)
}

func TestUpstreamWithoutSearch(t *testing.T) {
	upstream := newUpstream(t, http.StatusNotFound)
	mirror := serve(t, origin.Config{Upstream: upstream})

	check(t, mirror, "human", wholeNames)
	check(t, mirror, "human", []searchCase{{"FANCD1", "gene " + brca2 + " xref!", ""}, {"BRA", "", ""}})

	if upstream.count("/search/") != 1 || upstream.count("43810") != 0 {
		t.Errorf("want one search and no variant among the requests: %q", upstream.targets)
	}

	for _, text := range []string{"BRAF", "ENST00000288602", "ENSP00000288602", "rs56116432"} {
		got, want := get(t, mirror, target("human", text)), get(t, upstream.origin, target("human", text))
		if got.Results[0] != want.Results[0] || !got.ExactOnly {
			t.Errorf("%s:\ngot  %+v\nwant %+v", text, got, want)
		}
	}

	w := goldentest.Get(mirror, target("human", "BRAF"))
	if !strings.Contains(w.Header().Get("Cache-Control"), "max-age") || w.Header().Get("Ensembl-Source") != "upstream" {
		t.Errorf("the headers are %v", w.Header())
	}

	w = goldentest.Get(mirror, target("unicorn", "BRAF"))
	if w.Code != http.StatusBadRequest {
		t.Errorf("an unknown species: %d %s", w.Code, w.Body)
	}

	upstream.down = true
	w = goldentest.Get(mirror, target("human", "BRCA2"))
	if w.Code != http.StatusServiceUnavailable || w.Header().Get("Cache-Control") != "no-store" {
		t.Errorf("an outage must not look like an unknown name: %d %v %s", w.Code, w.Header(), w.Body)
	}
}

func TestUpstreamWithSearch(t *testing.T) {
	upstream := newUpstream(t, 0)
	mirror := serve(t, origin.Config{Upstream: upstream})

	check(t, mirror, "human", []searchCase{{"BRA", "gene " + braf + " symbol…", ""}})
	if len(upstream.targets) != 1 {
		t.Errorf("the requests are %q", upstream.targets)
	}

	// An offline mirror has stored lookups, and fails for the search itself.
	upstream.searchStatus = http.StatusGatewayTimeout
	w := goldentest.Get(mirror, target("human", "BRAF"))
	if !strings.Contains(w.Body.String(), braf) || w.Header().Get("Cache-Control") != "no-store" {
		t.Errorf("got %d %v %s", w.Code, w.Header(), w.Body)
	}
}

func TestNoForwardKeepsVariantsOutOfSearches(t *testing.T) {
	upstream := newUpstream(t, 0)
	mirror := serve(t, origin.Config{Upstream: upstream, NoForward: []string{"variation"}})

	check(t, mirror, "human", []searchCase{
		{"BRAF", "gene " + braf + " symbol!", ""},
		{"7-43810-C-A", "variant 7-43810-C-A notation!", ""},
		{"7-43810-C", "", ""},
		{"NC_000007.14:43809:C", "", ""},
	})

	for _, id := range []string{"rs56116432", "COSV56056643", "CA123643"} {
		w := goldentest.Get(mirror, target("human", id))
		if w.Code != http.StatusServiceUnavailable || upstream.count(id) != 0 {
			t.Errorf("%s: got %d %s after the requests %q", id, w.Code, w.Body, upstream.targets)
		}
	}

	if len(upstream.targets) != 1 {
		t.Errorf("want only the lookup of BRAF among the requests: %q", upstream.targets)
	}
}

func TestUpstreamIsAskedForAGeneNamedLikeAChromosome(t *testing.T) {
	upstream := newUpstream(t, http.StatusNotFound)
	mirror := serve(t, origin.Config{Upstream: upstream})

	check(t, mirror, "human", []searchCase{{"x", "interval X:1-1050000 location!", ""}})
	if upstream.count("/lookup/symbol/human/x") != 1 {
		t.Errorf("the requests are %q", upstream.targets)
	}
}

func TestClientKeepsItsPostLocal(t *testing.T) {
	upstream := newUpstream(t, http.StatusNotFound)
	genome := editedSample(t, `DELETE FROM "mirrornet.databases" WHERE owner = 'mus_musculus'`)

	partial := serve(t, origin.Config{Genome: genome, Upstream: upstream})
	partial.SetFallbackRelease(genome.ReleaseName(), genome.Data(), nil)

	for _, c := range []struct {
		header    string
		forwarded int
	}{{"never", 0}, {"", 1}} {
		r := httptest.NewRequest(http.MethodPost, "/lookup/symbol/mouse", strings.NewReader(`{"symbols":["Braf"]}`))
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Ensembl-Forward", c.header)
		partial.ServeHTTP(httptest.NewRecorder(), r)

		if upstream.count("/lookup/symbol") != c.forwarded {
			t.Errorf("Ensembl-Forward: %s: the requests are %q", c.header, upstream.targets)
		}
	}
}

func TestPartialOriginForwardsWhatItLacks(t *testing.T) {
	upstream := newUpstream(t, http.StatusNotFound)
	genome := editedSample(t, `DELETE FROM "mirrornet.databases" WHERE kind = 'variation' OR owner = 'mus_musculus'`)

	partial := serve(t, origin.Config{Genome: genome, Upstream: upstream})
	partial.SetFallbackRelease(genome.ReleaseName(), genome.Data(), nil)
	goldentest.Get(partial, "/info/ping") // compares the species

	check(t, partial, "mouse", []searchCase{{"Braf", "gene ENSMUSG00000002413 symbol!", ""}})
	check(t, partial, "human", []searchCase{{"rs56116432", "variant rs56116432 id!", ""}})

	upstream.down = true
	check(t, partial, "human", []searchCase{{"BRA", "gene " + braf + " symbol…", ""}, {"BRCA9", "", ""}})
}

// Whatever the upstream server's lookups return, a search sends few of them and blames no fault on this server.
func FuzzUpstreamResponses(f *testing.F) {
	const maxRequests = 14 // the search, 2 sequences, a symbol, an ID with 3 parents, and an xref with 5 genes

	f.Add("ENSP00000288602", `{"id":"P","object_type":"Translation","Parent":"T","version":2}`, `[]`)
	f.Add("ENSE1.2", `{"id":"E","object_type":"Exon"}`, `[{"id":"E","Parent":"T"}]`)
	f.Add("HGNC:1097", `{"error":"unknown"}`, `[{"id":"LRG_1"},{"id":"G"},null]`)
	f.Add("rs699", `{"name":"rs699","var_class":"SNP","mappings":[{"seq_region_name":"1","start":5,"end":4}]}`, ``)
	f.Add("chr7:1,000-2k", `{"length":-1}`, ``)

	var object, list string
	var requests int

	mirror := serve(f, origin.Config{Upstream: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests++

		switch {
		case strings.HasPrefix(r.URL.Path, "/search/"):
			http.Error(w, `{"error":"page not found"}`, http.StatusNotFound)
		case strings.HasPrefix(r.URL.Path, "/xrefs/"), strings.HasPrefix(r.URL.Path, "/overlap/"):
			io.WriteString(w, list)
		case strings.Contains(object, `"error"`):
			http.Error(w, object, http.StatusBadRequest)
		default:
			io.WriteString(w, object)
		}
	})})

	f.Fuzz(func(t *testing.T, text, nextObject, nextList string) {
		object, list, requests = nextObject, nextList, 0

		w := goldentest.Get(mirror, target("human", text))
		if w.Code == http.StatusInternalServerError || !json.Valid(w.Body.Bytes()) || requests > maxRequests {
			t.Errorf("after %d requests: %d %s", requests, w.Code, w.Body)
		}
	})
}
