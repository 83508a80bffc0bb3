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

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/gossip/roster"
	"mirrornet/pkg/protocol/rollout"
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

// startRoster runs the roster. Gossip must be running.
func (cl *cluster) startRoster(ctx context.Context, t *tasks) {
	t.startExclusive("roster", cl.roster.Run)

	ctx, cancel := context.WithTimeout(ctx, learnTimeout)
	defer cancel()
	cl.roster.Learn(ctx)
}

// remembered returns the other nodes of the network, live or absent.
func (cl *cluster) remembered() []roster.Member {
	if cl.roster == nil {
		return nil
	}
	return cl.roster.Members()
}

func (cl *cluster) rememberedAddrs() (addrs []netip.AddrPort) {
	for _, m := range cl.remembered() {
		addrs = append(addrs, m.Addr)
	}
	return addrs
}

// knownPeers returns the other nodes that a receipt counts.
func (cl *cluster) knownPeers() (peers []rollout.Peer) {
	for _, m := range cl.remembered() {
		peers = append(peers, rollout.Peer{Node: m.Name, Region: m.Region, URL: m.URL, Absence: m.Absence()})
	}
	return peers
}

// forgetNode handles DELETE /members/NAME. joining names the invited nodes that have not started yet.
func (cl *cluster) forgetNode(r *http.Request, joining []string) (adminapi.Forgotten, error) {
	result := adminapi.Forgotten{Node: r.PathValue("name")}
	if err := cl.checkMembershipChange(); err != nil {
		return result, err
	}
	if slices.Contains(joining, result.Node) {
		cl.roster.Expect(result.Node)
	}
	if err := cl.roster.Forget(result.Node); err != nil {
		return result, err
	}

	cl.logger.Info("node forgotten", "node", result.Node, "client", r.RemoteAddr)
	cl.onChange()

	ctx, cancel := context.WithTimeout(r.Context(), spreadTimeout)
	defer cancel()
	result.Pending = append(cl.roster.Spread(ctx), roster.AbsentNames(cl.remembered())...)
	return result, nil
}

// leaveNetwork handles POST /leave. It responds when the other nodes have been told.
func (cl *cluster) leaveNetwork(r *http.Request) (adminapi.Left, error) {
	result := adminapi.Left{Node: cl.config.Node}
	if err := cl.checkMembershipChange(); err != nil {
		return result, err
	}
	if cl.alone() {
		return result, errors.New("this node reaches no other, so none would hear of it; " +
			"stop it, and run on another node: edge members forget " + cl.config.Node)
	}

	cl.logger.Info("leaving the network for good", "client", r.RemoteAddr)
	d := &cl.departure
	signal.Notify(d.signals, syscall.SIGTERM) // a supervisor's stop may follow, and must not abort the requests
	d.requested.Store(true)
	d.stop()

	select {
	case <-d.announced:
		if !d.heard && len(cl.remembered()) > 0 {
			return result, errors.New("this node is stopping, but no other node has confirmed that it left; " +
				"run on another node: edge members forget " + cl.config.Node)
		}
		return result, nil
	case <-r.Context().Done():
		return result, r.Context().Err()
	}
}

func (cl *cluster) checkMembershipChange() error {
	if cl.roster == nil {
		return errStandalone
	}
	if cl.departure.begun.Load() {
		return errors.New("the node is already stopping")
	}
	return cl.restarts.drainsFrozen() // the roster is copied together with the drains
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
func (cl *cluster) leaveGossip(membership task) {
	cl.departure.begun.Store(true)

	switch {
	case cl.config.LeaveAtStop || cl.departure.requested.Load():
		ctx, cancel := context.WithTimeout(context.Background(), spreadTimeout)
		defer cancel()
		cl.departure.heard = cl.gossip.AnnounceDeparture(ctx)
	case cl.config.State != "":
		cl.gossip.ExpectReturn()
	}

	membership.cancel()
	<-membership.done
	close(cl.departure.announced)
}
