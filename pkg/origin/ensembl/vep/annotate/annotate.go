// Package annotate is the second stage of /vep. An [Annotator] predicts the consequences of a variant, picks among
// them, and adds known variants and scores.
package annotate

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"sync/atomic"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// Annotator predicts the consequences of variants. It reuses its buffers for each variant.
type Annotator struct {
	Data    *source.Data
	Filter  source.Filter
	Options Options
	Plugins Plugins // see SetPlugins
	Genome  *source.Window

	Result    result.Result
	predicted []result.Consequence // storage for listed
	listed    []*result.Consequence
	Size      result.Size
	annotated int // counts the variants
	termSets  map[effect.Terms]*result.TermSet
	accession string // see findAccession

	known []result.Colocated // storage for Result.Known
	keys  []string           // see frequencyKeys

	scoreStates []scoreState // one for each of Plugins.Scores

	neighbours neighbours
	nearby     []*annotation.Transcript // the neighbours of the current variant
}

// Annotate returns the consequences of a variant that the options select, and describes the variant in an.result.
// Both are valid until the next call. If the data cannot tell the consequences, it sets v.Misfit.
func (an *Annotator) Annotate(ctx context.Context, v *variant.Variant) ([]*result.Consequence, error) {
	an.annotated++
	if err := result.Interrupted(ctx, an.annotated); err != nil {
		return nil, err
	}

	before := an.Size.Total
	an.Genome.Reset(ctx, an.Data.Source, v.On.Name)
	all, err := an.consequences(ctx, v, an.Genome)
	if err != nil {
		return nil, err
	}

	if err := an.checkModels(ctx, v, all); err != nil {
		return nil, err
	}
	if v.Misfit != "" {
		all = nil
	}

	var canonical, serious []*result.Consequence
	if an.Options.OneRow {
		canonical, serious = inCanonical(all), seriousInGenes(all)
		warnOfOtherAlleles(v, all)
	}

	predicted := len(all)
	chosen := choose(an.Options.filter(all), &an.Options, v.Structural && len(v.Alts) < 2)
	if len(chosen) < predicted { // the others take no room in the response
		an.Size.Total = before + (an.Size.Total-before)/predicted*len(chosen)
	}

	if an.Options.OneRow {
		for _, c := range chosen {
			c.InCanonical, c.OtherGenes = canonicalTerms(c, canonical), otherGenes(c, serious)
		}
	}
	return chosen, an.describeVariant(ctx, v, chosen, &an.Result)
}

// IsOversized reports whether a long result has grown the buffers.
func (an *Annotator) IsOversized() bool {
	return len(an.predicted)*result.ConsequenceSize > result.LongResult
}

// consequences returns a variant's consequences for transcripts, regulatory features and motifs, in that order. Each
// group is sorted by ID. The result is valid until the next call.
func (an *Annotator) consequences(ctx context.Context, v *variant.Variant, genome *source.Window) (
	all []*result.Consequence, err error) {
	low, high := v.Span()
	transcripts, err := an.candidates(ctx, v, low, high)
	if err != nil {
		return nil, err
	}
	if err := an.Size.AddTranscripts(v, transcripts); err != nil {
		return nil, err
	}

	touched := make([]bool, len(v.Each))
	if n := max(len(transcripts), 1) * len(v.Each); n > len(an.predicted) {
		an.predicted = make([]result.Consequence, n)
	}
	free, unfiltered := an.predicted, an.Filter.Transcript == "" && !an.Filter.Basic && !an.Filter.Primary
	all = an.listed[:0]
	defer func() { an.listed = all }()
	for _, t := range transcripts {
		for i, a := range v.Each {
			if i&(result.CheckedRounds-1) == 1 && ctx.Err() != nil { // a variant with one allele takes little time
				return nil, context.Cause(ctx)
			}
			wanted := (unfiltered && !t.Uncurated) || an.Filter.Wants(t)
			if wanted && a.Mate == "" && an.Filter.Near(t, a.Range) {
				touched[i] = true
				an.OnTranscript(&free[0], t, a, genome)
				if !isSubstitution(a) {
					v.WarnOfDonors(t, a, genome) // before pick and coding_only, which rely on the terms in doubt
				}
				all = append(all, &free[0])
				free = free[1:]
			}
		}
	}
	others, err := an.onMates(ctx, v, genome)
	if err != nil {
		return nil, err
	}
	all = append(all, others...)
	if an.Filter.Transcript != "" && len(all) == 0 {
		return nil, nil
	}
	if len(v.Each) > 1 || !an.sortsTranscripts() {
		order(all, func(c *result.Consequence) string { return c.Transcript.ID })
	}
	rest, err := an.regulation(ctx, v, low, high, genome)
	if err != nil {
		return nil, err
	}
	all = append(all, rest...)
	any := slices.Contains(touched, true) || len(others) > 0
	for i, a := range v.Each {
		if !touched[i] && (!a.IsPaired() || !any) {
			free[0] = result.Consequence{Allele: a, Terms: effect.SetOf(effect.Intergenic), Moved: an.moved(a, 1, genome)}
			all, free = append(all, &free[0]), free[1:]
		}
	}
	return all, nil
}

func isSubstitution(a *variant.Allele) bool {
	return a.Kind == effect.Small && len(a.Ref) == len(a.Alt)
}

