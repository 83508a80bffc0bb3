package network

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/geo"
)

// routeQuery holds the input and the result of the "Test an address" form.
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

func (v *View) newRouteQuery(a *status.Asked) (q routeQuery) {
	q.Countries = countriesByName()
	if a == nil {
		return q
	}

	q.Addr = display.Truncate(a.Addr)
	q.Country = a.Country
	q.Error = a.Error
	q.Explanation = a.Explanation
	q.Point = a.Point

	if a.AddrIs != "" { // the form does not show the parameter's name
		q.Error = "That is " + a.AddrIs
	}

	x := a.Explanation
	if x == nil {
		return q
	}

	where := display.Place(x.Place)
	switch {
	case a.Addr != "" && where == "":
		q.Name, q.Sentence = a.Addr, a.Addr+" (unknown location)"
	case a.Addr != "":
		q.Name, q.Sentence = a.Addr, a.Addr+", in "+where+","
	case q.Point != nil && where == "":
		q.Name, q.Sentence = "client", "A client at "+coordinates(*q.Point)
	case q.Point != nil:
		q.Name, q.Sentence = where, "A client at "+coordinates(*q.Point)+", in "+where+","
	default:
		q.Name, q.Sentence = where, "A client in "+where
	}

	switch x.Action {
	case "redirect":
		q.Sentence += " would be redirected to " + v.Label(x.Region).Name
	case "proxy":
		q.Sentence += " would be proxied to " + v.Label(x.Region).Name
	case "refuse":
		q.Sentence += " would be refused"
	default:
		q.Sentence += " would be served by " + v.Label(x.Region).Name
	}

	reason := x.Reason
	if where == "" && q.Point == nil { // "nearest region" makes no sense without a location
		for _, c := range x.Candidates {
			if c.Chosen {
				reason = c.Reason
			}
		}
	}
	q.Sentence += suffix(": ", reason) + "."
	return q
}

// Kept returns the parameters that the form passes on.
func (v *View) Kept() map[string]string {
	kept := map[string]string{"range": v.query.Get("range"), "graph": v.query.Get("graph")}
	if v.Chosen {
		kept["region"] = string(v.Selected)
	}

	maps.DeleteFunc(kept, func(_, value string) bool { return value == "" })
	return kept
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
