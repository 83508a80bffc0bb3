package edge

import (
	"cmp"
	"context"
	"errors"
	"hash/maphash"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/edge/filesite"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/edge/usage"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/trail"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/ratelimit"
	"mirrornet/pkg/util/wake"
)

// Edge is the HTTP handler of a node. It is safe for concurrent use.
type Edge struct {
	id       Identity
	deps     Deps
	settings atomic.Pointer[Settings] // never nil; Reconfigure replaces the whole value
	started  time.Time

	// State that outlives a request.
	fetcher    *fetch.Client
	topology   *topology.Tracker
	datasets   *datasets
	store      store.Store // all tiers, with a count of their writes
	cache      *httpcache.Cache
	bodies     budget.Budget // memory for clients
	files      fileMirror
	warmer     warmer
	linkFaults linkFaults
	usage      *usage.Meter

	// The request path, in call order.
	handler    http.Handler
	clients    *clientResolver
	dispatcher *dispatcher
	admission  *admission
	api        *apiServer
	planner    *planner
	responder  *responder
	aliases    *aliases

	mu         sync.Mutex // guards the fields below
	background context.Context
	refreshing sync.WaitGroup
}

// New returns an Edge that keeps its own copies of the arguments.
//
// It can serve at once, but background revalidation and catalogue polling need [Edge.Run].
func New(id Identity, deps Deps, s Settings) (*Edge, error) {
	if id.Node == "" || id.Region == "" {
		return nil, errors.New("edge: node and region are required")
	}
	if len(s.Origins) == 0 {
		return nil, errNoOrigins
	}

	id.Catalogue = cmp.Or(id.Catalogue, Auto)
	s.setDefaults()

	e := &Edge{id: id, deps: deps, usage: usage.New(deps.Metrics)}
	e.settings.Store(&s)
	if deps.Now == nil {
		e.deps.Now = time.Now
	}
	e.started = e.deps.Now()
	e.bodies.Limit = cmp.Or(id.BudgetBytes, DefaultBudgetBytes)

	e.clients = &clientResolver{settings: &e.settings}
	e.aliases = e.newAliases()
	e.aliases.clock = deps.Now // nil unless the caller has set it
	e.store = countingStore{e.warmer.watchUse(e, tiered.New(deps.Tiers)), &e.aliases.writes}
	e.aliases.store = e.store
	e.deps.Purges.Log().OnChange(e.aliases.invalidate)

	e.fetcher = e.newFetcher()
	e.datasets = newDatasets(e.newDefaultDataset())
	e.cache = e.newCache(e.store, deps.Tiers.Disk, e.cacheSettings)
	e.files = e.newFileMirror()
	e.connectCache(e.datasets.standard)
	e.buildRequestPath()

	if e.hasCatalogue(e.datasets.standard) {
		e.datasets.standard.keeper.Restore()
	}
	e.Refresh()
	return e, nil
}

func (e *Edge) newFetcher() *fetch.Client {
	s := e.settings.Load()
	return fetch.New(fetch.Config{
		Node: e.id.Node, Pool: e.deps.Pool, Transport: e.deps.Transport,
		HeaderTimeout: s.Timeout, UnsafeTimeout: s.UnsafeTimeout,
		HopKeys: e.deps.HopKeys, ClientKeys: e.deps.ClientKeys, Now: e.deps.Now,
		Hedged: e.deps.Metrics.Hedged, TransportFor: e.transportFor,
		Report: func(try fetch.Try) { e.topology.Report(try) },
		Sending: func(kind fetch.Kind, target string) {
			if kind == fetch.Origin && target != apispec.WellKnown {
				e.deps.Metrics.OriginRequest()
			}
		},
	})
}

// newCache returns a cache that keeps its responses in db. Long bodies go to diskTier, which may be nil.
func (e *Edge) newCache(db store.Store, diskTier *disk.Store, settings func() httpcache.Settings) *httpcache.Cache {
	return httpcache.New(httpcache.Config{
		Store: db, Now: e.deps.Now, Logger: e.deps.Logger, Metrics: e.deps.Metrics,
		Settings: settings, Purges: e.deps.Purges.Log(), RequestOf: requestOf, OriginsOf: e.originsOf,
		Background: e.inBackground, LimitsClients: e.limitsClients, IsOffline: e.isOffline,
		Budget: &e.bodies, Disk: diskTier, Resumer: e.fetcher, Report: e.topology.Report, IsDown: e.topology.IsDown,
		IsFull: func(site fetch.Source) bool { return e.files.transport.IsFull(site.URL) },
		OwnHeaders: []string{"Cache-Status", "Via", "Server-Timing", header.Region, header.Nearest, "Server",
			header.Purges, header.Withdrawn, header.Dataset},
		Adapt: func(r *httpcache.Request, a *fetch.Answer, now time.Time) {
			adaptHeader(a, now)
			if a.Response.StatusCode != http.StatusNotModified { // a Vary added here would replace the stored one
				e.id.Catalogue.varyByOrigin(r.ClientHeader, a.Response.Header)
			}
		},
	})
}

