package dashboard

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/dashboard/internal/display"
	"mirrornet/pkg/region"
	"mirrornet/pkg/status"
)

// noteCookie holds the key of the note that the visitor dismissed. A note with another key is shown.
const noteCookie = "mirror_note"

// note tells the visitor which region served the page and which other choices exist.
type note struct {
	Here    string // name of this region
	Reason  string // why this region serves the visitor; may be empty
	Text    string // sentences after "Served from HERE (REASON)."
	Nearer  *noteLink
	Instead *noteLink // link to the canonical name
	Key     string    // identifies the content; see noteCookie
	Hidden  bool
}

type noteLink struct{ URL, Text string }

// noteFor returns the note for the page at path. endpoint is an ID from the catalogue, or "". Links use only URLs of
// the region map, never text from the request.
func noteFor(r *http.Request, v *status.Visit, path, endpoint string) note {
	if regions := v.Report.Regions; len(regions) == 1 && regions[0].URL == "" { // a single edge offers no choice
		return note{}
	}
	d := &v.Decision
	n := note{Here: string(v.Report.Region)}
	chosen := display.FindRegion(v.Report.Regions, v.Chosen)
	if v.Chosen != "" {
		n.explainChoice(v, chosen, path, endpoint)
	} else {
		n.explainRouting(v, path, endpoint)
	}

	base := display.CanonicalURL(v)
	if base != "" {
		_, host, _ := strings.Cut(display.Origin(base), "://")
		switch {
		case v.Chosen != "": // the picker has the link that undoes the choice
		case v.Canonical && d.Nearest == v.Report.Region: // routing is already automatic
		case v.Canonical:
			n.Instead = &noteLink{pageURL(base, path, endpoint, "redirect=force"), "Let " + host + " choose"}
		default:
			n.Instead = &noteLink{pageURL(base, path, endpoint, "redirect=no"), "Use " + host + " instead"}
		}
	}
	n.Key = n.Here + "." + string(d.Nearest) + n.Key
	if v.Chosen != "" && v.Chosen != v.Report.Region { // the chosen region's first and later pages share one key
		n.Key += "." + string(v.Chosen) + "." + chosen.State
	}
	if c, err := r.Cookie(noteCookie); err == nil {
		n.Hidden = c.Value == n.Key
	}
	return n
}

// explainChoice fills in the note for a visitor who chose a region.
func (n *note) explainChoice(v *status.Visit, chosen status.Region, path, endpoint string) {
	switch {
	case v.Chosen == v.Report.Region:
		n.Reason = "your choice"
	case chosen.Name == "":
		n.Text = "You chose " + string(v.Chosen) +
			", which is not a region of this network. Your choice is kept in case it returns."
	case !takesVisitors(chosen):
		n.Text = "You chose " + string(v.Chosen) + ", which is unavailable. Your choice applies again when it is back."
	default:
		n.Text = "You chose " + string(v.Chosen) + "."
		n.Nearer = &noteLink{pageURL(chosen.URL, path, endpoint, ""), "Go to " + string(v.Chosen)}
	}
}

// explainRouting fills in the note for a visitor who is routed automatically.
func (n *note) explainRouting(v *status.Visit, path, endpoint string) {
	d := &v.Decision
	nearest, place := display.FindRegion(v.Report.Regions, d.Nearest), display.Place(d.Place)
	switch {
	case d.Nearest == "":
		n.Text = "No other region is available."
	case d.Nearest == v.Report.Region && place != "":
		n.Reason = "nearest to " + place
		if unavailable := unavailableNearer(v); unavailable != "" {
			n.Reason += " while " + string(unavailable) + " is unavailable"
			n.Key = "." + string(unavailable)
		}
	case d.Nearest == v.Report.Region:
		n.Reason = "your location is unknown"
	case place == "":
		n.Text = "Your location is unknown. The default region is " + nearest.Title + "."
		n.Nearer = &noteLink{pageURL(nearest.URL, path, endpoint, ""), "Go to " + string(nearest.Name)}
	default:
		switch there, from := distance(d.Candidates, d.Nearest), distance(d.Candidates, v.Report.Region); {
		case there == nil || from == nil:
			n.Text = nearest.Title + " is nearer to " + place + "."
		case *there <= *from:
			n.Text = fmt.Sprintf("%s is nearer to %s: %s km instead of %s km.", nearest.Title, place,
				display.Thousands(int(*there)), display.Thousands(int(*from)))
		default: // chosen by a rule in a region file, or because of load
			n.Text = nearest.Title + " is the preferred region for " + place + "."
		}
		n.Nearer = &noteLink{pageURL(nearest.URL, path, endpoint, ""), "Go to " + string(nearest.Name)}
	}
}

