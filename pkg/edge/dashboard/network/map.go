package network

import (
	"fmt"
	"html/template"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/edge/dashboard/worldmap"
	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/geo"
)

// mapView holds the elements of the map.
type mapView struct {
	Land      []land
	Stripes   []int // the colours of the countries that moved
	Routes    []route
	Marks     []*mark
	Pins      []*pin // the visitor and the tested client
	MovedFrom string // the regions that lost countries
	Beyond    string // the regions without a location
	Compared  int    // pairs of marks and labels compared; a measure of the layout's cost
}

// land is one country.
type land struct {
	code, path, title string
	region            region.Name // empty if no region serves it
	colour            int
	moved             bool
}

// Shapes returns the SVG paths of all countries, without outlines if live is set. Doing this in the template would
// double the render time.
func (m mapView) Shapes(live bool) template.HTML {
	var b strings.Builder
	b.Grow(100_000)
	for _, l := range m.Land {
		b.WriteString(`<path data-key="` + l.code + `"`) // codes and outlines are generated, so they need no escaping
		if !live {
			b.WriteString(` d="` + l.path + `"`)
		}
		if l.region != "" {
			fmt.Fprintf(&b, ` class="region-%d" data-of="%s"`, l.colour, template.HTMLEscapeString(string(l.region)))
		}
		if l.moved {
			fmt.Fprintf(&b, ` fill="url(#stripes-%d)"`, l.colour)
		}
		b.WriteString("><title>" + template.HTMLEscapeString(l.title) + "</title></path>")
	}
	return template.HTML(b.String())
}

// route is the line from a client to its region.
type route struct{ Class, Path string }

// mark is a region on the map.
type mark struct {
	spot
	Region   region.Name
	Colour   int
	State    string
	URL      string
	Title    string
	Selected bool
}

// pin is a client on the map.
type pin struct {
	spot
	Class, Title string
	to           region.Name
}

func (v *View) drawMap(visit *status.Visit) mapView {
	var m mapView
	labels := display.RegionLabels(visit.Report.Regions)
	v.drawCountries(&m, labels)
	v.drawRegions(&m, labels)

	if v.Ops == nil { // an operator is not a client of the API
		m.addPin("you", "You", placePoint(visit.Decision.Place), v.Here())
	}
	if x := v.Asked.Explanation; x != nil {
		at := point(v.Asked.Point)
		if !at.Valid() {
			at = placePoint(x.Place)
		}
		m.addPin("asked", v.Asked.Name, at, x.Nearest)
	}

	m.arrange()
	return m
}

// drawCountries gives each country the colour of the region that serves it now.
func (v *View) drawCountries(m *mapView, labels map[region.Name]display.Label) {
	report := &v.visit.Report
	for _, c := range worldmap.Countries() {
		l := land{code: c.Code, path: c.Path, title: geo.CountryName(c.Code), region: report.Nearest[c.Code]}
		l.colour = labels[l.region].Colour
		l.title += suffix(": ", labels[l.region].Name)

		if from, moved := report.Moved[c.Code]; moved {
			l.moved = true
			l.title += ", moved from " + labels[from].Name
			m.Stripes = append(m.Stripes, l.colour)
		}
		m.Land = append(m.Land, l)
	}
	slices.Sort(m.Stripes)
	m.Stripes = slices.Compact(m.Stripes)

	var losers []string
	for _, name := range slices.Sorted(maps.Keys(v.coverage.Moved)) {
		losers = append(losers, labels[name].Name)
	}
	m.MovedFrom = listed(losers)
}

// drawRegions adds a mark for each region that has a location.
func (v *View) drawRegions(m *mapView, labels map[region.Name]display.Label) {
	var beyond []string
	troubled := 0
	for _, g := range v.visit.Report.Regions {
		label, at := labels[g.Name], point(g.Location)
		if !at.Valid() {
			beyond = append(beyond, label.Name)
			continue
		}

		k := &mark{Region: g.Name, Colour: label.Colour, State: display.StateClass(g.Condition()), URL: v.link(g.Name)}
		k.Selected = g.Name == v.Selected
		k.Title = label.Name + " is " + strings.ToLower(display.StateWord(g.Condition()))
		k.x, k.y = worldmap.Project(at)
		k.name = label.Name
		k.important = k.Selected || g.Name == v.Here()

		if display.Working(g) {
			k.swatch = true
		} else {
			k.trouble = display.StateWord(g.Condition())
			k.important = k.important || troubled < maxTroubled
			troubled++
		}
		m.Marks = append(m.Marks, k)
	}
	m.Beyond = listed(beyond)
}

// addPin adds a client, if its location is known.
func (m *mapView) addPin(class, name string, at geo.Point, to region.Name) {
	if !at.Valid() {
		return
	}

	p := &pin{name: name, important: true, Class: class, Title: name, to: to}
	p.x, p.y = worldmap.Project(at)
	m.Pins = append(m.Pins, p)
}

// arrange moves overlapping marks apart, joins each client to its region and places the labels.
func (m *mapView) arrange() {
	var spots []*spot
	for _, p := range m.Pins {
		spots = append(spots, &p.spot)
	}
	for _, k := range m.Marks {
		spots = append(spots, &k.spot)
	}

	labelled := spots
	if len(spots) > maxLabelled {
		labelled = slices.DeleteFunc(slices.Clone(spots), func(s *spot) bool { return !s.important })
	} else {
		m.Compared = separate(spots[len(m.Pins):]) // a client in a region's city lies below its mark
	}

	details := slices.Clone(landPoints())
	for _, p := range m.Pins {
		if i := slices.IndexFunc(m.Marks, func(k *mark) bool { return k.Region == p.to }); i >= 0 {
			path, points := arc(p.position, m.Marks[i].position)
			m.Routes = append(m.Routes, route{p.Class, path})
			details = append(details, points...)
		}
	}

	for _, size := range labelSizes {
		m.Compared += place(spots, labelled, size, details)
	}
}

// arc returns the SVG path of a curve from a to b, and some points on it. If the shorter way crosses the edge of the
// map, the path has the curve twice: once leaving, and once arriving.
func arc(a, b position) (path string, points []position) {
	const bend, samples = 0.2, 100

	turn := worldmap.Width * math.Round((a.x-b.x)/worldmap.Width)
	b.x += turn
	control := position{(a.x+b.x)/2 + bend*(b.y-a.y), (a.y+b.y)/2 - bend*(b.x-a.x)}

	for _, shift := range slices.Compact([]float64{0, -turn}) {
		path += "M" + a.shifted(shift).String() + "Q" + control.shifted(shift).String() + " " + b.shifted(shift).String()
		for i := range samples {
			f := float64(i) / samples
			points = append(points, a.towards(control, f).towards(control.towards(b, f), f).shifted(shift))
		}
	}
	return path, points
}

func point(l *status.Location) geo.Point {
	if l == nil {
		return geo.Point{}
	}
	p, _ := geo.At(l.Lat, l.Lon)
	return p
}

// placePoint returns a client's coordinates, or else the centre of its country.
func placePoint(p status.Place) geo.Point {
	if at := point(p.Point); at.Valid() {
		return at
	}
	at, _ := geo.CountryPoint(p.Country)
	return at
}

// units formats a coordinate of a drawing.
func units(f float64) string { return strconv.FormatFloat(math.Round(f*10)/10, 'f', -1, 64) }
