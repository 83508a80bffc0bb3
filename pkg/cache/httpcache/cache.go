package httpcache

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/singleflight"
	"mirrornet/pkg/util/ttlmap"
)

// MaxBody is the size of the largest body that can be held in memory.
const MaxBody = fanout.MaxBuffered

var (
	// ErrPass means that the caller must forward the request itself.
	ErrPass = errors.New("httpcache: the request must bypass the cache")
	// ErrTruncated means that a body broke off before any client had got a part of it.
	ErrTruncated = errors.New("httpcache: the body broke off")
	// ErrCorrupt is ErrTruncated for gzip that cannot be unpacked. The source may do better without Accept-Encoding.
	ErrCorrupt = fmt.Errorf("%w: the source's gzip is corrupt", ErrTruncated)
	// ErrIncomplete is the refusal of [Settings.RefuseIncomplete].
	ErrIncomplete = errors.New("httpcache: the site has failed, and only parts of the file are stored")
)

// Settings are the values of a [Cache] that a reload may change.
type Settings struct {
	// Timeout is the response header timeout for all sources together.
	Timeout time.Duration
	// BodyTimeout is how long a body may be stalled; see stall.go.
	BodyTimeout time.Duration
	// MaxObject, if positive, limits the bodies that are stored.
	MaxObject int64
	// RefuseIncomplete makes a request without a range fail in an outage, unless all parts of the file are stored.
	RefuseIncomplete bool
}

// Config configures a [Cache].
type Config struct {
	Store   store.Store
	Now     func() time.Time
	Logger  *slog.Logger
	Metrics Metrics

	Settings func() Settings // called at each use
	Purges   *purge.Log      // may be nil
	// RequestOf returns what purges match of the request with a key: its Method, Target and InBatch. The key is without
	// its dataset and its further lines. If RequestOf is nil, purged responses are neither erased nor kept from copies.
	RequestOf func(key string) Request
	// OriginsOf, if not nil, returns the present [Request.Origins] of a dataset.
	OriginsOf func(dataset string) *Origins
	// IsOffline, if not nil, reports whether an origin is a mirror that serves only what it has stored.
	IsOffline func(origin fetch.Source) bool
	// Background runs a background revalidation on another goroutine. It returns false if it declines to.
	Background func(func(context.Context)) bool
	// Adapt, if not nil, edits a source's response header before the cache evaluates it.
	Adapt func(*Request, *fetch.Answer, time.Time)
	// OwnHeaders are removed from every response, because the caller sets them itself.
	OwnHeaders []string
	// LimitsClients reports whether the origins rate-limit each client rather than this server. Nil means no.
	LimitsClients func() bool
	// AlwaysCollapse collapses requests even if the last response for their key could not be shared.
	AlwaysCollapse bool

	// The remaining fields apply to streamed bodies. They are unused if every body is [Buffered].

	Budget  *budget.Budget
	Disk    *disk.Store     // the tier of Store that takes long bodies; may be nil
	Resumer *fetch.Client   // continues an interrupted download; may be nil
	Report  func(fetch.Try) // is called for each interrupted download; may be nil
	// IsDown, if not nil, reports whether health checks find a source down. Its stalled downloads are then cut.
	IsDown func(fetch.Source) bool
	// IsFull, if not nil, reports whether a further request to a download site would have to wait for a connection.
	IsFull func(fetch.Source) bool
}

// Cache is a shared HTTP cache. It is safe for concurrent use.
type Cache struct {
	Config
	storage     storage
	loader      loader
	flights     singleflight.Group[flightKey, *Response]
	pausedKeys  ttlmap.Set        // keys that are not collapsed, because their last response could not be shared
	tooLongKeys ttlmap.Set        // keys whose last body was too long for memory
	lengths     ttlmap.Map[int64] // of the last long body of a key, if its source did not state it

	withdrawals ttlmap.Map[time.Time] // see withdrawals.go
	renewedCORS ttlmap.Set            // see site_cors.go

	downloads     sync.Map // the *Response that is being written to a body file, by a flightKey without a route
	revalidations sync.Map // the latest running *revalidation of each key

	erased erasure

	stalls        stalls
	partDownloads fileparts.Downloads
	savedParts    ttlmap.Map[*atomic.Int64] // one entry: the bytes that all huge files have recently stored
	withoutParts  ttlmap.Set                // keys whose ranges are passed on
}

// New returns a Cache.
func New(config Config) *Cache {
	if config.LimitsClients == nil {
		config.LimitsClients = func() bool { return false }
	}
	if config.Report == nil {
		config.Report = func(fetch.Try) {}
	}

	c := &Cache{Config: config}
	c.storage = storage{Config: &c.Config, invalidations: newCounters(maxInvalidations), writes: newCounters(maxWrites)}
	c.loader.Config = &c.Config
	return c
}

