package annotate

import (
	"cmp"
	"context"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// This file annotates the mates of breakends. They are the only alleles that lie away from their variant.

// findMates resolves the sequence names of a breakpoint's mates.
func (an *Annotator) findMates(ctx context.Context, v *variant.Variant) error {
	unknown := ""
	for _, a := range v.Each {
		if a.Mate == "" {
			continue
		}

		if ctx.Err() != nil {
			return context.Cause(ctx)
		}

		on, err := an.Data.Assembly.Find(ctx, a.Mate, nil)
		switch {
		case err != nil:
			return err
		case on == nil:
			unknown = a.Mate
		default:
			a.MateOn = on.Name
		}
	}

	if unknown != "" {
		v.Warn(variant.OutsideSequence, "A mate lies on '%.40s', which %s does not have. Nothing is annotated there", unknown,
			an.Data.Version)
	}
	return nil
}

// onMates returns the consequences of v's mates for the transcripts near them. A mate truncates the transcript that
// contains it.
func (an *Annotator) onMates(ctx context.Context, v *variant.Variant, genome *source.Window) (
	all []*result.Consequence, err error) {
	for _, a := range v.Each {
		if a.MateOn == "" {
			continue
		}

		reach := max(an.Filter.Upstream, an.Filter.Downstream, source.DefaultDistance)
		transcripts, err := an.Data.Source.Transcripts(ctx, a.MateOn, max(a.Break.Start-reach, 1), a.Break.End+reach)
		if err != nil {
			return nil, err
		}

		if err := cmp.Or(ctx.Err(), an.Size.Add(v, len(transcripts)*(result.ConsequenceSize+len(a.Text)))); err != nil {
			return nil, err
		}

		for _, t := range transcripts {
			if !an.Filter.Wants(t) {
				continue
			}

			switch {
			case a.OnOtherSequence(v):
				if withinDistance(a.Break, t.Range) {
					terms := truncated(a, t.Range)
					all = append(all, &result.Consequence{Allele: a, Transcript: t, Terms: terms, Moved: a.Variant})
				}
			case an.Filter.Near(t, a.Break):
				c := new(result.Consequence)
				an.OnTranscript(c, t, a, genome)
				all = append(all, c)
			}
		}
	}
	return all, nil
}

// regulationOfMates returns the regulatory and motif consequences of the paired breakends. A feature that contains one
// breakend of a pair is reported for the other too, if that is near.
func (an *Annotator) regulationOfMates(ctx context.Context, v *variant.Variant) (onFeatures,
	onMotifs []*result.Consequence,
	err error) {
	own := v.Each[0]
	type entry struct {
		id      string
		feature effect.Range
		allele  *variant.Allele
	}
	listed := map[entry]bool{}

	for _, at := range v.Each {
		sequence, partners := at.MateOn, []*variant.Allele{own, at}
		if at == own {
			sequence, partners = v.On.Name, v.Each
		}
		if sequence == "" {
			continue
		}

		// add lists a feature for each partner that it has no entry for yet.
		add := func(list []*result.Consequence, c result.Consequence, id string, f effect.Range,
			touched effect.Term) []*result.Consequence {
			for _, a := range partners {
				terms := breakendTerms(v, a, sequence, f, touched)
				if terms != 0 && !listed[entry{id, f, a}] {
					listed[entry{id, f, a}] = true
					one := c
					one.Allele = a
					one.Terms = terms
					one.Moved = a.Variant
					list = append(list, &one)
				}
			}
			return list
		}

		features, err := an.Data.Source.Regulatory(ctx, sequence, at.Break.Start, at.Break.End)
		if err != nil {
			return nil, nil, err
		}
		motifs, err := an.Data.Source.Motifs(ctx, sequence, at.Break.Start, at.Break.End)
		if err != nil {
			return nil, nil, err
		}

		size := (len(features) + len(motifs)) * len(partners) * (result.ConsequenceSize + len(at.Text))
		if err := cmp.Or(ctx.Err(), an.Size.Add(v, size)); err != nil {
			return nil, nil, err
		}

		for _, f := range features {
			onFeatures = add(onFeatures, result.Consequence{Regulatory: f}, f.ID, f.Range, effect.RegulatoryRegion)
		}
		for _, m := range motifs {
			onMotifs = add(onMotifs, result.Consequence{Motif: m}, m.ID, m.Range, effect.TFBindingSite)
		}
	}
	return onFeatures, onMotifs, nil
}

// breakendTerms returns the terms of a paired breakend for a feature on a sequence. The term is touched if the variant
// itself overlaps the feature; otherwise see truncated. The set is empty beyond the default distance.
func breakendTerms(v *variant.Variant, a *variant.Allele, sequence string, f effect.Range,
	touched effect.Term) effect.Terms {
	on := v.On.Name
	if a.Mate != "" {
		on = a.MateOn
	}

	switch {
	case !a.IsPaired() || on != sequence || !withinDistance(a.Break, f):
		return 0
	case sequence == v.On.Name && touches(a, f):
		return effect.SetOf(touched)
	}
	return truncated(a, f)
}

// withinDistance reports whether at is within the default distance of a feature.
func withinDistance(at, f effect.Range) bool {
	return at.End >= f.Start-source.DefaultDistance && at.Start <= f.End+source.DefaultDistance
}

// truncated returns the terms of a mate for a feature. VEP reports a mate outside the feature as intergenic.
func truncated(a *variant.Allele, f effect.Range) effect.Terms {
	if a.Break.End >= f.Start && a.Break.Start <= f.End {
		return effect.SetOf(effect.FeatureTruncation)
	}
	return effect.SetOf(effect.Intergenic)
}
