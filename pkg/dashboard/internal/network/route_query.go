package network

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/dashboard/internal/display"
	"mirrornet/pkg/geo"
	"mirrornet/pkg/status"
)

// routeQuery holds the input and the result of the "Test routing" form.
type routeQuery struct {
	Name        string // label of the location on the map
	Addr        string
	Country     string
	Error       string
	Point       *status.Location
	Explanation *status.Explanation
	Countries   []country
	Sentence    string
}

type country struct{ Code, Name string }

// countriesByName returns all countries sorted by name. Callers must not modify the list.
var countriesByName = sync.OnceValue(func() (list []country) {
	for _, code := range geo.Countries() {
		list = append(list, country{code, geo.CountryName(code)})
	}
	slices.SortFunc(list, func(a, b country) int { return cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
	return list
})

func newRouteQuery(a *status.Asked) (v routeQuery) {
	v.Countries = countriesByName()
	if a == nil {
		return v
	}

	v.Addr, v.Country, v.Error, v.Explanation, v.Point = display.Truncate(a.Addr), a.Country, a.Error, a.Explanation,
		a.Point
	if rest, ok := strings.CutPrefix(v.Error, "addr is "); ok { // the form does not show the parameter's name
		v.Error = "That is " + rest
	}

	x := a.Explanation
	if x == nil {
		return v
	}

	where := display.Place(x.Place)
	switch {
	case a.Addr != "" && where == "":
		v.Name, v.Sentence = a.Addr, a.Addr+" (unknown location)"
	case a.Addr != "":
		v.Name, v.Sentence = a.Addr, a.Addr+", in "+where+","
	case v.Point != nil && where == "":
		v.Name, v.Sentence = "client", "A client at "+coordinates(*v.Point)
	case v.Point != nil:
		v.Name, v.Sentence = where, "A client at "+coordinates(*v.Point)+", in "+where+","
	default:
		v.Name, v.Sentence = where, "A client in "+where
	}

	switch x.Action {
	case "redirect":
		v.Sentence += " would be redirected to " + string(x.Region)
	case "proxy":
		v.Sentence += " would be proxied to " + string(x.Region)
	case "refuse":
		v.Sentence += " would be refused"
	default:
		v.Sentence += " would be served by " + string(x.Region)
	}

	reason := x.Reason
	if where == "" && v.Point == nil { // "nearest region" makes no sense without a location
		for _, c := range x.Candidates {
			if c.Chosen {
				reason = c.Reason
			}
		}
	}
	v.Sentence += suffix(": ", reason) + "."
	return v
}

// Rule returns the candidate's rule, or "" if its reason already names the rule.
func (routeQuery) Rule(c status.Candidate) string {
	if strings.Contains(c.Reason, c.Rule) {
		return ""
	}
	return c.Rule
}

func coordinates(l status.Location) string {
	ns, ew := "N", "E"
	if l.Lat < 0 {
		ns, l.Lat = "S", -l.Lat
	}
	if l.Lon < 0 {
		ew, l.Lon = "W", -l.Lon
	}
	return fmt.Sprintf("%.1f° %s, %.1f° %s", l.Lat, ns, l.Lon, ew)
}
