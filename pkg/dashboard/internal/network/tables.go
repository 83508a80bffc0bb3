package network

import (
	"strings"
	"time"

	"mirrornet/pkg/dashboard/internal/display"
	"mirrornet/pkg/status"
)

// regionRow is a row of the region table.
type regionRow struct {
	status.Region
	Link      string // selects this region
	Sign      string
	Selected  bool
	Of        int // number of nodes that belong to the network
	Requests  measure
	P99       measure
	Hits      measure
	Countries int
	Refused   bool
	Drain     *drainRow
}

// Reason returns why the region is not serving, or when its drain ends.
func (r regionRow) Reason() string {
	switch {
	case r.Drained != "":
		return "drained " + r.Drained
	case r.State == "serving":
		return ""
	}
	return r.Why
}

// Brief returns the row's figures as one line for narrow screens.
func (r regionRow) Brief() string {
	var list []string
	if r.Requests.Known {
		list = append(list, r.Requests.Text+" requests/s")
	}
	if r.P99.Known {
		list = append(list, "p99 "+r.P99.Text)
	}
	if r.Hits.Known {
		list = append(list, "hits "+r.Hits.Text)
	}
	return strings.Join(list, ", ")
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
	Shown   string
	Sign    string
	Differs bool
	Address string
	Drain   *drainRow
}

// Brief returns the row's details as one line for narrow screens.
func (r nodeRow) Brief(now time.Time) string {
	s := r.Membership
	if age := display.Ago(now, r.Since); age == "just now" {
		s += " " + age
	} else {
		s += suffix(" for ", age)
	}
	if r.RTT > 0 {
		s += ", " + milliseconds(r.RTT) + " away"
	}
	if r.Differs && r.Revision != "" {
		s += ", different revision"
	}
	return s
}

func (v *View) rows() {
	r := &v.visit.Report
	countries := map[string]int{}
	for _, p := range v.Map.Patterns {
		countries[p.Region] = p.Countries
	}
	for _, g := range r.Regions {
		row := regionRow{Region: g, Link: v.link(g.Name), Sign: display.StateClass(g.State),
			Selected: g.Name == v.Selected, Countries: countries[string(g.Name)]}
		var sum totals
		for _, n := range v.nodes[g.Name] {
			row.Of++
			sum.add(n.Figures)
		}
		row.Requests, row.P99, row.Hits = sum.requests(), sum.p99(), sum.hits()
		row.Drain = v.Ops.drain("region", string(g.Name))
		v.Regions = append(v.Regions, row)
	}
	for _, n := range r.Nodes {
		row := nodeRow{Node: n, Shown: nodeState(n), Differs: r.Differs(&n), Drain: v.Ops.drain("node", n.Name)}
		row.Sign = display.StateClass(row.Shown)
		if v.Ops != nil {
			row.Address = v.Ops.Addresses[n.Name]
		}
		v.Nodes = append(v.Nodes, row)
	}
}
