package output

import (
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/origin/ensembl/vep/result"
)

// Most rows of a sorted file repeat a row of the variant before, apart from the allele: the transcript, the terms and
// the intron are the same. A pattern holds the text that repeats.

// pattern is the text of a row, with gaps for the runs that change from one variant to the next.
type pattern struct {
	transcript  *effect.Prepared
	featureText []byte // the runs of scope ofFeature
	featureEnds []int  // where each of them ends

	shape shape
	text  []byte
	gaps  []gap
}

// shape is all that a pattern's text depends on, besides the feature.
type shape struct {
	terms   effect.Terms
	introns effect.Numbers
	inExon  bool

	hasName, hasProteinName, hasOffset bool
}

// gap is the place of a run in a pattern's text.
type gap struct {
	at, run  int
	ofAllele bool
}

// patterns holds the patterns of the transcripts near the last variants.
type patterns struct {
	byPosition   []*pattern // among the consequences of the last variant
	byTranscript map[*effect.Prepared]*pattern
	ring         []*pattern // the values of byTranscript
	oldest       int        // in ring, once that is full
	other        pattern    // for a row without a transcript
}

// maxPatterns limits the transcripts that patterns keeps in memory.
const maxPatterns = 1024

// patternOf returns the pattern of the current row, which is the i-th of its variant.
func (w *Writer) patternOf(i int) *pattern {
	r := &w.row
	p, isNew := r.patterns.find(i, r.Consequence)
	if isNew {
		w.describeFeature()
		p.setFeature(r)
	}

	on := r.on()
	inExon := on.Exons.Of > 0 || on.CDNA != effect.Range{} || on.CDS != effect.Range{} || on.Codons != ""
	current := shape{terms: r.Terms, introns: on.Introns, inExon: inExon,
		hasName: r.protein > 0, hasProteinName: r.protein < len(r.names), hasOffset: r.offset != 0 && len(r.names) > 0}
	if isNew || p.shape != current {
		r.named = w.Annotator.TermSet(r.Terms)
		p.setShape(r, current)
	}
	return p
}

// find returns the pattern of the i-th consequence of a variant. If isNew, it does not describe that feature yet.
func (all *patterns) find(i int, c *result.Consequence) (p *pattern, isNew bool) {
	if c.Transcript == nil {
		wasIntergenic := all.other.shape.terms == effect.SetOf(effect.Intergenic)
		return &all.other, !(wasIntergenic && c.Intergenic())
	}

	for i >= len(all.byPosition) {
		all.byPosition = append(all.byPosition, nil)
	}
	transcript := c.Transcript.Prepared
	p = all.byPosition[i]
	if p != nil && p.transcript == transcript {
		return p, false
	}

	p, found := all.byTranscript[transcript]
	if !found {
		p = all.claim(transcript)
	}

	all.byPosition[i] = p
	return p, !found
}

// claim gives a transcript a pattern. It reuses the buffers of the oldest, because the scattered variants of a list need
// a new pattern for most rows.
func (all *patterns) claim(transcript *effect.Prepared) *pattern {
	if all.byTranscript == nil {
		all.byTranscript = map[*effect.Prepared]*pattern{}
	}

	var p *pattern
	if len(all.ring) < maxPatterns {
		p = new(pattern)
		all.ring = append(all.ring, p)
	} else {
		p = all.ring[all.oldest]
		all.oldest = (all.oldest + 1) % maxPatterns
		delete(all.byTranscript, p.transcript)
	}

	p.transcript = transcript
	all.byTranscript[transcript] = p
	return p
}

// describeFeature sets the feature of the current row.
func (w *Writer) describeFeature() {
	r := &w.row
	if r.Transcript == nil {
		r.describeOtherFeature()
		return
	}
	r.featureType, r.feature = "Transcript", w.describeTranscript(r.Transcript)
}

// setFeature renders the runs that describe the row's feature.
func (p *pattern) setFeature(r *row) {
	p.featureText, p.featureEnds = p.featureText[:0], p.featureEnds[:0]
	for _, run := range r.file.runs {
		if run[0].scope == ofFeature {
			p.featureText = r.appendRun(p.featureText, run)
			p.featureEnds = append(p.featureEnds, len(p.featureText))
		}
	}
}

// setShape builds the text and its gaps from the row.
func (p *pattern) setShape(r *row, s shape) {
	p.shape = s
	p.text = p.text[:0]
	p.gaps = p.gaps[:0]

	featureStart, featureEnds := 0, p.featureEnds
	for i, run := range r.file.runs {
		scope := run[0].scope
		switch {
		case s.leavesEmpty(scope, r):
			p.text = r.appendEmpty(p.text, run)
		case scope == ofFeature:
			p.text = append(p.text, p.featureText[featureStart:featureEnds[0]]...)
			featureStart, featureEnds = featureEnds[0], featureEnds[1:]
		case scope == ofTerms, scope == ofIntron:
			p.text = r.appendRun(p.text, run)
		default:
			p.gaps = append(p.gaps, gap{at: len(p.text), run: i, ofAllele: scope.followsAllele()})
		}
	}
}

// leavesEmpty reports whether the columns of a scope are empty in all rows of this shape and of r's feature.
func (s shape) leavesEmpty(columns scope, r *row) bool {
	switch columns {
	case ofExon:
		return !s.inExon
	case ofFlank:
		return !s.terms.Has(effect.UpstreamGene) && !s.terms.Has(effect.DownstreamGene)
	case ofMotif:
		return r.Motif == nil
	case ofName:
		return !s.hasName
	case ofProteinName:
		return !s.hasProteinName
	case ofOffset:
		return !s.hasOffset
	}
	return false
}

// append appends all columns of a row, each followed by a separator.
func (p *pattern) append(b []byte, r *row) []byte {
	from := 0
	for _, g := range p.gaps {
		if g.at > from {
			b, from = append(b, p.text[from:g.at]...), g.at
		}

		if g.ofAllele {
			b = append(b, r.byAllele[g.run]...)
		} else {
			b = r.appendRun(b, r.file.runs[g.run])
		}
	}
	return append(b, p.text[from:]...)
}
