package edge

import (
	"bytes"
	"net/http"
	"sync/atomic"
	"time"
	"unsafe"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/warm"
	"mirrornet/pkg/edge/usage"
	"mirrornet/pkg/transport/fastpath"
	"mirrornet/pkg/util/observe"
)

// aliases feeds package fastpath, the fast path below net/http. An alias is a recorded response, which the fast path
// replays without calling the handler. Its alias key consists of the request's host, method and some headers. There are
// two kinds:
//
//	kind        serves                    is recorded at           ends                      file
//	a hit       one target                the second cache hit     with its stored response  fast_path_hit.go
//	a redirect  most targets of its host  the second redirect      after a second            fast_path_redirect.go
//
// A target is a path with its query. It is part of a hit's alias key, but not of a redirect's. A stored response ends
// when it expires, or is replaced or deleted (fast_path_writes.go).
//
// An alias serves only clients of one routing class, which get the same routing decision (fast_path_class.go). It
// holds nothing of a client's rate limit (fast_path_limit.go). All aliases end when the generation changes.
type aliases struct {
	bodiesInStore bool         // Deps.AliasHeads: an alias keeps only the header; the store has the body
	onUse         func(string) // Deps.AliasUsed
	store         store.Store
	purges        *purge.Network
	locator       Locator
	metrics       *observe.Metrics
	usage         *usage.Meter
	now           func() time.Time
	access        *observe.AccessLog // may be nil

	clients   *clientResolver
	datasets  *datasets
	admission *admission
	table     *fastpath.Table // nil if the fast path is off
	// generation is incremented at a purge and a reload, and when the catalogue, the datasets or the GeoIP database
	// change. A change of health increments it if it affects routing.
	generation atomic.Uint64
	writes     writeCounters
	recency    *warm.Usage      // nil without warm starts
	clock      func() time.Time // the fast path's clock; if nil, the fast path uses its own cached time
}

// FastPath returns the configuration of the fast path below net/http. Its Table is nil if the fast path is off.
func (e *Edge) FastPath() fastpath.Config {
	al := e.aliases

	return fastpath.Config{
		Table:        al.table,
		Disabled:     al.table == nil,
		Generation:   &al.generation,
		Class:        al.class,
		Suspended:    al.catchingUp,
		Now:          al.clock,
		Hit:          al.served,
		Closing:      e.Closing,
		Spill:        &e.responder.slow.disk,
		Budget:       &e.bodies,
		Trusts:       e.clients.trustsPeer,
		ForwardedFor: e.clients.forwardedForBytes,
	}
}

// Relocated ends all responses that the fast path has recorded, and makes it locate the client of each open connection
// again. Call it after the GeoIP database changes.
func (e *Edge) Relocated() { e.aliases.invalidate() }

// invalidate ends all aliases.
func (al *aliases) invalidate() { al.generation.Add(1) }

// isSteered reports whether the request has a header or a parameter that steers routing, such as mirror-prefer. The
// response to such a request never becomes an alias.
func (ex *exchange) isSteered(r *http.Request) bool {
	// An empty parameter states no preference, but it is still cut from the query.
	return ex.steering.present() || ex.query != r.URL.RawQuery
}

// lacksRoutingCookie reports whether a Cookie header surely has no routing cookie. Only then may an alias serve the
// request, because that cookie can change the routing decision.
func lacksRoutingCookie(cookie []byte) bool { return !bytes.Contains(cookie, []byte(routingCookie)) }

// aliasMetrics is the data for counting and logging the responses of an alias.
type aliasMetrics struct {
	series   *observe.Series
	outcome  *observe.Outcome // template for the access log, or nil
	subject  usage.Subject    // zero for a redirect and for a replica's request, which are no usage
	entry    warm.ID          // zero for a redirect
	cacheKey string           // for Deps.AliasUsed, or empty

	// These are for a client with a rate limit; see fast_path_limit.go.
	isPage    bool // see [allowance]
	hidesRate bool // see [hidesRateLimits]
}

// newMetrics returns the data that countResponse needs for an alias, and its size in bytes.
func (al *aliases) newMetrics(o observe.Outcome, status int) (*aliasMetrics, int64) {
	o.Tier = "lane"
	o.Status = status

	metrics := &aliasMetrics{series: al.metrics.Series(o)}
	size := int64(unsafe.Sizeof(aliasMetrics{}))

	// The template takes room in the table, so an alias has it only if the log needs it.
	if al.access.Enabled() {
		metrics.outcome = &o
		size += int64(unsafe.Sizeof(o)) + int64(len(o.Target)+len(o.Host)+len(o.Reason))
	}
	return metrics, size
}

// served logs and counts a response of the fast path.
func (al *aliases) served(hit fastpath.Hit) {
	al.logResponse(&hit)
	al.countResponse(&hit)
}

func (al *aliases) countResponse(hit *fastpath.Hit) {
	metrics := hit.Alias.Data.(*aliasMetrics)

	// The store does not see these hits. The most popular responses would look unused to it, and to a warm start.
	al.recency.Touch(metrics.entry)
	if metrics.cacheKey != "" {
		al.onUse(metrics.cacheKey)
	}

	metrics.series.Add(0, hit.Bytes)

	isUsage := metrics.subject != usage.Subject{}
	if isUsage {
		al.usage.Count(usage.Response{Client: hit.ClientData.(*usage.Client), Subject: metrics.subject,
			UserAgent: asString(hit.UserAgent), Result: usage.Hit, Bytes: hit.Bytes})
	}
}
