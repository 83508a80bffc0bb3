package network

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

const (
	maxCards = 4 // more regions get a row each
	maxTrips = 3
)

// A trip is the bar of one region's expected round trip.
type trip struct {
	*regionRow
	Time, Percent int
}

// Reason says why this region serves the visitor.
func (v *View) Reason() string { return display.YourRegion(v.visit).Long }

// Trips returns the shortest round trips from the visitor. This region's is always among them.
func (v *View) Trips() (trips []trip) {
	all := slices.DeleteFunc(slices.Clone(v.visit.Decision.Candidates), func(c status.Candidate) bool {
		row := v.rowOf[c.Region]
		return c.ExpectedRTT == 0 || row == nil || row.State == string(region.Retired)
	})
	slices.SortStableFunc(all, func(a, b status.Candidate) int { return cmp.Compare(a.ExpectedRTT, b.ExpectedRTT) })

	if i := slices.IndexFunc(all, func(c status.Candidate) bool { return c.Region == v.Here() }); i >= maxTrips {
		all[maxTrips-1] = all[i]
	}
	all = all[:min(len(all), maxTrips)]

	for _, c := range all {
		percent := int(100 * c.ExpectedRTT / all[len(all)-1].ExpectedRTT)
		trips = append(trips, trip{v.rowOf[c.Region], int(c.ExpectedRTT + 0.5), max(percent, 2)})
	}
	return trips
}

// Cards returns the regions that are not retired, in the order of their names.
func (v *View) Cards() []*regionRow {
	isRetired := func(r *regionRow) bool { return r.State == string(region.Retired) }
	cards := slices.DeleteFunc(slices.Clone(v.Regions), isRetired)
	slices.SortStableFunc(cards, func(a, b *regionRow) int { return cmp.Compare(a.Label.Name, b.Label.Name) })
	return cards
}

// Columns returns the cards in three columns of rows, or nil if they are few.
func (v *View) Columns() [][]*regionRow {
	cards := v.Cards()
	if len(cards) <= maxCards {
		return nil
	}

	first, second := (len(cards)+2)/3, (2*len(cards)+2)/3
	return [][]*regionRow{cards[:first], cards[first:second], cards[second:]}
}

// figures returns what a region's card shows.
func (v *View) figures(row *regionRow, sum totals) (tiles []tile) {
	add := func(value, name string) {
		if value != "" {
			tiles = append(tiles, tile{Name: name, Value: value})
		}
	}

	if _, lost := v.heirs(row.Name); lost > 0 && !row.Works {
		add(display.Thousands(lost), noun(lost, "country", "countries")+" moved")
	} else if row.Works && !v.Single {
		add(display.Thousands(row.Countries), noun(row.Countries, "country", "countries")+v.gain(row.Name))
	}

	if !row.HeldUntil.IsZero() {
		add(v.Clock(row.HeldUntil), "end of hold (UTC)")
	} else if since := v.since[row.Name]; !since.IsZero() {
		duration := strings.Replace(display.Ago(v.Now, since), "just now", "1 s", 1)
		add(duration, map[string]string{down: "without an answer", paused: paused}[stateWord(row.State)])
	}
	if stateWord(row.Condition()) != down {
		add(row.Requests.cell().Text, "requests/s")
	}
	if row.Works {
		add(sum.median().cell().Text, "median response")
	}
	return tiles
}

// gain returns a suffix with the number of countries that a region has taken over.
func (v *View) gain(name region.Name) string {
	gained := 0
	for _, to := range v.coverage.Moved {
		gained += to[name]
	}

	if gained == 0 {
		return ""
	}
	return " (+" + display.Thousands(gained) + ")"
}
