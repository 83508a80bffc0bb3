package assembly

import (
	"context"
	"fmt"

	"mirrornet/pkg/genome/bio"
)

// Layout is a slice projected onto the sequence level. It allows many reads with one projection.
type Layout struct {
	a        *Assembly
	slice    Slice // forward
	segments []Segment
}

// Layout projects a slice onto the sequence level.
func (a *Assembly) Layout(ctx context.Context, s Slice) (*Layout, error) {
	s.Strand = 1
	if s.Wraps() {
		s.Start, s.End = 1, s.On.Length
	}

	bottom := a.SequenceLevel()
	if bottom == nil {
		return nil, fmt.Errorf("assembly of %s: no coord_system has the attrib sequence_level", a.db.Name)
	}
	segments, err := a.Project(ctx, s, bottom)
	if err != nil {
		return nil, err
	}
	return &Layout{a, s, segments}, nil
}

// Bases returns the bases of s, a part of the layout's slice, in reading direction. Assembly gaps and positions outside
// the layout are N.
func (l *Layout) Bases(ctx context.Context, s Slice) ([]byte, error) {
	return l.appendBases(ctx, nil, s, storedCase)
}

func (l *Layout) appendBases(ctx context.Context, to []byte, s Slice, letters letterCase) ([]byte, error) {
	if s.Length() <= 0 {
		return to, nil
	}
	if !l.a.hasDNA {
		return nil, l.a.db.RefuseWithoutDNA()
	}

	if s.Wraps() {
		parts := s.Parts()
		to, err := l.appendBases(ctx, to, parts[0], letters)
		if err != nil {
			return nil, err
		}
		return l.appendBases(ctx, to, parts[1], letters)
	}

	before := len(to)
	to = append(to, make([]byte, s.Length())...)
	out := to[before:]

	filled := int64(0) // all earlier bases of out are set
	for _, seg := range l.segments {
		start := max(l.slice.Start+seg.Start-1, s.Start)
		end := min(l.slice.Start+seg.End-1, s.End)
		if start > end {
			continue
		}
		part, ok := seg.To.Sub(start-l.slice.Start-seg.Start+2, end-l.slice.Start-seg.Start+2)
		if !ok {
			continue
		}

		first, after := start-s.Start, end-s.Start+1
		fillWithN(out[min(filled, first):first])
		filled = max(filled, after)

		if err := l.a.readDNA(ctx, out[first:after], part, letters); err != nil {
			return nil, err
		}
	}
	fillWithN(out[filled:])

	if !s.Forward() {
		copy(out, bio.ReverseComplement(out))
	}
	return to, nil
}

// Bases returns the bases of a slice.
func (a *Assembly) Bases(ctx context.Context, s Slice) ([]byte, error) {
	return a.appendBases(ctx, nil, s, storedCase)
}

// AppendUpper appends the bases of a slice in upper case.
func (a *Assembly) AppendUpper(ctx context.Context, to []byte, s Slice) ([]byte, error) {
	return a.appendBases(ctx, to, s, upperCase)
}

func (a *Assembly) appendBases(ctx context.Context, to []byte, s Slice, letters letterCase) ([]byte, error) {
	if s.Length() <= 0 {
		return to, nil
	}

	l, err := a.Layout(ctx, s)
	if err != nil {
		return nil, err
	}
	return l.appendBases(ctx, to, s, letters)
}

func fillWithN(bases []byte) {
	for i := range bases {
		bases[i] = 'N'
	}
}
