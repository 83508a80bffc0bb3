package node

import (
	"net/netip"
	"net/url"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/dashboard"
	"mirrornet/pkg/edge/eventstream"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/edge/traffichistory"
	"mirrornet/pkg/gossip/announce"
	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/route/geoip"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/observe/tracing"
)

// edgeParts holds the parts that the handler of public requests works with.
type edgeParts struct {
	metrics   *observe.Metrics
	tracer    *tracing.Tracer // nil if tracing is off
	transport *fetch.Pool
	cache     *tiers
	purgeLog  *purgeLog

	maps    *announce.Follower
	locator *geoip.Locator
	health  *health.Health
	cluster *cluster
	drains  *drain.Drains
	blocks  *drain.Blocks

	keys       *keyring
	originKeys *clientsig.File // nil without origin_key_file

	pages   *dashboard.Pages
	hub     *eventstream.Hub
	history *traffichistory.Store
}

func newEdge(c settings.Config, version string, logs *observe.Logs, parts edgeParts) (*edge.Edge, error) {
	answer, unsafeAnswer := c.AnswerTimeouts()
	cache := parts.cache
	cfg := edge.Config{
		Node: c.Node, Region: c.Region, Version: version, Addresses: c.Addresses, State: c.State,
		AnswersDNS:  c.DNS.Listen != "",
		IgnoreQuery: c.IgnoreQuery, MaxObject: c.MaxObject, PurgeFrom: c.PurgeFrom,
		RefuseIncompleteFiles: c.RefuseIncompleteFiles,
		ShieldDetour:          c.ShieldDetour, WarmStart: warmStart(c, cache, parts.keys),
		Origins: c.Origins, OriginOptions: c.OriginOptions, Catalogue: c.Catalogue, Transport: parts.transport,
		Timeout: answer, UnsafeTimeout: unsafeAnswer, BodyTimeout: c.Timeouts.Body,
		SpillBytes: c.Spill, BudgetBytes: budgetBytes(c.Memory), DatasetOrigins: c.DatasetOrigins,
		TrustedProxies: c.TrustedProxies, PrivateClients: privateNetwork(c.Advertise), Locator: parts.locator,
		Maps: parts.maps, Members: parts.cluster, Health: parts.health, Limits: c.Limits, Blocks: parts.blocks,
		Drains:    func() map[string]string { return drainEnds(parts.drains) },
		Announced: func() map[region.Name]bool { return announcedRegions(parts.maps) },
		Store:     cache.store, Aliases: cache.fastPathTable(), AliasHeads: cache.memory == nil,
		Home: parts.pages.Explorer, Network: parts.pages.Network, Assets: parts.pages.Assets(),
		Files: edge.Files{Connections: c.Files.Connections, SiteConnections: c.Files.SiteConnections,
			Default: c.Files.Default},
		Documents: dashboard.Documents,
		Events:    parts.hub.Events(), History: parts.history, Tracer: parts.tracer,
		Metrics: parts.metrics, Logger: logs.Events, Access: logs.Access, Purges: parts.purgeLog.network,
		TakeoverTimeout: c.Timeouts.Takeover,
		Relatives:       parts.purgeLog.relatives.Processes,
		Complete:        func(r status.Report) status.Report { return parts.hub.Complete(parts.cluster.withAbsent(r)) },
	}

	if cache.memcached != nil {
		cfg.SharedCopies = cache.memcached
	}
	if cache.disk != nil {
		cfg.Copies = diskCopies{cache.disk, logs.Events}
		cfg.AliasUsed = cache.disk.NoteUse
		cfg.Files.Open = cache.files.open
		cfg.Files.IsOpen = cache.files.isOpen
	}
	if g := parts.cluster.gossip; g != nil { // a standalone node trusts no other edge
		cfg.HopKeys = parts.keys.hopKeys
		cfg.Keys = parts.keys.fingerprints
		cfg.Statements = statements{g}
	}
	if parts.originKeys != nil {
		cfg.ClientKeys = parts.originKeys.Keys
	}

	e, err := edge.New(cfg)
	if err != nil {
		return nil, err
	}

	parts.purgeLog.relatives.Handle(e.RelativeHandler())
	return e, nil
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
