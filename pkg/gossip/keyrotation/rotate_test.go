package keyrotation

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/gossip"
	"mirrornet/pkg/protocol/rollout"
)

// The test walks all orders in which three rotations can reach three nodes. A step may arrive at any time after all
// nodes have taken the one before, and any number of times. That covers interruptions, delays and competing operators.
func TestNoOrderOfStepsSplitsTheNetwork(t *testing.T) {
	targets := []key{named('b', 1), named('c', 1), named('a', 2)}
	steps := []Step{Add, Use, Retire}

	type world struct {
		rings   [3]ring
		allowed [3]int // for each target, the index of the last step that was sent
	}
	first := ring{named('z', 0)}
	queue, seen := []world{{rings: [3]ring{first, first, first}}}, map[string]bool{}

	visit := func(w world) {
		var names []string
		for _, r := range w.rings {
			var letters []byte
			for _, k := range r {
				letters = append(letters, k.Secret[0])
			}
			slices.Sort(letters[1:])
			names = append(names, string(letters))
		}
		slices.Sort(names)

		if id := fmt.Sprint(names, w.allowed); !seen[id] {
			seen[id] = true
			queue = append(queue, w)
		}
	}

	for ; len(queue) > 0; queue = queue[1:] {
		w := queue[0]
		for _, sender := range w.rings {
			if slices.ContainsFunc(w.rings[:], func(r ring) bool { return r.index(sender[0].Secret) < 0 }) {
				t.Fatalf("a node cannot read another: %v", w)
			}
		}

		for i, target := range targets {
			next := w
			next.allowed[i] = max(w.allowed[i], slices.Index(steps, nextStep(w.rings[:], target)))
			visit(next)

			for _, step := range steps[:w.allowed[i]+1] {
				for node, r := range w.rings {
					if after, err := r.after(step, target); err == nil {
						next := w
						next.rings[node] = after
						visit(next)
					}
				}
			}
		}
	}

	if finished := fmt.Sprint([]string{"a", "a", "a"}, [3]int{2, 2, 2}); !seen[finished] {
		t.Errorf("none of %d states is the end of all rotations", len(seen))
	}
}

// A cluster connects machines without gossip.
type cluster struct {
	machines map[string]*machine
	nodes    map[string]*Network
	fault    func(node string) error // if not nil, decides whether a request fails
}

func newCluster(t *testing.T) *cluster {
	c := &cluster{machines: map[string]*machine{}, nodes: map[string]*Network{}}
	all := []rollout.Peer{{Node: "n1"}, {Node: "n2"}, {Node: "n3"}}

	for i, self := range all {
		c.machines[self.Node] = newMachine(t, "a")
		c.nodes[self.Node] = &Network{Self: self, Store: c.machines[self.Node].store, Exchange: c.exchange,
			Peers:       func() []rollout.Peer { return slices.Concat(all[:i], all[i+1:]) },
			Joining:     func() []string { return nil },
			HandingOver: func() error { return nil }}
	}
	return c
}

func (c *cluster) exchange(_ context.Context, node, _ string, request []byte) ([]byte, error) {
	if c.fault != nil {
		if err := c.fault(node); err != nil {
			return nil, err
		}
	}
	return c.nodes[node].Respond(request), nil
}

// rotate does what the command does.
func (c *cluster) rotate(t *testing.T, through string) Progress {
	for i := 0; ; i++ {
		p, err := c.nodes[through].Advance(t.Context(), Order{Begin: i == 0})
		if err != nil || i > 3 {
			t.Fatalf("step %d: %+v, %v", i, p, err)
		}
		if p.Finished || !p.Complete() {
			return p
		}
	}
}

func TestMemberIsDeclaredDeadWhileItIsAsked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const absence = "unreachable; run: edge members forget n3"
		c := newCluster(t)
		c.fault = func(string) error { return gossip.ErrNotMember }

		start := time.Now()
		c.nodes["n1"].Peers = func() []rollout.Peer {
			if time.Since(start) < time.Second {
				return []rollout.Peer{{Node: "n3"}}
			}
			return []rollout.Peer{{Node: "n3", Absence: absence}}
		}

		if got := c.rotate(t, "n1").Nodes[1].Detail; got != absence {
			t.Errorf("the detail of n3 is %q, want %q", got, absence)
		}
	})
}

func TestMemberFailsAtEachRequest(t *testing.T) {
	for requests := range 6 {
		synctest.Test(t, func(t *testing.T) {
			c, left := newCluster(t), requests
			c.fault = func(node string) error {
				if node != "n3" {
					return nil
				}
				if left--; left < 0 {
					return context.DeadlineExceeded
				}
				return nil
			}

			held := c.rotate(t, "n1")
			if held.Finished || !slices.Equal(held.Missing(), []string{"n3"}) {
				t.Fatalf("after %d requests: %+v", requests, held)
			}

			c.fault = nil
			if p := c.rotate(t, "n3"); !p.Finished || p.ID != held.ID {
				t.Errorf("after %d requests towards %s: %+v", requests, held.ID, p)
			}
		})
	}
}

func TestWhoHoldsARotationUp(t *testing.T) {
	for name, c := range map[string]struct {
		arrange func(*cluster)
		state   rollout.State
	}{
		"a member that gives no answer": {func(c *cluster) {
			c.fault = func(node string) error { return map[string]error{"n3": gossip.ErrNoAnswer}[node] }
		}, rollout.Unconfirmed},
		"a handover that does not end": {func(c *cluster) {
			c.nodes["n3"].HandingOver = func() error { return fmt.Errorf("restarting\x1b[2J") }
		}, Refused},
		"a member that only another node knows": {func(c *cluster) {
			c.nodes["n1"].Peers = func() []rollout.Peer { return []rollout.Peer{{Node: "n2"}} }
		}, rollout.Unconfirmed},
	} {
		synctest.Test(t, func(t *testing.T) {
			network := newCluster(t)
			c.arrange(network)

			p := network.rotate(t, "n1")
			if len(p.Nodes) != 3 || p.Nodes[2].State != c.state || strings.Contains(p.Nodes[2].Detail, "\x1b") {
				t.Errorf("%s: %+v", name, p)
			}
			for node, m := range network.machines {
				if m.keys[0] != 'a' {
					t.Errorf("%s: %s has left the old key", name, node)
				}
			}
		})
	}
}
