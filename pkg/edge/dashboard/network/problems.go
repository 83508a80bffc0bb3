package network

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// This file holds the one list of problems. The public page shows what follows from a node's public report. The admin
// page, edge regions, edge members and edge check --live show [Problems], which adds what only operators may read.

// A Problem is one entry of the list.
type Problem struct {
	Text   string `json:"text"`
	Advice string `json:"advice,omitempty"` // only for operators; empty if Text includes it
	// OfOwnOrigin is set if the state of the reporting node's own origins tells all of the problem.
	OfOwnOrigin bool `json:"-"`
	// HitsClients is set if requests fail or are slow, and the network has no way around that.
	HitsClients bool `json:"-"`

	topic   topic
	weight  int    // higher is worse
	heading string // set if visitors notice it; then the page's top names it too
	warning string // the start of the node's own warning, if it has one that says the same with private details
}

// String returns the text and the advice.
func (p Problem) String() string { return strings.TrimSpace(p.Text + " " + p.Advice) }

func (p Problem) isBad() bool { return p.weight >= 4 }

// Sign returns the CSS class that gives the problem its colour and shape.
func (p Problem) Sign() string {
	if p.isBad() {
		return "unreachable"
	}
	return "draining"
}

// Problems returns the list for operators, the worst first. warnings are those of the node's admin listener. They are
// the only source of entries about links, tokens, unpublished loads, addresses and paths.
func Problems(r status.Report, warnings []string) []Problem {
	return newBasicView(&status.Visit{Report: r}).problems.with(warnings)
}

type problems []Problem

// add returns the new problem, which is valid until the next call.
func (p *problems) add(of topic, weight int, format string, args ...any) *Problem {
	*p = append(*p, Problem{Text: fmt.Sprintf(format, args...), topic: of, weight: weight})
	return &(*p)[len(*p)-1]
}

// advise sets what an operator can do.
func (p *Problem) advise(advice string) *Problem {
	p.Advice = advice
	return p
}

// weightOfWarning ranks a node's warning among the other problems.
func weightOfWarning(text string) int {
	switch subject, _, _ := strings.Cut(text, ": "); {
	// Requests fail, or lose a way to their data.
	case subject == "links", subject == "origins":
		return 4

	// Clients get their answers, at worst from a farther region.
	case strings.HasPrefix(subject, "geo."):
		return 0
	}
	return 2
}

// with returns a copy of the list that includes a node's warnings.
func (p problems) with(warnings []string) problems {
	list := slices.Clone(p)

	for _, text := range warnings {
		// The list has these already, for the origins of all nodes.
		if originfault.IsWarning(text) {
			continue
		}

		same := slices.IndexFunc(p, func(known Problem) bool {
			return known.warning != "" && strings.HasPrefix(text, known.warning)
		})
		if same >= 0 {
			list[same].Text, list[same].Advice = text, ""
			continue
		}
		list = append(list, Problem{Text: text, weight: weightOfWarning(text)})
	}

	list.sort()
	return list
}

func (p problems) sort() {
	slices.SortStableFunc(p, func(a, b Problem) int { return b.weight - a.weight })
}

// findProblems returns the public problems, the worst first.
func (v *View) findProblems() (list problems) {
	r := &v.visit.Report

	list.checkRegions(v)
	list.checkNodes(r)
	list.checkCaches(r)
	list.checkUpstreams(v)
	list.checkFailures(r)
	list.checkUnlocated(r)
	list.checkOrigins(r)
	list.checkData(r)
	list.checkDenials(r)

	list.sort()
	return list
}

// addState adds one problem for all regions or nodes that are in a state.
func (p *problems) addState(of topic, state string, names []string) *Problem {
	weight := map[string]int{down: 5, paused: 3, held: 3}[state]
	return p.add(of, weight, "%s %s %s.", listed(names), noun(len(names), "is", "are"), state)
}

// checkRegions adds the regions that are out of service, in whole or in part.
func (p *problems) checkRegions(v *View) {
	regions := v.visit.Report.Regions

	for _, state := range outStates {
		var titles, reasons []string
		for _, g := range regions {
			if stateWord(g.Condition()) == state {
				titles = append(titles, v.Label(g.Name).Name)
				reasons = append(reasons, "Region "+string(g.Name)+suffix(": ", regionRow{Region: g}.Reason())+".")
			}
		}

		if len(titles) > 0 {
			p.addState(ofRegions, state, titles).advise(strings.Join(reasons, " "))
		}
	}

	p.checkLostClasses(v)
	for _, g := range regions {
		p.checkEntrances(g, v.Label(g.Name).Name)
	}
}

// checkLostClasses adds each endpoint class that the origins of serving regions fail, or answer too slowly.
func (p *problems) checkLostClasses(v *View) {
	serving := 0
	titlesOf := map[string][]string{}

	for _, g := range v.visit.Report.Regions {
		if g.State != "serving" {
			continue
		}

		serving++
		for _, class := range g.Without {
			titlesOf[class] = append(titlesOf[class], v.Label(g.Name).Name)
		}
	}

	// Classes that the same regions have lost share an entry, because one hung database takes many.
	classes := slices.Sorted(maps.Keys(titlesOf))
	for len(classes) > 0 {
		titles := titlesOf[classes[0]]
		isAlike := func(class string) bool { return slices.Equal(titlesOf[class], titles) }
		alike := slices.DeleteFunc(slices.Clone(classes), func(class string) bool { return !isAlike(class) })
		classes = slices.DeleteFunc(classes, isAlike)

		// A region stays listed for a while after its origin's probes pass again, so no entry may name that origin.
		const advice = "Repeat such a request with curl -i: Server-Timing names the origin, its time and its result."
		lost := p.add(ofRegions, 3, "In %s, the origins fail or are too slow %s.", listed(titles), status.Below(alike))
		lost.advise(advice).HitsClients = len(titles) == serving
	}
}

// checkEntrances adds the entrances whose faults visitors can notice. The node's warnings name all faults.
func (p *problems) checkEntrances(g status.Region, title string) {
	for _, f := range g.EntranceFaults {
		// The region's other entrances have the visitors. A region without any other is listed as down.
		isPassedOver := f.Closed && !g.Closed
		if !f.NoEdge && !isPassedOver {
			continue
		}

		entrance := p.add(ofRegions, 3, "In %s, %s.", title, f)
		entrance.warning = f.Warning(g)

		// Visitors are still sent there, and get that page.
		if f.NoEdge {
			entrance.heading = "Perhaps only partly working"
		}
	}
}

func (v *View) regionsThatAre(state string) (names []region.Name) {
	for _, g := range v.visit.Report.Regions {
		if stateWord(g.Condition()) == state {
			names = append(names, g.Name)
		}
	}
	return names
}
