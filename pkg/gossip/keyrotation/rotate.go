package keyrotation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/util/wake"
)

// settleTime lets the messages arrive that were signed before the last step. A later one counts as a lost packet, or as
// the request of an ordinary client.
const settleTime = time.Second

// Network is a node's part in rotations. All fields are required.
type Network struct {
	Self        rollout.Peer
	Store       *Store
	Peers       func() []rollout.Peer // the other members, including absent ones
	Joining     func() []string       // the nodes that have got the keys by an invitation, and have not started yet
	HandingOver func() error          // fails while two processes run as this node
	Exchange    func(ctx context.Context, node, topic string, request []byte) ([]byte, error)
}

// Order is the body of a request to advance a rotation.
type Order struct {
	// Begin makes a new key, unless a rotation is unfinished.
	Begin bool `json:"begin"`
}

// Progress is the result of [Network.Advance]. The receipt's ID is the fingerprint of the new key.
type Progress struct {
	rollout.Receipt
	Step     Step `json:"step"`     // the step that the receipt is for
	Resumed  bool `json:"resumed"`  // an earlier command made the key
	Finished bool `json:"finished"` // all members have only the new key
}

// Advance takes the next step of a rotation on all members. If one cannot take part, the others go no further than Add.
func (n *Network) Advance(ctx context.Context, order Order) (Progress, error) {
	members := append(n.Peers(), n.Self)
	outcomes := make([]outcome, len(members))
	each(members, func(i int) { outcomes[i] = n.ask(ctx, members[i], request{}) })

	own := outcomes[len(outcomes)-1]
	rings := ringsOf(outcomes)
	if len(rings) == 0 {
		return Progress{}, fmt.Errorf("no node can rotate its key; %s: %s", own.Node, own.Detail)
	}

	target := highest(rings)
	resumed := !order.Begin || unfinished(rings)
	if !resumed {
		target = newKey(target.Generation + 1)
	}
	if target.Generation == 0 {
		return Progress{}, errors.New("the key files have changed during the rotation; run the command again")
	}

	step := cmp.Or(nextStep(rings, target), Retire)
	if len(rings) < len(members) || len(unaskedNodes(outcomes)) > 0 {
		step = Add
	}
	if step != Add && !wake.After(ctx, settleTime) {
		return Progress{}, ctx.Err()
	}

	each(members, func(i int) {
		if outcomes[i].confirmed() {
			outcomes[i] = n.ask(ctx, members[i], request{Step: step, Key: target})
		}
	})
	outcomes = append(outcomes, unaskedNodes(outcomes)...)

	p := Progress{Receipt: n.receipt(target, outcomes), Step: step, Resumed: resumed}
	p.Finished = p.Complete() && nextStep(ringsOf(outcomes), target) == ""
	return p, nil
}

// each calls f for all members at once.
func each(members []rollout.Peer, f func(i int)) {
	var calls sync.WaitGroup
	for i := range members {
		calls.Go(func() { f(i) })
	}
	calls.Wait()
}

// ringsOf returns the keys of the members that have confirmed.
func ringsOf(outcomes []outcome) (rings []ring) {
	for _, o := range outcomes {
		if o.confirmed() {
			rings = append(rings, o.Keys)
		}
	}
	return rings
}

// unaskedNodes returns the nodes that were not asked, but that some member knows of.
func unaskedNodes(outcomes []outcome) (unasked []outcome) {
	listed := map[string]bool{}
	for _, o := range outcomes {
		listed[o.Node] = true
	}
	add := func(p rollout.Peer, detail string) {
		if !listed[p.Node] {
			listed[p.Node] = true
			unasked = append(unasked, unconfirmed(p, printable(detail)))
		}
	}

	for _, o := range outcomes {
		for _, p := range o.Members {
			add(p, o.Node+" lists it as a member, but the asked node does not yet")
		}
		for _, name := range o.Joining {
			add(rollout.Peer{Node: name}, fmt.Sprintf("it has joined, but has not started; "+
				"if it never will, run on %s: edge members forget %s", o.Node, name))
		}
	}
	return unasked
}

func (n *Network) receipt(target key, outcomes []outcome) rollout.Receipt {
	r := rollout.Receipt{ID: target.fingerprint(), Issuer: n.Self.Node}

	for _, o := range outcomes {
		switch {
		case !o.confirmed():
		case !o.Keys[0].equal(target):
			o.Detail = "still uses " + o.Keys[0].fingerprint()
		case len(o.Keys) > 1:
			o.Detail = "still accepts " + o.Keys[1].fingerprint()
		}
		r.Nodes = append(r.Nodes, o.NodeResult)
	}

	slices.SortFunc(r.Nodes, func(a, b rollout.NodeResult) int { return cmp.Compare(a.Node, b.Node) })
	return r
}
