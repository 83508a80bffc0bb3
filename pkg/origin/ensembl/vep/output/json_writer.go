// Package output is the last stage of /vep. A [Writer] encodes results as JSON (json*.go), or as VCF and TSV (file*.go
// and csq*.go).
package output

import (
	"cmp"
	"context"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// Annotator computes what a writer encodes. Package annotate describes the methods.
type Annotator interface {
	Annotate(context.Context, *variant.Variant) ([]*result.Consequence, error)
	TermSet(effect.Terms) *result.TermSet
	Common(*variant.Variant, *result.Consequence, *result.Feature)
	References(*variant.Variant, *result.Consequence) (given, used string)
	RefSeqOffset(*result.Consequence) int
	PluginFields(context.Context, *variant.Variant, *result.Consequence) (result.Fields, error)
	AppendPluginCells(context.Context, []string, *variant.Variant, *result.Consequence) ([]string, error)
}

// Writer encodes the results of an annotator as JSON, VCF or TSV. It reuses its buffers for each variant.
type Writer struct {
	Data      *source.Data
	Options   Options
	Annotator Annotator

	// The writer shares these with the annotator.
	Genome *source.Window
	Result *result.Result
	Size   *result.Size

	row         row
	labels      []labels // by the transcripts' order in transcript_consequences
	common      result.Feature
	proteinName []byte
}

// Forget drops what w remembers of the data and the options of another request.
func (w *Writer) Forget() {
	w.row = row{}
	for i := range w.labels {
		w.labels[i].of = nil
	}
}

// AppendResult appends the JSON result for one variant to dst.
func (w *Writer) AppendResult(ctx context.Context, dst []byte, v *variant.Variant) ([]byte, error) {
	return w.appendResult(ctx, dst, "", v)
}

// appendResult appends a JSON result. If input is set, it replaces the variant's own.
func (w *Writer) appendResult(ctx context.Context, dst []byte, input string, v *variant.Variant) ([]byte, error) {
	if v.WhyNotAnnotated() != "" {
		return w.appendUnannotated(dst, v)
	}

	all, err := w.Annotator.Annotate(ctx, v)
	if err != nil {
		return nil, err
	}

	if v.Misfit != "" {
		return w.appendUnannotated(dst, v)
	}

	a := w.Result
	a.Input = cmp.Or(input, a.Input)

	b := a.AppendHead(result.GrowForResult(dst, len(all)))
	if w.Options.sumsUp() {
		b = w.appendSummary(b, all)
	} else if b, err = w.appendTranscripts(ctx, b, v, all); err != nil {
		return nil, err
	}

	list, err := v.AllWarnings(w.Options.Warnings, w.Options.Strict)
	if err != nil {
		return nil, err
	}
	a.Warnings, a.WarningCodes = list.Columns()

	return a.AppendTail(b), w.Genome.Err
}

// appendUnannotated appends a result that has only the input and the reason.
func (w *Writer) appendUnannotated(dst []byte, v *variant.Variant) ([]byte, error) {
	v.Warn(variant.NotAnnotated, "%s", v.WhyNotAnnotated())
	list, err := v.AllWarnings(w.Options.Warnings, w.Options.Strict)
	if err != nil {
		return nil, err
	}

	a := result.Result{Input: v.Input}
	a.Warnings, a.WarningCodes = list.Columns()
	return a.AppendJSON(dst), nil
}

// AppendLines appends a line of JSON for each variant. If input is set, it replaces their own.
func (w *Writer) AppendLines(ctx context.Context, dst []byte, input string, variants []*variant.Variant) (
	_ []byte, err error) {
	for _, v := range variants {
		if dst, err = w.appendResult(ctx, dst, input, v); err != nil {
			return nil, err
		}
		dst = append(dst, '\n')
	}
	return dst, nil
}

// Options select the fields that are written. Package vep describes them as parameters and as FileOptions.
type Options struct {
	Minimal, Shift, ShiftGenomic, HGVS, Class, Ambiguity, FlagsPick bool
	Versions, Numbers, Protein, Domains, CCDS, RefSeq, Canonical    bool
	UniProt, TSL, APPRIS, MANE, MiRNA                               bool

	RefAllele, MostSevere, Summary bool

	// These shape only VCF and TSV.
	Command                                     string // empty unless origin annotate makes the request
	Table                                       Table
	Fields                                      []string
	TotalLength, NoEscape, GenePhenotype, HGVSg bool
	EmptyField                                  func(name string)
	// Filtered means that a filter removes consequences. A variant that keeps none has a row only for its warnings.
	Filtered bool
	// OneRow adds the consequences in the canonical transcript and in other genes, which have no rows of their own.
	OneRow bool

	AnyPlugin     bool
	PluginColumns []string
	// ReplacedColumns are those of PluginColumns that replace a column of their name, such as gnomADg_AF of --custom.
	ReplacedColumns []string
	Warnings        variant.Warnings // for every result
	Strict          bool             // Warnings are errors
}
