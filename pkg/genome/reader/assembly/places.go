package assembly

import (
	"cmp"
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb"
)

// Place is an interval of one sequence to search for a slice's features. It also maps the rows found onto the slice.
type Place struct {
	sequence  int64
	from, to  int64 // the interval to search
	longest   int64 // the maximum feature length, or 0 if unknown
	circular  bool
	slice     Slice     // the requested slice
	segment   Segment   // the part of slice that this place covers
	maps      []Segment // set if the rows use another coordinate system
	borrowed  bool      // the segment belongs to another sequence (see Resolve)
	crossings []int64   // segment boundaries, in slice coordinates
}

const (
	linear   = " x.seq_region_id = ? AND x.seq_region_start <= ? AND x.seq_region_start >= ? AND x.seq_region_end >= ? "
	circular = ` x.seq_region_id = ? AND (x.seq_region_start <= ? AND x.seq_region_end >= ?
		OR x.seq_region_start > x.seq_region_end AND (x.seq_region_start <= ? OR x.seq_region_end >= ?)) `
	wrapped = ` x.seq_region_id = ? AND ` +
		`(x.seq_region_start <= ? OR x.seq_region_end >= ? OR x.seq_region_start > x.seq_region_end) `
)

// Where returns the SQL condition that selects the rows. The table's alias must be x.
func (p *Place) Where() string {
	switch {
	case !p.circular:
		return linear
	case p.from <= p.to:
		return circular
	}
	return wrapped
}

// Args returns the arguments for Where.
func (p *Place) Args() []any {
	switch {
	case !p.circular:
		least := int64(0)
		if p.longest > 0 {
			least = p.from - p.longest
		}
		return []any{p.sequence, p.to, least, p.from}
	case p.from <= p.to:
		return []any{p.sequence, p.to, p.from, p.to, p.from}
	}
	return []any{p.sequence, p.to, p.from}
}

// Maps reports whether the rows and the slice use different coordinate systems.
func (p *Place) Maps() bool { return p.maps != nil }

// Range returns the seq_region_id and interval that Where selects, and the maximum feature length. If that length is
// unknown or the sequence is circular, ok is false and the caller must use Where.
func (p *Place) Range() (sequence, from, to, longest int64, ok bool) {
	return p.sequence, p.from, p.to, p.longest, p.longest > 0 && !p.circular
}

// Covers reports whether the place is all of a linear sequence, and needs no mapping.
func (p *Place) Covers(s *Sequence) bool {
	plain := !p.circular && !p.borrowed && !p.Maps()
	return plain && p.sequence == s.ID && p.from == 1 && p.to == s.Length
}

// Linear reports whether the place's sequence is not circular.
func (p *Place) Linear() bool { return !p.circular }

// Located is a row's position after mapping onto the slice.
type Located struct {
	Start, End int64 // on the slice's sequence
	Strand     int   // in the slice's reading direction
}

// Carry maps a row onto the slice. If the row misses the slice or does not map in one piece, ok is false.
func (p *Place) Carry(start, end int64, strand int) (at Located, ok bool) {
	return p.carry(start, end, strand, true)
}

// CarryPart is like Carry for a part of a feature, such as an exon. The part may lie outside the slice.
func (p *Place) CarryPart(start, end int64, strand int) (at Located, ok bool) {
	return p.carry(start, end, strand, false)
}

func (p *Place) carry(start, end int64, strand int, within bool) (at Located, ok bool) {
	if p.maps != nil {
		start, end, strand, ok = p.lift(start, end, strand)
		if !ok {
			return at, false
		}
		if within && (start > p.segment.To.End || end < p.segment.To.Start) {
			return at, false
		}
	}

	at = Located{start, end, strand}
	if !p.slice.Forward() {
		at.Strand = -strand
	}
	if !p.borrowed {
		return at, true
	}

	w := p.segment.To.Within(start, end)
	w.Start += p.segment.Start - 1
	w.End += p.segment.Start - 1
	for _, c := range p.crossings {
		if w.Start < c && w.End >= c {
			return at, false
		}
	}

	if p.slice.Forward() {
		at.Start, at.End = p.slice.Start+w.Start-1, p.slice.Start+w.End-1
	} else {
		at.Start, at.End = p.slice.End-w.End+1, p.slice.End-w.Start+1
	}
	return at, true
}

// lift maps a row onto the segment's sequence.
func (p *Place) lift(start, end int64, strand int) (int64, int64, int, bool) {
	for _, m := range p.maps {
		if m.To.On.ID != p.sequence || start < m.To.Start || end > m.To.End {
			continue
		}
		// m.Start and m.End are positions on the segment's whole sequence.
		if m.To.Forward() {
			return m.Start + start - m.To.Start, m.Start + end - m.To.Start, strand, true
		}
		return m.Start + m.To.End - end, m.Start + m.To.End - start, -strand, true
	}
	return 0, 0, 0, false
}

