package node

import (
	"context"
	"errors"
	"time"

	"mirrornet/pkg/transport/sockets"
)

const (
	shutdownTimeout = 30 * time.Second // for requests in flight when the node stops
	handoverTimeout = 15 * time.Minute // for requests in flight while a new process serves
	handoverGrace   = 10 * time.Second // for the next request on an open connection
)

// stopAfterHandover finishes the requests of a process that has a successor. Other nodes see no change. lost is not nil
// if the successor has failed meanwhile.
func stopAfterHandover(n *node, t *tasks, l *listeners) (aborted, lost error) {
	if n.cluster.gossip != nil {
		n.cluster.gossip.KeepMembership()
	}
	t.cancelExclusive()
	n.edge.EndStreams()

	ctx, cancel := context.WithTimeout(context.Background(), handoverTimeout)
	defer cancel()

	watching, stopWatching := context.WithCancel(context.Background())
	failure := make(chan error, 1)
	go func() { failure <- watchSuccessor(watching, n, cancel) }()

	aborted = errors.Join(l.connections.Drain(ctx, handoverGrace), l.shutdown(ctx))
	stopWatching()
	return aborted, <-failure
}

// watchSuccessor logs and returns a failure of the new process. It calls abort if systemd cannot start the node again
// before this process exits.
func watchSuccessor(ctx context.Context, n *node, abort func()) error {
	mustExit, err := n.sockets.Successor().Wait(ctx)
	if err != nil {
		n.logger.Error("the new process has ended, so the node is down until it is started again", "error", err)
	}
	if mustExit {
		abort()
	}
	return err
}

// stopServing finishes the requests of a node that has left the network.
func stopServing(n *node, l *listeners) error {
	activated := n.sockets.Activated()
	switch {
	case n.cluster.gossip == nil: // the clients of a standalone node cannot move
	case activated:
		time.Sleep(quietTime) // later clients wait for the next process
	default:
		waitForQuiet(context.Background(), l.public...)
	}
	ctx, cancel := context.WithTimeout(context.Background(), shutdownTimeout)
	defer cancel()
	if activated { // shutdown reports a timeout
		n.edge.EndStreams()
		l.endKeepAlive()
		l.finishWhileAccepting(ctx)
		l.stopAccepting()
		// A download may have used up ctx, and the clients that were just accepted still need time.
		ctx, cancel = context.WithTimeout(context.Background(), lastRequestsTimeout(ctx))
		defer cancel()
		_ = l.connections.Drain(ctx, sockets.ExitGrace)
	}
	return l.shutdown(ctx)
}

// finishWhileAccepting returns when no request is left or ctx ends. The next process starts only after this one has
// exited, so this one keeps accepting clients. It pauses briefly to end the last connections, and resumes if one of
// them turns out to be long.
func (l *listeners) finishWhileAccepting(ctx context.Context) {
	for ctx.Err() == nil {
		l.connections.Resume()
		_ = l.connections.DrainExisting(ctx, sockets.ExitGrace) // fails only if ctx ends
		if l.http3 != nil {
			l.http3.requests.waitForExisting(ctx)
		}

		drained := l.connections.DrainPaused(ctx, sockets.ExitGrace) == nil
		if drained && (l.http3 == nil || l.http3.stopSoon(ctx)) {
			return
		}
	}
}

// lastRequestsTimeout returns the time that ctx has left, but at least two seconds.
func lastRequestsTimeout(ctx context.Context) time.Duration {
	end, _ := ctx.Deadline()
	return max(time.Until(end), 2*time.Second)
}

func (l *listeners) endKeepAlive() {
	l.fastPath.Bypass()
	if l.secureFastPath != nil {
		l.secureFastPath.Bypass()
	}
	l.connections.EndKeepAlive()
}

// stopAccepting closes this process's HTTP sockets. When it returns, l.connections has every accepted connection.
func (l *listeners) stopAccepting() {
	if l.http3 != nil {
		l.http3.stopAccepting()
	}
	for _, h := range []*httpListener{l.http, l.https, l.admin} {
		if h != nil {
			h.socket.Close()
			<-h.task.done
		}
	}
}
