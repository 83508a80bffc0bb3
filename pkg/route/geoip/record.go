package geoip

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/oschwald/geoip2-golang/v2"
	"github.com/oschwald/maxminddb-golang/v2"

	"mirrornet/pkg/util/geo"
)

// A layout reads the records of one family of databases. Publishers sell the same
// records under many database types, so the fields decide, and not the type.
type layout func(maxminddb.Result) (geo.Place, error)

// layouts are tried in this order when a database is opened.
var layouts = map[kind][]layout{
	places:  {nestedPlace, flatPlace, flatCountry, plainCountry},
	numbers: {asnNumber, asnText},
}

// nestedPlace reads the records of MaxMind's City, Country, Enterprise, Precision
// and Shield databases, and of DB-IP's. Country databases lack city and location.
// The record is decoded without geoip2.Reader, which refuses database types that it
// does not list.
func nestedPlace(result maxminddb.Result) (geo.Place, error) {
	var record geoip2.City
	if err := result.Decode(&record); err != nil {
		return geo.Place{}, err
	}
	// The country where a network is registered, or which its users represent (as in
	// an embassy), is a better guess than no country.
	country := cmp.Or(record.Country.ISOCode, record.RegisteredCountry.ISOCode, record.RepresentedCountry.ISOCode)
	place := byCountry(country, record.Continent.Code)
	place.City = record.City.Names.English
	at := record.Location
	return withPoint(place, at.Latitude, at.Longitude, int(at.AccuracyRadius), len(record.Subdivisions) > 0), nil
}

// flatPlace reads records without nesting, as in the databases of the ip-location-db project.
func flatPlace(result maxminddb.Result) (geo.Place, error) {
	var record struct {
		Country   string   `maxminddb:"country_code"`
		Continent string   `maxminddb:"continent_code"`
		City      string   `maxminddb:"city"`
		State     string   `maxminddb:"state1"`
		Latitude  *float64 `maxminddb:"latitude"`
		Longitude *float64 `maxminddb:"longitude"`
	}
	if err := result.Decode(&record); err != nil {
		return geo.Place{}, err
	}
	place := byCountry(record.Country, record.Continent)
	place.City = record.City
	return withPoint(place, record.Latitude, record.Longitude, 0, record.State != ""), nil
}

// flatCountry reads only the country, for records whose other fields have unexpected types.
func flatCountry(result maxminddb.Result) (geo.Place, error) {
	var record struct {
		Country string `maxminddb:"country_code"`
	}
	err := result.Decode(&record)
	return byCountry(record.Country, ""), err
}

// plainCountry reads a code in the field "country", as in IPinfo's databases.
func plainCountry(result maxminddb.Result) (geo.Place, error) {
	var record struct {
		Country string `maxminddb:"country"`
	}
	err := result.Decode(&record)
	return byCountry(record.Country, ""), err
}

// asnNumber reads the field that MaxMind's ASN and ISP databases have, and most
// others.
func asnNumber(result maxminddb.Result) (geo.Place, error) {
	var record struct {
		Number uint32 `maxminddb:"autonomous_system_number"`
	}
	err := result.Decode(&record)
	return geo.Place{ASN: record.Number}, err
}

// asnText reads "AS2500" in the field "asn", as in IPinfo's databases.
func asnText(result maxminddb.Result) (geo.Place, error) {
	var record struct {
		ASN string `maxminddb:"asn"`
	}
	err := result.Decode(&record)
	n, _ := strconv.ParseUint(strings.TrimPrefix(strings.ToUpper(record.ASN), "AS"), 10, 32)
	return geo.Place{ASN: uint32(n)}, err
}

// withPoint gives place its coordinates, if the record has any. A point at exactly
// 0°, 0° stands for "unknown" in some databases.
func withPoint(place geo.Place, latitude, longitude *float64, radius int, subdivided bool) geo.Place {
	if latitude == nil || longitude == nil || (*latitude == 0 && *longitude == 0) {
		return place
	}
	point, err := geo.At(*latitude, *longitude)
	if err != nil {
		return place
	}
	place.Point, place.AccuracyKm = point, radius
	if radius == 0 && place.City == "" && !subdivided {
		place.AccuracyKm = countryKm // a country's centre, in a database without radii
	}
	return place
}

// countryAliases maps the exceptional reservations of ISO 3166-1, and the European Union's EL, to countries.
var countryAliases = map[string]string{
	"AC": "SH", "CQ": "GG", "DG": "IO", "EA": "ES", "EL": "GR", "FX": "FR", "IC": "ES", "SU": "RU", "TA": "SH", "UK": "GB",
}

// byCountry returns the location for a country code. The codes EU and AP of old databases give only a continent.
func byCountry(code, continent string) (p geo.Place) {
	code = strings.ToUpper(code)
	if geo.KnownCountry(code) {
		p.Country = code
	} else {
		p.Country = countryAliases[code]
	}
	if continent == "" && code == "EU" {
		continent = "EU"
	} else if continent == "" && code == "AP" { // Asia and the Pacific
		continent = "AS"
	}
	p.Continent = strings.ToUpper(continent)
	if !geo.KnownContinent(p.Continent) {
		p.Continent = geo.ContinentOf(p.Country)
	}
	if point, ok := geo.CountryPoint(p.Country); ok {
		p.Point, p.AccuracyKm = point, countryKm
	}
	return p
}
