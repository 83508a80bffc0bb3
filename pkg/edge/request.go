package edge

import (
	"cmp"
	"io"
	"log/slog"
	"net/http"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/edge/usage"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/notaproxy"
	"mirrornet/pkg/transport/urlpath"
	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/observe/tracing"
	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/ttlmap"
)

// dispatcher accepts a request, identifies its client and decides which region serves it.
type dispatcher struct {
	region   region.Name
	mode     Mode
	hopKeys  func() *fetch.HopKeys
	settings *atomic.Pointer[Settings]
	locator  Locator
	members  topology.Members
	tracer   *tracing.Tracer
	metrics  *observe.Metrics
	usage    *usage.Meter
	logger   *slog.Logger
	now      func() time.Time
	access   *observe.AccessLog // may be nil

	clients   *clientResolver
	datasets  *datasets
	admission *admission
	topology  *topology.Tracker
	api       *apiServer
	responder *responder
	aliases   *aliases

	exchanges sync.Pool        // zeroed *exchange values
	warned    ttlmap.Map[bool] // recently logged hop errors
	troubles  troubleLog
}

// begin creates the exchange, identifies the client and chooses the dataset. It routes GET and HEAD at once, because
// some nodes mostly redirect, and a redirect needs none of the later steps.
func (dp *dispatcher) begin(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, sent *http.Request) {
		ex := dp.newExchange(w, sent)
		r, refusal := dp.chooseDataset(sent, ex)
		if notaproxy.Applies(sent) {
			refusal = cmp.Or(refuseAsProxy(sent, ex, dp.begin(next)), refusal)
		}
		if refusal == nil {
			refusal = cmp.Or(ex.dataset.refuseMisnamed(r), dp.refusePinned(r, ex))
		}
		if refusal == nil && ex.leavesPrefix(r) {
			refusal = &failure{status: http.StatusBadRequest, message: urlpath.Refusal}
			r = sent
			ex.dataset = dp.datasets.standard
			ex.prefix = ""
		}

		ex.origins = ex.dataset.origins.Load() // before the snapshot; see followOrigins
		ex.snapshot, ex.outcome.Dataset = ex.dataset.topology.Snapshot(), ex.dataset.namespace
		ex.outcome.IsFile = ex.dataset.holdsFiles
		ex.outcome.From = dp.senderOf(r, ex)
		ex.dataset.nameIn(w.Header())

		defer dp.end(sent, ex)
		defer dp.recoverPanic(ex, sent)
		defer ex.held.release()
		defer ex.finishSending()
		dp.startSpan(r, ex)
		dp.watchSender(r, ex)

		routesEarly := refusal == nil && isRead(r) && ex.hops == 0 && !isNodePath(r.URL.Path)
		if routesEarly && dp.redirectsAtOnce(r, ex) {
			return
		}

		ex.request = *r.WithContext(&exchangeContext{ex.span.Context(r.Context()), ex})
		r = &ex.request

		if refusal == nil && ex.pinCheck != nil {
			next.ServeHTTP(respond.UnlessMisdirected(&ex.meter, ex.pinCheck), r)
			return
		}
		if refusal == nil {
			next.ServeHTTP(&ex.meter, r)
			return
		}

		answered := dp.preflight(&ex.meter, r) // a script can read the refusal only after its preflight has passed
		if !answered {
			ex.outcome.Action = "refuse"
			dp.responder.fail(&ex.meter, r, refusal)
		}
	})
}

// refuseAsProxy returns nil if the dataset may answer a request in a proxy's form. The fast path takes no such request.
func refuseAsProxy(sent *http.Request, ex *exchange, edge http.Handler) *failure {
	server := notaproxy.Server{Handler: edge, Prefix: ex.dataset.prefix}
	if current := ex.dataset.keeper.Settled(func() {}).Current; current != nil {
		server.Catalogue = current.Index.Catalogue()
	}

	refusal := server.Check(sent)
	if refusal == nil {
		return nil
	}
	return &failure{status: refusal.Status, message: refusal.Message}
}

