package phenotype_test

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl/phenotype"
	"mirrornet/pkg/test/kit/goldentest"
)

func send(t testing.TB, h http.Handler, target string) *httptest.ResponseRecorder {
	t.Helper()
	u, err := url.ParseRequestURI(target)
	if err != nil {
		t.Fatal(err)
	}
	r := httptest.NewRequest("GET", "/", nil)
	r.URL, r.RequestURI = u, target
	r.Header.Set("Accept", "application/json")
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

// Different spellings of the same input get the same response.
func TestEquivalentSpellings(t *testing.T) {
	h := goldentest.Sample(t, phenotype.Module())
	for _, same := range [][]string{
		{"/phenotype/gene/human/BRAF", "/phenotype/gene/Homo%20sapiens/braf",
			"/phenotype/gene/human/ENSG00000157764", "/phenotype/gene/human/ensg00000157764.14",
			"/phenotype/gene/human/BRAF1", "/phenotype/gene/human/%20BRAF%20", "/phenotype/gene/human/BRAF?trait=1;tumour=1"},
		{"/phenotype/term/human/coffee%20consumption", "/phenotype/term/human/Coffee%20Consumption",
			"/phenotype/term/human/coffee%25",
			"/phenotype/term/human/coffee+consumption", "/phenotype/term/human/%20coffee%20consumption%20",
			"/phenotype/term/human/coffee%20consumption?source=nhgri-ebi%20gwas%20catalog",
			"/phenotype/accession/human/EFO:0004330", "/phenotype/accession/human/EFO_0004330"},
		{"/phenotype/region/human/7:100000-200000", "/phenotype/region/human/chr7:100,000-200,000",
			"/phenotype/region/human/7:100000..200000:-1",
			"/phenotype/region/human/7:100000%E2%80%93200000", "/phenotype/region/human/7%20:%20100000%20-%20200000"},
	} {
		want := send(t, h, same[0])
		if want.Code != 200 || want.Body.Len() < 100 {
			t.Errorf("%s: %d %s", same[0], want.Code, want.Body)
		}
		for _, target := range same[1:] {
			if got := send(t, h, target); got.Body.String() != want.Body.String() {
				t.Errorf("%s: %.300s\n%s: %.300s", target, got.Body, same[0], want.Body)
			}
		}
	}
}

// An invalid request gets a 400 that says what to write.
func TestBadRequests(t *testing.T) {
	h := goldentest.Sample(t, phenotype.Module())
	for target, want := range map[string]string{
		"/phenotype/gene/human/wibble":                                   "Gene wibble not found.",
		"/phenotype/gene/wibble/BRAF":                                    "Species wibble not found.",
		"/phenotype/gene/mouse/Braf":                                     "--species mus_musculus --kinds core,variation",
		"/phenotype/gene/human/BRAF?trait=0;tumour=0;non_specified=0":    "Set at least one of them to 1",
		"/phenotype/gene/human/BRAF?include_overlap=1;include_overlap=1": "Duplicated parameter 'include_overlap' supplied",
		"/phenotype/region/human/7:100-200?feature_type=gene": "gene is not a valid object type, " +
			"valid types are: Gene, QTL,",
		"/phenotype/region/mouse/5:100-200": "--species mus_musculus --kinds core,variation",
		"/phenotype/region/human/7:200-100": "start is greater than its end",
	} {
		if w := send(t, h, target); w.Code != 400 || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s: %d %s, want 400 with %q", target, w.Code, w.Body, want)
		}
	}
}

type shown struct {
	ID           string
	Associations []seen `json:"phenotype_associations"`
}

type seen struct {
	Description, Location string
	Attributes            map[string]any
}

// Objects are sorted by position and their phenotypes by name. The classes together cover all phenotypes.
func TestRegion(t *testing.T) {
	h := goldentest.Sample(t, phenotype.Module())
	read := func(query string) (all []shown) {
		t.Helper()
		w := send(t, h, "/phenotype/region/human/7:1-420000?"+query)
		if err := json.Unmarshal(w.Body.Bytes(), &all); err != nil || w.Code != 200 {
			t.Fatalf("%s: %d %s", query, w.Code, w.Body)
		}
		return all
	}
	count := func(all []shown) (n int) {
		for _, o := range all {
			n += len(o.Associations)
		}
		return n
	}
	all := read("")
	several := 0
	for _, o := range all {
		if len(o.Associations) > 1 {
			several++
		}
		if !slices.IsSortedFunc(o.Associations, func(a, b seen) int {
			return cmp.Compare(strings.ToLower(a.Description), strings.ToLower(b.Description))
		}) {
			t.Errorf("the phenotypes of %s are not sorted: %v", o.ID, o.Associations)
		}
	}
	if several == 0 {
		t.Error("nothing has several phenotypes")
	}
	sum := 0
	for _, query := range []string{"tumour=0;non_specified=0", "trait=0;non_specified=0", "trait=0;tumour=0"} {
		n := count(read(query))
		if n == 0 {
			t.Errorf("%s leaves nothing", query)
		}
		sum += n
	}
	if whole := count(all); sum != whole {
		t.Errorf("the classes have %d phenotypes together, the region has %d", sum, whole)
	}
	if one := read("feature_type=Gene"); len(one) != 1 || one[0].ID != "ENSG00000157764" {
		t.Errorf("genes with phenotypes: %v, want BRAF", one)
	}
	for _, o := range read("only_phenotypes=1") {
		if o.Associations[0].Description == "" || o.Associations[0].Location != "" || o.Associations[0].Attributes != nil {
			t.Errorf("%+v", o)
		}
	}
}

// FuzzRequests checks that no request causes a 5xx.
func FuzzRequests(f *testing.F) {
	h := goldentest.Sample(f, phenotype.Module())
	f.Add("gene/human/BRAF", "include_associated=1;include_overlap=1;include_pubmed_id=1")
	f.Add("gene/human/SMP%25", "trait=0;tumour=")
	f.Add("region/human/7:1-420000:-1", "only_phenotypes=1;feature_type=Gene;feature_type=QTL")
	f.Add("term/human/%25+%5F", "include_children=1;source=%27")
	f.Add("accession/human/EFO_0003900", "include_children=1;source=ClinVar")
	f.Fuzz(func(t *testing.T, path, query string) {
		target := "/phenotype/" + path + "?" + query
		if u, err := url.ParseRequestURI(target); err != nil || strings.ContainsAny(target, " \r\n") || u.Host != "" {
			return
		}
		if w := send(t, h, target); w.Code >= 500 {
			t.Errorf("%s: %d %s", target, w.Code, w.Body)
		}
	})
}
