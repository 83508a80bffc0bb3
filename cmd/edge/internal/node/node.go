package node

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"sync/atomic"

	"mirrornet/cmd/edge/internal/geoupdate"
	"mirrornet/cmd/edge/internal/invite"
	"mirrornet/cmd/edge/internal/revision"
	"mirrornet/cmd/edge/internal/roster"
	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/cmd/edge/internal/stall"
	"mirrornet/pkg/acme"
	"mirrornet/pkg/announce"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/dashboard"
	"mirrornet/pkg/dns"
	"mirrornet/pkg/drain"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/geoip"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/health"
	"mirrornet/pkg/history"
	"mirrornet/pkg/live"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/region"
	"mirrornet/pkg/sockets"
	"mirrornet/pkg/status"
	"mirrornet/pkg/tracing"
	"mirrornet/pkg/vouch"
)

// node holds the parts of a running edge.
type node struct {
	config    settings.Config
	version   string
	logger    *slog.Logger
	accessLog *observe.AccessLog
	metrics   *observe.Metrics
	transport *fetch.Pool // to origins and other edges
	report    *reporter

	tracer      *tracing.Tracer // nil if tracing is off
	stopTracing func()
	reloader    *reloader
	sockets     sockets.Set
	restarts    restarts
	purgeLog    purgeLog
	departure   departure
	stalls      stall.Watcher
	changes     changes

	regions   *region.Watcher // the regions folder
	revisions *revision.Store // the region files in force: signed ones, or else the folder's

	maps    *announce.Follower // region files plus announced regions
	geo     *geoip.Locator
	keys    keyring
	cache   tiers
	pages   *dashboard.Pages
	cert    *certificates // nil without HTTPS
	health  *health.Health
	gossip  *gossip.Gossip // nil for a standalone node
	roster  *roster.Roster // likewise
	drains  *drain.Drains
	history *history.Store
	live    *live.Hub
	edge    *edge.Edge

	originKeys *vouch.File // nil without origin_key_file

	memory     memoryBudget
	geoUpdates *geoupdate.Updater // nil without geo.update

	invitations *invite.Service // nil without gossip or a state folder

	challenges *acme.Challenges
	nameServer atomic.Pointer[dns.Server] // nil unless the DNS listener is open
}

// newNode creates the parts of a node in dependency order. A configuration error is of type [cli.Problems].
func newNode(c settings.Config, version string, logs *observe.Logs) (*node, error) {
	n := &node{
		config: c, version: version, logger: logs.Events, accessLog: logs.Access,
		metrics:   observe.NewMetrics(c.Node, string(c.Region)),
		transport: fetch.NewPool(c.Roots, c.Timeouts.Connect),
		changes:   newChanges(),
	}
	n.report, n.reloader = &reporter{node: n}, &reloader{node: n}
	n.memory.setCache(c.Memory)
	n.stalls.SetTimeout(c.Timeouts.Send)

	for _, open := range []func() error{
		n.openSockets,
		n.reloader.openAccessLog,
		n.openRegions,
		n.openRevisions,
		n.openAnnouncements,
		n.openGeoIP,
		n.openKeys,
		n.openOriginKeys,
		n.openCache,
		n.openTLS,
		n.openHealth,
		n.openGossip,
		n.openRoster,
		n.openDrains,
		n.openDashboard,
		n.openHistory,
		n.openTracing,
		n.openPurgeLog,
		n.openEdge,
		n.openInvitations,
	} {
		if err := open(); err != nil {
			n.cache.close(n.logger)
			return nil, err
		}
	}

	logs.Publish(n.metrics)
	n.report.registerMetrics()
	return n, nil
}

// settingError attributes err to a setting. It returns nil if err is nil.
func settingError(field string, err error) error {
	if err == nil {
		return nil
	}
	return cli.Problems{field + ": " + err.Error()}
}

func (n *node) openRegions() (err error) {
	if n.config.Regions == "" {
		n.regions = region.Fixed(region.Standalone(n.config.Region))
		return nil
	}
	n.regions, err = region.NewWatcher(region.Config{Dir: n.config.Regions, Logger: n.logger,
		OnChange: func(_, _ *region.Map) { n.revisions.Refresh() }})
	if err != nil {
		return cli.Problems{err.Error()}
	}
	if _, ok := n.regions.Map().Region(n.config.Region); !ok {
		return settings.MissingRegion(n.config, n.regions.Map())
	}
	return nil
}

func (n *node) openKeys() error {
	if err := n.openGossipKeys(); err != nil {
		return settingError("gossip.key_file", err)
	}
	return nil
}

func (n *node) openCache() (err error) {
	n.cache, err = openTiers(n.config, n.logger)
	if err != nil {
		return settingError("cache.memcached", err)
	}
	return settingError("cache.disk", n.cache.openDisk(n.config, n.logger))
}

func (n *node) openHealth() error {
	n.health = health.New(health.Config{Targets: n.targets, Roots: n.config.Roots, Logger: n.logger,
		OnChange: n.changes.notice})
	return nil
}

