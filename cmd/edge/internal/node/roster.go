package node

import (
	"context"
	"errors"
	"net/http"
	"net/netip"
	"os"
	"os/signal"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"mirrornet/cmd/edge/internal/adminapi"
	"mirrornet/cmd/edge/internal/revision"
	"mirrornet/cmd/edge/internal/roster"
	"mirrornet/pkg/purge"
)

const (
	learnTimeout  = time.Second     // for a newcomer to learn of the absent nodes before it serves
	spreadTimeout = 3 * time.Second // for the other nodes to forget a node, or to hear that this one leaves
)

var errStandalone = errors.New("this node is not part of a network")

// departure is the state of the command that makes a node leave for good.
type departure struct {
	requested atomic.Bool
	begun     atomic.Bool        // the node is leaving gossip, for good or not
	stop      context.CancelFunc // starts the shutdown
	heard     bool               // by another node; set before announced is closed
	announced chan struct{}      // closed when the node has left gossip
	signals   chan os.Signal     // never read
}

func (n *node) openRoster() error {
	if n.gossip == nil {
		return nil
	}

	c := roster.Config{Node: n.config.Node, Gossip: n.gossip, State: n.config.State, Logger: n.logger,
		OnChange: n.refresh}
	if old := n.restarts.inherited; old != nil {
		c.Inherited = old.Roster
	}
	n.roster = roster.Open(c)
	return nil
}

// startRoster runs the roster. Gossip must be running.
func (n *node) startRoster(ctx context.Context, t *tasks) {
	t.startExclusive("roster", n.roster.Run)

	ctx, cancel := context.WithTimeout(ctx, learnTimeout)
	defer cancel()
	n.roster.Learn(ctx)
}

// remembered returns the other nodes of the network, live or absent.
func (n *node) remembered() []roster.Member {
	if n.roster == nil {
		return nil
	}
	return n.roster.Members()
}

func (n *node) rememberedAddrs() (addrs []netip.AddrPort) {
	for _, m := range n.remembered() {
		addrs = append(addrs, m.Addr)
	}
	return addrs
}

// knownPeers returns the other nodes that a receipt counts.
func (n *node) knownPeers() (peers []purge.Peer) {
	for _, m := range n.remembered() {
		peers = append(peers, purge.Peer{Node: m.Name, Region: m.Region, URL: m.URL, Absence: m.Absence()})
	}
	return peers
}

// oldNodes returns the members that may reject replicas in a region's file.
func (n *node) oldNodes() (list []revision.OldNode) {
	for _, m := range n.remembered() {
		if !m.ReadsReplicas {
			list = append(list, revision.OldNode{Name: m.Name, Absent: m.Absent})
		}
	}
	return list
}

// forgetNode handles DELETE /members/NAME.
func (n *node) forgetNode(r *http.Request) (adminapi.Forgotten, error) {
	result := adminapi.Forgotten{Node: r.PathValue("name")}
	if err := n.checkMembershipChange(); err != nil {
		return result, err
	}
	if slices.Contains(n.joining(), result.Node) {
		n.roster.Expect(result.Node)
	}
	if err := n.roster.Forget(result.Node); err != nil {
		return result, err
	}

	n.logger.Info("node forgotten", "node", result.Node, "client", r.RemoteAddr)
	n.refresh()

	ctx, cancel := context.WithTimeout(r.Context(), spreadTimeout)
	defer cancel()
	result.Pending = append(n.roster.Spread(ctx), roster.AbsentNames(n.remembered())...)
	return result, nil
}

// leaveNetwork handles POST /leave. It responds when the other nodes have been told.
func (n *node) leaveNetwork(r *http.Request) (adminapi.Left, error) {
	result := adminapi.Left{Node: n.config.Node}
	if err := n.checkMembershipChange(); err != nil {
		return result, err
	}
	if n.alone() {
		return result, errors.New("this node reaches no other, so none would hear of it; " +
			"stop it, and run on another node: edge members forget " + n.config.Node)
	}

	n.logger.Info("leaving the network for good", "client", r.RemoteAddr)
	d := &n.departure
	signal.Notify(d.signals, syscall.SIGTERM) // a supervisor's stop may follow, and must not abort the requests
	d.requested.Store(true)
	d.stop()

	select {
	case <-d.announced:
		if !d.heard && len(n.remembered()) > 0 {
			return result, errors.New("this node is stopping, but no other node has confirmed that it left; " +
				"run on another node: edge members forget " + n.config.Node)
		}
		return result, nil
	case <-r.Context().Done():
		return result, r.Context().Err()
	}
}

func (n *node) checkMembershipChange() error {
	if n.roster == nil {
		return errStandalone
	}
	if n.departure.begun.Load() {
		return errors.New("the node is already stopping")
	}
	return n.restarts.drainsFrozen() // the roster is copied together with the drains
}

// watch returns a context that also ends when an operator tells the node to leave. The caller must call release.
func (d *departure) watch(ctx context.Context) (_ context.Context, release func()) {
	ctx, d.stop = context.WithCancel(ctx)
	d.announced, d.signals = make(chan struct{}), make(chan os.Signal, 1)

	return ctx, func() {
		d.stop()
		signal.Stop(d.signals)
	}
}

// leaveGossip ends the gossip task, and tells the other nodes whether this one will return.
func (n *node) leaveGossip(membership task) {
	n.departure.begun.Store(true)

	switch {
	case n.config.LeaveAtStop || n.departure.requested.Load():
		ctx, cancel := context.WithTimeout(context.Background(), spreadTimeout)
		defer cancel()
		n.departure.heard = n.gossip.AnnounceDeparture(ctx)
	case n.config.State != "":
		n.gossip.ExpectReturn()
	}

	membership.cancel()
	<-membership.done
	close(n.departure.announced)
}
