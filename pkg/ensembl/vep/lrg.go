package vep

import (
	"context"
	"strings"

	"mirrornet/pkg/genomedb/assembly"
)

// isLRG reports whether on is a Locus Reference Genomic (LRG) sequence, a stable reference for one gene.
func isLRG(on *assembly.Sequence) bool { return strings.EqualFold(on.System.Name, "lrg") }

// lrgCounterpart maps a variant from a chromosome to an LRG, or the reverse. It returns nil if there is no mapping.
func (r *recoder) lrgCounterpart(ctx context.Context, v *variant) (*variant, error) {
	to := assembly.System{Name: "lrg"}
	if r.assembly.SystemNamed(to.Name, "") == nil {
		return nil, nil
	}
	if isLRG(v.on) {
		to.Name = "chromosome"
	}
	low, high := min(v.Start, v.End), max(v.Start, v.End)
	parts, err := r.assembly.Convert(ctx, assembly.Slice{On: v.on, Start: int64(low), End: int64(high), Strand: 1}, to)
	if err != nil || len(parts) != 1 {
		return nil, err
	}
	at := parts[0].To
	if at.On.ID == v.on.ID || int(at.End-at.Start) != high-low {
		return nil, nil
	}
	t := *v
	t.on, t.sequence, t.strand, t.each = at.On, at.On.Name, v.strand*at.Strand, nil
	t.Start, t.End = int(at.Start), int(at.End)
	if v.Start > v.End {
		t.Start, t.End = t.End, t.Start
	}
	if v.structural {
		t.setStructural()
	} else {
		t.setAlleles(t.alleles, r.minimal)
	}

	for _, a := range t.each {
		a.Rules = r.rules
	}
	return &t, nil
}
