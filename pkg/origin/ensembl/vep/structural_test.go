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

	"mirrornet/pkg/protocol/apispec"
)

// In the sample genome, 7:43790-43830 lies in a coding exon of ENST00000288602.

// Each allele has its own consequence, in JSON and VCF alike.
func TestStructuralAlleles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const target = "/vep/human/region?transcript_id=ENST00000288602&pick_allele=1"
		server := fileServer(t)

		for line, want := range map[string]string{
			"7 1 . N <CN0>,<CN2>,<CN3> . . END=300000": "1 transcript_ablation; 2 transcript_amplification; " +
				"3 transcript_amplification",
			"7 43810 . C A,<DEL> . . SVTYPE=DEL;END=43816": "1 missense_variant; 2 feature_truncation&inframe_deletion",
			"7 43810 . N A,<DEL> . . END=43816":            "1 missense_variant; 2 feature_truncation&inframe_deletion",
			"7 43810 . C <DEL>,<DEL> . . SVLEN=-3,-4": "1 feature_truncation&inframe_deletion; " +
				"2 frameshift_variant&feature_truncation",
			"7 43810 . C <STR1>,<STR40> . . END=43816;REF=2;RU=CAG": "1 inframe_deletion; 2 inframe_insertion",
			"7 43810 . C CTT.,<INV> . . END=43816": "1 feature_truncation&coding_sequence_variant; " +
				"2 feature_truncation&coding_sequence_variant",
		} {
			var results []struct {
				Consequences []struct {
					Number int      `json:"allele_num"`
					Terms  []string `json:"consequence_terms"`
				} `json:"transcript_consequences"`
			}
			response := postFile(t, server, target, apispec.JSON, listOf("variants", line))
			if err := json.Unmarshal([]byte(response), &results); err != nil || len(results) != 1 {
				t.Fatalf("%s: %v in %s", line, err, response)
			}

			var inJSON, inVCF []string
			for _, c := range results[0].Consequences {
				inJSON = append(inJSON, fmt.Sprint(c.Number, " ", strings.Join(c.Terms, "&")))
			}

			file := readVCF(postFile(t, server, target, apispec.VCF, line))
			_, entries, _ := strings.Cut(file.records[0][7], "CSQ=")
			entries, _, _ = strings.Cut(entries, ";")
			for entry := range strings.SplitSeq(entries, ",") {
				values := strings.Split(entry, "|")
				inVCF = append(inVCF, values[slices.Index(file.fields, "ALLELE_NUM")]+" "+values[1])
			}

			if strings.Join(inJSON, "; ") != want || !slices.Equal(inJSON, inVCF) {
				t.Errorf("%s\nJSON %q\n VCF %q\nwant %s", line, inJSON, inVCF, want)
			}
		}
	})
}

// Bases beside a symbol keep their names and known variants.
func TestSpelledAlleleOfStructuralLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		response := postFile(t, server, "/vep/human/region?hgvs=1", apispec.JSON,
			listOf("variants", "7 43810 . C <DEL>,A,G,T . . END=43816"))

		for _, want := range []string{`"hgvsp":`, `"id":"rs699"`} {
			if !strings.Contains(response, want) {
				t.Errorf("no %s in %s", want, response)
			}
		}
	})
}

// A variant above the limit keeps its place, and caches keep the response no longer than an error.
func TestSizeLimit(t *testing.T) {
	h := sampleOrigin(t)

	list := readings(t, h, "/vep/human/region", apispec.JSON,
		listOf("variants", "7 1 . N <DEL> . . END=11000001", "7 43810 . C A"))
	if len(list) != 2 {
		t.Fatalf("results: %v", list)
	}
	if !slices.Equal(list[0].Codes, []string{"not_annotated"}) || !strings.Contains(list[0].Warnings[0], "--max-sv-size") {
		t.Errorf("the warnings are %q", list[0].Warnings)
	}

	lifetime := func(interval string) string {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodGet,
			"/vep/human/region/"+interval+"/DUP?content-type=application/json", nil))
		return w.Header().Get("Cache-Control")
	}
	if cut, refused := lifetime("7:1-11000000"), lifetime("none:1-2"); cut != refused || cut == lifetime("7:1-2000") {
		t.Errorf("Cache-Control is %q above the limit, and %q for an error", cut, refused)
	}
}
