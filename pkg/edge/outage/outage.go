// Package outage counts an edge's cache hits during the outages of mirrored servers.
//
// An edge learns of an outage some seconds after it began or ended. It therefore keeps recent readings of its hit
// counter, and looks up those at the times that the mirror states. A hit costs nothing extra.
package outage

import (
	"sync"
	"time"

	"mirrornet/pkg/protocol/status"
)

const (
	resolution = 500 * time.Millisecond // least time between two readings
	// maxReadings covers minutes, because a mirror may date an outage back to its first failed request.
	maxReadings = 1200
)

// Counter counts the hits of one dataset. The zero value is ready for use. It is safe for concurrent use.
type Counter struct {
	mu       sync.Mutex
	readings []reading    // the oldest first
	spans    map[int]span // by the origin's order
}

type reading struct {
	at   time.Time
	hits uint64
}

// span holds the readings at the beginning and the end of an outage.
type span struct {
	began    time.Time
	from, to uint64
	closed   bool
}

// Describe sets EdgeHits in each origin that mirrors a server. total returns the hits since the node started. The
// counts are as exact as the calls are frequent; a node reports its status once a second.
func (c *Counter) Describe(origins []status.Origin, now time.Time, total func() uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, o := range origins {
		if o.Upstream == nil {
			continue
		}

		hits := total()
		c.record(reading{now, hits})

		outage := o.Upstream.Outage
		if outage == nil {
			continue
		}

		s, known := c.spans[o.Order]
		if !known || !s.began.Equal(outage.Began) {
			s = span{began: outage.Began, from: c.hitsAt(outage.Began)}
		}

		switch {
		case outage.Ended.IsZero():
			s.to, s.closed = hits, false
		case !s.closed:
			s.to, s.closed = max(c.hitsAt(outage.Ended), s.from), true
		}

		if c.spans == nil {
			c.spans = map[int]span{}
		}
		c.spans[o.Order] = s
		o.Upstream.EdgeHits = s.to - s.from
	}
}

func (c *Counter) record(r reading) {
	if n := len(c.readings); n > 0 && r.at.Sub(c.readings[n-1].at).Abs() < resolution {
		return
	}

	c.readings = append(c.readings, r)
	c.readings = c.readings[max(0, len(c.readings)-maxReadings):]
}

// hitsAt returns the reading that is nearest to t.
func (c *Counter) hitsAt(t time.Time) uint64 {
	nearest := c.readings[0]
	for _, r := range c.readings {
		if r.at.Sub(t).Abs() < nearest.at.Sub(t).Abs() {
			nearest = r
		}
	}
	return nearest.hits
}
