package variation_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/variation"
	"mirrornet/pkg/test/kit/goldentest"
)

func send(h http.Handler, method, target, contentType, body string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, target, strings.NewReader(body))
	r.Header.Set("Accept", contentType)
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

// Each example returns the optional fields that it requests.
func TestDeclaredExamples(t *testing.T) {
	h := goldentest.Sample(t, variation.Module())
	fields := map[string]string{"genotypes": "genotypes", "genotyping_chips": "genotyping_chips",
		"phenotypes": "phenotypes", "pops": "populations",
		"population_genotypes": "population_genotypes"}
	for _, e := range variation.Module().Endpoints {
		for _, x := range e.Spec.Examples {
			w := send(h, e.Spec.Method, x.Target, x.ContentType, x.Body)
			if w.Code != 200 || !strings.Contains(w.Body.String(), `"mappings":[{`) {
				t.Errorf("example %s: %d %s", x.Target, w.Code, w.Body)
			}
			_, query, _ := strings.Cut(x.Target, "?")
			for _, field := range fields {
				added := strings.Contains(w.Body.String(), `"`+field+`":[`) && !strings.Contains(w.Body.String(), `"`+field+`":[]`)
				if asked := fields[strings.TrimSuffix(query, "=1")] == field; added != asked {
					t.Errorf("example %s: %s is there: %v", x.Target, field, added)
				}
			}
		}
	}
}

func names(t *testing.T, w *httptest.ResponseRecorder) (list []string) {
	t.Helper()
	var all map[string]struct{ Name string }
	if err := json.Unmarshal(w.Body.Bytes(), &all); err != nil || w.Code != 200 {
		t.Fatalf("%d %.300s", w.Code, w.Body)
	}
	for key, v := range all {
		if key != v.Name {
			t.Errorf("%s has the key %s", v.Name, key)
		}
		list = append(list, key)
	}
	slices.Sort(list)
	return list
}

// A batch lists each variant once, under its primary name, and omits unknown names.
func TestBatch(t *testing.T) {
	h := goldentest.Sample(t, variation.Module())
	for ids, want := range map[string][]string{
		`["rs699","RS699"," rs6990000\t","\ufeffrs699"]`: {"rs699"},
		`["COSM476","esv1815690","rs56116432","essv9000001"]`: {"COSM476", "esv1815690",
			"rs56116432"},
		`["", null, 7, ["rs699"], {"a":1}, "nope", "ss1", "%", "'; --", "rs\u0000699"]`: nil,
		`[]`:   nil,
		`null`: nil,
	} {
		if got := names(t, send(h, "POST", "/variation/human", "application/json", `{"ids": `+ids+`}`)); !slices.Equal(got,
			want) {
			t.Errorf("%s: %q, want %q", ids, got, want)
		}
	}
	var ids []string
	for i := range 1000 {
		ids = append(ids, fmt.Sprintf("rs9%08d", i+1))
	}
	body, err := json.Marshal(map[string]any{"ids": ids})
	if err != nil {
		t.Fatal(err)
	}
	if got := names(t, send(h, "POST", "/variation/human?pops=1", "application/json", string(body))); len(got) < 200 {
		t.Errorf("%d variants of 1,000 names", len(got))
	}
}

// A publication with more variants than one chunk returns all of them.
func TestPublicationWithManyVariants(t *testing.T) {
	h := goldentest.Sample(t, variation.Module())
	w := send(h, "GET", "/variation/human/pmid/1?pops=1", "application/json", "")
	var all []struct {
		Name        string
		MAF         float64
		Populations []any
	}
	if err := json.Unmarshal(w.Body.Bytes(), &all); err != nil || len(all) <= 64 {
		t.Fatalf("%d: %d variants, %v", w.Code, len(all), err)
	}

	var cited int
	db, _ := goldentest.SampleGenome(t).Owned("homo_sapiens", "variation")
	err := db.QueryRow(t.Context(), `SELECT COUNT(DISTINCT variation_id) FROM {variation_citation}
		JOIN {publication} USING (publication_id) WHERE pmid = 1`).Scan(&cited)
	if err != nil || len(all) != cited {
		t.Errorf("%d of %d variants, %v", len(all), cited, err)
	}

	seen := map[string]bool{}
	for _, v := range all {
		if seen[v.Name] || v.MAF == 0 || v.Populations != nil {
			t.Errorf("%+v", v)
		}
		seen[v.Name] = true
	}
}

// Each error names the problem.
func TestBadRequests(t *testing.T) {
	h := goldentest.Sample(t, variation.Module())
	for target, want := range map[string]string{
		"/variation/human/rs1":               "rs1 not found for human",
		"/variation/mouse/rs699":             "mus_musculus does not have a variation database",
		"/variation/nobody/rs699":            "species 'nobody'",
		"/variation/human/pmid/x":            "PMID must be an integer [got: x]",
		"/variation/human/pmid/999999999999": "PMID (999999999999) not found for human",
		"/variation/human/pmcid/x":           "PMCID (x) not found for human",
	} {
		if w := send(h, "GET", target, "application/json", ""); w.Code != 400 || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s: %d %s, want %s", target, w.Code, w.Body, want)
		}
	}
}

// Edges cache the elements of a batch, so each name of a variant gets its own copy.
func TestElementsOfABatch(t *testing.T) {
	call := ensembl.Call{Genome: goldentest.SampleGenome(t),
		Body: map[string]json.RawMessage{"ids": []byte(`["rs699", "rs6990000", "esv1815690", "rs1"]`)}}
	call.Path = map[string]string{"species": "human"}

	answer, err := variation.Module().Endpoints[1].Handle(t.Context(), call)
	if err != nil {
		t.Fatal(err)
	}

	var got []string
	err = answer.Elements(t.Context(), func(e ensembl.Element) error {
		text, err := json.Marshal(e.Answer.Value)
		name, _, _ := strings.Cut(string(text), ",")
		got = append(got, fmt.Sprint(e.ID, name, e.Answer.Tags))
		return err
	})
	slices.Sort(got)

	want := []string{`esv1815690{"name":"esv1815690"[species:homo_sapiens]`,
		`rs6990000{"name":"rs699"[species:homo_sapiens]`, `rs699{"name":"rs699"[species:homo_sapiens]`}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
