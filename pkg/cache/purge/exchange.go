package purge

import (
	"context"
	"errors"
	"math"
	"slices"
	"syscall"
	"time"

	"mirrornet/pkg/util/wake"
)

const (
	beatTimeout      = 3 * time.Second
	reconcileTimeout = 15 * time.Second
	// pushTime is the time left to the issuer for delivering a large purge.
	pushTime = 750 * time.Millisecond
	// Limits for the records of a message. Tries to reach a lost node overlap, so they carry only a few.
	noRecords  = 0
	fewRecords = 64 << 10
	allRecords = math.MaxInt32
	// maxRounds is enough to learn a node's version, to enter its epoch and to send the missing purges.
	maxRounds = 3
)

// heartbeat compares logs with one node, and reconciles them if they differ.
func (n *Network) heartbeat(ctx context.Context, other *partner, lost bool) {
	limit := noRecords
	if lost {
		limit = fewRecords
	}
	in, err := n.exchange(ctx, other, message{Limit: limit})
	if err == nil && in.Stamp != n.log.Position().stamp && other.reconciling.CompareAndSwap(false, true) {
		n.background(reconcileTimeout, func(ctx context.Context) {
			defer other.reconciling.Store(false)
			n.reconcile(ctx, other)
		})
	}
}

// reconcile exchanges small purges at once. A large one is usually still on its way from the issuer, and copies from
// all other nodes would delay it. After an error, the next heartbeat tries again.
func (n *Network) reconcile(ctx context.Context, other *partner) {
	own := n.log.Position().version
	first, err := n.exchange(ctx, other, message{Limit: fewRecords})
	done := func(in message, err error) bool {
		return err != nil || in.Delta == nil ||
			(in.Delta.Version.covers(own) && n.log.Position().version.covers(first.Delta.Version))
	}
	if done(first, err) {
		return
	}
	if !wake.After(ctx, pushTime) {
		return
	}
	if !done(n.exchange(ctx, other, message{Limit: fewRecords})) {
		_, _ = n.exchange(ctx, other, message{Limit: allRecords})
	}
}

// exchange sends the purges that a node seems to lack, and applies those of its reply.
func (n *Network) exchange(ctx context.Context, other *partner, out message) (message, error) {
	s, _ := n.state(other)
	own, began := n.log.Position(), time.Now()

	out.From = n.config.Self
	out.Stamp = own.stamp

	switch {
	case out.Limit == noRecords:
	case s.version == nil:
		out.Delta = &delta{Version: own.version}
	default:
		out.Delta = n.log.since(*s.version, out.Limit)
		if out.omitLargeRelayed {
			out.Delta.Records = slices.DeleteFunc(out.Delta.Records, n.log.isLargeRelayed)
		}
	}
	in, err := n.send(ctx, s.peer, out)
	if err == nil {
		n.receive(in, own)
		return in, nil
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if !other.heard.After(began) {
		other.failed = true
	}
	if !other.listed && processHasEnded(err) {
		other.heard = time.Time{}
	}
	return in, err
}

// processHasEnded reports whether err shows that the process has ended.
func processHasEnded(err error) bool { return errors.Is(err, syscall.ECONNREFUSED) }

// receive applies a request or reply. own supplies the sender's version if the message has only the same stamp.
func (n *Network) receive(in message, own *Position) {
	var theirs *version
	if in.Delta != nil {
		n.log.merge(in.Delta)
		theirs = new(in.Delta.Version)
	} else if in.Stamp == own.stamp {
		theirs = &own.version
	}
	if in.From.Node == n.config.Self.Node {
		return
	}
	n.mu.Lock()
	other := n.partnerLocked(in.From)
	wasLost := n.lostLocked(other)

	other.heard = time.Now()
	other.failed = false
	if theirs != nil {
		other.version = theirs
	}
	n.mu.Unlock()
	if wasLost && (theirs == nil || !n.log.Position().version.covers(*theirs)) {
		n.catchUpOnce(other)
	}
}

// reply handles a request. It registers the sender before it reads the log, so a concurrent purge reaches the sender
// either in the reply or by a push.
func (n *Network) reply(ctx context.Context, in message) message {
	n.receive(in, n.log.Position())
	own := n.log.Position()
	out := message{From: n.config.Self, Stamp: own.stamp}
	if in.Delta != nil {
		out.Delta = n.log.since(in.Delta.Version, in.Limit)
	} else if in.Stamp != own.stamp {
		out.Delta = &delta{Version: own.version}
	}
	if in.Confirm {
		var err error
		if out.Warning, err = n.commit(ctx); err != nil {
			out.Failure = err.Error()
		}
	}
	return out
}
