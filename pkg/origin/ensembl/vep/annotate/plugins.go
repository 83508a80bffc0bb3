package annotate

import (
	"cmp"
	"context"
	"slices"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl/vep/plugin"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// Plugins holds the options that add fields to consequences, as the Perl server's plugins do.
type Plugins struct {
	Blosum, NMD, VRS bool // these need no table
	Scores           []RequestedScores
	ScoreColumns     []string // see PluginColumns
}

func (p *Plugins) Any() bool { return p.Blosum || p.NMD || p.VRS || len(p.Scores) > 0 }

// loadPlugins reads what the plugins need for a variant, and warns of those that cannot describe it.
func (an *Annotator) loadPlugins(ctx context.Context, v *variant.Variant, all []*result.Consequence) error {
	if an.Options.ShiftGenomic && !an.Options.Shift {
		an.warnOfUnshifted(v, all)
	}

	if an.Plugins.VRS {
		if err := an.findAccession(ctx, v); err != nil {
			return err
		}
	}

	if len(an.Plugins.Scores) == 0 {
		return nil
	}

	// The rows are dropped with the variant, so they count only for it.
	size := an.Size
	for i, a := range v.Each {
		if err := cmp.Or(result.Interrupted(ctx, i), an.loadRows(ctx, v, a)); err != nil {
			return err
		}

		for _, rows := range a.Rows {
			if err := size.Add(v, len(rows)*result.ConsequenceSize); err != nil {
				return err
			}
		}
	}
	return nil
}

// subject is the change that the plugins describe for a consequence. It does not depend on how the allele is padded.
type subject struct {
	scores.Target
	allele effect.Range
	cds    effect.Range
}

func (an *Annotator) subjectOf(c *result.Consequence) subject {
	s := subject{Terms: c.Terms, allele: c.Allele.Range}
	t, on := c.Transcript, &c.OnTranscript
	if t == nil {
		return s
	}

	trimmed := c.Allele.Trim()
	if trimmed.Range != c.Allele.Range && trimmed.Ref != trimmed.Alt {
		on = new(effect.Consequence)
		t.PredictInto(on, &trimmed)
		t.Judge(on, &trimmed, an.Genome)
		s.Terms, s.allele = on.Terms, trimmed.Range
	}

	s.Transcript = t.ID
	s.Genes = []string{t.Symbol, t.GeneID}
	s.Range = t.Range
	s.RefSeq = t.RefSeq

	s.AminoAcids = on.AminoAcids
	s.Residue = on.Protein.Start
	s.cds = on.CDS
	return s
}

// nmdEscaping is the only value of the field nmd.
const nmdEscaping = "NMD_escaping_variant"

// escapesNMD reports whether a consequence truncates a transcript that nonsense-mediated decay is likely to spare.
func (s *subject) escapesNMD(c *result.Consequence) bool {
	return c.Transcript != nil && c.Allele.Kind == effect.Small &&
		plugin.EscapesNMD(c.Transcript.Transcript, s.Terms, s.allele, s.cds)
}

// PluginFields returns the plugins' values for a consequence as JSON fields, each with a leading comma.
func (an *Annotator) PluginFields(ctx context.Context, v *variant.Variant, c *result.Consequence) (
	f result.Fields, err error) {
	if !an.Plugins.Any() {
		return nil, nil
	}
	s := an.subjectOf(c)

	if an.Plugins.Blosum {
		if score, ok := plugin.Blosum62(s.AminoAcids); ok {
			f.Pointer(`,"blosum62":`, &score)
		}
	}
	if an.Plugins.NMD && s.escapesNMD(c) {
		f.Text(`,"nmd":`, nmdEscaping)
	}

	return an.appendScores(ctx, f, v, c, s.Target)
}

// RequestedScores is a score source that a request enables.
type RequestedScores struct {
	*scores.Source
	Value   string            // the parameter's value
	Chosen  []string          // the table's columns that value lists, if the source lets requests choose
	Renamed map[string]string // the JSON fields of the chosen columns whose own names are taken
	Cover   int               // see scores.Query
	Columns []ScoreColumn
}

// warnOfUnshifted warns if shift_genomic without shift_3prime leaves no trace in the result of an allele that could
// move. On a transcript it adds the field location.
func (an *Annotator) warnOfUnshifted(v *variant.Variant, all []*result.Consequence) {
	onTranscript := slices.ContainsFunc(all, func(c *result.Consequence) bool { return c.Transcript != nil })
	movable := func(c *result.Consequence) bool { return c.Intergenic() && c.Allele.Shift(1, an.Genome).Moved != 0 }

	if !onTranscript && slices.ContainsFunc(all, movable) {
		v.Warn(variant.OptionIgnored, "shift_genomic was ignored: it shifts a variant only together with shift_3prime=1")
	}
}
