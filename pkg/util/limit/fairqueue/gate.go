package fairqueue

import (
	"context"
	"errors"
	"sync"
	"time"
)

const (
	// Share is the number of requests that each client may have in progress without waiting.
	Share = 4
	// NetworkShare limits the sum of the shares in one network. It leaves room for the neighbours of a heavy client.
	NetworkShare = Share + 2
	// MaxWaiting is the length of one client's queue.
	MaxWaiting = 1024
	// MaxWait is the time after which a request goes ahead out of turn.
	MaxWait = 10 * time.Second

	// slowAfter is the least time without a response after which a client's requests count as slow, not as queued.
	slowAfter = time.Second
)

// ErrFull means that a client has [MaxWaiting] requests in its queue.
var ErrFull = errors.New("fairqueue: the client's queue is full")

// Gate stands in front of a server that serves requests in the order of their arrival. It moves that server's queue to
// itself, where clients take turns. The zero Gate is ready and safe for concurrent use.
type Gate struct {
	mu       sync.Mutex
	table    table
	capacity capacity
}

// Turn is a request's place behind a Gate. The zero Turn holds none.
type Turn struct {
	// Waited is true if the request was queued.
	Waited bool

	gate    *Gate
	account *account
	began   time.Time
	heavy   bool // the client had used its whole share
	extra   int
}

// Enter waits for the client's turn. Unless it fails, the caller must call [Turn.Leave].
func (g *Gate) Enter(ctx context.Context, client Client) (Turn, error) {
	g.mu.Lock()
	defer g.mu.Unlock()

	g.table.share = Share
	a := g.table.account(client)

	limit := 0
	if !g.table.ownIsFree(a) {
		now := time.Now()
		g.capacity.demand(now)
		limit = g.capacity.places(now)
	}

	if g.table.tryTake(a, limit) {
		return g.turn(a), nil
	}
	if a.waiters.Len() >= MaxWaiting {
		return Turn{}, ErrFull
	}

	if err := g.wait(ctx, g.table.enqueue(a)); err != nil {
		return Turn{}, err
	}

	turn := g.turn(a)
	turn.Waited = true
	return turn, nil
}

// HasUsedShare reports whether the client's next request may have to wait.
func (g *Gate) HasUsedShare(client Client) bool {
	g.mu.Lock()
	defer g.mu.Unlock()

	a, n := g.table.accounts[client], g.table.networks[client.Network()]
	return (a != nil && a.held >= Share) || (n != nil && n.inShares >= NetworkShare)
}

// wait returns when w holds a place, or ctx ends. The caller holds g.mu, which wait releases while it blocks.
func (g *Gate) wait(ctx context.Context, w *waiter) error {
	a, deadline := w.account, time.Now().Add(MaxWait)

	// With a server this slow, the queue would start out of turn anyway. It would only delay the server's stored answers.
	if 2*g.capacity.baseline >= MaxWait {
		g.table.closeAccount(a)
	}

	for w.place != nil {
		released, releasedInNetwork := a.released, a.network.released
		timer := time.NewTimer(min(max(slowAfter, 2*g.capacity.baseline), time.Until(deadline)))

		g.mu.Unlock()
		select {
		case <-w.served:
		case <-timer.C:
		case <-ctx.Done():
		}
		timer.Stop()
		g.mu.Lock()

		now := time.Now()
		g.capacity.lastHeavy = now

		switch {
		case ctx.Err() != nil:
			g.table.cancel(w, g.capacity.places(now))
			return context.Cause(ctx)
		case w.place == nil:
		case a.network.released == releasedInNetwork: // long polls or a hung server: waiting would help nobody
			g.table.closeNetwork(a.network)
		case a.released == released && a.held >= Share: // likewise, beside neighbours that get responses
			g.table.closeAccount(a)
		case !now.Before(deadline):
			g.table.count(a, 1)
			g.table.dequeue(w)
		}
	}

	return nil
}

// turn describes a place that a has just taken. The caller holds g.mu.
func (g *Gate) turn(a *account) Turn {
	heavy := !g.table.ownIsFree(a) && !a.closed
	return Turn{gate: g, account: a, began: time.Now(), heavy: heavy, extra: g.table.extra}
}

// ReleaseWaiters starts all requests that the turn's network has waiting. It is for a server that combines requests:
// that server gets faster with more of them, although each takes longer.
func (t Turn) ReleaseWaiters() {
	g := t.gate
	if g == nil {
		return
	}

	g.mu.Lock()
	defer g.mu.Unlock()

	current := g.table.networks[t.account.client.Network()]
	if current != nil && current.turn != nil {
		g.table.closeNetwork(current)
	}
}

// Leave gives back the place. answered tells whether the server responded; only then is the time measured.
func (t Turn) Leave(answered bool) {
	g := t.gate
	if g == nil {
		return
	}

	g.mu.Lock()
	defer g.mu.Unlock()

	now := time.Now()
	s := sample{began: t.began, ended: now, extra: t.extra}
	if answered && t.heavy {
		g.capacity.observe(s)
	}
	if answered && t.account.network.extra() > 0 {
		g.capacity.prolongBurst(s, g.table.rotation.Len() > 0)
	}
	g.table.release(t.account, g.capacity.places(now))
}
