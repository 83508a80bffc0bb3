package origin

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

const exposedToScripts = "ETag, Ensembl-Data, Ensembl-Release, Retry-After, X-RateLimit-Limit, X-RateLimit-Period, " +
	"X-RateLimit-Remaining, X-RateLimit-Reset, Ensembl-Missing, Ensembl-Refusal"

func TestHeadersOfErrorsAndDocuments(t *testing.T) {
	h := ownAnswers(t,
		declare("GET /none", answering(ensembl.Answer{}, ensembl.NotFound("no gene"))),
		declare("GET /late", answering(ensembl.Answer{}, context.DeadlineExceeded)),
		declare("GET /lost", answering(ensembl.Answer{}, genomedb.ErrUnavailable)),
		declare("POST /soft", answering(ensembl.Answer{}, &ensembl.Error{Status: 200, Message: "no"})))

	for line, want := range map[string]string{ // the status, Cache-Control and Retry-After
		"/none":           "404 public, max-age=5 ",
		"/late":           "503 no-store 5",
		"/lost":           "503 no-store 5",
		"/":               "200 no-cache ",
		"/documentation":  "200 no-cache ",
		"/documentation/": "200 no-cache ",

		"/soft?callback=f a Accept=text/javascript": "200 public, max-age=60, stale-if-error=600 ",
	} {
		w := ask(h, line)
		head := w.Header()
		if got := fmt.Sprint(w.Code, " ", head.Get("Cache-Control"), " ", head.Get("Retry-After")); got != want {
			t.Errorf("%s: %s, want %s", line, got, want)
		}

		isReadable := head.Get("Access-Control-Allow-Origin") == "*" &&
			head.Get("Access-Control-Expose-Headers") == exposedToScripts
		if !isReadable || !strings.HasPrefix(head.Get("Vary"), "Accept, Content-Type") {
			t.Errorf("%s: %v", line, head)
		}
	}

	wantAnswers(t, h, [][2]string{
		{"/documentation/info/GET_none/", "200 …"},
		{"/documentation/info/LOOKUP", "200 …"},
		{`/openapi.json If-None-Match="a",W/` + ask(h, "/openapi.json").Header().Get("ETag"), "304 …"},
		{`/openapi.json If-None-Match="a"`, "200 …"},
	})

	vary := ask(h, "/ Accept=text/html Mirror-Dataset=a").Header().Values("Vary")
	if got := strings.Join(vary, ", "); got != "Accept, Content-Type, Mirror-Dataset, Accept-Encoding" {
		t.Errorf("the page of a dataset varies by %s", got)
	}
}

func TestScriptsMayReadTheSourceOfAForwardedResponse(t *testing.T) {
	for sent, want := range map[string]string{
		"":                     exposedToScripts + ", Ensembl-Source",
		"ETag":                 "ETag, Ensembl-Source, Ensembl-Missing",
		"Ensembl-Source, ETag": "Ensembl-Source, ETag",
	} {
		head := http.Header{"Access-Control-Expose-Headers": {sent}}
		new(state).labelForwarded(head)
		if got := head.Get("Access-Control-Expose-Headers"); got != want {
			t.Errorf("%q: %s, want %s", sent, got, want)
		}
	}
}

func TestSubstituteIsLabelledLikeItsParts(t *testing.T) {
	sub := &substitution{header: http.Header{}}
	sub.recordHeaders(&recording{status: 200, header: http.Header{"Ensembl-Release": {"62"}, "Ensembl-Data": {"sample"},
		"Retry-After": {"7"}, "Etag": {`"a"`}, "Cache-Control": {"max-age=1"}}})

	if got := fmt.Sprint(sub.header); got != "map[Ensembl-Data:[sample] Ensembl-Release:[62] Retry-After:[7]]" {
		t.Error(got)
	}
}

func TestEndpointsThatDependOnOneSpecies(t *testing.T) {
	s := &state{catalogue: &apispec.Catalogue{Fingerprints: apispec.Fingerprints{"yeti": "1"}}}
	for want, groups := range map[string]string{
		"yeti": "archive haplotypes info ld lookup map overlap phenotype regulation search sequence table " +
			"variation vep xrefs",
		"all": "compara homology genetree alignment ontology taxonomy ga4gh",
	} {
		for group := range strings.FieldsSeq(groups) {
			req := apispec.Request{Endpoint: &apispec.Endpoint{Method: "GET", Tags: []string{group}}}
			if got := s.scope(req, []string{"species:yeti"}); got != want {
				t.Errorf("%s depends on %s, want %s", group, got, want)
			}
		}
	}
}

func TestTagsOfAnID(t *testing.T) {
	for id, want := range map[string]string{
		"G1": "[id:G1]", "G.1234567890": "[id:G.1234567890 id:G]", "G.a": "[id:G.a]", ".1": "[id:.1]",
		"a,b.1": "[id:a%2Cb.1 id:a%2Cb]",
	} {
		req := apispec.Request{Endpoint: &apispec.Endpoint{}, Path: map[string]string{"id": id}}
		if got := fmt.Sprint(new(state).canonicalTags(req)); got != want {
			t.Errorf("%s: %s, want %s", id, got, want)
		}
	}
}

func TestHostIgnoresCasePortAndFinalDot(t *testing.T) {
	other := new(Handler)
	h := &Handler{cfg: Config{Hosts: map[string]*Handler{"old.test": other}}}

	for host, want := range map[string]*Handler{
		"old.test": other, "OLD.test": other, "old.test:80": other, "old.test.": other, "Old.Test.:80": other,
		"a.old.test": h, "": h,
	} {
		if h.forHost(host) != want {
			t.Errorf("%q gets the wrong handler", host)
		}
	}
}

// testTagsOfStreams checks that each part of a request and of the settings counts for the ETag of a streamed response.
func testTagsOfStreams(t *testing.T, h *Handler) {
	s := h.state.Load()
	req, _, _ := s.index.Resolve("POST", "/id", "", nil)
	seen := map[string]string{}

	for name, change := range map[string]func(*delivery){
		"nothing":      func(*delivery) {},
		"the format":   func(d *delivery) { d.call.Format = apispec.XML },
		"the callback": func(d *delivery) { d.call.Callback = "f" },
		"the dataset":  func(d *delivery) { d.call.Root = "/datasets/a" },
		"the query":    func(d *delivery) { d.call.Query = apispec.ParseQuery("a=1") },
		"the body":     func(d *delivery) { d.call.Body, _ = parseBody([]byte(`{"ids":["a"]}`)) },
		"the source":   func(d *delivery) { d.cfg.GFF3Source = "lab" },
	} {
		d := &delivery{cfg: new(Config), s: s, call: ensembl.Call{Request: req}, result: new(result)}
		change(d)
		if other, taken := seen[d.tag()]; taken {
			t.Errorf("a change of %s gives the same tag as one of %s", name, other)
		}
		seen[d.tag()] = name
	}
}

func testHeaderOfLines(t *testing.T, genome *genomedb.Registry) {
	e := geneModule().Endpoints[5]
	e.Spec.Formats = append(e.Spec.Formats, apispec.VCF, apispec.TSV)
	h := mustNew(t, Config{Modules: moduleOf(e), Genome: genome})

	for _, format := range []string{apispec.NDJSON, apispec.VCF, apispec.TSV} {
		head := ask(h, "/stream/danio_rerio d1 Accept="+format).Header()
		got := head.Get("Content-Type") + " " + head.Get("Cache-Control") + " " + head.Get(header.Release)
		if got != format+" no-store 110" {
			t.Errorf("%s: %v", format, head)
		}
	}
}
