package network

import (
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// coverage counts the countries of each region.
type coverage struct {
	Serves map[region.Name]int // the countries that a region serves now
	// Moved[from][to] counts the countries that from would serve if all regions worked, and that to serves now.
	Moved map[region.Name]map[region.Name]int
}

func newCoverage(r *status.Report) coverage {
	c := coverage{Serves: map[region.Name]int{}, Moved: map[region.Name]map[region.Name]int{}}
	for country, to := range r.Nearest {
		c.Serves[to]++

		from, moved := r.Moved[country]
		if !moved {
			continue
		}
		if c.Moved[from] == nil {
			c.Moved[from] = map[region.Name]int{}
		}
		c.Moved[from][to]++
	}
	return c
}
