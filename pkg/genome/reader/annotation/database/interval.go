package database

import (
	"cmp"
	"context"
	"sort"

	"mirrornet/pkg/genome/reader/assembly"
)

// place holds a feature's position and primary key. An insertion includes its flanking bases.
type place struct {
	start, end int32
	id         int64
}

func placeOf(start, end int, id int64) place {
	return place{int32(min(start, end)), int32(max(start, end)), id}
}

func (p place) touches(start, end int64) bool { return int64(p.start) <= end && int64(p.end) >= start }

func (p place) compare(q place) int {
	return cmp.Or(cmp.Compare(p.start, q.start), cmp.Compare(p.id, q.id))
}

// features holds the features that overlap an interval.
type features[T any] struct {
	list    []T
	places  []place // parallel to list
	longest int64   // the greatest distance from a start to its end
}

func (f *features[T]) add(x T, at place) {
	f.list, f.places = append(f.list, x), append(f.places, at)
	f.longest = max(f.longest, int64(at.end)-int64(at.start))
}

func (f *features[T]) Len() int           { return len(f.list) }
func (f *features[T]) Less(i, j int) bool { return f.places[i].compare(f.places[j]) < 0 }
func (f *features[T]) Swap(i, j int) {
	f.list[i], f.list[j] = f.list[j], f.list[i]
	f.places[i], f.places[j] = f.places[j], f.places[i]
}

// sorted returns a function that sorts the features of load.
func sorted[T any](load loadFunc[*features[T]]) loadFunc[*features[T]] {
	return func(ctx context.Context, at assembly.Slice) (*features[T], int64, error) {
		f, size, err := load(ctx, at)
		if err == nil {
			sort.Sort(f)
		}
		return f, size, err
	}
}

// clip returns the bases of a sequence that an interval or an insertion touches.
func clip(on *assembly.Sequence, start, end int) (from, to int64) {
	return max(int64(min(start, end)), 1), min(int64(max(start, end)), on.Length)
}

// readTouching returns the features of a source's reader that overlap start to end, in order.
func readTouching[T any](ctx context.Context, s *Source, r *partReader[*features[T]], sequence string, start,
	end int) ([]T, error) {
	if r.db == nil {
		return nil, nil
	}
	on, err := s.sequence(ctx, sequence)
	if on == nil || err != nil {
		return nil, err
	}

	var found []T
	from, to := clip(on, start, end)
	for position := from; position <= to; {
		if position > from && ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		p, err := r.partAt(ctx, on, position)
		if err != nil {
			return nil, err
		}

		f := p.value
		earliest := position // a feature that starts before it was found in the previous part
		if position == from {
			earliest -= f.longest
		}

		i := sort.Search(len(f.places), func(i int) bool { return int64(f.places[i].start) >= earliest })
		for ; i < len(f.places) && int64(f.places[i].start) <= min(to, p.at.End); i++ {
			if f.places[i].touches(from, to) {
				found = append(found, f.list[i])
			}
		}
		position = p.at.End + 1
	}
	return found, nil
}
