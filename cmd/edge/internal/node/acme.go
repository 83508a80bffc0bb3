package node

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"mirrornet/pkg/acme"
	"mirrornet/pkg/gossip"
)

// joinTimeout is how long a node that reaches no address in gossip.join delays its orders. Its peers may already have
// the certificates.
const joinTimeout = 30 * time.Second

// acmeNode connects package acme to a node's name server, regions and gossip.
type acmeNode struct{ *node }

// openChallenges lets this node's name server take part in any node's orders.
func (n acmeNode) openChallenges() {
	var served func() map[string][]string
	if n.config.DNS.Listen != "" {
		served = func() map[string][]string {
			if s := n.nameServer.Load(); s != nil {
				return s.ServedChallenges()
			}
			return nil
		}
	}
	n.challenges = acme.NewChallenges(n.acmeNetwork(), served)
}

func (n acmeNode) openACME() (*acme.Manager, error) {
	c, network, started := n.config, n.acmeNetwork(), time.Now()
	return acme.New(acme.Config{
		Account: acme.Account(c.ACME), Dir: filepath.Join(c.State, "acme"), Logger: n.logger,
		Names: n.certificateNames, Challenges: n.challenges, Network: network,
		Keys: n.gossipKeys,
		Settled: func() bool {
			if !n.restarts.hasTakenOver() { // both processes would order, and the old name server lacks the challenge
				return false
			}
			age := time.Since(started)
			return network == nil || age > joinTimeout || (age > dnsSettle && (len(c.Join) == 0 || len(network.Peers()) > 0))
		},
	})
}

// certificateNames returns the hostnames to keep certificates for. An announced region leaves the map when it is down.
// Its name needs a certificate for as long as the name server resolves it.
func (n acmeNode) certificateNames() []string {
	var resolved []string
	if s := n.nameServer.Load(); s != nil {
		resolved = s.Hostnames()
	}
	return n.config.CertificateNames(n.maps.Map(), resolved...)
}

// handleACMEQuery responds to a gossip query about challenges or certificates. It returns nil for other topics.
func (n acmeNode) handleACMEQuery(topic string) []byte {
	if response := n.challenges.Respond(topic); response != nil || n.cert == nil || n.cert.managed == nil {
		return response
	}
	return n.cert.managed.Respond(topic)
}

// acmeNetwork returns nil for a standalone node.
func (n acmeNode) acmeNetwork() acme.Network {
	if !n.config.Gossip.IsValid() {
		return nil
	}
	return acmeGossip{n.node}
}

// acmeGossip adapts gossip for package acme.
type acmeGossip struct{ n *node }

func (a acmeGossip) Peers() (names []string) {
	for _, g := range a.n.gossip.Nodes() {
		if !g.Self && (g.State == gossip.Alive || g.State == gossip.Suspect) {
			names = append(names, g.Name)
		}
	}
	return names
}

func (a acmeGossip) Publish(topic, value string) error {
	return a.n.gossip.Share(topic, a.n.config.Node, []byte(value), 0)
}

func (a acmeGossip) Statements(topic string) map[string]string {
	values := map[string]string{}
	for _, s := range a.n.gossip.Statements(topic) {
		if s.Writer != a.n.config.Node {
			values[s.Writer] = string(s.Value)
		}
	}
	return values
}

func (a acmeGossip) Query(ctx context.Context, peer, topic string) ([]byte, error) {
	response, err := a.n.gossip.Ask(ctx, peer, topic)
	if errors.Is(err, gossip.ErrNoAnswer) {
		return nil, nil
	}
	return response, err
}
