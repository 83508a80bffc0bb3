package usage

import (
	"sync"

	"mirrornet/pkg/util/geo"
)

// maxCountries is the room for the values of the label country. A test checks that they fit.
const maxCountries = 256

// countries holds the values of the label country. The first is [other].
var countries = sync.OnceValue(func() []string { return append([]string{other}, geo.Countries()...) })

// countryIndexes is the inverse of countries.
var countryIndexes = sync.OnceValue(func() map[string]int {
	indexes := map[string]int{}
	for i, code := range countries() {
		indexes[code] = i
	}
	return indexes
})

// Class holds the counts of one class of clients.
type Class struct {
	byCountry [maxCountries]Client // in the order of countries
}

// Client holds the counts of all clients that have the same class and country. A scrape adds these up for each of the
// two labels, so a request needs only one count for both.
type Client struct {
	byResult [len(resultNames)]tally // from [Hit] on
}

// Class returns the class with a name. Its series are published from then on.
func (m *Meter) Class(name string) *Class { return m.classes.get(name) }

// In returns the class's clients in a country. The code is that of [geo.Place], and may be empty or unknown.
func (c *Class) In(country string) *Client { return &c.byCountry[countryIndexes()[country]] }
