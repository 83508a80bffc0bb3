package settings

import (
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/geoip"
	"mirrornet/pkg/route/geoip/geoupdate"
	"mirrornet/pkg/util/geo"
)

// CityProblems warns about regions that share a country, if the GeoIP database cannot divide its clients among them.
// A region that names its clients by network or ASN needs no cities.
func (c Config) CityProblems(l *geoip.Locator, m *region.Map, n Naming) (list []problem.Problem) {
	inCountry := map[string][]string{}
	for _, r := range m.Regions() {
		namesClients := len(r.Serves.Networks) > 0 || len(r.Serves.ASNs) > 0
		if r.Country != "" && r.State != region.Retired && !namesClients {
			inCountry[r.Country] = append(inCountry[r.Country], string(r.Name))
		}
	}

	awaitsCountries := l.Info().Path == "" && c.GeoUpdate.String() == geoupdate.DBIPCountry

	for _, country := range slices.Sorted(maps.Keys(inCountry)) {
		names := inCountry[country]
		if len(names) > 1 && (awaitsCountries || l.CountriesOnly()) {
			list = append(list, problem.New(problem.GeoIPWithoutCities, country, "the regions %s are in one country (%s), "+
				"but the GeoIP database has no cities, so it sends all clients there to the same region",
				strings.Join(names, " and "), geo.CountryName(country)).Of(named("geo.database")[n]).
				Advise("write %s, or name a City database as %s", setTo("geo.update", "dbip")[n], named("geo.database")[n]))
		}
	}
	return list
}