// newAliases leaves store to New, and datasets and admission to buildRequestPath.
func (e *Edge) newAliases() *aliases {
	al := &aliases{
		bodiesInStore: e.deps.AliasHeads, onUse: e.deps.AliasUsed, purges: e.deps.Purges,
		locator: e.deps.Locator, metrics: e.deps.Metrics, now: e.deps.Now, access: e.deps.Access,
		usage: e.usage, clients: e.clients, table: e.deps.Aliases,
	}
	al.writes.seed = maphash.MakeSeed()
	return al
}

// buildRequestPath creates the parts from last to first. Each gets only what it reads.
func (e *Edge) buildRequestPath() {
	e.responder = &responder{
		node: e.id.Node, region: e.id.Region, mode: e.id.Catalogue, logger: e.deps.Logger, now: e.deps.Now,
		limitsClients: e.limitsClients,
		aliases:       e.aliases, bodies: &e.bodies, cache: e.cache,
		fixed: newFixedHeaders(e.id.Node, e.id.Region, e.deps.ClientKeys != nil),
		slow:  newSlowClients(&e.bodies, e.id.State, e.id.SpillBytes, e.deps.Logger),
	}
	e.responder.stopping, e.responder.stop = context.WithCancel(context.Background())

	e.admission = &admission{metrics: e.deps.Metrics, usage: e.usage, now: e.deps.Now,
		counts: ratelimit.NewLocal(e.deps.Now),
		intake: budget.Intake{Budget: &e.bodies, Disk: &e.responder.slow.disk, Max: maxPost, Copies: bodyCopies}}
	e.admission.setRules(e.settings.Load().Limits, newClientClasses(nil)) // followMap adds the classes
	e.aliases.datasets, e.aliases.admission = e.datasets, e.admission

	e.planner = &planner{
		node: e.id.Node, region: e.id.Region, mode: e.id.Catalogue, settings: &e.settings, purges: e.deps.Purges,
		admission: e.admission, cache: e.cache, fetcher: e.fetcher,
		blocker: &blocker{blocks: e.deps.Blocks, metrics: e.deps.Metrics, now: e.deps.Now,
			counters: ratelimit.NewLocal(e.deps.Now)},
	}

	e.api = &apiServer{
		node: e.id.Node, region: e.id.Region, mode: e.id.Catalogue, purges: e.deps.Purges, now: e.deps.Now,
		planner: e.planner, responder: e.responder, aliases: e.aliases,
	}

	e.dispatcher = &dispatcher{
		region: e.id.Region, mode: e.id.Catalogue, hopKeys: e.deps.HopKeys, locator: e.deps.Locator, tracer: e.deps.Tracer,
		metrics: e.deps.Metrics, logger: e.deps.Logger, now: e.deps.Now, access: e.deps.Access,
		usage: e.usage, members: e.deps.Members, settings: &e.settings,
		clients: e.clients, datasets: e.datasets, topology: e.topology, admission: e.admission,
		api: e.api, responder: e.responder, aliases: e.aliases,
		troubles: troubleLog{logger: e.deps.Logger},
	}

	e.handler = e.routes()
}

// Run keeps the catalogues and the network snapshots up to date, and erases purged responses from the disk, until ctx
// ends. It then waits for background revalidations.
func (e *Edge) Run(ctx context.Context) error {
	e.mu.Lock()
	e.background = ctx
	e.mu.Unlock()
	var wg sync.WaitGroup
	wg.Go(func() { e.keepCatalogues(ctx) })
	wg.Go(func() { e.keepLinks(ctx) })
	wg.Go(func() { wake.Every(ctx, filesite.RecheckEvery, func() { e.recheckSites(ctx) }) })
	wg.Go(func() { e.keepErasing(ctx, e.eraseResponses) })
	wg.Go(func() { e.keepErasing(ctx, e.eraseFiles) })
	e.topology.Run(ctx)
	e.mu.Lock()
	e.background = nil
	e.mu.Unlock()
	wg.Wait()
	e.refreshing.Wait()
	return nil
}

// inBackground runs f on a new goroutine. It returns false if Run is not active.
func (e *Edge) inBackground(f func(context.Context)) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	ctx := e.background
	if ctx == nil || ctx.Err() != nil {
		return false
	}
	e.refreshing.Go(func() {
		ctx, cancel := context.WithTimeout(ctx, e.longestTimeout())
		defer cancel()

		// A client's request may join this work, and then lists its tries.
		f(trail.With(ctx, new(trail.Trail)))
	})
	return true
}

// EndStreams ends all event streams cleanly, so that browsers reconnect to another node. Other responses are not
// affected.
func (e *Edge) EndStreams() { e.responder.stop() }
