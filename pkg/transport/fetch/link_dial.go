package fetch

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"mirrornet/pkg/transport/link"
	"mirrornet/pkg/transport/rawio"
)

// dial opens a connection for a set's transport. Only an origin may get a plain one.
func (l *links) dial(ctx context.Context, set *linkSet, network, address string) (net.Conn, error) {
	if l.refusal.hasBegun() {
		return l.dialer.DialContext(ctx, network, address)
	}

	c, err := l.open(ctx, address)
	if err == nil {
		l.opened.Add(1)
		set.open.Add(1)
		c.links.Store(set)
		return c, nil
	}

	acceptsNoLink := errors.Is(err, link.ErrDeclined) || errors.Is(err, link.ErrDropped)
	if l.isNode || !acceptsNoLink {
		return nil, err
	}

	l.refusal.begin()
	return l.dialer.DialContext(ctx, network, address)
}

// open opens a link.
//
// A server may accept the connection, and then close it or keep silent. A filter or a server without TLS does that, but
// so does a server of ours that restarts, hangs or is slow. The error is [link.ErrDropped] only if all of this holds:
//
//  1. The server answers a plain request.
//  2. A second handshake after that gets no answer either.
//  3. No other handshake with the server has succeeded meanwhile.
func (l *links) open(ctx context.Context, address string) (*connection, error) {
	openedBefore := l.opened.Load()
	noneHasOpened := func() bool { return l.opened.Load() == openedBefore }

	probing, stopProbing := context.WithCancel(ctx)
	defer stopProbing()
	probe := sync.OnceValues(func() (time.Duration, error) { return l.askPlainly(probing, address) })
	answersPlainly := func() bool {
		_, err := probe()
		return err == nil
	}

	c, err := l.handshake(ctx, address, probeAfter, func() bool { return answersPlainly() && noneHasOpened() })
	if !isUnanswered(err) {
		return c, err
	}

	plainTook, plainErr := probe()
	if plainErr != nil {
		return nil, err
	}

	// A server that is slow with plain requests gets as much more time for the handshake.
	c, err = l.handshake(ctx, address, l.dialer.timeout+plainTook, noneHasOpened)
	if isUnanswered(err) && noneHasOpened() && ctx.Err() == nil {
		return nil, dialError(link.ErrDropped)
	}
	return c, err
}

// handshakeError means that a server has accepted a connection, but no link.
type handshakeError struct{ cause error }

func (e handshakeError) Error() string {
	if advice := link.Advice(e.cause); advice != "" {
		return fmt.Sprintf("%v; %s", e.cause, advice)
	}
	return "no handshake for an encrypted link: " + e.cause.Error()
}

func (e handshakeError) Unwrap() error { return e.cause }

// Timeout lets [net.OpError] report a handshake that has taken too long.
func (e handshakeError) Timeout() bool { return errors.Is(e.cause, context.DeadlineExceeded) }

// dialError returns a failed handshake as the error of a dial, because nothing of a request was sent.
func dialError(cause error) error {
	return &net.OpError{Op: "dial", Net: "tcp", Err: handshakeError{cause}}
}

// isUnanswered reports whether a server has accepted the connection, but has not answered the handshake.
func isUnanswered(err error) bool {
	_, isHandshake := errors.AsType[handshakeError](err)
	return isHandshake && !errors.Is(err, link.ErrDeclined) && !errors.Is(err, link.ErrOtherKey)
}

// handshake connects and performs one handshake. If the server keeps silent for the given time, isHopeless decides
// whether to give up. It may block.
func (l *links) handshake(ctx context.Context, address string, silence time.Duration,
	isHopeless func() bool) (*connection, error) {
	c, err := l.dialer.connect(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}

	ctx, giveUp := whileAwaited(ctx, max(l.dialer.timeout, silence))
	defer giveUp()

	watch := time.AfterFunc(silence, func() {
		if isHopeless() {
			giveUp()
		}
	})
	defer watch.Stop()

	if err := l.encrypt(ctx, c); err != nil {
		c.Close()
		return nil, dialError(err)
	}
	return c, nil
}

// whileAwaited returns a context that lasts for the given time, and then for as long as the dial's request waits. A
// connection may wait in the queue of a server that is busy or restarts, as a plain request would.
func whileAwaited(dial context.Context, atLeast time.Duration) (ctx context.Context, giveUp func()) {
	request := dial.Value(requestKey{}).(context.Context)

	ctx, cancel := context.WithCancelCause(dial)
	timeOut := func() { cancel(context.DeadlineExceeded) }
	limit := time.AfterFunc(atLeast, func() { context.AfterFunc(request, timeOut) })

	return ctx, func() {
		limit.Stop()
		timeOut()
	}
}

// encrypt puts TLS between c and its socket. So c counts only the bytes of requests, and never waits in Close.
func (l *links) encrypt(ctx context.Context, c *connection) (err error) {
	plain := rawConn{c.Conn, rawio.NewBelowTLS(c.Conn)}
	if l.isNode {
		c.socket, err = link.OpenToNode(ctx, plain, l.currentKeys)
	} else {
		c.socket, err = link.OpenToOrigin(ctx, plain)
	}

	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// rawConn is a connection that reads and writes through package rawio.
type rawConn struct {
	net.Conn
	raw io.ReadWriter
}

func (c rawConn) Read(p []byte) (int, error)  { return c.raw.Read(p) }
func (c rawConn) Write(p []byte) (int, error) { return c.raw.Write(p) }

// askPlainly sends a plain request that holds nothing of a client, and returns the time until its response.
func (l *links) askPlainly(ctx context.Context, address string) (time.Duration, error) {
	began := time.Now()
	c, err := l.dialer.connect(ctx, "tcp", address)
	if err != nil {
		return 0, err
	}

	ctx, giveUp := whileAwaited(ctx, l.dialer.timeout)
	defer giveUp()
	context.AfterFunc(ctx, func() { c.Close() })

	fmt.Fprintf(c, "OPTIONS * HTTP/1.1\r\nHost: %s\r\nUser-Agent: mirrornet\r\nConnection: close\r\n\r\n", address)

	const longestHead = 64 << 10
	_, err = http.ReadResponse(bufio.NewReader(io.LimitReader(c, longestHead)), nil)
	return time.Since(began), err
}
