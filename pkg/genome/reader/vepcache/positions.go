package vepcache

import (
	"cmp"
	"slices"
	"sort"
	"unsafe"
)

// positions finds the items of a file by position. Call sort after the last add.
type positions []position

type position struct {
	start, end int32
	upTo       int32  // the highest end so far
	item       uint32 // an index or an offset
}

func (list *positions) add(start, end, item int) {
	clamp := func(n int) int32 { return int32(min(max(n, 0), maxStart)) }
	*list = append(*list, position{start: clamp(start), end: clamp(end), item: uint32(item)})
}

func (list positions) sort() {
	slices.SortFunc(list, func(a, b position) int { return cmp.Compare(a.start, b.start) })

	upTo := int32(0)
	for i := range list {
		upTo = max(upTo, list[i].end)
		list[i].upTo = upTo
	}
}

// overlapping returns the items that overlap first to last, in ascending order.
func (list positions) overlapping(first, last int) (items []uint32) {
	from := sort.Search(len(list), func(i int) bool { return int(list[i].upTo) >= first })
	for _, p := range list[from:] {
		if int(p.start) > last {
			break
		}
		if int(p.end) >= first {
			items = append(items, p.item)
		}
	}

	slices.Sort(items)
	return items
}

func (list positions) size() int64 { return int64(cap(list)) * int64(unsafe.Sizeof(position{})) }
