package queue

import (
	"time"

	"mirrornet/pkg/util/limit/fairqueue"
)

// urgentPlaces is how far urgent requests may exceed the limit on concurrency.
const urgentPlaces = 4

// share returns how many places one client may hold. It leaves an eighth of them free, and at least one of two.
func (q *Queue[T]) share() int {
	reserve := max(1, q.places/8)
	return max(1, q.places-reserve)
}

// holdsShare reports whether a client may take no further place. Its renewals count, and so do the turns that it has
// left, because the server still works on them.
func (q *Queue[T]) holdsShare(client fairqueue.Client) bool {
	if client == (fairqueue.Client{}) {
		return false
	}

	// A network that is alone may hold all places. So may the neighbours of a client that holds the share by itself.
	network := client.Network()
	if q.heldIn[network] >= q.share() && time.Now().Before(q.company.until) && !q.hasHeavyClient(network) {
		return true
	}

	return q.held[client] >= q.share()
}

func (q *Queue[T]) hasHeavyClient(network fairqueue.Network) bool {
	return q.heaviest.Network() == network && q.held[q.heaviest] >= q.share()
}

// company tells whether more than one network has used the queue within a minute.
type company struct {
	last  fairqueue.Network
	until time.Time
}

func (c *company) note(network fairqueue.Network) {
	var none fairqueue.Network
	if network == none || network == c.last {
		return
	}

	if c.last != none {
		c.until = time.Now().Add(time.Minute)
	}
	c.last = network
}

// holder returns the client to whose share the request's turn counts.
func (r *Request[T]) holder() fairqueue.Client {
	if r.Urgent {
		return fairqueue.Client{}
	}

	return r.Client
}

func (q *Queue[T]) occupy(turn *Turn[T], holder fairqueue.Client) {
	turn.holder = holder
	q.running[turn] = true
	q.held[holder]++
	q.heldIn[holder.Network()]++

	if q.held[holder] >= q.share() {
		q.heaviest = holder
	}
}

func (q *Queue[T]) vacate(turn *Turn[T]) {
	delete(q.running, turn)

	q.held[turn.holder]--
	if q.held[turn.holder] == 0 {
		delete(q.held, turn.holder)
	}

	network := turn.holder.Network()
	q.heldIn[network]--
	if q.heldIn[network] == 0 {
		delete(q.heldIn, network)
	}
}

// next returns the request whose turn it is, or nil.
func (q *Queue[T]) next() *waiter[T] {
	ordinary := q.nextInRotation()
	urgentFits := q.urgent.waiters.Len() > 0 && len(q.running) < q.places+urgentPlaces

	if urgentFits && (ordinary == nil || !q.urgentLast) {
		return q.urgent.waiters.Front().Value.(*waiter[T])
	}

	return ordinary
}

// nextInRotation returns the first request of the lines that may take a place, or nil.
func (q *Queue[T]) nextInRotation() *waiter[T] {
	if len(q.running) >= q.places {
		return nil
	}

	for n := q.rotation.Front(); n != nil; n = n.Next() {
		for e := n.Value.(*network).rotation.Front(); e != nil; e = e.Next() {
			w := q.nextIn(e.Value.(*line))
			if w != nil {
				return w
			}
		}
	}

	return nil
}

// nextIn returns the first request of a line that may take a free place, or nil.
func (q *Queue[T]) nextIn(l *line) *waiter[T] {
	background := l == q.lines[owner{background: true}]
	if background && len(q.unattended()) >= q.unattendedPlaces() {
		return nil
	}

	for e := l.waiters.Front(); e != nil; e = e.Next() {
		w := e.Value.(*waiter[T])
		if !q.holdsShare(w.Client) {
			return w
		}
		if !background { // the rest of the line has the same client
			break
		}
	}

	return nil
}