// SetKey sets the request's cache key, within [Request.Dataset]. If the key is invalidated or purged after this call,
// so is the response.
func (c *Cache) SetKey(req *Request, key string) {
	req.Key, req.purges = KeyIn(req.Dataset, key), c.Purges
	req.withdrawals = &c.withdrawals
	if req.Since == nil {
		req.Since = c.Purges.Position()
	}
	req.invalidations, req.invalidated = c.storage.invalidations.last(req.Key)
}

// LookUp reads the response that a request selects, and evaluates its freshness.
func (c *Cache) LookUp(ctx context.Context, req *Request) Lookup {
	lookup := c.storage.lookUp(ctx, req)
	if lookup.Fresh() {
		c.storage.updateStamp(ctx, req, lookup)
	}
	return lookup
}

// Hit returns the stored response if it may be served and nothing else is to be done. A stale response is a hit only
// while it is being revalidated.
func (c *Cache) Hit(req *Request, lookup Lookup) (_ Response, ok bool) {
	switch {
	case lookup.Fresh():
		return *lookup.Hit(""), true
	case lookup.Freshness() == Revalidatable && !c.latestRevalidation(req.Key).isDue():
		return *lookup.Hit(WhileRevalidating), true
	}
	return Response{}, false
}

// LookUpAgain returns a stored response for a request that has missed and then failed, or nil. A read of the store that
// times out looks like a miss.
func (c *Cache) LookUpAgain(ctx context.Context, req *Request, missed Lookup) *Response {
	if missed.response != nil || ctx.Err() != nil {
		return nil
	}

	switch lookup := c.storage.lookUp(ctx, req); {
	case lookup.Fresh():
		return lookup.Hit("")
	case lookup.StaleIfError():
		return req.Stale(lookup, noOriginAnswers)
	}
	return nil
}

// MustPass reports whether a request that has missed must be forwarded by the caller. That is so for a HEAD, for a
// request that needs a 206 or is better served in parts, and for a body that is too long for the caller to wait for.
//
// MustPass also records in req a stored partial response that the forwarded request can add to; see [Request.HasParts].
func (c *Cache) MustPass(ctx context.Context, req *Request, lookup Lookup) bool {
	if req.Method == http.MethodHead || req.needsPartial(lookup) || c.prefersParts(ctx, req, lookup) {
		return true
	}
	return req.NeedsFullBody && !lookup.Found() && c.tooLongKeys.Has(req.collapseKey(), c.Now())
}

// revalidation is a background revalidation: a fetch that no client waits for.
type revalidation struct {
	began    time.Time
	patience time.Duration // after which it may be lost
}

// isDue reports whether another revalidation may start. r may be nil.
func (r *revalidation) isDue() bool { return r == nil || time.Since(r.began) >= r.patience }

// latestRevalidation returns nil unless a background revalidation of the key is running.
func (c *Cache) latestRevalidation(key string) *revalidation {
	latest, _ := c.revalidations.Load(key)
	r, _ := latest.(*revalidation)
	return r
}

// Revalidate runs revalidate in the background, unless a background revalidation of the key is running. If that one may
// be lost, another joins its flight as a client's retry does.
func (c *Cache) Revalidate(key string, revalidate func(context.Context)) {
	next := &revalidation{began: time.Now(), patience: singleflight.Overdue}

	if latest, running := c.revalidations.LoadOrStore(key, next); running {
		last := latest.(*revalidation)
		next.patience = 2 * last.patience

		if !last.isDue() || !c.revalidations.CompareAndSwap(key, last, next) {
			return
		}
	}

	started := c.Background(func(ctx context.Context) {
		defer c.revalidations.CompareAndDelete(key, next)
		revalidate(ctx)
	})
	if !started {
		c.revalidations.CompareAndDelete(key, next)
	}
}

// Revalidating reports whether a background revalidation of the key is running.
func (c *Cache) Revalidating(key string) bool { return c.latestRevalidation(key) != nil }

// Invalidate deletes the responses stored under key (RFC 9111 §4.4).
func (c *Cache) Invalidate(ctx context.Context, key string) {
	c.storage.invalidations.add(key, c.Now()) // first, so that a running fetch cannot store its response afterwards
	c.storage.delete(ctx, key)
}

// fits reports whether body is short enough to store.
func (c *Config) fits(body store.Body) bool {
	if body.Source() != nil {
		return int64(body.Len()) <= c.maxObject()
	}
	return int64(body.Len()) <= c.maxInMemory()
}

// ClientLimited reports whether status is a rate limit response that applies to one client only.
func (c *Config) ClientLimited(status int) bool {
	return status == http.StatusTooManyRequests && c.LimitsClients()
}

// dropOwnHeaders removes OwnHeaders from h and returns h.
func (c *Config) dropOwnHeaders(h http.Header) http.Header {
	for _, name := range c.OwnHeaders {
		h.Del(name)
	}
	return h
}
