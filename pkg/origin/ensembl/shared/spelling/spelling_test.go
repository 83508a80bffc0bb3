package spelling

import (
	"slices"
	"strings"
	"testing"
)

// Each of these is the VCF record 7 43810 C A.
func TestSpellingsOfOneRecord(t *testing.T) {
	for _, line := range []string{
		"7 43810 . C A", "7\t43810\t.\tC\tA\t50\tPASS\t.", "  7   43810 .  C A ", "7    43810\t.\tC A\t.",
		"7-43810-C-A", "7_43810_C_A", "7_43810_C/A", "7 43810 C A", "7\t43810\tC\tA\t", "7|43810|C|A",
		"7:43810 C>A", "7:43810C>A", "7:43810:C>A", "7:43810 C/A", "7:43810_C_A", "7: 43810 C > A", "7:43810 C->A",
		"7:43810 C\u2192A", "7\u201343810\u2013C\u2013A", "\ufeff7-43810-C-A", "7\u00a043810\u00a0C\u00a0A",
		"7:43,810:C:A", "7-43,810-C-A", "7 43,810 . C A", "7\t43 810\t.\tC\tA", "7:43\u202f810 C>A", "7\t43.810\t.\tC\tA",
		"7 43810.0 . C A", "7-43810.0-C-A", "7;43810,0;.;C;A", "7,43810,C,A", "7,43810,.,C,A,,", "7;43810;C;A",
		`"7","43,810","C","A"`, "\"7\"\t\"43810\"\t\".\"\t\"C\"\t\"A\"", `"7-43810-C-A"`, `"7 43810 . C A",`,
		"7-43810-C-A\t13", "7:43810\tC\tA", "7.0,43810.0,C,A",
	} {
		e := Recognise(line, Unknown)
		if e.Format != VCF {
			t.Errorf("%q has format %d", line, e.Format)
			continue
		}

		position, _ := Position(e.Fields[1])
		if e.Fields[0] != "7" || position != 43810 || e.Fields[3] != "C" || e.Fields[4] != "A" || e.Ignored != "" {
			t.Errorf("%q is read as %q, ignoring %q", line, e.Fields, e.Ignored)
		}
	}
}

func TestRecognise(t *testing.T) {
	for _, c := range []struct {
		line          string
		usual, format Format
		text, ignored string // text is "" if it is the line
	}{
		{line: "7 100 rs1 A <DEL>", format: VCF},
		{line: "7 100 101 AC/- +", format: Default},
		{line: "7 100 200 DEL 1", format: Default},
		{line: "7:100-101 AC>G", format: Default},
		{line: "7:100-100:1/C", format: Region},
		{line: "7:1,100-1,200:DUP", format: Region},
		{line: "NC_000007.14:100:A:C", format: SPDI},
		{line: "7:100:A:-", format: SPDI},
		{line: "CA123", format: ClinGen},
		{line: "ENST00000288602:c.1799T>A", format: HGVS},
		{line: "ENST00000288602:c.203-4A>G", format: HGVS},
		{line: "7:g.100A>C", usual: ID, format: HGVS},
		{line: "APP V717I", format: HGVS},
		{line: "APP\tV717I", format: HGVS},
		{line: "CA2 H107Y", format: HGVS},
		{line: "RS1 E72K", format: HGVS},
		{line: "NM_1.1:c.100del\t6", format: HGVS, text: "NM_1.1:c.100del"},
		{line: "wibble", usual: HGVS, format: HGVS},
		{line: "rs699", usual: HGVS, format: ID},
		{line: "rs 699", format: ID, text: "rs699"},
		{line: "rs6375006\t6", usual: ID, format: ID, text: "rs6375006"},
		{line: "rs699\t1\t230845794\tA\tG", format: ID, text: "rs699"},
		{line: "my_variant\t13", usual: ID, format: ID, text: "my_variant"},
		{line: `"rs699",,`, usual: ID, format: ID, text: "rs699"},
		{line: "rs6375 0066", usual: ID, format: ID, text: "rs6375", ignored: "0066"},
		{line: "rs1;rs2", format: ID, text: "rs1", ignored: "rs2"},
		{line: "rs1\trs2", format: ID, text: "rs1", ignored: "rs2"},
		{line: "7 here", format: Unknown},
		{line: "7,100,.,C,T,A", format: Unknown},
		{line: "CHROM\tPOS\tID\tREF\tALT", format: Nothing},
		{line: "chromosome start end allele strand identifier", format: Nothing},
		{line: `"rsID","Gene"`, usual: ID, format: Nothing},
		{line: `"##INFO=<ID=DP,Number=1>"`, format: Nothing},
		{line: "```text", format: Nothing},
		{line: ";;;", format: Nothing},
	} {
		if c.text == "" {
			c.text = c.line
		}

		e := Recognise(c.line, c.usual)
		if e.Format != c.format || e.Text != c.text || e.Ignored != c.ignored {
			t.Errorf("%q is %+v, want format %d, %q, ignoring %q", c.line, e, c.format, c.text, c.ignored)
		}
	}
}

func TestSequenceNames(t *testing.T) {
	for _, name := range []string{"chrM", "XII", "Mito", "NC_000007.14", "scaffold_1_12", "HLA-A", "chrUn_KI270742v1"} {
		for _, separator := range []string{"-", "_", " "} {
			line := strings.Join([]string{name, "464", "ct", "c"}, separator)
			if e := Recognise(line, Unknown); !slices.Equal(e.Fields, []string{name, "464", line, "ct", "c"}) {
				t.Errorf("%q is %+v", line, e)
			}
		}
	}
}

