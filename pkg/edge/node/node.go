package node

import (
	"log/slog"
	"sync/atomic"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/dashboard"
	"mirrornet/pkg/edge/eventstream"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/edge/traffichistory"
	"mirrornet/pkg/gossip/announce"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/dns"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/sockets"
	"mirrornet/pkg/transport/stuckclient"
	"mirrornet/pkg/util/observe"
)

// ProbeFailures and ProbeSuccesses replace the defaults of [health.Config]. Only tests set them.
var ProbeFailures, ProbeSuccesses int

// node holds the parts of a running edge.
type node struct {
	config  settings.Config
	version string
	logger  *slog.Logger
	metrics *observe.Metrics

	sockets      *sockets.Set
	restarts     *restarts
	stuckClients *stuckclient.Watcher
	changes      changes

	regions   *region.Watcher    // the regions folder
	revisions *revision.Store    // the region files in force: signed ones, or else the folder's
	maps      *announce.Follower // region files plus announced regions

	geo        *geoDatabases
	keys       *keyring
	originKeys *clientsig.File // nil without origin_key_file
	cache      *tiers
	nameServer *atomic.Pointer[dns.Server] // holds nil unless the DNS listener is open
	orders     *acmeOrders
	cert       *certificates // nil without HTTPS
	health     *health.Health

	cluster  *cluster
	drains   *drain.Drains
	blocks   *drain.Blocks
	purgeLog *purgeLog
	inviter  *inviter
	rotation *keyRotation

	edge        *edge.Edge
	pages       *dashboard.Pages
	hub         *eventstream.Hub
	history     *traffichistory.Store
	report      *reporter
	reloader    *reloader
	stopTracing func()
}

// newNode creates the parts of a node. A configuration error is of type [settings.Errors].
//
// Each constructor takes the parts that it needs, so the compiler checks their order. A part reaches a later one only
// through n, which stays empty until all parts exist: see events.go.
func newNode(c settings.Config, version string, logs *observe.Logs) (_ *node, err error) {
	n := new(node)
	report := &reporter{node: n}

	logger := logs.Events
	metrics := observe.NewMetrics(c.Node, string(c.Region))
	transport := fetch.NewPool(c.Roots, c.Timeouts.Connect) // to origins and other edges
	memory := newMemoryBudget(c.Memory)
	changes := newChanges()
	nameServer := new(atomic.Pointer[dns.Server])
	stuckClients := new(stuckclient.Watcher)
	stuckClients.SetTimeout(c.Timeouts.Send)

	sockets, restarts, err := inheritSockets()
	if err != nil {
		return nil, err
	}
	access, err := openAccessLog(c, logs.Access, n.endAliases)
	if err != nil {
		return nil, err
	}

	regions, err := openRegions(c, logger, n.acceptFolder, n.folderChanged)
	if err != nil {
		return nil, err
	}
	inUse := &settingsInUse{started: c}
	revisions, err := openRevisions(c, logger, regions, inUse, restarts, n.laterCluster, n.filesChanged)
	if err != nil {
		return nil, err
	}
	maps := followAnnouncements(c.Region, logger, revisions, n.laterCluster, n.mapChanged)

	geo, err := openGeoIP(c, version, logger, memory, n.endAliases)
	if err != nil {
		return nil, err
	}
	keys, err := openKeyring(c, logger, restarts, changes, n.setGossipKeys)
	if err != nil {
		return nil, err
	}
	originKeys, err := openOriginKeys(c.OriginKeyFile)
	if err != nil {
		return nil, err
	}

	cache, err := openCache(c, logger, keys)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			cache.close(logger)
		}
	}()

	orders := newACMEOrders(c, maps, nameServer, n.laterCluster)
	cert, err := openCertificates(c, logger, orders, keys, restarts)
	if err != nil {
		return nil, err
	}
	health := health.New(health.Config{Targets: n.targets, Roots: c.Roots, Logger: logger, OnChange: changes.notice,
		Failures: ProbeFailures, Successes: ProbeSuccesses, OriginKeys: originKeys.Keys})

	cluster, err := openCluster(c, logger, sockets, restarts, keys, maps, n)
	if err != nil {
		return nil, err
	}
	cluster.announce(revisions)
	drains, err := drain.New(drainConfig(c, logger, cluster, n.refresh))
	if err != nil {
		return nil, settingError("state", err)
	}
	blocks, err := drain.NewBlocks(drainConfig(c, logger, cluster, n.refresh))
	if err != nil {
		return nil, settingError("state", err)
	}

	toNodes := transport.ToNodes(keys.hopKeys)
	hub := newHub(logger, toNodes, report)
	history := newHistory(c, logger, metrics, toNodes, cluster)
	pages, err := newPages(geo, history)
	if err != nil {
		return nil, err
	}

	tracer, stopTracing := startTracing(c, version, logger, metrics)
	purgeLog, err := openPurgeLog(c, logger, restarts, cache, keys, cluster, health)
	if err != nil {
		return nil, err
	}
	edge, err := newEdge(c, version, logs, edgeParts{
		metrics: metrics, tracer: tracer, transport: transport, cache: cache, purgeLog: purgeLog,
		maps: maps, locator: geo.locator, health: health, cluster: cluster, drains: drains, blocks: blocks,
		keys: keys, originKeys: originKeys, pages: pages, hub: hub, history: history,
	})
	if err != nil {
		return nil, err
	}

	reloader := &reloader{
		settingsInUse: inUse, logger: logger, access: access, transport: transport, stuckClients: stuckClients,
		memory: memory, cache: cache,
		regions: regions, revisions: revisions, geo: geo, keys: keys, originKeys: originKeys, cert: cert,
		nameServer: nameServer, edge: edge, hub: hub,
	}
	inviter := newInviter(c, logger, sockets, invitingNode{
		config: c, current: reloader.current, restarts: restarts, revisions: revisions, maps: maps, keys: keys, originKeys: originKeys,
		cluster: cluster, edge: edge,
	})
	rotation := newKeyRotation(c, logger, keys, cluster, restarts, inviter)

	*n = node{
		config: c, version: version, logger: logger, metrics: metrics,
		sockets: sockets, restarts: restarts, stuckClients: stuckClients, changes: changes,
		regions: regions, revisions: revisions, maps: maps,
		geo: geo, keys: keys, originKeys: originKeys, cache: cache,
		nameServer: nameServer, orders: orders, cert: cert, health: health,
		cluster: cluster, drains: drains, blocks: blocks, purgeLog: purgeLog, inviter: inviter, rotation: rotation,
		edge: edge, pages: pages, hub: hub, history: history,
		report: report, reloader: reloader, stopTracing: stopTracing,
	}
	reloader.followNetwork() // the region files may have changed since c was read
	logs.Publish(metrics)
	report.registerMetrics(metrics)
	return n, nil
}

// settingError attributes err to a setting. It returns nil if err is nil.
func settingError(field string, err error) error {
	if err == nil {
		return nil
	}
	return settings.Errors{settings.Errorf(field, "%v", err)}
}
