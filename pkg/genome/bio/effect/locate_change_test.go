package effect

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/hgvs"
)

// outcome describes the result of resolving a name in one line.
func outcome(found Located, err error) string {
	var why *hgvs.Error
	switch {
	case found.Misfit != "":
		return "misfit: " + found.Misfit
	case errors.As(err, &why) && why.Contradiction:
		return "contradiction: " + why.Sentence
	case err != nil:
		return "error: " + err.Error()
	}

	text := fmt.Sprintf("%d-%d %s>%s", found.Start, found.End, found.Ref, found.Alt)
	if found.Ambiguity != "" {
		text += " ambiguous"
	}
	if found.Mismatch != "" {
		text += " mismatch"
	}
	return text
}

// checkNames resolves names on both strands. A wanted sentence can be cut short.
func checkNames(t *testing.T, transcript *Transcript, cases map[string]string) {
	t.Helper()
	size := len(bases)

	for text, want := range cases {
		n, err := hgvs.Parse("T:" + text)
		if err != nil {
			t.Fatal(err)
		}

		forward := outcome(prepare(t, transcript).Resolve(n, Stretch{1, bases}))

		found, err := prepare(t, mirrorTranscript(size, transcript)).Resolve(n, Stretch{1, onStrand(bases, -1)})
		found.Variant = *mirrorVariant(size, &found.Variant)

		for _, got := range []string{forward, outcome(found, err)} {
			if got != want && !(strings.Contains(want, ":") && strings.HasPrefix(got, want)) {
				t.Errorf("%s: %s, want %s", text, got, want)
			}
		}
	}
}

func TestStatedBasesAreChecked(t *testing.T) {
	checkNames(t, gene(), map[string]string{
		"c.4_6delGCT":       "114-116 GCT>",
		"c.4_6del3":         "114-116 GCT>",
		"c.4_6dup3":         "114-113 >GCT",
		"c.4delGCT":         "114-116 GCT> ambiguous",
		"c.4del3":           "114-116 GCT> ambiguous",
		"c.4dupGCT":         "114-113 >GCT ambiguous",
		"c.4delGCTinsAA":    "114-116 GCT>AA ambiguous",
		"c.4_6delCCC":       "contradiction: Reference allele",
		"c.4_6dupCCC":       "contradiction: Reference allele",
		"c.4_6invCCC":       "contradiction: Reference allele",
		"c.4delAinsTT":      "contradiction: Reference allele",
		"c.4delGAA":         "contradiction: Reference allele",
		"c.4Adel":           "contradiction: Reference allele",
		"c.4A>T":            "error: Reference allele",
		"c.4_6del4":         "contradiction: The name states 4 bases, but its positions span 3",
		"c.4_6delGC":        "contradiction: The name states 2 bases, but its positions span 3",
		"c.29del3":          "contradiction: The name states 3 bases but one position, and they cross",
		"c.4-6delGCT":       "misfit: c.4-6 is a position in an intron, but ENST00000000001 has no intron there. Write",
		"c.29+1del":         "misfit: c.29+1 is a position in an intron",
		"c.28_29+1del":      "misfit: c.29+1 is a position in an intron",
		"c.30-1del":         "misfit: c.30-1 is a position in an intron",
		"c.30+60del":        "200-200 G>",
		"c.30+61del":        "misfit: c.30+61 is a position in an intron, but that intron",
		"c.31-61_31del":     "misfit: c.31-61 is a position in an intron, but that intron",
		"c.31CAT[1]":        "204-206 CAT>",
		"c.31_36CAT[3]":     "207-206 >CAT",
		"c.31_33[3]":        "204-203 >CATCAT ambiguous",
		"c.31CAG[3]":        "contradiction: The name states copies of CAG",
		"c.31CAT[2]":        "error: Reference allele",
		"c.-11_-9del":       "100-102 GCC>",
		"c.*25_*27del":      "330-332 CGA>",
		"c.70_500del":       "error: Unable to map",
		"c.76del":           "306-306 G> ambiguous",
		"n.14G>A":           "114-114 G>A ambiguous",
		"c.4_*25+99999del5": "contradiction: The ",
	})
}

