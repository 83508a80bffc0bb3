package plugin

import "mirrornet/pkg/genome/bio/effect"

// The limits of VEP's NMD plugin, which describes them as 100 and 50 bases.
const (
	lastEarlyBase    = 101 // in the coding sequence
	junctionDistance = 51  // from the last base of the last exon but one
)

var truncating = effect.SetOf(effect.StopGained, effect.Frameshift, effect.SpliceDonor, effect.SpliceAcceptor)

// EscapesNMD reports whether a truncating allele lies where nonsense-mediated decay spares the transcript: near the
// start codon, in the last exon, or just before the last intron. cds is the allele's place in the coding sequence.
func EscapesNMD(t *effect.Transcript, terms effect.Terms, allele, cds effect.Range) bool {
	if terms&truncating == 0 || cds.Start == 0 || cds.End == 0 {
		return false
	}

	within := func(start, end int) bool { return allele.End >= start && allele.End <= end }
	last := t.Exons[len(t.Exons)-1]
	if cds.End <= lastEarlyBase || len(t.Exons) == 1 || within(last.Start, last.End) {
		return true
	}

	before := t.Exons[len(t.Exons)-2]
	if t.Strand < 0 {
		return within(before.Start, before.Start+junctionDistance)
	}
	return within(before.End-junctionDistance, before.End)
}
