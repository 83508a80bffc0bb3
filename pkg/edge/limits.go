package edge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/edge/costs"
	"mirrornet/pkg/edge/usage"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/limit/ratelimit"
	"mirrornet/pkg/util/observe"
)

// Limits keeps one client from using up a node or its origins. With the zero value, clients take turns and have no
// rate limit.
type Limits struct {
	// PerSecond and PerHour limit each client's requests at this node, unless its class has other rates. Zero means no
	// limit.
	PerSecond, PerHour int
	// MissesOnly counts only the requests that the node cannot answer from its store.
	MissesOnly bool
	// Exempt lists the clients that have no rate limit, whatever their class.
	Exempt []netip.Prefix
	// NoTurns sends every miss to its source at once.
	NoTurns bool
}

// admission applies the Limits, and the rates of the classes of clients. A request meets them once, at the first node
// that it reaches.
type admission struct {
	metrics *observe.Metrics
	usage   *usage.Meter
	now     func() time.Time
	intake  budget.Intake
	costs   costs.Meter
	counts  *ratelimit.Local // outlives the rules, so that new rules reset only the counts of the limits that they change

	replacing sync.Mutex // held while rules is replaced; a reload and a revision may come at once
	rules     atomic.Pointer[admissionRules]
}

// admissionRules are the limits in force. They are immutable.
type admissionRules struct {
	Limits
	classes *clientClasses
	byClass []classRules // in the order of classes.list
}

// classRules say how the requests of one class of clients are counted.
type classRules struct {
	limiter *ratelimit.Limiter // nil without a rate limit
	usage   *usage.Class
}

// setLimits replaces the node's own limits.
func (ad *admission) setLimits(limits Limits) {
	ad.replacing.Lock()
	defer ad.replacing.Unlock()

	ad.setRules(limits, ad.rules.Load().classes)
}

// setClasses replaces the classes of clients.
func (ad *admission) setClasses(list []region.Class) {
	ad.replacing.Lock()
	defer ad.replacing.Unlock()

	ad.setRules(ad.rules.Load().Limits, newClientClasses(list))
}

func (ad *admission) setRules(limits Limits, classes *clientClasses) {
	rules := &admissionRules{Limits: limits, classes: classes}

	// A class has the node's rate where it names none.
	for _, class := range classes.list {
		perHour, perSecond := cmp.Or(class.PerHour, &limits.PerHour), cmp.Or(class.PerSecond, &limits.PerSecond)
		rules.byClass = append(rules.byClass,
			classRules{limiter: ad.newLimiter(*perHour, *perSecond), usage: ad.usage.Class(string(class.Name))})
	}
	ad.rules.Store(rules)
}

// newLimiter returns nil if both rates are zero.
func (ad *admission) newLimiter(perHour, perSecond int) *ratelimit.Limiter {
	windows := ratelimit.Ensembl(perHour, perSecond)
	limiter, _ := ratelimit.New(ratelimit.Config{Windows: windows, Local: ad.counts, Now: ad.now}) // fails without a window
	return limiter
}

func (rules *admissionRules) classOf(client netip.Addr) classRules {
	return rules.byClass[rules.classes.find(client)]
}

// counts reports whether a client of a class has a rate limit.
func (rules *admissionRules) counts(client netip.Addr, class classRules) bool {
	if class.limiter == nil || !client.IsValid() {
		return false
	}

	return !slices.ContainsFunc(rules.Exempt, func(network netip.Prefix) bool { return network.Contains(client) })
}

// admitRequest counts a request that may be a hit. A client over its limit still gets the pages.
func (ad *admission) admitRequest(r *http.Request, ex *exchange) error {
	ex.isPage = isRead(r) && isPage(r.URL.Path)

	rules := ad.rules.Load()
	if rules.MissesOnly || ex.isPage {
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
	if ex.rate != nil || ex.fromEdge() {
		return nil
	}

	class := rules.classOf(ex.client)
	if !rules.counts(ex.client, class) {
		return nil
	}

	verdict := class.limiter.Take(ctx, ex.client)
	ex.rate = &verdict
	if verdict.Allowed {
		return nil
	}

	ad.metrics.Limited("rate")
	return &failure{status: http.StatusTooManyRequests, message: verdict.Message,
		retryAfter: int(verdict.RetryAfter / time.Second)}
}

// reportRate tells a client whose request was counted what is left of its limit. h is the response header that is about
// to be sent. Every store and alias has its copy by then, so no other client gets these figures.
func (ex *exchange) reportRate(h http.Header) {
	if ex.rate == nil {
		return
	}

	ex.rate.Report(h)
	exposeRateLimits(h)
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