func TestNamesOnOtherTranscripts(t *testing.T) {
	noncoding := gene()
	noncoding.CodingStart, noncoding.CodingEnd = 0, 0
	checkNames(t, noncoding, map[string]string{
		"n.14G>A":    "114-114 G>A",
		"c.14G>A":    "114-114 G>A ambiguous",
		"n.-1_1del":  "100-101 GC>",
		"c.*5del":    "contradiction: ENST00000000001 is not coding",
		"n.40+1G>A":  "141-141 G>A",
		"n.41+1del":  "misfit: n.41+1",
		"n.111del":   "error: Unable to map",
		"n.110_111=": "error: Reference allele",
	})

	incomplete := gene()
	incomplete.CodingStart, incomplete.StartPhase = 12, 1
	checkNames(t, incomplete, map[string]string{
		"c.5C>A":    "115-115 C>A",           // only VEP's numbering fits
		"c.4C>A":    "115-115 C>A ambiguous", // only the other fits
		"c.3G>A":    "113-113 G>A ambiguous", // both fit
		"c.1T>A":    "112-112 T>A ambiguous", // VEP's has no such base
		"c.5G>A":    "error: Reference allele",
		"c.4del":    "115-115 C>",
		"c.29+1G>A": "141-141 G>A",
		"c.-1A>C":   "111-111 A>C",
	})

	edited := gene()
	edited.Spliced = edited.Spliced[:13] + "A" + edited.Spliced[14:]
	edited.RNAEdits = []Edit{{Range{14, 14}, "A"}}
	checkNames(t, edited, map[string]string{
		"c.4A>T":      "114-114 G>T",
		"c.4A>G":      "114-114 A>G mismatch",
		"c.4G>T":      "114-114 G>T mismatch",
		"c.4=":        "114-114 G>A",
		"c.4_6delACT": "114-116 GCT>",
		"c.4_6dup":    "114-113 >ACT",
		"c.4_6inv":    "114-116 GCT>AGT",
		"c.4C>T":      "error: Reference allele",
	})
}