// Places returns the intervals to search for a slice's features: the slice itself, its borrowed intervals (see
// [Assembly.Resolve]), and the sequences of other coordinate systems that map to it. db holds the table and may be any
// database of the species.
func (a *Assembly) Places(ctx context.Context, s Slice, db *genomedb.Database, table string) ([]*Place, error) {
	systems, err := a.systems.tableSystems(ctx, db, table)
	if err != nil {
		return nil, err
	}

	if len(db.Meta(table+"build.level")) > 0 {
		top, err := a.index.toplevel(ctx, s.On)
		if err != nil {
			return nil, err
		}
		if top {
			systems = only(systems, s.On.System)
		}
	}

	segments, err := a.Borrowing(ctx, s)
	if err != nil {
		return nil, err
	}
	var crossings []int64
	if len(segments) > 1 {
		if crossings, err = a.crossings(ctx, s); err != nil {
			return nil, err
		}
	}

	var out []*Place
	for i, seg := range segments {
		for _, fs := range systems {
			base := Place{longest: fs.length, slice: s, segment: seg, borrowed: i < len(segments)-1, crossings: crossings}
			if fs.system == seg.To.On.System {
				base.sequence = seg.To.On.ID
				base.from, base.to = seg.To.Start, seg.To.End
				base.circular = a.circular[base.sequence]
				out = append(out, &base)
				continue
			}
			mapped, err := a.mappedPlaces(ctx, base, fs)
			if err != nil {
				return nil, err
			}
			out = append(out, mapped...)
		}
	}

	return out, nil
}

// Borrowing returns a slice's borrowed segments (see [Assembly.Resolve]), followed by the whole slice.
func (a *Assembly) Borrowing(ctx context.Context, s Slice) ([]Segment, error) {
	whole := Segment{1, s.Length(), s}
	if len(a.exceptions[s.On.ID]) == 0 {
		return []Segment{whole}, nil
	}
	resolved, err := a.Resolve(ctx, s)
	return append(borrowedOnly(resolved, s), whole), err
}

// maxSeparatePlaces is how many mapped intervals are queried separately, in order. If there are more, they are merged
// per sequence.
const maxSeparatePlaces = 3

// minOverhang is how far beyond a slice features are always mapped, in case their maximum length is unknown or
// understated.
const minOverhang = 1 << 22

func (a *Assembly) mappedPlaces(ctx context.Context, base Place, fs featureSystem) ([]*Place, error) {
	at := base.segment.To
	at.Strand = 1
	mapped, err := a.mapSegment(ctx, Segment{1, at.Length(), at}, fs.system)
	if err != nil || len(mapped) == 0 {
		return nil, err
	}

	// Features may extend past the slice, so map a wider interval.
	reach := max(fs.length, minOverhang)
	wide := at
	wide.Start, wide.End = max(1, at.Start-reach), min(at.On.Length, at.End+reach)
	if base.maps, err = a.mapSegment(ctx, Segment{wide.Start, wide.End, wide}, fs.system); err != nil {
		return nil, err
	}

	slices.SortStableFunc(mapped, func(x, y Segment) int { return cmp.Compare(x.Start, y.Start) })
	if !base.segment.To.Forward() {
		slices.Reverse(mapped)
	}

	var out []*Place
	for _, m := range mapped {
		if i := slices.IndexFunc(out, func(p *Place) bool { return p.sequence == m.To.On.ID }); i >= 0 &&
			len(mapped) > maxSeparatePlaces {
			out[i].from, out[i].to = min(out[i].from, m.To.Start), max(out[i].to, m.To.End)
			continue
		}
		p := base
		p.sequence = m.To.On.ID
		p.from, p.to = m.To.Start, m.To.End
		out = append(out, &p)
	}

	if len(mapped) > maxSeparatePlaces {
		slices.SortFunc(out, func(x, y *Place) int { return cmp.Compare(x.sequence, y.sequence) })
	}
	return out, nil
}

// crossings returns the segment boundaries of the slice's whole sequence, in slice coordinates.
func (a *Assembly) crossings(ctx context.Context, s Slice) ([]int64, error) {
	whole := Slice{On: s.On, Start: 1, End: s.On.Length, Strand: s.Strand}
	parts, err := a.Resolve(ctx, whole)
	if err != nil {
		return nil, err
	}

	skipped := whole.Within(s.Start, s.End).Start - 1
	var out []int64
	for _, p := range parts[1:] {
		out = append(out, p.Start-skipped)
	}
	return out, nil
}

func only(all []featureSystem, want *CoordSystem) []featureSystem {
	for _, f := range all {
		if f.system == want {
			return []featureSystem{f}
		}
	}
	return []featureSystem{{system: want}}
}

// Karyotype reports whether s is part of the karyotype.
func (a *Assembly) Karyotype(ctx context.Context, s *Sequence) (bool, error) {
	m, err := a.index.marksOf(ctx, s)
	return m.karyotype, err
}
