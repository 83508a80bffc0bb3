package network

import (
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// detail is the panel of the selected region: a table with one row per figure and one column per node.
type detail struct {
	status.Region
	Sign   string
	Facts  []fact
	Nodes  []nodeHead
	Groups []figureGroup

	members []status.Node // nodes of the region that belong to the network
}

type fact struct{ Name, Text string }

type nodeHead struct {
	Name string
	Self bool
}

type figureGroup struct {
	Name string
	Rows []figureRow
}

type figureRow struct {
	Name  string
	Cells []cell // the total if there are several nodes, then one cell per node
}

type cell struct {
	Text    string
	More    string // small print below Text
	Sign    string // CSS class of a state
	State   bool
	Differs bool
	Time    time.Time // if set, Text is the age of this time
}

func known(ok bool, text string) cell {
	if !ok {
		return cell{}
	}
	return cell{Text: text}
}

func newDetail(r *status.Report, name region.Name, o *operators) *detail {
	g := display.FindRegion(r.Regions, name)
	if g.Name == "" {
		return nil
	}
	d := &detail{Region: g, Sign: display.StateClass(g.Condition())}
	var sum totals
	for _, n := range r.Nodes {
		if n.Region == name && n.IsMember() {
			d.members = append(d.members, n)
			d.Nodes = append(d.Nodes, nodeHead{n.Name, n.Self})
			sum.add(n.Figures)
		}
	}
	d.facts(r)
	d.addNodeRows(r)
	d.addRequestRows(sum)
	d.addBackendRows(r, sum)
	if len(r.Regions) > 1 {
		d.addDecisionRows(sum)
	}
	if o != nil {
		d.begin("For operators")
		d.row("Address", cell{Text: "–"}, func(n status.Node) cell { return cell{Text: o.Addresses[n.Name]} })
	}
	return d
}

func (d *detail) facts(r *status.Report) {
	add := func(name, text string) { d.Facts = append(d.Facts, fact{name, text}) }
	if d.Why != "" {
		add("Reason", d.Why)
	}
	if d.Drained != "" {
		add("Drained", d.Drained)
	}
	if d.Announced {
		add("Defined", "by its nodes’ announcements (no local region file)")
	} else if d.URL == "" {
		add("Defined", "by default (no region files)")
	} else {
		add("Defined", "by a region file")
	}
	if len(d.Without) > 0 {
		add("Origins", "failing or too slow "+status.Below(d.Without))
	}
	if d.NoIPv4 && !d.Closed {
		add("Unreachable", "over IPv4")
	}
	if d.NoIPv6 && !d.Closed {
		add("Unreachable", "over IPv6")
	}
	if len(r.Regions) == 1 {
		return
	}

	add("Nearest for", counted(newCoverage(r).Serves[d.Name], "country", "countries"))
}

// Span returns the number of columns in the table.
func (d *detail) Span() int {
	if len(d.Nodes) > 1 {
		return len(d.Nodes) + 2
	}
	return len(d.Nodes) + 1
}

func release(n status.Node) string {
	if n.Figures == nil {
		return ""
	}
	return n.Figures.Release
}

func (d *detail) addNodeRows(r *status.Report) {
	d.begin("Node")
	d.row("State", cell{Text: d.Condition(), Sign: d.Sign, State: true}, func(n status.Node) cell {
		s := n.Standing()
		return cell{Text: s, Sign: display.StateClass(s), State: true}
	})
	if len(r.Nodes) > 1 {
		d.addPeerRows(r)
	}
	d.row("Revision", d.same(func(n status.Node) string {
		if !n.Self && !r.Settled(&n) {
			return ""
		}
		return n.Revision
	}), func(n status.Node) cell { return cell{Text: n.Revision, Differs: r.Differs(&n)} })
	d.figure("Release", d.same(release), func(f *status.Figures) cell {
		return cell{Text: f.Release, Differs: r.Catalogue != nil && f.Release != "" && f.Release != r.Catalogue.Release}
	})
}

// addPeerRows adds how the nodes see each other.
func (d *detail) addPeerRows(r *status.Report) {
	d.row("Gossip", cell{Text: "–"}, func(n status.Node) cell {
		age := display.Ago(r.Time, n.Since)
		if age != "just now" {
			age = suffix("for ", age)
		}
		return cell{Text: n.Membership, More: age, Sign: display.StateClass(n.Membership), State: true}
	})
	d.row("Round trip from here", known(d.RTT > 0, milliseconds(d.RTT)), func(n status.Node) cell {
		if n.Self {
			return cell{Text: "this node"}
		}
		return known(n.RTT > 0, milliseconds(n.RTT))
	})
	d.row("Seen by others", known(d.Votes != "", d.Votes), func(n status.Node) cell {
		if n.Self {
			return cell{Text: "–"} // a node does not vote on itself
		}
		return known(n.Votes != "", n.Votes)
	})
}

func (d *detail) addRequestRows(sum totals) {
	d.begin("Requests" + sum.window())
	d.figure("Requests per second", sum.requests().cell(), func(f *status.Figures) cell {
		return cell{Text: rate(f.Requests)}
	})
	d.figure("Response time, p50", cell{Text: sum.spread(func(f *status.Figures) float64 { return f.P50 })},
		func(f *status.Figures) cell { return known(f.P50 > 0, milliseconds(f.P50)) })
	d.figure("Response time, p99", cell{Text: sum.spread(func(f *status.Figures) float64 { return f.P99 })},
		func(f *status.Figures) cell { return known(f.P99 > 0, milliseconds(f.P99)) })
	d.figure("Hits in the edge", sum.hits().cell(), func(f *status.Figures) cell { return one(f).hits().cell() })
	for _, tier := range sum.tiers() {
		d.figure(hitsLabel(tier), sum.tier(tier).cell(), func(f *status.Figures) cell { return one(f).tier(tier).cell() })
	}
}

func (d *detail) addBackendRows(r *status.Report, sum totals) {
	d.begin("Origin, caches and GeoIP")
	d.figure("Origin", worstOrigin(sum.list), origins)
	d.figure("Memory", sum.size(func(f *status.Figures) *status.CacheSize { return f.Memory }),
		func(f *status.Figures) cell { return cacheSize(f.Memory) })
	d.figure("memcached", cell{Text: "–"}, func(f *status.Figures) cell { return cacheSize(f.Memcached) })
	if slices.ContainsFunc(sum.list, func(f *status.Figures) bool { return f.Disk != nil }) {
		d.figure("Disk", sum.size(func(f *status.Figures) *status.CacheSize { return f.Disk }),
			func(f *status.Figures) cell { return cacheSize(f.Disk) })
	}
	d.figure("GeoIP", cell{Text: "–"}, func(f *status.Figures) cell { return geoIP(r.Time, f) })
}

func geoIP(now time.Time, f *status.Figures) cell {
	if f.GeoIP == nil {
		return cell{}
	}

	c := cell{Text: f.GeoIP.Type}
	if !f.GeoIP.Built.IsZero() {
		c.More = display.Ago(now, f.GeoIP.Built) + " old"
	}
	return c
}

func (d *detail) addDecisionRows(sum totals) {
	if reasons := sum.reasons(); len(reasons) > 0 {
		d.begin("Routing decisions" + sum.window())
		for _, reason := range reasons {
			d.figure(reason, cell{Text: thousands(sum.decisions()[reason])}, func(f *status.Figures) cell {
				return cell{Text: thousands(one(f).decisions()[reason])}
			})
		}
	}
}

// begin starts a group of rows.
func (d *detail) begin(name string) {
	d.Groups = append(d.Groups, figureGroup{Name: name})
}

// row adds a row to the current group. all is the cell of the Total column.
func (d *detail) row(name string, all cell, of func(status.Node) cell) {
	f := figureRow{Name: name}
	if len(d.members) > 1 {
		f.Cells = append(f.Cells, all)
	}
	for _, n := range d.members {
		f.Cells = append(f.Cells, of(n))
	}
	group := &d.Groups[len(d.Groups)-1]
	group.Rows = append(group.Rows, f)
}

// figure adds a row whose cells are empty for nodes without figures.
func (d *detail) figure(name string, all cell, of func(f *status.Figures) cell) {
	d.row(name, all, func(n status.Node) cell {
		if n.Figures == nil {
			return cell{}
		}
		return of(n.Figures)
	})
}

// same returns the value that all nodes share, or "mixed".
func (d *detail) same(of func(status.Node) string) cell {
	var all []string
	for _, n := range d.members {
		if s := of(n); s != "" && !slices.Contains(all, s) {
			all = append(all, s)
		}
	}
	if len(all) > 1 {
		return cell{Text: "mixed", Differs: true}
	}
	return cell{Text: strings.Join(all, "")}
}

func hitsLabel(tier string) string {
	switch tier {
	case "lane":
		return "Fast-path hits"
	case "disk":
		return "Hits on disk"
	}
	return "Hits in " + tier
}
