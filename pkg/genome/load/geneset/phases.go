package geneset

import (
	"slices"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/format/gff"
)

// correctPhases gives the phase 0 to coding sequences that run from a start codon to a stop codon without their phase.
// BioPerl's converter of GenBank files writes 1 in every row.
//
// A true fragment can look whole by chance. So one without inner stops keeps its phase, unless most phases are wrong.
func (s *Set) correctPhases(codeOf func(*Sequence) *bio.CodonTable) {
	var whole []located
	phased := 0

	for sequence, t := range s.coding {
		if t.CDS.Phase == 0 {
			continue
		}
		phased++

		p := s.splicer.translate(sequence, inPhaseZero(t), codeOf(sequence))
		if len(p.bases)%3 == 0 && p.whole() {
			whole = append(whole, located{sequence, t})
		}
	}

	mostAreWrong := len(whole) > 1 && 2*len(whole) > phased
	for _, t := range whole {
		asWritten := s.splicer.translate(t.sequence, t.Transcript, codeOf(t.sequence))
		if !mostAreWrong && countStops(asWritten.residues) == 0 {
			continue
		}

		t.CDS.Phase = 0
		t.Tags = slices.DeleteFunc(slices.Clone(t.Tags), func(tag string) bool { return tag == startNotFound })
		s.infer("phases of 0 for CDSs that have another, but run from a start codon to a stop codon", t.Line)
	}
}

// inPhaseZero returns a copy of a transcript whose CDS begins with a whole codon.
func inPhaseZero(t *gff.Transcript) *gff.Transcript {
	cds := *t.CDS
	cds.Phase = 0

	copied := *t
	copied.CDS = &cds
	return &copied
}
