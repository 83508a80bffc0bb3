package genevariants

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/genomedb/annotation"
)

func TestRowsOfAVariant(t *testing.T) {
	type known = annotation.Known

	for name, c := range map[string]struct {
		known
		length int
		want   string
	}{
		"reverse strand": {known{Alleles: "AC/GC", Strand: -1}, 2, "11-11 T/C"},
		"padding":        {known{Alleles: "TAA/TA/TAAA"}, 3, "12-12 A/-, 13-12 -/A"},
		"no alleles":     {known{Alleles: "HGMD_MUTATION"}, 1, "10-10 /HGMD_MUTATION unknown"},
		"a repeat":       {known{Alleles: "(CA)2/(CA)3"}, 4, "10-13 (CA)2/(CA)3 unknown"},

		"the minor allele": {known{Alleles: "A/C/G", MinorAllele: "G", MinorFrequency: 0.1}, 1,
			"10-10 A/C, 10-10 A/G af=0.1"},
		"a minor reference allele": {known{Alleles: "A/C", MinorAllele: "A", MinorFrequency: 0.1}, 1, "10-10 A/C af=0.9"},
		"the first project": {known{Alleles: "A/C", Frequencies: []annotation.Frequency{
			{Population: "AFR", Allele: "C", Frequency: 0.5}, {Population: "gnomADg", Allele: "C", Frequency: 0.2},
			{Population: "gnomADe", Allele: "C"}}}, 1, "10-10 A/C gnomade=0"},

		"significance by allele": {known{Alleles: "A/C/G", ClinicalSignificance: []string{"benign", "likely_benign"},
			ClinicalByAllele: "G:benign/likely_benign;G:benign"}, 1, "10-10 A/C, 10-10 A/G benign likely_benign"},
	} {
		c.Range = effect.Range{Start: 10, End: 9 + c.length}
		set := newRowSet("g")
		if err := set.add(&c.known, unknownConsequence); err != nil {
			t.Fatal(err)
		}

		var rows []string
		for _, r := range set.sorted() {
			words := []string{fmt.Sprintf("%d-%d %s/%s", r.Start, r.End, r.Ref, r.Alt)}
			if !r.hasBases {
				words = append(words, "unknown")
			}
			if r.Frequency != nil {
				words = append(words, fmt.Sprint(r.FrequencyIn, "=", *r.Frequency))
			}
			rows = append(rows, strings.Join(append(words, r.Clinical...), " "))
		}

		if got := strings.Join(rows, ", "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestLimits(t *testing.T) {
	set := newRowSet("g")
	set.rows = make([]*row, maxRows)
	if set.add(&annotation.Known{Alleles: "A/C", Range: effect.Range{Start: 1, End: 1}}, "") == nil {
		t.Error("a row beyond the limit was added")
	}

	for at, isRefused := range map[interval]bool{{1, 100}: false, {1, 101}: true, {90, 10}: true} {
		err := (&table{Start: at.Start, End: at.End}).checkExtent(ensembl.Limits{Overlap: 100})
		if (err != nil) != isRefused {
			t.Errorf("a gene at %v: %v", at, err)
		}
	}
}
