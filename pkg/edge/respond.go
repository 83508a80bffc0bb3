package edge

import (
	"context"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/edge/filesite"
	"mirrornet/pkg/edge/usage"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/spill"
	"mirrornet/pkg/util/redact"
)

// responder writes responses to clients.
type responder struct {
	node          string
	region        region.Name
	mode          Mode
	limitsClients func() bool
	logger        *slog.Logger
	now           func() time.Time

	aliases  *aliases
	bodies   *budget.Budget
	cache    *httpcache.Cache
	slow     *slowClients
	clients  filesite.Clients
	fixed    fixedHeaders
	stopping context.Context // cancelled to end event streams
	stop     context.CancelFunc
}

// extraHeaders holds empty maps for setCacheHeaders.
var extraHeaders = sync.Pool{New: func() any { return http.Header{} }}

// write sends a response from the cache.
func (rs *responder) write(w http.ResponseWriter, r *http.Request, ex *exchange, p *plan, res httpcache.Result) {
	resp := res.Response
	if rs.showPage(w, r, ex, resp.Entry.Status) {
		return
	}

	ex.noteFile(r, resp.Entry.Status, resp.Entry.Header)
	if err := rs.checkVersion(r, ex, resp.Entry.Status, resp.Entry.Header); err != nil {
		rs.fail(w, r, err)
		return
	}
	if err := checkIndex(ex, p, resp); err != nil {
		rs.fail(w, r, err)
		return
	}

	now := rs.now()
	extra := extraHeaders.Get().(http.Header)
	defer extraHeaders.Put(extra)
	defer clear(extra)
	rs.setCacheHeaders(extra, w, r, ex, res, now)
	if resp.Stream != nil {
		rs.stream(w, r, ex, res, extra)
		return
	}
	if resp.Entry.Body.Source() != nil {
		rs.sendFile(w, r, ex, p, res, extra)
		return
	}

	length := int64(resp.Entry.Body.Len())
	direct := length <= spill.ShortBody || r.Method == http.MethodHead
	if !direct && length <= mediumBody && rs.slow.tryDirect(2*length) { // the body and its converted form
		defer rs.slow.endDirect(2 * length)
		direct = true
	}
	if direct {
		rs.writeBody(w, r, ex, p, resp, extra, now)
		return
	}

	uncounted := func() {}
	if !resp.Hit { // the store does not count this memory
		rs.bodies.Add(length)
		uncounted = sync.OnceFunc(func() { rs.bodies.Release(length) })
		defer uncounted()
	}

	patience, converted := rs.slow.convert(r, resp.Entry.Body, p.callback != "")
	defer converted()

	sender := rs.slow.writer(w, ex, patience)
	sender.Blocked = func() bool { // the disk is full, and others must not wait for this client
		converted()
		uncounted()
		return false
	}
	rs.writeBody(sender, r, ex, p, resp, extra, now)
}

// writeBody sends a response whose body is in memory, and records an alias for a repeated hit.
func (rs *responder) writeBody(w http.ResponseWriter, r *http.Request, ex *exchange, p *plan, resp *httpcache.Response,
	extra http.Header, now time.Time) {
	header, length := w.Header(), int64(resp.Entry.Body.Len())

	var record *recorder
	key := rs.aliases.considerRecording(r, ex, p, resp)
	if key != nil && rs.bodies.Reserve(length, length) {
		defer rs.bodies.Release(length)
		record = &recorder{ResponseWriter: w, http2: r.ProtoMajor == 2}
		w = record
	}

	src := respond.Source{Status: resp.Entry.Status, Header: ex.withPrefix(resp.Entry.Header), Body: resp.Entry.Body}
	status, _, err := respond.Write(w, r, src, extra, respond.Options{Callback: p.callback, Now: now})
	switch {
	case err != nil && status == 0: // the stored body cannot be decoded; nothing was written
		ex.dataset.cache.Store.Delete(r.Context(), resp.Entry.Key)
		rs.logger.Warn("a stored response is damaged", "endpoint", ex.outcome.Endpoint, "error", redact.Cause(err))
		rs.fail(w, r, &failure{status: http.StatusServiceUnavailable,
			message: "the cached response was damaged and has been deleted; try again", retryAfter: 1})
	case err != nil && r.Context().Err() == nil:
		rs.logger.Debug("cannot write the response", "endpoint", ex.outcome.Endpoint, "error", redact.Cause(err))
	case err == nil && record != nil:
		rs.aliases.addHit(record, ex, p, resp, key, now)
	case err == nil && len(resp.Trailer) > 0 && status == resp.Entry.Status && p.callback == "":
		passTrailers(w, r, trailerFor(header, resp))
	}
}

