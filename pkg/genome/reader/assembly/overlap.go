package assembly

import (
	"context"
	"fmt"
	"slices"

	"mirrornet/pkg/genome/reader/longfeature"
)

// Overlapping returns the spans of a table's features on a slice, in slice coordinates. It maps features from other
// coordinate systems. It includes features on borrowed intervals (see [Assembly.Resolve]) unless they cross the
// interval's boundary. table must not come from user input.
func (a *Assembly) Overlapping(ctx context.Context, s Slice, table string) ([]Span, error) {
	systems, err := a.systems.tableSystems(ctx, a.db, table)
	if err != nil {
		return nil, err
	}
	resolved, err := a.Resolve(ctx, s)
	if err != nil {
		return nil, err
	}
	var out []Span
	places := append(borrowedOnly(resolved, s), Segment{1, s.Length(), s})
	for i, seg := range places {
		for _, fs := range systems {
			found, err := a.onSegment(ctx, seg, table, fs)
			if err != nil {
				return nil, err
			}
			for _, f := range found {
				if i == len(places)-1 || !crosses(f, resolved) {
					out = append(out, f)
				}
			}
		}
	}
	return out, nil
}

func borrowedOnly(segs []Segment, s Slice) (out []Segment) {
	for _, seg := range segs {
		if seg.To.On.ID != s.On.ID {
			out = append(out, seg)
		}
	}
	return out
}

func crosses(f Span, segs []Segment) bool {
	return slices.ContainsFunc(segs[1:], func(seg Segment) bool { return f.Start < seg.Start && f.End >= seg.Start })
}

type featureSystem struct {
	system *CoordSystem
	length int64 // the maximum feature length, or 0 if unknown
}

// onSegment finds features on a segment, in the coordinates of the slice that
// the segment belongs to.
func (a *Assembly) onSegment(ctx context.Context, seg Segment, table string, fs featureSystem) ([]Span, error) {
	places := []Segment{seg}
	if seg.To.On.System != fs.system {
		var err error
		if places, err = a.mapSegment(ctx, seg, fs.system); err != nil {
			return nil, err
		}
	}

	var out []Span
	for _, p := range places {
		found, err := a.spansOn(ctx, p.To, table, fs.length)
		if err != nil {
			return nil, err
		}

		for _, f := range found {
			w := p.To.Within(f.Start, f.End)
			out = append(out, Span{p.Start + w.Start - 1, p.Start + w.End - 1})
		}
	}
	return out, nil
}

// spansOn finds the features on a slice of their own coordinate system. The spans are positions on its sequence.
func (a *Assembly) spansOn(ctx context.Context, s Slice, table string, longest int64) ([]Span, error) {
	search := longfeature.Search{Table: table, Key: table + "_id", Sequence: s.On.ID, Position: s.Start, Longest: longest}
	long, first, err := search.Run(ctx, a.db)
	if err != nil {
		return nil, err
	}

	var spans []Span
	for _, f := range long {
		spans = append(spans, Span{f.Start, f.End})
	}

	text := fmt.Sprintf(`SELECT seq_region_start, seq_region_end FROM {%s}
		WHERE seq_region_id = ? AND seq_region_start <= ? AND seq_region_start >= ? AND seq_region_end >= ?`, table)
	err = a.db.Each(ctx, text, []any{s.On.ID, s.End, first, s.Start}, func(scan func(...any) error) error {
		var f Span
		err := scan(&f.Start, &f.End)
		spans = append(spans, f)
		return err
	})
	return spans, err
}
