package origin

import (
	"context"
	"sync"
	"time"

	"mirrornet/pkg/internal/turns"
)

// gateHold is the longest time for which one request keeps others from starting. Its client may be slow to read.
const gateHold = 2 * time.Second

// memoryGate starts requests one at a time while memory is short. Requests that have started go on, because they free
// their memory only when they end.
type memoryGate struct {
	short func() bool // may be nil
	turn  *turns.Semaphore
}

// start gives p its first worker. The caller calls end when the request holds no more data, even after an error.
func (g *memoryGate) start(ctx context.Context, p *permit) (end func(), err error) {
	end = func() {}

	// Memory may have become short during the wait for the worker.
	if err := p.take(ctx); err != nil {
		return end, err
	}
	if p.canary || g.short == nil || !g.short() {
		return end, nil
	}
	p.leave()

	client := p.client
	if err := g.turn.Acquire(ctx, client); err != nil {
		return end, err
	}
	release := sync.OnceFunc(func() { g.turn.Release(client) })

	if !g.short() {
		release()
		return end, p.take(ctx)
	}

	timer := time.AfterFunc(gateHold, release)
	end = func() {
		timer.Stop()
		release()
	}
	return end, p.take(ctx)
}
