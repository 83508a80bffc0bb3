package httpcache

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"mirrornet/pkg/collapse"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/fanout"
	"mirrornet/pkg/internal/ttlmap"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
	"mirrornet/pkg/tracing"
)

// MaxBody is the size of the largest body that can be stored.
const MaxBody = fanout.MaxBuffered

// Errors of [Cache.Get], in addition to those of [Backend.Do].
var (
	// ErrPass means that the caller must forward the request itself.
	ErrPass = errors.New("httpcache: the request must bypass the cache")
	// ErrNotCached means that an only-if-cached request missed.
	ErrNotCached = errors.New("httpcache: no stored response for only-if-cached")
	// ErrOverloaded means that a request missed while [Request.Overloaded] forbade a fetch.
	ErrOverloaded = errors.New("httpcache: miss during overload")
)

// Settings are the values that the owner of a [Cache] may replace after New.
type Settings struct {
	Store   store.Store
	Now     func() time.Time
	Logger  *slog.Logger
	Metrics Metrics
	// Timeout is the response header timeout for all stages together.
	Timeout time.Duration
	// BodyTimeout limits each read of a streamed body.
	BodyTimeout time.Duration
	// MaxObject, if positive, lowers [MaxBody].
	MaxObject int64
}

// Config configures a [Cache].
type Config struct {
	Settings func() Settings // called at each use
	Purges   *purge.Log      // may be nil
	// StaleAfter, if not zero, limits the wait for a fetch when a stale response could be served instead.
	StaleAfter time.Duration
	// Background runs a revalidation on another goroutine. It returns false if it declines to.
	Background func(func(context.Context)) bool
	// Adapt, if not nil, edits a source's response header before the cache evaluates it.
	Adapt func(*Request, *fetch.Answer, time.Time)
	// OwnHeaders are removed from every response, because the caller sets them itself.
	OwnHeaders []string
	// LimitsClients reports whether the origins rate-limit each client rather than this server. Nil means no.
	LimitsClients func() bool
	// OtherRelease is called when a response does not match [Request.Release].
	OtherRelease func(*Request)
	// IgnoreOnlyIfCached makes an only-if-cached miss fetch like any other miss.
	IgnoreOnlyIfCached bool
	// AlwaysCollapse collapses requests even if the last response for their key could not be shared.
	AlwaysCollapse bool

	// The remaining fields apply to streamed bodies. They are unused if every body is [Buffered].

	Budget  *fanout.Budget
	Resumer *fetch.Client       // continues an interrupted download
	Report  func(fetch.Attempt) // is called for each interrupted download
}

// Cache is a shared HTTP cache. It is safe for concurrent use.
type Cache struct {
	Config
	storage      storage
	loader       loader
	flights      collapse.Group[string, *Response]
	unshared     ttlmap.Map[unshared]
	unconfirmed  ttlmap.Map[unconfirmed]
	fetching     sync.Map // keys for which a request holds a turn
	revalidating sync.Map // keys with a background revalidation in progress
}

// New returns a Cache.
func New(config Config) *Cache {
	if config.LimitsClients == nil {
		config.LimitsClients = func() bool { return false }
	}
	c := &Cache{Config: config}
	c.storage = storage{Config: &c.Config, invalidations: newVersions(maxInvalidations), writes: newVersions(maxWrites)}
	c.loader.Config = &c.Config
	return c
}

// SetKey sets the request's cache key, within [Request.Dataset]. If the key is invalidated or purged after this call,
// so is the response.
func (c *Cache) SetKey(p *Request, key string) {
	p.Key, p.purges = KeyIn(p.Dataset, key), c.Purges
	if p.Since == nil {
		p.Since = c.Purges.Position()
	}
	p.version, p.invalidated = c.storage.invalidations.last(p.Key)
}

// Get returns a stored response, or fetches and stores one. Unless it fails, the caller closes the Result.
func (c *Cache) Get(ctx context.Context, p *Request) (Result, error) {
	s := c.storage.lookUp(ctx, p)
	if s.fresh() {
		c.storage.renewStamp(ctx, p, s)
		return Result{Response: s.hit("")}, nil
	}
	p.span = tracing.FromContext(ctx)
	p.Backend.Prepare()
	if f := c.staleHit(p, s); f != nil {
		return Result{Response: f}, nil
	}
	if f := p.fromParts(s); f != nil {
		return Result{Response: f}, nil
	}
	if !c.IgnoreOnlyIfCached && p.OnlyIfCached(c.Settings().Now()) {
		return Result{}, ErrNotCached
	}
	if p.Method == http.MethodHead || p.needsPartial(s) {
		p.fallback = s
		return Result{}, ErrPass // the response will be incomplete, so other requests cannot share it
	}
	if p.FromMirror && s.staleIfError() {
		return c.revalidateBriefly(ctx, p, s)
	}
	return c.miss(ctx, p, s)
}

