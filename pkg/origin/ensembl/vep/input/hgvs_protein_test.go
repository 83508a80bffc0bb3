package input

import (
	"testing"

	"mirrornet/pkg/genome/bio/hgvs"
)

func TestSpellingsOfAStop(t *testing.T) {
	parse := func(description string) hgvs.Name {
		n, err := hgvs.Parse("P:p." + description)
		if err != nil {
			t.Fatal(err)
		}
		return n
	}

	for stated, want := range map[string]bool{
		"Trp3Ter": true, "Trp3delinsTer": true, "Trp3_Gln4delinsTer": true, "Ala2_Trp3insTer": true,
		"Trp3_Gln4insTer": false, "Ala2_Trp3delinsTer": false, "Trp3delinsGlyTer": false,
	} {
		if got := sameProteinChange(parse(stated), parse("Trp3Ter")); got != want {
			t.Errorf("p.%s is a spelling of p.Trp3Ter: %v, want %v", stated, got, want)
		}
	}
}

func TestSpellingsOfAProteinChange(t *testing.T) {
	for _, c := range []struct {
		stated, predicted string
		want              bool
	}{
		{"Ala2Thr", "Ala3Thr", false},
		{"Ala2Thr", "Xaa2Gly", true},
		{"Ala2?", "Ala2Thr", true},
		{"Met1Val", "Met1?", true},
		{"Ala2_Trp3insTer", "Trp3Gly", false},
		{"Trp3delinsTer", "Trp3Gly", false},
		{"Ter25Gln", "Ter25GlnextTer6", true},
		{"Ter25Tyr", "Ter25GlnextTer6", false},
		{"Ter25=", "Ter25GlnextTer6", false},
		{"Ter25Ter", "Ter25=", true},
		{"Trp3fs", "Trp3Ter", true},
		{"Trp3Glyfs", "Trp3Ter", false},
		{"Trp3TerfsTer1", "Trp3Ter", true},
		{"Trp3fs", "Trp3GlyfsTer9", true},
		{"Trp3Alafs", "Trp3GlyfsTer9", false},
		{"Trp3_Gln4del", "Trp3_Glu5del", false},
		{"Trp3delinsGlyAla", "Trp3delinsGly", true},
	} {
		stated, err := hgvs.Parse("P:p." + c.stated)
		predicted, other := hgvs.Parse("P:p." + c.predicted)
		if got := sameProteinChange(stated, predicted); got != c.want || err != nil || other != nil {
			t.Errorf("%+v: %v, %v, %v", c, got, err, other)
		}
	}
}
