// Package turns lets clients take turns at something scarce. [Semaphore] shares a known number of places. [Gate]
// shares a server whose capacity it has to measure.
//
// At a Gate, each client may always have four requests in progress. Further ones start until their response time has
// grown by 30%, and the rest wait. The queue thus forms here and not at the server, and a client with few requests
// passes it. Long polls and a slow server hold nobody back, and a request starts out of turn after 10 s.
package turns

import (
	"container/list"
	"net/netip"
)

// Client identifies a client. The zero Client stands for all clients whose address is unknown.
type Client struct{ network netip.Addr }

// ClientOf returns the client with an address. All addresses of an IPv6 /64 are one client, as in package ratelimit.
func ClientOf(address netip.Addr) Client {
	address = address.Unmap().WithZone("")
	if address.Is6() {
		address = netip.PrefixFrom(address, 64).Masked().Addr()
	}

	return Client{address}
}

// table counts the places that each client holds, and hands out free ones in rotation. Its owner locks it.
type table struct {
	share int // places that each client has to itself
	extra int // places in use beyond the shares

	accounts map[Client]*account
	rotation list.List // of the accounts that have waiters
}

// account exists while a client holds a place or waits for one.
type account struct {
	client   Client
	held     int
	released uint64        // counts the places given back
	waiters  list.List     // of *waiter, oldest first
	turn     *list.Element // in table.rotation; nil without waiters
	closed   bool          // its places do not count
}

// waiter is one request in a client's queue.
type waiter struct {
	account *account
	place   *list.Element // in account.waiters; nil once it is served
	served  chan struct{}
}

func (t *table) account(client Client) *account {
	a := t.accounts[client]
	if a != nil {
		return a
	}

	if t.accounts == nil {
		t.accounts = map[Client]*account{}
	}
	a = &account{client: client}
	t.accounts[client] = a

	return a
}

// tryTake takes a place if one is free and nobody waits for it. limit is the number of places beyond the shares.
func (t *table) tryTake(a *account, limit int) bool {
	ownIsFree := a.held < t.share
	extraIsFree := t.extra < limit && t.rotation.Len() == 0
	if !ownIsFree && !extraIsFree {
		return false
	}

	t.take(a)
	return true
}

func (t *table) take(a *account) {
	a.held++
	if a.held > t.share && !a.closed {
		t.extra++
	}
}

// release gives back a place and serves the waiters that then fit.
func (t *table) release(a *account, limit int) {
	if a.held > t.share && !a.closed {
		t.extra--
	}
	a.held--
	a.released++

	if a.held < t.share && a.turn != nil {
		t.serve(a)
	}
	t.fill(limit)
	t.dropIfIdle(a)
}

// fill hands the free places to the waiting clients, one each in rotation.
func (t *table) fill(limit int) {
	for t.extra < limit && t.rotation.Len() > 0 {
		next := t.rotation.Front()
		t.rotation.MoveToBack(next)
		t.serve(next.Value.(*account))
	}
}

// serve gives a place to the client's oldest waiter.
func (t *table) serve(a *account) {
	w := a.waiters.Front().Value.(*waiter)

	t.take(a)
	t.dequeue(w)
	close(w.served)
}

func (t *table) enqueue(a *account) *waiter {
	w := &waiter{account: a, served: make(chan struct{})}
	w.place = a.waiters.PushBack(w)

	if a.turn == nil {
		a.turn = t.rotation.PushBack(a)
	}

	return w
}

func (t *table) dequeue(w *waiter) {
	a := w.account
	a.waiters.Remove(w.place)
	w.place = nil

	if a.waiters.Len() == 0 {
		t.rotation.Remove(a.turn)
		a.turn = nil
	}
}

// cancel removes a waiter. If it was served meanwhile, its place goes to the next one.
func (t *table) cancel(w *waiter, limit int) {
	if w.place == nil {
		t.release(w.account, limit)
		return
	}

	t.dequeue(w)
	t.dropIfIdle(w.account)
}

// closeAccount serves all waiters of a client and stops counting its places. The client starts anew.
func (t *table) closeAccount(a *account) {
	t.extra -= max(0, a.held-t.share)
	a.closed = true
	delete(t.accounts, a.client)

	for a.turn != nil {
		t.serve(a)
	}
}

func (t *table) dropIfIdle(a *account) {
	if a.held == 0 && a.turn == nil && !a.closed {
		delete(t.accounts, a.client)
	}
}
