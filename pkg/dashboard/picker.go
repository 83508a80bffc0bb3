package dashboard

import (
	"net/http"
	"strings"

	"mirrornet/pkg/dashboard/internal/display"
	"mirrornet/pkg/region"
	"mirrornet/pkg/status"
)

// picker is the region menu in the page header. Each link is the current page with the parameter mirror-region, which
// the edge stores as the visitor's choice.
type picker struct {
	Chosen    string // name of the chosen region, or of the one whose host is open; "" means automatic
	Automatic string // location that automatic routing selects
	Undo      string // link back to automatic routing
	Regions   []choice
}

type choice struct {
	Name, Title, Link string
	State, Sign       string // set only if the region is unavailable
	Current           bool
}

// choseEarlier reports whether this region's host has seen a choice, which may or may not still hold. The edge then
// leaves this value in its routing cookie.
func choseEarlier(r *http.Request) bool {
	c, err := r.Cookie("redirect_mirror")
	return err == nil && c.Value == "earlier"
}

// newPicker returns the picker of a page, or nil if there is nothing to choose. path and endpoint are as for noteFor.
func newPicker(req *http.Request, v *status.Visit, path, endpoint string) *picker {
	nearest := display.FindRegion(v.Report.Regions, v.Decision.Nearest)
	p := &picker{Chosen: string(v.Chosen), Automatic: placeIn(nearest),
		Undo: pageURL(v.Prefix, path, endpoint, "mirror-region=")}

	openedByName := nearest.Name != "" && nearest.Name != v.Report.Region
	if p.Chosen == "" && (openedByName || choseEarlier(req)) {
		p.Chosen = string(v.Report.Region)
	}

	for _, r := range v.Report.Regions {
		if r.State == string(region.Retired) {
			continue
		}
		c := choice{Name: string(r.Name), Title: r.Title, Link: p.Undo + string(r.Name), Current: string(r.Name) == p.Chosen}
		if !takesVisitors(r) {
			c.State, c.Sign = r.State, display.StateClass(r.State)
		}
		p.Regions = append(p.Regions, c)
	}
	if len(p.Regions) < 2 && p.Chosen == "" {
		return nil
	}
	return p
}

// takesVisitors reports whether a visitor who chooses r is sent there.
func takesVisitors(r status.Region) bool {
	switch r.State {
	case "unreachable", string(region.Draining), string(region.Retired), "":
		return false
	}
	return true
}

// placeIn returns "Singapore" for a region titled "Asia Pacific (Singapore)". Without parentheses it returns the
// region's name.
func placeIn(r status.Region) string {
	if _, place, ok := strings.Cut(r.Title, "("); ok && strings.HasSuffix(place, ")") && len(place) > 1 {
		return strings.TrimSuffix(place, ")")
	}
	return string(r.Name)
}
