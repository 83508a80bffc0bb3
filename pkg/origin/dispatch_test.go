package origin

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/martquery"
)

// answering returns a handler with a fixed result.
func answering(a ensembl.Answer, err error) func(context.Context, ensembl.Call) (ensembl.Answer, error) {
	return func(context.Context, ensembl.Call) (ensembl.Answer, error) { return a, err }
}

// ownAnswers returns an origin whose endpoints need no data.
func ownAnswers(t *testing.T, endpoints ...ensembl.Endpoint) *Handler {
	for i := range endpoints {
		endpoints[i].NeverForward = true
	}
	return mustNew(t, Config{Modules: moduleOf(endpoints...), Upstream: http.NotFoundHandler()})
}

func TestSpecialAnswers(t *testing.T) {
	write := func(_ context.Context, w io.Writer) error {
		_, err := io.WriteString(w, "ACGT")
		return err
	}
	strict := declare("POST /strict", answering(ensembl.Answer{}, ensembl.NotFound("no gene")))
	strict.Spec.Refuse415 = true

	h := ownAnswers(t, strict,
		declare("GET /stream", answering(ensembl.Answer{Stream: &ensembl.Stream{Length: 4, Write: write}}, nil)),
		declare("GET /text", answering(ensembl.Answer{Value: ensembl.LongText{Value: "<X>", Mark: "X", Write: write}}, nil)),
		declare("GET /over", answering(ensembl.Answer{Value: 1, OverLimit: true, Tags: []string{"~é"}}, nil)),
		declare("POST /soft", answering(ensembl.Answer{}, &ensembl.Error{Status: 200, Message: "no"})))

	tag := etag(apispec.JSON, []byte("ACGT"))
	wantAnswers(t, h, [][2]string{
		{"/stream", "200 local () ACGT"},
		{"/stream If-None-Match=" + tag, "304 local () "},
		{"/text", `200 local () "<ACGT>"`},
		{"/soft a", `200 local () {"error":"no"}`},
		{"/soft?callback=f a Accept=" + apispec.JSONP, `200 local () f({"error":"no"});`},
		{"/strict a Accept=" + apispec.BED, "415 …"},
		{"/openapi.json If-None-Match=*", "304 …"},
		{"/favicon.ico", "200 …<svg"},
	})

	if head := ask(h, "/stream").Header(); head.Get("Content-Length") != "4" || head.Get("ETag") != tag {
		t.Errorf("a stream of known length: %v", head)
	}
	head := ask(h, "/over").Header()
	if head.Get("Cache-Control") != "public, max-age=5" || head.Get("Cache-Tag") != "~_, lookup" {
		t.Errorf("an answer beyond a limit: %v", head)
	}
}

func TestRequestsOfTheMartService(t *testing.T) {
	query := declare("POST "+martquery.QueryPath, func(_ context.Context, c ensembl.Call) (ensembl.Answer, error) {
		return ensembl.Answer{Text: c.Body["query"]}, nil
	})
	metadata := declare("GET "+martquery.MetadataPath, func(_ context.Context, c ensembl.Call) (ensembl.Answer, error) {
		return ensembl.Answer{Text: []byte(c.Query.Get("host") + c.Query.Get("path"))}, nil
	})
	query.Spec.Formats, metadata.Spec.Formats = []string{apispec.Plain}, []string{apispec.Plain}
	h := ownAnswers(t, query, metadata)

	for _, c := range [][4]string{ // the method, the query, the body and the response
		{"POST", "", "query=" + url.QueryEscape("a b"), `"a b"`},
		{"GET", "query=c", "", `"c"`},
		{"GET", "type=registry", "", "example.com/datasets/old/biomart/martservice"},
		{"POST", "", "x=1", "Query ERROR: caught BioMart::Exception::Usage: the POST has no query; send the XML in " +
			"the form field query"},
	} {
		w := request(h, c[0], martquery.ServicePath+"?"+c[1], c[2], header.Dataset, "old")
		if w.Code != 200 || w.Body.String() != c[3] {
			t.Errorf("%q: %d %s", c, w.Code, w.Body)
		}
	}

	if got := h.Status().ByEndpoint; got[query.Spec.ID] != 3 || got[metadata.Spec.ID] != 1 {
		t.Errorf("counted %v", got)
	}
}

