package edge

import (
	"cmp"
	"context"
	"errors"
	"hash/maphash"
	"net/http"
	"sync"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/edge/filesite"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/ratelimit"
	"mirrornet/pkg/util/wake"
)

// Edge is the HTTP handler of a node. It is safe for concurrent use.
type Edge struct {
	Config
	started time.Time

	// State that outlives a request.
	fetcher    *fetch.Client
	topology   *topology.Tracker
	datasets   *datasets
	cache      *httpcache.Cache
	bodies     budget.Budget // memory for clients
	files      fileMirror
	warmer     warmer
	linkFaults linkFaults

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

// New returns an Edge. It can serve at once, but background revalidation and catalogue polling need [Edge.Run].
func New(c Config) (*Edge, error) {
	if c.Node == "" || c.Region == "" {
		return nil, errors.New("edge: node and region are required")
	}
	if len(c.Origins) == 0 {
		return nil, errNoOrigins
	}

	e := &Edge{Config: c}
	e.setDefaults()
	e.started = e.Now()
	e.bodies.Limit = cmp.Or(c.BudgetBytes, DefaultBudgetBytes)

	e.clients = &clientResolver{trustedProxies: e.trustedProxies}
	e.aliases = e.newAliases()
	e.aliases.clock = c.Now // nil unless the caller has set it
	e.Store = countingStore{e.warmer.watchUse(e, c.Store), &e.aliases.writes}
	e.Purges.Log().OnChange(e.aliases.invalidate)

	e.fetcher = e.newFetcher()
	e.datasets = newDatasets(e.newDefaultDataset())
	e.cache = e.newCache(store.DiskOf(c.Store), e.cacheSettings)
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
	return fetch.New(fetch.Config{
		Node: e.Node, Transport: e.Transport, HeaderTimeout: e.Timeout, UnsafeTimeout: e.UnsafeTimeout,
		HopKeys: e.HopKeys, ClientKeys: e.ClientKeys, Now: e.Now, Hedged: e.Metrics.Hedged, TransportFor: e.transportFor,
		Report: func(a fetch.Attempt) { e.topology.Report(a) },
		Sending: func(kind fetch.Kind, target string) {
			if kind == fetch.Origin && target != apispec.WellKnown {
				e.Metrics.OriginRequest()
			}
		},
	})
}

// newCache returns a cache whose long bodies go to disk, which may be nil.
func (e *Edge) newCache(disk *store.Disk, settings func() httpcache.Settings) *httpcache.Cache {
	return httpcache.New(httpcache.Config{
		Settings: settings, Purges: e.Purges.Log(), RequestOf: requestOf, OriginsOf: e.originsOf,
		Background: e.inBackground, LimitsClients: e.limitsClients,
		Budget: &e.bodies, Disk: disk, Resumer: e.fetcher, Report: e.topology.Report, IsDown: e.topology.IsDown,
		OwnHeaders: []string{"Cache-Status", "Via", "Server-Timing", "Mirror-Region", "Mirror-Nearest", "Server",
			httpcache.PurgesField, httpcache.WithdrawnField, fetch.DatasetField},
		Adapt: func(r *httpcache.Request, a *fetch.Answer, now time.Time) {
			adaptHeader(a, now)
			if a.Response.StatusCode != http.StatusNotModified { // a Vary added here would replace the stored one
				e.Catalogue.varyByOrigin(r.ClientHeader, a.Response.Header)
			}
		},
	})
}

// newAliases leaves datasets and admission to buildRequestPath.
func (e *Edge) newAliases() *aliases {
	al := &aliases{
		bodiesInStore: live(&e.AliasHeads), onUse: live(&e.AliasUsed), store: live(&e.Store), purges: live(&e.Purges),
		locator: live(&e.Locator), metrics: live(&e.Metrics), now: e.liveClock, requestLogs: e.newRequestLogs(),
		clients: e.clients, table: e.Aliases,
	}
	al.writes.seed = maphash.MakeSeed()
	return al
}

func (e *Edge) newRequestLogs() requestLogs {
	return requestLogs{access: live(&e.Access), accessLog: live(&e.AccessLog)}
}

// buildRequestPath creates the parts from last to first. Each gets the fields of Config that it reads.
func (e *Edge) buildRequestPath() {
	node := live(&e.Node)
	region := live(&e.Region)
	mode := live(&e.Catalogue)
	metrics := live(&e.Metrics)
	logger := live(&e.Logger)
	purges := live(&e.Purges)
	now := e.liveClock

	e.responder = &responder{
		node: node, region: region, mode: mode, logger: logger, now: now,
		limitsClients: e.limitsClients,
		aliases:       e.aliases, bodies: &e.bodies, cache: e.cache,
		fixed: newFixedHeaders(e.Node, e.Region, e.ClientKeys != nil),
		slow:  newSlowClients(&e.bodies, e.State, e.SpillBytes, e.Logger),
	}
	e.responder.stopping, e.responder.stop = context.WithCancel(context.Background())

	e.admission = &admission{metrics: metrics, now: now,
		intake: budget.Intake{Budget: &e.bodies, Disk: &e.responder.slow.disk, Max: maxPost, Copies: bodyCopies}}
	e.admission.apply(e.Limits)
	e.aliases.datasets, e.aliases.admission = e.datasets, e.admission

	e.planner = &planner{
		node: node, region: region, mode: mode, ignoreQuery: e.ignoreQuery, purges: purges,
		admission: e.admission, cache: e.cache, fetcher: e.fetcher,
		blocker: &blocker{blocks: live(&e.Blocks), metrics: metrics, now: now, counters: ratelimit.NewLocal(now)},
	}

	e.api = &apiServer{
		node: node, region: region, mode: mode, purges: purges, now: now,
		planner: e.planner, responder: e.responder, aliases: e.aliases,
	}

	e.dispatcher = &dispatcher{
		region: region, mode: mode, hopKeys: live(&e.HopKeys), locator: live(&e.Locator), tracer: live(&e.Tracer),
		metrics: metrics, logger: logger, now: now, requestLogs: e.newRequestLogs(),
		members:     live(&e.Members),
		bodyTimeout: func() time.Duration { return e.settings().BodyTimeout },
		clients:     e.clients, datasets: e.datasets, topology: e.topology, admission: e.admission,
		api: e.api, responder: e.responder, aliases: e.aliases,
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
	wg.Go(func() { e.keepErasing(ctx) })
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
		f(ctx)
	})
	return true
}

// EndStreams ends all event streams cleanly, so that browsers reconnect to another node. Other responses are not
// affected.
func (e *Edge) EndStreams() { e.responder.stop() }
