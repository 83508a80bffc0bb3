package network

import (
	"cmp"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"time"

	"mirrornet/pkg/edge/dashboard/display"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// maxMirrors is the most mirrors that the page describes.
const maxMirrors = 4

// A mirror is an origin with an upstream server, as all nodes that use it see it. EdgeHits is their sum.
type mirror struct {
	status.Upstream
	order   int // among the origins of the first node that uses it
	regions []region.Name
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

			if !slices.Contains(m.regions, at) {
				m.regions = append(m.regions, at)
			}
		}
	}

	add(r.Region, r.Origins) // first, because this node's view is the most recent
	for _, n := range r.Nodes {
		if !n.Self && n.Figures != nil && responds(&n) {
			add(n.Region, n.Figures.Origins)
		}
	}

	slices.SortStableFunc(mirrors, func(a, b *mirror) int {
		return slices.Index(severity, b.State) - slices.Index(severity, a.State)
	})
	return mirrors
}

// serverOf names the server behind a mirror.
func (v *View) serverOf(m *mirror) string {
	if len(v.mirrors) == 1 {
		return v.server()
	}
	return fmt.Sprintf("The mirrored server behind origin %d of %s", m.order, v.titles(m.regions))
}

// checkUpstreams adds the problems of mirrored servers.
func (p *problems) checkUpstreams(v *View) {
	r := &v.visit.Report

	check := func(of topic, server string, u *status.Upstream) {
		const advice = "Stored answers are still served. The mirror's log tells more."

		since := display.Moment(r.Time, u.Since) + suffix(": ", u.Reason)
		switch {
		case u.State == apispec.UpstreamDown && of == ofUpstream && display.UpstreamDown(r) != nil:
			p.add(ofOrigins, 4, "%s is down.", server).advise(advice) // the page's top says since when
		case u.State == apispec.UpstreamDown:
			p.add(ofOrigins, 4, "%s has been down since %s.", server, since).advise(advice)
		case u.State == apispec.UpstreamSlow && of == ofUpstream:
			p.add(of, 3, "%s has been slow since %s.", server, since).advise(advice).heading =
				"Working, but new answers are slow"
		case u.State == apispec.UpstreamSlow:
			p.add(of, 3, "%s has been slow since %s.", server, since).advise(advice)
		}

		if u.Quota.Low() {
			p.add(of, 3, "%s allows only %s until %s.", server, counted(u.Quota.Left, "more request", "more requests"),
				display.Moment(r.Time, u.Quota.Reset)).advise("Limit heavy clients with the origin's --limit-per-hour.")
		}
		if u.DiskFailing {
			p.add(ofOrigins, 3, "A mirror cannot use its folder of stored answers.").
				advise("Free space, or repair its --cache-dir.")
		}
	}

	for _, m := range v.mirrors {
		check(ofUpstream, v.serverOf(m), &m.Upstream)
	}

	for _, d := range r.Datasets {
		for _, o := range d.Origins {
			if o.Upstream != nil && d.Name != cmp.Or(r.Dataset, region.DefaultDataset) {
				check(ofOrigins, "The mirrored server of "+string(d.Name), o.Upstream)
			}
		}
	}
}

// upstreamPart is the page's section about mirrored servers.
type upstreamPart struct {
	Cards []upstreamCard
	More  int
}

// upstreamCard describes one mirrored server, and what answers without it.
type upstreamCard struct {
	*mirror
	Server, Sign, Word string
	Stored, Answers    string
	Answered, Failed   string // in the latest outage; empty if it had no requests
	Percent            int    // that were answered
	Tiles              []tile
}

// tile is one figure with its small print.
type tile struct {
	Name, Value string
	More        []string
	Low         bool
}

// Upstreams returns the section about the mirrored servers. It has no cards if no origin is a mirror.
func (v *View) Upstreams() (part upstreamPart) {
	part.More = max(0, len(v.mirrors)-maxMirrors)

	for _, m := range v.mirrors[:len(v.mirrors)-part.More] {
		card := upstreamCard{mirror: m, Server: v.serverOf(m), Sign: upstreamSign(m.State),
			Word:    display.Capital(string(m.State)),
			Stored:  counted(int(m.StoredAnswers), "earlier answer", "earlier answers") + ", " + size(m.StoredBytes),
			Answers: counted(int(m.StoredAnswers), "answer", "answers"), Tiles: m.tiles(v.Now)}
		if m.State == apispec.UpstreamUp {
			card.Word = "Working"
		}

		if o := m.Outage; o != nil && m.EdgeHits+o.Answered+o.Failed > 0 {
			answered := m.EdgeHits + o.Answered
			card.Answered, card.Failed = thousands(answered), thousands(o.Failed)
			card.Percent = share(answered, o.Failed)
		}
		part.Cards = append(part.Cards, card)
	}
	return part
}

// share returns the percentage of answered requests. It is 100 only if none failed.
func share(answered, failed uint64) int {
	percent := math.Round(100 * float64(answered) / (float64(answered) + float64(failed)))
	return min(int(percent), 100-int(min(failed, 1)))
}

// server returns the hostname that the catalogue gives for the mirrored server, unless it is an address.
func (v *View) server() string {
	const nameless = "The mirrored server"

	c := v.visit.Catalogue
	if c == nil || c.Upstream == nil {
		return nameless
	}

	if _, err := netip.ParseAddr(c.Upstream.Host); err == nil {
		return nameless
	}
	return cmp.Or(display.Truncate(c.Upstream.Host), nameless)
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

// ownAnswers names what a mirror serves without its server.
func ownAnswers(u *status.Upstream) string {
	if u.LocalData {
		return "local data and stored answers"
	}
	return "stored answers"
}

func (m *mirror) quotaLine(now time.Time) string {
	text := "No quota stated"
	if q := m.Quota; q != nil {
		text = display.Thousands(q.Left) + " of " + counted(q.Limit, "request", "requests") + " left"
		if q.Reset.After(now) {
			text += " until " + display.Moment(now, q.Reset)
		}
	}

	if m.Waiting == 0 {
		return text + "; none waiting"
	}
	return text + "; " + display.Thousands(m.Waiting) + " waiting"
}

func (m *mirror) tiles(now time.Time) []tile {
	state := tile{Name: "State", Value: string(m.State), More: []string{"since " + display.Moment(now, m.Since), m.Reason}}
	if m.State == apispec.UpstreamOffline {
		return []tile{state}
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

	return []tile{state, outage, quota, queue}
}

func thousands(n uint64) string { return display.Thousands(int(min(n, math.MaxInt64))) }
