package geo

import (
	_ "embed"
	"encoding/csv"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// A Place is a client's location. Any field may be empty. The zero Place is an unknown location.
type Place struct {
	Country   string // ISO 3166-1 alpha-2, upper case; "" unknown
	Continent string // AF AN AS EU NA OC SA; "" unknown
	City      string // English name; "" unknown
	Point     Point  // invalid if unknown
	// AccuracyKm is the radius around Point that contains the client. It is 0 if the database gives no radius.
	AccuracyKm int
	ASN        uint32 // autonomous system; 0 unknown
}

// Known reports whether p has a point, a country or a continent. An ASN alone does not count.
func (p Place) Known() bool {
	return p.Point.Valid() || p.Country != "" || p.Continent != ""
}

type country struct {
	name      string
	continent string
	point     Point
}

//go:embed countries.csv
var countriesCSV string

// countries parses the table on first use. It skips bad rows, which TestCountries detects.
var countries = sync.OnceValue(func() map[string]country {
	rows, _ := csv.NewReader(strings.NewReader(countriesCSV)).ReadAll()
	m := make(map[string]country, len(rows))
	for _, row := range rows {
		lat, err1 := strconv.ParseFloat(row[2], 64)
		lon, err2 := strconv.ParseFloat(row[3], 64)
		point, err3 := At(lat, lon)
		if err1 != nil || err2 != nil || err3 != nil {
			continue // the header row
		}
		m[row[0]] = country{name: row[4], continent: row[1], point: point}
	}
	return m
})

// CountryPoint returns a representative point inside a country. The code is ISO 3166-1 alpha-2 in upper case, XK
// or AN.
func CountryPoint(code string) (Point, bool) {
	c, ok := countries()[code]
	return c.point, ok
}

// CountryName is the English name of a country; "" for an unknown code.
func CountryName(code string) string { return countries()[code].name }

// Countries returns all country codes, sorted.
func Countries() []string { return slices.Sorted(maps.Keys(countries())) }

// ContinentOf is the continent of a country: AF, AN, AS, EU, NA, OC or SA; ""
// for an unknown code.
func ContinentOf(code string) string { return countries()[code].continent }

// KnownCountry reports whether code names a country, in upper case.
func KnownCountry(code string) bool {
	_, ok := countries()[code]
	return ok
}

// KnownContinent reports whether code is AF, AN, AS, EU, NA, OC or SA.
func KnownContinent(code string) bool {
	switch code {
	case "AF", "AN", "AS", "EU", "NA", "OC", "SA":
		return true
	}
	return false
}
