package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/signal"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/sockets"
)

const (
	handoverWarmUp  = 3 * time.Second // the old process serves meanwhile
	activatedWarmUp = time.Second     // clients wait meanwhile
	handoverOverlap = 2 * time.Second // for the old process to end its exclusive tasks
	maxKnownPeers   = 8               // one responding peer supplies the whole network
)

// handoverState is passed to the next process, which may be another version.
type handoverState struct {
	Peers    []netip.AddrPort // the first node of a network may have no join address
	Drains   []drain.Drain
	Blocks   []drain.Block
	Revision string // of the region map, with announced regions
	Purges   *purge.Invitation
	Cache    *edge.Predecessor

	TicketKeys []ticketKey
	Roster     []byte
}

// restarts holds a node's part in handovers.
type restarts struct {
	inherited *handoverState            // nil without a predecessor
	requests  chan chan error           // each receives the result of one restart
	ready     atomic.Pointer[time.Time] // when this process reported readiness; nil before
	passing   atomic.Bool               // a successor is starting or has taken over
}

// hasTakenOver reports whether the predecessor, if any, has had time to stop acting for the node.
func (r *restarts) hasTakenOver() bool {
	ready := r.ready.Load()
	return r.inherited == nil || (ready != nil && time.Since(*ready) > handoverOverlap)
}

// drainsFrozen returns an error once the drains are copied for a successor, which would miss a later change.
func (r *restarts) drainsFrozen() error {
	if r.passing.Load() {
		return errors.New("the node is restarting; try again in a few seconds")
	}
	return nil
}

// handingOver returns an error while two processes may take part in gossip as this node.
func (r *restarts) handingOver() error {
	if r.ready.Load() == nil || !r.hasTakenOver() {
		return errors.New("the node is starting; try again in a few seconds")
	}
	return r.drainsFrozen()
}

// inheritSockets takes over the sockets of systemd or of a predecessor, and the predecessor's state.
func inheritSockets() (*sockets.Set, *restarts, error) {
	set := new(sockets.Set)
	if err := set.Inherit(); err != nil {
		return nil, nil, err
	}

	r := &restarts{requests: make(chan chan error)}
	if state, ok := set.Predecessor(); ok {
		return set, r, json.Unmarshal(state, &r.inherited)
	}
	return set, r, nil
}

func (r *restarts) knownPeers() []netip.AddrPort {
	if r.inherited == nil {
		return nil
	}
	return r.inherited.Peers
}

// request restarts the node for a client of the admin listener.
func (r *restarts) request() error {
	result := make(chan error, 1)
	select {
	case r.requests <- result:
		return <-result
	case <-time.After(time.Second):
		return errors.New("the node is already restarting or stopping")
	}
}

// livePeers returns the gossip addresses of some other nodes.
func livePeers(g *gossip.Gossip) (peers []netip.AddrPort) {
	if g == nil {
		return nil
	}
	for _, m := range g.Nodes() {
		if !m.Self && m.State == gossip.Alive && len(peers) < maxKnownPeers {
			peers = append(peers, m.Addr)
		}
	}
	return peers
}

// warmUp delays serving on inherited sockets until the node can route and cache as its predecessor did.
func warmUp(n *node) {
	limit, old := activatedWarmUp, n.restarts.inherited
	if old != nil {
		limit = handoverWarmUp
		if len(livePeers(n.cluster.gossip)) == 0 { // otherwise gossip has supplied the drains
			n.drains.Adopt(old.Drains)
			n.blocks.Adopt(old.Blocks)
		}
	} else if !n.sockets.Activated() {
		return
	}
	for end := time.Now().Add(limit); !isWarm(n) && time.Now().Before(end); {
		time.Sleep(10 * time.Millisecond)
	}
	n.refresh()
}

func isWarm(n *node) bool {
	if n.purgeLog.network.Behind(time.Now()) {
		return false
	}
	if old := n.restarts.inherited; old != nil && old.Revision != n.maps.Map().Revision() {
		return false
	}
	if n.config.Catalogue != edge.None && n.edge.Status().Catalogue == nil {
		return false
	}
	view := n.health.View()
	// An origin needs no verdict, because requests try it anyway. This node cannot respond to its own probes yet.
	return !slices.ContainsFunc(n.edge.Targets(), func(t health.Target) bool {
		s, probed := view.Status[t.ID]
		return t.Kind == health.Edge && t.Region != n.config.Region && (!probed || s.State == health.Unknown)
	})
}

// serveUntilReplaced reports readiness and handles restart requests. It returns true once a new process has taken over
// the listeners, and false if ctx ends or a task fails.
func serveUntilReplaced(ctx context.Context, n *node, t *tasks, l *listeners) bool {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGUSR2)
	defer signal.Stop(signals)

	if err := n.sockets.Ready(); err != nil {
		n.logger.Error("cannot report readiness", "error", err)
	}
	n.restarts.ready.Store(new(time.Now()))

	for {
		result := make(chan error, 1)
		select {
		case <-ctx.Done():
			return false
		case <-t.failed:
			return false
		case <-signals:
		case result = <-n.restarts.requests:
		}

		n.restarts.passing.Store(true)
		if err := startSuccessor(ctx, n); err != nil {
			n.restarts.passing.Store(false)
			n.logger.Error("restart failed; this process keeps serving", "error", err)
			result <- fmt.Errorf("the old process keeps serving: %w", err)
			continue
		}

		if l.http3 != nil {
			l.http3.handOver(n.sockets.Successor())
		}
		l.endKeepAlive()
		l.stopAccepting() // the operator's next command must reach the new process
		result <- nil
		return true
	}
}

func startSuccessor(ctx context.Context, n *node) error {
	reloads := n.reloader.count.Load()
	n.logger.Info("restarting", "node", n.config.Node)
	cache, stopOffer := offerCache(n)
	defer stopOffer()
	purges, err := n.purgeLog.relatives.Invite()
	if err != nil {
		return err
	}

	passed := handoverState{Peers: livePeers(n.cluster.gossip), Drains: n.drains.List(), Revision: n.maps.Map().Revision(),
		Purges: purges, Cache: cache, Blocks: n.blocks.List()}
	if n.cert != nil {
		passed.TicketKeys = n.cert.tickets.list()
	}
	if n.cluster.roster != nil {
		passed.Roster = n.cluster.roster.Export()
	}
	state, err := json.Marshal(passed)
	if err != nil {
		return err
	}

	pid, err := n.sockets.HandOver(ctx, state)
	if err == nil {
		n.logger.Info("restarted; the old process finishes its requests", "pid", pid, "old_pid", os.Getpid())
		if n.reloader.count.Load() != reloads { // the successor may have read the files, or opened the log, before that
			_ = syscall.Kill(pid, syscall.SIGHUP) // fails only if it has exited
		}
	}
	return err
}
