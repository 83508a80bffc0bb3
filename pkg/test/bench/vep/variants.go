//go:build linux

package main

import (
	"cmp"
	"slices"

	"mirrornet/pkg/test/bench/internal/genemodel"
)

// variants returns n sorted variants. Half are uniformly distributed, as in genome sequencing. Half are within 50 bases
// of an exon, as in exome sequencing.
func (model *genomeModel) variants(seed uint64, n int) []genemodel.Change {
	var exons []genemodel.Span
	for _, g := range model.genes {
		for _, t := range g.Transcripts {
			exons = append(exons, t.Exons...)
		}
	}
	slices.SortFunc(exons, func(a, b genemodel.Span) int { return cmp.Or(a.From-b.From, a.To-b.To) })
	exons = slices.Compact(exons)

	r := genemodel.NewRandom(seed, uint64(n))
	list := make([]genemodel.Change, n)
	for i := range list {
		at := 100 + r.IntN(len(model.seq)-200)
		if i%2 == 0 {
			e := exons[r.IntN(len(exons))]
			at = e.From - 50 + r.IntN(e.Len()+100)
		}
		list[i] = r.Change(model.seq, at)
	}

	slices.SortFunc(list, func(a, b genemodel.Change) int { return a.At - b.At })
	return list
}
