package display

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/geo"
)

// Label is how all pages name and colour a region.
type Label struct {
	Name   string // "Asia Pacific"
	Place  string // "Singapore", the title's part in brackets; may be ""
	Colour int    // N of the class region-N
}

// RegionLabel returns one of [RegionLabels]. A region that is not listed keeps its name.
func RegionLabel(regions []status.Region, name region.Name) Label {
	return cmp.Or(RegionLabels(regions)[name], Label{Name: string(name), Colour: 1})
}

func splitTitle(title string) (name, place string) {
	name, place, _ = strings.Cut(title, "(")
	place, isClosed := strings.CutSuffix(place, ")")
	if !isClosed || name == "" {
		return title, ""
	}
	return strings.TrimSpace(name), place
}

// StateWord returns the word that visitors read for a region's state.
func StateWord(state string) string {
	switch state {
	case "serving":
		return "Working"
	case "draining":
		return "Paused"
	case status.Held:
		return "Held back"
	case "overloaded":
		return "Busy"
	case "canary":
		return "On trial"
	case "retired":
		return "Retired"
	}
	return "Down"
}

// Working reports whether a visitor who chooses r is sent there.
func Working(r status.Region) bool {
	switch r.Condition() {
	case "unreachable", status.Held, string(region.Draining), string(region.Retired), "":
		return false
	}
	return true
}

// RegionCounts counts the regions that are not retired, and those of them that work.
func RegionCounts(regions []status.Region) (working, all int) {
	for _, r := range regions {
		if r.State != string(region.Retired) {
			all++
		}
		if Working(r) {
			working++
		}
	}
	return working, all
}

// HasRegions reports whether there is more than one region, so that it matters which one serves the visitor.
func HasRegions(v *status.Visit) bool {
	_, all := RegionCounts(v.Report.Regions)
	return all > 1
}

// Reason says why this region serves the visitor.
type Reason struct {
	Long  string // stands below the region's name
	Short string // follows "NAME serves you."
}

// YourRegion returns the reason why this region serves the visitor.
func YourRegion(v *status.Visit) Reason {
	d := &v.Decision
	text := ""

	switch {
	case v.Silent != "":
		text = RegionLabel(v.Report.Regions, v.Silent).Name + " does not respond, so this region takes its place."
	case v.Chosen != "":
		text = explainChoice(v)
	case v.Entry != "" && v.Entry != v.Report.Region:
		text = explainEntry(v)
	case FindRegion(v.Report.Regions, v.Report.Region).Condition() == status.Held:
		text = "The others send no visitors to this region yet, but it serves those who reach it."
	case d.Nearest == "":
		text = "No other region is available."
	case d.Nearest != v.Report.Region && v.Canonical:
		text = "The network's address led you to this region. " + explainOther(v)
	case d.Nearest != v.Report.Region: // the visitor has opened the address, or was redirected before routing changed
		text = "You are at this region's own address. " + explainOther(v)
	default:
		return explainRouting(v)
	}
	return Reason{text, text}
}

func explainChoice(v *status.Visit) string {
	chosen := FindRegion(v.Report.Regions, v.Chosen)
	begin := "You chose " + RegionLabel(v.Report.Regions, v.Chosen).Name

	switch {
	case v.Chosen == v.Report.Region:
		return "You chose this region."
	case chosen.Name == "" || chosen.State == string(region.Retired):
		return begin + ", which is not a region of this network. Your choice is kept in case it returns."
	case !Working(chosen):
		return begin + ", which is " + strings.ToLower(StateWord(chosen.Condition())) +
			". Your choice applies again when it is back."
	}
	return begin + ", which works, but this page comes from another region."
}

// explainEntry says why the visitor's address has led to another region than the one that serves the page.
func explainEntry(v *status.Visit) string {
	entry, name := FindRegion(v.Report.Regions, v.Entry), RegionLabel(v.Report.Regions, v.Entry).Name

	if Working(entry) {
		return name + " has passed your request on to this region."
	}
	return name + " is " + strings.ToLower(StateWord(entry.Condition())) + ", so this region takes its place."
}

// explainOther says why routing prefers another region.
func explainOther(v *status.Visit) string {
	name, r := RegionLabel(v.Report.Regions, v.Decision.Nearest).Name, compareRegions(v)

	switch {
	case r.ruled != "":
		return "The operators send " + r.ruled + " to " + name + "."
	case r.from == "":
		return "Your location is unknown, and the default region is " + name + "."
	case r.fasterIsLoaded:
		return name + " is less busy."
	}
	return name + " is faster from " + r.from + "."
}

// explainRouting says why routing prefers this region.
func explainRouting(v *status.Visit) Reason {
	r := compareRegions(v)
	text := ""

	switch {
	case r.ruled != "":
		text = "The operators send " + r.ruled + " to this region."
	case r.from == "" && v.Report.Home == v.Report.Region:
		text = "Your location is unknown, so the default region serves you."
	case r.from == "":
		text = "Your location is unknown, so the region that you reached serves you."
	case r.fasterIsLoaded:
		text = "The fastest region from " + r.from + " is busy, so this one serves you."
	default:
		fastest := "is the fastest region from "
		if r.fasterIsDown {
			fastest = "is the fastest working region from "
		}
		return Reason{
			Long:  "You seem to be in " + Place(v.Decision.Place) + ". This " + fastest + "there.",
			Short: "It " + fastest + r.from + ".",
		}
	}
	return Reason{text, text}
}

// comparison tells how the region that routing prefers compares with the others.
type comparison struct {
	from           string // the visitor's city or country; "" if unknown
	ruled          string // whom a rule sends there, if speed alone would not
	fasterIsDown   bool
	fasterIsLoaded bool
}

func compareRegions(v *status.Visit) (r comparison) {
	d := &v.Decision
	country := cmp.Or(geo.CountryName(d.Place.Country), d.Place.Country)
	if country != "" {
		r.from = cmp.Or(d.Place.City, country)
	}

	i := slices.IndexFunc(d.Candidates, func(c status.Candidate) bool { return c.Region == d.Nearest })
	if i < 0 {
		return r
	}

	best := d.Candidates[i]
	isRuled := best.Rule != "" && r.from == ""
	for _, c := range d.Candidates {
		other := FindRegion(v.Report.Regions, c.Region)

		if !isFaster(c, best) || other.State == string(region.Retired) || other.State == "canary" {
			continue
		}

		switch {
		case !c.Serving || !Working(other):
			r.fasterIsDown = true
		case best.Rule != "" || c.Excluded:
			isRuled = true
		default:
			r.fasterIsLoaded = true
		}
	}

	switch isByAddress := strings.Contains(best.Rule, "network") || strings.Contains(best.Rule, "asn"); {
	case isRuled && (isByAddress || country == ""):
		r.ruled = "your network"
	case isRuled:
		r.ruled = country
	}
	return r
}

// isFaster compares two regions by the best figure that both have.
func isFaster(a, b status.Candidate) bool {
	switch {
	case a.ClientRTT > 0 && b.ClientRTT > 0:
		return a.ClientRTT < b.ClientRTT
	case a.ExpectedRTT > 0 && b.ExpectedRTT > 0:
		return a.ExpectedRTT < b.ExpectedRTT
	}
	return a.DistanceKm != nil && b.DistanceKm != nil && *a.DistanceKm < *b.DistanceKm
}
