package network

import (
	"cmp"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/dashboard/internal/display"
	"mirrornet/pkg/region"
	"mirrornet/pkg/status"
)

// maxMirrors is the most mirrors that the page describes.
const maxMirrors = 4

// A mirror is an origin with an upstream server, as all nodes that use it see it. EdgeHits is their sum.
type mirror struct {
	status.Upstream
	order   int // among the origins of the first node that uses it
	regions []string
}

// severity orders the states, the worst last.
var severity = []apispec.UpstreamState{apispec.UpstreamOffline, apispec.UpstreamUp, apispec.UpstreamSlow,
	apispec.UpstreamDown}

// mirrorsOf returns the mirrors of the report's dataset, the worst first.
func mirrorsOf(r *status.Report) (mirrors []*mirror) {
	byStart := map[time.Time]*mirror{}

	add := func(at region.Name, origins []status.Origin) {
		for _, o := range origins {
			if o.Upstream == nil {
				continue
			}

			m := byStart[o.Upstream.Started]
			switch {
			case m == nil:
				m = &mirror{Upstream: *o.Upstream, order: o.Order}
				mirrors, byStart[m.Started] = append(mirrors, m), m
			case m.Outage != nil && o.Upstream.Outage != nil && m.Outage.Began.Equal(o.Upstream.Outage.Began):
				m.EdgeHits += o.Upstream.EdgeHits
			}

			if !slices.Contains(m.regions, string(at)) {
				m.regions = append(m.regions, string(at))
			}
		}
	}

	add(r.Region, r.Origins) // first, because this node's view is the most recent
	for _, n := range r.Nodes {
		if !n.Self && n.Figures != nil && nodeState(n) != "dead" && nodeState(n) != "left" {
			add(n.Region, n.Figures.Origins)
		}
	}

	slices.SortStableFunc(mirrors, func(a, b *mirror) int {
		return slices.Index(severity, b.State) - slices.Index(severity, a.State)
	})
	return mirrors
}

// name tells a mirror from the others. It is empty if there are none.
func (m *mirror) name(mirrors []*mirror) string {
	if len(mirrors) == 1 {
		return ""
	}
	return fmt.Sprintf("origin %d of %s", m.order, listed(m.regions))
}

// checkUpstreams adds the problems of mirrored servers.
func (p *problems) checkUpstreams(r *status.Report) {
	check := func(server string, u *status.Upstream, weight int) {
		switch u.State {
		case apispec.UpstreamDown:
			p.add(weight, "%s has been down since %s%s.", server, display.Moment(r.Time, u.Since), suffix(": ", u.Reason))
		case apispec.UpstreamSlow:
			p.add(3, "%s has been slow since %s%s.", server, display.Moment(r.Time, u.Since), suffix(": ", u.Reason))
		}

		if u.Quota.Low() {
			p.add(3, "%s allows only %s until %s.", server, counted(u.Quota.Left, "more request", "more requests"),
				display.Moment(r.Time, u.Quota.Reset))
		}
	}

	mirrors := mirrorsOf(r)
	for _, m := range mirrors {
		weight := 5
		if m.LocalData {
			weight = 3
		}
		check("The mirrored server"+suffix(" behind ", m.name(mirrors)), &m.Upstream, weight)
	}

	for _, d := range r.Datasets {
		for _, o := range d.Origins {
			if o.Upstream != nil && d.Name != cmp.Or(r.Dataset, region.DefaultDataset) {
				check("The mirrored server of "+string(d.Name), o.Upstream, 3)
			}
		}
	}
}

// upstreamPart is the page's section about mirrored servers.
type upstreamPart struct {
	Cards []upstreamCard
	More  int
}

// upstreamCard describes one mirrored server.
type upstreamCard struct {
	Title, Sign string
	State       apispec.UpstreamState
	Sentence    string
	Tiles       []tile
}

// tile is one figure with its small print.
type tile struct {
	Name, Value string
	More        []string
	Low         bool
}

