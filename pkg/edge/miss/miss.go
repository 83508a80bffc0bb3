package miss

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/trail"
	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/observe/tracing"
	"mirrornet/pkg/util/ttlmap"
)

// briefWait is how long a client waits for origins that may be slow, if a stale response would do.
const briefWait = 900 * time.Millisecond

// Errors of a [Fetcher], in addition to those of [fetch.Client.Do] and [httpcache.ErrPass].
var (
	ErrNotCached   = errors.New("miss: no stored response for only-if-cached")
	ErrOverloaded  = errors.New("miss: the region is overloaded")
	ErrOtherData   = errors.New("miss: only sources with other data responded")
	ErrSampleActed = errors.New("miss: a source with the sample may have carried out the request")
	ErrNotHeld     = errors.New("miss: only replicas that lack the data responded")
	ErrLostResults = errors.New("miss: a mirror has left out results that it gave before")

	ErrOriginsFailed = errors.New("miss: the origins have already failed the request")
)

// Config configures a [Fetcher].
type Config struct {
	Cache     *httpcache.Cache
	Network   *fetch.Client
	Topology  *topology.View
	Catalogue *leader.Keeper
	Purges    *purge.Network
	Metrics   *observe.Metrics
	// Patience returns the response header timeout for an origin that may take limit, or zero if limit is zero.
	Patience func(limit time.Duration, repeatable bool) time.Duration
}

// Fetcher serves the misses of one dataset. It is safe for concurrent use.
type Fetcher struct {
	Config
	batches     gather.Engine
	searches    searchSlots
	unconfirmed ttlmap.Map[denial]
	fetching    sync.Map // keys for which a request holds a turn
}

// New returns a Fetcher.
func New(c Config) *Fetcher {
	return &Fetcher{Config: c, batches: gather.Engine{Cache: c.Cache, Budget: c.Cache.Budget}, searches: newSearchSlots()}
}

// Request is a request that has missed, and what the edge knew when it arrived. Fetches that outlast it still read it.
type Request struct {
	*httpcache.Request
	Caller   Caller
	Batch    *Batch // nil unless the elements of a POST may be cached separately
	Arrived  time.Time
	Snapshot *topology.Snapshot
	View     *leader.View // its Current is nil without a catalogue

	Hops    int    // the number of edges that have forwarded the request
	Sender  string // the last of them, if it has signed the request
	LastHop bool   // the sender uses this node as its shield, or asks only for its own store

	StoreOnly bool           // the sender wants only what is stored; see stores.go
	Failures  fetch.Failures // that the sender has met; see failed_origins.go

	Safe       bool // the request changes nothing at its source
	Repeatable bool // see [fetch.Request.Repeatable]
	Resendable bool // it is repeatable, and its body can be read again

	// Block is nil unless an operator has blocked or slowed the client. It counts the request once, and may reject it.
	Block func() error
}

// Caller is the client that waits for a response. Only the request's own goroutine uses it.
type Caller interface {
	// ClaimMemory fails if the client has no memory for a further request that waits.
	ClaimMemory() error
	// AwaitTurn waits until the client may use a source. A request that needs none, according to allStored, does not
	// wait behind the client's other requests. allStored may be nil.
	AwaitTurn(ctx context.Context, allStored func(context.Context) bool) (fairqueue.Turn, error)
	// Processing tells the client that its response will take some time.
	Processing()
}

// miss is a Request on its way through the sources. It does not change.
type miss struct {
	*Fetcher
	Request
	class      string        // of the endpoint
	fromMirror bool          // an origin may wait for another server
	patience   time.Duration // how long such an origin may take, or zero
	span       *tracing.Span // the parent of background work; may be nil
	background bool          // it revalidates a stored response, and no client waits
}

func (f *Fetcher) newMiss(ctx context.Context, r Request) *miss {
	limit, forwards := f.Catalogue.View().Upstream()
	return &miss{Fetcher: f, Request: r, class: apispec.ClassOf(r.Target), span: tracing.FromContext(ctx),
		fromMirror: forwards && !r.Kind.IsStrict(), patience: f.Patience(limit, true)}
}

