package node

import (
	"cmp"

	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/gossip/announce"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/observe"
)

// registerMetrics exposes the state of the node's parts. Each value is read at scrape time.
func (r *reporter) registerMetrics(m *observe.Metrics) {
	n := r.node
	m.Gauge("mirrornet_isolated", "1 while this node reaches no other region and no origin.", nil, func() float64 {
		return oneIf(n.edge.Status().Isolated)
	})

	m.Constants("mirrornet_node_version", "1 for each live node, labelled with its program version.",
		[]string{"node", "region", "version"}, r.versions)
	m.Gauge("mirrornet_client_networks", "Client networks with a measured round-trip time to at least one region.",
		nil, func() float64 { return float64(n.edge.Networks()) })
	m.Gauge("mirrornet_clients_unlocated", "1 while over 90% of at least 200 recent requests have no location.", nil,
		func() float64 {
			share, _ := n.edge.Unlocated()
			return oneIf(share > 0)
		})

	m.Counter("mirrornet_region_sets_refused_total", "Reloads of the region files that were rejected.", nil,
		func() float64 { return float64(n.regions.RefusedCount()) })
	m.Counter("mirrornet_revisions_refused_total", "Revisions without a valid signature of the operator.", nil,
		func() float64 { return float64(n.revisions.Refused()) })
	for _, use := range []region.Use{region.ByFile, region.InForce, region.Outvoted, region.Refused, announce.Unread} {
		m.Gauge("mirrornet_announcements", "Region announcements, by outcome.", map[string]string{"use": string(use)},
			func() float64 {
				count := 0
				for _, o := range n.maps.Outcomes() {
					if o.Use == use {
						count++
					}
				}
				return float64(count)
			})
	}

	if n.cluster.gossip != nil {
		m.Counter("mirrornet_gossip_refused_total", "Gossip packets and streams from outside gossip.allow.", nil,
			func() float64 { return float64(n.cluster.gossip.Refused()) })
	}

	m.Gauge("mirrornet_blocks", "Active blocks of networks and user agents.", nil, func() float64 {
		return float64(len(n.blocks.List()))
	})
	m.Gauge("mirrornet_drains", "Active drains of regions and nodes.", nil, func() float64 {
		return float64(len(n.drains.List()))
	})
	m.Counter("mirrornet_stalled_clients_total", "Connections and streams that were dropped after timeouts.send.", nil,
		func() float64 { return float64(n.stuckClients.Dropped()) })
	m.Gauge("mirrornet_spill_bytes", "Size of the temporary files that hold responses for slow clients.", nil,
		func() float64 { return float64(n.edge.SpilledBytes()) })

	m.Gauge("mirrornet_origins_differing", "Responding origins that have other data than this node serves.", nil,
		func() float64 { return differingOrigins(n.edge.Status()) })
	m.Gauge("mirrornet_upstream_outage_edge_hits", "Cache hits during the latest outage of a mirrored server.", nil,
		r.outageHits)

	if n.cert != nil {
		n.cert.registerMetrics(m)
	}
	m.Gauge("mirrornet_settings_warnings", "Changed settings that need a restart, plus 1 after a failed reload.",
		nil, func() float64 { return float64(len(n.reloader.problems())) })

	registerProblemMetrics(m, r.allProblems)
	registerDataMetrics(m, n.edge.Status)
	registerOriginMetrics(m, n.edge.Status)
	n.geo.registerMetrics(m)
	r.registerLoadMetrics(m)
	r.registerSiteMetrics(m)
	n.cluster.registerMetrics(m, n.edge.Status)
	registerRotationMetrics(m, n.rotation, n.revisions)
	n.purgeLog.registerMetrics(m)
	n.cache.registerMetrics(m)
}

func (r *reporter) registerLoadMetrics(m *observe.Metrics) {
	n := r.node
	m.Gauge("mirrornet_load_requests_per_second",
		"Requests per second in this node's region, as reported by its nodes.", nil, func() float64 {
			perSecond, _, _ := n.edge.Load(n.config.Region)
			return perSecond
		})
	m.Gauge("mirrornet_load_spill_percent",
		"Percent of the region's clients who are sent to their next region (soft_rps).", nil, func() float64 {
			_, spill, _ := n.edge.Load(n.config.Region)
			return float64(spill)
		})
	m.Gauge("mirrornet_load_over",
		"1 while the region is above hard_rps: it takes no new clients, and cache misses get 503.", nil, func() float64 {
			_, _, over := n.edge.Load(n.config.Region)
			return oneIf(over)
		})
}

func (r *reporter) registerSiteMetrics(m *observe.Metrics) {
	n := r.node
	m.Gauges("mirrornet_site_connections", "Connections to a mirrored download site that are in use.", "site",
		func() map[string]int {
			inUse, _ := n.edge.SiteConnections()
			return inUse
		})
	m.Gauges("mirrornet_site_waiting_requests", "Requests that wait for a connection to a mirrored download site.",
		"site", func() map[string]int {
			_, waiting := n.edge.SiteConnections()
			return waiting
		})
}

