package geneset

import (
	"slices"

	"mirrornet/pkg/genome/format/gff"
)

// addStopCodons extends coding sequences by the stop codon that follows them, if the file leaves out most stop codons.
// It returns the transcripts that still have none.
func (s *Set) addStopCodons(withoutStop []located) []located {
	if 2*len(withoutStop) <= s.Proteins {
		return withoutStop
	}

	var rest []located
	extended := map[*gff.Transcript]*gff.Transcript{}
	for _, t := range withoutStop {
		longer := withNextCodon(t)
		if longer != nil && s.splicer.translate(t.sequence, longer, t.sequence.Code).hasStop {
			extended[t.Transcript] = longer
		} else {
			rest = append(rest, t)
		}
	}
	if 2*len(extended) <= s.Proteins {
		return withoutStop
	}

	for t, longer := range extended {
		*t = *longer
		s.infer("stop codons right after a CDS", t.Line)
	}
	for _, gene := range s.Genes {
		for _, t := range gene.Transcripts {
			gene.Start, gene.End = min(gene.Start, t.Start), max(gene.End, t.End)
		}
	}
	return rest
}

// withNextCodon returns a copy of a transcript with one more codon. It returns nil if the last codon is partial, or
// the sequence ends.
func withNextCodon(t located) *gff.Transcript {
	cds := *t.CDS
	if (t.InRecord(cds.End)-t.InRecord(cds.Start)+1+MissingBases(&cds))%3 != 0 {
		return nil
	}
	cds.End += 3

	longer := *t.Transcript
	longer.CDS = &cds
	longer.Exons = slices.Clone(t.Exons)

	last := &longer.Exons[len(longer.Exons)-1]
	beyond := uint32(max(cds.End-splicedLength(t.Transcript), 0))
	switch {
	case last.Strand > 0 && int(last.End+beyond) <= t.sequence.Length:
		last.End += beyond
	case last.Strand < 0 && last.Start > beyond:
		last.Start -= beyond
	default:
		return nil
	}

	longer.Start, longer.End = min(longer.Start, last.Start), max(longer.End, last.End)
	return &longer
}

// lacksCodonBefore reports whether the CDS begins too close to the start of its transcript for another codon.
func lacksCodonBefore(t *gff.Transcript) bool { return t.CDS.Start <= 3 }

// tagIncomplete marks coding sequences that reach an end of their transcript without a start or stop codon. Organelles
// are exempt, because polyadenylation and RNA editing complete their codons.
func (s *Set) tagIncomplete(withoutStart, withoutStop []located) {
	for _, t := range withoutStart {
		if t.sequence.organelle == nucleus && lacksCodonBefore(t.Transcript) {
			addTag(t.Transcript, startNotFound)
			s.infer("tags cds_start_NF for a CDS without a start codon", t.Line)
		}
	}

	for _, t := range withoutStop {
		if t.sequence.organelle == nucleus && splicedLength(t.Transcript)-t.CDS.End < 3 {
			addTag(t.Transcript, endNotFound)
			s.infer("tags cds_end_NF for a CDS without a stop codon", t.Line)
		}
	}
}
