package assembly

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/util/lists"
)

// Converted is a part of a slice and its position in another coordinate system.
type Converted struct {
	// Start and End count the slice's bases from 1 along its strand. If Same is true, they count along the forward strand.
	Start, End int64
	To         Slice
	// Same is true if no mapping was needed. To is then the slice, clipped to its sequence.
	Same bool
}

// Convert maps a slice onto the requested coordinate system and omits unmapped parts. If the system is unknown, it
// returns a [genomedb.Refusal].
func (a *Assembly) Convert(ctx context.Context, s Slice, to System) ([]Converted, error) {
	name, top := to.Name, false
	var system *CoordSystem
	switch strings.ToLower(name) {
	case "toplevel":
		top = true
	case "seqlevel":
		system = a.SequenceLevel()
	default:
		system = a.SystemNamed(name, to.Version)
	}

	// The karyotype may be in a system such as primary_assembly.
	if system == nil && name == "chromosome" && a.db.HasTable("attrib_type") {
		var err error
		var unknown *genomedb.Refusal
		system, err = a.resolveSystem(ctx, to, "")
		if err != nil && !errors.As(err, &unknown) {
			return nil, err
		}
	}

	if system == nil && !top {
		return nil, genomedb.Refuse("Cannot project to unknown coordinate system [%s %s]", name, to.Version)
	}
	if system == s.On.System {
		return a.identity(s), nil
	}

	segments, err := a.Resolve(ctx, s)
	if err != nil {
		return nil, err
	}

	var out []Converted
	for _, segment := range segments {
		var parts []Mapped
		if top {
			parts, err = a.mapTop(ctx, segment.To)
		} else {
			parts, err = a.mapSlice(ctx, segment.To, system)
		}
		if err != nil {
			return nil, err
		}

		for _, part := range parts {
			if part.Gap {
				continue
			}

			on, err := a.Sequence(ctx, part.Mapped.ID)
			if err != nil {
				return nil, err
			}
			if on.System == segment.To.On.System { // already at the top level
				return a.identity(s), nil
			}

			out = append(out, a.converted(segment, part, on))
		}
	}
	return out, nil
}

// converted builds the result for one mapped part of a segment. A borrowed segment lies on another sequence than the
// slice. Start and End therefore come from the part's offset within the segment.
func (a *Assembly) converted(segment Segment, part Mapped, on *Sequence) Converted {
	skipped := part.Original.Start - segment.To.Start
	if !segment.To.Forward() {
		skipped = segment.To.End - part.Original.End
	}

	c := Converted{
		Start: segment.Start + skipped,
		End:   segment.Start + skipped + part.Original.End - part.Original.Start,
		To:    Slice{on, part.Mapped.Start, part.Mapped.End, int(part.Mapped.Strand)},
	}

	c.To.Strand = cmp.Or(c.To.Strand, 1)
	if c.End > on.Length && a.Circular(on) {
		c.End -= on.Length
	}
	return c
}

// identity maps a slice onto itself, clipped to its sequence.
func (a *Assembly) identity(s Slice) []Converted {
	length := s.On.Length
	if s.Start > length || s.End < 1 {
		return nil
	}
	to := s
	to.Start, to.End = max(s.Start, 1), min(s.End, length)
	c := Converted{to.Start - s.Start + 1, to.End - s.Start + 1, to, true}
	if s.Start > s.End+1 && a.Circular(s.On) {
		c.End += length
	}
	return []Converted{c}
}

// mapTop maps a slice onto the highest coordinate system that it reaches.
func (a *Assembly) mapTop(ctx context.Context, s Slice) ([]Mapped, error) {
	for _, c := range a.systems.byRank {
		if c.Rank >= s.On.System.Rank {
			break
		}
		if a.systems.mappingPath(c, s.On.System) == nil {
			continue
		}
		parts, err := a.mapSlice(ctx, s, c)
		if err != nil {
			return nil, err
		}
		if len(parts) > 1 || (len(parts) == 1 && !parts[0].Gap) {
			return parts, nil
		}
	}
	at := Image{s.On.ID, s.Start, s.End, int64(s.Strand)}
	return []Mapped{{Original: at, Mapped: at}}, nil
}

