package upstream

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/redact"
)

const (
	maxPost = 4 << 20 // the largest POST body that becomes part of a cache key
	// staleAfter limits the wait for the API when a stale response is available. The fetch continues.
	staleAfter = 3 * time.Second
)

// FetchTime is the default of [Config.Timeout] without [Config.Mirror].
const FetchTime = 50 * time.Second

// Config configures a [Transport].
type Config struct {
	Base  http.RoundTripper // defaults to http.DefaultTransport
	Tiers tiered.Tiers      // defaults to a memory tier
	// Catalogue supplies lifetimes and keys. If it is nil, plain RFC 9111 applies.
	Catalogue *apispec.Index
	// Prefix is prepended to each request's path.
	Prefix string
	// Timeout limits a request, with its wait in the queue and its retries. The default is [FetchTime], or
	// [DefaultTimeout] for a mirror.
	Timeout time.Duration
	// MaxWait is how long a request may wait in the queue. The default is 2 s, or [DefaultMaxWait] for a mirror.
	MaxWait time.Duration
	// PerSecond limits the requests to the API. The default is 15, unless the API shows that it allows more, or
	// shows no limits.
	PerSecond int
	// MaxConcurrent limits the requests that the API is working on. The default is no limit, or
	// [DefaultMaxConcurrent] for a mirror.
	MaxConcurrent int
	// NoCombine sends each GET by itself. By default, a mirror may send GETs that wait in the queue as one POST.
	NoCombine bool

	// Mirror, if not nil, ties the entries to the API's release. It needs a Catalogue.
	Mirror *MirrorConfig

	Now    func() time.Time // defaults to time.Now
	Logger *slog.Logger     // may be nil
}

// Transport is an http.RoundTripper that caches. It is safe for concurrent use.
type Transport struct {
	cache   *httpcache.Cache
	prefix  string
	index   *apispec.Index
	keys    *cachekey.Keys
	now     func() time.Time
	logger  *slog.Logger
	sender  *sender
	changes atomic.Uint64 // counts unsafe requests; part of each non-catalogue key (RFC 9111 §4.4)

	// front is servePlain, or the mirror that wraps serve.
	front  func(*http.Request, *call) (*http.Response, error)
	mirror *mirror // nil without Config.Mirror; only the exported methods use it
}

// inBackground is the key that marks the context of a renewal for which no client waits. It crosses the cache, and
// decides only the turn in the queue.
type inBackground struct{}

// New makes a Transport.
func New(c Config) *Transport {
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Tiers == (tiered.Tiers{}) {
		c.Tiers.Memory = memory.New(memory.Config{})
	}

	if c.Mirror != nil {
		return newMirror(c).transport
	}

	t := newTransport(c, anyAPI, tiered.New(c.Tiers))
	t.front = t.servePlain
	return t
}

// newTransport returns a Transport without its front. entries is the store of c.Tiers.
func newTransport(c Config, usual manners, entries store.Store) *Transport {
	t := &Transport{prefix: strings.TrimSuffix(c.Prefix, "/"), now: c.Now, logger: c.Logger, sender: newSender(c, usual)}

	if c.Catalogue != nil {
		t.index, t.keys = c.Catalogue, cachekey.New(c.Catalogue)
	}

	settings := httpcache.Settings{Timeout: t.sender.timeout, BodyTimeout: t.sender.timeout}
	t.cache = httpcache.New(httpcache.Config{
		Store:          entries,
		Now:            t.now,
		Logger:         t.logger,
		Metrics:        httpcache.NoMetrics{},
		Settings:       func() httpcache.Settings { return settings },
		Disk:           c.Tiers.Disk,
		IsDown:         func(fetch.Source) bool { return t.sender.monitor.Unreachable() },
		AlwaysCollapse: true, // each request counts against the API's rate limit
		Background:     startRenewal,
	})
	return t
}

func startRenewal(renew func(context.Context)) bool {
	go renew(context.WithValue(context.Background(), inBackground{}, true))
	return true
}

// Close ends the checks of the API, and all requests to it.
func (t *Transport) Close() {
	t.sender.stop()
	if t.mirror != nil {
		t.mirror.close()
	}
}

// RoundTrip serves a request from the cache or the API. If the queue is full, or the API fails or refuses requests, it
// returns a stale response. Without one it returns 503 with Retry-After, but a mirror's full queue gives 429.
func (t *Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	c, err := t.newCall(r)
	if err != nil {
		return nil, err
	}
	if c.callback != "" && !apispec.ValidCallback(c.callback) {
		return errorResponse(r, http.StatusBadRequest, apispec.BadCallback, 0), nil
	}
	return t.front(r, c)
}

func (t *Transport) servePlain(r *http.Request, c *call) (*http.Response, error) {
	if c.name != "" {
		t.cache.SetKey(&c.Request, c.name)
	}

	resp, err := t.serve(r, c)
	if err != nil {
		return failed(r, err)
	}

	if c.Key == "" && rfc9111.Invalidates(r.Method, resp.StatusCode) {
		t.changes.Add(1)
	}
	return resp, nil
}

// serve makes one attempt to answer r.
func (t *Transport) serve(r *http.Request, c *call) (*http.Response, error) {
	if c.Key == "" {
		return t.pass(r, c)
	}

	res, err := c.getRange(r.Context())
	if errors.Is(err, httpcache.ErrPass) {
		return t.pass(r, c.forRange())
	}
	if err != nil {
		return nil, err
	}

	if errors.Is(res.Err, errOtherRelease) && c.guard.outdated() {
		return nil, res.Err
	}
	if res.Err != nil && t.sender.monitor.State() == apispec.UpstreamUp { // otherwise the monitor has said why
		t.logger.Warn("upstream failed; serving a stale response",
			"endpoint", t.endpointOf(r), "error", redact.Cause(res.Err))
	}
	return t.reply(r, c, res), nil
}

// endpointOf names a request in the log. It returns "" if the catalogue lacks the endpoint.
func (t *Transport) endpointOf(r *http.Request) string {
	resolved, _, ok := t.sender.index.Resolve(r.Method, r.URL.EscapedPath(), r.URL.RawQuery, r.Header)
	if !ok {
		return ""
	}
	return resolved.Endpoint.ID
}

// pass forwards an uncacheable request.
func (t *Transport) pass(r *http.Request, c *call) (*http.Response, error) {
	if err := c.guard.beforeFetch(r.Context()); err != nil {
		return nil, err
	}

	ctx, arrived, cancel := t.sender.limit(r.Context(), c.timeLeft())
	o, err := t.sender.send(ctx, c, c.request, &fetching{})
	if err != nil {
		cancel()
		return nil, err
	}
	arrived()

	resp := o.resp
	resp.Body = &cancelOnClose{resp.Body, cancel}

	fetch.DropRateLimits(resp.Header)
	resp.Header.Add("Cache-Status", rfc9111.CacheStatus{Cache: "origin", Fwd: "bypass",
		FwdStatus: resp.StatusCode}.String())
	return resp, nil
}
