package vep

import (
	"strings"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/genomedb/annotation"
)

// references returns given_ref and used_ref: the reference allele of the input, and the transcript's own. As in VEP,
// all transcripts of a cache with corrected RefSeq sequences have them. Other transcripts have them where an RNA edit
// makes them differ. Otherwise both are empty.
func (an *annotator) references(v *variant, c *consequence) (given, used string) {
	t := c.transcript
	always := an.collection != annotation.Ensembl && an.cache != nil && an.cache.Info().Corrected
	if c.allele.isStructural() || (!always && len(t.RNAEdits) == 0) {
		return "", ""
	}

	// Like variant_allele, used_ref follows a shift only in the CDS.
	at := &c.moved
	if at.Moved != 0 && c.onTranscript.CDS == (effect.Range{}) {
		at = &c.allele.Variant
	}

	used, ok := t.OwnReference(at.Range)
	if !ok {
		used = an.exonicReference(c, at)
	}
	if !always && used == at.Ref {
		return "", ""
	}

	if used == at.Alt && at.Ref != at.Alt {
		used = c.allele.Alt // an aligned indel can be rotated or padded
	}
	return orDash(forward(c.allele.Ref, v.strand)), orDash(forward(used, v.strand))
}

// exonicReference returns the genome's bases for an allele in an exon whose sequence is not stored. For other alleles,
// and for unknown bases, it returns the given reference allele.
func (an *annotator) exonicReference(c *consequence, at *effect.Variant) string {
	cdna := c.onTranscript.CDNA
	if cdna.Start == 0 || cdna.End-cdna.Start != at.End-at.Start {
		return at.Ref
	}

	var bases strings.Builder
	for place := at.Start; place <= at.End; place++ {
		bases.WriteByte(an.genome.Base(place))
	}
	if !isACGT(bases.String()) {
		return at.Ref
	}
	return bases.String()
}

// refseqOffset returns the number of bases that a RefSeq mRNA has more than the genome, up to the allele.
func (an *annotator) refseqOffset(c *consequence) int {
	t := c.transcript
	editedMRNA := len(t.RNAEdits) > 0 && (strings.HasPrefix(t.ID, "NM_") || strings.HasPrefix(t.ID, "XM_"))
	if !an.hgvs || !editedMRNA {
		return 0
	}
	return t.EditOffset(c.onTranscript.CDNA.Start)
}

// appendOwnBases appends given_ref, used_ref and refseq_offset.
func (w *jsonWriter) appendOwnBases(f fields, v *variant, c *consequence) fields {
	given, used := w.annotator.references(v, c)
	f.text(`,"given_ref":`, given)
	f.text(`,"used_ref":`, used)
	if !c.allele.isStructural() {
		f.int(`,"refseq_offset":`, w.annotator.refseqOffset(c))
	}
	return f
}
