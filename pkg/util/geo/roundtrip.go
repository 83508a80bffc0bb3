package geo

import (
	_ "embed"
	"encoding/csv"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
)

const (
	// typicalPerKm is the default round-trip time per km, in ms. The median of the measured paths of at least
	// 1,000 km is 0.0166.
	typicalPerKm = 0.0165
	// lastMile is the constant part of a round trip, in ms.
	lastMile = 2
	// influenceKm is the distance at which a city's measurements have half their weight.
	influenceKm = 700
	// shortKm is the minimum length of a path that is used to predict others.
	shortKm = 1000
	// typicalWeight is the weight of typicalPerKm. It dominates when no city is near.
	typicalWeight = 0.05
)

// roundTripsCSV holds the median round trips between data centres in ms, of 30 days
// to 2 July 2026. Source: Microsoft, "Azure network round-trip latency statistics"
// (MicrosoftDocs/azure-docs), CC BY 4.0. The coordinates were added.
//
//go:embed roundtrips.csv
var roundTripsCSV string

// city is a city with measured round trips.
type city struct {
	name, country string
	at            Point
	trips         []float64 // ms, by city
	perKm         []float64 // ms, by city; 0 for cities closer than shortKm
	end           end
}

// cities parses the table on first use.
var cities = sync.OnceValue(func() []city {
	table := csv.NewReader(strings.NewReader(roundTripsCSV))
	table.FieldsPerRecord = -1 // the table is triangular
	rows, _ := table.ReadAll()
	rows = rows[1:]
	all := make([]city, len(rows))
	for i, row := range rows {
		lat, _ := strconv.ParseFloat(row[2], 64)
		lon, _ := strconv.ParseFloat(row[3], 64)
		at, _ := At(lat, lon)
		all[i] = city{name: row[0], country: row[1], at: at, trips: make([]float64, len(rows))}
		for j := range i { // round trips are symmetric
			all[i].trips[j], _ = strconv.ParseFloat(row[4+j], 64)
			all[j].trips[i] = all[i].trips[j]
		}
	}
	for i := range all {
		c := &all[i]
		c.end = endAt(all, c.at)
		c.perKm = make([]float64, len(all))
		for j := range all {
			if km := c.at.DistanceKm(all[j].at); km >= shortKm {
				c.perKm[j] = c.trips[j] / km
			}
		}
	}
	return all
})

// A Site is a server location with precomputed data for round-trip estimates.
type Site struct {
	at    Point
	perKm []float64 // ms, by source city
}

// NewSite returns the Site at a point.
func NewSite(at Point) *Site {
	all := cities()
	s := &Site{at: at, perKm: make([]float64, len(all))}
	if !at.valid {
		return s
	}
	near := make([]float64, len(all))
	for i := range all {
		near[i] = cityWeight(at.DistanceKm(all[i].at))
	}
	for i := range all {
		sum, weights := typicalPerKm*typicalWeight, typicalWeight
		for j := range all {
			if perKm := all[i].perKm[j]; perKm > 0 {
				sum += near[j] * perKm
				weights += near[j]
			}
		}
		s.perKm[i] = sum / weights
	}
	return s
}

// cityWeight returns the weight of a city's measurements for a place km away.
func cityWeight(km float64) float64 {
	square := km * km / (influenceKm * influenceKm)
	return 1 / (1 + square*square)
}

// end is the client's end of a network path.
type end struct {
	at      Point
	weights []float64 // by city; these and typical sum to 1
	typical float64
	share   float64 // of the population; the shares of a Reach sum to 1
}

func endAt(all []city, at Point) end {
	e := end{at: at, weights: make([]float64, len(all)), typical: typicalWeight}
	sum := typicalWeight
	for i := range all {
		e.weights[i] = cityWeight(at.DistanceKm(all[i].at))
		sum += e.weights[i]
	}
	for i := range e.weights {
		e.weights[i] /= sum
	}
	e.typical /= sum
	return e
}

func (e *end) roundTrip(s *Site) float64 {
	perKm := e.typical * typicalPerKm
	for i, w := range e.weights {
		perKm += w * s.perKm[i]
	}
	return lastMile + e.at.DistanceKm(s.at)*perKm
}

// Reach models a client's connectivity. The zero Reach stands for an unknown location.
type Reach struct {
	ends    []end
	gateway *city
	detour  float64 // distance factor for paths that avoid the gateway
}

// ReachOf returns the Reach of a client at a point. If the point is invalid, it averages over the country. If
// the country is empty too, it averages over the continent.
func ReachOf(at Point, country, continent string) Reach {
	all := cities()
	r := Reach{}
	if g, ok := gateways()[country]; ok {
		r.gateway, r.detour = &all[slices.IndexFunc(all, func(c city) bool { return c.name == g.city })], g.detour
	}

	if at.valid {
		r.ends = []end{endAt(all, at)}
	} else if populations := populationEnds()[country]; populations != nil {
		r.ends = populations
		return r
	} else if country != "" {
		for i := range all {
			if all[i].country == country {
				r.ends = append(r.ends, all[i].end)
			}
		}
		if point, ok := CountryPoint(country); ok && r.ends == nil {
			r.ends = []end{endAt(all, point)}
		}
	} else if continent != "" {
		for i := range all {
			if ContinentOf(all[i].country) == continent {
				r.ends = append(r.ends, all[i].end)
			}
		}
	}

	for i := range r.ends {
		r.ends[i].share = 1 / float64(len(r.ends))
	}
	return r
}

// Known reports whether round trips can be estimated.
func (r Reach) Known() bool { return r.ends != nil }

// RoundTrip estimates the round-trip time to a site, in ms. It is +Inf if either location is unknown.
func (r Reach) RoundTrip(s *Site) float64 {
	if r.ends == nil || !s.at.valid {
		return math.Inf(1)
	}
	sum := 0.0
	for i := range r.ends {
		e := &r.ends[i]
		if r.gateway == nil {
			sum += e.share * e.roundTrip(s)
			continue
		}
		over := e.at.DistanceKm(r.gateway.at)*typicalPerKm + r.gateway.end.roundTrip(s)
		sum += e.share * min(over, lastMile+r.detour*typicalPerKm*e.at.DistanceKm(s.at))
	}
	return sum
}
