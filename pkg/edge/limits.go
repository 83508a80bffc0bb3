package edge

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"mirrornet/pkg/edge/costs"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/limit/ratelimit"
	"mirrornet/pkg/util/observe"
)

// Limits keeps one client from using up a node or its origins. With the zero value, clients take turns and have no
// rate limit.
type Limits struct {
	// PerSecond and PerHour limit each client's requests at this node. Zero means no limit.
	PerSecond, PerHour int
	// MissesOnly counts only the requests that the node cannot answer from its store.
	MissesOnly bool
	// Exempt lists the clients that have no rate limit.
	Exempt []netip.Prefix
	// NoTurns sends every miss to its source at once.
	NoTurns bool
}

// admission applies the Limits. A request meets them once, at the first node that it reaches.
type admission struct {
	metrics *observe.Metrics
	now     func() time.Time
	intake  budget.Intake
	costs   costs.Meter

	rules atomic.Pointer[admissionRules]
}

// admissionRules are Limits with their counters.
type admissionRules struct {
	Limits
	limiter *ratelimit.Limiter // nil without a rate limit
}

// apply replaces the limits. The counters stay if the rates do.
func (ad *admission) apply(limits Limits) {
	rules, old := &admissionRules{Limits: limits}, ad.rules.Load()

	if old != nil && old.PerSecond == limits.PerSecond && old.PerHour == limits.PerHour {
		rules.limiter = old.limiter
	} else {
		windows := ratelimit.Ensembl(limits.PerHour, limits.PerSecond)
		rules.limiter, _ = ratelimit.New(ratelimit.Config{Windows: windows, Now: ad.now}) // nil without a window
	}

	ad.rules.Store(rules)
}

// counts reports whether a client has a rate limit.
func (rules *admissionRules) counts(client netip.Addr) bool {
	if rules.limiter == nil || !client.IsValid() {
		return false
	}

	return !slices.ContainsFunc(rules.Exempt, func(network netip.Prefix) bool { return network.Contains(client) })
}

// countsHits reports whether a client's hits count against a rate limit.
func (ad *admission) countsHits(client netip.Addr) bool {
	rules := ad.rules.Load()
	return !rules.MissesOnly && rules.counts(client)
}

// admitRequest counts a request that may be a hit. A client over its limit still gets the pages.
func (ad *admission) admitRequest(r *http.Request, ex *exchange) error {
	rules := ad.rules.Load()
	if rules.MissesOnly || (isRead(r) && isPage(r.URL.Path)) {
		return nil
	}

	return ad.count(r.Context(), rules, ex)
}

// awaitTurn counts a request that needs another server, and waits for its client's turn.
func (ad *admission) awaitTurn(ctx context.Context, ex *exchange) (fairqueue.Turn, error) {
	rules := ad.rules.Load()
	if err := ad.count(ctx, rules, ex); err != nil {
		return fairqueue.Turn{}, err
	}

	if err := ad.claimMiss(ex); err != nil {
		return fairqueue.Turn{}, err
	}

	// Two nodes that queued each other's requests could wait for each other. Without an origin, requests fail quickly.
	if rules.NoTurns || ex.fromEdge() || ex.snapshot.Down {
		return fairqueue.Turn{}, nil
	}

	// The client's turns may all belong to downloads that wait for a connection to the site.
	if ex.hasFile {
		return fairqueue.Turn{}, nil
	}

	began := ad.now()
	turn, err := ex.dataset.gate.Enter(ctx, fairqueue.ClientOf(ex.client))
	if errors.Is(err, fairqueue.ErrFull) {
		ad.metrics.Limited("queue_full")
		return turn, errQueueFull
	}

	// An error means that the client has given up waiting.
	if turn.Waited || err != nil {
		ex.queued += ad.now().Sub(began)
	}
	if turn.Waited {
		ad.metrics.Limited("queued")
	}

	return turn, err
}

var errQueueFull = &failure{status: http.StatusTooManyRequests, retryAfter: 2,
	message: fmt.Sprintf("%d of your requests are waiting; send fewer at a time", fairqueue.MaxWaiting)}

// count counts a request against its client's rate limit, unless it is counted already.
func (ad *admission) count(ctx context.Context, rules *admissionRules, ex *exchange) error {
	if ex.counted || ex.fromEdge() || !rules.counts(ex.client) {
		return nil
	}
	ex.counted = true

	verdict := rules.limiter.Take(ctx, ex.client)
	if verdict.Allowed {
		return nil
	}

	ad.metrics.Limited("rate")
	return &failure{status: http.StatusTooManyRequests, message: verdict.Message,
		retryAfter: int(verdict.RetryAfter / time.Second)}
}

// fromEdge reports whether a member of the network has signed the request. Any client can forge ex.hops.
func (ex *exchange) fromEdge() bool { return ex.hop.Node != "" }

// caller implements [miss.Caller].
type caller struct {
	admission *admission
	exchange  *exchange
}

func (c caller) Processing() { c.exchange.sendProcessing() }

func (c caller) ClaimMemory() error { return c.admission.claimMiss(c.exchange) }

func (c caller) AwaitTurn(ctx context.Context, allStored func(context.Context) bool) (fairqueue.Turn, error) {
	ad, ex := c.admission, c.exchange

	if allStored != nil && ex.dataset.gate.HasUsedShare(fairqueue.ClientOf(ex.client)) && allStored(ctx) {
		return fairqueue.Turn{}, ad.count(ctx, ad.rules.Load(), ex)
	}
	return ad.awaitTurn(ctx, ex)
}
