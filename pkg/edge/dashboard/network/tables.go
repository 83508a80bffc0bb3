package network

import (
	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// regionRow is a region on its card and in the tables.
type regionRow struct {
	status.Region
	Label               display.Label
	Link                string // selects this region
	Sign, Word          string
	Works, Selected     bool
	Of                  int // number of nodes that belong to the network
	Requests, P99, Hits measure
	Tiers               []measure // in the order of [View.Tiers]
	Countries           int
	Figures             []tile
	Drain               *drainRow
}

// measure is a formatted figure. Tables sort by Value.
type measure struct {
	Known bool
	Value float64
	Text  string
}

// nodeRow is a row of the node table.
type nodeRow struct {
	status.Node
	Shown, Sign string
	Differs     bool
	Address     string
	Drain       *drainRow
}

func (v *View) rows() {
	r := &v.visit.Report
	for _, n := range r.Nodes {
		row := nodeRow{Node: n, Shown: n.Standing(), Differs: r.Differs(&n), Drain: v.Ops.drain("node", n.Name)}
		row.Sign = display.StateClass(row.Shown)
		if v.Ops != nil {
			row.Address = v.Ops.Addresses[n.Name]
		}
		v.Nodes = append(v.Nodes, row)
		v.sum.add(n.Figures)
	}

	tiers := v.sum.tiers()
	v.rowOf = map[region.Name]*regionRow{}

	for _, g := range r.Regions {
		row := &regionRow{Region: g, Label: v.Label(g.Name), Link: v.link(g.Name),
			Sign: display.StateClass(g.Condition()), Word: display.StateWord(g.Condition()),
			Works: display.Working(g), Selected: g.Name == v.Selected,
			Of: len(v.nodes[g.Name]), Countries: v.coverage.Serves[g.Name], Drain: v.Ops.drain("region", string(g.Name))}

		var sum totals
		for _, n := range v.nodes[g.Name] {
			sum.add(n.Figures)
		}
		for _, tier := range tiers {
			row.Tiers = append(row.Tiers, sum.tier(tier))
		}

		row.Requests = sum.requests()
		row.P99 = sum.p99()
		row.Hits = sum.hits()
		row.Figures = v.figures(row, sum)

		v.Regions, v.rowOf[g.Name] = append(v.Regions, row), row
	}
}
