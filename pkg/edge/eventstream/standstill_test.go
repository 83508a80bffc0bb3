package eventstream

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/status"
)

// A node that wakes up takes the others for down until it has probed them. Its events tell of its own outage, and only
// of those others that last.
func TestNodeThatStoodStillReportsItsOwnOutage(t *testing.T) {
	const stoodStill = "europe-1 stood still for 15 seconds"

	for afterwards, want := range map[string][]string{
		"serving":     {stoodStill},
		"unreachable": {"asia is unreachable: x", stoodStill},
	} {
		synctest.Test(t, func(t *testing.T) {
			n, freeze := newNetwork(), make(chan time.Duration, 1)
			h, stop := running(t, n, func(c *Config) {
				report := c.Report
				c.Report = func() status.Report {
					r := report()
					if len(freeze) > 0 {
						<-time.After(<-freeze)
					}
					return r
				}
			})
			defer stop()

			setAsia := func(state string) {
				n.set(func(r *status.Report) { r.Regions[0].State, r.Regions[0].Why = state, "x" })
			}
			freeze <- 15 * time.Second
			synctest.Sleep(time.Second)
			setAsia("unreachable")
			synctest.Sleep(16 * time.Second)
			setAsia(afterwards)
			synctest.Sleep(time.Minute)

			var got []string
			for _, e := range h.Complete(status.Report{}).Events {
				got = append(got, e.Text)
			}
			if !slices.Equal(got, want) {
				t.Errorf("asia is %s afterwards: got %q, want %q", afterwards, got, want)
			}
		})
	}
}