// candidates returns the transcripts near the interval from low to high.
func (an *Annotator) candidates(ctx context.Context, v *variant.Variant, low, high int) (
	[]*annotation.Transcript, error) {
	name := v.On.Name
	reach := max(an.Filter.Upstream, an.Filter.Downstream)
	if err := an.findMates(ctx, v); err != nil {
		return nil, err
	}
	transcripts, err := an.transcriptsOn(ctx, name, max(low-reach, 1), high+reach)
	if err != nil {
		return nil, err
	}

	if an.Data.Cache != nil {
		err = an.checkCache(ctx, v, reach, transcripts)
	}
	return transcripts, err
}

// order sorts consequences by the allele's sort prefix followed by the feature ID.
func order(all []*result.Consequence, name func(*result.Consequence) string) {
	slices.SortStableFunc(all, func(a, b *result.Consequence) int {
		if a.Allele.Before == b.Allele.Before {
			return cmp.Compare(name(a), name(b))
		}
		return cmp.Compare(a.Allele.Before+name(a), b.Allele.Before+name(b))
	})
}

// moved returns the allele, shifted if the request has shift_3prime.
func (an *Annotator) moved(a *variant.Allele, strand int, genome *source.Window) effect.Variant {
	if !an.Options.Shift {
		return a.Variant
	}
	return a.Shift(strand, genome)
}

func (an *Annotator) OnTranscript(c *result.Consequence, t *annotation.Transcript, a *variant.Allele,
	genome *source.Window) {
	c.Allele = a
	c.Transcript = t
	c.Picked = false

	c.Moved = a.Variant
	if an.Options.Shift {
		c.Moved = a.Shift(t.Strand, genome)
	}
	if len(t.RNAEdits) > 0 {
		c.Moved = t.Align(&c.Moved, genome)
	}
	t.PredictInto(&c.OnTranscript, &c.Moved)
	c.OnTranscript.Near(an.Filter.Upstream+max(c.Moved.Moved, -c.Moved.Moved),
		an.Filter.Downstream+max(c.Moved.Moved, -c.Moved.Moved))

	// Most indels lie far from the transcript's exons. They need no search of their repeat for each transcript.
	isIndel := a.Kind == effect.Small && len(a.Ref) != len(a.Alt)
	isFarIndel := isIndel && len(t.RNAEdits) == 0 && !t.SpellingMatters(a.Reach(genome))
	if !isFarIndel {
		t.Judge(&c.OnTranscript, &c.Moved, genome)
	}

	c.Terms = c.OnTranscript.Terms
	if c.Terms == 0 {
		c.Terms = effect.SetOf(effect.Intergenic) // a mate near the transcript; see truncated
	}
}

func (an *Annotator) regulation(ctx context.Context, v *variant.Variant, low, high int,
	genome *source.Window) (all []*result.Consequence,
	err error) {
	var onMotifs []*result.Consequence
	if len(v.Each) > 0 && v.Each[0].IsPaired() {
		if all, onMotifs, err = an.regulationOfMates(ctx, v); err != nil {
			return nil, err
		}
	}

	features, err := an.Data.Source.Regulatory(ctx, v.On.Name, low, high)
	if err != nil {
		return nil, err
	}
	motifs, err := an.Data.Source.Motifs(ctx, v.On.Name, low, high)
	if err != nil {
		return nil, err
	}
	if len(features)+len(motifs)+len(all)+len(onMotifs) == 0 {
		return nil, nil
	}

	overlapped := len(features) + len(motifs)
	if err := an.Size.AddFeatures(v, overlapped, overlapped); err != nil {
		return nil, err
	}

	for _, f := range features {
		for _, a := range v.Each {
			if terms := f.Predict(&a.Variant); touches(a, f.Range) && !a.IsPaired() {
				all = append(all, &result.Consequence{Allele: a, Regulatory: f, Terms: terms, Moved: a.Variant})
			}
		}
	}
	for _, m := range motifs {
		for _, a := range v.Each {
			if on := m.Predict(&a.Variant, genome); touches(a, m.Range) && !a.IsPaired() {
				onMotifs = append(onMotifs, &result.Consequence{Allele: a, Motif: m, Terms: on.Terms, OnMotif: on,
					Moved: a.Variant})
			}
		}
	}
	if !v.Structural && len(all)+len(onMotifs) > 1 {
		order(all, func(c *result.Consequence) string { return c.Regulatory.ID })
		order(onMotifs, func(c *result.Consequence) string { return strconv.Itoa(c.Motif.Number) })
	}
	return append(all, onMotifs...), nil
}

// touches reports whether an allele overlaps a feature. An insertion must lie inside it.
func touches(a *variant.Allele, f effect.Range) bool { return a.End >= f.Start && a.Start <= f.End }

// Options select the consequences and the fields of a result.
type Options struct {
	Failed                bool // include known variants that failed Ensembl's quality control
	Minimal, HGVS         bool
	Shift, ShiftGenomic   bool
	Class, VCF, Ambiguity bool

	Choice Choice
	Order  []criterion
	OneRow bool // the chosen consequence stands alone, beside the user's own cells

	CodingOnly, NoIntergenic bool
	CommonLines              *atomic.Int64      // if set, it counts the lines that DropCommon leaves out
	Filtered                 *FilteredSequences // if set, it is told what DropCommon judges
	RefAllele                bool
}
