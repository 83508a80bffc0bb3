package effect

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/hgvs"
)

// TestLocate resolves names on both strands. The expected positions refer to the forward-strand gene.
func TestLocate(t *testing.T) {
	size := len(bases)
	forward, reverse := prepare(t, gene()), prepare(t, mirrorTranscript(size, gene()))
	for text, want := range map[string]string{
		"T:c.4G>A":          "114-114 G>A",
		"T:c.-6A>G":         "105-105 A>G",
		"T:c.30+20G>C":      "160-160 G>C",
		"T:c.31-2A>C":       "199-199 A>C",
		"T:c.*7T>A":         "312-312 T>A",
		"T:c.29_30+2del":    "139-142 CAGT>",
		"T:c.34_36dup":      "204-203 >CAT",
		"T:c.9_10insGAT":    "120-119 >GAT",
		"T:c.10_14delinsCA": "122-124 AGA>",
		"T:c.16_18inv":      "126-128 CTT>AAG",
		"T:c.4GCT[2]":       "117-116 >GCT",
		"T:c.4A>G":          "does not match reference allele given by HGVS notation T:c.4A>G (A)",
		"T:c.4G=":           "matches alt allele",
		"T:c.*30A>C": "Unable to map the cDNA coordinates 105-105 to genomic coordinates for Transcript " +
			"ENST00000000001",
		"T:c.9_12insGAT": "an insertion needs two adjacent positions",
		"T:c.14_10del":   "the end position is before the start",
	} {
		n, err := hgvs.Parse(text)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		for _, p := range []*Prepared{forward, reverse} {
			g := Stretch{1, bases}
			if p == reverse {
				g.Seq = onStrand(bases, -1)
			}
			v, err := p.Locate(n, g)
			if p == reverse {
				v = *mirrorVariant(size, &v)
			}
			got := fmt.Sprintf("%d-%d %s>%s", v.Start, v.End, v.Ref, v.Alt)
			if err != nil {
				got = err.Error()
			}
			if !strings.Contains(got, want) {
				t.Errorf("%s on strand %d: %s, want %s", text, p.Strand, got, want)
			}
		}
	}
}

