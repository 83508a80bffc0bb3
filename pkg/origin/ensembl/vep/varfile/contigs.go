package varfile

import (
	"cmp"
	"iter"
	"slices"
)

// Longest returns up to n contigs. It keeps their order unless it must drop some.
func Longest(all iter.Seq[Contig], n int) (list []Contig) {
	dropped := false
	drop := func() {
		slices.SortStableFunc(list, func(a, b Contig) int { return cmp.Compare(b.Length, a.Length) })
		list, dropped = list[:n], true
	}

	for c := range all {
		if !dropped || c.Length > list[n-1].Length {
			list = append(list, c)
		}
		if len(list) == 2*n {
			drop()
		}
	}
	if len(list) > n {
		drop()
	}
	return list
}
