package assembly

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
)

// Unit is one side of a Pair: an interval of the sequence ID.
type Unit struct{ ID, Start, End int64 }

// Pair aligns two intervals of equal length.
type Pair struct {
	From, To Unit
	// Orientation is 1 if both intervals run in the same direction, and otherwise -1.
	Orientation int64
}

// Mapper maps intervals between two coordinate spaces using pairs. The zero value maps nothing. A Mapper must not be
// modified after its first use.
//
// It matches Ensembl's mapper in the edge cases that users can see: gaps, insertions, overlapping pairs and intervals
// that end before they start.
type Mapper struct {
	pairs []Pair
	ready bool
}

// Mapped is one part of an interval and its mapped position. For a gap, Original and Mapped are equal, unless the gap
// is an insertion point.
type Mapped struct {
	Gap      bool
	Original Image
	Mapped   Image
}

// Image is a mapped interval. If End is Start-1, it is the point between two bases.
type Image struct {
	ID, Start, End int64
	Strand         int64 // 0 for a gap
}

// ErrTurned is returned if an interval ends before it starts and the pairs cannot map it. The error texts are
// Ensembl's.
var ErrTurned = errors.New("not defined for an interval that spans the origin")

var (
	errTurnedLeft  = fmt.Errorf("is_left_of %w", ErrTurned)
	errTurnedRight = fmt.Errorf("is_right_of %w", ErrTurned)
)

// errSplit occurs only if pairs overlap.
var errSplit = errors.New("an insertion maps to more than two places")

// Add adds a pair.
func (m *Mapper) Add(p Pair) { m.pairs, m.ready = append(m.pairs, p), false }

// merge joins pairs that continue each other on both sides.
func (m *Mapper) merge() {
	if m.ready {
		return
	}
	m.ready = true
	slices.SortStableFunc(m.pairs, func(a, b Pair) int {
		return cmp.Or(cmp.Compare(a.To.ID, b.To.ID), cmp.Compare(a.To.Start, b.To.Start))
	})
	out := m.pairs[:0]
	for _, p := range m.pairs {
		if len(out) > 0 && out[len(out)-1].mergeNext(p) {
			continue
		}
		out = append(out, p)
	}
	m.pairs = out
}

// mergeNext merges next into p if it duplicates or continues p, and reports whether it did.
func (p *Pair) mergeNext(next Pair) bool {
	if p.To.ID != next.To.ID || p.From.ID != next.From.ID {
		return false
	}
	if p.To.Start == next.To.Start && p.From.Start == next.From.Start {
		return true
	}
	if p.Orientation != next.Orientation || p.To.End+1 != next.To.Start {
		return false
	}
	switch {
	case p.Orientation == 1 && p.From.End+1 == next.From.Start:
		p.From.End = next.From.End
	case p.Orientation != 1 && next.From.End+1 == p.From.Start:
		p.From.Start = next.From.Start
	default:
		return false
	}
	p.To.End = next.To.End
	return true
}

// Map maps an interval of the first space and returns its parts in strand order. Original positions are relative to
// first, which is 1 or the first base of a coding sequence.
func (m *Mapper) Map(id, start, end, strand, first int64) ([]Mapped, error) {
	return m.lookup(id, start, end, strand, first, false)
}

func (m *Mapper) lookup(id, start, end, strand, first int64, back bool) ([]Mapped, error) {
	m.merge()
	var all []Pair
	for _, p := range m.pairs {
		if back {
			p.From, p.To = p.To, p.From
		}
		if p.From.ID == id {
			all = append(all, p)
		}
	}
	slices.SortStableFunc(all, func(a, b Pair) int { return cmp.Compare(a.From.Start, b.From.Start) })
	if start == end+1 {
		return insertion(all, start, end, strand)
	}
	return mapInterval(all, start, end, strand, first)
}

func gap(start, end int64) Mapped {
	return Mapped{Gap: true, Original: Image{Start: start, End: end}, Mapped: Image{Start: start, End: end}}
}

