package hgvs

import (
	"strings"
	"testing"
)

// The codes are those of IUPAC.
func TestEveryResidue(t *testing.T) {
	const letters = "ARNDCQEGHILKMFPSTWYVUOBZJX*"
	names := strings.Fields(`Ala Arg Asn Asp Cys Gln Glu Gly His Ile Leu Lys Met Phe Pro Ser Thr Trp Tyr Val
		Sec Pyl Asx Glx Xle Xaa Ter`)

	for i, name := range names {
		letter := letters[i : i+1]
		n, err := Parse("P:p.Ala2" + name)
		if ThreeLetters(letter) != name || err != nil || n.Alt != letter {
			t.Errorf("%s is %s, and %s is %s, %v", letter, ThreeLetters(letter), name, n.Alt, err)
		}
	}
}

func TestEveryBase(t *testing.T) {
	for base := range strings.SplitSeq("ACGTUMRWSYKVHDBN", "") {
		if n, err := Parse("1:g.4_5ins" + strings.ToLower(base)); err != nil || n.Alt != base {
			t.Errorf("%s is read as %q, %v", base, n.Alt, err)
		}
	}

	for change, want := range map[string]bool{"A5C": true, "C5G": true, "G5T": true, "T5A": true, "A5V": false} {
		if in, err := Read("GENE " + change); err != nil || in.MayBeBases != want {
			t.Errorf("%s may be bases: %v, %v", change, in.MayBeBases, err)
		}
	}
}

func TestTypography(t *testing.T) {
	const name = "NM_1.2(APP):c.*8-1G>A(p.=)"
	for sign, others := range map[string][]string{
		"-":   {"\u2010", "\u2011", "\u2012", "\u2013", "\u2014", "\u2212"},
		">":   {"->", "\u2192", "\uff1e", "&gt;", "%3E"},
		"=":   {"%3D"},
		"*":   {"\u2217"},
		":":   {"\uff1a"},
		"(":   {"\uff08"},
		")":   {"\uff09"},
		"NM_": {"\ufeffNM_", "NM\u00ad_", "NM_\u200b"},
	} {
		for _, other := range others {
			in, err := Read(strings.ReplaceAll(name, sign, other))
			got := in.String() + " " + strings.Join(in.Labels, " ") + " " + in.Protein.Text
			if err != nil || got != "NM_1.2:c.*8-1G>A APP p.=" {
				t.Errorf("with %+q for %s, the name is %s, %v", other, sign, got, err)
			}
		}
	}
}

// The accession of a transcript or protein is the reference wherever it stands, except in a genomic name.
func TestAccessionAmongLabels(t *testing.T) {
	for label := range strings.FieldsSeq(`ENST01 ENSP01.2 ENSMUST01 enst01
		NM_1 NR_1.2 NP_1 XM_1 XR_1 XP_1 LRG_1t1 LRG_1p1`) {
		for change, want := range map[string]string{"c.4del": label, "g.4del": "A", "m.4del": "A"} {
			if in, err := Read("A(" + label + "):" + change); err != nil || in.Reference != want {
				t.Errorf("the reference of A(%s):%s is %s, %v", label, change, in.Reference, err)
			}
		}
	}

	for label := range strings.FieldsSeq("ENSG01 NC_1.2 NG_1 LRG_1 NM_1x") {
		if in, err := Read("A(" + label + "):c.4del"); err != nil || in.Reference != "A" || in.Accession {
			t.Errorf("the reference of A(%s) is %s, %v", label, in.Reference, err)
		}
	}
}