func (m *miss) now() time.Time { return m.Cache.Now() }

// timeout returns the response header timeout for all steps together.
func (m *miss) timeout() time.Duration { return cmp.Or(m.patience, m.Cache.Settings().Timeout) }

// overloaded reports whether only the store and the siblings may be used. A file can still be validated.
func (m *miss) overloaded() bool {
	_, hasBegun := m.Caller.(admitted)
	return m.Snapshot.Status[m.Snapshot.Self].Overloaded && !hasBegun && !m.NeedsSite() && !m.StoreOnly
}

// Get returns the response to a request with a key, for which nothing fresh is stored. Unless it fails, the caller
// closes the result.
//
// If the origins are down or slow, or the region is overloaded, a usable stale copy serves at once. A strict request
// tries its sources first, unless the region is overloaded.
func (f *Fetcher) Get(ctx context.Context, r Request, stored httpcache.Lookup) (httpcache.Result, error) {
	m := f.newMiss(ctx, r)
	if m.StoreOnly && m.LastHop {
		return m.fromStore(ctx, stored)
	}

	health := m.health()
	health.Revalidating = m.fromMirror && m.Cache.Revalidating(m.Key)

	plan := httpcache.Decide(stored.Freshness(), health)
	wouldWait := plan.Action == httpcache.WaitBriefly || plan.Action == httpcache.Fetch

	if denied, recent := m.recentDenial(); recent && wouldWait && stored.StaleIfError() {
		return httpcache.Result{Response: stored.Hit(notConfirmed(denied))}, nil
	}

	var res httpcache.Result
	var err error
	if plan.Action == httpcache.Fetch {
		res, err = m.get(ctx, stored)
	} else {
		res, err = m.follow(ctx, plan, stored)
	}

	if err == nil && res.Stream != nil && m.NeedsFullBody {
		return m.Cache.Buffer(ctx, m.Request.Request, res)
	}
	return res, err
}

// follow carries out a plan that may end with the stored response. A brief wait includes that for the client's turn.
func (m *miss) follow(ctx context.Context, plan httpcache.Plan, stored httpcache.Lookup) (res httpcache.Result,
	err error) {
	work := httpcache.Work{Revalidate: func() { m.revalidate(stored) }}
	work.Fetch = func(ctx context.Context) (err error) {
		res, err = m.get(ctx, stored)
		return err
	}

	useStored, err := plan.Follow(ctx, work)

	// A short body is streamed only if it trickles. Its download goes on, and is stored.
	if err == nil && m.Endpoint != nil && res.Trickles() {
		res.Stream.Keep()
		res.Close()
		useStored, err = true, fetch.ErrTime
	}

	switch {
	case useStored && err == nil:
		return httpcache.Result{Response: stored.Hit(plan.Detail)}, nil
	case err == nil, ctx.Err() != nil, errors.Is(err, httpcache.ErrPass), errors.Is(err, ErrNotCached):
		return res, err
	}

	left := m.AfterPurges(stored, m.now)
	switch {
	case !left.StaleIfError():
		return m.get(ctx, left)
	case useStored:
		return httpcache.Result{Response: m.Stale(left, plan.Detail)}, nil
	}
	return m.staleInsteadOf(err, left)
}

// health describes the sources for [httpcache.Decide].
func (m *miss) health() httpcache.Sources {
	health := httpcache.Sources{Patience: briefWait}

	// A strict cache counts as disconnected only after a failed attempt (RFC 9111 §4.2.4).
	lenient := !m.Kind.IsStrict()

	switch {
	case lenient && m.Snapshot.Down:
		health.State = httpcache.Down
	case lenient && m.Snapshot.Slow:
		health.State = httpcache.Slow
	case m.overloaded():
		health.State = httpcache.Barred
	case m.fromMirror, m.Snapshot.Slow && !m.NeedsSite():
		health.State = httpcache.MayBeSlow
	}
	return health
}

