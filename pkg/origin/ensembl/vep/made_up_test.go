package vep

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// A made-up gene has the exons 101-140, 201-230 and 291-330. Its CDS runs from 111 to 305, and encodes
// MAWQELSKGP HHDYINCVRF EEWL.
const geneBases = "TTGACGATTACCGGATAGCCTTAACGGATCTTGCAATCGGTCCATAGCTT" +
	"AGGCATCCGATTAAGCGTCATTGGACCTAGTCAGGATTCCATGCAAGTAG" +
	"CCTTAGCACC" + "ATGGCTTGGCAAGAACTTTCTAAAGGTCCA" +
	"GTAAGTCCATGATTGCAACGGTATCTTGACCTAGATTCAGGCTTTTCTCCTTTCTTGCAG" +
	"CATCATGACTACATTAACTGCGTTAGATTC" +
	"GTATGTTGACCATCGGATTTACGCCATGAACTTGCAGTCATTCCCTTTGTCTCCTTACAG" +
	"GAAGAGTGGCTGTAA" + "GCATCTTGAAACCTTGTAACCGATC" +
	"GATTCCGTAAGCTTAACGGTACCATTGCGATCAAGGTCTTAGCCATGACG" +
	"TTAGGACCTTAATCGCGATTAGCCATACGGATTCAGGCTTAACCGTATGC"

// kilobase has the gene at 1-430, and its reverse complement at 501-930.
var kilobase = geneBases + strings.Repeat("N", 70) + variant.Forward(geneBases, -1) + strings.Repeat("N", 70)

// lengthOf7 is the length of the sample's chromosome 7.
const lengthOf7 = 420000

// madeUp is an annotation of the sample's chromosomes with the features that the sample lacks. Each chromosome repeats
// kilobase, and 7 ends with GATC. The bases of 13 cannot be read.
type madeUp struct{ transcripts []annotation.Placed }

func newMadeUp(t *testing.T) *madeUp {
	m := &madeUp{}
	exons := []effect.Range{variant.RangeOf(101, 140), variant.RangeOf(201, 230), variant.RangeOf(291, 330)}

	// add places a transcript in the kilobase that follows offset. Each attribute is written as code=value.
	add := func(sequence string, offset int, model effect.Transcript, a annotation.Transcript, attributes ...string) {
		own := model.Exons
		model.Exons = nil
		for _, e := range own {
			model.Spliced += geneBases[e.Start-1 : e.End]
			if model.Strand < 0 {
				e = variant.RangeOf(931-e.End, 931-e.Start)
			}
			model.Exons = append(model.Exons, variant.RangeOf(offset+e.Start, offset+e.End))
		}
		for _, e := range slices.Backward(model.RNAEdits) {
			model.Spliced = model.Spliced[:e.Start-1] + e.Seq + model.Spliced[e.End:]
		}
		for _, text := range attributes {
			code, value, _ := strings.Cut(text, "=")
			a.Attributes = append(a.Attributes, annotation.Attribute{Code: code, Value: value})
		}

		var err error
		if a.Prepared, err = effect.Prepare(&model); err != nil {
			t.Fatal(err)
		}
		m.transcripts = append(m.transcripts, annotation.Placed{Sequence: sequence, Key: len(m.transcripts), Transcript: &a})
	}
	coding := func(number string, strand int) effect.Transcript {
		return effect.Transcript{ID: "ENST0" + number, Version: 2, Biotype: "protein_coding", Strand: strand, Exons: exons,
			CodingStart: 11, CodingEnd: 85, ProteinID: "ENSP0" + number, ProteinVersion: 3, Protein: "MAWQELSKGPHHDYINCVRFEEWL"}
	}

	alpha := annotation.Gene{GeneID: "ENSG01", GeneVersion: 4, Symbol: "ALPHA", Phenotype: true}
	add("7", 0, coding("1", 1), annotation.Transcript{Gene: alpha, Canonical: true, CCDS: "CCDS1.1",
		RefSeq: []string{"NM_01.3", "NM_02.1"}, SwissProt: []string{"P01.4"}, TrEMBL: []string{"A0A1"},
		UniParc: []string{"UPI1"}, Isoform: []string{"P01-1"},
		Domains: []annotation.Domain{{Range: variant.RangeOf(2, 4), Program: "Pfam", ID: "PF1"}}},
		"MANE_Select=NM_01.3", "TSL=tsl1", "appris=principal1", "gencode_basic", "gencode_primary")

	skipping := coding("2", 1)
	skipping.Exons, skipping.CodingEnd, skipping.Protein = []effect.Range{exons[0], exons[2]}, 55, "MAWQELSKGPEEWL"
	add("7", 0, skipping, annotation.Transcript{Gene: alpha, RefSeq: []string{"NM_03.1"}},
		"MANE_Plus_Clinical=NM_03.1", "TSL=tsl5 (assigned to previous version 3)", "appris=alternative2", "gencode_basic")
	add("7", 0, effect.Transcript{ID: "ENST03", Biotype: "retained_intron", Strand: 1,
		Exons: []effect.Range{variant.RangeOf(101, 230)}}, annotation.Transcript{Gene: alpha}, "TSL=tslNA")

	add("7", 20_000, coding("4", -1), annotation.Transcript{GeneID: "ENSG02", Symbol: "Su(H)",
		SwissProt: []string{"Q04.1"}})
	add("7", 40_000, effect.Transcript{ID: "ENST05", Biotype: "miRNA", Strand: 1, Exons: exons[:1],
		MatureMiRNA: []effect.Range{variant.RangeOf(30, 35)}}, annotation.Transcript{GeneID: "ENSG03"},
		"ncRNA=3:15 (5.3)5")

	// The record has two more bases in its 5' UTR than the genome, and A for the G of c.4.
	edited := coding("", 1)
	edited.ID, edited.Version, edited.ProteinID, edited.ProteinVersion = "NM_09.2", 0, "NP_09.1", 0
	edited.RNAEdits = []effect.Edit{{Range: variant.RangeOf(3, 2), Seq: "GG"}, {Range: variant.RangeOf(14, 14), Seq: "A"}}
	edited.CodingStart, edited.CodingEnd, edited.Protein = 13, 87, "MTWQELSKGPHHDYINCVRFEEWL"
	add("7", 60_000, edited, annotation.Transcript{GeneID: "9", Collection: "RefSeq",
		BAMEdit: "ok"}, "rseq_mrna_nonmatch")
	add("7", 60_000, coding("8", 1), annotation.Transcript{Symbol: "EPSILON", Uncurated: true})

	add("X", 10_000, coding("6", 1), annotation.Transcript{GeneID: "ENSG04", Symbol: "GAMMA",
		Predictions: predictionsOfAla2Thr})

	// DELTA lies on two chromosomes. Its preferred transcript is short, has TTG for Leu6, and a stop within its protein.
	delta, odd := annotation.Transcript{GeneID: "ENSG05", Symbol: "DELTA"}, coding("71", 1)
	odd.Exons, odd.CodingEnd, odd.Protein = skipping.Exons, skipping.CodingEnd, "MAWQELSKGPE*XL"
	odd.RNAEdits = []effect.Edit{{Range: variant.RangeOf(26, 28), Seq: "TTG"}}
	add("X", 30_000, odd, delta)
	add("X", 30_000, coding("72", 1), delta)
	add("7", 30_000, coding("73", 1), delta)
	return m
}

