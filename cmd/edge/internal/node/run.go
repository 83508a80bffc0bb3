// Package node assembles the parts of an edge, runs them and stops them.
//
// [Run] is the whole life cycle. newNode lists the parts in the order in which they are created.
package node

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/observe"
)

// Run starts a node and serves until ctx is done, SIGINT or SIGTERM arrives, or a part fails. It then shuts the node
// down gracefully.
func Run(ctx context.Context, c settings.Config, version string, logs *observe.Logs) error {
	limitMemory(MemoryLimit(c.Memory, os.Getenv))
	n, err := newNode(c, version, logs)
	if err != nil {
		return err
	}
	defer n.stopTracing()
	if err := n.claimName(ctx); err != nil {
		return err
	}
	var l listeners
	defer l.close()
	if err := l.open(n); err != nil {
		return err
	}

	ctx, restoreSignals := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	t := newTasks()
	shutdown := n.start(t, &l)
	select {
	case <-ctx.Done():
	case <-t.failed:
	}
	restoreSignals() // a second signal kills the process
	shutdown()
	return t.stop()
}

// start runs every part in the background. It returns a function that takes the node out of service.
func (n *node) start(t *tasks, l *listeners) (shutdown func()) {
	t.start("regions", n.regions.Run)
	t.start("announcements", n.maps.Run)
	t.start("drains", n.drains.Run)
	if c := n.config; c.Regions != "" || c.GeoDatabase != "" || c.ASNDatabase != "" { // a single edge needs no database
		t.start("geoip", n.geo.Run)
	}
	if n.cache.memcached != nil {
		t.start("memcached", n.cache.memcached.Run)
	}
	if n.cache.memory != nil {
		t.start("memory tier", n.cache.memory.Run)
	}
	if n.cert != nil {
		t.start("certificate", n.cert.Run)
	}
	t.start("health", n.health.Run)
	t.start("edge", n.edge.Run)
	t.start("reload", n.reloadOnHangup)
	t.start("history", n.history.Run)
	events := t.start("events", n.live.Run)
	var membership task
	if n.gossip != nil {
		membership = t.start("gossip", n.gossip.Run)
	}
	l.serve(t, n)
	n.logServing(l)

	return func() {
		n.logger.Info("stopping", "node", n.config.Node)
		n.edge.Drain()
		events.cancel()      // dashboards reconnect to another node
		if n.gossip != nil { // the clients of a standalone node cannot move, so it does not wait for them
			membership.cancel()
			<-membership.done
			waitForQuiet(context.Background(), l.public...)
		}
		if err := l.shutdown(); err != nil {
			n.logger.Warn("aborted requests in flight", "error", err)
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
	if n.gossip != nil {
		attrs = append(attrs, "gossip", c.Gossip.String())
	}
	n.logger.Info("serving", attrs...)
}
