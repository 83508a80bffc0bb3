package settings

import (
	"fmt"
	"math"

	"mirrornet/pkg/geo"
	"mirrornet/pkg/region"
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
	list := append(misplaced(m), detours(m)...)
	for _, d := range m.Datasets() {
		list = append(list, publicServerWarnings(declaredOriginsField(d.Name), d.Origins)...)
	}
	for _, r := range m.Regions() {
		list = append(list, publicServerWarnings(replicasField(r.Name), r.Replicas)...)
	}
	return list
}

// misplaced warns about regions that lie far from their country. The usual causes are swapped coordinates, a missing
// sign, or 0, 0 left from a template.
func misplaced(m *region.Map) (list []string) {
	for _, r := range m.Regions() {
		middle, known := geo.CountryPoint(r.Country)
		km := r.Location.DistanceKm(middle)
		if !known || !r.Location.Valid() || km < astrayKm {
			continue
		}
		lat, lon := r.Location.Lat(), r.Location.Lon()
		meant := geo.Point{}
		// The smallest mistakes come first.
		for _, c := range [][2]float64{{lon, lat}, {lat, -lon}, {-lat, lon}, {-lat, -lon}, {lon, -lat}, {-lon, lat},
			{-lon, -lat}} {
			if p, err := geo.At(c[0], c[1]); err == nil && p.DistanceKm(middle) < min(nearKm, km/3) {
				meant = p
				break
			}
		}
		advice := "correct the location or the country"
		if meant.Valid() {
			advice = fmt.Sprintf("write {lat: %v, lon: %v} if you meant that location, or the code of the territory",
				meant.Lat(), meant.Lon())
		} else if km < abroadKm && (lat != 0 || lon != 0) {
			continue
		}
		list = append(list, fmt.Sprintf("region %s: location %s is %.0f km from the centre of its country, %s (%s); %s",
			r.Name, r.Location, math.Round(km/100)*100, geo.CountryName(r.Country), r.Country, advice))
	}
	return list
}
