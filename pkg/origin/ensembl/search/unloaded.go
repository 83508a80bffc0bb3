package search

import (
	"context"

	"mirrornet/pkg/origin/ensembl/shared/unloaded"
)

// noteUnloaded explains a search without an outcome, if the genome has no names of the text's kind.
func (s *localSearch) noteUnloaded(ctx context.Context) error {
	if s.hasOutcome() {
		return nil
	}

	lack, err := unloaded.Name(ctx, s.core, s.text)
	if lack != nil {
		s.note("%s", lack.Unloaded.Cause)
	}
	return err
}
