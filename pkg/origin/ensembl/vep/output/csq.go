package output

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// column is a field of CSQ, and a column of TSV.
type column struct {
	name  string
	scope scope
	// write appends the unescaped value. Commas separate the values of a list.
	write func(b []byte, r *row) []byte
}

// scope tells on what a column's value depends.
type scope int

const (
	ofConsequence scope = iota
	ofFeature           // only on row.feature
	ofTerms             // only on row.named
	ofIntron            // only on the numbers of the introns
	ofExon              // the value is empty outside exons
	ofFlank             // the value is empty except upstream and downstream
	ofMotif             // the value is empty except for a motif
	ofName              // the value is empty without HGVSc
	ofProteinName       // the value is empty without HGVSp
	ofOffset            // the value is empty unless the name is shifted
	ofAllele            // only on row.variant, row.allele and row.known
	ofKnown             // like ofAllele, and the value is empty without known variants
	ofFrequencies       // like ofAllele, and the value is empty without frequencies
)

// followsAllele reports whether a value is the same for all consequences of an allele.
func (s scope) followsAllele() bool { return s == ofAllele || s == ofKnown || s == ofFrequencies }

// run is a series of columns of one scope. Its text is reused while the feature or the allele stays the same.
type run []column

func runsOf(columns []column) (runs []run) {
	for i, c := range columns {
		if i == 0 || c.scope != columns[i-1].scope {
			runs = append(runs, nil)
		}
		runs[len(runs)-1] = append(runs[len(runs)-1], c)
	}
	return runs
}

// row holds what the columns of one consequence read, and buffers for the next.
type row struct {
	*result.Consequence
	file    *File
	variant *variant.Variant
	result  *result.Result
	common  result.Feature

	variantName string // set if file.namesVariants

	named       *result.TermSet
	feature     result.Transcript // also of a regulatory feature or a motif
	featureType string
	known       knownVariants

	names          []byte // HGVSc and HGVSp
	protein        int    // where HGVSp starts in names
	offset         int
	hgvsg          string
	sift, polyPhen string
	plugins        []string

	givenRef, usedRef string
	refSeqOffset      int

	patterns patterns
	byAllele [][]byte              // texts by run
	chosen   []*result.Consequence // of the variant
	cells    []byte
}

// appendConsequences appends the columns of each consequence of v, followed by end. It also returns v's warnings.
func (w *Writer) appendConsequences(ctx context.Context, b []byte, v *variant.Variant, end byte) (
	[]byte, variant.Warnings, error) {
	all, err := w.Annotator.Annotate(ctx, v)
	if err != nil {
		return nil, nil, err
	}

	if w.Options.sumsUp() {
		all = w.Options.sumUp(all)
	}
	b = result.GrowForResult(b, len(all))

	r := &w.row
	r.variant, r.result = v, w.Result
	r.chosen = all
	if r.file.namesVariants {
		if r.variantName, err = w.nameForRows(v, len(all)); err != nil {
			return nil, nil, err
		}
	}

	for i, c := range all {
		if err := result.Interrupted(ctx, i); err != nil {
			return nil, nil, err
		}
		if err := w.fillRow(ctx, c); err != nil {
			return nil, nil, err
		}
		if i == 0 || c.Allele != all[i-1].Allele {
			r.hgvsg = w.genomicName(v, c.Allele)
			r.known.collect(w.Result.Known, c.Allele)
			r.renderAllele()
		}

		b = w.patternOf(i).append(b, r)
		b[len(b)-1] = end
	}

	if w.Genome.Err != nil {
		return nil, nil, w.Genome.Err
	}
	list, err := v.AllWarnings(w.Options.Warnings, w.Options.Strict)
	return b, list, err
}

// genomicName returns the value of HGVSg, or "" if that is not wanted.
func (w *Writer) genomicName(v *variant.Variant, a *variant.Allele) string {
	if !w.Options.HGVSg || a.IsStructural() {
		return ""
	}
	return v.OnGenome(a, v.Sequence, w.Genome)
}

