package effect

// Transcript describes a transcript. Pass it to [Prepare] to make predictions.
type Transcript struct {
	ID      string
	Version int // 0 if there is no version or ID includes it
	Biotype string
	Strand  int // 1 or -1

	// Exons are in transcript order, from 5' to 3'.
	Exons []Range

	// Spliced is the cDNA sequence with RNA edits applied. Unknown bases are N. It may be empty for a non-coding
	// transcript.
	Spliced string
	// RNAEdits lists the differences between Spliced and the genome (attribute _rna_edit). Positions refer to the
	// unedited cDNA.
	RNAEdits []Edit

	// CodingStart and CodingEnd delimit the CDS in Spliced, including the stop codon. Both are 0 for a non-coding
	// transcript.
	CodingStart, CodingEnd int
	// StartPhase is the number of bases missing from the first codon. It is the phase of the first coding exon, or 0 if
	// that phase is -1.
	StartPhase int
	// StartNotFound and EndNotFound mark a CDS that is incomplete at its 5' or 3' end (attributes cds_start_NF and
	// cds_end_NF).
	StartNotFound, EndNotFound bool
	GeneticCode                int // NCBI translation table; 0 means the standard code

	ProteinID      string
	ProteinVersion int
	// Protein is the protein sequence with edits applied and without the final stop. If it is empty, the CDS is
	// translated.
	Protein string
	// ProteinEdits lists residues that differ from the translation, such as selenocysteine. Positions refer to the
	// protein.
	ProteinEdits []Edit

	// MatureMiRNA lists the intervals of Spliced that form the mature miRNA (attribute miRNA).
	MatureMiRNA []Range
}

// Range is an inclusive interval. An insertion has Start = End + 1. The zero Range means no position.
type Range struct{ Start, End int }

// Edit replaces the part from Start to End of a sequence. An insertion has
// Start = End + 1, a deletion an empty Seq.
type Edit struct {
	Range
	Seq string
}

// Bases provides the forward strand of the genome. [Variant.Shift] reads to the end of the repeat around a variant.
type Bases interface {
	// Base returns A, C, G or T. It returns N if the base is unknown or outside the sequence.
	Base(place int) byte
}

// Stretch implements [Bases] for a sequence that begins at position Start.
type Stretch struct {
	Start int
	Seq   string // in upper case
}

func (s Stretch) Base(place int) byte {
	if i := place - s.Start; i >= 0 && i < len(s.Seq) {
		return s.Seq[i]
	}
	return 'N'
}
