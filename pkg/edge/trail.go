package edge

import (
	"context"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/trail"
	"mirrornet/pkg/util/ttlmap"
)

// This file tells a client and the operator why a request was slow or has failed.

const (
	// slowResponse is the wait for a response header from which a request is logged. A large batch may always take that
	// long, so the log is limited.
	slowResponse = 2 * time.Second
	// logTroubleEvery is how often one kind of trouble is logged.
	logTroubleEvery = 10 * time.Second
)

// exchangeContext carries a request's exchange and its trail, so that a hit needs only one allocation for both.
type exchangeContext struct {
	context.Context
	ex *exchange
}

func (c *exchangeContext) Value(key any) any {
	switch key.(type) {
	case exchangeKey:
		return c.ex
	case trail.Key:
		return &c.ex.trail
	}
	return c.Context.Value(key)
}

// listTries returns the request's tries so far. node is this node's name.
func (ex *exchange) listTries(node string) trail.List { return ex.trail.List(node, ex.nameOrigin) }

// nameOrigin hides an origin's address behind its number on the page /network.
func (ex *exchange) nameOrigin(url string) string {
	i := slices.IndexFunc(ex.snapshot.Listed(), func(s fetch.Source) bool { return s.Name == url })

	// A reload has added the origin since the request arrived.
	if i < 0 {
		return "origin"
	}
	return "origin-" + strconv.Itoa(i+1)
}

// explainWait adds the request's tries to the response header that is about to be sent. Every store and alias has its
// copy of the header by then, so no other client gets them.
func (dp *dispatcher) explainWait(ex *exchange, h http.Header) {
	// A hit or a redirect has waited at most for a tier, unless the region that was to serve it has failed first.
	if ex.reusable && ex.trail.IsEmpty() {
		ex.waited = ex.fetched
		return
	}
	ex.waited, ex.tried = dp.now().Sub(ex.start), ex.listTries(dp.responder.node)

	if ex.queued > 0 {
		h.Add("Server-Timing", "queue;dur="+strconv.FormatInt(ex.queued.Milliseconds(), 10))
	}
	if len(ex.tried.Items) > 0 {
		h.Add("Server-Timing", ex.tried.ServerTiming())
	}

	// The edge that has sent the request tries further sources, and must not lead them all to the same origins.
	if ex.hops > 0 && ex.meter.status >= http.StatusInternalServerError {
		fetch.Failures(ex.trail.FailedOrigins(ex.start)).Set(h)
	}
}

// isTrouble reports whether the operator should learn of a request that has ended.
func (ex *exchange) isTrouble(r *http.Request) bool {
	if ex.waited >= slowResponse {
		return true
	}
	if ex.meter.status < http.StatusInternalServerError {
		return false
	}

	// The sender has asked only for what is stored, and the status says no more than that nothing is.
	if ex.storeOnly || (ex.meter.status == http.StatusGatewayTimeout && ex.plan.OnlyIfCached(ex.start)) {
		return false
	}

	// A node that drains fails its probes on purpose.
	return !isNodePath(r.URL.Path)
}

// troubleLog logs slow and failed requests, at a limited rate.
type troubleLog struct {
	logger *slog.Logger

	mu      sync.Mutex // guards the fields below
	recent  ttlmap.Set // kinds of trouble
	leftOut int        // requests since the last line
}

func (l *troubleLog) add(ex *exchange, now time.Time) {
	// The first try tells how the trouble began, and the last how it ended.
	kind := strconv.Itoa(ex.meter.status/100) + ex.ownError
	if items := ex.tried.Items; len(items) > 0 {
		kind += items[0].Summary() + items[len(items)-1].Summary()
	}

	leftOut, isDue := l.admit(kind, now)
	if !isDue {
		return
	}

	fields := []any{"endpoint", ex.outcome.Endpoint, "status", ex.meter.status, "ms", ex.waited.Milliseconds(),
		"tried", ex.tried.String()}
	if ex.outcome.Dataset != "" {
		fields = append(fields, "dataset", ex.outcome.Dataset)
	}
	if ex.queued > 0 {
		fields = append(fields, "queue_ms", ex.queued.Milliseconds())
	}
	if ex.ownError != "" {
		fields = append(fields, "error", ex.ownError)
	}
	if leftOut > 0 {
		fields = append(fields, "left_out", leftOut)
	}
	l.logger.Warn("a request was slow or failed", fields...)
}

// admit reports whether a kind of trouble gets a line, and how many requests have got none since the last line.
func (l *troubleLog) admit(kind string, now time.Time) (leftOut int, isDue bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.recent.Has(kind, now) {
		l.leftOut++
		return 0, false
	}

	l.recent.Add(kind, logTroubleEvery, now)
	leftOut, l.leftOut = l.leftOut, 0
	return leftOut, true
}