// mapInterval maps an interval using its sequence's pairs, which are sorted by start.
func mapInterval(all []Pair, start, end, strand, first int64) ([]Mapped, error) {
	if len(all) == 0 {
		return []Mapped{gap(start, end)}, nil
	}
	touched, err := touching(all, start, end)
	if err != nil {
		return nil, err
	}
	if len(touched) == 0 {
		return []Mapped{gap(start, end)}, nil
	}

	var out []Mapped
	begin, target := start, touched[0].To.ID
	for _, p := range touched {
		if p.To.ID != target && p.From.Start < start { // the same bases also map to another target
			start = begin
		}
		if start < p.From.Start {
			out = append(out, gap(start, p.From.Start-1))
			start = p.From.Start
		}

		to := Image{ID: p.To.ID, Start: p.To.Start, End: p.To.End, Strand: p.Orientation * strand}
		if p.Orientation == 1 {
			to.Start += start - p.From.Start
			if end <= p.From.End {
				to.End = p.To.Start + end - p.From.Start
			}
		} else {
			to.End -= start - p.From.Start
			if end <= p.From.End {
				to.Start = p.To.End - (end - p.From.Start)
			}
		}

		from := Image{ID: p.From.ID, Start: start - first + 1, Strand: to.Strand}
		from.End = from.Start + to.End - to.Start
		out = append(out, Mapped{Original: from, Mapped: to})
		start = p.From.End + 1
	}

	if last := touched[len(touched)-1].From.End; last < end {
		out = append(out, gap(last+1, end))
	}
	if strand == -1 {
		slices.Reverse(out)
	}
	return out, nil
}

// touching returns the pairs that overlap the interval. An interval that ends before it starts wraps around the origin.
// For such an interval, Ensembl's search tree returns all pairs if every node on its two outer paths is inside the
// interval, and otherwise fails.
func touching(all []Pair, start, end int64) (out []Pair, err error) {
	if start <= end {
		for _, p := range all {
			if p.From.Start <= end && start <= p.From.End {
				out = append(out, p)
			}
		}
		return out, nil
	}

	node := func(list []Pair) (left, right []Pair, inside bool) {
		center := list[len(list)/2].From.Start
		for _, p := range list {
			switch {
			case p.From.End < center:
				left = append(left, p)
			case p.From.Start > center:
				right = append(right, p)
			}
		}
		return left, right, center >= start || center <= end
	}

	left, right, inside := node(all)
	for len(left) > 0 && inside {
		left, _, inside = node(left)
	}
	if !inside {
		return nil, errTurnedLeft
	}

	for len(right) > 0 && inside {
		_, right, inside = node(right)
	}
	if !inside {
		return nil, errTurnedRight
	}

	return all, nil
}

// insertion maps the point between two bases. If the bases are not adjacent after mapping, it returns a point next to
// each mapped base.
func insertion(all []Pair, start, end, strand int64) ([]Mapped, error) {
	parts, err := mapInterval(all, end, start, strand, 1)
	if err != nil {
		return nil, err
	}

	turn := func(p *Image) { p.Start, p.End = p.End, p.Start }
	switch len(parts) {
	case 1:
		turn(&parts[0].Mapped)
		if !parts[0].Gap { // a gap's original stays as it is
			turn(&parts[0].Original)
		}
		return parts, nil
	case 2:
	default:
		return nil, errSplit
	}

	if strand == -1 {
		slices.Reverse(parts)
	}
	var out []Mapped
	for i, p := range parts {
		if p.Gap {
			continue
		}
		if (p.Mapped.Strand*strand == -1) == (i == 0) {
			p.Mapped.End--
		} else {
			p.Mapped.Start++
		}
		turn(&p.Original)
		out = append(out, p)
	}

	if strand == -1 {
		slices.Reverse(out)
	}
	return out, nil
}
