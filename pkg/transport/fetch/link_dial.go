package fetch

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"time"

	"mirrornet/pkg/transport/link"
	"mirrornet/pkg/transport/rawio"
)

// dial opens a connection for a set's transport. Only an origin may get a plain one.
func (l *links) dial(ctx context.Context, set *linkSet, network, address string) (net.Conn, error) {
	if l.declined.Load() != nil {
		return l.dialer.DialContext(ctx, network, address)
	}

	order := orderOf(ctx)
	c, err := l.handshake(ctx, set, address, order)
	if err == nil || order.nodeKeys != nil {
		return c, err
	}

	// The origin has accepted the connection, and then closed it or kept silent. A server without TLS may do that, but so
	// does one of ours that restarts or hangs. The former fails in the same way after it has answered a plain request.
	if isUnanswered(err) {
		isRunning := l.answersPlainly(ctx, address)
		if !isRunning {
			return nil, err
		}

		c, err = l.handshake(ctx, set, address, order)
		if err == nil {
			return c, nil
		}
	}

	if !isUnanswered(err) && !errors.Is(err, link.ErrDeclined) {
		return nil, err
	}
	l.declined.Store(new(time.Now()))
	return l.dialer.DialContext(ctx, network, address)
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

// isUnanswered reports whether a handshake has failed without a refusal.
func isUnanswered(err error) bool {
	_, isHandshake := errors.AsType[handshakeError](err)
	return isHandshake && !errors.Is(err, link.ErrDeclined)
}

// handshake opens a link. Its error is that of a dial, because nothing of a request was sent.
func (l *links) handshake(ctx context.Context, set *linkSet, address string, order *linkOrder) (net.Conn, error) {
	c, err := l.dialer.connect(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}

	if err := l.encrypt(ctx, c, order); err != nil {
		c.Close()
		return nil, &net.OpError{Op: "dial", Net: "tcp", Addr: c.RemoteAddr(), Err: handshakeError{err}}
	}

	set.open.Add(1)
	c.links.Store(set)
	return c, nil
}

// encrypt puts TLS between c and its socket. So c counts only the bytes of requests, and never waits in Close.
func (l *links) encrypt(ctx context.Context, c *connection, order *linkOrder) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	// The connection may wait in the queue of a server that is busy or restarts, as a plain request would. So the
	// handshake outlasts the connect timeout for as long as its request waits.
	giveUp := func() { cancel(context.DeadlineExceeded) }
	limit := time.AfterFunc(l.dialer.timeout, func() { context.AfterFunc(order.Context, giveUp) })
	defer limit.Stop()

	keysBefore := order.linkKeys()
	secure, err := link.Open(ctx, rawConn{c.Conn, rawio.NewBelowTLS(c.Conn)})
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err != nil {
		return err
	}
	c.socket = secure

	if order.nodeKeys == nil {
		return nil
	}

	// A rotation may have added or retired the server's key while its answer was on the way.
	return link.Verify(secure, slices.Concat(keysBefore, order.linkKeys()))
}

// rawConn is a connection that reads and writes through package rawio.
type rawConn struct {
	net.Conn
	raw io.ReadWriter
}

func (c rawConn) Read(p []byte) (int, error)  { return c.raw.Read(p) }
func (c rawConn) Write(p []byte) (int, error) { return c.raw.Write(p) }

// answersPlainly reports whether a server responds to a plain request that holds nothing of a client.
func (l *links) answersPlainly(ctx context.Context, address string) bool {
	c, err := l.dialer.connect(ctx, "tcp", address)
	if err != nil {
		return false
	}
	defer c.Close()

	c.SetDeadline(time.Now().Add(l.dialer.timeout))
	fmt.Fprintf(c, "OPTIONS * HTTP/1.1\r\nHost: %s\r\nUser-Agent: mirrornet\r\nConnection: close\r\n\r\n", address)

	const longestHead = 64 << 10
	_, err = http.ReadResponse(bufio.NewReader(io.LimitReader(c, longestHead)), nil)
	return err == nil
}
