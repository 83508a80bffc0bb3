package network

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"mirrornet/pkg/edge/dashboard/worldmap"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/geo"
)

// Labels lie on the map and overlap no label and no mark.
func TestLabels(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		middle := rapid.Float64Range(0, 1).Draw(t, "crowded")
		var spots []*spot
		for range rapid.IntRange(1, 24).Draw(t, "spots") {
			p, err := geo.At(50+middle*rapid.Float64Range(-107, 34).Draw(t, "lat"),
				middle*rapid.Float64Range(-180, 180).Draw(t, "lon"))
			if err != nil {
				t.Fatal(err)
			}
			s := &spot{name: rapid.StringMatching(`[a-zW ]{1,30}`).Draw(t, "name"),
				trouble: rapid.SampledFrom([]string{"", "Down", "Paused"}).Draw(t, "trouble"),
				swatch:  rapid.Bool().Draw(t, "swatch")}
			s.x, s.y = worldmap.Project(p)
			spots = append(spots, s)
		}
		separate(spots)

		size := rapid.SampledFrom(labelSizes).Draw(t, "size")
		place(spots, spots, size, nil)
		for _, s := range spots {
			for _, l := range s.Labels {
				if !l.box.onMap() {
					t.Fatalf("%s is off the map: %v", s.name, l.box)
				}
				for _, o := range spots {
					coversLabel := o != s && len(o.Labels) > 0 && l.box.overlaps(o.Labels[0].box)
					if coversLabel || l.box.overlaps(o.around(size.mark)) {
						t.Fatalf("%s at %v lies on %s at %v", s.name, l.box, o.name, o.position)
					}
				}
			}
		}
	})
}

// visitOf returns a visit from Tokyo to the first of some regions, each written as "name lat lon title".
func visitOf(regions ...string) *status.Visit {
	v := &status.Visit{Decision: status.Explanation{Place: status.Place{Point: &status.Location{Lat: 35.7, Lon: 139.7}}}}
	for _, line := range regions {
		r := status.Region{State: "serving", Location: new(status.Location), Title: strings.SplitN(line, " ", 4)[3]}
		fmt.Sscan(line, &r.Name, &r.Location.Lat, &r.Location.Lon)
		v.Report.Regions = append(v.Report.Regions, r)
	}
	v.Report.Region = v.Report.Regions[0].Name
	return v
}

// In a realistic network, every region gets a label on every screen.
func TestLabelsOfTwelve(t *testing.T) {
	m := NewView(nil, visitOf("africa -1.29 36.82 East Africa", "asia 1.35 103.8 Asia Pacific",
		"australia -33.87 151.2 Australia", "europe 52.08 0.18 Europe", "frankfurt 50.1 8.68 Central Europe",
		"india 19.07 72.87 South Asia", "japan 35.68 139.7 Japan", "nordic 59.33 18.06 North Europe",
		"paris 48.85 2.35 France", "southamerica -23.55 -46.63 South America", "useast 39.04 -77.49 US East",
		"uswest 45.5 -122.7 US West"), nil).Map

	for _, k := range m.Marks {
		if len(k.Labels) != len(labelSizes) {
			t.Errorf("%s has %d labels, want %d", k.Region, len(k.Labels), len(labelSizes))
		}
	}
}

func TestMapOfAnOutage(t *testing.T) {
	visit := visitOf("useast 39 -77 US East (Ashburn)", "asia 1 104 Asia Pacific (Singapore)", "europe 52 0 Europe")
	r := &visit.Report
	r.Regions[1].State = "unreachable"
	r.Regions[2].State = "draining"
	r.Nearest = map[string]region.Name{"JP": "useast", "AU": "useast", "FR": "useast", "US": "useast"}
	r.Moved = map[string]region.Name{"JP": "asia", "AU": "asia", "FR": "europe"}
	v := NewView(nil, visit, nil)

	if c := v.coverage; c.Serves["useast"] != 4 || !maps.Equal(c.Moved["asia"], map[region.Name]int{"useast": 2}) {
		t.Errorf("the coverage is %v, want 4 countries in useast, 2 of them from asia", c)
	}
	if got, want := v.Map.MovedFrom, "Asia Pacific and Europe"; got != want {
		t.Errorf("the legend names %q, want %q", got, want)
	}
	if !slices.Equal(v.Map.Stripes, []int{3}) {
		t.Errorf("the stripes have the colours %v, want only 3, that of useast", v.Map.Stripes)
	}

	shapes := string(v.Map.Shapes(true))
	for _, want := range []string{
		`"JP" class="region-3" data-of="useast" fill="url(#stripes-3)"><title>Japan: US East, moved from Asia Pacific<`,
		`"US" class="region-3" data-of="useast"><title>`,
		`"BR"><title>Brazil<`,
	} {
		if !strings.Contains(shapes, want) {
			t.Errorf("the countries lack %s", want)
		}
	}

	for i, want := range []string{"US East, US East", "Asia Pacific is down, Down", "Europe is paused, Paused"} {
		labels := v.Map.Marks[i].Labels
		if got := labels[0].Text + ", " + labels[len(labels)-1].Text; got != want {
			t.Errorf("the wide and the narrow label are %q, want %q", got, want)
		}
	}
}

func TestVisitorMovesNoRegion(t *testing.T) {
	m := NewView(nil, visitOf("japan 35.7 139.7 Japan", "europe 52 0 Europe"), nil).Map

	if japan, you := m.Marks[0], m.Pins[0]; japan.position != you.position {
		t.Errorf("the region in Tokyo is at %v, and the visitor from Tokyo at %v", japan.position, you.position)
	}
}

// A label keeps off the land and off the visitor's route if it can.
func TestLabelsPreferTheSea(t *testing.T) {
	m := NewView(nil, visitOf("useast 39.04 -77.49 US East", "europe 52.08 0.18 Europe"), nil).Map

	if useast := m.Marks[0]; useast.Labels[0].box.x0 < useast.x {
		t.Errorf("US East is at %v and its label at %v, want it in the east", useast.position, useast.Labels[0].box)
	}
	if europe := m.Marks[1]; europe.Labels[0].box.x1 > europe.x {
		t.Errorf("Europe is at %v and its label at %v, want it in the west", europe.position, europe.Labels[0].box)
	}
}

// A route takes the shorter way, also across the edge of the map.
func TestArc(t *testing.T) {
	for _, c := range []struct {
		from, to position
		want     string
	}{
		{position{100, 200}, position{300, 200}, "M100 200Q200 160 300 200"},
		{position{900, 200}, position{100, 200}, "M900 200Q1000 160 1100 200M-100 200Q0 160 100 200"},
		{position{100, 200}, position{900, 200}, "M100 200Q0 240 -100 200M1100 200Q1000 240 900 200"},
		{position{100, 200}, position{100, 200}, "M100 200Q100 200 100 200"},
	} {
		if got, _ := arc(c.from, c.to); got != c.want {
			t.Errorf("from %v to %v: got %s, want %s", c.from, c.to, got, c.want)
		}
	}
}
