package geneset

import (
	"fmt"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/util/words"
)

const useSameAssembly = "use the FASTA file of the annotation's assembly"

// place assigns each gene to a sequence of the FASTA file.
func (s *Set) place(annotation *gff.Annotation, names nameIndex, skipUnplaced bool) error {
	matches := make([]*Sequence, len(annotation.Sequences))
	s.matches = matches

	for i, annotated := range annotation.Sequences {
		sequence := names.match(annotated)
		if sequence == nil {
			continue
		}

		matches[i] = sequence
		sequence.annotated = append(sequence.annotated, annotated)
		if sequence.Name != annotated.Name {
			s.infer("sequences that have another name in the FASTA file", annotated.Line)
		}
	}

	var unplaced []*gff.Gene
	for _, gene := range annotation.Genes {
		sequence := matches[gene.Sequence.Index]
		if sequence == nil {
			unplaced = append(unplaced, gene)
			s.Skipped = count(s.Skipped, "genes on sequences that the FASTA file lacks", gene.Line)
			continue
		}
		sequence.Genes = append(sequence.Genes, gene)
	}

	nonePlaced := len(unplaced) == len(annotation.Genes)
	if len(unplaced) > 0 && (nonePlaced || !skipUnplaced) {
		return s.unplacedError(unplaced, len(annotation.Genes))
	}

	s.noteBareSequences()
	return nil
}

func (s *Set) unplacedError(unplaced []*gff.Gene, genes int) error {
	var wanted, present []string
	for i, gene := range unplaced {
		if i == 0 || gene.Sequence != unplaced[i-1].Sequence {
			wanted = append(wanted, withLength(gene.Sequence.Name, gene.Sequence.Length))
		}
	}
	for _, sequence := range s.Sequences {
		present = append(present, withLength(sequence.Name, sequence.Length))
	}

	alternative := "leave these genes out with --allow-missing-sequences"
	if len(unplaced) == genes {
		alternative = "give the sequences the same names in both files"
	}

	return fmt.Errorf("%s: %d of %s on %s, but %s has %s: %s, or %s", s.at(unplaced[0].Line),
		len(unplaced), words.Count(genes, "gene lies", "genes lie"), examples(wanted), s.fastaFile, examples(present),
		useSameAssembly, alternative)
}

func withLength(name string, length int) string {
	if length == 0 {
		return fmt.Sprintf("%q", name)
	}
	return fmt.Sprintf("%q (%s)", name, words.Count(length, "base"))
}

func (s *Set) noteBareSequences() {
	var bare []string
	for _, sequence := range s.Sequences {
		if len(sequence.Genes) == 0 {
			bare = append(bare, sequence.Name)
		}
	}

	if len(bare) > 0 {
		s.note("%d of %d sequences have no gene, so variants on them are intergenic: %s", len(bare), len(s.Sequences),
			examples(bare))
	}
}

// checkLength verifies that a sequence holds its genes and has the length that the annotation declares.
func (s *Set) checkLength(sequence *Sequence) error {
	var last *gff.Gene
	extent := 0
	for _, gene := range sequence.Genes {
		if int(gene.End) > extent {
			last, extent = gene, int(gene.End)
		}
	}

	overhangs := extent > sequence.Length
	if overhangs && !sequence.Circular && s.continuesAtOrigin(sequence) {
		sequence.Circular = true
		s.infer("circular sequences, because a whole protein crosses the origin", last.Line)
	}
	fits := !overhangs || (sequence.Circular && sequence.holdsGenesAsCircle())

	for _, annotated := range sequence.annotated {
		// Some programs declare the extent of the features instead of the sequence's length.
		declaresExtent := annotated.Length == extent && fits
		if annotated.Length != 0 && annotated.Length != sequence.Length && !declaresExtent {
			return fmt.Errorf("%s: %q has %s, but %q in %s has %d: %s", s.at(annotated.Line),
				annotated.Name, words.Count(annotated.Length, "base"), sequence.Name, s.fastaFile, sequence.Length,
				useSameAssembly)
		}
	}

	if !fits {
		return fmt.Errorf("%s: the gene %s ends at %d of %q, but %q in %s has %s: %s, or add "+
			"[topology=circular] to the FASTA header of a circular sequence", s.at(last.Line), last.ID.Name,
			extent, last.Sequence.Name, sequence.Name, s.fastaFile, words.Count(sequence.Length, "base"),
			useSameAssembly)
	}
	return nil
}

// holdsGenesAsCircle reports whether every gene starts on the sequence and goes round it once at most.
func (sequence *Sequence) holdsGenesAsCircle() bool {
	for _, gene := range sequence.Genes {
		if int(gene.Start) > sequence.Length || gene.Len() > sequence.Length {
			return false
		}
	}
	return true
}

// continuesAtOrigin reports whether coding sequences pass the end of a sequence, and are all whole on a circle.
func (s *Set) continuesAtOrigin(sequence *Sequence) bool {
	crossing := 0
	for t := range sequence.coding {
		for part := range genomicParts(t, t.CDS.Start, t.CDS.End) {
			if int(part.End) <= sequence.Length {
				continue
			}
			if !s.splicer.translate(sequence, t, sequence.Code).whole() {
				return false
			}
			crossing++
		}
	}
	return crossing > 0
}

// Wrap returns a segment as Ensembl stores it. One that crosses the origin of a circle ends before it starts.
func (sequence *Sequence) Wrap(segment gff.Segment) (start, end int) {
	return sequence.position(int(segment.Start)), sequence.position(int(segment.End))
}

func (sequence *Sequence) position(at int) int { return (at-1)%sequence.Length + 1 }
