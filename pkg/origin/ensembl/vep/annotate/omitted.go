package annotate

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/variant"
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

// spliceSite is the number of an intron's bases at either end that count with the exon.
const spliceSite = 2

// checkModels rejects a variant whose consequences would be false because of a faulty transcript. all must be
// unfiltered.
func (an *Annotator) checkModels(ctx context.Context, v *variant.Variant, all []*result.Consequence) error {
	for _, c := range all {
		if c.Transcript == nil || c.Allele.IsStructural() {
			continue
		}

		switch on := &c.OnTranscript; {
		case on.Protein.End > 0:
			v.RejectAtInnerStop(c.Transcript, on.Protein)
		case on.Exons.Of > 0 && variant.LacksCDS(c.Transcript):
			rejectWithoutCDS(v, c.Transcript, all)
		}
	}

	reach := max(an.Filter.Upstream, an.Filter.Downstream)
	omitted, err := an.omittedNear(ctx, v, reach)
	if len(omitted) == 0 || err != nil {
		return err
	}
	an.Filter.WarnOfOmitted(v, omitted, reach)

	low, high := v.Span()
	isInOther := slices.ContainsFunc(all, func(c *result.Consequence) bool {
		return c.Transcript != nil && c.OnTranscript.Distance == 0
	})
	isNearOther := slices.ContainsFunc(all, func(c *result.Consequence) bool { return c.Transcript != nil })

	// A large variant keeps what it does to other genes.
	if v.Structural && isInOther {
		return nil
	}

	for _, t := range omitted {
		isWanted := an.Filter.Transcript == "" || an.Filter.Transcript == t.ID
		if !isWanted || !t.Overlaps(low, high) {
			continue
		}

		// Between the exons of a trans-spliced gene lie whole other genes, whose results are right.
		if !isNearOther || t.MayHaveExon(low-spliceSite, high+spliceSite) {
			v.Reject(variant.TranscriptOmitted, t.Error(), "The variant lies in it. Correct the annotation, or "+
				"choose another transcript with transcript_id")
			return nil
		}
	}
	return nil
}

// rejectWithoutCDS rejects a variant in an exon of a coding transcript that has no CDS, because it would be called
// non-coding. If a transcript of any gene has a CDS and contains the variant, that one tells the effect.
func rejectWithoutCDS(v *variant.Variant, t *annotation.Transcript, all []*result.Consequence) {
	tellsEffect := func(c *result.Consequence) bool {
		other := c.Transcript
		return other != nil && other.CodingStart > 0 && c.OnTranscript.Distance == 0
	}
	if slices.ContainsFunc(all, tellsEffect) {
		return
	}

	v.Reject(variant.CDSMissing, "The variant lies in an exon of "+t.ID+", which is said to code for a protein, but has "+
		"no CDS", "Load an annotation with its CDS rows, or choose another transcript with transcript_id")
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
