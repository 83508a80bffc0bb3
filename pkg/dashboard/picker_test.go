package dashboard

import (
	"net/http"
	"slices"
	"testing"

	"mirrornet/pkg/region"
	"mirrornet/pkg/status"
)

// Every page lists the regions, shows the chosen one and links back to automatic routing.
func TestPicker(t *testing.T) {
	const back = "Back to automatic"
	for name, c := range map[string]struct {
		change   func(*status.Visit)
		contains string
		chosen   bool
		note     string
		noteNot  string
	}{
		"automatic, on the canonical name": {func(v *status.Visit) { v.Canonical, v.Decision.Nearest = true, "europe" },
			"Region: automatic (Hinxton)", false, "Served from europe (nearest to Tokyo", ""},
		"by the region's own name": {func(*status.Visit) {}, "Region: europe", true, "Go to asia.", ""},
		"chosen": {func(v *status.Visit) { v.Chosen = "europe" }, "Region: europe", true,
			"Served from europe (your choice).", "nearer"},
		"chosen, elsewhere": {func(v *status.Visit) { v.Chosen = "asia" }, "Region: asia", true,
			"Served from europe. You chose asia. Go to asia.", "nearer"},
		"down": {func(v *status.Visit) { v.Chosen = "useast" }, "Region: useast", true,
			"You chose useast, which is unavailable. Your choice applies again when it is back.", "Go to"},
		"gone": {func(v *status.Visit) { v.Chosen = "west" }, "Region: west", true,
			"You chose west, which is not a region of this network. Your choice is kept in case it returns.", "Go to"},
	} {
		t.Run(name, func(t *testing.T) {
			v := full()
			c.change(&v)
			for path, show := range map[string]func(*Pages, http.ResponseWriter, *http.Request){"/": homePage(v),
				"/network": networkPage(v)} {
				p := read(t, body(t, show))
				p.contains(t, c.contains, c.note, "useast US East unreachable")
				if c.noteNot != "" && path == "/" {
					p.lacks(t, c.noteNot)
				}
				if c.chosen {
					p.contains(t, back)
				} else {
					p.lacks(t, back)
				}
				for _, r := range []string{"", "asia", "europe", "useast"} {
					if !p.linksTo(path + "?mirror-region=" + r) {
						t.Errorf("%s: no link that chooses %q in %q", path, r, p.links)
					}
				}
			}
		})
	}
}

// A retired region cannot be chosen, and a network of one region has nothing to choose.
func TestPickerOfOne(t *testing.T) {
	v := full()
	v.Decision.Nearest = "europe"
	v.Report.Regions = slices.DeleteFunc(v.Report.Regions, func(r status.Region) bool { return r.Name == "useast" })
	v.Report.Regions[0].State = string(region.Retired)
	if p := newPicker(request(http.MethodGet), &v, "/", ""); p != nil {
		t.Errorf("%+v", p)
	}
}
