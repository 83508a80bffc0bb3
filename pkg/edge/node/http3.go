package node

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"mirrornet/pkg/transport/h3"
	"mirrornet/pkg/transport/sockets"
)

// An http3Listener serves HTTP/3 on the UDP port of the HTTPS listener.
type http3Listener struct {
	socket   net.PacketConn
	server   *h3.Server
	requests requestCounter
	task     task
	aborted  error // set before the task is done
	passedOn bool  // a successor reads the socket
}

// newHTTP3Listener takes the pipes to older processes, and offers them to the next one.
func newHTTP3Listener(set *sockets.Set, socket net.PacketConn, c h3.Config) *http3Listener {
	l := &http3Listener{socket: socket}
	c.Handler = l.requests.count(c.Handler)

	kind := h3.PipeKind(socket.LocalAddr())
	l.server = h3.NewServer(socket, c, set.TakePipes(kind))
	set.OfferPipes(kind, l.server.Pipes())
	return l
}

func (l *http3Listener) serve(t *tasks) {
	l.task = t.start("listen.http3", func(ctx context.Context) error {
		defer l.socket.Close() // other downloads may keep this process alive, and a new one may need the port

		err := l.server.Run(ctx)
		if errors.Is(err, context.DeadlineExceeded) {
			l.aborted, err = err, nil
		}
		return err
	})
}

// handOver leaves the socket to a successor that forwards packets. Any other successor waits for the socket, or does
// not use it, so the server then stops within shutdownTimeout.
func (l *http3Listener) handOver(successor *sockets.Successor) {
	l.passedOn = successor.TookPipes(h3.PipeKind(l.socket.LocalAddr()))
	if l.passedOn {
		l.server.HandOver(handoverGrace)
	}
}

func (l *http3Listener) stopAccepting() {
	if !l.passedOn {
		l.task.cancel()
	}
}

// stopSoon stops the server unless a request is long. It reports whether the server has ended.
func (l *http3Listener) stopSoon(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 3*sockets.ExitGrace)
	defer cancel()

	brief, cancel := context.WithTimeout(ctx, sockets.ExitGrace)
	defer cancel()
	if !l.requests.waitForExisting(brief) {
		return false
	}

	l.stopAccepting()
	select {
	case <-l.task.done:
		return true
	case <-ctx.Done():
		return false
	}
}

// shutdown stops the server and waits for requests in flight until ctx is done.
func (l *http3Listener) shutdown(ctx context.Context) error {
	defer context.AfterFunc(ctx, l.server.Abort)()

	l.stopAccepting()
	<-l.task.done
	return l.aborted
}

// A requestCounter counts requests in flight, apart for each call of waitForExisting.
type requestCounter struct {
	current atomic.Pointer[atomic.Int64]
	earlier []*atomic.Int64
}

// count wraps a handler. It may be called once.
func (c *requestCounter) count(next http.Handler) http.Handler {
	c.current.Store(new(atomic.Int64))

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		active := c.current.Load()
		active.Add(1)
		defer active.Add(-1)

		next.ServeHTTP(w, r)
	})
}

// waitForExisting waits for the requests that are in flight now. It reports false if ctx ends first.
func (c *requestCounter) waitForExisting(ctx context.Context) bool {
	c.earlier = append(c.earlier, c.current.Swap(new(atomic.Int64)))

	for _, active := range c.earlier {
		for active.Load() > 0 {
			if ctx.Err() != nil {
				return false
			}
			time.Sleep(10 * time.Millisecond)
		}
	}
	return true
}
