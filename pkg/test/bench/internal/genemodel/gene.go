// Package genemodel draws human-like genes and variants for benchmarks, and writes them as GFF3, FASTA and VCF.
// The same seed gives the same data.
package genemodel

import (
	"iter"
	"slices"
)

// Coding is the biotype of genes and transcripts that encode a protein.
const Coding = "protein_coding"

// Span is a 0-based, half-open interval.
type Span struct{ From, To int }

// Len returns the number of bases. It is 0 or less for an empty span.
func (s Span) Len() int { return s.To - s.From }

// Overlaps reports whether two spans share a base.
func (s Span) Overlaps(other Span) bool { return s.From < other.To && other.From < s.To }

// Gene is a gene with its transcripts. The first transcript has all exons.
type Gene struct {
	Span
	ID, Symbol, Biotype string
	Strand              int
	Transcripts         []Transcript
}

// Place moves a new gene to a position of its chromosome.
func (g *Gene) Place(at int) {
	length := g.Len()
	move := func(s Span) Span {
		if g.Strand < 0 {
			s = Span{length - s.To, length - s.From}
		}
		return Span{at + s.From, at + s.To}
	}

	g.Span = Span{at, at + length}
	for i := range g.Transcripts {
		t := &g.Transcripts[i]
		t.Exons = slices.Clone(t.Exons) // isoforms may share them
		for j, e := range t.Exons {
			t.Exons[j] = move(e)
		}
		if t.Codes() {
			t.CDS = move(t.CDS)
		}
	}
}

// Transcript is an isoform of a gene.
type Transcript struct {
	ID, ProteinID string
	Biotype       string
	Exons         []Span // from 5' to 3'
	CDS           Span   // from the start codon to the stop codon, with introns; zero without a protein
}

// Codes reports whether the transcript has a protein.
func (t *Transcript) Codes() bool { return t.CDS != Span{} }

// Span returns the transcript's extent on the chromosome.
func (t *Transcript) Span() Span {
	first, last := t.Exons[0], t.Exons[len(t.Exons)-1]
	return Span{min(first.From, last.From), max(first.To, last.To)}
}

// Exon is an exon with its parts in one transcript. All parts are empty in a non-coding transcript.
type Exon struct {
	Span
	UTR5, CDS, UTR3 Span
	// CodedBefore counts the coding bases of earlier exons.
	CodedBefore int
}

// ExonKey identifies an exon within its gene. As in Ensembl, transcripts share an exon only if its phases agree.
type ExonKey struct {
	Span
	Phase, EndPhase int // -1 at an end outside the CDS
}

// Key returns the exon's span and phases.
func (e Exon) Key() ExonKey {
	key := ExonKey{e.Span, -1, -1}
	if e.CDS.Len() <= 0 {
		return key
	}

	if e.UTR5.Len() <= 0 {
		key.Phase = e.CodedBefore % 3
	}
	if e.UTR3.Len() <= 0 {
		key.EndPhase = (e.CodedBefore + e.CDS.Len()) % 3
	}
	return key
}

// Place is a base of a transcript.
type Place struct {
	Exon         int // an index of Exons
	Offset, CDNA int // 1-based, in the exon and in the spliced transcript
}

// CodingEnds returns the first and last coding base of a placed transcript.
func (t *Transcript) CodingEnds(strand int) (first, last Place) {
	spliced := 0
	for i, e := range t.Parts(strand) {
		skipped := max(e.UTR5.Len(), 0)
		if e.CDS.Len() > 0 {
			if e.CodedBefore == 0 {
				first = Place{i, skipped + 1, spliced + skipped + 1}
			}
			last = Place{i, skipped + e.CDS.Len(), spliced + skipped + e.CDS.Len()}
		}
		spliced += e.Len()
	}
	return first, last
}

// Parts yields the exons of a placed transcript with their index, from 5' to 3'.
func (t *Transcript) Parts(strand int) iter.Seq2[int, Exon] {
	return func(yield func(int, Exon) bool) {
		coded := 0
		for i, s := range t.Exons {
			e := Exon{Span: s, CodedBefore: coded}
			if t.Codes() {
				e.UTR5 = Span{s.From, min(s.To, t.CDS.From)}
				e.CDS = Span{max(s.From, t.CDS.From), min(s.To, t.CDS.To)}
				e.UTR3 = Span{max(s.From, t.CDS.To), s.To}
			}
			if strand < 0 {
				e.UTR5, e.UTR3 = e.UTR3, e.UTR5
			}

			if !yield(i, e) {
				return
			}
			coded += max(e.CDS.Len(), 0)
		}
	}
}
