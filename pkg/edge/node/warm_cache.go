package node

import (
	"context"
	"net"
	"net/http"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/settings"
)

// briefCopy is how long the listeners wait for the cache. A node that once reports that it is not ready must pass four
// probes before it gets clients.
const briefCopy = 200 * time.Millisecond

func warmStart(c settings.Config, cache *tiers, keys *keyring) edge.WarmStart {
	return edge.WarmStart{Time: c.WarmTime, Bandwidth: c.WarmBandwidth,
		Bytes: c.Memory - cache.fastPathShare(c.Memory),
		Keys:  keys.gossipKeys}
}

// serveAndWarmCache starts the listeners and returns when the cache is warm or ctx ends.
func serveAndWarmCache(ctx context.Context, n *node, t *tasks, l *listeners) {
	if old := n.restarts.inherited; old != nil { // the old process serves meanwhile
		n.edge.WarmUp(ctx, old.Cache)
	}
	copying := t.start("warm start", func(context.Context) error {
		n.edge.WarmUp(ctx, nil)
		return nil
	})
	select {
	case <-copying.done:
	case <-time.After(briefCopy):
	}
	l.serve(t)
	<-copying.done
}

// offerCache serves the cache to a successor until stop is called. It uses a port of its own, because the successor
// shares the other sockets.
func offerCache(n *node) (offer *edge.Predecessor, stop func()) {
	handler, token := n.edge.OfferCache()
	if token == "" {
		return nil, func() {}
	}
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		n.logger.Warn("cannot pass the cache to the new process", "error", err)
		return nil, func() {}
	}
	server := &http.Server{Handler: handler, ReadHeaderTimeout: 10 * time.Second}
	go server.Serve(socket)
	return &edge.Predecessor{URL: "http://" + socket.Addr().String(), Token: token}, func() { server.Close() }
}
