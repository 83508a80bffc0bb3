package node

import (
	"context"
	"log/slog"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/observe"
)

// purgeLog holds the parts that replicate and save the node's purges.
type purgeLog struct {
	network   *purge.Network
	archive   *purge.Archive
	relatives *purge.Relatives
}

func openPurgeLog(c settings.Config, logger *slog.Logger, restarts *restarts, cache *tiers, keys *keyring,
	cl *cluster, probes *health.Health) (*purgeLog, error) {
	p := new(purgeLog)
	log := purge.NewLog(purge.LogConfig{Node: c.Node})
	p.relatives = purge.NewRelatives(log)

	saved := purge.ArchiveConfig{Log: log, Logger: logger}
	if old := restarts.inherited; old != nil && old.Purges != nil {
		if err := p.relatives.Join(context.Background(), old.Purges); err != nil {
			return nil, err
		}
	}
	if c.State != "" {
		saved.Folder = purge.Folder(c.State)
	}

	if m := cache.memcached; m != nil {
		blobs := memcachedStorage{memcached: m}
		if cl.gossip != nil { // standalone nodes share one log, as they share the responses
			blobs.suffix = " " + c.Node
		}
		saved.Cache, saved.Restored = blobs, m.SuspendReads()
	}
	if cache.disk != nil {
		saved.Disk = cache.disk
	}

	p.archive = purge.OpenArchive(context.Background(), saved)
	network := purge.Config{Self: rollout.Peer{Node: c.Node, Region: string(c.Region), URL: c.Advertise},
		Log: log, Archive: p.archive, Relatives: p.relatives}
	if cl.gossip != nil {
		network.Peers = cl.knownPeers
		network.Unlisted = cl.unlisted
		network.Probed = func(node string) purge.Probe {
			t := probes.View().Status["node "+node]
			return purge.Probe{Summary: t.Purges, Sent: t.Asked, Arrived: t.Asked.Add(t.LastRTT)}
		}
		network.Keys = keys.gossipKeys
		network.Transport = fetch.NewPool(c.Roots, fetch.ConnectTimeout).ToNodes(keys.hopKeys)
	}

	p.network = purge.New(network)
	return p, nil
}

// start runs the parts. They outlast a handover, because the old process still serves its open connections.
func (p *purgeLog) start(t *tasks) {
	t.start("purge archive", p.archive.Run)
	t.start("purges", func(ctx context.Context) error {
		defer p.relatives.Close()
		return p.network.Run(ctx)
	})
}

// memcachedStorage keeps the purge log beside the responses that it applies to.
type memcachedStorage struct {
	memcached *memcached.Store
	suffix    string
}

func (s memcachedStorage) Load(ctx context.Context, part string) ([]byte, error) {
	return s.memcached.LoadBlob(ctx, part+s.suffix)
}

func (s memcachedStorage) Save(ctx context.Context, part string, data []byte) error {
	return s.memcached.SaveBlob(ctx, part+s.suffix, data)
}

func (p *purgeLog) registerMetrics(m *observe.Metrics) {
	log := p.network.Log()
	m.Counter("mirrornet_purges_issued_total", "Purges that started on this node.", nil,
		func() float64 { return float64(log.Stats().Issued) })
	m.Counter("mirrornet_purges_applied_total", "Purges of all nodes that this process has applied or restored.", nil,
		func() float64 { return float64(log.Stats().Applied) })
	m.Counter("mirrornet_purge_gaps_total", "Times that this node dropped its cache because it was away too long.", nil,
		func() float64 { return float64(log.Stats().Gaps) })
	m.Gauge("mirrornet_purge_log_bytes", "Size of the remembered purges.", nil,
		func() float64 { return float64(log.Stats().Bytes) })
	m.Counter("mirrornet_purge_unconfirmed_total", "Missing confirmations in this node's receipts.", nil,
		func() float64 { return float64(p.network.Stats().Unconfirmed) })
	m.Counter("mirrornet_purge_messages_refused_total", "Purge messages without a valid signature.", nil,
		func() float64 { return float64(p.network.Stats().Refused) })
	m.Gauge("mirrornet_purge_lost_nodes", "Nodes with which this node cannot exchange purges.", nil,
		func() float64 { return float64(p.network.Stats().Lost) })
	m.Counter("mirrornet_purge_save_failures_total", "Failed attempts to save the purge log.", nil,
		func() float64 { return float64(p.archive.Failures()) })
}
