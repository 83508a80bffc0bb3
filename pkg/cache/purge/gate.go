package purge

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/rollout"
)

const (
	// maxPause is the longest time without a tick after which a process still trusts its log.
	maxPause = time.Second
	// maxHold is the longest time that a request waits for a catch-up.
	maxHold = 2 * time.Second
	// absentHold replaces maxHold for a node that is known to be away.
	absentHold = 500 * time.Millisecond
	// maxRecovery limits the time that a process is given for the connections that have queued during a pause.
	maxRecovery = 20 * time.Second
)

// gate holds requests back while the node catches up.
type gate struct {
	// awakeUntil is in Unix nanoseconds, because the monotonic clock stops while a machine is suspended.
	awakeUntil atomic.Int64
	// recoversUntil is in Unix nanoseconds too. It is updated before awakeUntil.
	recoversUntil atomic.Int64
	waking        sync.Mutex // serializes updates of both

	mu     sync.Mutex // guards opened and changes of holds
	holds  atomic.Int32
	opened chan struct{} // closed when holds returns to zero
}

func (g *gate) hold() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.holds.Add(1) == 1 {
		g.opened = make(chan struct{})
	}
}

func (g *gate) release() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.holds.Add(-1) == 0 {
		close(g.opened)
	}
}

// Behind reports whether the node must catch up before it uses stored responses. now is the result of time.Now.
func (n *Network) Behind(now time.Time) bool {
	return now.UnixNano() > n.gate.awakeUntil.Load() || n.gate.holds.Load() > 0
}

// Recovering reports whether other nodes may still be unable to reach this one after a pause of over a second. That
// takes up to 20 seconds, and less after a short pause. It only knows of a pause once [Network.Wait] or
// [Network.Run] has noticed it. now is the result of time.Now.
func (n *Network) Recovering(now time.Time) bool {
	return now.UnixNano() < n.gate.recoversUntil.Load()
}

// Wait returns when the node has caught up after a start, a pause or a reconnection, or after two seconds.
func (n *Network) Wait(ctx context.Context) {
	if n.config.Peers == nil || !n.Behind(time.Now()) {
		return
	}
	n.noteRunning()
	n.gate.mu.Lock()
	opened := n.gate.opened
	n.gate.mu.Unlock()
	if opened == nil {
		return
	}
	select {
	case <-opened:
	case <-ctx.Done():
	case <-time.After(maxHold):
	}
}

// noteRunning notes that the process is running. After a start or a pause, it begins a catch-up with all nodes.
func (n *Network) noteRunning() {
	if n.config.Peers == nil {
		return
	}

	n.gate.waking.Lock()
	defer n.gate.waking.Unlock()

	now, until := time.Now(), n.gate.awakeUntil.Load()
	if now.UnixNano() > until {
		lastTick := time.Unix(0, until).Add(-maxPause)
		n.catchUpWithAll(lastTick)

		hasJustStarted := until == 0
		if !hasJustStarted {
			n.gate.recoverFrom(now.Sub(lastTick), now)
		}
	}

	n.gate.awakeUntil.Store(now.Add(maxPause).UnixNano())
}

// recoverFrom makes the recovery last as long as the pause, up to maxRecovery. It never shortens one that is under way.
func (g *gate) recoverFrom(pause time.Duration, now time.Time) {
	end := now.Add(min(pause, maxRecovery)).UnixNano()
	g.recoversUntil.Store(max(end, g.recoversUntil.Load()))
}

// catchUpWithAll holds requests until the other nodes have sent their purges.
func (n *Network) catchUpWithAll(lastTick time.Time) {
	for _, other := range n.currentPartners() {
		// A node that was lost before the pause would only make requests wait for a timeout.
		s, _ := n.state(other)
		if s.failed && !s.heard.After(lastTick.Add(-beatTimeout)) {
			continue
		}

		hold := maxHold
		if s.peer.Absence != "" {
			hold = absentHold
		}
		n.catchUp(other, hold, func() {})
	}
}

// Observe takes the result of a health probe. If a lost node has become reachable, requests wait for its purges.
func (n *Network) Observe(p rollout.Peer, reachable bool) {
	n.mu.Lock()
	other := n.partnerLocked(p)
	returned := reachable && !other.reachable && n.lostLocked(other)
	other.reachable = reachable
	n.mu.Unlock()
	if returned {
		n.catchUpOnce(other)
	}
}

func (n *Network) catchUpOnce(other *partner) {
	if other.holding.CompareAndSwap(false, true) {
		n.catchUp(other, maxHold, func() { other.holding.Store(false) })
	}
}

// catchUp holds requests until one node has sent its purges or has failed to. It then calls done.
func (n *Network) catchUp(other *partner, hold time.Duration, done func()) {
	n.gate.hold()
	started := n.background(hold, func(ctx context.Context) {
		defer n.gate.release()
		defer done()
		_, _ = n.exchange(ctx, other, message{Limit: allRecords}) // a node that is cut off keeps serving
	})
	if !started {
		n.gate.release()
	}
}

// CatchUpWith returns nil once the log has the purges of the named node. Entries that are copied from that node
// cannot be checked earlier. It ignores a name that is not a peer.
func (n *Network) CatchUpWith(ctx context.Context, node string) error {
	for _, other := range n.currentPartners() {
		s, lost := n.state(other)
		if s.peer.Node == node && (lost || s.version == nil || !n.log.Position().version.covers(*s.version)) {
			_, err := n.exchange(ctx, other, message{Limit: allRecords})
			return err
		}
	}
	return nil
}

// HasPeers reports whether the node is part of a network.
func (n *Network) HasPeers() bool { return n.config.Peers != nil }