// pageURL returns the URL of a page under base. endpoint is an ID from the catalogue, or "".
func pageURL(base, path, endpoint, query string) string {
	if endpoint != "" {
		query = strings.Trim("endpoint="+url.QueryEscape(endpoint)+"&"+query, "&")
	}
	if query != "" {
		query = "?" + query
	}
	return strings.TrimSuffix(base, "/") + path + query
}

// problems returns warnings for visitors if this node cannot serve every request.
func problems(v *status.Visit) (list []string) {
	s := &v.Report
	unknown := v.Catalogue == nil && !v.Uncatalogued
	down := len(s.Origins) > 0
	for _, o := range s.Origins {
		down = down && o.State == "unreachable"
	}
	switch {
	case s.Isolated:
		list = append(list, "This server cannot reach the API or any other region. It serves only cached responses.")
	case down && unknown:
		list = append(list, "The API has been unreachable since this server started, so the endpoint list is "+
			"unavailable. Requests are forwarded to other regions.")
	case down:
		list = append(list, "The API is unreachable. Responses cached here or in another region are still served, "+
			"even if stale. Other requests fail with 503.")
	case unknown && len(s.Origins) > 0:
		list = append(list, "This server has not loaded the endpoint list yet. Requests are forwarded to the API.")
	}
	if s.State == "draining" {
		list = append(list, "This server is being taken out of service. It still works, but new visitors go to other "+
			"regions.")
	}
	return list
}

// upstreamProblems tells the visitors of other pages than the network's that no origin gets answers from its server.
func upstreamProblems(s *status.Report) []string {
	var down *status.Upstream
	for _, o := range s.Origins {
		switch {
		case o.Upstream != nil && o.Upstream.State == apispec.UpstreamDown:
			down = o.Upstream
		case o.State == "serving":
			return nil
		}
	}

	if down == nil {
		return nil
	}

	served := "Stored answers are still served."
	if down.LocalData {
		served = "Local data and stored answers are still served, but local results may lack what that server adds."
	}
	return []string{"The mirrored server has been down since " + display.Moment(s.Time, down.Since) + ". " + served +
		" Other requests fail."}
}

// unavailableNearer returns the nearest region that would be chosen if it were serving, or "".
func unavailableNearer(v *status.Visit) (unavailable region.Name) {
	candidates := v.Decision.Candidates
	i := slices.IndexFunc(candidates, func(c status.Candidate) bool { return c.Region == v.Decision.Nearest })
	if i < 0 {
		return ""
	}
	best := candidates[i]
	for _, c := range candidates {
		if c.Serving || display.FindRegion(v.Report.Regions, c.Region).State == string(region.Retired) {
			continue
		}
		nearer := c.DistanceKm != nil && best.DistanceKm != nil && *c.DistanceKm < *best.DistanceKm
		if c.ExpectedRTT > 0 && best.ExpectedRTT > 0 {
			nearer = c.ExpectedRTT < best.ExpectedRTT
		}
		if nearer {
			unavailable, best = c.Region, c
		}
	}
	return unavailable
}

// distance returns a region's distance from the client in kilometres, or nil if it is unknown.
func distance(candidates []status.Candidate, name region.Name) *float64 {
	for _, c := range candidates {
		if c.Region == name {
			return c.DistanceKm
		}
	}
	return nil
}
