package variant

import (
	"fmt"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
)

// A transcript's model can be unreliable. A result warns of it only if the fault concerns something that it reports.

// ModelUse tells what a result takes from a transcript.
type ModelUse struct {
	Numbers bool // a position in the transcript, or a name
	Coding  bool // whether it codes, as a term in an exon and the kind of a name do
	Protein bool // a position in the CDS, or a protein name
}

// MayFollowRecord reports whether a transcript's numbers may be those of an mRNA record, such as NM_000546.
func MayFollowRecord(t *annotation.Transcript) bool {
	return len(t.RNAEdits) > 0 || (len(t.ID) > 3 && t.ID[2] == '_')
}

// AddModelWarnings adds the warnings about a transcript that concern a result.
// A request avoids them by choosing another transcript with transcript_id.
func (list *Warnings) AddModelWarnings(t *annotation.Transcript, uses ModelUse) {
	if uses.Protein {
		list.addInnerStop(t)
	}

	if uses.Coding && LacksCDS(t) {
		list.Add(CDSMissing, "%s is said to code for a protein, but the annotation has no CDS for it. It was treated as "+
			"non-coding, so an effect on the protein would be missed", t.ID)
	}

	if uses.Numbers && numberingDiffers(t) {
		list.Add(refSeqMismatch, "The RefSeq record %s differs from the genome, and the annotation does not tell how to "+
			"count on it. Positions were counted on the genome's exons, and may not be those of the record", t.ID)
	}
}

// addInnerStop warns of a stop within a transcript's protein. The protein has the edits that explain a stop codon, such
// as selenocysteine.
func (list *Warnings) addInnerStop(t *annotation.Transcript) {
	stop := strings.IndexByte(strings.TrimRight(t.Protein, "*"), '*')
	if stop >= 0 && !isKnownAsBroken(t) {
		list.Add(InnerStop, "The protein of %s has a stop at residue %d of %d without any variant. Its exons, its "+
			"reading frame or its genetic code may be wrong, and then so is this consequence", t.ID, stop+1, len(t.Protein))
	}
}

func isKnownAsBroken(t *annotation.Transcript) bool {
	return strings.HasSuffix(t.Biotype, "pseudogene") || t.Biotype == "protein_coding_LoF"
}

// InnerStopIn returns the first of some residues that is an unexplained stop within a protein, or 0. That is often a
// selenocysteine, so to call its change a lost stop would be false.
func InnerStopIn(t *annotation.Transcript, residues effect.Range) int {
	protein := strings.TrimRight(t.Protein, "*")
	from, to := max(residues.Start, 1)-1, min(residues.End, len(protein))
	if from >= to {
		return 0
	}

	stop := strings.IndexByte(protein[from:to], '*')
	if stop < 0 || isKnownAsBroken(t) {
		return 0
	}
	return from + stop + 1
}

// RejectAtInnerStop rejects a variant that changes such a stop.
func (v *Variant) RejectAtInnerStop(t *annotation.Transcript, residues effect.Range) {
	codon := InnerStopIn(t, residues)
	if codon == 0 {
		return
	}

	v.Reject(InnerStop, fmt.Sprintf("The variant changes codon %d of %s, which reads as a stop although the protein "+
		"goes on", codon, t.ID), "If it is a selenocysteine, load the genome with --proteins. Otherwise correct "+
		"the annotation, or choose another transcript with transcript_id")
}

// LacksCDS reports whether a transcript should have a CDS and has none.
func LacksCDS(t *annotation.Transcript) bool {
	if t.CodingStart > 0 {
		return false
	}

	switch t.Biotype {
	case "protein_coding", "nonsense_mediated_decay", "non_stop_decay":
		return true
	}

	_, marked := t.Attribute("_missing_cds")
	return marked
}

// numberingDiffers reports whether a RefSeq record may have other c. or n. numbers than its model.
func numberingDiffers(t *annotation.Transcript) bool {
	if !MayFollowRecord(t) {
		return false
	}

	// A curated record has its start codon, also in data that was loaded without the attribute.
	lostStart := t.StartNotFound && t.Source == "BestRefSeq"

	_, marked := t.Attribute("_refseq_numbering")
	return marked || lostStart
}

// WarnOfGap warns if an allele lies where a transcript has more or fewer bases than the genome.
func (v *Variant) WarnOfGap(t *annotation.Transcript, allele *effect.Variant, genome effect.Bases) {
	if len(t.RNAEdits) > 0 && t.MeetsGap(allele, genome) {
		v.Warn(refSeqMismatch, "The variant lies where %s has more or fewer bases than the genome. Its consequence and "+
			"its names on that transcript are uncertain", t.ID)
	}
}

// WarnOfDonors warns, once for a variant, if an allele leaves two copies of one of a transcript's splice donors.
func (v *Variant) WarnOfDonors(t *annotation.Transcript, a *Allele, genome effect.Bases) {
	isIndel := a.Kind == effect.Small && len(a.Ref) != len(a.Alt)
	mayCopy := a.Kind == effect.TandemDuplication || (isIndel && t.SpellingMatters(a.Reach(genome)))
	if !mayCopy || v.Warnings.Has(twoDonors) {
		return
	}

	if place, ok := t.DoubledDonor(&a.Variant, genome); ok {
		v.Warn(twoDonors, "The variant leaves two copies of the splice donor at %s:%d, and the sequence does not tell "+
			"which is used. On transcripts with that donor, such as %s, the impact may be higher or lower, and no protein "+
			"change is named", v.Sequence, place, t.ID)
	}
}
