package vep

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/genomedb/annotation"
)

// annotator predicts the consequences of variants. It reuses its buffers for each variant.
type annotator struct {
	*request
	genome *window

	result    result
	predicted []consequence // storage for listed
	listed    []*consequence
	chosen    []*consequence // what annotate has returned
	size      resultSize
	annotated int // counts the variants
	termSets  map[effect.Terms]*termSet
	accession string // see findAccession

	neighbours neighbours
	nearby     []*annotation.Transcript // the neighbours of the current variant
}

// annotate returns the consequences of a variant that the options select, and describes the variant in an.result.
// Both are valid until the next call.
func (an *annotator) annotate(ctx context.Context, v *variant) ([]*consequence, error) {
	an.annotated++
	if err := interrupted(ctx, an.annotated); err != nil {
		return nil, err
	}

	before := an.size.total
	an.genome.reset(ctx, an.source, v.on.Name)
	all, err := an.consequences(ctx, v, an.genome)
	if err != nil {
		return nil, err
	}

	predicted := len(all)
	an.chosen = choose(an.local.filter(all), &an.options, v.structural && len(v.alts) < 2)
	if len(an.chosen) < predicted { // the others take no room in the response
		an.size.total = before + (an.size.total-before)/predicted*len(an.chosen)
	}
	return an.chosen, an.describeVariant(ctx, v, an.chosen, &an.result)
}

// consequence is the effect of an allele on a transcript, a regulatory feature or a motif. If all three are nil, it is
// intergenic.
type consequence struct {
	allele *allele
	terms  effect.Terms
	picked bool

	transcript *annotation.Transcript
	regulatory *annotation.Regulatory
	motif      *annotation.Motif

	moved        effect.Variant // the allele after any requested shift
	onTranscript effect.Consequence
	onMotif      effect.MotifConsequence
}

// intergenic reports whether the consequence has no feature.
func (c *consequence) intergenic() bool {
	return c.transcript == nil && c.regulatory == nil && c.motif == nil
}

