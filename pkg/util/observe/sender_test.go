package observe

import (
	"testing"
	"time"
)

func TestOnlyFailuresOfClientsCount(t *testing.T) {
	for from, want := range map[Sender]uint64{FromClient: 1, FromEdge: 0, FromReplica: 0} {
		m, start := NewMetrics("asia-1", "asia"), time.Unix(0, 0)
		m.Sample(start)
		m.Request(Outcome{Action: "serve", Cache: "uri-miss", Status: 503, From: from})

		window := m.Sample(start.Add(SampleEvery))
		if window.Failed != want || window.Failing != (want > 0) || m.Totals().Errors != want {
			t.Errorf("a failed request from the %s: got %+v and %d errors, want %d", from, window, m.Totals().Errors, want)
		}
	}
}
