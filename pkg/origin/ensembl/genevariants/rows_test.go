package genevariants

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/origin/ensembl"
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

		"no change":      {known{Alleles: "A/A/*/LARGE"}, 1, "10-10 A/LARGE unknown"},
		"a wrong length": {known{Alleles: "AC/G"}, 1, "10-10 AC/G unknown"},
		"shorter first":  {known{Alleles: "AC/GG/TC"}, 2, "10-10 A/T, 10-11 AC/GG"},
		"no frequency":   {known{Alleles: "A/C", MinorAllele: "C"}, 1, "10-10 A/C"},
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
	if set.add(&annotation.Known{Alleles: "A/C", Start: 1, End: 1}, "") == nil {
		t.Error("a row beyond the limit was added")
	}

	for at, isRefused := range map[interval]bool{{5, 5}: false, {1, 100}: false, {1, 101}: true, {90, 10}: true} {
		err := (&table{Start: at.Start, End: at.End}).checkExtent(ensembl.Limits{Overlap: 100})
		if (err != nil) != isRefused {
			t.Errorf("a gene at %v: %v", at, err)
		}
	}
}

func TestEqualAllelesShareARow(t *testing.T) {
	set := newRowSet("g")
	for _, k := range []annotation.Known{
		{Name: "a", MinorAllele: "C", MinorFrequency: 0.1, ClinicalByAllele: "C:benign,other"},
		{Name: "b", MinorAllele: "C", MinorFrequency: 0.2},
		{Name: "rs1", Frequencies: []annotation.Frequency{{Population: "gnomADe", Allele: "C", Frequency: 0.3}}},
		{Name: "rs2"}, {Name: "rs1"}, {Name: "b"},
	} {
		k.Alleles, k.Range = "A/C", effect.Range{Start: 5, End: 5}
		if err := set.add(&k, ""); err != nil {
			t.Fatal(err)
		}
	}

	r := set.sorted()[0]
	got := fmt.Sprintln(len(set.rows), r.ID, r.OtherIDs, r.FrequencyIn, *r.Frequency, r.Clinical)
	if want := "1 rs1 [b a rs2] af 0.1 [benign other]\n"; got != want {
		t.Errorf("got %s want %s", got, want)
	}
}

func TestChosenTranscript(t *testing.T) {
	all := []transcript{{ID: "a"}, {ID: "b", Canonical: true}, {ID: "c.1", MANE: maneSelect}}

	for _, c := range []struct {
		count        int
		wanted, want string
	}{{3, "", "c.1"}, {2, "", "b"}, {1, "", "a"}, {0, "", ""}, {3, "A.12", "a"}, {3, "c.1", "c.1"}, {3, "a1", ""}} {
		got, err := choose(all[:c.count], c.wanted, "g")
		if got.ID != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%+v: %q, %v", c, got.ID, err)
		}
	}
}

func TestNoteNamesTenNamesakes(t *testing.T) {
	var genes []*feature.Gene
	for i := range 12 {
		genes = append(genes, &feature.Gene{ID: int64(i), StableID: fmt.Sprint("g", i)})
	}

	for count, end := range map[int]string{11: "g9, g10.", 12: "g9, g10 and 1 more."} {
		note := sharedSymbolNote(genes[0], genes[:count])[0]
		if !strings.HasPrefix(note, fmt.Sprint(count, " genes")) || !strings.HasSuffix(note, end) {
			t.Errorf("%d genes: %s", count, note)
		}
	}
}

func TestCellsStayOnOneLine(t *testing.T) {
	if got := asText("a\tb\r\nc"); got != "a b  c" {
		t.Errorf("got %q", got)
	}
}
