package network

import (
	"math"
	"time"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

// maxMirrors is the most mirrors that the page describes.
const maxMirrors = 4

// upstreamPart is the page's section about mirrored servers.
type upstreamPart struct {
	Cards []upstreamCard
	More  int
}

// upstreamCard describes one mirrored server, and what answers without it.
type upstreamCard struct {
	*display.Mirror
	Sign, Word       string
	Stored, Answers  string
	Answered, Failed string // in the latest outage; empty if it had no requests
	Percent          int    // that were answered
	Tiles            []tile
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
		card := upstreamCard{Mirror: m, Sign: upstreamSign(m.State),
			Word:    display.Capital(string(m.State)),
			Stored:  counted(int(m.StoredAnswers), "earlier answer", "earlier answers") + ", " + size(m.StoredBytes),
			Answers: counted(int(m.StoredAnswers), "answer", "answers"), Tiles: upstreamTiles(m, v.Now)}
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

func quotaLine(m *display.Mirror, now time.Time) string {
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

func upstreamTiles(m *display.Mirror, now time.Time) []tile {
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
