package genetable

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"sort"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
)

// Interval is a stretch of a named sequence. An End of 0 stands for the sequence's end, and a Strand of 0 for both.
type Interval struct {
	Name               string // in any spelling that [assembly.Assembly.Find] knows
	Start, End, Strand int64
}

// ChooseIntervals finds the genes that end at or after the start of an interval, and start at or before its end. Only
// genes on the named sequence itself count. An unknown name has no genes. The result is not nil.
func ChooseIntervals(ctx context.Context, db *genomedb.Database, a *assembly.Assembly,
	intervals []Interval) (*Choice, error) {
	byName := map[string][]Interval{}
	for _, i := range intervals {
		i.End = cmp.Or(i.End, math.MaxInt64)
		byName[i.Name] = append(byName[i.Name], i)
	}

	// A sequence is read once, however many intervals and spellings it has.
	bySequence, sequences := map[int64][]Interval{}, map[int64]*assembly.Sequence{}
	for name, list := range byName {
		on, err := a.Find(ctx, name, nil)
		if err = errors.Join(err, ctx.Err()); err != nil {
			return nil, err
		}
		if on != nil {
			bySequence[on.ID], sequences[on.ID] = append(bySequence[on.ID], list...), on
		}
	}

	chosen := &Choice{genes: map[int64][]int64{}}
	for key, list := range bySequence {
		if err := chosen.addOverlapping(ctx, db, a, sequences[key], list); err != nil {
			return nil, err
		}
	}
	return chosen, nil
}

func (c *Choice) addOverlapping(ctx context.Context, db *genomedb.Database, a *assembly.Assembly,
	on *assembly.Sequence, intervals []Interval) error {
	hull := assembly.Slice{On: on, Start: on.Length, End: 1, Strand: 1}
	for _, i := range intervals {
		hull.Start, hull.End = min(hull.Start, i.Start, i.End), max(hull.End, i.Start, i.End)
	}
	hull.Start, hull.End = max(hull.Start, 1), min(hull.End, on.Length)

	places, err := a.Places(ctx, hull, db, "gene")
	if err != nil {
		return err
	}

	forward, reverse := reachOf(intervals, 1), reachOf(intervals, -1)
	add := func(scan scanFunc) error {
		var key, start, end, strand int64
		err := scan(&key, &start, &end, &strand)

		reach := forward
		if strand < 0 {
			reach = reverse
		}

		overlaps := reach.overlaps(start, end)
		if start > end { // across the origin
			overlaps = reach.overlaps(start, on.Length) || reach.overlaps(1, end)
		}
		if overlaps {
			c.add(key, 0)
		}
		return err
	}

	const query = `SELECT x.gene_id, x.seq_region_start, x.seq_region_end, x.seq_region_strand FROM {gene} x
		WHERE x.is_current = 1 AND`
	for _, place := range places {
		sequence, _, _, _, _ := place.Range()
		if sequence != on.ID {
			continue
		}
		if err := db.Each(ctx, query+place.Where(), place.Args(), add); err != nil {
			return err
		}
	}
	return nil
}

// reach holds intervals in the order of their starts. Each End is the greatest so far.
type reach []Span

func reachOf(intervals []Interval, strand int64) (r reach) {
	for _, i := range intervals {
		if i.Strand == 0 || i.Strand == strand {
			r = append(r, Span{i.Start, i.End})
		}
	}

	slices.SortFunc(r, func(a, b Span) int { return cmp.Compare(a.Start, b.Start) })
	for i := 1; i < len(r); i++ {
		r[i].End = max(r[i].End, r[i-1].End)
	}
	return r
}

func (r reach) overlaps(start, end int64) bool {
	begun := sort.Search(len(r), func(i int) bool { return r[i].Start > end })
	return begun > 0 && r[begun-1].End >= start
}
