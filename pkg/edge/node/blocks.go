package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/util/wake"
)

const (
	blockReceiptTimeout = 5 * time.Second
	blockPollInterval   = 200 * time.Millisecond
	noBlock             = "none" // a result of enforcedBlock
)

func (n *node) listBlocks(*http.Request) ([]drain.Block, error) {
	return append([]drain.Block{}, n.blocks.List()...), nil
}

func (n *node) block(r *http.Request) (*adminapi.BlockReceipt, error) {
	request, err := n.readBlockRequest(r)
	if err != nil {
		return nil, err
	}
	duration, err := time.ParseDuration(request.For)
	if err != nil {
		return nil, fmt.Errorf("for %q is not a duration; write one like 2h or 90m", request.For)
	}
	if request.Kind == drain.Network {
		if err := n.checkBlockable(netip.MustParsePrefix(request.Name)); err != nil {
			return nil, err
		}
	}

	wanted := drain.Block{Kind: request.Kind, Name: request.Name, Why: request.Why, PerSecond: request.PerSecond}
	made, err := n.blocks.Block(wanted, duration)
	if err != nil {
		return nil, err
	}
	return n.blockReceipt(r.Context(), made), nil
}

func (n *node) unblock(r *http.Request) (*adminapi.BlockReceipt, error) {
	request, err := n.readBlockRequest(r)
	if err != nil {
		return nil, err
	}

	ended := drain.Block{Kind: request.Kind, Name: request.Name, Until: time.Now(), By: n.config.Node}
	if err := n.blocks.Unblock(ended.Kind, ended.Name); err != nil {
		if others := n.overlappingBlocks(ended); len(others) > 0 {
			err = fmt.Errorf("%w; that of %s may apply to the same clients", err, others[0].Subject())
		}
		return nil, err
	}
	return n.blockReceipt(r.Context(), ended), nil
}

// overlappingBlocks returns the other active blocks that may apply to a client of b. An agent can be in any network.
func (n *node) overlappingBlocks(b drain.Block) (list []drain.Block) {
	for _, other := range n.blocks.List() {
		areNetworks := b.Kind == drain.Network && other.Kind == drain.Network
		areApart := areNetworks && !netip.MustParsePrefix(b.Name).Overlaps(netip.MustParsePrefix(other.Name))

		if !areApart && other.Subject() != b.Subject() {
			list = append(list, other)
		}
	}
	return list
}

// readBlockRequest returns a request with a valid name, if the node can take a change now.
func (n *node) readBlockRequest(r *http.Request) (adminapi.BlockRequest, error) {
	request, err := readJSON[adminapi.BlockRequest](r, 4<<10)
	if err != nil {
		return request, err
	}

	request.Name, err = drain.BlockName(request.Kind, request.Name)
	return request, errors.Join(err, n.restarts.drainsFrozen())
}

// checkBlockable refuses a network that holds a node or a trusted proxy.
func (n *node) checkBlockable(network netip.Prefix) error {
	const advice = "block a narrower network, or use --agent"

	if slices.ContainsFunc(n.reloader.current().TrustedProxies, network.Overlaps) {
		return fmt.Errorf("%s holds a trusted proxy; %s", network, advice)
	}

	nodes := slices.Clone(n.config.Addresses)
	for _, public := range n.edge.Addresses() {
		for _, a := range public {
			nodes = append(nodes, a.Addr)
		}
	}
	if n.cluster.gossip != nil {
		for _, member := range n.cluster.gossip.Nodes() {
			nodes = append(nodes, member.Addr.Addr().Unmap())
		}
	}

	if i := slices.IndexFunc(nodes, network.Contains); i >= 0 {
		return fmt.Errorf("%s holds the node at %s; %s", network, nodes[i], advice)
	}
	return nil
}

// enforcedBlock identifies the statement that this node enforces for a subject.
func (n *node) enforcedBlock(subject string) []byte {
	defer n.blocks.Changed() // gossip may not have reported the statement yet

	for _, s := range n.cluster.gossip.Statements(drain.BlockTopic) {
		if s.Subject == drain.StatementSubject(subject) {
			return fmt.Appendf(nil, "%d %s", s.Version, s.Writer)
		}
	}
	return []byte(noBlock)
}

// blockReceipt waits until the other nodes treat the subject of b as this node does.
func (n *node) blockReceipt(ctx context.Context, b drain.Block) *adminapi.BlockReceipt {
	receipt := &adminapi.BlockReceipt{Block: b, Confirmed: []string{n.config.Node}, Unconfirmed: map[string]string{},
		Overlapping: n.overlappingBlocks(b)}
	if n.cluster.gossip == nil {
		return receipt
	}
	want := n.enforcedBlock(b.Subject())
	receipt.Unlisted = n.cluster.unlisted()

	ctx, cancel := context.WithTimeout(ctx, blockReceiptTimeout)
	defer cancel()

	members := n.cluster.remembered()
	failures := make([]error, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		asking.Go(func() { failures[i] = n.awaitBlock(ctx, m.Name, b.Subject(), want) })
	}
	asking.Wait()

	for i, m := range members {
		if failures[i] != nil {
			receipt.Unconfirmed[m.Name] = failures[i].Error()
		} else {
			receipt.Confirmed = append(receipt.Confirmed, m.Name)
		}
	}
	return receipt
}

// awaitBlock asks a peer for its enforcedBlock until that is want.
func (n *node) awaitBlock(ctx context.Context, peer, subject string, want []byte) error {
	for {
		got, err := n.cluster.gossip.Exchange(ctx, peer, drain.BlockTopic, []byte(subject))
		switch {
		case bytes.Equal(got, want):
			return nil
		case errors.Is(err, gossip.ErrNotMember):
			return errors.New("it is absent, and learns of the change when it returns")
		}

		if !wake.After(ctx, blockPollInterval) {
			return errors.New("it has not confirmed in time, and learns of the change when gossip reaches it")
		}
	}
}
