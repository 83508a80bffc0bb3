package phenotype

import (
	"cmp"
	"context"
	"slices"
	"unsafe"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/assembly"
)

// Filter narrows the annotations of an interval.
type Filter struct {
	Type string // object type; "" matches all
	// Classes, if set, selects only significant annotations of these classes.
	Classes *Classes
}

// long is the length above which annotations are cached. The position index is ordered by start, so finding a
// long annotation in it means scanning every row in between.
const long = 1 << 13

// On finds the annotations on a slice, by position.
func (r *Reader) On(ctx context.Context, s assembly.Slice, f Filter) ([]*Annotation, error) {
	places, err := r.Assembly.Places(ctx, s, r.DB, "phenotype_feature")
	if err != nil {
		return nil, err
	}
	more, args := "", []any(nil)
	if f.Classes != nil {
		more, args = r.facts.classFilter(*f.Classes)
		more = " AND " + significant + more
	}
	if f.Type != "" {
		more, args = more+" AND x.type = ?", append(args, f.Type)
	}
	var out []*Annotation
	for _, p := range places {
		found := r.rows()
		read := func(scan func(...any) error) error { return found.read(scan) }
		sequence, from, to, _, _ := p.Range()
		if !p.Linear() {
			err = r.DB.Each(ctx, columns+" FROM {phenotype_feature} x"+tables+p.Where()+more, append(p.Args(), args...), read)
		} else {
			var far []int64
			if far, err = r.reaching(ctx, sequence, from); err != nil {
				return nil, err
			}
			err = r.DB.Each(ctx, columns+" FROM {phenotype_feature} x"+tables+
				"x.seq_region_id = ? AND x.seq_region_start >= ? AND x.seq_region_start <= ? AND x.seq_region_end >= ?"+more,
				append([]any{sequence, from - long, to, from}, args...), read)
			if err == nil {
				err = genomedb.EachOf(ctx, r.DB, columns+" FROM {phenotype_feature} x"+tables+"1 = 1"+more+
					" AND x.phenotype_feature_id IN (%s)", args, far, read)
			}
		}
		if err != nil {
			return nil, err
		}
		for _, a := range found.all {
			at, ok := p.Carry(a.Start, a.End, 1)
			if ok && at.Start <= s.End && at.End >= s.Start {
				a.Start, a.End, a.Sequence = at.Start, at.End, s.On.Name
				out = append(out, a)
			}
		}
	}
	slices.SortStableFunc(out, func(a, b *Annotation) int {
		return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.End, b.End), cmp.Compare(a.ID, b.ID))
	})
	return out, nil
}

// span is the location of a long annotation.
type span struct{ id, start, end int64 }

// reaching returns the annotations that overlap base and start more than long bases before it.
func (r *Reader) reaching(ctx context.Context, sequence, base int64) (ids []int64, err error) {
	type longKey int64
	all, err := genomedb.Cached(ctx, r.DB, longKey(sequence), func(ctx context.Context) ([]span, int64, error) {
		var found []span
		err := r.DB.Each(ctx, `SELECT phenotype_feature_id, seq_region_start, seq_region_end FROM {phenotype_feature}
			WHERE seq_region_id = ? AND seq_region_end > seq_region_start + ?`, []any{sequence, long},
			func(scan func(...any) error) error {
				var s span
				err := scan(&s.id, &s.start, &s.end)
				found = append(found, s)
				return err
			})
		return found, int64(cap(found)) * int64(unsafe.Sizeof(span{})), err
	})
	if err != nil {
		return nil, err
	}

	for _, s := range all {
		if s.start < base-long && s.end >= base {
			ids = append(ids, s.id)
		}
	}
	return ids, nil
}
