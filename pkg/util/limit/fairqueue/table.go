// Package fairqueue lets clients take turns at something scarce. [Semaphore] shares a known number of places. [Gate]
// shares a server whose capacity it has to measure.
//
// At a Gate, each client may have four requests in progress. Further ones start until their response time has
// grown by 30%, and the rest wait. The queue thus forms here and not at the server, and a client with few requests
// passes it. Long polls and a slow server hold nobody back, and a request starts out of turn after 10 s.
//
// Networks take turns first, and their clients within them. The shares of a network's clients add up to six at most,
// so a network gains little by using many addresses. Up to 128 further requests need not wait while the server keeps
// its speed, so a class of people does not queue at an idle server.
package fairqueue

import "container/list"

// table counts the places that each client holds, and hands out free ones in rotation. Its owner locks it.
type table struct {
	share int // places that each client has to itself
	extra int // places in use beyond the shares

	accounts map[Client]*account
	networks map[Network]*network
	rotation list.List // of the networks that have waiters
}

// network exists while one of its clients has an open account.
type network struct {
	held     int
	inShares int           // the part of held that is within the clients' shares
	released uint64        // counts the places given back
	accounts list.List     // of the open ones
	rotation list.List     // of the accounts that have waiters
	turn     *list.Element // in table.rotation; nil without waiters
}

// extra returns the number of places that the network holds beyond its share.
func (n *network) extra() int { return n.held - min(n.inShares, NetworkShare) }

// account exists while a client holds a place or waits for one.
type account struct {
	client   Client
	network  *network
	member   *list.Element // in network.accounts
	held     int
	released uint64        // counts the places given back
	waiters  list.List     // of *waiter, oldest first
	turn     *list.Element // in network.rotation; nil without waiters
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
		t.accounts, t.networks = map[Client]*account{}, map[Network]*network{}
	}

	n := t.networks[client.Network()]
	if n == nil {
		n = new(network)
		t.networks[client.Network()] = n
	}

	a = &account{client: client, network: n}
	a.member = n.accounts.PushBack(a)
	t.accounts[client] = a

	return a
}

// ownIsFree reports whether a further place is within the shares of a client and its network.
func (t *table) ownIsFree(a *account) bool {
	return a.held < t.share && a.network.inShares < NetworkShare
}

// tryTake takes a place if one is free and nobody waits for it. limit is the number of places beyond the shares.
func (t *table) tryTake(a *account, limit int) bool {
	extraIsFree := t.extra < limit && t.rotation.Len() == 0
	if !t.ownIsFree(a) && !extraIsFree {
		return false
	}

	t.count(a, 1)
	return true
}

// count changes the number of places that a client holds.
func (t *table) count(a *account, change int) {
	if a.closed {
		return
	}

	n := a.network
	t.extra -= n.extra()
	n.inShares += min(a.held+change, t.share) - min(a.held, t.share)
	n.held += change
	a.held += change
	t.extra += n.extra()
}

// release gives back a place and serves the waiters that then fit.
func (t *table) release(a *account, limit int) {
	t.count(a, -1)
	a.released++
	if !a.closed {
		a.network.released++
	}

	t.fillShare(a.network)
	t.fill(limit)
	t.dropIfIdle(a)
}

// fillShare hands the free places of a network's share to its waiting clients.
func (t *table) fillShare(n *network) {
	for next := n.rotation.Front(); next != nil && t.share > 0 && n.inShares < NetworkShare; {
		a := next.Value.(*account)
		next = next.Next()

		if t.ownIsFree(a) {
			t.serve(a)
			next = n.rotation.Front()
		}
	}
}

// fill hands the free places to the waiting networks, one each in rotation.
func (t *table) fill(limit int) {
	for t.extra < limit && t.rotation.Len() > 0 {
		n := t.rotation.Front().Value.(*network)
		t.rotation.MoveToBack(n.turn)
		t.serve(n.rotation.Front().Value.(*account))
	}
}

// serve gives a place to the client's oldest waiter.
func (t *table) serve(a *account) {
	w := a.waiters.Front().Value.(*waiter)

	a.network.rotation.MoveToBack(a.turn)
	t.count(a, 1)
	t.dequeue(w)
	close(w.served)
}

func (t *table) enqueue(a *account) *waiter {
	w := &waiter{account: a, served: make(chan struct{})}
	w.place = a.waiters.PushBack(w)

	n := a.network
	if a.turn == nil {
		a.turn = n.rotation.PushBack(a)
	}
	if n.turn == nil {
		n.turn = t.rotation.PushBack(n)
	}

	return w
}

func (t *table) dequeue(w *waiter) {
	a, n := w.account, w.account.network
	a.waiters.Remove(w.place)
	w.place = nil

	if a.waiters.Len() == 0 {
		n.rotation.Remove(a.turn)
		a.turn = nil
	}
	if n.rotation.Len() == 0 {
		t.rotation.Remove(n.turn)
		n.turn = nil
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
	t.count(a, -a.held)
	a.closed = true

	for a.turn != nil {
		t.serve(a)
	}

	t.drop(a)
	t.fillShare(a.network)
}

// closeNetwork closes the accounts of all clients of a network.
func (t *table) closeNetwork(n *network) {
	for n.accounts.Len() > 0 {
		t.closeAccount(n.accounts.Front().Value.(*account))
	}
}

func (t *table) dropIfIdle(a *account) {
	if a.held == 0 && a.turn == nil && !a.closed {
		t.drop(a)
	}
}

func (t *table) drop(a *account) {
	delete(t.accounts, a.client)

	a.network.accounts.Remove(a.member)
	if a.network.accounts.Len() == 0 {
		delete(t.networks, a.client.Network())
	}
}
