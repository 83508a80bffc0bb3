package phenotype

import (
	"cmp"
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/longfeature"
)

// Filter narrows the annotations of an interval.
type Filter struct {
	Type string // object type; "" matches all
	// Classes, if set, selects only significant annotations of these classes.
	Classes *Classes
}

// On finds the annotations on a slice, by position.
func (r *Reader) On(ctx context.Context, s assembly.Slice, f Filter) ([]*Annotation, error) {
	places, err := r.Assembly.Places(ctx, s, r.DB, "phenotype_feature")
	if err != nil {
		return nil, err
	}
	more, args := "", []any(nil)
	if f.Classes != nil {
		more, args = r.lookups.classFilter(*f.Classes)
		more = " AND " + significant + more
	}
	if f.Type != "" {
		more, args = more+" AND x.type = ?", append(args, f.Type)
	}

	var out []*Annotation
	for _, p := range places {
		found, err := r.onPlace(ctx, p, more, args)
		if err != nil {
			return nil, err
		}

		for _, a := range found {
			at, ok := p.Carry(a.Start, a.End, 1)
			if ok && at.Start <= s.End && at.End >= s.Start {
				a.Sequence = s.On.Name
				a.Start, a.End = at.Start, at.End
				out = append(out, a)
			}
		}
	}
	slices.SortStableFunc(out, func(a, b *Annotation) int {
		return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.End, b.End), cmp.Compare(a.ID, b.ID))
	})
	return out, nil
}

// onPlace reads the annotations of a place that meet a further condition.
func (r *Reader) onPlace(ctx context.Context, p *assembly.Place, more string, args []any) ([]*Annotation, error) {
	const query = columns + " FROM {phenotype_feature} x" + tables

	found := r.rows()
	read := func(scan func(...any) error) error { return found.read(scan) }
	if !p.Linear() {
		err := r.DB.Each(ctx, query+p.Where()+more, append(p.Args(), args...), read)
		return found.all, err
	}

	sequence, from, to, _, _ := p.Range()
	search := longfeature.Search{Table: "phenotype_feature", Key: "phenotype_feature_id", Sequence: sequence,
		Position: from}
	long, first, err := search.Run(ctx, r.DB)
	if err != nil {
		return nil, err
	}

	const near = "x.seq_region_id = ? AND x.seq_region_start >= ? AND x.seq_region_start <= ? AND x.seq_region_end >= ?"
	if err := r.DB.Each(ctx, query+near+more, append([]any{sequence, first, to, from}, args...), read); err != nil {
		return nil, err
	}

	err = genomedb.EachOf(ctx, r.DB, query+"1 = 1"+more+" AND x.phenotype_feature_id IN (%s)", args,
		longfeature.IDs(long), read)
	return found.all, err
}
