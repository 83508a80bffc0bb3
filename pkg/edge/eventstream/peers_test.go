package eventstream

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/status"
)

// Figures are fetched more often while a stream is open. They expire if a node stops responding.
func TestPeerFigures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		for i := range 20 {
			n.report.Nodes = append(n.report.Nodes, status.Node{Name: fmt.Sprint("africa-", i), Region: "africa",
				Membership: "alive", State: "serving"})
		}
		n.report.Nodes = append(n.report.Nodes, status.Node{Name: "gone-1", Region: "africa", Membership: "dead"})
		h, stop := running(t, n)
		defer stop()
		figures := func(name string) *status.Figures {
			r := h.Complete(n.config().Report())
			return byName(&r)[name].Figures
		}
		fetches := func(name string, d time.Duration) int {
			n.mu.Lock()
			before := len(n.requested[name])
			n.mu.Unlock()
			synctest.Sleep(d)
			n.mu.Lock()
			defer n.mu.Unlock()
			return len(n.requested[name]) - before
		}
		if f := figures("asia-1"); f == nil || f.Requests != 7 {
			t.Errorf("%+v", f)
		}
		if f := figures("gone-1"); f != nil || len(n.requested["gone-1"])+len(n.requested["europe-1"]) != 0 {
			t.Errorf("fetched from a dead node or from the local node: %v", n.requested)
		}
		if got := fetches("asia-1", time.Minute); got != 6 {
			t.Errorf("%d polls a minute", got)
		}
		c := watch(t, h.Events(), nil)
		if got := fetches("asia-1", time.Minute); got < 28 || got > 31 {
			t.Errorf("%d polls a minute with a watcher", got)
		}
		n.mu.Lock()
		most := n.most
		n.mu.Unlock()
		if most != maxFetches {
			t.Errorf("%d concurrent polls", most)
		}
		n.mu.Lock()
		for i := range 20 {
			n.silent[fmt.Sprint("africa-", i)] = true
		}
		n.mu.Unlock()
		synctest.Sleep(forgetAfter - 3*time.Second)
		if figures("africa-3") == nil {
			t.Error("the figures of africa-3 expired too early")
		}
		synctest.Sleep(8 * time.Second)
		if figures("africa-3") != nil || figures("asia-1") == nil {
			t.Error("want only the silent node's figures to expire")
		}
		n.set(func(r *status.Report) { r.Nodes = r.Nodes[:2] })
		synctest.Sleep(5 * time.Second)
		h.mu.Lock()
		kept := len(h.peers)
		h.mu.Unlock()
		if kept != 1 {
			t.Errorf("%d nodes are kept", kept)
		}
		c.stop()
		<-c.done
	})
}

// In a large network the fetch rate is bounded, and every node still has figures.
func TestManyNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		for i := range 300 {
			n.report.Nodes = append(n.report.Nodes, status.Node{Name: fmt.Sprint("africa-", i), Region: "africa",
				Membership: "alive", State: "serving"})
		}
		h, stop := running(t, n)
		defer stop()
		c := watch(t, h.Events(), nil)
		synctest.Sleep(time.Minute)
		fetches := 0
		n.mu.Lock()
		for _, at := range n.requested {
			fetches += len(at)
		}
		n.mu.Unlock()
		if fetches < 300*7 || fetches > 60*int(time.Second/fetchGap)+2*300 {
			t.Errorf("%d fetches in a minute", fetches)
		}
		for _, node := range c.last().Nodes {
			if node.Figures == nil && !node.Self && node.Name != "useast-1" {
				t.Errorf("no figures of %s", node.Name)
			}
		}
		c.stop()
		<-c.done
	})
}

func TestFiguresOfAnIdleNetwork(t *testing.T) {
	for name, c := range map[string]struct {
		idle, watched, silent bool
		want                  int
	}{
		"in use":      {want: 6},
		"idle":        {idle: true, want: 1},
		"watched":     {idle: true, watched: true, want: 30},
		"no response": {idle: true, silent: true, want: 6},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := newNetwork()
			n.silent["asia-1"] = c.silent
			config := n.config()
			config.Idle = func() bool { return c.idle }
			h := New(config)
			go h.Run(t.Context())
			synctest.Sleep(55 * time.Second)

			n.set(func(*status.Report) { clear(n.requested) })
			if c.watched {
				defer watch(t, h.Events(), nil).stop()
			}
			synctest.Sleep(time.Minute)

			r := h.Complete(config.Report())
			n.mu.Lock()
			defer n.mu.Unlock()
			if got, f := len(n.requested["asia-1"]), byName(&r)["asia-1"].Figures; got != c.want || (f == nil) != c.silent {
				t.Errorf("%s: %d fetches a minute, want %d; the figures are %v", name, got, c.want, f)
			}
		})
	}
}

func TestFetchAllAsksAnIdleNetworkAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		config := n.config()
		config.Idle = func() bool { return true }
		h := New(config)
		go h.Run(t.Context())
		synctest.Sleep(5 * time.Second)

		n.set(func(*status.Report) { clear(n.requested) })
		h.FetchAll(t.Context())

		n.mu.Lock()
		defer n.mu.Unlock()
		if got := len(n.requested["asia-1"]); got != 1 {
			t.Errorf("%d fetches, want 1", got)
		}
	})
}