// get returns the response from a running download or from the sources.
func (m *miss) get(ctx context.Context, stored httpcache.Lookup) (httpcache.Result, error) {
	if part := m.FromParts(stored); part != nil {
		return httpcache.Result{Response: part}, nil
	}
	if part, ok := m.Cache.FromDownload(ctx, m.Request.Request); ok {
		return part, nil
	}

	mustPass := m.Cache.MustPass(ctx, m.Request.Request, stored)
	if m.OnlyIfCached(m.now()) && !(mustPass && stored.InParts()) {
		return httpcache.Result{}, ErrNotCached
	}
	if mustPass {
		return httpcache.Result{}, httpcache.ErrPass
	}

	return m.fetch(ctx, stored)
}

// fetch waits for the client's turn, and then walks through the sources.
func (m *miss) fetch(ctx context.Context, stored httpcache.Lookup) (httpcache.Result, error) {
	if err := m.blockError(func() bool { return m.hasFreshElements(ctx) }); err != nil {
		return m.staleInsteadOf(err, stored)
	}
	if err := m.Caller.ClaimMemory(); err != nil {
		return m.staleInsteadOf(err, stored)
	}
	collapses := m.Cache.Collapses(m.Request.Request)

	// A request that will share another's fetch needs no turn. It does not share a place in a queue, so that no client
	// waits behind another's requests.
	var turn fairqueue.Turn
	if _, running := m.fetching.Load(m.Key); !running || !collapses {
		var err error
		turn, err = m.Caller.AwaitTurn(ctx, m.allStored())
		if err != nil {
			return m.staleInsteadOf(err, stored)
		}

		if _, running := m.fetching.LoadOrStore(m.Key, true); !running {
			defer m.fetching.Delete(m.Key)
		}
	}

	m.Caller.Processing()
	steps := m.sources(sharing(collapses))
	got, err := m.walk(ctx, steps, stored, m.withSpares(steps, stored, collapses, m.tryShared))

	if got.Combined() {
		turn.ReleaseWaiters()
	}
	turn.Leave(err == nil && !got.Hit)

	if err != nil && !errors.Is(err, httpcache.ErrPass) {
		if again := m.Cache.LookUpAgain(ctx, m.Request.Request, stored); again != nil {
			return httpcache.Result{Response: again}, nil
		}
	}
	got.Response = m.Batch.describe(got.Response)
	return got.Result, err
}

// staleInsteadOf returns the stored response if it may replace an error, or else the error.
func (m *miss) staleInsteadOf(err error, stored httpcache.Lookup) (httpcache.Result, error) {
	stored = m.AfterPurges(stored, m.now)
	if !stored.StaleIfError() {
		return httpcache.Result{}, err
	}
	return httpcache.Result{Response: m.Stale(stored, httpcache.InsteadOfError)}, nil
}

// revalidate fetches a stale response again in the background, unless that is under way.
func (m *miss) revalidate(stored httpcache.Lookup) {
	m.Cache.Revalidate(m.Key, func(ctx context.Context) {
		detached := *m
		detached.background = true
		detached.walkInBackground(ctx, detached.sources(shareable), stored)
	})
}

func (m *miss) walkInBackground(ctx context.Context, steps []step, stored httpcache.Lookup) {
	span := m.span.Child("revalidate")
	defer span.End()

	ctx = trail.With(span.Context(ctx), new(trail.Trail))
	_, _ = m.walk(ctx, steps, stored, m.tryShared) // the flights store what they get
}

// Pass forwards a request that bypasses the cache. The reply has an Answer, or else the stale response of stored.
func (f *Fetcher) Pass(ctx context.Context, r Request, stored httpcache.Lookup, out fetch.Request) (Reply, error) {
	m := f.newMiss(ctx, r)
	if err := m.blockError(nil); err != nil {
		return Reply{}, err
	}
	if m.overloaded() {
		return Reply{}, ErrOverloaded
	}

	turn, err := m.Caller.AwaitTurn(ctx, nil)
	if err != nil {
		return Reply{}, err
	}

	m.Caller.Processing()
	steps := m.sourcesToPass(out)
	pass := func(ctx context.Context, at attempt) (Reply, error) { return m.tryPassing(ctx, at, out) }
	got, err := m.walk(ctx, steps, stored, m.withSpares(steps, stored, false, pass))
	turn.Leave(err == nil)
	return got, err
}
