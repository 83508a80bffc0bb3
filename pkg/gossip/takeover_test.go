package gossip

import (
	"testing"
	"time"
)

// With production settings, all nodes soon list a crashed node at its new address.
func TestCrashedNodeReturnsAtNewAddress(t *testing.T) {
	simulateWorld(t, 6, func(t *testing.T, w *world) {
		w.populate(4)
		time.Sleep(20 * time.Second)

		for i, old := range []int{3, 2} {
			w.move(old, 4+i, time.Second)

			time.Sleep(30 * time.Second)
			w.until("the node still there", w.lists(nameAt(old), 4+i))
		}
	})
}

// Two containers that crash together may swap their addresses, and swap them back the
// next time.
func TestCrashedNodeReturnsToItsFirstAddress(t *testing.T) {
	simulateWorld(t, 4, func(t *testing.T, w *world) {
		w.populate(3)

		for i := range 5 {
			time.Sleep(15 * time.Second)
			w.move(2+i%2, 3-i%2, time.Duration(i%3)*400*time.Millisecond)
		}
	})
}

// A newcomer cannot take the name of a live node.
func TestClaimToLivingNode(t *testing.T) {
	simulateWorld(t, 4, func(t *testing.T, w *world) {
		w.populate(3)
		w.startAt(3, nameAt(1))
		listsOwner := w.lists(nameAt(1), 1)

		for range 60 {
			time.Sleep(time.Second)
			for place := range 3 {
				if !listsOwner(w.nodes[place]) {
					t.Fatalf("%s lists another as %s", nameAt(place), nameAt(1))
				}
			}
		}
	})
}

// move crashes a node, and starts it at another place after a pause.
func (w *world) move(from, to int, pause time.Duration) {
	name := w.nodes[from].conf.Node
	w.kill(from)
	time.Sleep(pause)
	w.startAt(to, name)

	if took := w.until(name+" at its new address", w.lists(name, to)); took > 8*time.Second {
		w.t.Errorf("%s was known at place %d after %v, want at most 8 s", name, to, took)
	}
}
