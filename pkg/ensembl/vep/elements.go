package vep

import (
	"context"
	"errors"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/internal/spelling"
)

func maxElements(l ensembl.Limits) int { return l.PostVEP }

// perElement returns the results of each ID separately.
func (w *worker) perElement(names []string) ensembl.Elements {
	return func(ctx context.Context, add func(ensembl.Element) error) error {
		r := &w.reader
		found, err := r.lookUp(ctx, names, spelling.ID)
		if err != nil {
			return err
		}
		for _, name := range names {
			r.all, r.skipped = nil, nil
			if err := r.readOne(ctx, name, spelling.ID, found); err != nil {
				return err
			}
			if r.letters > 2*maxAlleleLength {
				return ensembl.BadRequest("The alleles of this request are too long together")
			}
			a, err := w.respond(ctx)
			allSkipped := len(r.all) == 0 && len(r.skipped) > 0
			if allSkipped && !r.strict && errors.As(err, new(*ensembl.Error)) {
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
