package origin

import (
	"context"
	"sync"
	"time"
)

// gateHold is the longest time for which one request keeps others from starting. Its client may be slow to read.
const gateHold = 2 * time.Second

// isShortOfMemory reports whether further requests would take the process beyond its memory. Long responses that wait
// for a reservation still hold their data. They show the shortage before the next garbage collection does.
func (a *admission) isShortOfMemory() bool {
	if a.processShort == nil {
		return false
	}
	return a.processShort() || a.waitingBytes.Load() >= a.memory.Limit/4
}

// start takes a request's first worker. While memory is short, the requests of an endpoint start one at a time.
// Requests that have started go on, because they free their memory only when they end.
//
// The caller calls end when the request holds no more data, even after an error.
func (p *permit) start(ctx context.Context) (end func(), err error) {
	end = func() {}

	// Memory may become short during the wait for the worker.
	if err := p.take(ctx); err != nil {
		return end, err
	}
	if p.canary || !p.admission.isShortOfMemory() {
		return end, nil
	}
	p.leave()

	gate, client := p.admission.gates[p.id], p.client
	if err := gate.Acquire(ctx, client); err != nil {
		return end, err
	}
	release := sync.OnceFunc(func() { gate.Release(client) })

	// The requests behind this one go on as soon as it has a worker, unless memory is short again by then.
	if err := p.take(ctx); err != nil || !p.admission.isShortOfMemory() {
		release()
		return end, err
	}

	timer := time.AfterFunc(gateHold, release)
	return func() {
		timer.Stop()
		release()
	}, nil
}
