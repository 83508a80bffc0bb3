package vep_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/protocol/apispec"
)

// The sample genome has CAG at 7:43810.
const fits, swapped, foreign = "7-43810-C-A", "7-43810-A-C", "7-43810-T-A"

// wrongAnchor has no reference allele of a small variant.
const wrongAnchor = "7 43810 . A <DEL> . . END=43900"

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
			"C/Aother_assembly outside_sequence,not_annotated not_annotated not_annotated not_annotated C/Aother_assembly"},
		{"", []string{fits, "7-420001-C-A", fits}, "C/A outside_sequence,not_annotated C/A"},
		{"", mostlyForeign, "other_assembly,not_annotated " + strings.Repeat(other+" ", 3) + "C/A"},
		{"input_assembly=GRCh38", mostlyForeign, "C/A " + strings.Repeat(mismatch+" ", 3) + "C/A"},
		{"input_assembly=GRCh37", mostlyForeign, "400"},
		{"either_order=1", []string{fits, swapped, "7 43810 43810 T/G -", "7-43810-CT-C", "7-43810-CAG-C", foreign},
			"C/A C/A C/A -/T not_annotated " + mismatch},
		{"", []string{fits, wrongAnchor, wrongAnchor, wrongAnchor},
			"C/Aother_assembly" + strings.Repeat(" <DEL>ref_mismatch,other_assembly", 3)},
		{"either_order=1", []string{"7:43810:T:C", "7:43810:G:C"}, "C/T C/G"},
	} {
		if got := outcomes(ask(h, "/vep/human/region?"+c.query, "variants", c.items)); got != c.want {
			t.Errorf("%q with %q:\n got %s\nwant %s", c.items, c.query, got, c.want)
		}
	}
}

func TestPositionsBeyondTheEndCountAgainstTheAssembly(t *testing.T) {
	h := sampleOrigin(t)

	for _, c := range []struct {
		first, beyond string
		isDoubted     bool
	}{
		{fits, "7-42%04d-C-A", true},
		{fits, "7:42%04d:C:A", true},
		{fits, "7:g.42%04dC>A", true},
		{"chr pos a1 a2\n7 43810 C A", "7 42%04d C A", true},
		{fits, "7 42%04d . N <DEL> . . SVLEN=-90", false},
	} {
		list := c.first + "\n"
		for i := range 10 {
			list += fmt.Sprintf(c.beyond+"\n", 100+i)
		}

		r := httptest.NewRequest(http.MethodPost, "/vep/human/region", strings.NewReader(list))
		r.Header.Set("Content-Type", "text/plain")
		r.Header.Set("Accept", apispec.TSV)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)

		if got := w.Body.String(); strings.Contains(got, "other_assembly") != c.isDoubted {
			t.Errorf("%s: got %.900s, want a doubt: %v", c.beyond, got, c.isDoubted)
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

// Each name fits only if it counts otherwise than its spelling says, and looks swapped as it is read.
func TestAdviceNamesTheCountingFirst(t *testing.T) {
	h := sampleOrigin(t)

	for name, mended := range map[string]string{
		"NC_000007.14:43810:C:A": "NC_000007.14-43810-C-A",
		"chr7:43810:A:C":         "chr7-43811-A-C",
	} {
		refusal := ask(h, "/vep/human/region/"+name, "", nil)
		advice, _, _ := strings.Cut(refusal.Body.String(), "swapped")
		if refusal.Code != http.StatusBadRequest || !strings.Contains(advice, "from 1") || !strings.Contains(advice, mended) {
			t.Errorf("%s gives %d %s, want 400 with the counting and %s", name, refusal.Code, refusal.Body, mended)
		}

		if got := ask(h, "/vep/human/region/"+mended, "", nil); got.Code != http.StatusOK {
			t.Errorf("the advised %s gives %s", mended, got.Body)
		}
	}
}

// An edge builds a batch of IDs from cached elements, which must hold in any list.
func TestPositionsAreNoElementsOfABatch(t *testing.T) {
	h := sampleOrigin(t)

	for item, isElement := range map[string]bool{"rs699": true, fits: false, "7:43810:C:T": false, "7:g.43810C>A": false} {
		part := ask(h, "/vep/human/id", "ids", []string{"rs699", item}, "Mirror-Elements", elements.Part)
		single := ask(h, "/vep/human/id/"+strings.ReplaceAll(item, ">", "%3E"), "", nil)

		isSplit, isStored := part.Code == http.StatusOK, single.Header().Get("Cache-Control") != "no-store"
		if isSplit != isElement || isStored != isElement || single.Code != http.StatusOK {
			t.Errorf("%s: its batch is split: %t, and its GET has status %d and is stored: %t; want %t", item, isSplit,
				single.Code, isStored, isElement)
		}
	}
}

// A pipe cannot be read again, so its first verdict waits for enough alleles.
func TestVerdictOfAPipe(t *testing.T) {
	config := origin.Config{Modules: []ensembl.Module{vep.Module()}, Genome: smallChained.load(t)}
	const right, wrong = "7 14 . G C\n", "7 14 . A T\n"

	for _, silent := range []string{"7 14 . G <NON_REF>\n", "unplaced 14 . G C\n", "7 14 . N C\n"} {
		for after, want := range map[string]int{right: 300, wrong: 0} {
			local := vep.FileOptions{Assembly: new(input.Census)}
			batch := origin.Batch{Target: "/vep/homo_sapiens/region", Format: apispec.NDJSON, Local: local}
			pipe := strings.Repeat(silent, 47) + strings.Repeat(wrong, 3) + right + strings.Repeat(after, 299)

			var out strings.Builder
			if err := batch.Run(t.Context(), config, strings.NewReader(pipe), &out); err != nil {
				t.Fatal(err)
			}

			got := 0
			for line := range strings.Lines(out.String()) {
				if strings.Contains(line, `"7 14 . G C"`) && strings.Contains(line, "most_severe_consequence") {
					got++
				}
			}
			if got != want {
				t.Errorf("%q, three misfits and %q: %d results, want %d", silent, after, got, want)
			}
		}
	}
}
