package oracle

// exemption is a reason why a result may differ from the plain truth: its name, a colon and the reason. The report
// counts each use.
type exemption string

// In these cases the sequence does not decide. A result must fit one reading as a whole.
const (
	repeatInDoubt  exemption = "place in a repeat: the allele fits several places, whose terms differ"
	borderInDoubt  exemption = "place of a border: the new bases of an indel may lie on either side of an exon's end"
	slipInDoubt    exemption = "place of a slip: an indel replaces the bases at which the ribosome slips"
	flankInDoubt   exemption = "bases beside the transcript: after an indel they may complete its start or stop codon"
	startInDoubt   exemption = "place of the start: an indel covers it and leaves a start codon that may be another"
	recodedInDoubt exemption = "place of a recoded stop: an indel covers it and leaves a codon that may be another"
)

// In these cases the protein is unknown, in part or as a whole.
const (
	lostSite     exemption = "lost splice site: only what the exonic bases prove is required"
	replacedSite exemption = "replaced splice site: an indel covers it and is reported so, although its two bases recur"
	lostFrame    exemption = "lost start: nothing is translated, and VEP adds the terms of the old frame"
	openEnd      exemption = "indel over an incomplete end: the number of coding bases that it changes is unknown"
	unseenChange exemption = "indel at an incomplete end: no known residue changes"
	replacedStop exemption = "replaced stop: an indel covers the stop codon, so the new stop may be the old or another"
)

// These are conventions of VEP.
const (
	ablation        exemption = "ablation: transcript_ablation stands for all terms of a deleted transcript"
	graverTerm      exemption = "graver term: VEP leaves out a milder term of the same allele"
	coveredCodon    exemption = "covered codon: VEP calls a codon retained or synonymous if the record only covers it"
	otherStart      exemption = "other start: VEP calls a start codon synonymous if it becomes another than ATG"
	termByLength    exemption = "term by length: VEP names an indel by its length, also if it makes or covers a stop"
	stopAfterShift  exemption = "stop after a shift: VEP has stop_gained only if the record's own codons hold the stop"
	shiftAtStop     exemption = "shift at the stop: a frameshift that loses the stop may have either term alone"
	replacedResidue exemption = "replaced residues: an in-frame indel that changes one is protein_altering_variant"
	codonsAsWritten exemption = "codons as written: VEP says protein_altering_variant for a padded indel or a delins"
	stopsOf115      exemption = "stops of release 115: an indel in or before the stop codon has that release's terms"
)

// These concern protein names.
const (
	nameAtLostSite exemption = "name at a lost splice site: it describes the exonic bases, joined as before"
	nameOverEnd    exemption = "no name over a transcript's end: the allele has no c. name to derive it from"
)
