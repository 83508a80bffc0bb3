package purge

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/protocol/rollout"
)

// This file delivers a new purge to the other nodes, and makes its receipt.
//
// A push is one message that carries the purges that a node seems to lack, and asks the node to confirm them. A version
// is a version vector, which describes a set of purges. [Relatives] pushes with the same code, in a Network whose
// "nodes" are the processes of one node.

const (
	// A node that fails, and has sent nothing for unresponsiveAfter, gets only unresponsiveTimeout.
	unresponsiveAfter   = 10 * time.Second
	unresponsiveTimeout = time.Second
	// maxPushes limits the concurrent pushes to one node. Each further purge waits for its turn. It then needs no push
	// of its own if the node has confirmed it meanwhile.
	maxPushes = 16
)

var errCatchingUp = errors.New("the node is still catching up")

// Purge applies r on this node, pushes it to all others and waits for their confirmations. r must be valid, and its
// URLs must have only a path and query. The purge spreads even if ctx ends.
func (n *Network) Purge(ctx context.Context, r Request) rollout.Receipt {
	return n.PurgeTogether(ctx, r)
}

// PurgeTogether is [Network.Purge] for requests with different datasets. They make one purge with one receipt. It is
// soft only if all of them are.
func (n *Network) PurgeTogether(ctx context.Context, parts ...Request) rollout.Receipt {
	began := time.Now()
	ctx = context.WithoutCancel(ctx)
	receipt := rollout.Receipt{ID: n.log.issue(record{Request: combine(parts)}), Issuer: n.config.Self.Node}

	// Saving the purge here must not delay its way to the other nodes.
	ownLine := make(chan rollout.NodeResult, 1)
	go func() { ownLine <- n.confirmOwn(ctx, began) }()

	// Config.Unlisted tells why this node may not know all others. It may wait to learn of them, so it is called before
	// pushToAll, which then reaches them too.
	var whyNodesMayBeMissing string
	if n.config.Unlisted != nil {
		whyNodesMayBeMissing = n.config.Unlisted()
	}
	others := n.pushToAll(ctx, began)

	receipt.Nodes = append(others, <-ownLine)
	slices.SortFunc(receipt.Nodes, func(a, b rollout.NodeResult) int { return strings.Compare(a.Node, b.Node) })
	receipt.NoteUnlisted(whyNodesMayBeMissing)

	for _, result := range receipt.Nodes {
		if result.State != rollout.Confirmed {
			n.unconfirmed.Add(1)
		}
	}
	return receipt
}

// confirmOwn commits the purges on this node, and returns this node's line of the receipt.
func (n *Network) confirmOwn(ctx context.Context, began time.Time) rollout.NodeResult {
	warning, err := n.commit(ctx)

	// A line has room for one warning, and that about the purge itself comes first.
	if warning == "" && n.config.Warning != nil {
		warning = n.config.Warning()
	}
	return resultOf(n.config.Self, began, warning, err)
}

// commit makes the applied purges hold for the other processes of this node, present and future. After an error, the
// node must not confirm them, and its line of the receipt shows only the error. Otherwise the line shows the warning.
func (n *Network) commit(ctx context.Context) (warning string, err error) {
	// During a handover, the node's other process serves clients too.
	var handoverErr error
	if n.config.Relatives != nil {
		handoverErr = n.config.Relatives.push(ctx)
	}

	// The next process reads the purges from the archive.
	var saveErr error
	if n.config.Archive != nil {
		saveErr = n.config.Archive.Save(ctx)
	}
	if saveErr == nil {
		return "", handoverErr
	}

	warning = "applied, but not yet saved for a restart: " + strings.ReplaceAll(saveErr.Error(), "\n", "; ")
	if handoverErr != nil {
		return warning, handoverErr
	}

	// Usually the archive has left a mark in the state folder, by which the next process drops its stored responses. Or
	// no response outlives this process. A node with memcached alone and no state folder also confirms here, although
	// nothing protects its purge.
	restartMayUndo := errors.Is(saveErr, errUnmarked)
	if !restartMayUndo {
		return warning, nil
	}

	// The next process can get the purge back from another node. Whether one has it is not checked here: the receipt
	// has a line for each of them.
	others := n.currentPartners()
	if len(others) > 0 {
		return warning, nil
	}

	// The purge is recorded nowhere, so a restart would bring the purged responses back. The warning is the error.
	return "", errors.New(warning)
}

// pushToAll pushes this node's purges to all other nodes at once, and returns their lines of the receipt.
func (n *Network) pushToAll(ctx context.Context, began time.Time) []rollout.NodeResult {
	wanted, partners := n.log.Position().version, n.currentPartners()

	results := make([]rollout.NodeResult, len(partners)) // a node that has left the network keeps the zero value
	var pushes sync.WaitGroup
	for i, other := range partners {
		pushes.Go(func() {
			err := n.getConfirmation(ctx, other, wanted)
			after, _ := n.state(other)

			// A node that has left serves no clients, so it must not make the receipt incomplete.
			if after.hasLeft(err) {
				return
			}

			// The reason for a known absence tells the operator more than a timeout does.
			if err != nil && after.absentAndFailing() {
				err = errors.New(after.peer.Absence)
			}
			results[i] = resultOf(after.peer, began, after.warning, err)
		})
	}
	pushes.Wait()

	return slices.DeleteFunc(results, func(r rollout.NodeResult) bool { return r.State == "" })
}

