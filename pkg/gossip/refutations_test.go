package gossip

import (
	"net/netip"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
)

// A node that advertises an unreachable address logs which setting to change.
func TestUnreachableNodeWarns(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		fast := func(c *Config) {
			c.tune = func(m *memberlist.Config) {
				quick(m)
				m.ProbeInterval, m.ProbeTimeout, m.TCPTimeout, m.PushPullInterval =
					40*time.Millisecond, 20*time.Millisecond, 100*time.Millisecond, 60*time.Millisecond
			}
		}
		a := cl.start("a", fast)
		b := cl.start("b", func(c *Config) {
			fast(c)
			c.AdvertiseAddr, c.refutationGap = netip.MustParseAddrPort("127.0.0.9:9"), time.Millisecond
		}, a)
		b.untilLogged(`gossip.advertise sets another address" addr=127\.0\.0\.9:9`)
	})
}

func TestRefutations(t *testing.T) {
	began := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	u := refutations{gap: refutationGap}
	for _, test := range []struct {
		after time.Duration
		want  bool
	}{
		{0, false}, {time.Second, false}, {2 * time.Second, false}, // one pause of the process
		{30 * time.Second, false}, {time.Minute, true}, {90 * time.Second, false},
		{11 * time.Minute, false}, {11*time.Minute + 30*time.Second, false}, {12 * time.Minute, true},
		{20 * time.Minute, false}, {40 * time.Minute, false}, {time.Hour, false}, // occasional refutations
	} {
		if got := u.add(began.Add(test.after)); got != test.want {
			t.Errorf("after %v: %v", test.after, got)
		}
	}
}
