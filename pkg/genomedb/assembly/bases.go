package assembly

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"

	"mirrornet/pkg/genome"
	"mirrornet/pkg/genomedb"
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
	if s.Length() <= 0 {
		return nil, nil
	}
	if s.Wraps() {
		parts := s.Parts()
		first, err := l.Bases(ctx, parts[0])
		if err != nil {
			return nil, err
		}
		second, err := l.Bases(ctx, parts[1])
		return append(first, second...), err
	}

	out := bytes.Repeat([]byte{'N'}, int(s.Length()))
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
		dna, err := l.a.dna(ctx, part)
		if err != nil {
			return nil, err
		}
		copy(out[start-s.Start:end-s.Start+1], dna)
	}
	if !s.Forward() {
		out = genome.ReverseComplement(out)
	}
	return out, nil
}

// Bases returns the bases of a slice.
func (a *Assembly) Bases(ctx context.Context, s Slice) ([]byte, error) {
	if s.Length() <= 0 {
		return nil, nil
	}
	l, err := a.Layout(ctx, s)
	if err != nil {
		return nil, err
	}
	return l.Bases(ctx, s)
}

// dna returns the bases of a sequence-level slice in reading direction.
func (a *Assembly) dna(ctx context.Context, s Slice) ([]byte, error) {
	out := make([]byte, 0, s.Length())
	err := a.stored(ctx, s, &out)
	if err != nil {
		return nil, err
	}
	if !s.Forward() {
		// Pad a truncated row so that reversing it does not shift the bases.
		for int64(len(out)) < s.Length() {
			out = append(out, 'N')
		}
		out = genome.ReverseComplement(out)
	}
	return out, nil
}

// stored appends the bases of a slice as they are stored.
func (a *Assembly) stored(ctx context.Context, s Slice, out *[]byte) error {
	var part sql.RawBytes
	if !a.db.HasColumn("dna", genomedb.DNAPlace) {
		return a.db.Each(ctx, `SELECT substr(sequence, ?, ?) FROM {dna} WHERE seq_region_id = ?`,
			[]any{s.Start, s.Length(), s.On.ID}, func(scan func(...any) error) error {
				err := scan(&part)
				*out = append(*out, part...)
				return err
			})
	}
	if s.Start < 1 { // positions start at 1, as in substr
		s.Start = 1
	}
	skip := (s.Start - 1) % genomedb.DNAPiece
	return a.db.Each(ctx, `SELECT sequence FROM {dna} WHERE place BETWEEN ? AND ? ORDER BY place`,
		[]any{genomedb.DNAPlaceOf(s.On.ID, s.Start-1), genomedb.DNAPlaceOf(s.On.ID, min(s.End, genomedb.MaxDNA)-1)},
		func(scan func(...any) error) error {
			if err := scan(&part); err != nil {
				return err
			}
			piece := part[min(skip, int64(len(part))):]
			skip = 0
			*out = append(*out, piece[:min(int64(len(piece)), s.Length()-int64(len(*out)))]...)
			return nil
		})
}
