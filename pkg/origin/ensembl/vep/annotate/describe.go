package annotate

import (
	"context"
	"strconv"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// describeVariant sets all fields of a result except its transcript consequences.
func (an *Annotator) describeVariant(ctx context.Context, v *variant.Variant, all []*result.Consequence,
	res *result.Result) (err error) {
	*res = result.Result{
		Input:      v.Input,
		ID:         v.Identity(),
		Sequence:   v.Sequence,
		Alleles:    v.AlleleString(),
		Start:      v.Start,
		End:        v.End,
		Strand:     v.Strand,
		Assembly:   an.Data.Version,
		Severe:     "?",
		Intergenic: res.Intergenic[:0],
	}
	if v.Minimised {
		res.Minimised = 1
	}

	if err := an.loadPlugins(ctx, v, all); err != nil {
		return err
	}
	res.Custom = an.customAnnotations(v)

	var terms effect.Terms
	for i, c := range all {
		if err := result.Interrupted(ctx, i); err != nil {
			return err
		}
		terms |= c.Terms
		if c.Transcript != nil {
			continue
		}
		if err := an.describe(ctx, v, c, an.Genome, res); err != nil {
			return err
		}
	}
	if terms != 0 {
		res.Severe = terms.Worst().String()
	}
	an.extras(v, an.Genome, res)

	an.warnOfTranscripts(v, all)

	lacksKnown, err := an.Data.LacksKnown(ctx, v.On)
	if err != nil {
		return err
	}

	res.LacksKnown = lacksKnown || v.LacksKnown
	res.Known, err = an.knownVariants(ctx, v.WithoutStructural(), an.Genome)
	return err
}

// describe adds a regulatory, motif or intergenic consequence to the result.
func (an *Annotator) describe(ctx context.Context, v *variant.Variant, c *result.Consequence, genome *source.Window,
	to *result.Result) error {
	scores, err := an.PluginFields(ctx, v, c)
	if err != nil {
		return err
	}

	set := an.TermSet(c.Terms)
	f := result.Feature{Terms: set.Names, Impact: set.Impact, Scores: scores}
	an.Common(v, c, &f)

	switch {
	case c.Regulatory != nil:
		r := &result.Regulatory{Feature: f, ID: c.Regulatory.ID}
		result.Overlap(c.Allele, c.Regulatory.Range, &r.Feature)
		if !c.Allele.IsStructural() {
			r.Biotype = c.Regulatory.Type
		}
		to.Regulatory = append(to.Regulatory, r)
	case c.Motif != nil:
		m := &result.Motif{Feature: f, ID: c.Motif.ID}
		result.Overlap(c.Allele, c.Motif.Range, &m.Feature)
		if !c.Allele.IsStructural() {
			m.Matrix = c.Motif.MatrixID
			m.Strand = c.Motif.Strand
			m.Position = c.OnMotif.Position
			m.Factors = append([]string{}, c.Motif.Factors...)
			m.Informative = map[bool]string{true: "Y", false: "N"}[c.OnMotif.Informative]
			if c.OnMotif.Scored {
				rounded, _ := strconv.ParseFloat(strconv.FormatFloat(c.OnMotif.Change, 'f', 3, 64), 64)
				m.Change = result.NumberOf(rounded)
			}
		}
		to.Motifs = append(to.Motifs, m)
	default:
		to.Intergenic = append(to.Intergenic, f)
	}

	return genome.Err
}

// Common sets the fields that all consequences share, except the terms and impact.
func (an *Annotator) Common(v *variant.Variant, c *result.Consequence, f *result.Feature) {
	f.Allele = c.Allele.Text
	if an.Options.RefAllele && !c.Allele.IsStructural() {
		f.Ref = variant.Forward(c.Allele.Ref, v.Strand)
	}
	if c.Picked {
		f.Pick = 1
	}
	if an.Plugins.VRS {
		f.VRS = an.vrsOf(c.Allele)
	}
	if an.Options.Minimal || len(v.Alts) > 1 {
		f.Number = &c.Allele.Number
	}
	insertionMoved := c.Moved.Moved != 0 && c.Moved.Alt != ""
	if insertionMoved && (an.Options.ShiftGenomic || c.OnTranscript.CDS != effect.Range{}) {
		f.Allele = variant.Forward(c.Moved.Alt, v.Strand)
	}
	indel := (c.Moved.Ref == "") != (c.Moved.Alt == "")
	smallOnTranscript := c.Transcript != nil && !c.Allele.IsStructural()
	shiftedIntergenic := an.Options.Shift && indel && c.Intergenic()
	if an.Options.ShiftGenomic && (smallOnTranscript || shiftedIntergenic) {
		at := v.Range
		if v.Structural {
			at = c.Allele.Range
		}
		f.Location = v.Sequence + ":" + variant.Places(at.Start+c.Moved.Moved, at.End+c.Moved.Moved)
	}
}

func (an *Annotator) TermSet(terms effect.Terms) *result.TermSet {
	if s := an.termSets[terms]; s != nil {
		return s
	}
	s := &result.TermSet{Terms: terms, Names: []string{}}
	for t := range terms.All() {
		s.Names = append(s.Names, t.String())
	}
	if terms != 0 {
		s.Impact = terms.Worst().Impact().String()
	}
	s.JSON = result.AppendTerms(nil, s.Names, s.Impact)
	if an.termSets == nil {
		an.termSets = map[effect.Terms]*result.TermSet{}
	}
	an.termSets[terms] = s
	return s
}

// extras adds the optional variant-level fields.
func (an *Annotator) extras(v *variant.Variant, genome *source.Window, res *result.Result) {
	if an.Options.Class {
		res.Class = v.VariantClass()
	}
	if an.Options.Ambiguity && !v.Structural {
		res.Ambiguity = variation.Ambiguity(v.Alleles)
	}
	if !an.Options.VCF {
		return
	}
	list := v.VCFStrings(genome)
	res.VCF = list
	if len(list) == 1 {
		res.VCF = list[0]
	}
}
