package display

import (
	"cmp"
	"slices"

	"mirrornet/pkg/region"
	"mirrornet/pkg/status"
)

// bandColours has a region colour of base.css for each 30 degrees of longitude, from west to east.
var bandColours = [...]int{11, 5, 9, 3, 4, 7, 2, 10, 8, 1, 6, 12}

const bands = len(bandColours)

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

	// Each search begins on the other side of the world, so regions of different bands rarely want the same colour.
	for _, r := range others {
		band := (bandOf(r) + bands/2) % bands
		for uses[band] > slices.Min(uses[:]) {
			band = (band + 1) % bands
		}
		take(r.Name, band)
	}
	return colours
}

// bandOf returns an index of bandColours. A region without a location counts as one at longitude 0.
func bandOf(r status.Region) int {
	longitude := cmp.Or(r.Location, &status.Location{}).Lon
	return max(int(longitude+180), 0) / 30 % bands
}
