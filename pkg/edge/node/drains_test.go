package node

import (
	"context"
	"net/netip"
	"testing"
	"time"

	"mirrornet/pkg/gossip"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/drain"
)

// A node crashes before it gossips its last drain and resume, so the other node has older statements about the same
// regions. After the restart, the newer statements win on both nodes.
func TestDrainOutlivesCrash(t *testing.T) {
	state := t.TempDir()
	type peer struct {
		gossip *gossip.Gossip
		drains *drain.Drains
		leave  func()
	}
	start := func(name, state string, join ...string) peer {
		t.Helper()
		g, err := gossip.New(gossip.Config{
			Node: name, Region: region.Name("asia"), Listen: netip.MustParseAddrPort("127.0.0.1:0"), Join: join,
		})
		if err != nil {
			t.Fatal(err)
		}
		d, err := drain.New(drain.Config{Node: name, State: state, Board: board{g}})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- g.Run(ctx) }()
		ended := false
		leave := func() {
			if !ended {
				ended = true
				cancel()
				<-done
			}
		}
		t.Cleanup(leave)
		return peer{g, d, leave}
	}
	waitForDrains := func(p peer, want string) {
		t.Helper()
		got, tick := "", time.Tick(10*time.Millisecond)
		for end := time.Now().Add(time.Minute); time.Now().Before(end); <-tick {
			got = ""
			for _, d := range p.drains.List() {
				got += d.Name + " "
			}
			if got == want {
				return
			}
		}
		t.Fatalf("drained: %q, want %q", got, want)
	}
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	other := start("europe-1", "")
	killed := start("asia-1", state, other.gossip.Addr().String())
	must(killed.drains.Drain(drain.Region, "asia", time.Hour, ""))
	must(killed.drains.Drain(drain.Region, "useast", time.Hour, ""))
	waitForDrains(other, "asia useast ")
	must(nil, other.drains.Resume(drain.Region, "asia"))
	waitForDrains(killed, "useast ")
	killed.leave() // later statements do not reach the other node
	must(killed.drains.Drain(drain.Region, "asia", time.Hour, ""))
	must(nil, killed.drains.Resume(drain.Region, "useast"))

	restarted := start("asia-1", state, other.gossip.Addr().String())
	waitForDrains(other, "asia ")
	waitForDrains(restarted, "asia ")
}
