package geo

import "sync"

// populationCentre is a city and the population that it represents.
type populationCentre struct{ lat, lon, millions float64 }

// populations locates the people of countries whose centre or data centres would mislead. The sources are the US
// Census 2020, by division, and the Russian census of 2021, by federal district. Each area is represented by its
// largest city.
var populations = map[string][]populationCentre{
	"US": {
		{40.71, -74.01, 57.6},  // New England, Middle Atlantic
		{33.75, -84.39, 85.5},  // South Atlantic, East South Central
		{41.88, -87.63, 47.4},  // East North Central
		{44.98, -93.27, 21.6},  // West North Central
		{29.76, -95.37, 40.6},  // West South Central
		{33.45, -112.07, 24.9}, // Mountain
		{34.05, -118.24, 53.7}, // Pacific
	},
	"RU": {
		{55.76, 37.62, 40.3}, // Central
		{59.94, 30.31, 13.9}, // Northwestern
		{47.24, 39.71, 26.9}, // Southern, North Caucasian
		{56.33, 44.00, 28.9}, // Volga
		{56.84, 60.61, 12.3}, // Ural
		{55.03, 82.92, 16.8}, // Siberian
		{43.12, 131.89, 8.0}, // Far Eastern
	},
	"GL": {{64.18, -51.72, 0.06}}, // Nuuk
	"KI": {{1.33, 172.98, 0.12}},  // Tarawa
}

// populationEnds holds the path ends of populations, weighted by population.
var populationEnds = sync.OnceValue(func() map[string][]end {
	m := map[string][]end{}
	for country, list := range populations {
		all := 0.0
		for _, h := range list {
			all += h.millions
		}
		for _, h := range list {
			at, _ := At(h.lat, h.lon)
			e := endAt(cities(), at)
			e.share = h.millions / all
			m[country] = append(m[country], e)
		}
	}
	return m
})