func TestLongNames(t *testing.T) {
	for text, want := range map[string]string{
		"1:g.11_20010del":      "small 11-20010 20000>0",
		"1:g.11_20010dup":      "small 11-10 0>20000",
		"1:g.11_20010delinsA":  "small 11-20010 20000>1",
		"1:g.1_1000001del":     "structural 1-1000001 0>0",
		"1:g.1_10000000inv":    "structural 1-10000000 0>0",
		"1:g.1_1000001delinsA": "Region requested must be smaller than 1000000",
		"1:g.1_10000001del":    "Region requested must be smaller than 10000000",
		"1:g.1del999999999":    "Region requested must be smaller than 10000000",
		"1:g.1_900000[5000]":   "Region requested must be smaller than 1000000",
		"1:g.1_1000001[2]":     "Region requested must be smaller than 1000000",
		"1:g.1_1000000del":     "small 1-1000000 1000000>0",
		"1:g.0_1insA":          "small 1-0 0>1",
		"1:g.5000_5002delGAT":  "small 5000-5002 3>0", // unknown bases contradict nothing
	} {
		n, err := hgvs.Parse(text)
		var v Variant
		if err == nil {
			v, err = Locate(n, Stretch{1, bases})
		}

		kind := map[bool]string{true: "small", false: "structural"}[v.Kind == Small]
		got := fmt.Sprintf("%s %d-%d %d>%d", kind, v.Start, v.End, len(v.Ref), len(v.Alt))
		if err != nil {
			got = err.Error()
		}
		if !strings.HasSuffix(got, want) {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func TestKindsOfLongNames(t *testing.T) {
	for change, want := range map[string]Kind{"del": Deletion, "dup": TandemDuplication, "inv": Inversion} {
		n, _ := hgvs.Parse("1:g.5_2000000" + change)
		if got, err := Locate(n, Stretch{1, bases}); err != nil || got != (Variant{Range: Range{5, 2000000}, Kind: want}) {
			t.Errorf("%s: %+v, %v", change, got, err)
		}
	}
}

func TestNamesAtTheirLimits(t *testing.T) {
	checkNames(t, gene(), map[string]string{
		"c.4_9delinsGAAAGG": "115-117 CTT>AAA",
		"c.4_9delinsAGG":    "114-117 GCTT>A",
		"c.4_6delGNT":       "114-116 GCT>",
		"c.0del":            "error: Unable to map",
		"c.-1_0del":         "error: Unable to map",
		"c.*-2del":          "misfit: *-2 is not a position",
		"c.74_76del":        "304-306 AAG> ambiguous",
		"c.75del":           "305-305 A>",
		"c.4-4del":          "misfit: c.4-4 is a position in an intron, but ENST00000000001 has no intron there",
		"c.-110_-10del":     "1-101 " + bases[:101] + ">",
		"c.*26del":          "error: Unable to map the cDNA coordinates 101-101",
		"c.*25+2del":        "332-332 A>",
	})

	incomplete := gene()
	incomplete.CodingStart, incomplete.StartPhase = 13, 2
	checkNames(t, incomplete, map[string]string{
		"c.3G>A":     "113-113 G>A",
		"c.2C>A":     "error: Reference allele",
		"c.5delC":    "contradiction: Reference allele",
		"c.*3G>A":    "error: Reference allele",
		"c.30+1G>A":  "misfit: c.30+1",
		"c.75A>C":    "305-305 A>C",
		"c.76G>C":    "error: Reference allele",
		"c.5_6CT>AA": "error: Reference allele",
	})
}

func TestGenomicNamesThatAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"0del": "error: Could not parse", "5+1_9del": "error: Could not parse", "5_9+1del": "error: Could not parse",
		"*5_9del": "error: Could not parse", "5_*9del": "error: Could not parse", "500N[3]": "contradiction: The name states",
		"1_1000001delA": "contradiction: The name states 1",
	} {
		n, err := hgvs.Parse("1:g." + text)
		if got := outcome(Resolve(n, Stretch{1, bases})); err != nil || !strings.HasPrefix(got, want) {
			t.Errorf("g.%s: %s, %v; want %s", text, got, err, want)
		}
	}

	n, _ := hgvs.Parse("LRG_1.1:c.29+1del")
	if _, err := prepare(t, gene()).Locate(n, Stretch{1, bases}); err == nil {
		t.Error("Locate accepts an intron that does not exist")
	}
}

func TestProteinNamesOnBothStrands(t *testing.T) {
	phased := changedGene(func(t *Transcript) { t.CodingStart, t.StartPhase = 12, 1 })
	editedStart := changedGene(func(t *Transcript) { t.Protein = "LAWQ" })

	for _, c := range []struct {
		transcript *Transcript
		name, want string
	}{
		{gene(), "Leu24Met", "300-300 C>A"},
		{gene(), "Ter25Gln", "303-303 T>C"},
		{gene(), "Ala24Met", "Residue 24 is Leu in"},
		{gene(), "Ala25Met", "Residue 25 is Ter in"},
		{gene(), "Ala26Met", "The protein of ENST00000000001 has 24 residues"},
		{gene(), "Ala0Met", "Unable to find"},
		{gene(), "Gln4_Trp3del", "Unable to find"},
		{gene(), "AlaTrp2del", "The name states 2 residues, but its positions span 1"},
		{gene(), "AlaTrp2Gly", "does not match"},
		{gene(), "Ala2_Trp3delinsGly", "Could not parse"},
		{gene(), "2Thr", "Could not parse"},
		{phased, "Ala2Thr", "114-114 G>A"},
		{phased, "Trp3del", "117-119 TGG>"},
		{editedStart, "Leu1Val", "111-111 A>G"},
		{editedStart, "Met1Val", "111-111 A>G"},
		{edited(14, 14, "A"), "Thr2Ala", "114-114 A>G"},
	} {
		n, err := hgvs.Parse("P:p." + c.name)
		if err != nil {
			t.Fatal(err)
		}

		onEachStrand(t, c.transcript, &Variant{}, func(p *Prepared, _ *Variant, genome Bases) {
			all, err := p.LocateProtein(n, genome, false)
			got := fmt.Sprint(err)
			for _, v := range all {
				if p.Strand < 0 {
					v = *mirrorVariant(len(bases), &v)
				}
				got = outcome(Located{Variant: v}, nil)
			}
			if !strings.Contains(got, c.want) {
				t.Errorf("p.%s, strand %d: %s, want %s", c.name, p.Strand, got, c.want)
			}
		})
	}
}

// On the reverse strand, the bases that follow a position have lower positions.
func TestStatedBasesPastTheStartOfTheSequence(t *testing.T) {
	p := prepare(t, &Transcript{Strand: -1, Exons: []Range{{3, 20}}})
	for text, want := range map[string]string{
		"n.18+1del2": "1-2 TT> ambiguous", "n.18+1del3": "contradiction: The 3 bases", "n.18+2del": "1-1 T>",
		"n.18+3del": "contradiction: The name reaches past",
	} {
		n, err := hgvs.Parse("T:" + text)
		if got := outcome(p.Resolve(n, Stretch{1, bases})); err != nil || !strings.Contains(got, want) {
			t.Errorf("%s: %s, %v; want %s", text, got, err, want)
		}
	}
}
