package annotate

import (
	"context"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/ensembl/vep/internal/result"
	"mirrornet/pkg/ensembl/vep/internal/variant"
	"mirrornet/pkg/genomedb/annotation/database"
)

// omittedNear returns the transcripts within reach of a variant that cannot be modelled, and maybe more.
func (an *Annotator) omittedNear(ctx context.Context, v *variant.Variant, reach int) ([]*database.Omitted, error) {
	low, high := v.Span()
	low, high = max(low-reach, 1), high+reach

	if an.hasNeighbours(v.On.Name, low, high) {
		return an.neighbours.omitted, nil
	}
	return an.Data.Omitted(ctx, v.On.Name, low, high)
}

// warnOfTranscripts warns of the unreliable transcripts that a variant's consequences use.
func (an *Annotator) warnOfTranscripts(v *variant.Variant, all []*result.Consequence) {
	for _, c := range all {
		on := &c.OnTranscript
		if c.Transcript == nil || on.Distance > 0 {
			continue
		}

		inExon, inIntron := on.Exons.Of > 0, on.Introns.Of > 0
		named := an.Options.HGVS && !c.Allele.IsStructural() && (inExon || inIntron)
		if !inExon && !(named && variant.MayFollowRecord(c.Transcript)) {
			continue
		}

		v.Warnings.AddModelWarnings(c.Transcript, variant.ModelUse{
			Numbers: named || on.CDNA != effect.Range{},
			Coding:  inExon,
			Protein: on.CDS != effect.Range{},
		})
		v.WarnOfGap(c.Transcript, &c.Allele.Variant, an.Genome)
	}
}