// predictionsOfAla2Thr scores one substitution. SIFT calls it deleterious with low confidence (0.01), and PolyPhen
// possibly damaging (0.6).
func predictionsOfAla2Thr(_ context.Context, analysis string) (*variation.Predictions, error) {
	const residues, threonine = 20, 16
	cell := map[string]uint16{variation.SIFT: 3<<14 | 10, variation.PolyPhen: 1<<14 | 600}[analysis]
	matrix := binary.LittleEndian.AppendUint16([]byte("VEP"+strings.Repeat("\xff\xff", residues+threonine)), cell)

	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, err := z.Write(matrix)
	if err := errors.Join(err, z.Close()); err != nil {
		return nil, err
	}
	return variation.Unpack(packed.Bytes())
}

// overlapsOn reports whether a feature on a sequence overlaps an interval of another.
func overlapsOn(sequence string, r effect.Range, other string, start, end int) bool {
	return sequence == other && min(r.Start, r.End) <= max(start, end) && max(r.Start, r.End) >= min(start, end)
}

func (m *madeUp) Transcripts(_ context.Context, on string, start, end int) (list []*annotation.Transcript, _ error) {
	for _, t := range slices.Backward(m.transcripts) {
		if overlapsOn(t.Sequence, t.Range, on, start, end) {
			list = append(list, t.Transcript)
		}
	}
	return list, nil
}

func (m *madeUp) Named(_ context.Context, name string) (list []annotation.Placed, _ error) {
	stem, _, _ := strings.Cut(name, ".")
	matches := func(id string) bool {
		id, _, _ = strings.Cut(id, ".")
		return strings.EqualFold(id, stem)
	}
	for _, t := range m.transcripts {
		names := slices.Concat([]string{t.ID, t.ProteinID, t.GeneID, t.Symbol}, t.RefSeq, t.SwissProt)
		if slices.ContainsFunc(names, matches) {
			list = append(list, t)
		}
	}
	return list, nil
}

// Regulatory returns those of two features at 80101-80200 and 80191-80200, which 7 and X both have.
func (*madeUp) Regulatory(_ context.Context, on string, start, end int) (list []*annotation.Regulatory, _ error) {
	for _, f := range []*annotation.Regulatory{
		{ID: "R2_" + on, Range: variant.RangeOf(80_101, 80_200), Type: "promoter"},
		{ID: "R1_" + on, Range: variant.RangeOf(80_191, 80_200), Type: "enhancer"},
	} {
		if overlapsOn(on, f.Range, on, start, end) {
			list = append(list, f)
		}
	}
	return list, nil
}

