package sockets

import (
	"context"
	"errors"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// A gate pauses listeners. Their new clients wait in the kernel, for this process or for the next one.
type gate struct {
	mu        sync.Mutex
	listeners []*net.TCPListener
	resumed   chan struct{} // nil unless paused
}

// Pausable returns a listener that [Connections.DrainPaused] can pause. l must be a result of [Set.Listen].
func (cs *Connections) Pausable(l net.Listener) net.Listener {
	g := &cs.gate
	g.mu.Lock()
	defer g.mu.Unlock()

	g.listeners = append(g.listeners, l.(*net.TCPListener))
	closed := make(chan struct{})
	return &pausable{Listener: l, owner: cs, closed: closed, markClosed: sync.OnceFunc(func() { close(closed) })}
}

// DrainPaused is like Drain, but it first pauses the listeners, and gives up after twice the grace time. It serves a
// process that must exit before its successor starts. After an error, that process calls [Connections.Resume] and
// [Connections.DrainExisting] and tries again. A download then does not prolong the time in which nobody accepts.
func (cs *Connections) DrainPaused(ctx context.Context, grace time.Duration) error {
	cs.gate.pause()

	ctx, cancel := context.WithTimeout(ctx, 2*grace)
	defer cancel()
	return cs.Drain(ctx, grace)
}

// Resume makes paused listeners accept clients again.
func (cs *Connections) Resume() {
	g := &cs.gate
	g.mu.Lock()
	defer g.mu.Unlock()

	if g.resumed != nil {
		g.setDeadline(time.Time{})
		close(g.resumed)
		g.resumed = nil
	}
}

func (g *gate) pause() {
	g.mu.Lock()
	defer g.mu.Unlock()

	if g.resumed == nil {
		g.resumed = make(chan struct{})
		g.setDeadline(time.Unix(1, 0))
	}
}

func (g *gate) setDeadline(t time.Time) {
	for _, l := range g.listeners {
		_ = l.SetDeadline(t) // fails only if l is closed
	}
}

// wait returns when the gate is open or closed ends.
func (g *gate) wait(closed <-chan struct{}) {
	g.mu.Lock()
	resumed := g.resumed
	g.mu.Unlock()

	if resumed != nil {
		select {
		case <-resumed:
		case <-closed:
		}
	}
}

type pausable struct {
	net.Listener
	owner      *Connections
	closed     chan struct{}
	markClosed func()
}

func (l *pausable) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
			l.owner.freeFiles() // net/http tries again
		}
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return c, err
		}
		l.owner.gate.wait(l.closed)
	}
}

func (l *pausable) Close() error {
	defer l.markClosed()
	return l.Listener.Close()
}