// consequences returns a variant's consequences for transcripts, regulatory features and motifs, in that order. Each
// group is sorted by ID. The result is valid until the next call.
func (an *annotator) consequences(ctx context.Context, v *variant, genome *window) (all []*consequence, err error) {
	low, high := v.span()
	transcripts, err := an.candidates(ctx, v, low, high)
	if err != nil {
		return nil, err
	}
	if err := an.size.addTranscripts(ctx, v, transcripts); err != nil {
		return nil, err
	}

	touched := make([]bool, len(v.each))
	if n := max(len(transcripts), 1) * len(v.each); n > len(an.predicted) {
		an.predicted = make([]consequence, n)
	}
	free, unfiltered := an.predicted, an.transcript == "" && !an.basic && !an.primary
	all = an.listed[:0]
	defer func() { an.listed = all }()
	for _, t := range transcripts {
		for i, a := range v.each {
			if i&(checkedRounds-1) == 1 && ctx.Err() != nil { // a variant with one allele takes little time
				return nil, context.Cause(ctx)
			}
			wanted := (unfiltered && !t.Uncurated) || an.wants(t)
			if wanted && a.mate == "" && an.near(t, a.Range) {
				touched[i] = true
				an.onTranscript(&free[0], t, a, genome)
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
	if an.transcript != "" && len(all) == 0 {
		return nil, nil
	}
	if len(v.each) > 1 || !an.sortsTranscripts() {
		order(all, func(c *consequence) string { return c.transcript.ID })
	}
	rest, err := an.regulation(ctx, v, low, high, genome)
	if err != nil {
		return nil, err
	}
	all = append(all, rest...)
	any := slices.Contains(touched, true) || len(others) > 0
	for i, a := range v.each {
		if !touched[i] && (!a.isPaired() || !any) {
			free[0] = consequence{allele: a, terms: effect.SetOf(effect.Intergenic), moved: an.moved(a, 1, genome)}
			all, free = append(all, &free[0]), free[1:]
		}
	}
	return all, nil
}

// candidates returns the transcripts near the interval from low to high.
func (an *annotator) candidates(ctx context.Context, v *variant, low, high int) ([]*annotation.Transcript, error) {
	name := v.on.Name
	reach := max(an.upstream, an.downstream)
	if err := an.findMates(ctx, v); err != nil {
		return nil, err
	}
	transcripts, err := an.transcriptsOn(ctx, name, max(low-reach, 1), high+reach)
	if err != nil {
		return nil, err
	}

	if an.cache != nil {
		err = an.checkCache(ctx, v, reach, transcripts)
	}
	return transcripts, err
}

// span returns the interval that covers all alleles, including the flanking bases of insertions.
func (v *variant) span() (low, high int) {
	low, high = min(v.Start, v.End), max(v.Start, v.End)
	for _, a := range v.each {
		low, high = min(low, a.Start, a.End), max(high, a.Start, a.End)
	}
	return low, high
}

// order sorts consequences by the allele's sort prefix followed by the feature ID.
func order(all []*consequence, name func(*consequence) string) {
	slices.SortStableFunc(all, func(a, b *consequence) int {
		if a.allele.before == b.allele.before {
			return cmp.Compare(name(a), name(b))
		}
		return cmp.Compare(a.allele.before+name(a), b.allele.before+name(b))
	})
}

// near reports whether a transcript is within the requested distance of an interval.
func (o *options) near(t *annotation.Transcript, r effect.Range) bool {
	before, behind := o.upstream, o.downstream
	if t.Strand < 0 {
		before, behind = behind, before
	}
	return r.End >= t.Start-before && r.Start <= t.End+behind
}

// wants reports whether a transcript passes the request's filters.
func (o *options) wants(t *annotation.Transcript) bool {
	if t.Uncurated || (o.transcript != "" && t.ID != o.transcript) {
		return false
	}
	has := func(code string) bool {
		_, ok := t.Attribute(code)
		return ok
	}
	return (!o.basic || has("gencode_basic")) && (!o.primary || has("gencode_primary"))
}

// moved returns the allele, shifted if the request has shift_3prime.
func (an *annotator) moved(a *allele, strand int, genome *window) effect.Variant {
	if !an.shift {
		return a.Variant
	}
	return a.Shift(strand, genome)
}

func (an *annotator) onTranscript(c *consequence, t *annotation.Transcript, a *allele, genome *window) {
	c.allele, c.transcript, c.picked = a, t, false
	c.moved = a.Variant
	if an.shift {
		c.moved = a.Shift(t.Strand, genome)
	}
	if len(t.RNAEdits) > 0 {
		c.moved = t.Align(&c.moved, genome)
	}
	t.PredictInto(&c.onTranscript, &c.moved)
	c.onTranscript.Near(an.upstream+max(c.moved.Moved, -c.moved.Moved), an.downstream+max(c.moved.Moved, -c.moved.Moved))
	c.terms = c.onTranscript.Terms
	if c.terms == 0 {
		c.terms = effect.SetOf(effect.Intergenic) // a mate near the transcript; see truncated
	}
}

func (an *annotator) regulation(ctx context.Context, v *variant, low, high int, genome *window) (all []*consequence,
	err error) {
	var onMotifs []*consequence
	if len(v.each) > 0 && v.each[0].isPaired() {
		if all, onMotifs, err = an.regulationOfMates(ctx, v); err != nil {
			return nil, err
		}
	}

	features, err := an.source.Regulatory(ctx, v.on.Name, low, high)
	if err != nil {
		return nil, err
	}
	motifs, err := an.source.Motifs(ctx, v.on.Name, low, high)
	if err != nil {
		return nil, err
	}
	if len(features)+len(motifs)+len(all)+len(onMotifs) == 0 {
		return nil, nil
	}

	overlapped := len(features) + len(motifs)
	if err := an.size.addFeatures(ctx, v, overlapped, overlapped); err != nil {
		return nil, err
	}

	for _, f := range features {
		for _, a := range v.each {
			if terms := f.Predict(&a.Variant); touches(a, f.Range) && !a.isPaired() {
				all = append(all, &consequence{allele: a, regulatory: f, terms: terms, moved: a.Variant})
			}
		}
	}
	for _, m := range motifs {
		for _, a := range v.each {
			if on := m.Predict(&a.Variant, genome); touches(a, m.Range) && !a.isPaired() {
				onMotifs = append(onMotifs, &consequence{allele: a, motif: m, terms: on.Terms, onMotif: on, moved: a.Variant})
			}
		}
	}
	if !v.structural && len(all)+len(onMotifs) > 1 {
		order(all, func(c *consequence) string { return c.regulatory.ID })
		order(onMotifs, func(c *consequence) string { return strconv.Itoa(c.motif.Number) })
	}
	return append(all, onMotifs...), nil
}

// touches reports whether an allele overlaps a feature. An insertion must lie inside it.
func touches(a *allele, f effect.Range) bool { return a.End >= f.Start && a.Start <= f.End }
