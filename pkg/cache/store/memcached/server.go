package memcached

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"net"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/bradfitz/gomemcache/memcache"
	"github.com/sony/gobreaker/v2"

	"mirrornet/pkg/transport/rawio"
)

const (
	breakAfter = 5           // consecutive failures that open the breaker
	breakFor   = time.Second // delay before an open breaker allows a trial request
)

// These errors do not count against a server's health.
var (
	errAllInUse  = errors.New("store: all connections to memcached are in use")
	errCanceled  = errors.New("store: request canceled")
	errTooLarge  = errors.New("store: item is too large for memcached")
	errNoRoom    = errors.New("store: memcached is full and eviction is disabled")
	errPartOnly  = errors.New("store: timed out while reading several items")
	errLongReply = errors.New("store: the items are too long to read ahead")
)

// server is the client, concurrency limit and circuit breaker for one memcached server.
type server struct {
	name    string
	dialer  *dialer
	client  *memcache.Client
	ahead   *memcache.Client // reads ahead, and cuts a reply after readAheadBytes
	breaker *gobreaker.CircuitBreaker[struct{}]
	queue   queue
	slots   chan struct{} // semaphore for all requests except batched reads
	batcher batcher
	wait    time.Duration // maximum wait for a slot
	retries atomic.Uint64
	gets    latency
	sets    latency
}

// newClient returns a client that reads about maxReply bytes of a reply at most.
func newClient(d *dialer, timeout time.Duration, concurrency, maxReply int) *memcache.Client {
	client := memcache.NewFromSelector(d.server)
	client.Timeout = timeout
	client.MaxIdleConns = concurrency

	client.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
		// The shorter dial keeps a request's total below 100 ms with the defaults.
		ctx, cancel := context.WithTimeout(ctx, timeout/2)
		defer cancel()

		c, err := d.dial(ctx)
		if err != nil {
			return nil, err
		}
		return &exchangeConn{Conn: c, io: rawio.New(c), timeout: timeout, maxReply: maxReply, replied: true}, nil
	}
	return client
}

func newServer(name string, timeout time.Duration, concurrency int, log *slog.Logger) *server {
	d := newDialer(address(name))

	s := &server{
		name:   name,
		dialer: d,
		client: newClient(d, timeout, concurrency, math.MaxInt),
		ahead:  newClient(d, timeout, min(concurrency, maxBatches), readAheadBytes),
		slots:  make(chan struct{}, concurrency),
		wait:   timeout / 4,
		breaker: gobreaker.NewCircuitBreaker[struct{}](gobreaker.Settings{
			Name:        name,
			Timeout:     breakFor,
			ReadyToTrip: func(c gobreaker.Counts) bool { return c.ConsecutiveFailures >= breakAfter },
			IsSuccessful: func(err error) bool {
				return err == nil || isRefusal(err) || errors.Is(err, errPartOnly) || errors.Is(err, errLongReply)
			},
			OnStateChange: func(name string, from, to gobreaker.State) {
				switch to {
				case gobreaker.StateOpen:
					if from == gobreaker.StateClosed {
						log.Warn("memcached is not responding; continuing without it", "server", name)
					}
				case gobreaker.StateClosed:
					log.Info("memcached is responding again", "server", name)
				}
			},
		}),
	}

	s.batcher.init()
	return s
}

// get fetches the named items that exist. With an error, it returns those that have arrived.
func (s *server) get(ctx context.Context, via *memcache.Client, names []string) (map[string]*memcache.Item, error) {
	var items map[string]*memcache.Item

	err := s.do(ctx, &s.gets, func() (err error) {
		items, err = via.GetMulti(names)
		if err != nil && len(items) > 0 && isTimeout(err) {
			return fmt.Errorf("%w: %w", errPartOnly, err)
		}
		return err
	})
	return items, err
}

func (s *server) closeIdle() {
	s.client.Close()
	s.ahead.Close()
}

func (s *server) set(ctx context.Context, it *memcache.Item) error {
	return s.do(ctx, &s.sets, func() error { return refused(s.client.Set(it)) })
}

func (s *server) delete(ctx context.Context, name string) error {
	return s.do(ctx, &s.sets, func() error {
		if err := s.client.Delete(name); !errors.Is(err, memcache.ErrCacheMiss) {
			return err
		}
		return nil
	})
}

// do waits for a free slot and performs one round trip.
func (s *server) do(ctx context.Context, took *latency, once func() error) error {
	if s.open() { // an open breaker fails fast, without a slot
		return s.exchange(took, once)
	}
	if err := s.acquire(ctx); err != nil {
		return err
	}
	defer func() { <-s.slots }()
	return s.exchange(took, once)
}

// exchange performs one round trip through the breaker. It retries once if the server had closed the connection, for
// example by restarting.
func (s *server) exchange(took *latency, once func() error) error {
	_, err := s.breaker.Execute(func() (struct{}, error) {
		began := time.Now()
		err := once()
		if stale(err) {
			s.retries.Add(1)
			s.closeIdle() // the other idle connections are stale too
			err = once()
		}
		took.add(time.Since(began))
		return struct{}{}, err
	})
	return err
}

func (s *server) acquire(ctx context.Context) error {
	select {
	case s.slots <- struct{}{}:
		return nil
	default:
	}
	timer := time.NewTimer(s.wait)
	defer timer.Stop()
	select {
	case s.slots <- struct{}{}:
		return nil
	case <-timer.C:
		return errAllInUse
	case <-ctx.Done():
		return errCanceled
	}
}

func (s *server) open() bool { return s.breaker.State() != gobreaker.StateClosed }

// stale reports whether err means that the server closed the connection.
func stale(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) ||
		errors.Is(err, syscall.EPIPE) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, net.ErrClosed)
}

// refused maps memcached's untyped rejections of an item to errTooLarge and errNoRoom.
func refused(err error) error {
	switch {
	case err == nil:
		return nil
	case strings.Contains(err.Error(), "object too large"):
		return errTooLarge
	case strings.Contains(strings.ToLower(err.Error()), "server_error out of memory"):
		return errNoRoom
	}
	return err
}

// isRefusal reports whether err means that a working server has rejected an item.
func isRefusal(err error) bool { return errors.Is(err, errTooLarge) || errors.Is(err, errNoRoom) }

// exchangeConn applies one deadline to a round trip, from the first byte of the command to the last byte of the reply.
// The client library would restart the deadline for each item.
type exchangeConn struct {
	net.Conn
	io       io.ReadWriter // reads and writes Conn
	timeout  time.Duration
	maxReply int

	replied  bool // the next Write starts a round trip
	received int  // bytes in this round trip
}

// SetDeadline does nothing, because Write sets the deadline.
func (c *exchangeConn) SetDeadline(time.Time) error { return nil }

func (c *exchangeConn) Write(b []byte) (int, error) {
	if c.replied {
		c.replied = false
		c.received = 0
		if err := c.Conn.SetDeadline(time.Now().Add(c.timeout)); err != nil {
			return 0, err
		}
	}
	return c.io.Write(b)
}

func (c *exchangeConn) Read(b []byte) (int, error) {
	c.replied = true
	if c.received >= c.maxReply {
		return 0, errLongReply
	}

	n, err := c.io.Read(b)
	c.received += n
	return n, err
}

// isTimeout reports whether err is an I/O or dial timeout.
func isTimeout(err error) bool {
	var timeout net.Error
	var dial *memcache.ConnectTimeoutError // does not implement net.Error
	return (errors.As(err, &timeout) && timeout.Timeout()) || errors.As(err, &dial)
}