func TestLocateProtein(t *testing.T) {
	p := prepare(t, gene())
	for text, want := range map[string]string{
		"P:p.Ala2Thr":           "114-114 G>A",
		"P:p.Trp3Ter":           "ambiguous",
		"P:p.W3*":               "ambiguous",
		"P:p.Pro10Ser":          "138-138 C>T",
		"P:p.Trp3del":           "117-119 TGG>",
		"P:p.Trp3_Gln4del":      "117-122 TGGCAA>",
		"P:p.Ala3del":           "Sequence translated from reference (TGG -> W) does not match input sequence (A)",
		"P:p.Trp3_Ala5del":      "Sequence translated from reference (GAA -> E) does not match input sequence (A)",
		"P:p.W3_E5delWQE":       "117-125 TGGCAAGAA>",
		"P:p.W3_E5delWAE":       "(CAA -> Q) does not match input sequence (A)",
		"P:p.Pro10_His11del":    "more than one exon",
		"P:p.Q4X":               "120-120 C>T",
		"P:p.Met1Gly":           "111-112 AT>GG",
		"P:p.3delinsArg":        "ambiguous",
		"P:p.Ala3Thr":           "Sequence translated from reference (TGG -> W) does not match input sequence (A)",
		"P:p.Met1=":             "Could not determine nucleotide change from peptide change M -> M",
		"P:p.Met1?":             "Could not determine nucleotide change from peptide change M -> ?",
		"P:p.Ala2dup":           "Could not determine nucleotide change from peptide change A -> dup",
		"P:p.Trp3GlyfsTer29":    "Frameshifts are not supported for HGVS protein input",
		"P:p.Ala400Thr":         "Unable to find the genomic reference sequence for protein P",
		"P:p.Trp3_Gln4insAla":   "Could not parse HGVS protein notation P:p.Trp3_Gln4insAla",
		"P:p.Trp3_Gln4delinsAl": "Could not parse the HGVS notation",
	} {
		n, err := hgvs.Parse(text)
		var all []Variant
		if err == nil {
			all, err = p.LocateProtein(n, Stretch{1, bases}, true)
		}
		got := ""
		switch {
		case err != nil:
			got = err.Error()
		case len(all) > 1:
			got = "ambiguous"
			for _, v := range all {
				c := p.Predict(&v)
				if one := n.Alt; !strings.HasSuffix(c.AminoAcids, "/"+one) {
					t.Errorf("%s: %s>%s makes %s", text, v.Ref, v.Alt, c.AminoAcids)
				}
			}
			if _, err := p.LocateProtein(n, Stretch{1, bases}, false); err == nil ||
				err.Error() != "Could not uniquely determine nucleotide change from "+text {
				t.Errorf("%s: %v", text, err)
			}
		default:
			got = fmt.Sprintf("%d-%d %s>%s", all[0].Start, all[0].End, all[0].Ref, all[0].Alt)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func TestGenomicName(t *testing.T) {
	const genome = "GATTACACACAGGCTTTTTAC"
	for _, c := range []struct {
		start, end int
		alt, want  string
	}{
		{2, 2, "C", "1:g.2A>C"},
		{2, 2, "N", ""},
		{6, 7, "", "1:g.10_11del"},
		{6, 5, "CA", "1:g.10_11dup"},
		{6, 5, "G", "1:g.5_6insG"},
		{15, 15, "", "1:g.19del"},
		{11, 14, "GCCT", "1:g.11_14inv"},
		{12, 14, "GCC", "1:g.13G>C"},
		{2, 4, "AC", "1:g.3_4delinsC"},
		{1, 0, "T", ""},
		{1, 3, "GATG", "1:g.3_4insG"},
	} {
		v := &Variant{Range: Range{c.start, c.end}, Ref: genome[c.start-1 : max(c.end, c.start-1)], Alt: c.alt}
		if got := GenomicName("1", 'g', v, Stretch{1, genome}); got != c.want {
			t.Errorf("%+v: %s, want %s", v, got, c.want)
		}
	}
}

// Residues that two exons encode are deleted at the nearest bases of one exon that give the same protein.
func TestDeletedResiduesLeaveTheIntron(t *testing.T) {
	const intron = "GTAAGTCCCCCCCCCCTCAG"
	for _, c := range []struct {
		first, second, name string
		want                Range
	}{
		{"ATGGCTA", "AAACCTGGTAA", "Lys3del", Range{28, 30}},
		{"ATGGCTAA", "ACCCTGGTAA", "Lys3del", Range{6, 8}},
		{"ATGTGGAA", "AAACTGGTAA", "Lys3del", Range{29, 31}},
		{"ATGAAGA", "AGCCCTGGTAA", "Lys3del", Range{5, 7}},
		{"ATGTGGCTG", "TTACTATGGTAA", "Leu3_Leu4del", Range{30, 35}},
		{"ATGCTGTTA", "CTATGGTGGTAA", "Leu3_Leu4del", Range{4, 9}},
	} {
		genome, cds := c.first+intron+c.second, c.first+c.second
		p := prepare(t, &Transcript{Strand: 1, Spliced: cds, CodingStart: 1, CodingEnd: len(cds),
			Exons: []Range{{1, len(c.first)}, {len(c.first+intron) + 1, len(genome)}}})

		n, _ := hgvs.Parse("P:p." + c.name)
		got, err := p.LocateProtein(n, Stretch{1, genome}, false)
		want := Variant{Range: c.want, Ref: genome[c.want.Start-1 : c.want.End]}
		if err != nil || len(got) != 1 || got[0] != want {
			t.Errorf("%+v: %+v, %v", c, got, err)
		}
	}
}
