package topology

import (
	"testing"
	"time"
)

func TestIsNear(t *testing.T) {
	const ms = time.Millisecond

	for name, c := range map[string]struct {
		rtt, toMain, throughEdge time.Duration
		isMain, want             bool
	}{
		"in the region":                    {1 * ms, 200 * ms, 201 * ms, false, true},
		"halfway":                          {100 * ms, 200 * ms, 201 * ms, false, true},
		"beside the distant main origin":   {195 * ms, 200 * ms, 201 * ms, false, false},
		"behind the parent":                {81 * ms, 280 * ms, 80 * ms, false, false},
		"everything in one place":          {1 * ms, 1 * ms, 2 * ms, false, true},
		"beside the main origin, here":     {1 * ms, 2 * ms, endless, false, false},
		"the only one that responds":       {200 * ms, endless, endless, false, true},
		"not measured":                     {endless, endless, endless, false, false},
		"main, and in the region":          {1 * ms, 1 * ms, 201 * ms, true, true},
		"main, and as near as the shield":  {1 * ms, 1 * ms, 2 * ms, true, false},
		"main, and the shield is a detour": {150 * ms, 150 * ms, 230 * ms, true, false},
	} {
		if got := isNear(c.rtt, c.toMain, c.throughEdge, c.isMain); got != c.want {
			t.Errorf("%s: near is %v", name, got)
		}
	}
}
