package network

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/edge/dashboard/research"
	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
)

// headline tells a visitor whether the service works.
type headline struct {
	Heading, Sign string
	Lines         []statement
}

// A statement names one cause, and what it means for visitors.
type statement struct{ Cause, Effect string }

// warn adds a cause. The first one decides the heading.
func (h *headline) warn(heading, cause, effect string) {
	h.Heading, h.Sign = cmp.Or(h.Heading, heading), "draining"
	h.Lines = append(h.Lines, statement{cause, effect})
}

// Headline returns the page's heading and the lines below it.
func (v *View) Headline() (h headline) {
	r := &v.visit.Report
	if r.Node == "" {
		return headline{Heading: "This server has no status yet", Sign: "unknown"}
	}

	if display.NoOrigin(r) {
		h.warn("Partly working, from stored answers", "This server cannot reach its data.",
			"Other requests fail until it can.")
	} else if u := display.UpstreamDown(r); u != nil {
		cause := display.MirroredServer(v.visit) + " has been down since " + display.Moment(v.Now, u.Since) + "."
		h.warn("Partly working, from "+ownAnswers(u), cause, "Other requests fail until it is back.")
	}

	for _, p := range v.problems {
		if heading := headingOf(p); heading != "" && isBad(p) {
			h.warn(heading, p.Text, "")
		}
	}
	v.warnOfRegions(&h)

	// The others need a few seconds to notice, and the fault may lie in the visitor's own link.
	if silent := v.Silent(); display.Working(display.FindRegion(r.Regions, silent)) {
		name := v.Label(silent).Name
		h.warn(name+" does not respond", "Your browser cannot reach "+name+".", "The other regions have noticed no fault.")
	}

	for _, p := range v.problems {
		if heading := headingOf(p); heading != "" && !isBad(p) {
			h.warn(heading, p.Text, "")
		}
	}

	if h.Heading == "" {
		return v.healthy()
	}
	return h
}

func (v *View) warnOfRegions(h *headline) {
	working, all := display.RegionCounts(v.visit.Report.Regions)
	heading := "Working, with " + strconv.Itoa(working) + " of " + counted(all, "region", "regions")
	if working == 0 {
		heading = "Working, although no region is in service"
	}

	for _, state := range outStates {
		names := v.regionsThatAre(state)
		if len(names) == 0 {
			continue
		}

		cause := v.titles(names) + noun(len(names), " is ", " are ") + state
		if since := v.since[names[0]]; len(names) == 1 && !since.IsZero() {
			cause = v.titles(names) + " has been " + state + " since " + display.Moment(v.Now, since)
		}

		effect := ""
		if state == held {
			cause = v.titles(names) + noun(len(names), " is ", " are ") + "held back until " + v.endOfHolds(names)
			effect = noun(len(names), "It answers", "They answer") + " again, and the wait guards against another failure. "
		}

		heirs, countries := v.heirs(names...)
		if countries > 0 {
			effect += v.titles(heirs) + noun(len(heirs), " serves ", " serve ") +
				noun(len(names), "its ", "their ") + counted(countries, "country", "countries") + "."
		}
		h.warn(heading, cause+".", strings.TrimSpace(effect))
	}

	if working == 0 && all > 0 {
		h.Lines = append(h.Lines, statement{Effect: "Visitors have nowhere else to go, so they are still served."})
	}
}

// endOfHolds returns when the last of the regions gets visitors again.
func (v *View) endOfHolds(names []region.Name) string {
	var last time.Time
	for _, name := range names {
		if until := display.FindRegion(v.visit.Report.Regions, name).HeldUntil; until.After(last) {
			last = until
		}
	}
	return v.Clock(last) + " UTC"
}

// heirs returns the regions that serve the countries of others, and the number of those countries.
func (v *View) heirs(of ...region.Name) (heirs []region.Name, countries int) {
	for _, name := range of {
		heirs = slices.AppendSeq(heirs, maps.Keys(v.coverage.Moved[name]))
		for _, n := range v.coverage.Moved[name] {
			countries += n
		}
	}
	slices.Sort(heirs)
	return slices.Compact(heirs), countries
}

func (v *View) healthy() headline {
	_, all := display.RegionCounts(v.visit.Report.Regions)
	heading, line := "This server is working", "It serves "+v.Data()+"."

	switch {
	case all > 2:
		heading = "All " + counted(all, "region", "regions") + " are working"
		line = "They serve " + v.Data() + ". If one fails, the others take over its countries."
	case all == 2:
		heading = "Both regions are working"
		line = "They serve " + v.Data() + ". If one fails, the other takes over its countries."
	case len(v.mirrors) == 1 && v.mirrors[0].State == apispec.UpstreamOffline:
		heading = "Working offline, from " + ownAnswers(&v.mirrors[0].Upstream)
		line = "This mirror contacts no server, so other requests fail."
	case len(v.mirrors) > 0:
		heading = "This mirror is working"
	}
	return headline{heading, "serving", []statement{{Effect: line}}}
}

// Data names what the API serves.
func (v *View) Data() string {
	c, known := v.visit.Catalogue, v.visit.Report.Catalogue

	switch {
	case c != nil && c.Data == apispec.SampleData:
		return "sample data"
	case known == nil || known.Release == "" || known.Release == "none":
		return "the API"
	case research.Supports(c):
		return "Ensembl release " + known.Release
	}
	return "release " + known.Release
}

// Blocks returns the number of active blocks of clients.
func (v *View) Blocks() int { return v.visit.Report.Blocks }

func (v *View) regionsThatAre(state string) (names []region.Name) {
	for _, g := range v.visit.Report.Regions {
		if stateWord(g.Condition()) == state {
			names = append(names, g.Name)
		}
	}
	return names
}
