package edge

import (
	"bytes"
	"context"
	"hash/maphash"
	"iter"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
	"unsafe"

	"mirrornet/pkg/edge/internal/warm"
	"mirrornet/pkg/internal/cache/httpcache"
	"mirrornet/pkg/lane"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/route"
	"mirrornet/pkg/store"
)

// aliases feeds package lane, the fast path below net/http. An alias is a recorded response. It is added on the second
// identical cache hit. It ends when the response expires, its key is written or routing changes.
type aliases struct {
	headsOnly func() bool         // Config.AliasHeads
	onUse     func() func(string) // Config.AliasUsed
	store     func() store.Store
	purges    func() *purge.Network
	locator   func() Locator
	metrics   func() *observe.Metrics
	now       func() time.Time
	requestLogs

	clients   *clientResolver
	datasets  *datasets
	admission *admission
	table     *lane.Table // nil if the fast path is off
	// generation is incremented after each change to the region map, health or catalogue.
	generation atomic.Uint64
	writes     writeCounters
	usage      *warm.Usage      // nil without warm starts
	clock      func() time.Time // if nil, the lane uses its own cached time
}

// writeCounters counts puts and deletes per key. Keys share counters, so a collision ends an alias early but
// never causes a wrong response.
type writeCounters struct {
	seed   maphash.Seed
	counts [1 << 16]atomic.Uint64
}

// of returns the counter for a key and all of its variants.
func (c *writeCounters) of(key string) *atomic.Uint64 {
	key, _, _ = strings.Cut(key, "\n")
	return &c.counts[maphash.String(c.seed, key)%uint64(len(c.counts))]
}

// countingStore is a Store that counts writes.
type countingStore struct {
	store.Store
	writes *writeCounters
}

func (s countingStore) Put(ctx context.Context, r *store.Response, keep time.Duration) {
	s.Store.Put(ctx, r, keep)
	s.writes.of(r.Key).Add(1)
}

func (s countingStore) Delete(ctx context.Context, key string) {
	s.Store.Delete(ctx, key)
	s.writes.of(key).Add(1)
}

func (s countingStore) ReadAhead(ctx context.Context, keys iter.Seq[string]) context.Context {
	return store.ReadAhead(ctx, s.Store, keys)
}

// laneTiming is the fast path's Server-Timing. Its durations round to zero.
const laneTiming = `route;dur=0.00, cache;desc="hit";dur=0.00, lane`

// aliasMetrics is the data for counting and logging an alias's hits.
type aliasMetrics struct {
	series  *observe.Series
	outcome *observe.Outcome // template for the access log, or nil
	entry   warm.ID          // zero for a redirect
	key     string           // for Config.AliasUsed, or empty
}

// Lane returns the configuration of the fast path below net/http. Its Table is nil if the fast path is off.
func (e *Edge) Lane() lane.Config {
	return lane.Config{Table: e.aliases.table, Generation: &e.aliases.generation, Class: e.aliases.class,
		Hit: e.aliases.countHit, Log: e.aliases.logHit, Closing: e.Closing, Now: e.aliases.clock,
		Suspended: e.aliases.catchingUp, Disabled: e.aliases.table == nil, Spill: &e.responder.slow.disk,
		Budget: &e.bodies,
		Trusts: e.clients.trustsPeer, ForwardedFor: e.clients.forwardedForBytes}
}

// Relocated discards the routing decisions cached for connections. Call it after the GeoIP database changes.
func (e *Edge) Relocated() { e.aliases.invalidate() }

// invalidate ends all aliases.
func (al *aliases) invalidate() { al.generation.Add(1) }

// countHit counts and logs a fast-path response.
func (al *aliases) countHit(peer netip.AddrPort, a *lane.Alias, target []byte, sent int64) {
	t := a.Data.(*aliasMetrics)
	al.usage.Touch(t.entry)
	if t.key != "" {
		al.onUse()(t.key)
	}
	if al.accessLog() != nil {
		o := *t.outcome
		o.Start = al.now()
		o.Client = al.clients.at(peer)
		o.Bytes = sent

		if target != nil {
			o.Target = string(target)
		}
		o.Country = al.locator().Locate(o.Client).Country
		observe.LogAccess(al.accessLog(), o)
	}
	t.series.Add(0, sent)
}

