package vep

import (
	"context"
	"strconv"
	"strings"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/vep/internal/varfile"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/variation"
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
	*consequence
	file    *file
	variant *variant
	result  *result
	common  featureResult

	variantName string // set if file.namesVariants

	named       *termSet
	feature     transcriptResult // also of a regulatory feature or a motif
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
	byAllele [][]byte // texts by run
	cells    []byte
}

// appendConsequences appends the columns of each consequence of v, followed by end. It also returns v's warnings.
func (w *fileWriter) appendConsequences(ctx context.Context, b []byte, v *variant, end byte) ([]byte, warnings, error) {
	all, err := w.annotator.annotate(ctx, v)
	if err != nil {
		return nil, nil, err
	}

	b = growForResult(b, len(all))

	r := &w.row
	r.variant, r.result = v, &w.annotator.result
	if r.file.namesVariants {
		if r.variantName, err = w.nameForRows(ctx, v, len(all)); err != nil {
			return nil, nil, err
		}
	}

	for i, c := range all {
		if err := interrupted(ctx, i); err != nil {
			return nil, nil, err
		}
		if err := w.fillRow(ctx, c); err != nil {
			return nil, nil, err
		}
		if i == 0 || c.allele != all[i-1].allele {
			r.hgvsg = w.genomicName(v, c.allele)
			r.known.collect(w.annotator.result.Known, c.allele)
			r.renderAllele()
		}

		b = w.patternOf(i).append(b, r)
		b[len(b)-1] = end
	}

	if w.annotator.genome.err != nil {
		return nil, nil, w.annotator.genome.err
	}
	list, err := w.warningsOf(v)
	return b, list, err
}

// genomicName returns the value of HGVSg, or "" if that is not wanted.
func (w *fileWriter) genomicName(v *variant, a *allele) string {
	if !w.local.HGVSg || a.isStructural() {
		return ""
	}
	return v.onGenome(a, v.sequence, w.annotator.genome)
}

// appendRun appends the escaped values of some columns, each followed by a separator.
func (r *row) appendRun(b []byte, columns run) []byte {
	for i := range columns {
		from := len(b)
		b = columns[i].write(b, r)

		switch {
		case len(b) == from:
		case r.file.forSpreadsheets():
			b = varfile.EscapeCell(b, from)
		case string(b[from:]) == "-" && columns[i].name != alleleColumn: // as in VEP
			b = b[:from]
		default:
			b = r.file.escape.Apply(b, from)
		}
		b = append(b, r.file.separator)
	}
	return b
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

// describeTranscript returns the fields that depend only on a transcript and the options.
func (o *options) describeTranscript(t *annotation.Transcript) transcriptResult {
	d := transcriptResult{ID: t.ID, GeneID: t.GeneID, Strand: t.Strand, Biotype: t.Biotype, Symbol: t.Symbol,
		SymbolSource: t.SymbolSource, HGNC: scalar(t.HGNC), BAMEdit: strings.ToUpper(t.BAMEdit), Source: t.Collection}
	if o.versions && t.Version > 0 {
		d.ID += "." + strconv.Itoa(t.Version)
	}

	o.describeNames(t, &d)
	o.describeAttributes(t, &d)
	return d
}

func (r *row) describeOtherFeature() {
	switch {
	case r.regulatory != nil:
		r.featureType, r.feature = "RegulatoryFeature", transcriptResult{ID: r.regulatory.ID, Biotype: r.regulatory.Type}
	case r.motif != nil:
		r.featureType, r.feature = "MotifFeature", transcriptResult{ID: r.motif.ID, Strand: r.motif.Strand}
	default:
		r.featureType, r.feature = "", transcriptResult{}
	}
}

// fillRow computes the values of a consequence that several columns share, or that can fail.
func (w *fileWriter) fillRow(ctx context.Context, c *consequence) (err error) {
	r := &w.row
	r.consequence, r.common = c, featureResult{}
	w.annotator.common(r.variant, c, &r.common)

	if r.file.plugins {
		if r.plugins, err = w.annotator.appendPluginCells(ctx, r.plugins[:0], r.variant, c); err != nil {
			return err
		}
	}

	r.names, r.protein, r.offset, r.sift, r.polyPhen = r.names[:0], 0, 0, "", ""
	t, on := c.transcript, &c.onTranscript
	if t == nil {
		return nil
	}

	if w.hgvs && !c.allele.isStructural() {
		r.names, r.protein, r.offset = t.AppendNames(r.names, &c.moved, on, w.annotator.genome)
	}
	if w.collection != annotation.Ensembl && !c.allele.isStructural() {
		r.givenRef, r.usedRef = w.annotator.references(r.variant, c)
		r.refSeqOffset = w.annotator.refseqOffset(c)
	}
	if r.coding() && t.Predictions != nil && substitution(on.AminoAcids) {
		if r.sift, err = prediction(ctx, t, on, variation.SIFT); err != nil {
			return err
		}
		r.polyPhen, err = prediction(ctx, t, on, variation.PolyPhen)
	}
	return err
}

func (r *row) coding() bool { return r.transcript != nil && r.onTranscript.CDS != effect.Range{} }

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