// appendRun appends the escaped values of some columns, each followed by a separator.
func (r *row) appendRun(b []byte, columns run) []byte {
	for i := range columns {
		from := len(b)
		b = columns[i].write(b, r)

		switch {
		case len(b) == from:
		case r.file.forSpreadsheets():
			b = r.file.Own.Escape(b, from)
		case string(b[from:]) == "-" && !r.file.keepsDash(columns[i].name):
			b = b[:from]
		default:
			b = r.file.escape.Apply(b, from)
		}
		b = append(b, r.file.separator)
	}
	return b
}

// keepsDash reports whether VEP writes the value - of a column, and does not leave it empty.
func (f *File) keepsDash(name string) bool {
	return name == alleleColumn || (f.TSV && name == refColumn)
}

// renderAllele sets byAllele for the row's allele.
func (r *row) renderAllele() {
	if r.byAllele == nil {
		r.byAllele = make([][]byte, len(r.file.runs))
	}

	for i, run := range r.file.runs {
		scope := run[0].scope
		isEmpty := (scope == ofKnown && len(r.known.list) == 0) || (scope == ofFrequencies && !r.known.hasFrequencies)

		switch {
		case isEmpty:
			r.byAllele[i] = r.appendEmpty(r.byAllele[i][:0], run)
		case scope.followsAllele():
			r.byAllele[i] = r.appendRun(r.byAllele[i][:0], run)
		}
	}
}

// appendEmpty appends only the separators of some columns.
func (r *row) appendEmpty(b []byte, columns run) []byte {
	return append(b, r.file.separators[:len(columns)]...)
}

func (r *row) describeOtherFeature() {
	switch {
	case r.Regulatory != nil:
		r.featureType, r.feature = "RegulatoryFeature", result.Transcript{ID: r.Regulatory.ID, Biotype: r.Regulatory.Type}
	case r.Motif != nil:
		r.featureType, r.feature = "MotifFeature", result.Transcript{ID: r.Motif.ID, Strand: r.Motif.Strand}
	default:
		r.featureType, r.feature = "", result.Transcript{}
	}
}

// fillRow computes the values of a consequence that several columns share, or that can fail.
func (w *Writer) fillRow(ctx context.Context, c *result.Consequence) (err error) {
	r := &w.row
	r.Consequence, r.common = c, result.Feature{}
	w.Annotator.Common(r.variant, c, &r.common)

	if r.file.plugins {
		if r.plugins, err = w.Annotator.AppendPluginCells(ctx, r.plugins[:0], r.variant, c); err != nil {
			return err
		}
	}

	r.names = r.names[:0]
	r.protein = 0
	r.offset = 0
	r.sift = ""
	r.polyPhen = ""

	t, on := c.Transcript, &c.OnTranscript
	if t == nil {
		return nil
	}

	if w.Options.HGVS && !c.Allele.IsStructural() {
		r.names, r.protein, r.offset = t.AppendNames(r.names, &c.Moved, on, w.Genome)
	}
	if w.Data.Collection != annotation.Ensembl && !c.Allele.IsStructural() {
		r.givenRef, r.usedRef = w.Annotator.References(r.variant, c)
		r.refSeqOffset = w.Annotator.RefSeqOffset(c)
	}
	if r.coding() && t.Predictions != nil && variant.Substitution(on.AminoAcids) {
		if r.sift, err = prediction(ctx, t, on, variation.SIFT); err != nil {
			return err
		}
		r.polyPhen, err = prediction(ctx, t, on, variation.PolyPhen)
	}
	return err
}

func (r *row) coding() bool { return r.Transcript != nil && r.OnTranscript.CDS != effect.Range{} }

// prediction returns a program's verdict on a substituted residue and its score, such as deleterious(0.01).
func prediction(ctx context.Context, t *annotation.Transcript, on *effect.Consequence, analysis string) (string,
	error) {
	scores, err := t.Predictions(ctx, analysis)
	if err != nil {
		return "", err
	}

	position, residue := int64(on.Protein.Start), on.AminoAcids[2]
	text := strings.ReplaceAll(strings.ReplaceAll(scores.Verdict(analysis, position, residue), " ", "_"), "_-_", "_")
	if text == "" {
		return "", nil
	}
	if score := scores.Score(position, residue); score != nil {
		text += "(" + string(ensembl.AppendNumber(nil, *score)) + ")"
	}
	return text, nil
}