// mapSlice maps a slice onto another coordinate system. If no mapping joins the two systems, it returns nil.
func (a *Assembly) mapSlice(ctx context.Context, s Slice, to *CoordSystem) ([]Mapped, error) {
	route := a.systems.mappingPath(s.On.System, to)
	if route == nil {
		return nil, nil
	}
	if len(route.systems) > 3 {
		return nil, genomedb.Refuse("Only 1 and 2 step coordinate system mapping is currently supported.")
	}

	down := a.systems.leadsToComponent(route.systems[0], route.systems[1])
	from, until := chunks(s, route.steps() == 1 && down)
	id := s.On.ID
	first, err := a.pairs(ctx, id, from, until, route.systems[0], route.systems[1])
	if err != nil {
		return nil, err
	}

	switch {
	case route.steps() > 1:
	case down:
		first = firstPerComponent(first)
	case len(first) > 1:
		return nil, genomedb.Refuse("Multiple assembled regions for single component region "+
			"cmp_seq_region_id=[%d]Remember that multiple mappings use the \\#-operaator in the meta-table (i.e. "+
			"chromosome:EquCab2\\#contig", id)
	}

	m := &Mapper{}
	if len(route.systems) == 2 {
		for _, p := range first {
			m.Add(p)
		}
	} else if m, err = a.chain(ctx, id, first, route); err != nil {
		return nil, err
	}

	parts, err := m.Map(id, s.Start, s.End, int64(s.Strand), 1)
	if errors.Is(err, ErrTurned) {
		return nil, genomedb.Refuse("%s", err)
	}
	return parts, err
}

// firstPerComponent keeps the first pair of each component, for mappings that use each component once.
func firstPerComponent(all []Pair) []Pair {
	return lists.DistinctBy(all, func(p Pair) int64 { return p.To.ID })
}

// chunk is the block size in which Ensembl's API reads assemblies. It affects the result only if an interval ends
// before it starts.
const chunk = 1 << 20

func chunks(s Slice, assembled bool) (from, until int64) {
	start, end := s.Start, s.End
	if start == end+1 {
		start, end = end, start
	}
	from, until = start&^(chunk-1), end|(chunk-1)
	if assembled && from > until {
		return 1, 0 // an empty range
	}
	return from, until
}

// pairs returns the pairs that map an interval of a sequence over one step between two coordinate systems.
func (a *Assembly) pairs(ctx context.Context, id, start, end int64, from, to *CoordSystem) ([]Pair, error) {
	all, err := a.piecesOf(ctx, hopKey{id, to.ID, a.systems.leadsToComponent(from, to)})
	if err != nil {
		return nil, err
	}
	var out []Pair
	for _, p := range all.over(start, end) {
		if p.end >= start {
			out = append(out, Pair{From: Unit{ID: id, Start: p.start, End: p.end},
				To: Unit{ID: p.other, Start: p.otherStart, End: p.otherEnd}, Orientation: int64(p.orientation)})
		}
	}
	return out, nil
}

// chain joins the pairs of a first step with those of a second.
func (a *Assembly) chain(ctx context.Context, id int64, first []Pair, route *mapping) (*Mapper, error) {
	middle, last := route.systems[1], route.systems[2]
	one, two := &Mapper{}, &Mapper{}
	out := &Mapper{}

	for _, p := range first {
		one.Add(p)
		next, err := a.pairs(ctx, p.To.ID, p.To.Start, p.To.End, middle, last)
		if err != nil {
			return nil, err
		}
		for _, n := range next {
			two.Add(n)
		}
	}

	for _, p := range slices.Clone(first) {
		at := p.From.Start
		ones, err := one.Map(id, p.From.Start, p.From.End, 1, 1)
		if err != nil {
			return nil, err
		}

		for _, i := range ones {
			if i.Gap {
				at += i.Mapped.End - i.Mapped.Start + 1
				continue
			}
			twos, err := two.Map(i.Mapped.ID, i.Mapped.Start, i.Mapped.End, i.Mapped.Strand, 1)
			if err != nil {
				return nil, err
			}
			for _, f := range twos {
				length := f.Mapped.End - f.Mapped.Start + 1
				if !f.Gap {
					out.Add(Pair{Unit{id, at, at + length - 1}, Unit{f.Mapped.ID, f.Mapped.Start, f.Mapped.End}, f.Mapped.Strand})
				}
				at += length
			}
		}
	}

	return out, nil
}
