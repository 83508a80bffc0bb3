package topology

import (
	"testing"
	"time"

	"mirrornet/pkg/route/health"
)

func TestOriginRTTFollowsTheFastestProbe(t *testing.T) {
	const ms = time.Millisecond

	var state shieldState
	now := time.Now()

	for _, step := range []struct {
		what                 string
		smoothed, last, want time.Duration
	}{
		{"the first probe of a cold origin", 400 * ms, 400 * ms, 400 * ms},
		{"the second probe", 300 * ms, 2 * ms, 2 * ms},
		{"a probe under load", 350 * ms, 500 * ms, 2 * ms},
	} {
		now = now.Add(originEvery)
		state.update(&health.View{Status: map[string]health.TargetStatus{
			"origin a": {RTT: step.smoothed, LastRTT: step.last},
		}}, now)

		if got := state.originRTT("a"); got != step.want {
			t.Errorf("after %s: %s, want %s", step.what, got, step.want)
		}
	}
}