func TestPosition(t *testing.T) {
	for text, want := range map[string]int{
		"123": 123, "123.0": 123, "25891784.000": 25891784, "25,891,784": 25891784, "25.891.000": 25891000,
		"123,000": 123000, "1'234": 1234,
		"123.000": 0, "123.5": 0, "2.59E+07": 0, "12,34": 0, "": 0,
	} {
		if got, ok := Position(text); got != want || ok != (want != 0) {
			t.Errorf("%q is %d, %v; want %d", text, got, ok, want)
		}
	}
}

// An entry has the fields that the parser of its format needs.
func FuzzRecognise(f *testing.F) {
	for _, line := range []string{"7-1-A-C", `"7","1,000",".","A","C,G"`, "7:1-2:1/C", "7 1 1 A/C", "rs1\t6", `a "b`} {
		f.Add(line, uint8(Unknown))
		f.Add(line, uint8(ID))
	}

	f.Fuzz(func(t *testing.T, line string, usual uint8) {
		e := Recognise(line, Format(usual))
		if len(e.Fields) < map[Format]int{VCF: 4, Default: 4, Region: 5}[e.Format] {
			t.Errorf("%q is %+v", line, e)
		}
	})
}

func TestPlain(t *testing.T) {
	for text, want := range map[string]string{
		"\u201crs1\u201d": "rs1", "\u2018rs1\u2019": "rs1", "43\u2009810": "43810", "\uff01\uff17\uff1a\uff21\uff5e": "!7:A~",
		"\uff00\uff5f\u0080": "\uff00\uff5f\u0080", "\u22121": "-1",
	} {
		if got := Plain(text); got != want {
			t.Errorf("%q is %q, want %q", text, got, want)
		}
	}
}

func TestFormatsOfDoubtfulLines(t *testing.T) {
	for line, want := range map[string]Format{
		"sep=;": Nothing, "sep=;;": ID, "```7": ID, "```a```": ID, "7:100:-:A": SPDI, "7 x . A C": VCF, "7 100 200 +": VCF,
		"7 x 100 A/C": Default, "7 100 x A/C": Default, "rsat 100 . A C": VCF, "7,100,.,A,C,.": VCF,
		"NM_1.1:c.4x\t6": HGVS, "7 0 . A C": VCF,
		"7 x y A/C": Unknown, "7 x . A": Unknown, "rs1 a:b:c": ID, ",rs1": Unknown, "7\t\t.\tA\tC": VCF,
		"7 9 . A C": VCF,
	} {
		if e := Recognise(line, Unknown); e.Format != want {
			t.Errorf("%q is %+v, want format %d", line, e, want)
		}
	}

	if e := Recognise("rs1 (x)", HGVS); e.Format != ID || e.Text != "rs1" {
		t.Errorf("an ID among HGVS names is %+v", e)
	}
	if e := Recognise("COSM1 my note", HGVS); e.Format != ID {
		t.Errorf("an ID with a note is %+v", e)
	}
	if e := Recognise("chr.0 100 . A C", Unknown); e.Fields[0] != "chr.0" {
		t.Errorf("a name that ends in .0 is %+v", e)
	}
}

func TestIDsOfLargeDatabases(t *testing.T) {
	for _, prefix := range []string{"rs", "ss", "CA", "COSM", "COSV", "esv", "essv", "nsv", "nssv", "RS "} {
		if !IsKnownID(prefix+"12") || IsKnownID(prefix) || IsKnownID(prefix+"12a") || IsKnownID("x"+prefix+"12") {
			t.Errorf("%q must begin an ID, and only digits may follow", prefix)
		}
	}
}

func TestTitlesOfAFirstColumn(t *testing.T) {
	for title := range strings.FieldsSeq(`chr Chrom chromosome contig seqname seqnames seq_region_name ID names rsID SNP
		dbSNP_ID marker.name Variants variation gnomAD_ID input SPDI HGVS HGVSc hgvs.g HGVS_p hgvs_notations`) {
		if e := Recognise(title+"\tnote", Unknown); e.Format != Nothing {
			t.Errorf("%s begins %+v", title, e)
		}
	}
}

func TestRowNumberDoesNotJoinTheChromosome(t *testing.T) {
	for _, line := range []string{"1 2:100:T:C", "1\t2:100:T:C"} {
		if got := Recognise(line, Unknown); got.Format != Faulty {
			t.Errorf("%q is read as %+v, want a fault", line, got)
		}
	}
}

func TestListOnOneLine(t *testing.T) {
	for line, want := range map[string]bool{
		"rs1 rs2": true, "rs1, rs2": true, "rs1, rs2, rs3": true, "rs1;rs2;rs3;": true,

		"rs1": false, "rs1, RS1": false, "rs1,rs2,0.8": false, "rs1; COSM2": false, "rs1,7-100-C-A": false,
		"rs1,rs2": false, "rs1\trs2\trs3": false, "7-100-C-A patient1": false, "APP:c.1A>G, p.Met1Val": false,
		"7:g.100C>A,NC_000007.14:g.100C>A": false, "7-100-C-A chr7_100_C_A": false, "7-100-C-A,7-350-C-A": false,
		"ENST01.2:c.2177C>A,c.2177C>A": false, "APP:p.Ala726Glu,p.A726E": false,
	} {
		if e := Recognise(line, Unknown); e.IsList != want {
			t.Errorf("%q is %+v, want a list: %t", line, e, want)
		}
	}
}
