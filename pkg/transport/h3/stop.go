package h3

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/http3"
)

const (
	// linger is the time after the last response in which a stopping server still retransmits lost packets.
	linger = time.Second
	// firstRequestTime is the time between a handshake and GOAWAY. The first request is usually on its way by then.
	firstRequestTime = 100 * time.Millisecond
)

// stopLimits are the times that a stopping server gives its clients.
type stopLimits struct {
	handshakes time.Duration // to complete a handshake
	idle       time.Duration // to disconnect, if no request is in flight
	reading    time.Duration // to disconnect after the last response
}

// finishHandshakes waits for the clients that are connecting. A closing listener would refuse them.
func (s *Server) finishHandshakes(ctx context.Context, limit time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	waitUntilZero(ctx, &s.handshakes, firstRequestTime, firstRequestTime)
}

// finishRequests sends GOAWAY and waits for requests in flight. quic-go alone would also wait for idle clients to
// disconnect. If ctx ends first, the result is context.DeadlineExceeded.
func (s *Server) finishRequests(ctx context.Context, inner *http3.Server, limits stopLimits) error {
	closing, closeAll := context.WithCancel(context.Background())
	defer closeAll()

	var aborted atomic.Bool
	go func() {
		defer closeAll()

		waiting, cancel := context.WithCancel(ctx)
		defer cancel()
		context.AfterFunc(closing, cancel)

		waitUntilZero(waiting, &s.requests.active, limits.idle, limits.reading)
		aborted.Store(s.requests.active.Load() > 0)
	}()

	_ = inner.Shutdown(closing) // fails only when closing ends
	if aborted.Load() {
		return context.DeadlineExceeded
	}
	return nil
}

// waitUntilZero returns when count has been zero for a time, or ctx is done. The time is first, unless count was above
// zero during the call; then it is later.
func waitUntilZero(ctx context.Context, count *atomic.Int64, first, later time.Duration) {
	end := time.Now().Add(first)
	for ctx.Err() == nil {
		if count.Load() > 0 {
			end = time.Now().Add(later)
		} else if time.Now().After(end) {
			return
		}
		time.Sleep(pollInterval)
	}
}

type handshakeKey struct{}

// beginHandshake counts a connection until endHandshake, or until the connection fails.
func (s *Server) beginHandshake(ctx context.Context, _ *quic.ClientInfo) (context.Context, error) {
	s.handshakes.Add(1)
	end := sync.OnceFunc(func() { s.handshakes.Add(-1) })
	context.AfterFunc(ctx, end)

	return context.WithValue(ctx, handshakeKey{}, end), nil
}

func endHandshake(ctx context.Context) { ctx.Value(handshakeKey{}).(func())() }