// Upstreams returns the section about the mirrored servers. It has no cards if no origin is a mirror.
func (v *View) Upstreams() (part upstreamPart) {
	mirrors := mirrorsOf(&v.visit.Report)
	part.More = max(0, len(mirrors)-maxMirrors)

	for _, m := range mirrors[:len(mirrors)-part.More] {
		server := "The server"
		if len(mirrors) == 1 {
			server = cmp.Or(v.upstreamHost(), server)
		}

		part.Cards = append(part.Cards, upstreamCard{Title: "Mirrored server" + suffix(" behind ", m.name(mirrors)),
			State: m.State, Sign: upstreamSign(m.State), Sentence: m.sentence(server, v.Now), Tiles: m.tiles(v.Now)})
	}
	return part
}

// upstreamHost returns the hostname that the catalogue gives for the mirrored server, unless it is an address.
func (v *View) upstreamHost() string {
	c := v.visit.Catalogue
	if c == nil || c.Upstream == nil {
		return ""
	}

	if _, err := netip.ParseAddr(c.Upstream.Host); err == nil {
		return ""
	}
	return display.Truncate(c.Upstream.Host)
}

// upstreamSign returns the CSS class that gives a state its colour and shape.
func upstreamSign(state apispec.UpstreamState) string {
	switch state {
	case apispec.UpstreamUp:
		return "serving"
	case apispec.UpstreamSlow:
		return "overloaded"
	case apispec.UpstreamDown:
		return "unreachable"
	}
	return "unknown"
}

// upstreamNote is the small print below the state of an origin. It is empty unless a mirrored server is not up.
func upstreamNote(o status.Origin) string {
	switch {
	case o.Upstream == nil || o.Upstream.State == apispec.UpstreamUp:
		return ""
	case o.Upstream.State == apispec.UpstreamOffline:
		return "an offline mirror"
	}
	return "its mirrored server is " + string(o.Upstream.State)
}

// UpstreamNote is upstreamNote for the template.
func (*View) UpstreamNote(o status.Origin) string { return upstreamNote(o) }

// sentence says since when the server has had its state, and what that means for clients.
func (m *mirror) sentence(server string, now time.Time) string {
	served := "Stored answers"
	if m.LocalData {
		served = "Local data and stored answers"
	}

	if m.State == apispec.UpstreamOffline {
		return "The mirror runs offline and contacts no server. " + served + " are served, and other requests fail."
	}

	age := display.Ago(now, m.Since)
	if age != "just now" {
		age = "for " + age
	}

	text := fmt.Sprintf("%s has been %s since %s (%s)%s.", server, m.State, display.Moment(now, m.Since), age,
		suffix(": ", m.Reason))
	switch m.State {
	case apispec.UpstreamSlow:
		text += " " + served + " come at once. Other requests wait."
	case apispec.UpstreamDown:
		text += " " + served + " are still served. Other requests fail."
	}
	return text
}

func (m *mirror) tiles(now time.Time) []tile {
	stored := tile{Name: "Stored answers", Value: display.Thousands(int(m.StoredAnswers)),
		More: []string{size(m.StoredBytes)}}
	if m.State == apispec.UpstreamOffline {
		return []tile{stored}
	}

	quota := tile{Name: "Quota left", Value: "–", More: []string{"The server has stated none."}}
	if q := m.Quota; q != nil {
		quota.Value, quota.Low = display.Thousands(q.Left), q.Low()
		quota.More = []string{"of " + counted(q.Limit, "request", "requests")}
		if q.Reset.After(now) {
			quota.More = append(quota.More, "renewed at "+display.Moment(now, q.Reset))
		}
	}

	queue := tile{Name: "In the queue", Value: display.Thousands(m.Waiting),
		More: []string{display.Thousands(m.Running) + " at the server"}}

	outage := tile{Name: "Last outage", Value: "none", More: []string{"since the mirror started"}}
	if o := m.Outage; o != nil {
		outage = tile{Name: "Answered in this outage", Value: thousands(m.EdgeHits + o.Answered), More: []string{
			thousands(m.EdgeHits) + " by edges, " + thousands(o.Answered) + " by the mirror",
			thousands(o.Failed) + " failed at the mirror",
		}}

		if !o.Ended.IsZero() {
			outage.Name = "Answered in the last outage"
			outage.More = append(outage.More, display.Moment(now, o.Began)+" to "+display.Moment(now, o.Ended))
		}
	}

	return []tile{stored, outage, quota, queue}
}

func thousands(n uint64) string { return display.Thousands(int(min(n, math.MaxInt64))) }