// key returns the alias key for a response, or nil. The response must be a hit, be requested repeatedly and
// depend only on the headers that the lane compares.
func (al *aliases) key(r *http.Request, ex *exchange, p *plan, resp *httpcache.Response) []byte {
	table := al.table
	switch {
	case table == nil, !resp.Hit, aliasLifetime(ex, p, resp) < time.Second:
		return nil
	case !al.headsOnly() && !table.Fits(int64(resp.Entry.Body.Len())):
		return nil
	case ex.decision.Action != route.Serve, ex.steering.present(), ex.query != r.URL.RawQuery, ex.ignored, ex.hops > 0:
		return nil
	case ex.translated: // the client gets another response than the recorded one
		return nil
	case slices.ContainsFunc(r.Header["Cookie"], ownCookie): // the cache saw the request without these cookies
		return nil
	case len(r.Header["Range"]) > 0 && (al.headsOnly() || resp.Entry.Status != http.StatusOK):
		return nil
	case al.headsOnly() && r.ProtoMajor == 2 && needsBody(r): // the lane reads no stored body for HTTP/2
		return nil
	}

	var buffer [512]byte
	key, ok := lane.AppendForwardedKey(buffer[:0], ex.asSent(r), nil, ex.viaProxy)
	class := al.classOf(ex)
	if !ok || !table.Again(key, class) {
		return nil
	}

	// Most requests are not repeated, so Vary is read only now. It does not change the key, but may rule it out.
	vary, all := rfc9111.VaryFields(resp.Entry.Header)
	key, ok = lane.AppendForwardedKey(buffer[:0], ex.asSent(r), vary, ex.viaProxy)
	if !ok || all {
		return nil
	}

	// An alias without a body may refer to a response that another node replaced.
	if table.Get(key, class, ex.generation, ex.start) != nil && !al.headsOnly() {
		return nil
	}
	return append([]byte(nil), key...)
}

// aliasLifetime returns how long a hit may be repeated. A stale one is repeated for a second, so that the handler soon
// starts another validation if the running one fails.
func aliasLifetime(ex *exchange, p *plan, resp *httpcache.Response) time.Duration {
	switch resp.Reuse.Verdict {
	case rfc9111.Fresh:
		return resp.Reuse.TTL

	case rfc9111.StaleWhileRevalidate:
		request := rfc9111.Request{Method: p.Method, Header: p.ClientHeader}
		later := rfc9111.Evaluate(request, httpcache.ForRules(resp.Entry), p.Policy, ex.start.Add(time.Second))
		if later.Verdict == rfc9111.StaleWhileRevalidate {
			return time.Second
		}
	}
	return 0
}

// needsBody reports whether r is a GET that cannot get a 304.
func needsBody(r *http.Request) bool {
	return r.Method == http.MethodGet && r.Header["If-None-Match"] == nil && r.Header["If-Modified-Since"] == nil
}

// sharesHit reports whether a request with this Cookie value may use an alias that another cookie recorded.
func sharesHit(cookie []byte) bool { return !bytes.Contains(cookie, []byte(stayCookie)) }

// recorder copies a response for an alias while it is written.
type recorder struct {
	http.ResponseWriter
	http2  bool
	head   http.Header
	status int
	body   []byte
}

func (rec *recorder) WriteHeader(status int) {
	if rec.status == 0 && status >= 200 {
		rec.status, rec.head = status, rec.Header().Clone()
	}
	rec.ResponseWriter.WriteHeader(status)
}

func (rec *recorder) Write(b []byte) (int, error) {
	rec.body = append(rec.body, b...)
	return rec.ResponseWriter.Write(b)
}

// Unwrap lets http.ResponseController reach the connection.
func (rec *recorder) Unwrap() http.ResponseWriter { return rec.ResponseWriter }

