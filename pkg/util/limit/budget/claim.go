package budget

import (
	"container/list"
	"context"

	"mirrornet/pkg/util/limit/fairqueue"
)

// Kind is a use of memory. A request that holds a claim waits only for later kinds.
type Kind int

const (
	Head      Kind = iota // a long request head while it arrives
	Upload                // a long header, and the buffers in which a body arrives
	Passed                // the buffers of a body that is passed on while it arrives
	Decoder               // the window of a compressed request body
	Content               // a whole request body, with its parsed forms
	firstHop              // Content that one edge has forwarded; see Intake.Hops
	secondHop             // Content that two edges have forwarded
	lastHop               // Content that more edges have forwarded
	Stored                // a long record that is read from the disk or from memcached
	Miss                  // a request that waits for another server
	Fetched               // a response that a mirror has read in full
	Download              // the buffer of a file that is being sent
	Batch                 // the workers of a streamed batch
	Line                  // a very long line of such a batch
	Response              // a response that is being encoded or sent

	kinds
)

// Claim is memory that a client holds. It belongs to one goroutine. A nil Claim holds nothing.
type Claim struct {
	budget  *Budget
	account *account // nil after Release
	bytes   int64

	place   *list.Element // in account.waiters, while the claim waits
	granted chan struct{}
}

// separateClients is the number of a network's clients that get their own accounts in a class.
const separateClients = 8

type accountKey struct {
	network fairqueue.Network
	client  fairqueue.Client // zero in the account that a network's further clients share
	kind    Kind
	long    bool
}

func (k accountKey) shared() accountKey {
	k.client = fairqueue.Client{}
	return k
}

// account exists while a client holds or awaits memory of one class.
type account struct {
	accountKey
	class   *class
	held    int64
	waiters list.List     // of *Claim, oldest first
	turn    *list.Element // in class.rotation; nil without waiters
}

// Try claims n bytes without waiting. It returns nil if the client has no room.
func (b *Budget) Try(client fairqueue.Client, kind Kind, n int64) *Claim {
	b.mu.Lock()
	defer b.mu.Unlock()

	c := b.newClaim(client, kind, n)
	if c.account.turn != nil || !b.fits(c) {
		b.dropIfIdle(c.account)
		return nil
	}

	b.grant(c)
	return c
}

// Acquire claims n bytes, and waits for them until ctx ends. Waiting clients take turns.
func (b *Budget) Acquire(ctx context.Context, client fairqueue.Client, kind Kind, n int64) (*Claim, error) {
	b.mu.Lock()
	c := b.newClaim(client, kind, n)
	if c.account.class.rotation.Len() == 0 && b.fits(c) {
		b.grant(c)
		b.mu.Unlock()
		return c, nil
	}

	b.enqueue(c)
	b.serveClass(c.account.class)
	b.mu.Unlock()

	select {
	case <-c.granted:
		return c, nil
	case <-ctx.Done():
		c.Release()
		return nil, ctx.Err()
	}
}

// Release gives the memory back. Further calls do nothing.
func (c *Claim) Release() {
	if c == nil || c.account == nil {
		return
	}

	b := c.budget
	b.mu.Lock()
	defer b.mu.Unlock()

	if c.place != nil {
		b.dequeue(c)
	} else {
		b.count(c.account, -c.bytes)
	}
	b.dropIfIdle(c.account)
	c.account = nil

	if b.waiting.Load() > 0 {
		b.serveWaiters()
	}
}

// Shrink gives back all but n bytes of a granted claim.
func (c *Claim) Shrink(n int64) {
	b := c.budget
	b.mu.Lock()
	defer b.mu.Unlock()

	surplus := max(c.bytes-max(n, 1), 0)
	c.bytes -= surplus
	b.count(c.account, -surplus)
	b.serveWaiters()
}

// The caller of the methods below holds b.mu.

func (b *Budget) newClaim(client fairqueue.Client, kind Kind, n int64) *Claim {
	key := accountKey{client.Network(), client, kind, n > Short}
	if b.accounts[key] == nil && b.networks[key.shared()] >= separateClients {
		key = key.shared()
	}

	a := b.accounts[key]
	if a == nil {
		a = &account{accountKey: key, class: &b.classes[kind]}
		if key.long {
			a.class = &b.classes[kinds+kind]
		}

		if b.accounts == nil {
			b.accounts, b.networks = map[accountKey]*account{}, map[accountKey]int{}
		}
		b.accounts[key] = a
		b.networks[key.shared()]++
	}

	return &Claim{budget: b, account: a, bytes: max(n, 1)}
}

// fits reports whether c may be granted now.
func (b *Budget) fits(c *Claim) bool {
	a, limit := c.account, b.limit()
	if a.class.held == 0 {
		return true
	}

	// Long claims leave a quarter. Short ones leave an eighth for Reserve, and have a quarter whatever others hold.
	free := limit - b.used.Load()
	room := free - limit/4
	if !a.long {
		room = max(free-limit/8, limit/4-b.short)
	}

	left := room - c.bytes
	if a.held == 0 && c.bytes <= 2*RequestBytes { // an ordinary request of a new client passes a crowd
		return left+limit/4 >= 0
	}
	if a.held == 0 {
		return left >= 0
	}
	return a.held+c.bytes <= 2*left
}

func (b *Budget) grant(c *Claim) { b.count(c.account, c.bytes) }

func (b *Budget) count(a *account, n int64) {
	a.held += n
	a.class.held += n
	b.used.Add(n)
	if !a.long {
		b.short += n
	}
}

func (b *Budget) serveWaiters() {
	for i := range b.classes {
		b.serveClass(&b.classes[i])
	}
}

// serveClass grants the waiting claims that fit, one for each client in rotation. While a client that holds nothing
// waits, those behind it that hold something get no more, or a large claim would never fit.
func (b *Budget) serveClass(class *class) {
	starving := false

	for turn := class.rotation.Front(); turn != nil; {
		a := turn.Value.(*account)
		c := a.waiters.Front().Value.(*Claim)

		if (starving && a.held > 0) || !b.fits(c) {
			starving = starving || a.held == 0
			turn = turn.Next()
			continue
		}

		class.rotation.MoveToBack(turn)
		b.dequeue(c)
		b.grant(c)
		close(c.granted)

		turn, starving = class.rotation.Front(), false
	}
}

func (b *Budget) enqueue(c *Claim) {
	a := c.account
	c.place, c.granted = a.waiters.PushBack(c), make(chan struct{})
	b.waiting.Add(c.bytes)

	if a.turn == nil {
		a.turn = a.class.rotation.PushBack(a)
	}
}

func (b *Budget) dequeue(c *Claim) {
	a := c.account
	a.waiters.Remove(c.place)
	c.place = nil
	b.waiting.Add(-c.bytes)

	if a.waiters.Len() == 0 {
		a.class.rotation.Remove(a.turn)
		a.turn = nil
	}
}

func (b *Budget) dropIfIdle(a *account) {
	if a.held != 0 || a.turn != nil {
		return
	}

	delete(b.accounts, a.accountKey)
	b.networks[a.shared()]--
	if b.networks[a.shared()] == 0 {
		delete(b.networks, a.shared())
	}
}