// staleHit returns the stale response if it may be served without waiting for a source, or else nil.
func (c *Cache) staleHit(p *Request, s lookup) *Response {
	switch {
	case !s.found():
		return nil
	case s.reuse.Verdict == rfc9111.StaleWhileRevalidate:
		c.revalidateInBackground(p, s)
		return s.hit("stale-while-revalidate")
	case !s.reuse.StaleIfError:
		return nil
	case p.OriginsDown && !p.Strict: // a strict cache is only disconnected after a failed attempt (§4.2.4)
		c.revalidateInBackground(p, s)
		return s.hit("no origin answers")
	case p.OriginsSlow && !p.Strict:
		c.revalidateInBackground(p, s)
		return s.hit("origin is slow")
	case p.Overloaded && !p.Strict:
		return s.hit("overloaded")
	case p.FromMirror && c.isRevalidating(p.Key):
		return s.hit("origin is slow")
	}
	if negative, ok := c.awaitsConfirmation(p, c.Settings().Now()); ok {
		return s.hit(negative.detail())
	}
	return nil
}

// miss fetches the response and falls back to the store if that fails.
func (c *Cache) miss(ctx context.Context, p *Request, s lookup) (Result, error) {
	turn, err := c.awaitTurn(ctx, p)
	if err != nil {
		p.fallback = s
		if stale := p.Fallback(); stale != nil {
			return Result{Response: stale}, nil
		}
		return Result{}, err
	}

	staleAfter := cmp.Or(p.StaleAfter, c.StaleAfter)
	if p.OriginsSlow && s.staleIfError() {
		c.revalidateInBackground(p, s) // keeps the flight alive after this client has left it
		staleAfter = BriefWait
	}

	limited := staleAfter > 0 && s.staleIfError()
	if limited {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, staleAfter)
		defer cancel()
	}

	res, err := c.fetch(ctx, p, s)
	turn.finish(res, err)

	switch {
	case res.Reader != nil && p.NeedsFullBody:
		return res.buffer(ctx)
	case err == nil, errors.Is(err, ErrPass):
	case limited:
		return Result{Response: p.staleAfterError(s, nil, err)}, nil
	case s.response == nil && ctx.Err() == nil:
		// A memcached read that times out looks like a miss. Read again before the client gets an error.
		if s = c.storage.lookUp(ctx, p); s.fresh() {
			return Result{Response: s.hit("")}, nil
		}
		if s.staleIfError() {
			return Result{Response: p.staleResponse(s, nil, "no origin answers")}, nil
		}
	}
	return res, err
}

// revalidateBriefly is like miss, but serves the stale response after [BriefWait]. That includes the wait for a turn.
func (c *Cache) revalidateBriefly(ctx context.Context, p *Request, s lookup) (Result, error) {
	brief, cancel := context.WithTimeout(ctx, BriefWait)
	defer cancel()

	// The revalidation joins the flight, and keeps it alive after this client has left.
	takeOver := time.AfterFunc(BriefWait/2, func() { c.revalidateInBackground(p, s) })
	defer takeOver.Stop()

	var res Result
	turn, err := c.awaitTurn(brief, p)
	if err == nil {
		res, err = c.fetch(brief, p, s)
		turn.finish(res, err)
	}

	switch {
	case res.Reader != nil && p.NeedsFullBody:
		return res.buffer(ctx)
	case err == nil, errors.Is(err, ErrPass), ctx.Err() != nil:
		return res, err
	}

	s = p.afterPurges(s, c.Settings().Now)
	switch {
	case !s.staleIfError():
		return c.miss(ctx, p, s)
	case brief.Err() != nil:
		return Result{Response: p.staleResponse(s, nil, "origin is slow")}, nil
	}
	return Result{Response: p.staleAfterError(s, nil, err)}, nil
}

// Invalidate deletes the responses stored under key (RFC 9111 §4.4).
func (c *Cache) Invalidate(ctx context.Context, key string) {
	cfg := c.Settings()
	c.storage.invalidations.add(key, cfg.Now()) // first, so that a running fetch cannot store its response afterwards
	cfg.Store.Delete(ctx, key)
}

// maxObject returns the size of the largest body that is stored.
func (c *Config) maxObject() int64 {
	if limit := c.Settings().MaxObject; limit > 0 {
		return min(limit, MaxBody)
	}
	return MaxBody
}

// timeout returns the response header timeout of p, for all stages together.
func (c *Config) timeout(p *Request) time.Duration { return cmp.Or(p.Patience, c.Settings().Timeout) }

// fits reports whether body is short enough to store.
func (c *Config) fits(body store.Body) bool { return int64(body.Len()) <= c.maxObject() }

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
