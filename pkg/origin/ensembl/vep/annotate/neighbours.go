package annotate

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/origin/ensembl/vep/source"
)

// neighbours holds the transcripts that overlap an interval, sorted by ID. Each worker of a stream has its own, because
// the workers are at different positions.
type neighbours struct {
	of *source.RecentReads // identifies the request

	sequence  string
	low, high int
	list      []*annotation.Transcript
	omitted   []*database.Omitted
}

// hasNeighbours reports whether the neighbours include an interval.
func (an *Annotator) hasNeighbours(sequence string, low, high int) bool {
	n := &an.neighbours
	return n.of != nil && n.of == an.Data.Recent && n.sequence == sequence && low >= n.low && high <= n.high
}

// neighbourBits aligns the intervals of neighbours to multiples of 1<<neighbourBits.
const neighbourBits = 14

// sortsTranscripts reports whether transcriptsOn caches its results and sorts them by ID.
func (an *Annotator) sortsTranscripts() bool {
	return an.Data.Cache == nil && an.Data.Collection == annotation.Ensembl && an.Data.Recent != nil
}

// transcriptsOn returns the transcripts that overlap an interval.
func (an *Annotator) transcriptsOn(ctx context.Context, sequence string, low, high int) ([]*annotation.Transcript,
	error) {
	if !an.sortsTranscripts() {
		return an.Data.Source.Transcripts(ctx, sequence, low, high)
	}

	if !an.hasNeighbours(sequence, low, high) {
		if err := an.readNeighbours(ctx, sequence, low, high); err != nil {
			return nil, err
		}
	}

	list := an.nearby[:0]
	for _, t := range an.neighbours.list {
		if t.Start <= high && t.End >= low {
			list = append(list, t)
		}
	}
	an.nearby = list
	return list, nil
}

// readNeighbours sets the neighbours to the transcripts of an interval. If the last one was near, more variants are
// likely to follow, so the interval is widened.
func (an *Annotator) readNeighbours(ctx context.Context, sequence string, low, high int) error {
	last := &an.neighbours
	distance := max(low-last.high, last.low-high)
	if last.of == an.Data.Recent && last.sequence == sequence && distance < 1<<neighbourBits {
		low = max(low>>neighbourBits<<neighbourBits, 1)
		high = (high>>neighbourBits + 1) << neighbourBits
	}

	list, err := an.Data.Source.Transcripts(ctx, sequence, low, high)
	if err != nil {
		return err
	}
	omitted, err := an.Data.Omitted(ctx, sequence, low, high)
	if err != nil {
		return err
	}

	list = append(last.list[:0], list...)
	slices.SortStableFunc(list, func(a, b *annotation.Transcript) int { return strings.Compare(a.ID, b.ID) })
	an.neighbours = neighbours{of: an.Data.Recent, sequence: sequence, low: low, high: high, list: list,
		omitted: omitted}
	return nil
}
