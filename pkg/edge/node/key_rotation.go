package node

import (
	"errors"
	"log/slog"
	"net/http"
	"slices"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip/keyrotation"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/util/observe"
)

const maxOrderBody = 1 << 10

// A keyRotation is a node's part in rotations of the gossip key.
type keyRotation struct {
	network *keyrotation.Network // nil without gossip, or without gossip.key_file
	keys    *keyring
	cluster *cluster
	logger  *slog.Logger
}

func newKeyRotation(c settings.Config, logger *slog.Logger, keys *keyring, cl *cluster, restarts *restarts,
	inviter *inviter) *keyRotation {
	k := &keyRotation{keys: keys, cluster: cl, logger: logger}
	if cl.gossip != nil && keys.store != nil {
		k.network = &keyrotation.Network{Self: rollout.Peer{Node: c.Node, Region: string(c.Region)}, Store: keys.store,
			Peers: cl.knownPeers, Joining: inviter.joining, HandingOver: restarts.handingOver,
			Exchange: cl.gossip.Exchange}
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
func (k *keyRotation) advance(r *http.Request) (keyrotation.Progress, error) {
	order, err := readJSON[keyrotation.Order](r, maxOrderBody)
	if err == nil {
		err = k.whyNot()
	}
	if err != nil {
		return keyrotation.Progress{}, err
	}

	p, err := k.network.Advance(r.Context(), order)
	if err == nil {
		k.logger.Info("step of the gossip key's rotation sent", "step", string(p.Step), "key", p.ID,
			"client", r.RemoteAddr, "unconfirmed", p.Missing())
	}
	return p, err
}

// whyNot returns the reason why this node cannot lead a rotation, or nil.
func (k *keyRotation) whyNot() error {
	if k.cluster.gossip == nil {
		return errStandalone
	}
	if k.network == nil {
		return errors.New("gossip is not encrypted, so there is no key to rotate; " +
			"set gossip.key_file on all nodes, and restart them")
	}
	if why := k.cluster.unlisted(); why != "" {
		return errors.New(why + "; a new key would lock nodes out")
	}
	return nil
}

// acceptedKeys returns the fingerprints of the gossip keys that this node or another live one accepts. More than one
// means that a rotation is unfinished, although some nodes may have a single key.
func (k *keyRotation) acceptedKeys() []string {
	if k.network == nil {
		return nil
	}

	others := map[string]bool{}
	for _, m := range k.cluster.remembered() {
		others[m.Name] = !m.Absent
	}

	accepted := k.keys.fingerprints()
	for _, holder := range k.cluster.keyHolders() {
		if others[holder.Node] {
			accepted = append(accepted, holder.Keys...)
		}
	}

	slices.Sort(accepted)
	return slices.Compact(accepted)
}

func (k *keyRotation) problems() []problem.Problem {
	accepted := k.acceptedKeys()
	if len(accepted) <= 1 {
		return nil
	}
	return []problem.Problem{problem.New(problem.KeyRotationUnfinished, "gossip",
		"the rotation of the gossip key is unfinished, so %d keys are valid", len(accepted)).
		Advise("if %s keeps showing that, run %s",
			problem.Command("edge keys list"), problem.Command("edge keys rotate gossip"))}
}

func registerRotationMetrics(m *observe.Metrics, rotation *keyRotation, revisions *revision.Store) {
	const name = "mirrornet_key_rotation_unfinished"
	const help = "1 while the rotation of a key has begun and the old key is still valid."

	m.Gauge(name, help, map[string]string{"key": "gossip"}, func() float64 {
		return oneIf(len(rotation.acceptedKeys()) > 1)
	})
	m.Gauge(name, help, map[string]string{"key": "operator"}, func() float64 {
		return oneIf(len(revisions.OutgoingKeys()) > 0)
	})
}
