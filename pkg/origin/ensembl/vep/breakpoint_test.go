package vep_test

import (
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/protocol/apispec"
)

// Each breakend affects the features within 5,000 bases on its own sequence.
func TestBreakpoints(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		for line, want := range map[string]string{
			"7 30000 b C C[X:80000[ . . SVTYPE=BND": "ENST00000369974 C[X:80000[ feature_truncation; ENST00000369980 " +
				"C[X:80000[ feature_truncation; " +
				"ENST00000393687 C[X:80000[ feature_truncation; ENST00000463031 C[X:80000[ feature_truncation",
			"7 30000 b C C[X:69000[ . . SVTYPE=BND": "ENST00000369974 C[X:69000[ intergenic_variant; ENST00000369980 " +
				"C[X:69000[ intergenic_variant; ENST00000393687 C[X:69000[ intergenic_variant",
			"7 20000 b C C[7:25905[ . . SVTYPE=BND": "ENSR90000000035 C[7:25905[ feature_truncation; ENSM90000000035 " +
				"C[7:25905[ feature_truncation",
			"7 25894 b C C[7:20000[ . . SVTYPE=BND": "ENSR90000000035 C. regulatory_region_variant",
			"7 25894 b C C. . . SVTYPE=BND":         "ENSR90000000035 chromosome_breakpoint regulatory_region_variant",
		} {
			body, _ := json.Marshal(map[string][]string{"variants": {line}})
			_, response := post(t, server, "/vep/human/region", apispec.JSON, string(body))
			type feature struct {
				Transcript string   `json:"transcript_id"`
				Regulatory string   `json:"regulatory_feature_id"`
				Motif      string   `json:"motif_feature_id"`
				Allele     string   `json:"variant_allele"`
				Terms      []string `json:"consequence_terms"`
			}
			var list []struct {
				Transcripts []feature `json:"transcript_consequences"`
				Regulatory  []feature `json:"regulatory_feature_consequences"`
				Motifs      []feature `json:"motif_feature_consequences"`
			}
			if err := json.Unmarshal([]byte(response), &list); err != nil || len(list) != 1 {
				t.Fatalf("%s: %v in %s", line, err, response)
			}
			var got []string
			for _, f := range append(append(list[0].Transcripts, list[0].Regulatory...), list[0].Motifs...) {
				got = append(got, f.Transcript+f.Regulatory+f.Motif+" "+f.Allele+" "+strings.Join(f.Terms, ","))
			}
			if text := strings.Join(got, "; "); text != want {
				t.Errorf("%s\n got %s,\nwant %s", line, text, want)
			}
		}
	})
}
