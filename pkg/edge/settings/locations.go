package settings

import (
	"fmt"
	"math"
	"slices"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/geo"
)

const (
	// A location more than astrayKm from its country's centre is suspect if swapping or negating its coordinates brings
	// it within nearKm.
	astrayKm = 2000
	nearKm   = 2500
	// abroadKm is farther than any country extends from its centre.
	abroadKm = 7000
)

// RegionWarnings warns about region files that are valid but probably wrong.
func RegionWarnings(m *region.Map) []string {
	list := slices.Concat(misplaced(m), atOnePoint(m), detours(m))
	for _, d := range m.Datasets() {
		list = append(list, problem.Sentences(Keys.publicServerProblems(declaredOriginsField(d.Name), d.Origins))...)
	}
	for _, r := range m.Regions() {
		list = append(list, problem.Sentences(Keys.publicServerProblems(replicasField(r.Name), r.Replicas))...)
	}
	return list
}

// atOnePoint warns about regions with the same location. The usual cause is that both got their country's centre.
func atOnePoint(m *region.Map) (list []string) {
	firstAt := map[geo.Point]region.Name{}
	for _, r := range m.Regions() {
		if r.State == region.Retired {
			continue
		}

		first, taken := firstAt[r.Location]
		if !taken {
			firstAt[r.Location] = r.Name
			continue
		}
		list = append(list, fmt.Sprintf("region %s: location %s is also that of region %s, so distance cannot divide "+
			"clients between them; write the servers' own lat and lon in both files", r.Name, r.Location, first))
	}
	return list
}

// misplaced warns about regions that lie far from their country. The usual causes are a wrong code, swapped
// coordinates, a missing sign, or 0, 0 left from a template.
func misplaced(m *region.Map) (list []string) {
	for _, r := range m.Regions() {
		middle, known := geo.CountryPoint(r.Country)
		km := r.Location.DistanceKm(middle)
		if !known || !r.Location.Valid() || km < astrayKm || kmOutside(r.Country, r.Location) < coastKm {
			continue
		}

		actual := countryAt(r.Location)
		meant := meantLocation(r, middle, actual != "")
		isTemplate := r.Location.Lat() == 0 && r.Location.Lon() == 0

		var advice string
		switch {
		case actual != "" && meant.Valid():
			advice = fmt.Sprintf("write {lat: %v, lon: %v} if you meant that location, or country: %s",
				meant.Lat(), meant.Lon(), actual)
		case actual != "":
			advice = fmt.Sprintf("write country: %s, or correct the location", actual)
		case meant.Valid():
			advice = fmt.Sprintf("write {lat: %v, lon: %v} if you meant that location, or the code of the territory",
				meant.Lat(), meant.Lon())
		case km >= abroadKm || isTemplate:
			advice = "correct the location or the country"
		default:
			continue
		}

		where := "is"
		if actual != "" {
			where = fmt.Sprintf("lies in %s (%s),", geo.CountryName(actual), actual)
		}
		list = append(list, fmt.Sprintf("region %s: location %s %s %.0f km from the centre of its country, %s (%s); %s",
			r.Name, r.Location, where, math.Round(km/100)*100, geo.CountryName(r.Country), r.Country, advice))
	}
	return list
}

// meantLocation swaps and negates a region's coordinates until they are near the middle of its country. If the written
// location is on land, it may be right, so the result must lie in the country. The result is invalid if none does.
func meantLocation(r region.Region, middle geo.Point, onLand bool) geo.Point {
	lat, lon := r.Location.Lat(), r.Location.Lon()
	limit := min(nearKm, r.Location.DistanceKm(middle)/3)

	// The smallest mistakes come first.
	for _, c := range [][2]float64{{lon, lat}, {lat, -lon}, {-lat, lon}, {-lat, -lon}, {lon, -lat}, {-lon, lat},
		{-lon, -lat}} {
		p, err := geo.At(c[0], c[1])
		if err != nil || p.DistanceKm(middle) >= limit {
			continue
		}
		if !onLand || kmOutside(r.Country, p) < coastKm {
			return p
		}
	}
	return geo.Point{}
}
