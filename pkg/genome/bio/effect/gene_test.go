package effect

import (
	"fmt"
	"strings"
	"testing"
)

// The test gene, on the forward strand:
//
//	101 exon 1 (start codon at 111) 140, intron, 201 exon 2 230, intron,
//	291 exon 3 (stop codon at 303) 330
const (
	before  = "TTGACGATTACCGGATAGCCTTAACGGATCTTGCAATCGGTCCATAGCTTAGGCATCCGATTAAGCGTCATTGGACCTAGTCAGGATTCCATGCAAGTAG"
	exon1   = "CCTTAGCACC" + "ATGGCTTGGCAAGAACTTTCTAAAGGTCCA"
	intron1 = "GTAAGTCCATGATTGCAACGGTATCTTGACCTAGATTCAGGCTTTTCTCCTTTCTTGCAG"
	exon2   = "CATCATGACTACATTAACTGCGTTAGATTC"
	intron2 = "GTATGTTGACCATCGGATTTACGCCATGAACTTGCAGTCATTCCCTTTGTCTCCTTACAG"
	exon3   = "GAAGAGTGGCTGTAA" + "GCATCTTGAAACCTTGTAACCGATC"
	after   = "GATTCCGTAAGCTTAACGGTACCATTGCGATCAAGGTCTTAGCCATGACGTTAGGACCTTAATCGCGATTAGCCATACGGATTCAGGCTTAACCGTATGC"

	bases = before + exon1 + intron1 + exon2 + intron2 + exon3 + after
)

func gene() *Transcript {
	return &Transcript{
		ID: "ENST00000000001", Version: 2, Biotype: "protein_coding", Strand: 1,
		Exons: []Range{{101, 140}, {201, 230}, {291, 330}}, Spliced: exon1 + exon2 + exon3,
		CodingStart: 11, CodingEnd: 85, ProteinID: "ENSP00000000001", ProteinVersion: 1,
	}
}

// mirror maps an interval to the reverse complement of a genome of the given size.
func mirror(size int, r Range) Range { return Range{size + 1 - r.End, size + 1 - r.Start} }

func mirrorTranscript(size int, t *Transcript) *Transcript {
	m := *t
	m.Strand = -t.Strand
	m.Exons = nil
	for _, e := range t.Exons {
		m.Exons = append(m.Exons, mirror(size, e))
	}
	return &m
}

func mirrorVariant(size int, v *Variant) *Variant {
	m := *v
	m.Range, m.Ref, m.Alt = mirror(size, v.Range), onStrand(v.Ref, -1), onStrand(v.Alt, -1)
	if v.Break != (Range{}) {
		m.Break = mirror(size, v.Break)
	}
	return &m
}

func prepare(t testing.TB, tr *Transcript) *Prepared {
	t.Helper()
	p, err := Prepare(tr)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// at returns the variant that replaces an interval of the test gene with alt.
func at(start, end int, alt string) *Variant {
	v := &Variant{Range: Range{start, end}, Alt: alt}
	if end >= start {
		v.Ref = bases[start-1 : end]
	}
	return v
}

// summary formats the non-empty fields of a consequence on one line.
func summary(c Consequence) string {
	s := []string{c.Terms.String()}
	add := func(name string, r Range) {
		if r != (Range{}) {
			s = append(s, fmt.Sprintf("%s %d-%d", name, r.Start, r.End))
		}
	}
	add("cdna", c.CDNA)
	add("cds", c.CDS)
	add("protein", c.Protein)
	for _, text := range []string{c.Codons, c.AminoAcids, strings.TrimPrefix(c.HGVSTranscript, "ENST00000000001.2:"),
		strings.TrimPrefix(c.HGVSProtein, "ENSP00000000001.1:")} {
		if text != "" {
			s = append(s, text)
		}
	}
	return strings.Join(s, " ")
}
