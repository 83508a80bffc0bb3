package explorer

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/kit/goldentest"
)

func endpointNamed(t *testing.T, c *apispec.Catalogue, id string) *apispec.Endpoint {
	t.Helper()
	for i := range c.Endpoints {
		if c.Endpoints[i].ID == id {
			return &c.Endpoints[i]
		}
	}
	t.Fatalf("the catalogue lacks %s", id)
	return nil
}

// sendList sends the text of an endpoint's list field as the form does, and returns the response.
func sendList(t *testing.T, api http.Handler, e *apispec.Endpoint, list, format string) string {
	t.Helper()
	given := values{"species": {"human"}, inBody + e.Body.ListOf: {list}}
	at, _ := target(e, given)
	body, mediaType := bodyOf(e, given, format)

	r := httptest.NewRequest(http.MethodPost, at, strings.NewReader(body))
	r.Header.Set("Accept", format)
	r.Header.Set("Content-Type", mediaType)
	w := httptest.NewRecorder()
	api.ServeHTTP(w, r)

	if w.Code != http.StatusOK {
		t.Fatalf("%s as %s: %d %.300s", e.ID, format, w.Code, w.Body)
	}
	return w.Body.String()
}

// The note below a batch of variants names exactly the lines that the API left out, however they are spelled.
func TestAbsentVariants(t *testing.T) {
	none := []string{}
	longHeader := strings.Repeat("##contig=<ID=7>\n", 250) + "#CHROM\tPOS\tID\tREF\tALT\n"
	tests := []struct {
		endpoint, list string
		want           absence
	}{
		{"vep_region_post", "7\t43810\t.\tC\tA\t50\tPASS\t.\tGT:DP\t0/1:20", absence{1, none}},
		{"vep_region_post", longHeader + "7\t43810\t.\tC\tA\r\n", absence{1, none}},
		{"vep_region_post", "CHROM,POS,ID,REF,ALT\n7,43810,.,c,a\n\"7\";\"43811\";\".\";\"C\";\"A\"", absence{2, none}},
		{"vep_region_post", "7   43810  .  C  A\n7 43000 . N <DEL> . . END=44000", absence{2, none}},
		{"vep_region_post", "7-43810-C-A\n7:43,810 C>T\n7\u201343810\u2013C\u2013G\n7 43810 43810 C/A +", absence{4, none}},
		{"vep_region_post", "7:43810-43810:1/A\n7:43810-43810/T\nNC_000007.14:43809:C:A", absence{3, none}},
		{"vep_region_post", "7\t43810\t.\tC\tA\nhello", absence{2, none}}, // it keeps its place, with an error
		{"vep_id_post", "rsid\tp\nRS699\t0.01\nrs 56116432\nrs6991\nrs69", absence{4, []string{"rs6991", "rs69"}}},
		{"vep_hgvs_post", "\"7:g.43810C>A\"\nENST00000288602: c.1799del\n7:g.43810del\tnote", absence{3, none}},
		{"variant_recoder_post", "7\t43810\t.\tC\tA\nrs1\nrs699", absence{3, []string{"rs1"}}},
	}

	c, api := catalogue(t), goldentest.Sample(t, vep.Module())
	var in scriptInput
	for _, test := range tests {
		response := sendList(t, api, endpointNamed(t, c, test.endpoint), test.list, apispec.JSON)
		in.Variants = append(in.Variants, [2]string{test.list, response})
	}

	for i, got := range node(t, in).Variants {
		if diff := gocmp.Diff(tests[i].want, got); diff != "" {
			t.Errorf("%.100q:\n%s", tests[i].list, diff)
		}
	}
}

// Each streamed format takes more variants than a JSON batch, and the form says so.
func TestLongBatch(t *testing.T) {
	const count = 201
	list := "##fileformat=VCFv4.2\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n"
	for i := range count {
		list += fmt.Sprintf("7\t%d\tv%d\tC\tA\t.\t.\t.\n", 1000+i, i+1)
	}

	e, api := endpointNamed(t, catalogue(t), "vep_region_post"), goldentest.Sample(t, vep.Module())
	fault := func(format string) string {
		query := apispec.Values{{Name: "body.variants", Value: list}, {Name: "content-type", Value: format}}
		required := newEndpointView(&status.Visit{}, e, query).Required
		return required[len(required)-1].Fault
	}

	for _, format := range []string{apispec.NDJSON, apispec.VCF, apispec.TSV} {
		if !strings.Contains(sendList(t, api, e, list, format), fmt.Sprint("v", count)) {
			t.Errorf("%s: the last variant has no result", format)
		}
		if message := fault(format); message != "" {
			t.Errorf("%s: %s", format, message)
		}
	}

	const want = "201 entries are too many. The limit per request is 200. " +
		"To send any number, choose the format JSON lines."
	if message := fault(apispec.JSON); message != want {
		t.Errorf("JSON: %q", message)
	}
}

func TestBodyStaysOutOfTheQuery(t *testing.T) {
	e := endpointNamed(t, catalogue(t), "vep_id_post")
	got := permalink(e, values{"species": {"human"}, "body.ids": {"rs1\n#2&"}}, apispec.JSON)

	const want = "/?endpoint=vep_id_post&species=human&content-type=application/json#body.ids=rs1%0A%232%26"
	if got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestLinesBodyEscapesControls(t *testing.T) {
	if got, want := linesBody("7\t1\nrs1\x1b[201~"), "7\t1\n"+`"rs1\u001b[201~"`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
