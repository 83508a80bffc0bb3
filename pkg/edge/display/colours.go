package display

import (
	"cmp"
	"slices"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// bandColours has a region colour of base.css for each 30 degrees of longitude, from west to east.
var bandColours = [...]int{11, 5, 9, 3, 4, 7, 2, 10, 8, 1, 6, 12}

const bands = len(bandColours)

// spareBands lend their colours in this order. The first, in the Pacific, is least likely to get a region of its own.
var spareBands = []int{0, 7, 2, 11, 8, 10, 1, 4, 5, 9, 3, 6}

// regionColours gives the first name in each band that band's colour, so a region in another band never changes it.
// The other regions take free colours.
func regionColours(regions []status.Region) map[region.Name]int {
	colours := make(map[region.Name]int, len(regions))
	var uses [bands]int
	take := func(name region.Name, band int) {
		colours[name] = bandColours[band]
		uses[band]++
	}

	var others []status.Region
	byName := func(a, b status.Region) int { return cmp.Compare(a.Name, b.Name) }
	for _, r := range slices.SortedFunc(slices.Values(regions), byName) {
		if r.Location != nil && uses[bandOf(r)] == 0 {
			take(r.Name, bandOf(r))
		} else {
			others = append(others, r)
		}
	}

	for _, r := range others {
		take(r.Name, slices.MinFunc(spareBands, func(a, b int) int { return uses[a] - uses[b] }))
	}
	return colours
}

func bandOf(r status.Region) int { return max(int(r.Location.Lon+180), 0) / 30 % bands }
