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
	id := edge.Identity{
		Node: c.Node, Region: c.Region, Version: version, Addresses: c.Addresses, AnswersDNS: c.DNS.Listen != "",
		Catalogue: c.Catalogue, State: c.State, SpillBytes: c.Spill, BudgetBytes: budgetBytes(c.Memory),
		ShieldDetour: c.ShieldDetour, PrivateClients: privateNetwork(c.Advertise),
	}

	cache := parts.cache
	deps := edge.Deps{
		Maps: parts.maps, Members: parts.cluster, Health: parts.health, Locator: parts.locator, Blocks: parts.blocks,
		Drains:    func() map[string]string { return drainEnds(parts.drains) },
		Announced: func() map[region.Name]bool { return announcedRegions(parts.maps) },

		Tiers: cache.stores(), Aliases: cache.fastPathTable(), AliasHeads: cache.memory == nil,
		Purges: parts.purgeLog.network, Relatives: parts.purgeLog.relatives.Processes,
		WarmStart: warmStart(c, cache, parts.keys),
		Files: edge.Files{Connections: c.Files.Connections, SiteConnections: c.Files.SiteConnections,
			Default: c.Files.Default},

		Home: parts.pages.Explorer, Network: parts.pages.Network, Assets: parts.pages.Assets(),
		Documents: dashboard.Documents, Events: parts.hub.Events(), History: parts.history,
		Complete: func(r status.Report) status.Report { return parts.hub.Complete(parts.cluster.withAbsent(r)) },

		Metrics: parts.metrics, Logger: logs.Events, Access: logs.Access, Tracer: parts.tracer, Pool: parts.transport,
	}

	if cache.memcached != nil {
		deps.SharedCopies = cache.memcached
	}
	if cache.disk != nil {
		deps.Copies = diskCopies{cache.disk, logs.Events}
		deps.AliasUsed = cache.disk.NoteUse
		deps.Files.Open = cache.files.open
		deps.Files.IsOpen = cache.files.isOpen
	}
	if g := parts.cluster.gossip; g != nil { // a standalone node trusts no other edge
		deps.HopKeys = parts.keys.hopKeys
		deps.Keys = parts.keys.fingerprints
		deps.Statements = statements{g}
	}
	if parts.originKeys != nil {
		deps.ClientKeys = parts.originKeys.Keys
	}

	e, err := edge.New(id, deps, edgeSettings(c))
	if err != nil {
		return nil, err
	}

	parts.purgeLog.relatives.Handle(e.RelativeHandler())
	return e, nil
}

// edgeSettings returns the edge's settings, for the start and for each reload.
func edgeSettings(c settings.Config) edge.Settings {
	answer, unsafeAnswer := c.AnswerTimeouts()

	return edge.Settings{
		Origins: c.Origins, OriginOptions: c.OriginOptions, DatasetOrigins: c.DatasetOrigins,
		IgnoreQuery: c.IgnoreQuery, MaxObject: c.MaxObject, RefuseIncompleteFiles: c.RefuseIncompleteFiles,
		PurgeFrom: c.PurgeFrom, Limits: c.Limits, TrustedProxies: c.TrustedProxies,
		Timeout: answer, UnsafeTimeout: unsafeAnswer, BodyTimeout: c.Timeouts.Body, TakeoverTimeout: c.Timeouts.Takeover,
	}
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
