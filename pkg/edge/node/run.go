// Package node assembles the parts of an edge, runs them and stops them.
//
// [Run] is the whole life cycle. newNode lists the parts in the order in which they are created.
package node

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"syscall"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/util/observe"
)

// Run starts a node and serves until ctx is done, SIGINT or SIGTERM arrives, or a part fails. It then shuts the node
// down gracefully. It also returns after it has handed its sockets to a new process.
//
// Once the node serves, Run prints the URLs to open to terminal, unless that is nil.
func Run(ctx context.Context, c settings.Config, version string, logs *observe.Logs, terminal io.Writer) error {
	n, err := newNode(c, version, logs)
	if err != nil {
		return err
	}
	defer n.stopTracing()
	defer n.cache.close(n.logger)
	if err := n.cluster.claimName(ctx); err != nil {
		return err
	}
	var l listeners
	defer l.close()
	if err := l.open(n); err != nil {
		return settings.ExplainListen(err)
	}
	n.sockets.CloseUnused(n.logger)

	ctx, restoreSignals := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	ctx, release := n.cluster.departure.watch(ctx)
	defer release()

	t := newTasks()
	leave := n.start(ctx, t, &l)
	if terminal != nil {
		go io.WriteString(terminal, n.servingLines(&l)) // a paused terminal must not hold the node up
	}
	replaced := serveUntilReplaced(ctx, n, t, &l)
	restoreSignals() // a second signal kills the process

	var aborted, lost error
	if replaced {
		aborted, lost = stopAfterHandover(n, t, &l)
	} else {
		leave()
		aborted = stopServing(n, &l)
	}
	if aborted != nil {
		n.logger.Warn("aborted requests in flight", "error", aborted)
	}
	return errors.Join(lost, t.stop())
}

// start runs every part in the background. It returns a function that takes the node out of the network.
func (n *node) start(ctx context.Context, t *tasks, l *listeners) (leave func()) {
	t.start("regions", n.regions.Run)
	t.start("timeouts.send", n.stuckClients.Run)
	t.startExclusive("announcements", n.maps.Run)
	t.startExclusive("revisions", n.revisions.Run)
	t.startExclusive("drains", n.drains.Run)
	t.startExclusive("blocks", n.blocks.Run)
	n.geo.start(t)
	if n.cache.memcached != nil {
		t.start("memcached", n.cache.memcached.Run)
	}
	if n.cache.memory != nil {
		t.start("memory tier", n.cache.memory.Run)
	}
	stopOrders := func() {}
	if n.cert != nil {
		stopOrders = t.startExclusive("certificate", n.cert.Run).cancel
	}
	n.refresh() // the first probes must include the nodes that claimName found
	n.purgeLog.start(t)
	t.start("network changes", func(ctx context.Context) error {
		n.changes.follow(ctx, n.refresh)
		return nil
	})
	t.start("health", n.health.Run)
	t.start("edge", n.edge.Run)
	t.start("reload", n.reloader.reloadOnHangup)
	t.startExclusive("history", n.history.Run)
	events := t.startExclusive("events", n.hub.Run)
	var membership task
	if n.cluster.gossip != nil {
		membership = t.startExclusive("gossip", n.cluster.gossip.Run)
		n.cluster.startRoster(ctx, t)
	}
	followOriginKeys(t, n.originKeys, n.logger)
	n.inviter.start(t)
	warmUp(n)
	serveAndWarmCache(ctx, n, t, l)
	n.logServing(l)

	return func() {
		n.logger.Info("stopping", "node", n.config.Node)
		n.sockets.Stopping()
		n.edge.Drain()
		stopOrders()    // a node that has left cannot coordinate its certificate orders
		events.cancel() // dashboards reconnect to another node
		if n.cluster.gossip != nil {
			n.cluster.leaveGossip(membership)
		}
	}
}

// logServing logs the addresses of all listeners.
func (n *node) logServing(l *listeners) {
	c := n.config
	attrs := []any{"node", c.Node, "region", string(c.Region), "revision", n.maps.Map().Revision(), "version", n.version}
	attrs = append(attrs, "http", l.http.socket.Addr().String())
	if l.https != nil {
		attrs = append(attrs, "https", l.https.socket.Addr().String())
	}
	if l.dns != nil {
		attrs = append(attrs, "dns", l.dns.Addr().String())
	}
	if l.admin != nil {
		attrs = append(attrs, "admin", c.Admin)
	}
	if n.cluster.gossip != nil {
		attrs = append(attrs, "gossip", c.Gossip.String())
	}
	n.logger.Info("serving", attrs...)
}
