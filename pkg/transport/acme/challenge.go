package acme

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/util/wake"
)

// Challenges distributes DNS-01 challenges to the name servers. Every node with a name server needs one, even if it has
// no [Manager].
type Challenges struct {
	network Network
	served  func() map[string][]string
	own     atomic.Pointer[string] // this node's statement: a hostname, a space and a TXT value
}

// NewChallenges returns a node's Challenges. network is nil for a standalone node. served returns the part of
// [Challenges.Pending] that this node's name server already serves. It is nil for a node without a name server.
func NewChallenges(network Network, served func() map[string][]string) *Challenges {
	if network == nil {
		network = standalone{}
	}
	c := &Challenges{network: network, served: served}
	c.own.Store(new(""))
	return c
}

// Pending returns the TXT values that name servers must serve now, by the hostname under validation.
func (c *Challenges) Pending() map[string][]string {
	pending := map[string][]string{}
	for _, statement := range append(slices.Sorted(maps.Values(c.network.Statements(topicChallenge))), *c.own.Load()) {
		if name, value, _ := strings.Cut(statement, " "); value != "" {
			pending[name] = append(pending[name], value)
		}
	}
	return pending
}

// Respond returns the response to a peer's query. It returns nil for an unknown topic or without a name server.
func (c *Challenges) Respond(topic string) []byte {
	if topic != topicChallenge || c.served == nil {
		return nil
	}
	data, _ := json.Marshal(c.served()) // strings always encode
	return data
}

// publish replaces this node's challenge. An empty value removes it.
func (c *Challenges) publish(name, value string) error {
	statement := name + " " + value
	c.own.Store(&statement)
	return c.network.Publish(topicChallenge, statement)
}

var (
	errNoNameServer = errors.New("no live node has a name server that supports ACME; set listen.dns.listen")
	errNotServed    = errors.New("the name server lacks the TXT record; check that its region files have this hostname")
)

// wait returns once every live name server serves the value. After peerTimeout it ignores unresponsive peers, because
// the CA probably cannot reach them either.
func (c *Challenges) wait(ctx context.Context, name, value string) error {
	deadline := time.Now().Add(peerTimeout)
	for delay := pollEvery; wake.After(ctx, delay); delay = min(2*delay, 2*time.Second) {
		servers, err := c.check(ctx, name, value)
		if err != nil && time.Now().Before(deadline) {
			continue
		}
		switch {
		case errors.Is(err, errNotServed):
			return err
		case servers == 0:
			return errNoNameServer
		}
		return nil
	}
	return ctx.Err()
}

// check queries this node and all peers. It returns the number of name servers that serve the value.
func (c *Challenges) check(ctx context.Context, name, value string) (servers int, err error) {
	var count atomic.Int32
	confirm := func(node string, response []byte) error {
		if response == nil {
			return nil
		}
		var served map[string][]string
		if json.Unmarshal(response, &served) != nil || !slices.Contains(served[name], value) {
			return fmt.Errorf("%s: %w", node, errNotServed)
		}
		count.Add(1)
		return nil
	}
	errs := eachPeer(c.network.Peers(), func(peer string) error {
		response, err := query(ctx, c.network, peer, topicChallenge)
		if err != nil {
			return err
		}
		return confirm(peer, response)
	})
	err = errors.Join(append(errs, confirm("the ordering node", c.Respond(topicChallenge)))...)
	return int(count.Load()), err
}