func (t *tiers) registerMetrics(m *observe.Metrics) {
	storeGauge(m, "lane", "bytes", func() float64 { return float64(t.aliases.Bytes()) })
	storeGauge(m, "lane", "entries", func() float64 { return float64(t.aliases.Len()) })
	storeCounter(m, "lane", "evictions", func() float64 { return float64(t.aliases.Evictions()) })

	if memoryTier := t.memory; memoryTier != nil {
		storeGauge(m, "memory", "bytes", func() float64 { return float64(memoryTier.Stats().Bytes) })
		storeGauge(m, "memory", "entries", func() float64 { return float64(memoryTier.Stats().Entries) })
		for name, f := range map[string]func(memory.Stats) uint64{
			"hits":      func(s memory.Stats) uint64 { return s.Hits },
			"misses":    func(s memory.Stats) uint64 { return s.Misses },
			"stores":    func(s memory.Stats) uint64 { return s.Stores },
			"evictions": func(s memory.Stats) uint64 { return s.Evictions },
			"too_large": func(s memory.Stats) uint64 { return s.Refused },
		} {
			storeCounter(m, "memory", name, func() float64 { return float64(f(memoryTier.Stats())) })
		}
	}

	if t.disk != nil {
		t.registerDiskMetrics(m)
	}
	m.Gauge("mirrornet_disk_unusable", "1 if the node could not open cache.disk at its start.", nil, func() float64 {
		return oneIf(t.diskError != nil)
	})

	if memcachedTier := t.memcached; memcachedTier != nil {
		storeGauge(m, "memcached", "queued", func() float64 { return float64(memcachedTier.Stats().Queued) })
		for name, f := range map[string]func(memcached.Stats) uint64{
			"hits":      func(s memcached.Stats) uint64 { return s.Hits },
			"misses":    func(s memcached.Stats) uint64 { return s.Misses },
			"stores":    func(s memcached.Stats) uint64 { return s.Stores },
			"errors":    func(s memcached.Stats) uint64 { return s.Errors },
			"timeouts":  func(s memcached.Stats) uint64 { return s.Timeouts },
			"unasked":   func(s memcached.Stats) uint64 { return s.Unasked },
			"foreign":   func(s memcached.Stats) uint64 { return s.Foreign },
			"too_large": func(s memcached.Stats) uint64 { return s.TooLarge },
			"dropped":   func(s memcached.Stats) uint64 { return s.Dropped },
			"retries":   func(s memcached.Stats) uint64 { return s.Retries },
		} {
			storeCounter(m, "memcached", name, func() float64 { return float64(f(memcachedTier.Stats())) })
		}

		const latency, help = "mirrornet_memcached_exchange_seconds", "Duration of memcached operations, " +
			"including retries and failures."
		m.Histogram(latency, help, map[string]string{"operation": "get"}, func() observe.Distribution {
			return distribution(memcachedTier.Stats().Gets)
		})
		m.Histogram(latency, help, map[string]string{"operation": "set"}, func() observe.Distribution {
			return distribution(memcachedTier.Stats().Sets)
		})
	}
}

// storeHelp holds the help text of each cache tier metric.
var storeHelp = map[string]string{
	"bytes":     "Bytes used by a cache tier.",
	"entries":   "Stored responses in a tier.",
	"queued":    "Writes queued for a tier.",
	"hits":      "Lookups that found a response in a tier.",
	"misses":    "Lookups that found no response in a tier, including failed lookups.",
	"stores":    "Responses written to a tier.",
	"evictions": "Responses evicted from a tier.",
	"errors":    "Failed operations of a tier, including timeouts.",
	"timeouts":  "Operations of a tier that timed out.",
	"unasked":   "Memcached operations skipped because the circuit breaker was open or all connections were busy.",
	"foreign":   "Unusable records: incomplete, damaged, in another format version, or written by another program.",
	"too_large": "Responses too large for a tier.",
	"dropped":   "Writes dropped because a tier's queue was full.",
	"retries":   "Memcached operations retried on a new connection.",
}

func storeGauge(m *observe.Metrics, tier, name string, f func() float64) {
	m.Gauge("mirrornet_store_"+name, storeHelp[name], map[string]string{"tier": tier}, f)
}

func storeCounter(m *observe.Metrics, tier, name string, f func() float64) {
	m.Counter("mirrornet_store_"+name+"_total", storeHelp[name], map[string]string{"tier": tier}, f)
}

func distribution(l memcached.Latency) observe.Distribution {
	d := observe.Distribution{Count: l.Count, Sum: l.Sum.Seconds(), Buckets: make(map[float64]uint64, len(l.Buckets))}
	for _, b := range l.Buckets {
		d.Buckets[b.Bound.Seconds()] = b.Count
	}
	return d
}

// versions returns the name, region and version of each live node.
func (r *reporter) versions() (rows [][]string) {
	for _, m := range r.node.hub.Complete(r.node.edge.Status()).Nodes {
		if m.Self || m.Membership == "alive" || m.Membership == "suspect" {
			rows = append(rows, []string{m.Name, string(m.Region), cmp.Or(m.Version, "unknown")})
		}
	}
	return rows
}

// outageHits adds up the cache hits of each dataset during the latest outage of its mirrored server.
func (r *reporter) outageHits() (sum float64) {
	report := r.node.edge.Status()
	datasets := report.Datasets
	if len(datasets) == 0 {
		datasets = []status.Dataset{{Origins: report.Origins}}
	}

	for _, d := range datasets {
		var hits uint64 // each mirror of a dataset counts the same hits
		for _, o := range d.Origins {
			if o.Upstream != nil {
				hits = max(hits, o.Upstream.EdgeHits)
			}
		}
		sum += float64(hits)
	}
	return sum
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}