// Motifs returns those of two motifs on 7. The first requires the A of ATG, and prefers its T.
func (*madeUp) Motifs(_ context.Context, on string, start, end int) (list []*annotation.Motif, _ error) {
	for _, m := range []*annotation.Motif{
		{ID: "M9", Range: variant.RangeOf(80_111, 80_113), Strand: 1,
			Matrix: [][4]float64{{2, -9, -9, -9}, {-1, -1, -1, 1.5}, {}}, Number: 9, MatrixID: "PFM9",
			Factors: []string{"A::B", "C"}},
		{ID: "M10", Range: variant.RangeOf(80_113, 80_116), Strand: -1, Number: 10, MatrixID: "PFM10"},
	} {
		if overlapsOn("7", m.Range, on, start, end) {
			list = append(list, m)
		}
	}
	return list, nil
}

// Known returns known variants at 7:100114, which is a G, and at the bases after it.
func (*madeUp) Known(_ context.Context, on string, start, end int) (list []annotation.Known, _ error) {
	g, c, t := variant.RangeOf(100_114, 100_114), variant.RangeOf(100_115, 100_115), variant.RangeOf(100_116, 100_116)
	in := func(population, allele string, f float64) annotation.Frequency {
		return annotation.Frequency{Population: population, Allele: allele, Frequency: f}
	}

	for _, k := range []annotation.Known{
		{Name: "COSV1", Range: g, Alleles: "COSMIC_MUTATION", Somatic: true},
		{Name: "x", Range: g, Alleles: "G/A", Frequencies: []annotation.Frequency{in("AFR", "A", 0.3), in("EUR", "A", 0.2)}},
		{Name: "CM1", Range: g, Alleles: "HGMD_MUTATION", Phenotype: true},
		{Name: "rs1", Range: g, Alleles: "G/A/T", Synonyms: "ClinVar::RCV1,RCV2--OMIM::100.1",
			ClinicalImpact: "oncogenic", Frequencies: []annotation.Frequency{in("AF", "A", 0.01), in("AF", "T", 0.009),
				in("AFR", "A", 0.25), in("EUR", "A", 0.2), in("other", "A", 0.9)}},
		{Name: "rs2", Range: g, Alleles: "G/C", Failed: true},

		// Several files have a record of these.
		{Name: "rs3", Range: c, Alleles: "C/A/T", ClinicalSignificance: []string{"benign"},
			Frequencies: []annotation.Frequency{in("AFR", "A", 0.1)}},
		{Name: "rs3", Range: c, Strand: -1, Alleles: "G/T", Phenotype: true,
			ClinicalSignificance: []string{"benign", "pathogenic"},
			Frequencies:          []annotation.Frequency{in("AFR", "T", 0.5), in("EUR", "T", 0.4), in("SAS", "C", 0.7)}},
		{Name: "rs3", Range: c, Alleles: "C/T", MinorAllele: "T", MinorFrequency: 0.02,
			ClinicalSignificance: []string{"protective"}},
		{Name: "rs4", Range: t, Alleles: "T/A", MinorAllele: "A", MinorFrequency: 0.001, Phenotype: true,
			ClinicalSignificance: []string{"benign"}},
		{Name: "rs4", Range: t, Alleles: "T/A", MinorAllele: "T", MinorFrequency: 0.4,
			ClinicalSignificance: []string{"benign"}},
		{Name: "rs4", Range: t, Alleles: "T/A"},
		{Name: "rs5", Range: variant.RangeOf(100_118, 100_118), Alleles: "G/A", ClinicalByAllele: "A:benign",
			ClinicalSignificance: []string{"benign"}},
		{Name: "rs5", Range: variant.RangeOf(100_118, 100_119), Alleles: "GG/AG", MinorAllele: "AG", MinorFrequency: 0.1,
			ClinicalSignificance: []string{"pathogenic"}, ClinicalByAllele: "GG:pathogenic"},
	} {
		if k.Strand == 0 {
			k.Strand = 1
		}
		if overlapsOn("7", k.Range, on, start, end) {
			list = append(list, k)
		}
	}
	return list, nil
}

func (*madeUp) Bases(_ context.Context, on string, start, end int) (string, error) {
	if on == "13" {
		return "", errors.New("the bases cannot be read")
	}

	var bases []byte
	for place := start; place <= end; place++ {
		switch {
		case place < 1 || (on == "7" && place > lengthOf7):
			bases = append(bases, 'N')
		case on == "7" && place > lengthOf7-4:
			bases = append(bases, "CTAG"[lengthOf7-place])
		default:
			bases = append(bases, kilobase[(place-1)%len(kilobase)])
		}
	}
	return string(bases), nil
}