// newExchange returns an exchange that knows the client, but not yet the dataset.
func (dp *dispatcher) newExchange(w http.ResponseWriter, r *http.Request) *exchange {
	ex, ok := dp.exchanges.Get().(*exchange)
	if !ok {
		ex = new(exchange)
	}
	ex.generation, ex.start = dp.aliases.generation.Load(), dp.now()
	ex.meter = meter{ResponseWriter: w, dispatcher: dp, exchange: ex}
	ex.held.request = r

	ex.client, ex.viaProxy = dp.clients.of(r)
	ex.hops = fetch.Hops(r.Header)
	dp.verifyHop(r, ex)
	ex.lastHop = ex.hops > 0 && len(r.Header[header.LastHop]) > 0
	ex.storeOnly = ex.hops > 0 && len(r.Header[header.StoreOnly]) > 0
	if ex.hops > 0 {
		ex.failures = fetch.ParseFailures(r.Header)
	}

	ex.scheme = ex.clientScheme(r)
	ex.steering, ex.query = dp.steer(r)

	o := &ex.outcome
	o.Start = ex.start
	o.Client = ex.client
	o.Action = "self"
	o.Method = r.Method
	o.Host = r.Host
	o.Target = r.RequestURI

	if !strings.HasPrefix(o.Target, "/") {
		o.Target = r.URL.RequestURI()
	}
	return ex
}

// redirectsAtOnce routes a client's GET or HEAD. It reports whether it has responded with a redirect.
func (dp *dispatcher) redirectsAtOnce(r *http.Request, ex *exchange) bool {
	if dp.choose(&ex.meter, r, ex) {
		return true
	}

	dp.route(r, ex)
	if ex.decision.Action != route.Redirect {
		return false
	}

	dp.redirect(&ex.meter, r, ex)
	return true
}

// end counts and logs the response, even if it was aborted.
func (dp *dispatcher) end(r *http.Request, ex *exchange) {
	o := &ex.outcome
	o.Duration = dp.now().Sub(ex.start)
	o.Status = ex.meter.status
	o.Bytes = ex.meter.bytes

	if ex.cost != nil {
		dp.admission.costs.End(ex.start.Add(o.Duration), ex.cost)
	}
	if ex.series == nil {
		ex.series = dp.metrics.Series(*o)
	}
	ex.series.Add(o.Duration, o.Bytes)
	dp.countUsage(r, ex)
	ex.endSpan()
	if o.Action != "self" && ex.hop.Node != "" {
		dp.topology.CountForwarded(ex.snapshot, ex.hop.Node)
	}
	if dp.access.Enabled() {
		dp.logRequest(r, ex)
	}
	if ex.isTrouble(r) {
		dp.troubles.add(ex, ex.start.Add(o.Duration))
	}

	if ex.reusable {
		*ex = exchange{}
		dp.exchanges.Put(ex)
	}
}

// recoverPanic turns a panic into a 500 response.
func (dp *dispatcher) recoverPanic(ex *exchange, r *http.Request) {
	v := recover()
	if v == nil {
		return
	}
	if r.Context().Err() == nil {
		ex.span.Fail("aborted")
	}
	if v == http.ErrAbortHandler {
		panic(v)
	}
	if ex.meter.status != 0 {
		panic(http.ErrAbortHandler) // the response has started and must not look complete
	}
	dp.logger.Error("panic while serving a request", "endpoint", ex.outcome.Endpoint, "panic", redact.Panic(v), "stack",
		string(debug.Stack()))
	http.Error(&ex.meter, `{"error":"internal error"}`, http.StatusInternalServerError)
}

// meter records the status and size of a response, and adds to its header what only this client may get: the request's
// tries, and what is left of its rate limit.
type meter struct {
	http.ResponseWriter
	dispatcher *dispatcher
	exchange   *exchange

	status int
	bytes  int64
}

func (m *meter) WriteHeader(status int) {
	if m.status == 0 && status >= 200 {
		m.begin(status)
		m.dispatcher.explainWait(m.exchange, m.Header())
	}
	m.ResponseWriter.WriteHeader(status)
}

// begin notes the status of the response, unless that has begun.
func (m *meter) begin(status int) {
	if m.status != 0 {
		return
	}

	m.status = status
	m.exchange.reportRate(m.Header())
}

func (m *meter) Write(b []byte) (int, error) {
	m.begin(http.StatusOK)
	n, err := m.ResponseWriter.Write(b)
	m.bytes += int64(n)
	return n, err
}

func (m *meter) WriteString(s string) (int, error) {
	m.begin(http.StatusOK)
	n, err := io.WriteString(m.ResponseWriter, s)
	m.bytes += int64(n)
	return n, err
}

// Unwrap lets http.ResponseController reach the connection.
func (m *meter) Unwrap() http.ResponseWriter { return m.ResponseWriter }
