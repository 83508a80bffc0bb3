package database

import (
	"context"
	"strings"
	"unsafe"

	"mirrornet/pkg/genome/reader/assembly"
)

// Bases implements [annotation.Source].
func (s *Source) Bases(ctx context.Context, sequence string, start, end int) (string, error) {
	on, err := s.sequence(ctx, sequence)
	if err != nil || end < start {
		return "", err
	}
	if on == nil {
		return strings.Repeat("N", end-start+1), nil
	}
	return s.bases(ctx, on, int64(start), int64(end))
}

// bases joins the parts of an interval that is not empty.
func (s *Source) bases(ctx context.Context, on *assembly.Sequence, start, end int64) (string, error) {
	from, to := max(start, 1), min(end, on.Length)
	if from > to {
		return strings.Repeat("N", int(end-start+1)), nil
	}

	var b strings.Builder
	for position := from; position <= to; {
		p, err := s.recent.bases.partAt(ctx, on, position)
		if err != nil {
			return "", err
		}
		if p.at.Start <= start && end < p.at.Start+int64(len(p.value)) {
			return p.value[start-p.at.Start : end-p.at.Start+1], nil
		}

		if position == from {
			b.Grow(int(end - start + 1))
			b.WriteString(strings.Repeat("N", int(from-start)))
		}
		b.WriteString(p.value[position-p.at.Start : min(to, p.at.End)-p.at.Start+1])
		position = p.at.End + 1
	}

	b.WriteString(strings.Repeat("N", int(end-to)))
	return b.String(), nil
}

// unknownBases has the length of a cached interval.
var unknownBases = strings.Repeat("N", 1<<bits[bases])

// loadBases reads an interval. At the end of a sequence, N fills the last cached interval. Callers ask for whole ones,
// and each call on a short scaffold would otherwise need a copy.
func (s *shared) loadBases(ctx context.Context, at assembly.Slice) (string, int64, error) {
	padding := ""
	if used := at.End % int64(len(unknownBases)); used > 0 {
		padding = unknownBases[used:]
	}

	text, err := s.assembly.AppendUpper(ctx, make([]byte, 0, at.Length()+int64(len(padding))), at)
	text = append(text, padding...)
	return unsafe.String(unsafe.SliceData(text), len(text)), int64(cap(text)), err // nothing else refers to text
}
