package acme

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"time"

	"mirrornet/pkg/util/wake"
)

const orderTimeout = 3 * time.Minute

var errOtherOrders = errors.New("another node is ordering")

// An orderer decides when this node orders a certificate.
type orderer struct {
	*Manager
	silentSince time.Time // since when a peer has not responded; zero if all respond
	reloaded    bool      // the saved records were read again after start-up
	adviser     *adviser
}

// step orders the due certificates until one order fails.
func (o *orderer) step(ctx context.Context) {
	if !o.isSettled() {
		return
	}
	if !o.reloaded { // during a handover, the previous process saves records after New has read them
		o.reloaded = true
		(&disk{dir: o.disk.dir, logger: slog.New(slog.DiscardHandler)}).load(o.records)
	}

	if o.due(time.Now()) == "" {
		o.silentSince = time.Time{}
		return
	}

	// All nodes find a certificate due at once. About one of them tries in each second, so that they rarely collide.
	if rand.N(1+o.acmePeers()*int(time.Second/pollEvery)) != 0 {
		return
	}

	lost := o.takeTurn(ctx)

	// The other nodes have waited for the failed order, and another hostname may be due at once. Without a pause, a node
	// whose route to the CA hangs could take turn after turn.
	if o.acmePeers() > 0 {
		wake.After(ctx, min(lost, peerTimeout))
	}
}

// takeTurn orders the due certificates, unless another node does. If an order fails, it returns how long that took.
func (o *orderer) takeTurn(ctx context.Context) (lost time.Duration) {
	o.ordering.Store(true)
	defer o.ordering.Store(false)
	if !o.exclusive(ctx) {
		return 0
	}

	for name := o.due(time.Now()); name != ""; name = o.due(time.Now()) {
		begin := time.Now()
		obtained := o.order(ctx, name)
		if !obtained {
			return time.Since(begin)
		}
	}
	return 0
}

// due returns the hostname that has waited longest for an order, or "". A failed name therefore goes last.
// A hostname without a certificate, such as a new region's, is due at once.
func (o *orderer) due(now time.Time) (first string) {
	if o.unavailable(now) {
		return ""
	}

	earliest := now
	for _, name := range o.config.Names() {
		renewal := o.adviser.adviceFor(name).renewalTime(o.records.get(kindCertificate, name))
		at := later(renewal, o.failure(name).Due)

		if at.Before(earliest) {
			first, earliest = name, at
		}
	}
	return first
}

// exclusive pulls the records of all peers and reports whether this node may order.
func (o *orderer) exclusive(ctx context.Context) bool {
	err := errors.Join(eachPeer(o.config.Network.Peers(), func(peer string) error {
		ordering, err := o.pull(ctx, peer)
		if ordering {
			return errOtherOrders
		}
		return err
	})...)
	if err == nil || errors.Is(err, errOtherOrders) {
		o.silentSince = time.Time{}
		return err == nil
	}
	if o.silentSince.IsZero() {
		o.silentSince = time.Now()
	}
	return time.Since(o.silentSince) > peerTimeout
}

// order obtains a certificate or records the failure. It reports whether it succeeded.
func (o *orderer) order(ctx context.Context, name string) bool {
	limited, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()

	r, err := o.issuer.issue(limited, name)
	if err == nil {
		r, err = o.records.asLatest(r)
	}

	if err == nil {
		o.disk.saveAndMerge(o.records, r)
		o.config.Logger.Info("acme: obtained a certificate", "name", name, "until", r.pair.Leaf.NotAfter, "renewal", r.Due)
	} else if ctx.Err() == nil {
		err = errors.Join(err, o.noteFailure(name, err))
		o.config.Logger.Error("acme: cannot obtain a certificate", "name", name, "retry", o.failure(name).Due, "error", err)
	}
	return err == nil
}
