package sequence

import (
	"context"
	"errors"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
)

func maxElements(l ensembl.Limits) int { return l.PostSequence }

// perElement is like collect, but keeps the elements apart. species returns the species of an element with a result.
func perElement(
	c ensembl.Call, items []string, one func(string) ([]piece, error), species func(string) string,
) ensembl.Answer {
	return ensembl.Answer{Elements: func(ctx context.Context, add func(ensembl.Element) error) error {
		for _, item := range items {
			pieces, err := one(item)
			isFailure := err != nil && !errors.As(err, new(*ensembl.Error))
			if isFailure || errors.As(err, new(batchError)) || errors.Is(err, genomedb.ErrSkipped) {
				return err
			}
			if err != nil || len(pieces) == 0 {
				continue
			}
			several := len(pieces) > 1 // a GET needs multiple_sequences for them
			a, err := answer(ctx, c, pieces, several, "species:"+species(item))
			if err == nil {
				err = add(ensembl.Element{ID: item, Answer: a, BatchOnly: several})
			}
			if err != nil {
				return err
			}
		}
		return nil
	}}
}
