package settings

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"mirrornet/pkg/edge/dashboard/worldmap"
	"mirrornet/pkg/util/geo"
)

const (
	// coastKm allows for the map's coarse outlines, which leave many ports in the sea.
	coastKm = 100
	// cityKm is the radius of a country that is too small for the map, such as Singapore.
	cityKm = 25
)

// A corner is a position in the units of the map's paths.
type corner struct{ x, y float64 }

// outlines holds the polygons of each country on the map.
var outlines = sync.OnceValue(func() map[string][][]corner {
	integer := regexp.MustCompile(`-?\d+`)
	all := map[string][][]corner{}

	for _, country := range worldmap.Countries() {
		for path := range strings.SplitSeq(strings.TrimSuffix(country.Path, "z"), "z") {
			var polygon []corner
			var at corner

			for step := range slices.Chunk(integer.FindAllString(path, -1), 2) { // a start, then relative moves
				dx, _ := strconv.ParseFloat(step[0], 64)
				dy, _ := strconv.ParseFloat(step[1], 64)
				at = corner{at.x + dx, at.y + dy}
				polygon = append(polygon, at)
			}
			all[country.Code] = append(all[country.Code], polygon)
		}
	}
	return all
})

// countryAt returns the code of the country in which a point lies, or "" at sea.
func countryAt(p geo.Point) (found string) {
	nearest := float64(coastKm)

	for _, code := range geo.Countries() {
		km := kmOutside(code, p)

		partOfCity := code == "VA" || code == "MC" // these would claim Rome and Nice
		if outlines()[code] == nil && km < cityKm && !partOfCity {
			return code
		}
		if km < nearest {
			found, nearest = code, km
		}
	}
	return found
}

// kmOutside estimates the distance from a point to a country. It is 0 inside.
func kmOutside(country string, p geo.Point) float64 {
	middle, _ := geo.CountryPoint(country)
	km := p.DistanceKm(middle)

	x, y := worldmap.Project(p)
	x, y = x/worldmap.Scale, y/worldmap.Scale
	inside := false

	for _, polygon := range outlines()[country] {
		for i, a := range polygon {
			b := polygon[(i+1)%len(polygon)]
			dx, dy := b.x-a.x, b.y-a.y

			crossesLatitude := (a.y > y) != (b.y > y)
			if crossesLatitude && x < a.x+(y-a.y)*dx/dy {
				inside = !inside
			}

			along := min(max(((x-a.x)*dx+(y-a.y)*dy)/math.Max(dx*dx+dy*dy, 1), 0), 1)
			closest := worldmap.At((a.x+along*dx)*worldmap.Scale, (a.y+along*dy)*worldmap.Scale)
			if closest.Valid() {
				km = min(km, p.DistanceKm(closest))
			}
		}
	}

	if inside {
		return 0
	}
	return km
}
