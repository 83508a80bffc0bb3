package eventstream

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/words"
)

// Changes returns the events between two reports: membership changes, then region changes, then node changes,
// then changes of mirrored servers.
// Seq and Detail are not set. A change to "unknown", or from "unknown" to "serving", is not an event.
func Changes(prev, cur *status.Report) []status.Event {
	c := changes{prev: prev, cur: cur, before: byName(prev), now: byName(cur)}
	c.members()
	c.regions()
	for i := range cur.Nodes {
		n := &cur.Nodes[i]
		if before := c.before[n.Name]; before != nil && present(before) && present(n) {
			c.node(before, n)
		}
	}
	c.upstreams()
	return c.events
}

// standstillEvent tells that the reporting node did not run between two times, as when its machine is suspended or
// swamped.
func standstillEvent(r *status.Report, from, to time.Time) status.Event {
	length := words.Duration(to.Sub(from).Round(time.Second))

	return status.Event{Time: from.UTC(), Kind: status.StoodStill, Region: r.Region, Node: r.Node, To: length,
		Text: r.Node + " stood still for " + length}
}

// unknown is the state before the first health check.
const unknown = "unknown"

type changes struct {
	prev, cur   *status.Report
	before, now map[string]*status.Node // nodes of prev and cur
	events      []status.Event
}

func (c *changes) add(e status.Event, format string, args ...any) {
	e.Time, e.Text = c.cur.Time, fmt.Sprintf(format, args...)
	c.events = append(c.events, e)
}

// present reports whether a node is a member.
func present(n *status.Node) bool {
	return n.Membership == "alive" || n.Membership == "suspect" || n.Self
}

func byName(r *status.Report) map[string]*status.Node {
	nodes := make(map[string]*status.Node, len(r.Nodes))
	for i := range r.Nodes {
		nodes[r.Nodes[i].Name] = &r.Nodes[i]
	}
	return nodes
}

func regionOf(r *status.Report, of *status.Region) *status.Region {
	for i := range r.Regions {
		if r.Regions[i].Name == of.Name {
			return &r.Regions[i]
		}
	}
	return nil
}

func (c *changes) members() {
	for i := range c.cur.Nodes {
		n := &c.cur.Nodes[i]
		before := c.before[n.Name]
		was := before != nil && present(before)
		e := status.Event{Region: n.Region, Node: n.Name, To: n.Membership}
		switch is := present(n); {
		case is && !was:
			e.Kind, e.To = status.Joined, n.State
			c.add(e, "%s joined %s", n.Name, n.Region)
		case was && !is && n.Membership == "left":
			e.Kind = status.Left
			c.add(e, "%s left", n.Name)
		case was && !is:
			e.Kind = status.Dead
			c.add(e, "%s was declared dead after a long silence", n.Name)
		}
	}
	for i := range c.prev.Nodes {
		n := &c.prev.Nodes[i]
		if present(n) && c.now[n.Name] == nil {
			c.add(status.Event{Kind: status.Dead, Region: n.Region, Node: n.Name, To: "dead"}, "%s is no longer a member",
				n.Name)
		}
	}
}

func (c *changes) regions() {
	for i := range c.cur.Regions {
		r := &c.cur.Regions[i]
		e := status.Event{Kind: status.State, Region: r.Name, To: r.Condition()}
		before := regionOf(c.prev, r)
		e.New = before == nil
		if before != nil {
			e.From = before.Condition()
		}

		switch {
		case e.New && r.Announced:
			c.add(e, "%s is a new region, announced by its own nodes; it is %s", r.Name, r.State)
		case e.New:
			c.add(e, "%s is a new region; it is %s", r.Name, r.State)
		case before.Drained != r.Drained:
			c.drainChanged(e, string(r.Name), r.Drained)
		case e.From == e.To: // nothing has changed
		case e.To == "serving" || r.Why == "":
			c.add(e, "%s is %s", r.Name, e.To)
		default:
			c.add(e, "%s is %s: %s", r.Name, e.To, r.Why)
		}
	}
	for i := range c.prev.Regions {
		if r := &c.prev.Regions[i]; regionOf(c.cur, r) == nil {
			c.add(status.Event{Kind: status.State, Region: r.Name}, "%s was removed from the region map", r.Name)
		}
	}
}

// drainChanged adds the event for a region or node whose drain has changed. e.To is the new state.
func (c *changes) drainChanged(e status.Event, name, now string) {
	switch {
	case now != "":
		e.Kind = status.Drained
		c.add(e, "%s is drained %s", name, now)
	case e.To == "serving":
		e.Kind = status.Resumed
		c.add(e, "%s accepts clients again", name)
	case e.To == "draining": // the resume has not reached it yet, or it drains for another reason
		e.Kind = status.Resumed
		c.add(e, "%s is no longer drained", name)
	default:
		e.Kind = status.Resumed
		c.add(e, "%s is no longer drained; it is %s", name, e.To)
	}
}

