package outage

import (
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

// The node has ten hits a second, and learns of each change late.
func TestHitsAreCountedBetweenTheMirrorsTimes(t *testing.T) {
	at := func(second int) time.Time { return time.Unix(1800000000+int64(second), 0) }
	outage := func(began, ended int) *status.Upstream {
		o := &apispec.UpstreamOutage{Began: at(began)}
		if ended != 0 {
			o.Ended = at(ended)
		}
		return &status.Upstream{Outage: o}
	}

	var c Counter
	second := 0
	for _, step := range []struct {
		name     string
		until    int
		upstream *status.Upstream
		want     uint64
	}{
		{"there is no outage", 5, &status.Upstream{}, 0},
		{"an outage ended before the node started", 24, outage(-100, -50), 0},
		{"an outage lasts", 30, outage(20, 0), 100},
		{"the mirror is unreachable", 40, nil, 0},
		{"it lasts longer than the readings", 5004, outage(20, 0), 49840},
		{"it has ended", 9000, outage(20, 5000), 49800},
		{"a short one passed between two polls", 9010, outage(8997, 8999), 20},
		{"the mirror's clock was set back", 9020, outage(9009, 9005), 0},
	} {
		for ; second <= step.until; second++ {
			origins := []status.Origin{{Order: 1}, {Order: 2, Upstream: step.upstream}}
			c.Describe(origins, at(second), func() uint64 { return uint64(10 * second) })
		}

		if step.upstream != nil && step.upstream.EdgeHits != step.want {
			t.Errorf("%s: %d hits, want %d", step.name, step.upstream.EdgeHits, step.want)
		}
	}
}
