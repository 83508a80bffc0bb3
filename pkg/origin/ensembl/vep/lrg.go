package vep

import (
	"context"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// lrgCounterpart maps a variant from a chromosome to an LRG, or the reverse. It returns nil if there is no mapping.
func (r *recoder) lrgCounterpart(ctx context.Context, v *variant.Variant) (*variant.Variant, error) {
	to := assembly.System{Name: "lrg"}
	if r.data.Assembly.SystemNamed(to.Name, "") == nil {
		return nil, nil
	}
	if input.IsLRG(v.On) {
		to.Name = "chromosome"
	}
	low, high := min(v.Start, v.End), max(v.Start, v.End)
	parts, err := r.data.Assembly.Convert(ctx, assembly.Slice{On: v.On, Start: int64(low), End: int64(high), Strand: 1},
		to)
	if err != nil || len(parts) != 1 {
		return nil, err
	}
	at := parts[0].To
	if at.On.ID == v.On.ID || int(at.End-at.Start) != high-low {
		return nil, nil
	}

	t := *v
	t.On = at.On
	t.Sequence = at.On.Name
	t.Strand = v.Strand * at.Strand
	t.Each = nil

	t.Start, t.End = int(at.Start), int(at.End)
	if v.Start > v.End {
		t.Start, t.End = t.End, t.Start
	}
	if v.Structural {
		t.SetStructural()
	} else {
		t.SetAlleles(t.Alleles, r.reader.Options.Minimal)
	}

	for _, a := range t.Each {
		a.Rules = r.data.Rules
	}
	return &t, nil
}
