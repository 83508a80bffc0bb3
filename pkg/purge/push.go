package purge

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	// ReceiptTimeout is the longest wait for a node's confirmation.
	ReceiptTimeout = 3 * time.Second
	// A node that has been silent for longSilence gets only silentTimeout.
	longSilence   = 10 * time.Second
	silentTimeout = time.Second
	// maxPushes limits the concurrent pushes to one node. Further purges share the next push.
	maxPushes = 16
)

// Purge applies r on this node, pushes it to all others and waits for their confirmations. r must be valid, and its
// URLs must have only a path and query. The purge spreads even if ctx ends.
func (n *Network) Purge(ctx context.Context, r Request) Receipt { return n.PurgeTogether(ctx, r) }

// PurgeTogether is [Network.Purge] for requests with different datasets. They make one purge with one receipt. It is
// soft only if all of them are.
func (n *Network) PurgeTogether(ctx context.Context, parts ...Request) Receipt {
	began, self := time.Now(), n.config.Self
	ctx = context.WithoutCancel(ctx)
	receipt := Receipt{ID: n.log.issue(record{Request: combine(parts)}), Issuer: self.Node}

	own := make(chan NodeResult, 1)
	go func() {
		warning, err := n.commit(ctx)
		if warning == "" && n.config.Warning != nil {
			warning = n.config.Warning()
		}
		own <- resultOf(self, began, warning, err)
	}()

	var unlisted string
	if n.config.Unlisted != nil {
		unlisted = n.config.Unlisted()
	}
	others := n.pushToAll(ctx, began)

	receipt.Nodes = append(others, <-own)
	slices.SortFunc(receipt.Nodes, func(a, b NodeResult) int { return strings.Compare(a.Node, b.Node) })
	receipt.NoteUnlisted(unlisted)

	for _, result := range receipt.Nodes {
		if result.State != Confirmed {
			n.unconfirmed.Add(1)
		}
	}
	return receipt
}

// commit makes the applied purges hold for the other processes of this node, present and future.
func (n *Network) commit(ctx context.Context) (warning string, err error) {
	if n.config.Relatives != nil {
		err = n.config.Relatives.push(ctx)
	}
	if n.config.Archive == nil {
		return "", err
	}

	unsaved := n.config.Archive.Save(ctx)
	if unsaved == nil {
		return "", err
	}
	warning = "applied, but not yet saved for a restart: " + strings.ReplaceAll(unsaved.Error(), "\n", "; ")

	// A node with peers gets the purge back from them.
	if err == nil && errors.Is(unsaved, errUnmarked) && len(n.currentLinks()) == 0 {
		return "", errors.New(warning)
	}
	return warning, err
}

func (n *Network) pushToAll(ctx context.Context, began time.Time) []NodeResult {
	wanted, links := n.log.Position().version, n.currentLinks()
	results := make([]NodeResult, len(links))
	var pushes sync.WaitGroup
	for i, l := range links {
		pushes.Go(func() {
			err := n.push(ctx, l, wanted)
			s, _ := n.state(l)
			if !s.listed && (isGone(err) || s.away()) {
				return
			}

			if err != nil && s.away() {
				err = errors.New(s.peer.Absence)
			}
			results[i] = resultOf(s.peer, began, s.warning, err)
		})
	}
	pushes.Wait()
	return slices.DeleteFunc(results, func(r NodeResult) bool { return r.State == "" })
}

// push returns nil once the node has confirmed the wanted purges.
func (n *Network) push(ctx context.Context, l *link, wanted version) (err error) {
	timeout := ReceiptTimeout
	before, _ := n.state(l)
	if before.away() { // a heartbeat delivers the purge when the node is back
		return errors.New(before.peer.Absence)
	}
	if before.failed && time.Since(before.heard) > longSilence {
		timeout = silentTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	select {
	case l.pushes <- struct{}{}:
		defer func() { <-l.pushes }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for round := 0; ; round++ {
		if own := n.log.Position().version; own.Epoch != wanted.Epoch {
			wanted = own
		}
		switch s, _ := n.state(l); {
		case s.confirmed.Epoch == wanted.Epoch && s.confirmed.covers(wanted):
			return nil
		case err != nil && (round == maxRounds || ctx.Err() != nil || isGone(err) || s.unsupported):
			return err
		case round == maxRounds:
			return errors.New("the node is still catching up")
		}

		// The known version of a node is up to a heartbeat old, so the node usually has the purges of other issuers
		// already. Relaying large ones would delay this purge. If the node lacks them, the next round sends them.
		err = n.requestConfirmation(ctx, l, message{Limit: allRecords, Confirm: true, omitLargeRelayed: round == 0})
	}
}

func (n *Network) requestConfirmation(ctx context.Context, l *link, request message) error {
	in, err := n.exchange(ctx, l, request)
	if err != nil {
		return err
	}
	if in.Failure != "" {
		return errors.New(in.Failure)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if in.Delta != nil && !l.confirmed.covers(in.Delta.Version) {
		l.confirmed, l.warning = in.Delta.Version, in.Warning
	}
	return nil
}

func resultOf(p Peer, began time.Time, warning string, err error) NodeResult {
	r := NodeResult{Node: p.Node, Region: p.Region, State: Confirmed, Detail: warning,
		Milliseconds: float64(time.Since(began).Microseconds()) / 1000}
	switch {
	case errors.Is(err, errUnsupported):
		r.State, r.Detail = Unsupported, err.Error()
	case errors.Is(err, context.DeadlineExceeded):
		r.State, r.Detail = Unconfirmed, "no response in time"
	case err != nil:
		r.State, r.Detail = Unconfirmed, err.Error()
	}
	return r
}
