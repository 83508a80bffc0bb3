package assembly

import (
	"strconv"
	"strings"
)

// Slice is a 1-based, closed interval on a sequence. It may extend past the sequence's ends, or cross the
// origin of a circular sequence (see [Slice.Wraps]).
type Slice struct {
	On         *Sequence
	Start, End int64
	// Strand is 1 for the forward strand. Any other value means the reverse strand.
	Strand int
}

// Length returns the number of bases. It is 0 for the point between two bases.
func (s Slice) Length() int64 {
	if s.Wraps() {
		s = s.unrolled()
	}
	return s.End - s.Start + 1
}

// Forward reports whether the slice is on the forward strand.
func (s Slice) Forward() bool { return s.Strand == 1 }

// Name formats the slice as Ensembl does: chromosome:GRCh38:7:140719327:140924929:-1.
func (s Slice) Name() string {
	return strings.Join([]string{s.On.System.Name, s.On.System.Version, s.On.Name,
		strconv.FormatInt(s.Start, 10), strconv.FormatInt(s.End, 10), strconv.Itoa(s.Strand)}, ":")
}

// Expand extends the 5' and 3' ends. Negative values shrink the slice. If the result is empty, ok is false. It is
// also false if the ends of a slice that wraps would meet.
func (s Slice) Expand(five, three float64) (out Slice, ok bool) {
	if s.Wraps() {
		out, ok = s.unrolled().Expand(five, three)
		return out.rolled(), ok && out.Length() < s.On.Length
	}

	if !s.Forward() {
		five, three = three, five
	}
	start, end := float64(s.Start)-five, float64(s.End)+three // exact up to 53 bits
	s.Start, s.End = int64(start), int64(end)
	return s, start <= end
}

// Sub returns bases start to end of the slice, counted in reading direction.
func (s Slice) Sub(start, end int64) (out Slice, ok bool) {
	if start < 1 || end < start || end > s.Length() {
		return Slice{}, false
	}
	if s.Wraps() {
		out, ok = s.unrolled().Sub(start, end)
		return out.rolled(), ok
	}

	if s.Forward() {
		s.Start, s.End = s.Start+start-1, s.Start+end-1
	} else {
		s.Start, s.End = s.End-end+1, s.End-start+1
	}
	return s, true
}

// Span is an interval in a slice's own coordinates: 1 is its first base in
// reading direction.
type Span struct{ Start, End int64 }

// Within converts an interval from sequence coordinates to slice coordinates.
func (s Slice) Within(start, end int64) Span {
	if s.Wraps() {
		switch {
		case start > end+1: // the interval wraps too
			end += s.On.Length
		case end < s.Start: // it lies after the origin
			start, end = start+s.On.Length, end+s.On.Length
		}
		s = s.unrolled()
	}

	if s.Forward() {
		return Span{start - s.Start + 1, end - s.Start + 1}
	}
	return Span{s.End - end + 1, s.End - start + 1}
}