// addHit adds an alias for the response that rec recorded at time now.
func (al *aliases) addHit(rec *recorder, ex *exchange, p *plan, resp *httpcache.Response, key []byte, now time.Time) {
	cacheStatus, detail, ok := strings.Cut(rec.head.Get("Cache-Status"), "; ttl=")
	if !ok || len(rec.head["Cache-Status"]) != 1 || len(rec.head["Set-Cookie"]) > 0 {
		return
	}
	if len(rec.head["Age"]) == 0 { // a 416 has no age, but an alias would add one
		return
	}
	detail = strings.TrimLeft(detail, "-0123456789")

	statusLine := "HTTP/1.1 " + strconv.Itoa(rec.status) + " " + http.StatusText(rec.status) + "\r\n"
	head := append(make([]byte, 0, 1024), statusLine...)
	for _, name := range slices.Sorted(maps.Keys(rec.head)) {
		switch name {
		case "Age", "Cache-Status", "Server-Timing":
			continue
		}
		for _, value := range rec.head[name] {
			if !plainField(name, value) {
				return // net/http would have sanitized it
			}
			head = append(append(append(append(head, name...), ": "...), value...), "\r\n"...)
		}
	}
	if len(rec.head["Content-Length"]) == 0 && len(rec.body) > 0 { // compressed on the fly
		head = append(strconv.AppendInt(append(head, "Content-Length: "...), int64(len(rec.body)), 10), "\r\n"...)
	}

	body, fetch := rec.body, (func() ([]byte, bool))(nil)
	if al.headsOnly() && len(body) > 0 {
		if len(body) != resp.Entry.Body.Len() || rec.head.Get("Content-Encoding") != "" || p.callback != "" {
			return // the sent body differs from the stored one
		}
		body, fetch = nil, al.storedBody(resp.Entry)
	} else if rec.http2 && len(body) > lane.MaxHTTP2Body { // the alias only prevents further recordings
		body, fetch = nil, func() ([]byte, bool) { return nil, false }
	}

	t, size := al.newMetrics(ex.outcome, rec.status)
	t.entry = al.usage.ID(resp.Entry.Key)
	if al.onUse() != nil {
		t.key = strings.Clone(resp.Entry.Key)
		size += int64(len(t.key))
	}

	al.table.Put(&lane.Alias{
		Key: key, Class: al.classOf(ex), Generation: ex.generation,
		Version: ex.version, Current: al.writes.of(p.Key),
		Head: [3][]byte{
			bytes.Clone(append(head, "Age: "...)),
			[]byte("\r\nCache-Status: " + cacheStatus + "; ttl="),
			[]byte(detail + "\r\nServer-Timing: " + laneTiming + "\r\n\r\n"),
		},
		Body: body, Fetch: fetch, Cookie: sharesHit, Status: rec.status,
		At: now, Age: rfc9111.CurrentAge(httpcache.ForRules(resp.Entry), now), TTL: resp.Reuse.TTL,
		Until: ex.start.Add(aliasLifetime(ex, p, resp)), Data: t, DataBytes: size,
	})
}

// storedBody returns a function that reads the response's body from the store.
func (al *aliases) storedBody(was *store.Response) func() ([]byte, bool) {
	key := strings.Clone(was.Key)
	responseTime := was.ResponseTime
	length := was.Body.Len()

	return func() ([]byte, bool) {
		r, _, ok := al.store().Get(context.Background(), key)
		if !ok || !r.ResponseTime.Equal(responseTime) || r.Body.Len() != length {
			return nil, false
		}
		body, err := r.Body.Identity()
		return body, err == nil
	}
}

// plainField reports whether net/http would write the header unchanged.
func plainField(name, value string) bool {
	control := func(r rune) bool { return (r < ' ' && r != '\t') || r == 0x7f }
	return name != "" && !strings.ContainsFunc(name, func(r rune) bool { return r <= ' ' || r >= 0x7f || r == ':' }) &&
		!strings.ContainsFunc(value, control) && value == strings.Trim(value, " \t")
}

// newMetrics returns the data that countHit needs for an alias, and its size in bytes.
func (al *aliases) newMetrics(o observe.Outcome, status int) (*aliasMetrics, int64) {
	o.Tier, o.Status = "lane", status
	m, size := &aliasMetrics{series: al.metrics().Series(o)}, int64(unsafe.Sizeof(aliasMetrics{}))
	if al.logsRequests() {
		m.outcome = &o
		size += int64(unsafe.Sizeof(o)) + int64(len(o.Target)+len(o.Host)+len(o.Reason))
	}
	return m, size
}
