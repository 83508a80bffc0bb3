package purge

import (
	"context"
	"crypto/rand"
	"maps"
	"math"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/rollout"
)

const (
	// tick is the interval between tries to reach a lost node. Heartbeats are ticksPerBeat ticks apart.
	tick         = 250 * time.Millisecond
	ticksPerBeat = 4
	// nodesPerTick stretches both intervals in a large network, to bound the number of messages.
	nodesPerTick = 25
	// Every spareEvery, concurrent heartbeats open spareConnections, so that a purge never waits for a handshake.
	spareEvery       = 50 * time.Second // many proxies close an idle connection after a minute
	spareConnections = 4
	// guestLife is how long a silent node is remembered if [Config.Peers] does not list it.
	guestLife = 10 * time.Second
)

// Config configures a [Network].
type Config struct {
	Self rollout.Peer
	Log  *Log // defaults to an empty log
	// Peers, if not nil, lists the other nodes, including unreachable ones. A node that sends a message is added to
	// them, because gossip may report it later than it starts serving.
	Peers func() []rollout.Peer
	// Probed, if not nil, returns a node's last probe. One that finds the same purges replaces a heartbeat.
	Probed func(node string) Probe
	// Keys returns the current gossip keys. With an empty list, unsigned messages from loopback are trusted.
	// If Keys is nil, no message is trusted.
	Keys      func() [][]byte
	Transport http.RoundTripper // should not be shared, so that its connections are idle
	Archive   *Archive          // may be nil
	Relatives *Relatives        // may be nil
	// Warning, if not nil, returns a warning for this node's line in its receipts, or "".
	Warning func() string
	// Unlisted, if not nil, tells why Peers may lack nodes, or returns "". It may wait briefly to learn of them. See
	// [rollout.Receipt.NoteUnlisted].
	Unlisted func() string
}

// Network replicates a [Log] between nodes. It is safe for concurrent use.
type Network struct {
	config  Config
	log     *Log
	gate    gate
	process string          // random name of this process
	ctx     context.Context // of background exchanges
	stop    context.CancelFunc

	refused, unconfirmed atomic.Uint64

	mu        sync.Mutex // guards partners, their state and the start of exchanges
	partners  map[string]*partner
	exchanges sync.WaitGroup
}

// partner is this node's knowledge of another.
type partner struct {
	partnerState
	pushes               chan struct{} // a semaphore
	reconciling, holding atomic.Bool
	lastBeat, lastSpares time.Time // used by Run only
	process              string    // from the last probe; used by Run only
}

type partnerState struct {
	peer      rollout.Peer
	listed    bool      // by Config.Peers
	version   *version  // as last reported; nil if unknown
	heard     time.Time // of its last message, or of a probe that replaced one
	failed    bool      // an exchange has failed since then
	reachable bool      // according to Observe
	confirmed version
	warning   string // of the last confirmation
}

// absentAndFailing reports whether the node has a [rollout.Peer.Absence], and also fails to respond.
func (s partnerState) absentAndFailing() bool { return s.peer.Absence != "" && s.failed }

// New returns a Network. If it has peers, the caller must call Run.
func New(c Config) *Network {
	if c.Log == nil {
		c.Log = NewLog(LogConfig{Node: c.Self.Node})
	}
	n := &Network{config: c, log: c.Log, process: rand.Text()[:8], partners: map[string]*partner{}}
	n.ctx, n.stop = context.WithCancel(context.Background())
	if c.Peers == nil {
		n.gate.awakeUntil.Store(math.MaxInt64)
	}
	return n
}

// Log returns the replicated log.
func (n *Network) Log() *Log { return n.log }

// Stats are the figures of a [Network].
type Stats struct {
	Refused     uint64 // messages without a valid signature
	Unconfirmed uint64 // lines of receipts without a confirmation
	Lost        int    // nodes with which the log is not being compared
}

// Stats returns the current figures.
func (n *Network) Stats() Stats {
	s := Stats{Refused: n.refused.Load(), Unconfirmed: n.unconfirmed.Load()}
	for _, other := range n.currentPartners() {
		if _, lost := n.state(other); lost {
			s.Lost++
		}
	}
	return s
}

// Run compares logs with the other nodes until ctx ends.
func (n *Network) Run(ctx context.Context) error {
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	for ctx.Err() == nil {
		n.noteRunning()
		partners := n.currentPartners()
		for _, other := range partners {
			n.heartbeatIfDue(other, retryInterval(len(partners)))
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
		}
	}
	n.mu.Lock()
	n.stop()
	n.mu.Unlock()
	n.exchanges.Wait()
	return nil
}

func retryInterval(nodes int) time.Duration { return tick * time.Duration(1+nodes/nodesPerTick) }

// heartbeatIfDue does not wait for earlier heartbeats. After a partition, their TCP retransmissions are seconds apart.
func (n *Network) heartbeatIfDue(other *partner, interval time.Duration) {
	s, lost := n.state(other)
	if n.config.Probed != nil {
		n.useProbe(other, n.config.Probed(s.peer.Node))
	}

	if !lost {
		interval *= ticksPerBeat
	}
	count, now := 1, time.Now()
	if lost {
		other.lastSpares = time.Time{}
	}
	if !lost && now.Sub(other.lastSpares) >= spareEvery {
		count, other.lastSpares = spareConnections, now
	} else if now.Sub(other.lastBeat) < interval-tick/2 {
		return
	}
	other.lastBeat = now
	for range count {
		n.background(beatTimeout, func(ctx context.Context) { n.heartbeat(ctx, other, lost) })
	}
}

// background runs f on a new goroutine. It returns false after Run has ended.
func (n *Network) background(timeout time.Duration, f func(context.Context)) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.ctx.Err() != nil {
		return false
	}
	n.exchanges.Go(func() {
		ctx, cancel := context.WithTimeout(n.ctx, timeout)
		defer cancel()
		f(ctx)
	})
	return true
}

// currentPartners updates the partners from Config.Peers and returns them.
func (n *Network) currentPartners() []*partner {
	var peers []rollout.Peer
	if n.config.Peers != nil {
		peers = n.config.Peers()
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, other := range n.partners {
		other.listed = false
	}
	for _, p := range peers {
		other := n.partnerLocked(p)
		other.peer, other.listed = p, true
	}
	maps.DeleteFunc(n.partners, func(_ string, other *partner) bool {
		silentGuest := other.failed && time.Since(other.heard) > guestLife
		// The last case is an absent node that was removed.
		return !other.listed && (other.heard.IsZero() || silentGuest || other.absentAndFailing())
	})
	return slices.Collect(maps.Values(n.partners))
}

func (n *Network) partnerLocked(p rollout.Peer) *partner {
	other := n.partners[p.Node]
	if other == nil {
		other = &partner{pushes: make(chan struct{}, maxPushes)}
		n.partners[p.Node] = other
	}
	if !other.listed {
		other.peer = p
	}
	return other
}

// state returns a copy of the partner's state. lost means that either node may have missed purges.
func (n *Network) state(other *partner) (s partnerState, lost bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return other.partnerState, n.lostLocked(other)
}

func (n *Network) lostLocked(other *partner) bool {
	return other.failed || time.Since(other.heard) > (ticksPerBeat+2)*retryInterval(len(n.partners))
}
