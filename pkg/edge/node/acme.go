package node

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"time"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/gossip/announce"
	"mirrornet/pkg/route/dns"
	"mirrornet/pkg/transport/acme"
)

// joinTimeout is how long a node that reaches no address in gossip.join delays its orders. Its peers may already have
// the certificates.
const joinTimeout = 30 * time.Second

// acmeOrders connects package acme to a node's name server, regions and gossip.
type acmeOrders struct {
	config     settings.Config
	maps       *announce.Follower
	nameServer *atomic.Pointer[dns.Server]
	network    acme.Network // nil for a standalone node
	challenges *acme.Challenges
}

// newACMEOrders lets this node's name server take part in any node's orders.
func newACMEOrders(c settings.Config, maps *announce.Follower, nameServer *atomic.Pointer[dns.Server],
	cluster func() *cluster) *acmeOrders {
	o := &acmeOrders{config: c, maps: maps, nameServer: nameServer}
	if c.Gossip.IsValid() {
		o.network = acmeGossip{self: c.Node, cluster: cluster}
	}

	var served func() map[string][]string
	if c.DNS.Listen != "" {
		served = func() map[string][]string {
			if s := nameServer.Load(); s != nil {
				return s.ServedChallenges()
			}
			return nil
		}
	}
	o.challenges = acme.NewChallenges(o.network, served)
	return o
}

func (o *acmeOrders) newManager(logger *slog.Logger, keys *keyring, restarts *restarts) (*acme.Manager, error) {
	c, network := o.config, o.network
	started := time.Now()

	return acme.New(acme.Config{
		Account: acme.Account(c.ACME), Dir: filepath.Join(c.State, "acme"), Logger: logger,
		Names: o.certificateNames, Challenges: o.challenges, Network: network,
		Keys: keys.gossipKeys,
		Settled: func() bool {
			if !restarts.hasTakenOver() { // both processes would order, and the old name server lacks the challenge
				return false
			}
			age := time.Since(started)
			return network == nil || age > joinTimeout || (age > dnsSettle && (len(c.Join) == 0 || len(network.Peers()) > 0))
		},
	})
}

// certificateNames returns the hostnames to keep certificates for. An announced region leaves the map when it is down.
// Its name needs a certificate for as long as the name server resolves it.
func (o *acmeOrders) certificateNames() []string {
	var resolved []string
	if s := o.nameServer.Load(); s != nil {
		resolved = s.Hostnames()
	}
	return o.config.CertificateNames(o.maps.Map(), resolved...)
}

// acmeGossip adapts gossip for package acme.
type acmeGossip struct {
	self    string
	cluster func() *cluster
}

func (a acmeGossip) Peers() (names []string) {
	for _, g := range a.cluster().gossip.Nodes() {
		if !g.Self && (g.State == gossip.Alive || g.State == gossip.Suspect) {
			names = append(names, g.Name)
		}
	}
	return names
}

func (a acmeGossip) Publish(topic, value string) error {
	return a.cluster().gossip.Share(topic, a.self, []byte(value), 0)
}

func (a acmeGossip) Statements(topic string) map[string]string {
	values := map[string]string{}
	for _, s := range a.cluster().gossip.Statements(topic) {
		if s.Writer != a.self {
			values[s.Writer] = string(s.Value)
		}
	}
	return values
}

func (a acmeGossip) Query(ctx context.Context, peer, topic string) ([]byte, error) {
	response, err := a.cluster().gossip.Ask(ctx, peer, topic)
	if errors.Is(err, gossip.ErrNoAnswer) {
		return nil, nil
	}
	return response, err
}
