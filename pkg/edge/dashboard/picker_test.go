package dashboard

import (
	"slices"
	"testing"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// The menu says which region serves the visitor and why, and links only to URLs of the region map.
func TestPicker(t *testing.T) {
	const (
		toAsia = "http://asia.example.org/network"
		stay   = "http://rest.example.org/network?redirect=no"
		choose = "http://rest.example.org/network?redirect=force"
	)

	for name, c := range map[string]struct {
		change          func(*status.Visit)
		current, reason string
		ways            []string
	}{
		"automatic": {func(v *status.Visit) { v.Canonical, v.Decision.Nearest = true, "europe" },
			"Automatic now Europe", "", nil},
		"redirected": {func(v *status.Visit) { v.Decision.Nearest = "europe" }, "Automatic now Europe", "", []string{stay}},
		"by the region's own name": {func(*status.Visit) {}, "Europe Hinxton",
			"You are at this region's own address. Asia Pacific is faster from Tokyo.", []string{toAsia, stay}},
		"stayed": {func(v *status.Visit) { v.Canonical = true }, "Europe Hinxton", "", []string{toAsia, choose}},
		"chosen": {func(v *status.Visit) { v.Chosen = "europe" }, "Europe Hinxton", "You chose this region.", nil},
		"chosen, elsewhere": {func(v *status.Visit) { v.Chosen = "asia" }, "Asia Pacific Singapore",
			"You chose Asia Pacific, which works", []string{toAsia}},
		"down": {func(v *status.Visit) { v.Chosen = "useast" }, "US East Down",
			"You chose US East, which is down. Your choice applies again when it is back.", nil},
		"in place of another": {func(v *status.Visit) { v.Entry, v.Decision.Nearest = "useast", "europe" },
			"Automatic now Europe", "US East is down, so this region takes its place.", []string{stay}},
		"held back": {func(v *status.Visit) { v.Report.Regions[1].HeldUntil, v.Decision.Nearest = noon, "europe" },
			"Automatic now Europe", "The others send no visitors to this region yet", []string{stay}},
		"passed on": {func(v *status.Visit) { v.Entry = "asia" }, "Europe Hinxton",
			"Asia Pacific has passed your request on", []string{toAsia, stay}},
		"for a page whose region is silent": {func(v *status.Visit) { v.Silent = "asia" }, "Europe Hinxton",
			"Asia Pacific does not respond", []string{stay}},
		"gone": {func(v *status.Visit) { v.Chosen = "west" }, "",
			"You chose west, which is not a region of this network. Your choice is kept in case it returns.", nil},
	} {
		v := full()
		c.change(&v)

		menu := only(t, parsed(t, body(t, networkPage(v))).Node, "nav", "aria-label", "Region")
		expect(t, name, textOf(menu), "Region Europe Europe serves you. "+c.reason, "US East Down")

		var links []string
		current := ""
		for _, a := range every(menu, "a") {
			links = append(links, attr(a, "href"))
			if attr(a, "aria-current") != "" {
				current += textOf(a)
			}
		}

		const choice = "/network?mirror-region="
		want := append([]string{choice, choice + "asia", choice + "europe", choice + "useast"}, c.ways...)
		if current != c.current || !slices.Equal(links, want) {
			t.Errorf("%s: %q is marked among %q, want %q among %q", name, current, links, c.current, want)
		}
	}
}

// A retired region cannot be chosen, and a network of one region has nothing to choose.
func TestPickerOfOne(t *testing.T) {
	v := full()
	v.Decision.Nearest = "europe"
	v.Report.Regions = slices.DeleteFunc(v.Report.Regions, func(r status.Region) bool { return r.Name == "useast" })
	v.Report.Regions[0].State = string(region.Retired)
	if p := newPicker(&v, "/", ""); p != nil {
		t.Errorf("%+v", p)
	}
}
