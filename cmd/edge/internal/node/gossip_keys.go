package node

import (
	"errors"
	"net/http"

	"mirrornet/cmd/edge/internal/gossipkeys"
	"mirrornet/cmd/edge/internal/invite"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/purge"
)

const maxOrderBody = 1 << 10

// openGossipKeys loads the keys of gossip.key_file, or the rotated keys that replace them.
func (n *node) openGossipKeys() error {
	c := n.config
	if c.GossipKeyFile == "" {
		return n.keys.setGossip(nil)
	}

	store, err := gossipkeys.Open(gossipkeys.Config{KeyFile: c.GossipKeyFile, State: c.State, Logger: n.logger,
		Apply: n.applyGossipKeys})
	if err != nil {
		return err
	}

	n.keys.rotation = &gossipkeys.Network{Self: purge.Peer{Node: c.Node, Region: string(c.Region)}, Store: store,
		Peers: n.knownPeers, Joining: n.joining, Busy: n.handingOver}
	return nil
}

// applyGossipKeys gives new keys to all parts that use them.
func (n *node) applyGossipKeys(keys [][]byte) error {
	if n.gossip != nil {
		if err := n.gossip.SetKeys(keys); err != nil {
			return err
		}
	}

	defer n.changes.notice() // publishes the fingerprints
	return n.keys.setGossip(keys)
}

// gossipKeys returns the current keys. The first one sends.
func (n *node) gossipKeys() [][]byte {
	n.followSuccessor()
	return *n.keys.gossip.Load()
}

func (n *node) hopKeys() *fetch.HopKeys {
	n.followSuccessor()
	return n.keys.hop.Load()
}

// followSuccessor keeps the keys current in a process that has handed over. It gets no steps of a rotation, but may
// serve its open connections for minutes.
func (n *node) followSuccessor() {
	if n.restarts.passing.Load() && n.keys.rotation != nil {
		n.keys.rotation.Store.Follow()
	}
}

// handingOver returns an error while two processes may take part in gossip as this node.
func (n *node) handingOver() error {
	if n.restarts.ready.Load() == nil || !n.restarts.hasTakenOver() {
		return errors.New("the node is starting; try again in a few seconds")
	}
	return n.restarts.drainsFrozen()
}

func (n *node) reloadGossipKeys() error {
	if n.keys.rotation == nil {
		return nil
	}
	return n.keys.rotation.Store.Reload()
}

func (n *node) gossipKeyWarnings() []string {
	if n.keys.rotation == nil {
		return nil
	}
	return n.keys.rotation.Store.Warnings()
}

// rotateGossipKey handles POST /keys/gossip/rotate, which takes one step of a rotation on all nodes.
func (n *node) rotateGossipKey(r *http.Request) (gossipkeys.Progress, error) {
	order, err := readJSON[gossipkeys.Order](r, maxOrderBody)

	switch {
	case err != nil:
	case n.gossip == nil:
		err = errStandalone
	case n.keys.rotation == nil:
		err = errors.New("gossip is not encrypted, so there is no key to rotate; " +
			"set gossip.key_file on all nodes, and restart them")
	case n.receiptWarning() != "":
		err = errors.New(n.receiptWarning() + "; a new key would lock it out")
	}
	if err != nil {
		return gossipkeys.Progress{}, err
	}

	p, err := n.keys.rotation.Advance(r.Context(), order)
	if err == nil {
		n.logger.Info("step of the gossip key's rotation sent", "step", string(p.Step), "key", p.ID,
			"client", r.RemoteAddr, "unconfirmed", p.Missing())
	}
	return p, err
}

// joining returns the nodes that have used an invitation of this one, and that the roster has not heard of. They hold
// the keys of that moment.
func (n *node) joining() (names []string) {
	if n.invitations == nil {
		return nil
	}

	for _, i := range n.invitations.List() {
		if i.State == invite.Used && !n.roster.Knows(i.Node) {
			names = append(names, i.Node)
		}
	}
	return names
}
