package vep_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/protocol/apispec"
)

// The sample genome has CAG at 7:43810.
const fits, swapped, foreign = "7-43810-C-A", "7-43810-A-C", "7-43810-T-A"

func ask(h http.Handler, target string, list string, items []string, header ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(http.MethodGet, target, nil)
	if items != nil {
		r = httptest.NewRequest(http.MethodPost, target, strings.NewReader(listOf(list, items...)))
	}

	r.Header.Set("Content-Type", apispec.JSON)
	for pair := range slices.Chunk(header, 2) {
		r.Header.Set(pair[0], pair[1])
	}

	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

// outcomes returns the alleles of each result of a JSON response, or the codes that it has in their place.
func outcomes(w *httptest.ResponseRecorder) string {
	var results []struct {
		Alleles string   `json:"allele_string"`
		Codes   []string `json:"warning_codes"`
	}
	if json.Unmarshal(w.Body.Bytes(), &results) != nil {
		return fmt.Sprint(w.Code)
	}

	var all []string
	for _, r := range results {
		all = append(all, r.Alleles+strings.Join(r.Codes, ","))
	}
	return strings.Join(all, " ")
}

func TestMisfitsInABatch(t *testing.T) {
	const mismatch, other = "ref_mismatch,not_annotated", "ref_mismatch,other_assembly,not_annotated"
	h := sampleOrigin(t)
	mostlyForeign := []string{fits, foreign, foreign, foreign, "rs699"}

	for _, c := range []struct {
		query string
		items []string
		want  string
	}{
		{"", []string{swapped}, mismatch},
		{"", []string{fits, "7-420001-C-A", "99-1-C-A", "wibble", "rs1", "7:g.43810T>A", fits},
			"C/A outside_sequence,not_annotated not_annotated not_annotated not_annotated C/A"},
		{"", mostlyForeign, "other_assembly,not_annotated " + strings.Repeat(other+" ", 3) + "C/A"},
		{"input_assembly=GRCh38", mostlyForeign, "C/A " + strings.Repeat(mismatch+" ", 3) + "C/A"},
		{"input_assembly=GRCh37", mostlyForeign, "400"},
		{"either_order=1", []string{fits, swapped, "7 43810 43810 T/G -", "7-43810-CT-C", "7-43810-CAG-C", foreign},
			"C/A C/A C/A -/T not_annotated " + mismatch},
		{"either_order=1", []string{"7:43810:T:C", "7:43810:G:C"}, "C/T C/G"},
	} {
		if got := outcomes(ask(h, "/vep/human/region?"+c.query, "variants", c.items)); got != c.want {
			t.Errorf("%q with %q:\n got %s\nwant %s", c.items, c.query, got, c.want)
		}
	}
}

func TestMisfitAloneGets400(t *testing.T) {
	h := sampleOrigin(t)

	for target, want := range map[string]string{
		"/vep/human/region/" + swapped:                     "400",
		"/vep/human/region/" + swapped + "?either_order=1": "C/A",
		"/vep/human/region/7:420001/G":                     "400",
		"/variant_recoder/human/" + swapped:                "400",
	} {
		if got := outcomes(ask(h, target, "", nil)); got != want {
			t.Errorf("%s gives %s, want %s", target, got, want)
		}
	}
}

// An edge builds a batch of IDs from cached elements, which must hold in any list.
func TestPositionsAreNoElementsOfABatch(t *testing.T) {
	h := sampleOrigin(t)

	for item, isElement := range map[string]bool{"rs699": true, fits: false, "7:43810:C:T": false, "7:g.43810C>A": false} {
		part := ask(h, "/vep/human/id", "ids", []string{"rs699", item}, elements.Field, elements.Part)
		single := ask(h, "/vep/human/id/"+strings.ReplaceAll(item, ">", "%3E"), "", nil)

		isSplit, isStored := part.Code == http.StatusOK, single.Header().Get("Cache-Control") != "no-store"
		if isSplit != isElement || isStored != isElement || single.Code != http.StatusOK {
			t.Errorf("%s: its batch is split: %t, and its GET has status %d and is stored: %t; want %t", item, isSplit,
				single.Code, isStored, isElement)
		}
	}
}

func TestVerdictOfAStream(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		const oldHeader = "##reference=hg19.fa\n"
		lines := func(line string, n int) string { return strings.Repeat(line+"\n", n) }

		for name, c := range map[string]struct {
			query, body string
			results     int
		}{
			"a header":             {"", oldHeader + lines(fits, 19) + "rs699\n", 1},
			"an overruled header":  {"", oldHeader + lines(fits, 20), 20},
			"an overridden header": {"?input_assembly=GRCh38", oldHeader + lines(fits, 2), 2},
			"from the verdict on":  {"", lines(fits, 1) + lines(foreign, 3) + lines(fits, 2), 1},
			"as a whole":           {"", "##assembly-verdict=whole\n" + lines(fits, 60) + lines(foreign, 70), 0},
			"typing errors first":  {"", "##assembly-verdict=whole\n" + lines(foreign, 3) + lines(fits, 5), 5},
		} {
			got := postFile(t, server, "/vep/human/region"+c.query, apispec.NDJSON, c.body)
			if n := strings.Count(got, `"most_severe_consequence"`); n != c.results {
				t.Errorf("%s: %d results, want %d: %.300s", name, n, c.results, got)
			}
		}
	})
}
