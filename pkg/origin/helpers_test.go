package origin

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/fixture"
)

// tinyFile returns a private copy of the SQLite file of tiny.
func tinyFile(t testing.TB) string {
	return fixture.Copy(t, "origin-tiny", filepath.Join(t.TempDir(), "tiny.sqlite"), func(db string) error {
		_, err := load.Run(t.Context(), load.Config{From: "testdata/dump", DB: db})
		return err
	})
}

// tiny returns a genome that contains only a release number.
func tiny(t testing.TB) *genomedb.Registry { return openGenome(t, tinyFile(t)) }

var fresh = apispec.Freshness{MaxAge: 60, StaleIfError: 600, Negative: 5}

// testModule has endpoints for each kind of success and failure.
func testModule() ensembl.Module {
	id := apispec.Param{Name: "id", In: apispec.InPath, Type: apispec.String, Required: true, CaseBlind: true}
	formats := []string{apispec.JSON, apispec.JSONP, apispec.XML, apispec.Plain, apispec.HTML}
	endpoint := func(e apispec.Endpoint, h func(context.Context, ensembl.Call) (ensembl.Answer, error)) ensembl.Endpoint {
		if e.Method == "" {
			e.Method = "GET"
		}
		if e.Formats == nil {
			e.Formats = formats
		}
		e.Group, e.Summary, e.Freshness = "Things", "A thing", fresh
		return ensembl.Endpoint{Spec: e, Handle: h}
	}
	return ensembl.Module{Name: "things", Endpoints: []ensembl.Endpoint{
		endpoint(apispec.Endpoint{ID: "thing", Path: "/thing/{id}", Tags: []string{"thing:{id}", "kind:{kind}"},
			Examples: []apispec.Example{{Target: "/thing/a", ContentType: apispec.JSON}},
			Params: []apispec.Param{id,
				{Name: "n", In: apispec.InQuery, Type: apispec.Integer, Default: "1"},
				{Name: "kind", In: apispec.InQuery, Type: apispec.Enum, Allowed: []string{"x", "y"}, Aliases: []string{"type"}},
				{Name: "deep", In: apispec.InQuery, Type: apispec.Boolean, Repeated: true}}},
			func(_ context.Context, c ensembl.Call) (ensembl.Answer, error) {
				switch c.Path["id"] {
				case "none":
					return ensembl.Answer{}, ensembl.NotFound("ID '%s' not found", c.Path["id"])
				case "broken":
					return ensembl.Answer{}, errors.New("disk on fire")
				case "panic":
					panic("oh no")
				}
				return ensembl.Answer{Value: map[string]any{"id": c.Path["id"], "kind": c.Query.Get("kind"), "list": []int{1, 2},
					"html": "<b>&", "nil": nil, "sub": map[string]any{"a": map[string]int{"v": 1}, "b": map[string]int{"v": 2}}},
					Tags: []string{"all things, really"}}, nil
			}),
		endpoint(apispec.Endpoint{
			ID:      "things",
			Method:  "POST",
			Path:    "/thing",
			Formats: []string{apispec.JSON},
			Body: &apispec.Body{
				ListOf: "ids", Safe: true, Fields: []apispec.Param{{Name: "ids", Type: apispec.String, Required: true}},
			},
		},
			func(_ context.Context, c ensembl.Call) (ensembl.Answer, error) {
				return ensembl.Answer{Value: map[string]any{"fields": len(c.Body), "limit": c.Limits.PostSequence}}, nil
			}),
		endpoint(apispec.Endpoint{ID: "seq", Path: "/seq/{id}", Refuse415: true,
			Formats: []string{apispec.FASTA, apispec.JSON}, Params: []apispec.Param{id}},
			func(_ context.Context, c ensembl.Call) (ensembl.Answer, error) {
				if c.Path["id"] == "none" {
					return ensembl.Answer{}, ensembl.NotFound("no sequence")
				}
				return ensembl.Answer{Text: []byte(">x\nACGT\n")}, nil
			}),
		endpoint(apispec.Endpoint{ID: "slow", Path: "/slow"},
			func(ctx context.Context, _ ensembl.Call) (ensembl.Answer, error) {
				<-ctx.Done()
				return ensembl.Answer{}, ctx.Err()
			}),
		endpoint(apispec.Endpoint{ID: "need", Path: "/need", Params: []apispec.Param{
			{Name: "q", In: apispec.InQuery, Type: apispec.Float, Required: true}}},
			func(context.Context, ensembl.Call) (ensembl.Answer, error) { return ensembl.Answer{Value: 1}, nil }),
	}}
}

func newHandler(t testing.TB, change func(*Config)) *Handler {
	t.Helper()
	cfg := Config{Modules: []ensembl.Module{testModule()}, Genome: tiny(t)}
	if change != nil {
		change(&cfg)
	}
	h, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func request(h http.Handler, method, target, body string, fields ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, target, strings.NewReader(body))
	for i := 0; i < len(fields); i += 2 {
		r.Header.Add(fields[i], fields[i+1])
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}
