package vep

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/annotation/database"
)

// window implements [effect.Bases]. It loads pieces of a sequence on demand.
type window struct {
	ctx      context.Context
	source   annotation.Source
	sequence string
	recent   *recentReads // may be nil
	last     stretch
	oddBases bool // Base has returned a byte that is not an upper-case letter
	pieces   map[int]string
	err      error // the first read error; Base returns N after it
}

// stretch is a piece of a sequence.
type stretch struct {
	sequence string
	number   int
	bases    string
}

// recentReads caches a request's most recent reads, because consecutive variants are usually close together. It is safe
// for concurrent use.
type recentReads struct {
	bases  atomic.Pointer[stretch]
	titles sync.Map // results of title, by sequence ID
}

// neighbours holds the transcripts that overlap an interval, sorted by ID. Each worker of a stream has its own, because
// the workers are at different positions.
type neighbours struct {
	of *recentReads // identifies the request

	sequence  string
	low, high int
	list      []*annotation.Transcript
	omitted   []*database.Omitted
}

// hasNeighbours reports whether the neighbours include an interval.
func (an *annotator) hasNeighbours(sequence string, low, high int) bool {
	n := &an.neighbours
	return n.of != nil && n.of == an.recent && n.sequence == sequence && low >= n.low && high <= n.high
}

// neighbourBits aligns the intervals of neighbours to multiples of 1<<neighbourBits.
const neighbourBits = 14

// sortsTranscripts reports whether transcriptsOn caches its results and sorts them by ID.
func (an *annotator) sortsTranscripts() bool {
	return an.cache == nil && an.collection == annotation.Ensembl && an.recent != nil
}

// transcriptsOn returns the transcripts that overlap an interval.
func (an *annotator) transcriptsOn(ctx context.Context, sequence string, low, high int) ([]*annotation.Transcript,
	error) {
	if !an.sortsTranscripts() {
		return an.source.Transcripts(ctx, sequence, low, high)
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
func (an *annotator) readNeighbours(ctx context.Context, sequence string, low, high int) error {
	last := &an.neighbours
	distance := max(low-last.high, last.low-high)
	if last.of == an.recent && last.sequence == sequence && distance < 1<<neighbourBits {
		low = max(low>>neighbourBits<<neighbourBits, 1)
		high = (high>>neighbourBits + 1) << neighbourBits
	}

	list, err := an.source.Transcripts(ctx, sequence, low, high)
	if err != nil {
		return err
	}
	omitted, err := an.omitted(ctx, sequence, low, high)
	if err != nil {
		return err
	}

	list = append(last.list[:0], list...)
	slices.SortStableFunc(list, func(a, b *annotation.Transcript) int { return strings.Compare(a.ID, b.ID) })
	an.neighbours = neighbours{of: an.recent, sequence: sequence, low: low, high: high, list: list,
		omitted: omitted}
	return nil
}

// piece is the number of bases per read.
const piece = 2048

// reset prepares w for another variant. If the source and sequence are the same, it keeps the last piece.
func (w *window) reset(ctx context.Context, source annotation.Source, sequence string) {
	if w.source != source || w.sequence != sequence {
		w.source, w.sequence, w.last = source, sequence, stretch{}
	}
	w.ctx, w.err, w.oddBases = ctx, nil, false
	if len(w.pieces) > 0 {
		clear(w.pieces)
	}
}

// Base returns the base at a position, or N if it is unknown.
func (w *window) Base(place int) byte {
	if place < 1 || w.err != nil {
		return 'N'
	}
	n := (place - 1) / piece
	if n == w.last.number && w.last.bases != "" {
		return w.lastBase(place)
	}
	bases, ok := w.pieces[n]
	if !ok && w.recent != nil {
		if s := w.recent.bases.Load(); s != nil && s.sequence == w.sequence && s.number == n {
			bases, ok = s.bases, true
		}
	}
	if !ok {
		bases, w.err = w.source.Bases(w.ctx, w.sequence, n*piece+1, (n+1)*piece)
		if w.err != nil {
			return 'N'
		}
		if w.pieces == nil {
			w.pieces = map[int]string{}
		}
		w.pieces[n] = bases
		if w.recent != nil {
			w.recent.bases.Store(&stretch{w.sequence, n, bases})
		}
	}
	w.last = stretch{w.sequence, n, bases}
	return w.lastBase(place)
}

// lastBase returns a base of the last piece.
func (w *window) lastBase(place int) byte {
	i := (place - 1) % piece
	if i >= len(w.last.bases) {
		return 'N'
	}
	base := w.last.bases[i]
	w.oddBases = w.oddBases || base < 'A' || base > 'Z'
	return base
}
