package node

import (
	"errors"
	"log/slog"
	"net/http"

	"mirrornet/cmd/edge/internal/gossipkeys"
	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/purge"
)

const maxOrderBody = 1 << 10

// A keyRotation is a node's part in rotations of the gossip key.
type keyRotation struct {
	network *gossipkeys.Network // nil without gossip, or without gossip.key_file
	cluster *cluster
	logger  *slog.Logger
}

func newKeyRotation(c settings.Config, logger *slog.Logger, keys *keyring, cl *cluster, restarts *restarts,
	inviter *inviter) *keyRotation {
	k := &keyRotation{cluster: cl, logger: logger}
	if cl.gossip != nil && keys.store != nil {
		k.network = &gossipkeys.Network{Self: purge.Peer{Node: c.Node, Region: string(c.Region)}, Store: keys.store,
			Peers: cl.knownPeers, Joining: inviter.joining, Busy: restarts.handingOver, Exchange: cl.gossip.Exchange}
	}
	return k
}

// respond handles the request of another node.
func (k *keyRotation) respond(request []byte) []byte {
	if k.network == nil {
		return nil
	}
	return k.network.Respond(request)
}

// advance handles POST /keys/gossip/rotate, which takes one step of a rotation on all nodes.
func (k *keyRotation) advance(r *http.Request) (gossipkeys.Progress, error) {
	order, err := readJSON[gossipkeys.Order](r, maxOrderBody)

	switch {
	case err != nil:
	case k.cluster.gossip == nil:
		err = errStandalone
	case k.network == nil:
		err = errors.New("gossip is not encrypted, so there is no key to rotate; " +
			"set gossip.key_file on all nodes, and restart them")
	case k.cluster.receiptWarning() != "":
		err = errors.New(k.cluster.receiptWarning() + "; a new key would lock it out")
	}
	if err != nil {
		return gossipkeys.Progress{}, err
	}

	p, err := k.network.Advance(r.Context(), order)
	if err == nil {
		k.logger.Info("step of the gossip key's rotation sent", "step", string(p.Step), "key", p.ID,
			"client", r.RemoteAddr, "unconfirmed", p.Missing())
	}
	return p, err
}
