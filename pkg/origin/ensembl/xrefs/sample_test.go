package xrefs_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl/xrefs"
	"mirrornet/pkg/test/kit/goldentest"
)

// serve returns an origin with this module and the sample genome.
func serve(t testing.TB) http.Handler { return goldentest.Sample(t, xrefs.Module()) }

func send(h http.Handler, target, contentType string) *httptest.ResponseRecorder {
	r := httptest.NewRequest("GET", "/", nil)
	w := httptest.NewRecorder()
	u, err := url.ParseRequestURI(target)
	if err != nil { // net/http would reject the request
		return w
	}
	r.URL, r.RequestURI = u, target
	r.Header.Set("Content-Type", contentType)
	h.ServeHTTP(w, r)
	return w
}

func TestDeclaredExamples(t *testing.T) {
	goldentest.CheckExamples(t, xrefs.Module(), `(?s).{20}`)
}

// get reads a list of references or hits.
func get(t *testing.T, h http.Handler, target string) (out []map[string]any) {
	t.Helper()
	w := send(h, target, "application/json")
	if err := json.Unmarshal(w.Body.Bytes(), &out); err != nil || w.Code != 200 {
		t.Fatalf("%s: %d %s: %v", target, w.Code, w.Body, err)
	}
	return out
}

// Every cross-reference finds its object by accession, label and synonym.
func TestRoundTrip(t *testing.T) {
	h := serve(t)
	leads := func(name, id string) bool {
		for _, hit := range get(t, h, "/xrefs/symbol/human/"+name) {
			if hit["id"] == id {
				return true
			}
		}
		return false
	}
	for _, id := range []string{"ENSG00000157764", "ENSG00000139618", "ENSG00000184216"} {
		all := get(t, h, "/xrefs/id/"+id+"?all_levels=1")
		if own := get(t, h, "/xrefs/id/"+id); len(own) == 0 || len(own) >= len(all) {
			t.Errorf("%s has %d references, %d at all levels", id, len(own), len(all))
		}
		for _, x := range all {
			names := []any{x["primary_id"], x["display_id"]}
			for _, name := range append(names, x["synonyms"].([]any)...) {
				if !leads(name.(string), id) {
					t.Errorf("%v of %s does not lead back to it", name, id)
				}
			}
			if found := get(t, h, "/xrefs/name/human/"+x["primary_id"].(string)); len(found) == 0 {
				t.Errorf("%v of %s is not found by name", x["primary_id"], id)
			}
		}
	}
}

// Wildcards behave as in the Perl server.
func TestPatterns(t *testing.T) {
	h := serve(t)
	for _, c := range []struct {
		target string
		some   bool
	}{
		{"/xrefs/symbol/human/BRA%25", true},
		{"/xrefs/symbol/human/BRC_2?object_type=gene", true},
		{"/xrefs/symbol/human/brca2?external_db=hg%25", true},
		{"/xrefs/symbol/human/B%25", false}, // too vague
		{"/xrefs/symbol/human/BR_F", false}, // after only two letters, an underscore is literal
		{"/xrefs/symbol/human/BRAF?external_db=WikiGene;object_type=transcript", false},
		{"/xrefs/id/ENSG00000157764?external_db=HG%25", true},
		{"/xrefs/id/ENSG00000157764?external_db=HG_C", false},
		{"/xrefs/id/ENSG00000157764?external_db=HGNC;external_db=LIT", false},
		{"/xrefs/name/human/BR%25", false},
	} {
		if got := get(t, h, c.target); len(got) > 0 != c.some {
			t.Errorf("%s: %v", c.target, got)
		}
	}
}

// FuzzRequests checks that no request causes a 5xx.
func FuzzRequests(f *testing.F) {
	h := serve(f)
	f.Add("id/ENSG00000157764", "all_levels=1;external_db=GO;external_db=MISC")
	f.Add("id/ENSG00000157764.14", "species=human;db_type=core;object_type=OperonTranscript")
	f.Add("id/ENSE00003821586", "object_type=predictiontranscript;species=human")
	f.Add("symbol/human/NM_%25|\\", "external_db=[%25_\\")
	f.Add("symbol/human/BRAF", "object_type=rnaproduct")
	f.Add("name/human/IPR000001", "external_db=interpro")
	f.Fuzz(func(t *testing.T, path, query string) {
		if strings.ContainsAny(path+query, " \r\n") {
			return
		}
		if w := send(h, "/xrefs/"+path+"?"+query, "application/json"); w.Code >= 500 {
			t.Errorf("/xrefs/%s?%s: %d %s", path, query, w.Code, w.Body)
		}
	})
}

func BenchmarkXrefs(b *testing.B) {
	h := serve(b)
	for name, target := range map[string]string{
		"id": "/xrefs/id/ENSG00000157764", "levels": "/xrefs/id/ENSG00000157764?all_levels=1",
		"symbol": "/xrefs/symbol/human/BRAF", "name": "/xrefs/name/human/BRAF",
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				send(h, target, "application/json")
			}
		})
	}
}
