package source

import (
	"context"
	"errors"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
)

// Unambiguous returns the sequence with a name or synonym, or nil unless there is exactly one.
func (s *SpeciesData) Unambiguous(ctx context.Context, name string) (*assembly.Sequence, error) {
	on, err := s.Assembly.Find(ctx, name, nil)
	if _, isAmbiguous := errors.AsType[*genomedb.Refusal](err); isAmbiguous {
		return nil, nil
	}
	return on, err
}
