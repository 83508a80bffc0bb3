package dashboard

import (
	"cmp"
	"strings"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// picker is the region menu. Each choice links to the current page with the parameter mirror-region, which the edge
// stores as the visitor's choice.
type picker struct {
	Here        string // the region that serves this page
	Reason      string // why it does
	IsAutomatic bool   // the visitor neither chose a region nor opened its host
	Automatic   string // the region that automatic routing selects
	Undo        string // link back to automatic routing
	Regions     []choice
	Ways        []way
}

type choice struct {
	Region            region.Name
	Name, Title, Link string
	Colour            int
	State, Sign       string // set only if the region is unavailable
	Current           bool
}

// way is a link to the same page at another address, and what the visitor gains there.
type way struct{ URL, Text, Gain string }

// newPicker returns the picker of the page with a path and an encoded query, or nil if there is nothing to choose.
func newPicker(v *status.Visit, path, query string) *picker {
	regions := v.Report.Regions
	here := v.Report.Region
	nearest := v.Decision.Nearest

	current := v.Chosen
	openedByName := nearest != "" && nearest != here
	if current == "" && openedByName {
		current = here
	}
	if current == "" && !display.HasRegions(v) {
		return nil
	}

	labels := display.RegionLabels(regions)
	p := &picker{
		Here: display.RegionLabel(regions, here).Name, Reason: display.YourRegion(v).Short,
		IsAutomatic: current == "" && v.Silent == "", Automatic: labels[nearest].Name,
		Undo: pageURL(v.Prefix, path, query, "mirror-region="), Ways: waysOf(v, path, query),
	}

	for _, r := range regions {
		if r.State == string(region.Retired) {
			continue
		}

		label := labels[r.Name]
		c := choice{Region: r.Name, Name: label.Name, Title: label.Place, Colour: label.Colour,
			Link: p.Undo + string(r.Name), Current: r.Name == current}
		if !display.Working(r) {
			c.State, c.Sign = display.StateWord(r.Condition()), display.StateClass(r.Condition())
		}
		p.Regions = append(p.Regions, c)
	}
	return p
}

// waysOf returns the links to other addresses. They use only URLs of the region map, never text from the request.
func waysOf(v *status.Visit, path, query string) (ways []way) {
	preferred := cmp.Or(v.Chosen, v.Decision.Nearest)

	r := display.FindRegion(v.Report.Regions, preferred)
	if r.Name != v.Report.Region && r.Name != v.Silent && display.Working(r) {
		name := display.RegionLabel(v.Report.Regions, r.Name).Name
		ways = append(ways, way{pageURL(r.URL, path, query, ""), "Go to " + name, "for this visit."})
	}

	base := display.CanonicalURL(v)
	_, host, _ := strings.Cut(display.Origin(base), "://")

	switch {
	case base == "" || v.Chosen != "": // Automatic undoes a choice
	case !v.Canonical:
		ways = append(ways, way{pageURL(base, path, query, "redirect=no"), "Stay on " + host,
			"to keep the main address in your browser, for bookmarks and links. " +
				"This ends any choice of a region, and pages may load more slowly."})
	case preferred != v.Report.Region:
		ways = append(ways, way{pageURL(base, path, query, "redirect=force"), "Let " + host + " choose",
			"your region from now on."})
	}
	return ways
}

// pageURL returns the URL of a page under base. query selects the page, and more is added to it. Both are encoded.
func pageURL(base, path, query, more string) string {
	query = strings.Trim(query+"&"+more, "&")
	if query != "" {
		query = "?" + query
	}
	return strings.TrimSuffix(base, "/") + path + query
}
