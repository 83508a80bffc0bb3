package network

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/edge/problems"
	"mirrornet/pkg/protocol/status"
)

// These folds of "For operators" have no problems. The others are named by the topics of theirs.
const (
	ofEvents problems.Topic = "events"
	ofFiles  problems.Topic = "ops"
)

// A fold is the line that stands for a closed part of "For operators".
type fold struct {
	ID          problems.Topic
	Title, Text string
	Faults      []listedProblem
}

// Fold returns the line of a topic.
func (v *View) Fold(of problems.Topic) fold {
	r := &v.visit.Report
	isElsewhere := func(p problems.Entry) bool { return p.Topic != of }
	f := fold{ID: of, Faults: withSigns(slices.DeleteFunc(slices.Clone(v.problems), isElsewhere))}

	switch of {
	case problems.OfRegions:
		working, all := display.RegionCounts(r.Regions)
		f.Title, f.Text = "Regions", fmt.Sprintf("%d of %d working", working, all)
		if v.Single {
			f.Title, f.Text = "Figures", "Requests, response times and cache sizes"
		}
	case problems.OfNodes:
		f.Title, f.Text = "Nodes and gossip", v.nodesLine()
		if len(r.Nodes) == 1 && v.Single {
			f.Title, f.Text = "This machine", display.StateWord(r.Nodes[0].State)+suffix("; ", v.memoryLine())
		}
	case problems.OfOrigins:
		f.Title, f.Text = "Origins"+suffix(" of ", string(r.Dataset)), originsLine(r)
	case problems.OfUpstream:
		f.Title, f.Text = "Quota and queue", quotaLine(v.mirrors[0], v.Now)
	case problems.OfCaches:
		f.Title, f.Text = "Caches", v.cachesLine()
	case problems.OfRouting:
		f.Title, f.Text = "Routing", "No GeoIP database"
		if c := geoIP(v.Now, v.own()); c.Text != "" {
			f.Text = c.Text + suffix(", ", c.More)
		}
	case ofEvents:
		f.Title, f.Text = "Events", "None since this node started"
		if n := len(v.Events); n > 0 {
			f.Text = counted(n, "recent event", "recent events") + ", the last at " + display.Moment(v.Now, v.Events[0].Time)
		}
	case ofFiles:
		drains := len(v.Ops.Drains) + len(v.Ops.DrainedByFile)
		f.Title, f.Text = "Region files and drains", counted(drains, "active drain", "active drains")
	}
	return f
}

// own returns this node's figures.
func (v *View) own() *status.Figures {
	for _, n := range v.visit.Report.Nodes {
		if n.Self && n.Figures != nil {
			return n.Figures
		}
	}
	return &status.Figures{}
}

func (v *View) nodesLine() string {
	var serving, all int
	isUniform := true
	version := ""

	for _, n := range v.Nodes {
		if !n.IsMember() {
			continue
		}

		all++
		if n.Shown == "serving" {
			serving++
		}
		version = cmp.Or(version, n.Version)
		isUniform = isUniform && !n.Differs && n.Version == version && version != ""
	}

	text := fmt.Sprintf("%d of %d working", serving, all)
	if isUniform && serving == all {
		text += ", all on the same version and region map"
	}
	return text
}

func (v *View) memoryLine() string {
	if v.own().Memory == nil {
		return ""
	}
	return cacheSize(v.own().Memory).Text + " of memory cache in use"
}

func originsLine(r *status.Report) string {
	serving := slices.DeleteFunc(slices.Clone(r.Origins), func(o status.Origin) bool { return o.State != "serving" })
	text := fmt.Sprintf("%d of %d working", len(serving), len(r.Origins))
	if u := display.UpstreamDown(r); u != nil && len(r.Origins) == 1 && len(serving) == 1 {
		text = display.Capital(ownAnswers(u)) + " working"
	}

	// Other nodes may have other origins. The list of problems names those that fail.
	if len(r.Nodes) > 1 {
		text += " for " + r.Node
	}

	if c := r.Catalogue; c != nil && c.Release != "none" {
		text += suffix(", release ", c.Release)
	}
	return text
}

func (v *View) cachesLine() string {
	hits := v.sum.hits()
	if !hits.Known {
		return "No recent API requests"
	}

	var tiers []string
	for _, tier := range v.sum.tiers() {
		tiers = append(tiers, v.sum.tier(tier).Text+" "+strings.Replace(tier, "lane", "fast path", 1))
	}

	if len(v.mirrors) > 0 { // the total lacks the stored answers, so it would mislead
		return "Hits: " + strings.Join(tiers, ", ")
	}
	return hits.Text + " of requests answered from a cache: " + strings.Join(tiers, ", ")
}

// Tiers returns the headings of the table of caches.
func (v *View) Tiers() (names []string) {
	for _, tier := range v.sum.tiers() {
		names = append(names, hitsLabel(tier))
	}
	return names
}

// Decisions counts the routing decisions of all nodes, the most frequent first.
func (v *View) Decisions() (facts []fact) {
	for _, reason := range v.sum.reasons() {
		facts = append(facts, fact{thousands(v.sum.decisions()[reason]), reason})
	}
	return facts
}