func TestStopReachesEveryHost(t *testing.T) {
	other := mustNew(t, Config{Upstream: http.NotFoundHandler(), Release: "110",
		Ready: func(context.Context) error { return io.EOF }})
	h := mustNew(t, Config{Upstream: http.NotFoundHandler(), Hosts: map[string]*Handler{"old.test": other},
		Pull: func() (apispec.Pull, bool) { return apispec.Pull{Serial: 1}, false }})

	wantAnswers(t, h, [][2]string{{"/-/healthz", "200 …"}, {"http://old.test/-/healthz", "503 …unreachable"}})

	h.Stop()
	body := ask(h.Admin("example.com"), "/status.json").Body.String()
	if strings.Count(body, `"state":"draining"`) != 2 || !strings.Contains(body, `"110"`) ||
		strings.Contains(body, "pull") {
		t.Error(body)
	}
}

func TestPreflight(t *testing.T) {
	h := ownAnswers(t, declare("GET /a", answering(ensembl.Answer{}, nil)))
	h.cfg.Upstream = nil // the origin answers for all paths

	for fields, want := range map[string]string{ // the methods, the headers and the lifetime
		"Origin o":                                   "||",
		"Access-Control-Request-Method a":            "||",
		"Origin o Access-Control-Request-Method GET": "GET, POST, OPTIONS||86400",
		"Origin o Access-Control-Request-Method GET Access-Control-Request-Headers x": "GET, POST, OPTIONS|x|86400",
	} {
		head := request(h, "OPTIONS", "/a", "", strings.Fields(fields)...).Header()
		got := head.Get("Access-Control-Allow-Methods") + "|" + head.Get("Access-Control-Allow-Headers") + "|" +
			head.Get("Access-Control-Max-Age")
		if got != want || head.Get("Allow") != "GET, HEAD, OPTIONS" {
			t.Errorf("%s: %v", fields, head)
		}
	}
}

func TestCatalogueStatesTheConfiguration(t *testing.T) {
	limits := ensembl.Limits{Sequence: 1, Overlap: 2, Alignment: 3, Post: 4, PostSequence: 5, PostVEP: 6,
		StructuralVariant: 7}
	c := mustNew(t, Config{Upstream: knownMirror{}, Title: "Lab", Version: "1.2", Limits: limits}).Catalogue()

	batch := c.Endpoints[2].Body
	got := fmt.Sprint(c.Title, c.Version, c.Limits, batch.MaxItems, batch.Elements.Limit, c.Endpoints[5].Formats)
	const want = "Lab1.2map[max-alignment:3 max-overlap:2 max-post:4 max-post-sequence:5 max-post-vep:6 " +
		"max-sequence:1 max-sv-size:7] 4 4 [application/json]"
	if got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestStreamThatBreaksOffIsAborted(t *testing.T) {
	calls := 0
	stream := &ensembl.Stream{Length: 4, Write: func(context.Context, io.Writer) error {
		calls++
		return map[int]error{2: io.ErrUnexpectedEOF}[calls] // the first call only yields the ETag
	}}
	h := ownAnswers(t, declare("GET /a", answering(ensembl.Answer{Stream: stream}, nil)))

	defer func() {
		if v := recover(); v != http.ErrAbortHandler {
			t.Errorf("the response ended with %v", v)
		}
	}()
	ask(h, "/a")
}

func TestContradictoryConfigurations(t *testing.T) {
	batch, stream, own := geneModule().Endpoints[2], geneModule().Endpoints[5], geneModule().Endpoints[4]
	batch.Spec.Body.Elements.Join, stream.Lines, own.Handle = "table", nil, nil
	server, genome := http.NotFoundHandler(), new(genomedb.Registry)

	for want, cfg := range map[string]Config{
		"write object or list": {Upstream: server, Modules: moduleOf(batch)},
		"has no handler":       {Upstream: server, Modules: moduleOf(own)},
		"has no Lines":         {Genome: genome, Modules: moduleOf(stream)},
	} {
		if _, err := New(cfg); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}

	for _, b := range []Batch{{Target: "/none"}, {Target: "/id"}, {Target: "/stream/a", Format: apispec.NDJSON}} {
		err := b.Run(t.Context(), Config{Modules: []ensembl.Module{geneModule()}}, nil, nil)
		if !strings.Contains(fmt.Sprint(err), "cannot be streamed") {
			t.Errorf("%s: %v", b.Target, err)
		}
	}
}