func (n *node) openGossip() (err error) {
	c := n.config
	if !c.Gossip.IsValid() {
		return nil
	}
	n.gossip, err = gossip.New(gossip.Config{
		Node: c.Node, Region: c.Region, Advertise: c.Advertise, Logger: n.logger,
		Listen: c.Gossip, AdvertiseAddr: c.GossipAdvertise, Join: c.Join,
		Sockets: &n.sockets, Known: n.restarts.knownPeers(), Remembered: n.rememberedAddrs,
		Keys: n.gossipKeys(), Label: c.Label, Allowed: c.Allow,
		Revision:    func() string { return n.maps.Map().Revision() },
		Digest:      n.maps.Digest,
		Answer:      n.handleQuery,
		Respond:     n.onExchange,
		OnChange:    n.onMembers,
		OnStatement: n.onStatement,
	})
	if err != nil {
		return fmt.Errorf("gossip.listen: %w", err)
	}
	if n.keys.rotation != nil {
		n.keys.rotation.Exchange = n.gossip.Exchange
	}
	n.announce()
	return nil
}

// openDashboard creates the pages and the hub that streams network changes to them.
func (n *node) openDashboard() (err error) {
	n.live = live.New(live.Config{
		Report:       func() status.Report { return n.withAbsent(n.edge.Status()) },
		Client:       func(r *http.Request) netip.Addr { return n.edge.Client(r) },
		Operators:    func() any { return n.report.operators() },
		Figures:      n.report.figures,
		FiguresEvery: observe.SampleEvery,
		Refused:      n.report.problems,
		Ask:          n.report.figuresOf(n.transport),
		Detail:       n.report.eventDetail,
		Logger:       n.logger,
	})
	n.pages, err = dashboard.New()
	if err != nil {
		return err
	}

	n.pages.ShowCredits(n.geoCredits)
	return nil
}

func (n *node) openEdge() (err error) {
	c := n.config
	answer, unsafeAnswer := c.AnswerTimeouts()
	cfg := edge.Config{
		Node: c.Node, Region: c.Region, Version: n.version, Addresses: c.Addresses, State: c.State,
		IgnoreQuery: c.IgnoreQuery, MaxObject: c.MaxObject, PurgeFrom: c.PurgeFrom,
		ShieldDetour: c.ShieldDetour, WarmStart: warmStart(n),
		Origins: c.Origins, OriginOptions: c.OriginOptions, Catalogue: c.Catalogue, Transport: n.transport,
		Timeout: answer, UnsafeTimeout: unsafeAnswer, BodyTimeout: c.Timeouts.Body,
		SpillBytes: c.Spill, BudgetBytes: budgetBytes(c.Memory), DatasetOrigins: c.DatasetOrigins,
		TrustedProxies: c.TrustedProxies, PrivateClients: privateNetwork(c.Advertise), Locator: n.geo,
		Maps: n.maps, Members: n, Drains: n.drained, Announced: n.announced, Health: n.health, Limits: c.Limits,
		Store: n.cache.store, Aliases: n.cache.laneTable(), AliasHeads: n.cache.memory == nil,
		Home: n.pages.Explorer, Network: n.pages.Network, Assets: n.pages.Assets(),
		Events: n.live.Events(), History: n.history, Tracer: n.tracer,
		Metrics: n.metrics, Logger: n.logger, Access: n.accessLog, Purges: n.purgeLog.network,
		TakeoverTimeout: c.Timeouts.Takeover,
		Relatives:       n.purgeLog.relatives.Processes,
		Complete:        func(r status.Report) status.Report { return n.live.Complete(n.withAbsent(r)) },
	}
	if n.cache.memcached != nil {
		cfg.Copies = n.cache.memcached
	}

	disk := n.cache.disk
	if disk != nil {
		cfg.Copies, cfg.AliasUsed = diskCopies{disk, n.cache.memcached, n.logger}, disk.NoteUse
	}
	if n.gossip != nil { // a standalone node trusts no other edge
		cfg.HopKeys, cfg.Keys, cfg.Statements = n.hopKeys, n.keys.fingerprints, statements{n.gossip}
	}
	if c.OriginKeyFile != "" {
		cfg.ClientKeys = n.originKeys.Keys
	}

	n.edge, err = edge.New(cfg)
	if err != nil {
		return err
	}

	n.purgeLog.relatives.Handle(n.edge.RelativeHandler())
	return nil
}

// refresh notifies the edge and the dashboard of a change in the network. Parts may call it before the edge exists.
func (n *node) refresh() {
	if n.edge != nil {
		n.edge.Refresh()
		n.live.Notice()
	}
}

func (n *node) targets() []health.Target {
	if n.edge == nil {
		return nil
	}
	return n.edge.Targets()
}

// privateNetwork reports whether the host of a base URL is a private or loopback address.
func privateNetwork(base string) bool {
	u, err := url.Parse(base)
	if err != nil {
		return false
	}
	a, err := netip.ParseAddr(u.Hostname())
	return err == nil && (a.IsPrivate() || a.IsLoopback())
}
