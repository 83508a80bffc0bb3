package vep

import (
	"context"
	"errors"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/input"
)

func maxElements(l ensembl.Limits) int { return l.PostVEP }

// perElement returns the results of each ID separately.
func (w *worker) perElement(names []string) ensembl.Elements {
	return func(ctx context.Context, add func(ensembl.Element) error) error {
		r := &w.reader
		found, err := input.LookUp(ctx, r.Data, names, spelling.ID)
		if err != nil {
			return err
		}
		for _, name := range names {
			r.All, r.Skipped = nil, nil
			if err := r.ReadOne(ctx, name, spelling.ID, found); err != nil {
				return err
			}
			if input.NeedsList(r.All) {
				return ensembl.BadRequest("A position is judged with its whole batch")
			}
			if r.Letters > 2*input.MaxAlleleLength {
				return ensembl.BadRequest("The alleles of this request are too long together")
			}
			a, err := w.respondToOne(ctx)
			allSkipped := len(r.All) == 0 && len(r.Skipped) > 0
			if allSkipped && !r.Options.Strict && errors.As(err, new(*ensembl.Error)) {
				continue
			}
			if err == nil {
				err = add(ensembl.Element{ID: name, Answer: a})
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
}
