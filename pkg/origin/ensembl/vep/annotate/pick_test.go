package annotate

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

func TestPickPrefersTheBetterGrade(t *testing.T) {
	for _, tt := range []struct {
		criterion, code string
		bestFirst       []string
	}{
		{"appris", "appris", []string{"principal1", "principal2", "principal5", "alternative1", "alternative2", ""}},
		{"tsl", "TSL", []string{"tsl1", "tsl2 (assigned to previous version 1)", "tsl5", "tslNA"}},
	} {
		order := []criterion{criterion(slices.Index(criteria, tt.criterion))}
		graded := func(value string) *result.Consequence {
			attributes := []annotation.Attribute{{Code: tt.code, Value: value}}
			return &result.Consequence{Transcript: &annotation.Transcript{Attributes: attributes}}
		}

		for i, value := range tt.bestFirst[1:] {
			better := graded(tt.bestFirst[i])
			if best([]*result.Consequence{graded(value), better}, order) != better {
				t.Errorf("%q is picked before %q", value, tt.bestFirst[i])
			}
		}
	}
}

func TestChoose(t *testing.T) {
	c := &variant.Allele{Text: "C"}
	g := &variant.Allele{Text: "G"}
	transcript := func(a *variant.Allele, id, gene, attribute string, term effect.Term) *result.Consequence {
		x := &annotation.Transcript{Prepared: &effect.Prepared{Transcript: &effect.Transcript{ID: id,
			Biotype: "protein_coding"}}, GeneID: gene}
		if code, value, ok := strings.Cut(attribute, ":"); ok {
			x.Attributes = []annotation.Attribute{{Code: code, Value: value}}
		}
		return &result.Consequence{Allele: a, Transcript: x, Terms: effect.SetOf(term)}
	}
	all := func() []*result.Consequence {
		return []*result.Consequence{
			transcript(c, "T1", "G1", "", effect.StopGained), transcript(g, "T1", "G1", "", effect.Missense),
			transcript(c, "T2", "G1", "TSL:tsl1", effect.Intron), transcript(c, "T3", "G2", "TSL:tsl2", effect.Missense),
			{Allele: c, Regulatory: &annotation.Regulatory{}, Terms: effect.SetOf(effect.RegulatoryRegion)},
		}
	}
	for _, x := range []struct {
		choice Choice
		order  string
		want   string
	}{
		{Everything, "", "C:T1 G:T1 C:T2 C:T3 C:-"},
		{one, "", "C:T2"},
		{one, "rank", "C:T1"},
		{oneByAllele, "", "C:T2 G:T1"},
		{oneByGene, "", "C:- C:T2 C:T3"},
		{oneByAlleleAndGene, "", "C:- C:T2 C:T3 G:T1"},
		{MarkOne, "", "C:T1 G:T1 C:T2! C:T3 C:-"},
		{markByAllele, "", "C:T1 G:T1! C:T2! C:T3 C:-"},
		{markByAlleleAndGene, "", "C:T1 G:T1! C:T2! C:T3! C:-!"},
	} {
		order, err := ReadOrder(x.order)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, c := range choose(all(), &Options{Choice: x.choice, Order: order}, false) {
			text := c.Allele.Text + ":-"
			if c.Transcript != nil {
				text = c.Allele.Text + ":" + c.Transcript.ID
			}
			if c.Picked {
				text += "!"
			}
			got = append(got, text)
		}
		if s := strings.Join(got, " "); s != x.want {
			t.Errorf("choice %d by %q gives %s, want %s", x.choice, x.order, s, x.want)
		}
	}
	if _, err := ReadOrder("rank,wibble"); err == nil || !strings.Contains(err.Error(), `"wibble" is not a valid value`) {
		t.Errorf("an unknown criterion: %v", err)
	}
}

// Each criterion prefers the first of two transcripts, and either to a regulatory feature.
func TestEachCriterionOfPick(t *testing.T) {
	type transcript = annotation.Transcript
	model := func(m effect.Transcript) transcript { return transcript{Prepared: &effect.Prepared{Transcript: &m}} }
	marked := func(code, value string) transcript {
		return transcript{Attributes: []annotation.Attribute{{Code: code, Value: value}}}
	}
	exons := func(all ...effect.Range) transcript { return model(effect.Transcript{Exons: all}) }

	for _, c := range []struct {
		criterion     string
		better, worse transcript
	}{
		{"mane_select", marked("MANE_Select", "NM_1"), marked("MANE_Plus_Clinical", "NM_1")},
		{"mane_plus_clinical", marked("MANE_Plus_Clinical", "NM_1"), marked("MANE_Select", "NM_1")},
		{"canonical", transcript{Canonical: true}, transcript{}},
		{"appris", marked("appris", "principal5"), marked("appris", "alternative1")},
		{"tsl", marked("TSL", "tsl9"), marked("TSL", "tsl10 (assigned to previous version 1)")},
		{"tsl", marked("TSL", "tsl5"), marked("TSL", "tsl0")},
		{"biotype", model(effect.Transcript{Biotype: "protein_coding"}), model(effect.Transcript{Biotype: "lncRNA"})},
		{"ccds", transcript{CCDS: "CCDS1"}, transcript{}},
		{"length", model(effect.Transcript{CodingStart: 50, CodingEnd: 58, StartPhase: 1}), exons(variant.RangeOf(1, 9))},
		{"length", exons(variant.RangeOf(1, 5), variant.RangeOf(11, 15)),
			model(effect.Transcript{CodingStart: 50, CodingEnd: 58})},
		{"ensembl", transcript{Collection: "Ensembl"}, transcript{Collection: "RefSeq"}},
		{"refseq", transcript{Collection: "RefSeq"}, transcript{Collection: "Ensembl"}},
	} {
		order, err := ReadOrder(c.criterion)
		all := []*result.Consequence{{Regulatory: &annotation.Regulatory{}}, {Transcript: &c.worse}, {Transcript: &c.better}}
		if err != nil || best(all, order) != all[2] {
			t.Errorf("%s does not prefer %+v: %v", c.criterion, c.better, err)
		}
	}
}
