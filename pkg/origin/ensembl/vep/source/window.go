package source

import (
	"context"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/genome/reader/annotation"
)

// Window implements [effect.Bases]. It loads pieces of a sequence on demand.
type Window struct {
	ctx      context.Context
	source   annotation.Source
	sequence string
	Recent   *RecentReads // may be nil
	last     stretch
	OddBases bool // Base has returned a byte that is not an upper-case letter
	pieces   map[int]string
	Err      error // the first read error; Base returns N after it
}

// stretch is a piece of a sequence.
type stretch struct {
	sequence string
	number   int
	bases    string
}

// RecentReads caches a request's most recent reads, because consecutive variants are usually close together. It is safe
// for concurrent use.
type RecentReads struct {
	bases  atomic.Pointer[stretch]
	titles sync.Map // results of title, by sequence ID

	lacksKnown sync.Map // results of LacksKnown, by sequence ID
}

// NewWindow returns a window on a sequence, which reads under ctx.
func NewWindow(ctx context.Context, source annotation.Source, sequence string) *Window {
	return &Window{ctx: ctx, source: source, sequence: sequence}
}

// piece is the number of bases per read.
const piece = 2048

// Reset prepares w for another variant. If the source and sequence are the same, it keeps the last piece.
func (w *Window) Reset(ctx context.Context, source annotation.Source, sequence string) {
	if w.source != source || w.sequence != sequence {
		w.source = source
		w.sequence = sequence
		w.last = stretch{}
	}

	w.ctx = ctx
	w.Err = nil
	w.OddBases = false
	if len(w.pieces) > 0 {
		clear(w.pieces)
	}
}

// Base returns the base at a position, or N if it is unknown.
func (w *Window) Base(place int) byte {
	if place < 1 || w.Err != nil {
		return 'N'
	}
	n := (place - 1) / piece
	if n == w.last.number && w.last.bases != "" {
		return w.lastBase(place)
	}
	bases, ok := w.pieces[n]
	if !ok && w.Recent != nil {
		if s := w.Recent.bases.Load(); s != nil && s.sequence == w.sequence && s.number == n {
			bases, ok = s.bases, true
		}
	}
	if !ok {
		bases, w.Err = w.source.Bases(w.ctx, w.sequence, n*piece+1, (n+1)*piece)
		if w.Err != nil {
			return 'N'
		}
		if w.pieces == nil {
			w.pieces = map[int]string{}
		}
		w.pieces[n] = bases
		if w.Recent != nil {
			w.Recent.bases.Store(&stretch{w.sequence, n, bases})
		}
	}
	w.last = stretch{w.sequence, n, bases}
	return w.lastBase(place)
}

// lastBase returns a base of the last piece.
func (w *Window) lastBase(place int) byte {
	i := (place - 1) % piece
	if i >= len(w.last.bases) {
		return 'N'
	}
	base := w.last.bases[i]
	w.OddBases = w.OddBases || base < 'A' || base > 'Z'
	return base
}
