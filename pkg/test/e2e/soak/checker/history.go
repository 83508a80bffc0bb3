package checker

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

const (
	// catchUp is the time that a healthy node gets to learn of a purge that it has missed.
	catchUp = 10 * time.Second
	// aftermath is how long an outage still excuses a region that does not switch as one.
	aftermath = 5 * time.Second

	clock = "15:04:05.000"
)

// A Purge is one that has a receipt. With no URL, prefix or tag, it covers its whole dataset.
type Purge struct {
	Dataset          Dataset
	URL, Prefix, Tag string
	Soft             bool

	Edition          int // of Mirror; the upstream server had it before the purge was issued
	Issued, Received time.Time
	Confirmed        []string // nodes
}

// AddPurge makes later answers subject to a purge.
func (c *Checker) AddPurge(p Purge) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.purges = append(c.purges, p)
}

// covers reports whether the purge removes all of a response. A URL or a tag may remove only a part of a batch.
func (p Purge) covers(r Request, reference *Response) bool {
	switch {
	case r.Dataset != p.Dataset:
		return false
	case p.URL != "":
		return r.Body == "" && r.Target == p.URL
	case p.Tag != "":
		return r.Body == "" && slices.Contains(strings.Split(reference.Header.Get("Cache-Tag"), ", "), p.Tag)
	default:
		return strings.HasPrefix(r.Target, p.Prefix)
	}
}

// binds reports whether the answer's node had to know of the purge. See "What a receipt means" in docs/caching.md.
func (c *Checker) binds(p Purge, a Answer) bool {
	if slices.Contains(p.Confirmed, a.Node) {
		return a.Begin.After(p.Received)
	}

	since := a.Begin.Add(-catchUp)
	healthy := func(node string) bool {
		return !c.hadOutage(since, a.Begin, func(o *outage) bool { return o.Process == node })
	}
	return since.After(p.Received) && healthy(a.Node) && slices.ContainsFunc(p.Confirmed, healthy)
}

func (c *Checker) checkPurges(a Answer, content []byte, verdict *Verdict) {
	evidence := ageOf(a, content)

	c.mu.Lock()
	defer c.mu.Unlock()

	for _, p := range c.purges {
		if !p.covers(a.Request, verdict.Reference) || !a.Begin.After(p.Received) {
			continue
		}

		bound := c.binds(p, a)
		verdict.AfterPurge = verdict.AfterPurge || bound

		if !evidence.precedes(p) {
			continue
		}

		verdict.Reason = fmt.Sprintf("%s; the purge %s%s%s (soft: %t, edition %d) of %s had %v confirm by %s",
			evidence, p.URL, p.Prefix, p.Tag, p.Soft, p.Edition, p.Issued.Format(clock), p.Confirmed,
			p.Received.Format(clock))

		switch {
		case !bound:
			verdict.Exempt = "the node had not confirmed the purge"
		case p.Soft && isStale(a.Header):
			verdict.Exempt = "stale after a soft purge"
		case p.Soft && isStaleBatch(a, content, p):
			verdict.Exempt = StaleBatch
		default:
			verdict.Violation = Purged
			return
		}
	}
}

// An age tells when a response was made. The zero value precedes no purge.
type age struct {
	edition int       // the oldest in a body of Mirror
	date    time.Time // the origin's Date header, in the other datasets
}

func ageOf(a Answer, content []byte) age {
	if a.Dataset != Mirror {
		date, _ := http.ParseTime(a.Header.Get("Date"))
		return age{date: date}
	}

	return editionOf(content)
}

func editionOf(content []byte) age {
	var oldest int
	for _, match := range editionMark.FindAllSubmatch(content, -1) {
		edition := number(string(match[1]))
		if oldest == 0 || edition < oldest {
			oldest = edition
		}
	}
	return age{edition: oldest}
}

func (a age) precedes(p Purge) bool {
	if a.edition > 0 {
		return a.edition < p.Edition
	}
	return !a.date.IsZero() && a.date.Add(time.Second).Before(p.Issued) // Date is rounded down
}

func (a age) String() string {
	if a.edition > 0 {
		return fmt.Sprint("the body is of edition ", a.edition)
	}
	return "the response was made at " + a.date.Local().Format(time.TimeOnly)
}

// isStale reports whether a node on the way has declared the response as stale (RFC 9211).
func isStale(h http.Header) bool {
	status := strings.Join(h.Values("Cache-Status"), ", ")
	return strings.Contains(status, "ttl=-") || strings.Contains(status, "ttl=0")
}

// An Outage is a time in which others cannot rely on a node or an origin.
type Outage struct {
	Process string
	// Delays means that the process runs, but is frozen or has a slow link.
	Delays bool
}

type outage struct {
	Outage
	begin, end time.Time // end is zero while it lasts
}

// AddOutage records an outage, and returns the function that records its end.
func (c *Checker) AddOutage(o Outage, begin time.Time) (end func(time.Time)) {
	c.mu.Lock()
	defer c.mu.Unlock()

	record := &outage{Outage: o, begin: begin}
	c.outages = append(c.outages, record)

	return func(at time.Time) {
		c.mu.Lock()
		defer c.mu.Unlock()

		record.end = at
	}
}

func (c *Checker) hadOutage(from, to time.Time, matches func(*outage) bool) bool {
	return slices.ContainsFunc(c.outages, func(o *outage) bool {
		overlaps := o.begin.Before(to) && (o.end.IsZero() || o.end.After(from))
		return overlaps && matches(o)
	})
}

// A sighting is the first time that a node has delivered a release.
type sighting struct {
	node, region string
	release      int
	at           time.Time
}

// checkOrder applies "A region switches as one" of docs/network.md. It only excuses two nodes that could not reach
// each other in time. A slow origin is no excuse. A node that returns to an older release itself is never excused.
func (c *Checker) checkOrder(a Answer, verdict *Verdict) {
	release := number(a.Header.Get("Ensembl-Release"))

	c.mu.Lock()
	defer c.mu.Unlock()

	for _, s := range c.sightings {
		if s.region != a.Region || s.release <= release || !a.Begin.After(s.at) {
			continue
		}

		verdict.Reason = fmt.Sprintf("release %d, although %s had delivered %d at %s",
			release, s.node, s.release, s.at.Format(clock))

		delaysEither := func(o *outage) bool { return o.Delays && (o.Process == s.node || o.Process == a.Node) }
		wereCutOff := s.node != a.Node && c.hadOutage(a.Begin.Add(-aftermath), a.End, delaysEither)
		if !wereCutOff {
			verdict.Violation = MixedRelease
			return
		}

		verdict.Exempt = "a frozen or slow node delayed the region's switch"
	}

	i := slices.IndexFunc(c.sightings, func(s sighting) bool { return s.node == a.Node && s.release == release })
	switch {
	case i < 0:
		c.sightings = append(c.sightings, sighting{a.Node, a.Region, release, a.End})
	case a.End.Before(c.sightings[i].at):
		c.sightings[i].at = a.End
	}
}
