package input

import (
	"strings"
	"testing"

	"mirrornet/pkg/protocol/idlist"
)

func TestSeparatorOfTitles(t *testing.T) {
	const none = 0

	for text, want := range map[string]byte{
		"rsid note":                  ' ',
		"The position is unknown":    none,
		"rs1,SNP":                    none,
		"Gene,Variant ID,Ref allele": ',',
		"ref;a,pos,alt":              ',', // it finds more titles than the semicolon
	} {
		var got byte
		if found := findTitles(text); found != nil {
			got = found.separator
		}
		if got != want {
			t.Errorf("%q: got the separator %q, want %q", text, got, want)
		}
	}
}

func TestRowProvesTitles(t *testing.T) {
	for _, c := range []struct {
		title, below string
		want         bool
	}{
		{"rsid", "1,NA", true}, {"marker", "1,rs1", true}, {"marker", "1,NA", false},
		{"sample rsid", "Ann rs1", true}, {"sample rsid", "Ann rs1 het", false},
	} {
		if got := titlesAbove(c.title, c.below) != nil; got != c.want {
			t.Errorf("%q above %q: got %t, want %t", c.title, c.below, got, c.want)
		}
	}
}

func TestFixedOrder(t *testing.T) {
	for text, want := range map[string]bool{
		"chr,pos,from,to": true, "chr,pos,id,ref,alt,note": true,
		",pos,ref,alt": false, "chr,pos,alt,ref": false, "chr,pos,ref,alt,note": false, "chr,pos,A1,A2": false,
	} {
		if got := titlesAt(text, ',').haveFixedOrder(); got != want {
			t.Errorf("%q: got %t, want %t", text, got, want)
		}
	}
}

func TestRemarksAreNoRowNames(t *testing.T) {
	for text, lacksNames := range map[string]bool{
		"Rank,Marker\n1,rs1,check\n2,rs2\n3,rs3":          true,
		"Rank,Variant,\n1,rs1,check\n2,rs2,check":         true,
		"Marker,Mutation\n1,rs1,stop\n2,rs2,missense":     false,
		"rsid,note,\n1,rs1,check\n2,rs2,\n3,rs3,":         false,
		"Marker,note\n1,rs1,a\nA footnote,\nAnd another,": false,
		"Marker,note\n1,rs1,a\nA footnote\nAnd another":   false,
	} {
		lines := strings.Split(text, "\n")

		var rows []idlist.Row
		for _, line := range lines[1:] {
			row, _ := idlist.CutRow(line, ',')
			rows = append(rows, row)
		}

		if got := titlesAt(lines[0], ',').ruleOutRowNames(rows); got != lacksNames {
			t.Errorf("%q: got %t, want %t", text, got, lacksNames)
		}
	}
}

// Below R's own titles, only quotes prove that the rows have names. The user must then choose the columns.
func TestUnquotedRowsBelowDefaultTitles(t *testing.T) {
	got, err := variantsOfTable("V1,V2,V3,V4,V5\n1,a,b,c,d,7-100-T-C")
	if err != nil || strings.Join(got, "|") != "7-100-T-C" {
		t.Errorf("got %q, %v; want the variant", got, err)
	}
}

func TestColumnWithoutVariantsIsNotNamed(t *testing.T) {
	var remarks string
	options := TableOptions{Remark: func(s string) { remarks += s }, Offer: func(string) {}}

	_, err := variantsWith(options, "id,gene,change\na,A,c.1del\nb,A,NA")
	if err != nil || !strings.Contains(remarks, "'gene=gene,variant=change'") {
		t.Errorf("the remarks are %q, %v", remarks, err)
	}
}

func TestRowThatBeginsLikeTitles(t *testing.T) {
	for _, text := range []string{"SNP,chr7:100,A,C", "SNP,BRCA1,c.68del", "Mutation V600E"} {
		if findTitles(text) != nil {
			t.Errorf("%q was taken for titles", text)
		}
	}
}

func TestUnknownTitlesAreNoID(t *testing.T) {
	options := TableOptions{Remark: func(string) {}, Offer: func(string) {}}

	got, err := variantsWith(options, "Site,VAF\n7-100-T-C,0.4")
	if err != nil || strings.Join(got, "|") != "!|7-100-T-C,0.4" {
		t.Errorf("got %q, %v; want a fault for the titles, and then the row", got, err)
	}
}