// node adds the events of a node that is a member in both reports.
func (c *changes) node(before, n *status.Node) {
	e := status.Event{Kind: status.State, Region: n.Region, Node: n.Name, To: n.State}
	switch {
	case before.Drained != n.Drained:
		c.drainChanged(e, n.Name, n.Drained)
	case before.State == n.State, n.State == unknown, before.State == unknown && n.State == "serving":
	case n.State == "serving":
		c.add(e, "%s is serving", n.Name)
	default:
		c.add(e, "%s is %s", n.Name, n.State)
	}

	if n.Self && c.prev.Isolated != c.cur.Isolated {
		if c.cur.Isolated {
			c.add(e, "%s cannot reach any other region or origin", n.Name)
		} else {
			c.add(e, "%s can reach the network again", n.Name)
		}
	}

	if before.Revision != n.Revision && before.Revision != "" && n.Revision != "" {
		e.Kind, e.To = status.Revision, n.Revision
		c.add(e, "%s runs revision %s of the region map", n.Name, n.Revision)
	}

	c.release(before, n)
	if old, now := before.Figures, n.Figures; old != nil && now != nil {
		c.origins(n, old.Origins, now.Origins)
		e = status.Event{Kind: status.ConfigRefused, Region: n.Region, Node: n.Name, To: strconv.Itoa(now.Refused)}
		switch {
		case old.Refused == now.Refused:
		case now.Refused == 0:
			c.add(e, "%s loaded its corrected region files", n.Name)
		case now.Refused == 1:
			c.add(e, "%s rejected its region files (1 error); the previous configuration stays in use", n.Name)
		default:
			c.add(e, "%s rejected its region files (%s); the previous configuration stays in use", n.Name,
				words.Count(now.Refused, "error"))
		}
	}
}

// release adds an event if the data release changed. For the local node it also detects a new catalogue.
func (c *changes) release(before, n *status.Node) {
	var old, now string
	var catalogueChanged bool
	if before.Figures != nil && n.Figures != nil {
		old, now = before.Figures.Release, n.Figures.Release
	}
	if a, b := c.prev.Catalogue, c.cur.Catalogue; n.Self && a != nil && b != nil {
		old, now = a.Release, b.Release
		catalogueChanged = a.Hash != b.Hash
	}
	e := status.Event{Kind: status.Release, Region: n.Region, Node: n.Name, To: now}
	switch {
	case old != now && old != "" && now != "":
		e.From = old
		c.add(e, "%s now serves release %s", n.Name, now)
	case catalogueChanged:
		e.Catalogue = c.cur.Catalogue.Hash
		c.add(e, "%s now uses endpoint catalogue %s", n.Name, e.Catalogue)
	}
}

func (c *changes) origins(n *status.Node, old, now []status.Origin) {
	for _, o := range now {
		for _, before := range old {
			same := before.State == o.State && before.Slow == o.Slow
			started := before.State == unknown && o.State == "serving" && !o.Slow
			if before.Order != o.Order || same || started || o.State == unknown {
				continue
			}

			e := status.Event{Kind: status.State, Region: n.Region, Node: n.Name, Origin: o.Order, To: o.State}
			if o.Slow {
				c.add(e, "origin %d of %s is slow", o.Order, n.Name)
			} else {
				c.add(e, "origin %d of %s is %s", o.Order, n.Name, o.State)
			}
		}
	}
}

// fillFromPrevious copies the last known value into each field that cur lacks, so that a change is still noticed when
// the value returns. cur.Nodes must not be shared.
func fillFromPrevious(prev, cur *status.Report) {
	nodes := byName(prev)
	for i := range cur.Nodes {
		n := &cur.Nodes[i]
		before := nodes[n.Name]
		if before == nil {
			continue
		}
		if n.State == unknown {
			n.State = before.State
		}
		switch {
		case n.Figures == nil:
			n.Figures = before.Figures
		case before.Figures != nil:
			f := *n.Figures
			f.Origins = fillOriginsFromPrevious(before.Figures.Origins, f.Origins)

			f.Datasets = slices.Clone(f.Datasets)
			for i, d := range f.Datasets {
				j := slices.IndexFunc(before.Figures.Datasets, func(old status.Dataset) bool { return old.Name == d.Name })
				if j >= 0 {
					f.Datasets[i].Origins = fillOriginsFromPrevious(before.Figures.Datasets[j].Origins, d.Origins)
				}
			}
			n.Figures = &f
		}
	}
	cur.Catalogue = cmp.Or(cur.Catalogue, prev.Catalogue)
}

// fillOriginsFromPrevious is carry for the origins of one dataset. It returns a copy of now.
func fillOriginsFromPrevious(before, now []status.Origin) []status.Origin {
	now = slices.Clone(now)

	for i, o := range now {
		j := slices.IndexFunc(before, func(old status.Origin) bool { return old.Order == o.Order })
		if j < 0 {
			continue
		}

		if o.State == unknown {
			now[i].State = before[j].State
		}
		if o.Upstream == nil {
			now[i].Upstream = before[j].Upstream
		}
	}
	return now
}
