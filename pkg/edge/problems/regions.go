package problems

import (
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// outStates are the states in which a region gets no visitors, in their words.
var outStates = map[string]problem.Code{
	"down":      problem.RegionDown,
	"paused":    problem.RegionPaused,
	"held back": problem.RegionHeld,
}

// checkRegions adds the regions that are out of service, in whole or in part.
func (l *List) checkRegions(r *status.Report) {
	labels := display.RegionLabels(r.Regions)

	for state, code := range outStates {
		var names, titles, reasons []string
		for _, g := range r.Regions {
			if strings.EqualFold(display.StateWord(g.Condition()), state) {
				names, titles = append(names, string(g.Name)), append(titles, labels[g.Name].Name)
				reasons = append(reasons, "Region "+string(g.Name)+display.Suffix(": ", g.Reason())+".")
			}
		}

		if len(names) > 0 {
			l.add(OfRegions, code, names, "%s", areIn(titles, state)).advise(strings.Join(reasons, " "))
		}
	}

	l.checkLostClasses(r, labels)
	for _, g := range r.Regions {
		l.checkEntrances(g, labels[g.Name].Name)
	}
}

// checkLostClasses adds each endpoint class that the origins of serving regions fail, or answer too slowly.
func (l *List) checkLostClasses(r *status.Report, labels map[region.Name]display.Label) {
	serving := 0
	titlesOf := map[string][]string{}

	for _, g := range r.Regions {
		if g.State != "serving" {
			continue
		}

		serving++
		for _, class := range g.Without {
			titlesOf[class] = append(titlesOf[class], labels[g.Name].Name)
		}
	}

	// Classes that the same regions have lost share an entry, because one hung database takes many.
	classes := slices.Sorted(maps.Keys(titlesOf))
	for len(classes) > 0 {
		titles := titlesOf[classes[0]]
		isAlike := func(class string) bool { return slices.Equal(titlesOf[class], titles) }
		alike := slices.DeleteFunc(slices.Clone(classes), func(class string) bool { return !isAlike(class) })
		classes = slices.DeleteFunc(classes, isAlike)

		code := problem.ClassLost
		if len(titles) == serving {
			code = problem.ClassLostEverywhere
		}

		// A region stays listed for a while after its origin's probes pass again, so no entry may name that origin.
		const advice = "Repeat such a request with curl -i: Server-Timing names the origin, its time and its result."
		l.add(OfRegions, code, alike, "In %s, the origins fail or are too slow %s.", display.Listed(titles),
			status.Below(alike)).advise(advice)
	}
}

// checkEntrances adds the entrances whose faults visitors can notice. The node's own problems name all faults.
func (l *List) checkEntrances(g status.Region, title string) {
	for _, f := range g.EntranceFaults {
		// The region's other entrances have the visitors. A region without any other is listed as down.
		isPassedOver := f.Closed && !g.Closed
		if !f.NoEdge && !isPassedOver {
			continue
		}

		fault := f.Problem(g)
		l.add(OfRegions, fault.Code, one(fault.Subject), "In %s, %s.", title, f)
	}
}
