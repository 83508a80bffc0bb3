package annotate

import (
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// References returns given_ref and used_ref: the reference allele of the input, and the transcript's own. As in VEP,
// all transcripts of a cache with corrected RefSeq sequences have them. Other transcripts have them where an RNA edit
// makes them differ. Otherwise both are empty.
func (an *Annotator) References(v *variant.Variant, c *result.Consequence) (given, used string) {
	t := c.Transcript
	always := an.Data.Collection != annotation.Ensembl && an.Data.Cache != nil && an.Data.Cache.Info().Corrected
	if c.Allele.IsStructural() || (!always && len(t.RNAEdits) == 0) {
		return "", ""
	}

	// Like variant_allele, used_ref follows a shift only in the CDS.
	at := &c.Moved
	if at.Moved != 0 && c.OnTranscript.CDS == (effect.Range{}) {
		at = &c.Allele.Variant
	}

	used, ok := t.OwnReference(at.Range)
	if !ok {
		used = an.exonicReference(c, at)
	}
	if !always && used == at.Ref {
		return "", ""
	}

	if used == at.Alt && at.Ref != at.Alt {
		used = c.Allele.Alt // an aligned indel can be rotated or padded
	}
	return variant.OrDash(variant.Forward(c.Allele.Ref, v.Strand)), variant.OrDash(variant.Forward(used, v.Strand))
}

// exonicReference returns the genome's bases for an allele in an exon whose sequence is not stored. For other alleles,
// and for unknown bases, it returns the given reference allele.
func (an *Annotator) exonicReference(c *result.Consequence, at *effect.Variant) string {
	cdna := c.OnTranscript.CDNA
	if cdna.Start == 0 || cdna.End-cdna.Start != at.End-at.Start {
		return at.Ref
	}

	var bases strings.Builder
	for place := at.Start; place <= at.End; place++ {
		bases.WriteByte(an.Genome.Base(place))
	}
	if !variant.IsACGT(bases.String()) {
		return at.Ref
	}
	return bases.String()
}

// RefSeqOffset returns the number of bases that a RefSeq mRNA has more than the genome, up to the allele.
func (an *Annotator) RefSeqOffset(c *result.Consequence) int {
	t := c.Transcript
	editedMRNA := len(t.RNAEdits) > 0 && (strings.HasPrefix(t.ID, "NM_") || strings.HasPrefix(t.ID, "XM_"))
	if !an.Options.HGVS || !editedMRNA {
		return 0
	}
	return t.EditOffset(c.OnTranscript.CDNA.Start)
}
