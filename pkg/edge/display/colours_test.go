package display

import (
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

func regionAt(name region.Name, longitude float64) status.Region {
	return status.Region{Name: name, Location: &status.Location{Lon: longitude}}
}

func TestNewRegionRecoloursNoOther(t *testing.T) {
	var regions []status.Region
	want := map[region.Name]int{}

	for _, added := range []struct {
		status.Region
		colour int
	}{
		{regionAt("useast", -77.5), 3}, {regionAt("europe", 0.2), 2}, {regionAt("asia", 103.8), 1},
		{regionAt("seoul", 127), 6}, {regionAt("tokyo", 139.7), 11}, {regionAt("brazil", -46.6), 4},
		{regionAt("africa", 36.8), 10}, {regionAt("uswest", -122.7), 5}, {status.Region{Name: "unplaced"}, 9},
	} {
		regions = append(regions, added.Region)
		want[added.Name] = added.colour

		if got := regionColours(regions); !maps.Equal(got, want) {
			t.Fatalf("with %s, the colours are %v, want %v", added.Name, got, want)
		}
	}
}

func TestColoursRepeatOnlyWhenAllAreTaken(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		longitude := rapid.OneOf(rapid.Float64Range(-180, 180), rapid.SampledFrom([]float64{-180, 0, 180}))

		var regions []status.Region
		for i, at := range rapid.SliceOfN(longitude, 1, 26).Draw(t, "longitudes") {
			regions = append(regions, regionAt(region.Name(rune('a'+i)), at))
		}

		used := slices.Compact(slices.Sorted(maps.Values(regionColours(regions))))
		if want := min(len(regions), bands); len(used) != want {
			t.Fatalf("%d regions have the colours %v, want %d different ones", len(regions), used, want)
		}
	})
}