// hasLeft reports whether the node is no longer a part of the network. pushErr is the result of a push to it.
func (s partnerState) hasLeft(pushErr error) bool {
	// Config.Peers still lists the node. It may come back with its stored responses, so the operator must see that it
	// has not confirmed.
	if s.listed {
		return false
	}

	// The node is not listed, and refuses connections. Among Relatives, this is the old process after a handover.
	if processHasEnded(pushErr) {
		return true
	}

	// The node was listed as absent, and has been removed from Config.Peers during the push.
	return s.absentAndFailing()
}

// getConfirmation returns nil once the node has confirmed the wanted purges. It pushes them if necessary.
func (n *Network) getConfirmation(ctx context.Context, other *partner, wanted version) error {
	before, _ := n.state(other)

	// The operator need not wait for an absent node that has already failed to respond. A heartbeat delivers the purge
	// when the node is back.
	if before.absentAndFailing() {
		return errors.New(before.peer.Absence)
	}

	// A node that has long been unresponsive will hardly confirm, and would delay every receipt by the whole timeout.
	timeout := rollout.ReceiptTimeout
	if before.failed && time.Since(before.heard) > unresponsiveAfter {
		timeout = unresponsiveTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	// Wait until fewer than maxPushes are on their way to the node. If the time ends first, the node counts as
	// unconfirmed, even if another purge's push has got the confirmation.
	select {
	case other.pushes <- struct{}{}:
		defer func() { <-other.pushes }()
	case <-ctx.Done():
		return ctx.Err()
	}
	return n.pushUntilConfirmed(ctx, other, wanted)
}

// pushUntilConfirmed sends a node up to maxRounds pushes, until it has confirmed the wanted purges.
func (n *Network) pushUntilConfirmed(ctx context.Context, other *partner, wanted version) error {
	var lastErr error // of the previous round

	for round := 0; ; round++ {
		// The log has entered a new epoch, in which a purge of everything replaces the wanted ones. The node must
		// confirm that purge instead.
		if current := n.log.Position().version; current.Epoch != wanted.Epoch {
			wanted = current
		}

		// The node may have confirmed in the previous round, or in its reply to the push of any other purge.
		s, _ := n.state(other)
		if s.hasConfirmed(wanted) {
			return nil
		}

		// No further message can succeed once the wait for the receipt is over, or the node's process has ended.
		if lastErr != nil && (ctx.Err() != nil || processHasEnded(lastErr)) {
			return lastErr
		}
		if round == maxRounds {
			return cmp.Or(lastErr, errCatchingUp)
		}

		// Other issuers push their purges themselves. The node may only seem to lack them, because what this node knows
		// of it is up to a heartbeat old. So the first round omits the large ones, which would delay this purge.
		request := message{Limit: allRecords, Confirm: true}
		request.omitLargeRelayed = round == 0

		lastErr = n.pushOnce(ctx, other, request)
	}
}

// hasConfirmed reports whether the node has confirmed the wanted purges. Each epoch numbers its purges anew, so only a
// confirmation from the same epoch counts.
func (s partnerState) hasConfirmed(wanted version) bool {
	return s.confirmed.Epoch == wanted.Epoch && s.confirmed.covers(wanted)
}

// pushOnce sends one push, and records which purges the node confirms in its reply. A nil error does not mean that
// the wanted ones are among them.
func (n *Network) pushOnce(ctx context.Context, other *partner, request message) error {
	reply, err := n.exchange(ctx, other, request)
	if err != nil {
		return err
	}

	// The node has the purges, but could not commit them.
	if reply.Failure != "" {
		return errors.New(reply.Failure)
	}

	// Delta.Version says what the node confirms. Only a faulty node omits it, and then there is nothing to record.
	if reply.Delta == nil {
		return nil
	}

	n.mu.Lock()
	defer n.mu.Unlock()

	// Replies to concurrent pushes arrive in any order, and an older one must not take back a confirmation.
	if !other.confirmed.covers(reply.Delta.Version) {
		other.confirmed, other.warning = reply.Delta.Version, reply.Warning
	}
	return nil
}

// resultOf returns a node's line of the receipt. err is nil if the node has confirmed.
func resultOf(p rollout.Peer, began time.Time, warning string, err error) rollout.NodeResult {
	r := rollout.NodeResult{Node: p.Node, Region: p.Region, State: rollout.Confirmed, Detail: warning,
		Milliseconds: float64(time.Since(began).Microseconds()) / 1000}

	switch {
	case errors.Is(err, context.DeadlineExceeded):
		r.State, r.Detail = rollout.Unconfirmed, "no response in time"
	case err != nil:
		r.State, r.Detail = rollout.Unconfirmed, err.Error()
	}
	return r
}
