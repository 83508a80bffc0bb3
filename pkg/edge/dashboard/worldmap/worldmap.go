// Package worldmap provides the outlines of countries as SVG paths, and the projection that places points on them.
//
// # Decisions
//
// The map uses Gall's stereographic projection. Its inverse has a closed form, so a click converts to coordinates.
// North is up everywhere. Populated latitudes are larger than on an equirectangular map, without Mercator's polar
// distortion.
//
// gen.go generates land.txt from Natural Earth 1:110m (public domain). It simplifies arcs before joining them, so
// neighbours keep a common border. Antarctica is omitted. So are tiny islands, unless they make up the whole country.
package worldmap

import (
	_ "embed"
	"math"
	"strings"
	"sync"

	"mirrornet/pkg/util/geo"
)

//go:generate go run gen.go countries-110m.json

// Width and Height give the size of the map. The origin is at the upper left.
const (
	Width  = 1000
	Height = 555
)

// Scale converts the coordinates in a Path to map units. Paths use integers to stay short.
const Scale = 0.1

// Latitudes of the top and bottom edges.
const (
	north = 84
	south = -57
)

// Constants of the projection, chosen so that 360° span Width.
var (
	radius  = Width * math.Sqrt2 / (2 * math.Pi)
	stretch = radius * (1 + math.Sqrt2/2)
	top     = stretch * math.Tan(north*math.Pi/360)
)

// Project returns the position of p on the map. It clamps the latitude to the map's edges. An invalid p maps to the
// centre.
func Project(p geo.Point) (x, y float64) {
	if !p.Valid() {
		return Width / 2, Height / 2
	}
	lat := min(max(p.Lat(), south), north)
	return Width/2 + radius*p.Lon()*math.Pi/180/math.Sqrt2, min(max(top-stretch*math.Tan(lat*math.Pi/360), 0), Height)
}

// At is the inverse of [Project]. It returns an invalid point if x, y is off the map.
func At(x, y float64) geo.Point {
	if !(x >= 0 && x <= Width && y >= 0 && y <= Height) {
		return geo.Point{}
	}
	lon := (x - Width/2) * math.Sqrt2 / radius * 180 / math.Pi
	p, _ := geo.At(2*math.Atan((top-y)/stretch)*180/math.Pi, min(max(lon, -180), 180)) // clamp rounding errors
	return p
}

// Country is the outline of one country.
type Country struct {
	Code string // ISO 3166-1 alpha-2, or XK
	Path string // SVG path data in units of Scale
}

//go:embed land.txt
var land string

// Countries returns the countries that are large enough to draw, sorted by code. Callers must not modify the list.
var Countries = sync.OnceValue(func() (list []Country) {
	for line := range strings.Lines(land) {
		if code, path, ok := strings.Cut(strings.TrimSpace(line), " "); ok {
			list = append(list, Country{code, path})
		}
	}
	return list
})
