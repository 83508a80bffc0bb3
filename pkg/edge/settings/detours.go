package settings

import (
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/words"
)

// detourMs is the extra round-trip time, in milliseconds, from which a rule counts as a detour.
const detourMs = 30

// detours warns about serves rules that send a country to a region that is much slower than its best one.
func detours(m *region.Map) (list []string) {
	type detour struct {
		count   int
		example string
	}
	found := map[region.Name]*detour{}
	for _, x := range edge.ExplainUnprobed(m, "").Countries() {
		if x.Rule == "" || x.Shortest == "" || x.ExpectedRTT < x.ShortestRTT+detourMs {
			continue
		}
		if found[x.First] == nil {
			found[x.First] = &detour{example: example(x)}
		}
		found[x.First].count++
	}
	for _, r := range m.Regions() {
		if d := found[r.Name]; d != nil {
			countries := "1 country"
			if d.count > 1 {
				countries = words.Count(d.count, "country", "countries")
			}
			list = append(list,
				fmt.Sprintf("region %s: its serves rules take clients of %s for which another region is faster (%s); "+
					"keep only the rules that measurements support",
					r.Name, countries, d.example))
		}
	}
	slices.Sort(list)
	return list
}

func example(x status.CountryRoute) string {
	return fmt.Sprintf("%s: %.0f ms, %s %.0f", strings.TrimSpace(x.Name), x.ExpectedRTT, x.Shortest, x.ShortestRTT)
}
