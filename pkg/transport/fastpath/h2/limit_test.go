package h2_test

import (
	"fmt"
	"net/netip"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/transport/fastpath"
)

// allowance is a [fastpath.Limit] that admits a number of hits.
type allowance struct{ left atomic.Int64 }

func (a *allowance) Admit(lines []byte, _ *fastpath.Alias) ([]byte, bool) {
	if a.left.Load() == 0 {
		return lines, false
	}
	return fmt.Appendf(lines, "Left: %d\r\n", a.left.Add(-1)), true
}

func (a *allowance) TakeBack() { a.left.Add(1) }

func TestOnlyServedHitsCountAgainstALimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, limit := newServer(t), new(allowance)
		limit.left.Store(2)
		s.fastPath.Class = func(netip.AddrPort) fastpath.Classification { return fastpath.Classification{Limit: limit} }
		c := connect(t, s, 1<<30, streamWindow(2000))

		for _, step := range []struct{ what, path, want string }{
			{"a hit", "/hit/1000", "1"},
			{"a body beyond the window", "/hit/40000", ""},
			{"a body that is too long", "/hit/200000", ""},
			{"the last hit", "/hit/0", "0"},
			{"a hit beyond the limit", "/hit/0", ""},
		} {
			id := c.get(step.path)
			c.send()

			header := c.stream(id).Header
			equal(t, step.what+": status", header.Get(":status"), "200")
			equal(t, step.what+": Left", header.Get("Left"), step.want)
		}
		equal(t, "handler calls", s.handled.Load(), 3)
	})
}
