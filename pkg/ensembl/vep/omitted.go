package vep

import (
	"context"

	"mirrornet/pkg/genomedb/annotation/database"
)

// omitted returns the transcripts of an interval that cannot be modelled. A VEP cache logs its own when it is read.
func (q *query) omitted(ctx context.Context, sequence string, low, high int) ([]*database.Omitted, error) {
	databases, ok := q.source.(*database.Source)
	if !ok {
		return nil, nil
	}
	return databases.Omitted(ctx, sequence, low, high)
}

// warnOfOmitted names the transcripts within reach bases of a variant that cannot be modelled.
func (q *query) warnOfOmitted(ctx context.Context, v *variant, reach int) (err error) {
	low, high := v.span()
	low, high = max(low-reach, 1), high+reach

	var omitted []*database.Omitted
	if q.hasNeighbours(v.on.Name, low, high) {
		omitted = q.scratch.neighbours.omitted
	} else {
		omitted, err = q.omitted(ctx, v.on.Name, low, high)
	}

	for _, t := range omitted {
		wanted := q.transcript == "" || q.transcript == t.ID
		if wanted && t.Overlaps(low, high) {
			v.warn(transcriptOmitted, "%s", t.Error())
		}
	}
	return err
}
