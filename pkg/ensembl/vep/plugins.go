package vep

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/batch"
	"mirrornet/pkg/ensembl/vep/internal/plugin"
	"mirrornet/pkg/genomedb/scores"
)

// plugins holds the options that add fields to consequences, as the Perl server's plugins do.
type plugins struct {
	blosum, nmd, vrs bool // these need no table
	scores           []requestedScores
	scoreColumns     []string // see pluginColumns
}

// computed maps the options that need no table to their fields. A table may take the place of each.
var computed = map[string]string{"Blosum62": "blosum62", "NMD": "nmd", "ga4gh_vrs": "ga4gh_vrs"}

func (p *plugins) anyPlugin() bool { return p.blosum || p.nmd || p.vrs || len(p.scores) > 0 }

// preparePlugins selects the plugins of a request, and warns of the options that will have no effect.
func (m *module) preparePlugins(c ensembl.Call, q *request) {
	q.scores = m.scoresFor(c, q)

	on := func(name string) bool {
		replaced := slices.ContainsFunc(q.scores, func(s requestedScores) bool {
			return s.Name == name || slices.Contains(fieldsOf(s.Source), computed[name])
		})
		return batch.Flag(c, name) && !replaced
	}
	q.blosum, q.nmd, q.vrs = on("Blosum62"), on("NMD"), on("ga4gh_vrs")

	q.warnOfUnknownOptions(c, m.scoreNames())
	q.warnOfUnusedOptions(c)
}

// loadPlugins reads what the plugins need for a variant, and warns of those that cannot describe it.
func (an *annotator) loadPlugins(ctx context.Context, v *variant, all []*consequence) error {
	if an.shiftGenomic && !an.shift {
		an.warnOfUnshifted(v, all)
	}

	if an.vrs {
		if err := an.findAccession(ctx, v); err != nil {
			return err
		}
	}

	if len(an.scores) == 0 {
		return nil
	}

	// The rows are dropped with the variant, so they count only for it.
	size := an.size
	for i, a := range v.each {
		if err := cmp.Or(interrupted(ctx, i), an.loadRows(ctx, v, a)); err != nil {
			return err
		}

		for _, rows := range a.rows {
			if err := size.add(ctx, v, len(rows)*consequenceSize); err != nil {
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

func subjectOf(c *consequence) subject {
	s := subject{Target: scores.Target{Terms: c.terms}, allele: c.allele.Range}
	t, on := c.transcript, &c.onTranscript
	if t == nil {
		return s
	}

	trimmed := c.allele.Trim()
	if trimmed.Range != c.allele.Range && trimmed.Ref != trimmed.Alt {
		on = new(effect.Consequence)
		t.PredictInto(on, &trimmed)
		s.Terms, s.allele = on.Terms, trimmed.Range
	}

	s.Transcript, s.Genes, s.Range, s.RefSeq = t.ID, []string{t.Symbol, t.GeneID}, t.Range, t.RefSeq
	s.AminoAcids, s.Residue, s.cds = on.AminoAcids, on.Protein.Start, on.CDS
	return s
}

// nmdEscaping is the only value of the field nmd.
const nmdEscaping = "NMD_escaping_variant"

// escapesNMD reports whether a consequence truncates a transcript that nonsense-mediated decay is likely to spare.
func (s *subject) escapesNMD(c *consequence) bool {
	return c.transcript != nil && c.allele.Kind == effect.Small &&
		plugin.EscapesNMD(c.transcript.Transcript, s.Terms, s.allele, s.cds)
}

// pluginFields returns the plugins' values for a consequence as JSON fields, each with a leading comma.
func (an *annotator) pluginFields(ctx context.Context, v *variant, c *consequence) (f fields, err error) {
	if !an.anyPlugin() {
		return nil, nil
	}
	s := subjectOf(c)

	if an.blosum {
		if score, ok := plugin.Blosum62(s.AminoAcids); ok {
			f.pointer(`,"blosum62":`, &score)
		}
	}
	if an.nmd && s.escapesNMD(c) {
		f.text(`,"nmd":`, nmdEscaping)
	}

	return an.appendScores(ctx, f, v, c, s.Target)
}

// excerpt returns a user's text for a sentence, shortened if it is long.
func excerpt(text string) string {
	const limit = 40
	if len(text) > limit {
		text = strings.ToValidUTF8(text[:limit], "") + "…"
	}
	return "'" + text + "'"
}
