package vep

import (
	"context"
)

// jsonWriter encodes the results of an annotator as JSON.
type jsonWriter struct {
	*request
	annotator *annotator

	labels      []labels // by the transcripts' order in transcript_consequences
	proteinName []byte
}

// appendResult appends the JSON result for one variant to dst.
func (w *jsonWriter) appendResult(ctx context.Context, dst []byte, v *variant) ([]byte, error) {
	if v.whyNotAnnotated() != "" {
		return w.appendUnannotated(dst, v)
	}

	all, err := w.annotator.annotate(ctx, v)
	if err != nil {
		return nil, err
	}

	a := &w.annotator.result
	b, err := w.appendTranscripts(ctx, a.appendHead(growForResult(dst, len(all))), v, all)
	if err != nil {
		return nil, err
	}

	list, err := w.warningsOf(v)
	if err != nil {
		return nil, err
	}
	a.Warnings, a.WarningCodes = list.columns()

	return a.appendTail(b), w.annotator.genome.err
}

// appendUnannotated appends a result that has only the input and the reason.
func (w *jsonWriter) appendUnannotated(dst []byte, v *variant) ([]byte, error) {
	v.warn(notAnnotated, "%s", v.whyNotAnnotated())
	list, err := w.warningsOf(v)
	if err != nil {
		return nil, err
	}

	a := result{Input: v.input}
	a.Warnings, a.WarningCodes = list.columns()
	return a.AppendJSON(dst), nil
}

// appendLines appends a line of JSON for each variant.
func (w *jsonWriter) appendLines(ctx context.Context, dst []byte, variants []*variant) (_ []byte, err error) {
	for _, v := range variants {
		if dst, err = w.appendResult(ctx, dst, v); err != nil {
			return nil, err
		}
		dst = append(dst, '\n')
	}
	return dst, nil
}
