package route

import (
	"cmp"
	"encoding/csv"
	"os"
	"slices"
	"strconv"
	"testing"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/sharedtest"
	"mirrornet/pkg/util/geo"
)

// With the shipped region files, each measured country gets its fastest region. If that region is down, the
// country gets its second fastest.
func TestShippedRegions(t *testing.T) {
	f, err := os.Open(sharedtest.Path(t, "geo/round_trips.csv"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	table := csv.NewReader(f)
	table.Comment = '#'
	rows, err := table.ReadAll()
	if err != nil || len(rows) < 20 {
		t.Fatalf("%d rows, %v", len(rows), err)
	}
	names := []region.Name{"europe", "useast", "asia"} // the columns london, virginia, singapore
	sums := map[string]map[region.Name]float64{}
	for _, row := range rows[1:] {
		if sums[row[1]] == nil {
			sums[row[1]] = map[region.Name]float64{}
		}
		for i, name := range names {
			ms, err := strconv.ParseFloat(row[2+i], 64)
			if err != nil {
				t.Fatal(err)
			}
			sums[row[1]][name] += ms
		}
	}
	for _, dir := range []string{"../../regions", "../../deploy/compose/regions"} {
		m, err := region.Load(dir)
		if err != nil {
			t.Fatal(err)
		}
		w := World{Map: m, Self: "europe", Status: map[region.Name]Status{}}
		for _, name := range names {
			w.Status[name] = Status{Serving: true}
		}
		for country, ms := range sums {
			want := slices.SortedFunc(slices.Values(names), func(a, b region.Name) int { return cmp.Compare(ms[a], ms[b]) })
			q := Query{Place: geo.Place{Country: country, Continent: geo.ContinentOf(country)}, Method: "GET", Navigation: true}
			first := Compile(w).Decide(q).Nearest
			without := w
			without.Status = map[region.Name]Status{want[0]: {}, want[1]: {Serving: true}, want[2]: {Serving: true}}
			second := Compile(without).Decide(q).Nearest
			if first != want[0] || second != want[1] {
				t.Errorf("%s: %s gets %s, then %s; measured: %v", dir, country, first, second, ms)
			}
		}
	}
}
