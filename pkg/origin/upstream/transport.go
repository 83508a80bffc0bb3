package upstream

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/redact"
)

const (
	maxPost = 4 << 20 // the largest POST body that becomes part of a cache key
	// staleAfter limits the wait for the API when a stale response is available. The fetch continues.
	staleAfter = 3 * time.Second
)

// Config configures a [Transport].
type Config struct {
	Base  http.RoundTripper // defaults to http.DefaultTransport
	Tiers tiered.Tiers      // defaults to a memory tier
	// Catalogue supplies lifetimes and keys, and is required. Plain RFC 9111 applies to the paths that it lacks.
	Catalogue *apispec.Index
	// Prefix is prepended to each request's path.
	Prefix string
	// Timeout limits a request, with its wait in the queue and its retries. The default is [DefaultTimeout].
	Timeout time.Duration
	// MaxWait is how long a request may wait in the queue. The default is [DefaultMaxWait].
	MaxWait time.Duration
	// PerSecond limits the requests to the API. The default is 15, unless the API shows that it allows more, or
	// shows no limits.
	PerSecond int
	// MaxConcurrent limits the requests that the API is working on. The default is [DefaultMaxConcurrent].
	MaxConcurrent int
	// NoCombine sends each GET by itself. By default, GETs that wait in the queue may be sent as one POST.
	NoCombine bool

	// Mirror names the server, and ties the entries to its release.
	Mirror MirrorConfig

	Now    func() time.Time // defaults to time.Now
	Logger *slog.Logger     // may be nil
}

// Transport is an http.RoundTripper that mirrors one Ensembl REST server. Its entries belong to a release and never
// expire while the server is down, and batches are stored by element. No request of a client invalidates an entry,
// because the server has no data that it could change. It is safe for concurrent use.
type Transport struct {
	cache  *httpcache.Cache
	prefix string
	index  *apispec.Index
	keys   *cachekey.Keys
	now    func() time.Time
	logger *slog.Logger
	sender *sender
	mirror *mirror
}

// inBackground is the key that marks the context of a renewal for which no client waits. It crosses the cache, and
// decides only the turn in the queue.
type inBackground struct{}

// New makes a Transport. The caller closes it.
func New(c Config) *Transport {
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Tiers == (tiered.Tiers{}) {
		c.Tiers.Memory = memory.New(memory.Config{})
	}

	t := &Transport{prefix: strings.TrimSuffix(c.Prefix, "/"), index: c.Catalogue, keys: cachekey.New(c.Catalogue),
		now: c.Now, logger: c.Logger, sender: newSender(c)}
	m := &mirror{follower: newFollower(c.Mirror, t)}
	t.mirror = m

	if m.Patient {
		t.sender.monitor.Patience = t.sender.timeout
	}
	if m.Inherited {
		m.staleBefore = t.now()
	}

	entries := tiered.New(c.Tiers)
	if m.Pinned == "" {
		m.unconfirmed.Store = entries
		entries = &m.unconfirmed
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
		Background:     m.startRenewal,
	})
	m.batches = gather.Engine{Cache: t.cache, Budget: new(budget.Budget)}
	return t
}

func (m *mirror) startRenewal(renew func(context.Context)) bool {
	// The renewal would fail. The checks notice the end of an outage without it.
	if m.sendsNothing() {
		return false
	}

	go renew(context.WithValue(context.Background(), inBackground{}, true))
	return true
}

// Close ends the checks of the API, and all requests to it.
func (t *Transport) Close() {
	t.sender.stop()
	t.mirror.close()
}

// RoundTrip serves a request from the cache or the API. If the queue is full, or the API fails or refuses requests, it
// returns a stale response. Without one it returns 503 with Retry-After, or 429 for a full queue.
func (t *Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	c, err := t.newCall(r)
	if err != nil {
		return nil, err
	}
	if c.callback != "" && !apispec.ValidCallback(c.callback) {
		return errorResponse(r, http.StatusBadRequest, apispec.BadCallback, 0), nil
	}
	return t.mirror.serve(r, c)
}

// serve answers r as a whole, from the cache or the API.
func (t *Transport) serve(r *http.Request, c *call) (*http.Response, error) {
	if c.Key == "" {
		return t.pass(r, c, c)
	}

	res, err := c.getRange(r.Context())
	if errors.Is(err, httpcache.ErrPass) {
		return t.pass(r, c, c.forRange())
	}
	if err != nil {
		return nil, err
	}

	if errors.Is(res.Err, errOtherRelease) && c.outdated() {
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
	resolved, _, ok := t.index.Resolve(r.Method, r.URL.EscapedPath(), r.URL.RawQuery, r.Header)
	if !ok {
		return ""
	}
	return resolved.Endpoint.ID
}

// pass sends uncached to the API, in answer to the client's call c.
func (t *Transport) pass(r *http.Request, c, uncached *call) (*http.Response, error) {
	if err := c.beforeFetch(r.Context()); err != nil {
		return nil, err
	}

	ctx, arrived, cancel := t.sender.limit(r.Context(), c.timeLeft())
	o, err := t.sender.send(ctx, uncached, uncached.request, &fetching{})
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