// setCacheHeaders fills extra with the headers that this node adds to a cached response or overrides in it.
func (rs *responder) setCacheHeaders(extra http.Header, w http.ResponseWriter, r *http.Request, ex *exchange,
	res httpcache.Result, now time.Time) {
	resp, collapsed := res.Response, res.Collapsed
	cs := rfc9111.CacheStatus{Cache: rs.node, Hit: resp.Hit, Fwd: resp.Fwd, FwdStatus: resp.FwdStatus,
		Stored: resp.Stored, Collapsed: collapsed, Detail: resp.Detail}
	if resp.Hit || resp.Stored || resp.FromStore {
		cs.TTL, cs.HasTTL = int64(resp.Reuse.TTL/time.Second), true
	}

	one := make([]string, 0, 4) // one allocation backs all single-value headers
	set := func(name, value string) {
		one = append(one, value)
		extra[name] = one[len(one)-1 : len(one) : len(one)]
	}
	rs.setSourceCORS(extra, w, ex, resp.Entry.Header)
	rs.setRegionHeaders(extra, r, ex)
	extra["Via"] = rs.via(r)
	set("Cache-Status", cs.String())
	if resp.Purged() { // caches downstream must see it as stale too
		set("Age", strconv.FormatInt(int64(resp.Reuse.Age/time.Second), 10))
		reportPurges(w, ex, string(httpcache.StampOf(resp.Entry)))
	} else if resp.FromStore {
		set("Age", strconv.FormatInt(int64(rfc9111.CurrentAge(httpcache.ForRules(resp.Entry), now)/time.Second), 10))
	}
	o := &ex.outcome
	o.Cache = resp.Fwd
	o.Tier = string(resp.Tier)
	o.Source = resp.Source

	ex.result = usage.Miss
	if resp.Hit {
		o.Cache, ex.result = "hit", usage.Hit
	}
	set("Server-Timing", serverTiming(ex, o.Cache, resp))
	for name, earlier := range resp.EarlierHops {
		extra[name] = append(slices.Clip(earlier), extra[name]...)
	}

	if len(w.Header()["Set-Cookie"]) > 0 { // the routing cookie makes the response private
		extra.Set("Cache-Control", "private, no-store")
	}
	if !collapsed { // otherwise the limits and the cookies are another client's
		maps.Copy(extra, resp.RateLimits)
		ex.addCookies(w.Header(), r, resp.Cookies)
	}

	own := ex.withPrefix(resp.Entry.Header)
	if link := own["Link"]; len(link) > 0 && len(extra["Link"]) > 0 {
		extra["Link"] = append(slices.Clone(link), extra["Link"]...)
	}
}

// showPage replaces the API's 404 with the exchange's page, if it has one. It reports whether it did.
func (rs *responder) showPage(w http.ResponseWriter, r *http.Request, ex *exchange, status int) bool {
	if ex.page == nil || status != http.StatusNotFound {
		return false
	}
	ex.page(w, r)
	return true
}

// fixedHeaders are header values that all responses share. Appending to one copies it.
type fixedHeaders struct{ any, expose, region, via, private, varyRedirect, text []string }

func newFixedHeaders(node string, own region.Name, limitsClients bool) fixedHeaders {
	return fixedHeaders{any: []string{"*"}, expose: []string{exposedHeaders(limitsClients)},
		region: []string{string(own)}, via: []string{"1.1 " + node},
		private: []string{"private, no-store"}, text: []string{"text/plain; charset=utf-8"},
		varyRedirect: []string{"Accept, Cookie, Sec-Fetch-Mode, X-Requested-With, X-Forwarded-For"}}
}

func (rs *responder) via(r *http.Request) []string {
	if r.ProtoMajor == 1 && r.ProtoMinor == 1 {
		return rs.fixed.via
	}
	return []string{via(r, rs.node)}
}

// setMirrorHeaders sets the headers of a response that this node has written itself.
func (rs *responder) setMirrorHeaders(h http.Header, r *http.Request, ex *exchange) {
	rs.allowWebsites(h, ex)
	rs.setRegionHeaders(h, r, ex)
}

// setRegionHeaders sets Mirror-Dataset, Mirror-Region, Mirror-Nearest and the link to the nearest region. Another edge
// also learns of a file's withdrawal.
func (rs *responder) setRegionHeaders(h http.Header, r *http.Request, ex *exchange) {
	ex.dataset.nameIn(h)
	if ex.hops > 0 {
		ex.plan.ReportWithdrawal(h)
	}

	d := &ex.decision
	h[header.Region] = rs.fixed.region
	if d.Region != "" && d.Region != rs.region {
		h[header.Region] = []string{string(d.Region)}
	}
	switch d.Nearest {
	case "":
		return
	case rs.region:
		h[header.Nearest] = rs.fixed.region
	case d.Region:
		h[header.Nearest] = h[header.Region]
	default:
		h[header.Nearest] = []string{string(d.Nearest)}
	}
	if near, ok := ex.snapshot.Map.Region(d.Nearest); ok && d.Nearest != d.Region {
		location := near.URLFor(ex.scheme) + ex.regionalPrefix() + rootedPath(r)
		if ex.query != "" {
			location += "?" + linkSafe.Replace(ex.query)
		}
		h.Add("Link", "<"+location+`>; rel="alternate"`)
	}
}

// linkSafe escapes the characters that would end a Link target (RFC 8288 §3).
var linkSafe = strings.NewReplacer("<", "%3C", ">", "%3E", `"`, "%22", " ", "%20")

// appendMilliseconds appends d with two decimals.
func appendMilliseconds(b []byte, d time.Duration) []byte {
	hundredths := int64(max(0, d)+5*time.Microsecond) / int64(10*time.Microsecond)

	b = strconv.AppendInt(b, hundredths/100, 10)
	return append(b, '.', byte('0'+hundredths/10%10), byte('0'+hundredths%10))
}

// serverTiming formats Server-Timing. For a hit it names the store tier as a metric without a duration.
// resp may be nil.
func serverTiming(ex *exchange, cache string, resp *httpcache.Response) string {
	var buf [80]byte
	b := append(buf[:0], "route;dur="...)
	b = appendMilliseconds(b, ex.located)
	b = append(append(append(b, `, cache;desc="`...), cache...), `";dur=`...)
	b = appendMilliseconds(b, ex.fetched)
	if resp != nil && resp.Hit && resp.Tier != "" {
		b = append(append(b, ", "...), resp.Tier...)
	}
	return string(b)
}
