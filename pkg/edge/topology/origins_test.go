package topology

import (
	"testing"
	"time"

	"mirrornet/pkg/route/health"
)

// A snapshot is taken a moment after the verdict, so the only origin may be answering again by then.
func TestRequestsContinueAtARecoveringOrigin(t *testing.T) {
	second := func(n int64) time.Time { return time.Unix(1e9-10+n, 0) }

	for _, c := range []struct {
		name      string
		status    health.TargetStatus
		continues bool
	}{
		{"a probe fails", health.TargetStatus{LastOK: second(1), Failed: second(2), Since: second(2)}, false},
		{"a success follows it", health.TargetStatus{Failed: second(2), Since: second(2), LastOK: second(3)}, true},
		{"a further probe fails", health.TargetStatus{Since: second(2), LastOK: second(3), Failed: second(4)}, false},
		{"requests fail", health.TargetStatus{LastOK: second(1), Since: second(2)}, false},
		{"a success follows them", health.TargetStatus{Since: second(2), LastOK: second(3)}, true},
		{"requests fail in a second outage", health.TargetStatus{Failed: second(0), LastOK: second(1), Since: second(2)}, false},
	} {
		s := newScene(t)
		tracker := s.tracker()
		origins, _ := tracker.Snapshot().Origins("")

		c.status.State = health.Unreachable
		s.probe(func(p *health.TargetStatus) { *p = c.status }, lookupProbe, vepProbe)
		tracker.Refresh()

		if continues := origins[0].Up.Err() == nil; continues != c.continues {
			t.Errorf("%s: running requests continue: %v, want %v", c.name, continues, c.continues)
		}
	}
}
