package dns

import (
	"bytes"
	"time"
)

// A stranded node gets to no origin, and misses a part of the network (route.World.Stranded). It cannot tell whether it
// is cut off, or the last survivor. So it lets the resolvers decide: it responds late, and they prefer any other name
// server. If there is none, they still get a response, and clients get what the node has stored.
//
// SERVFAIL would take the stored responses offline whenever the origin's machine dies. Some resolvers give up a last
// server that ignores their first query.
//
// Responses over TCP are not delayed. A connection's queries are served in turn, so their delays would add up.

const (
	// strandedDelay is longer than any round trip on earth. At twice this time, Knot Resolver gives up the last server.
	strandedDelay = 600 * time.Millisecond
	// strandedTTL limits the harm when a resolver takes a late response, as it does now and then to measure the server.
	strandedTTL = 2 * time.Second
	// maxLate limits the responses that wait, and so the memory that a flood can take.
	maxLate = 4096
)

// ttlOf returns the TTL of a response's addresses, and of their absence.
func (w *worker) ttlOf(r *response) time.Duration {
	if r.stranded {
		return min(w.TTL, strandedTTL)
	}
	return w.TTL
}

// A lateQueue sends each datagram after strandedDelay.
type lateQueue struct {
	send    func(datagram)
	waiting chan *lateDatagram // all wait equally long, so the first is due first
	ended   chan struct{}
}

type lateDatagram struct {
	datagram
	due time.Time
}

// startLateQueue starts a goroutine, which [lateQueue.finish] ends.
func startLateQueue(send func(datagram)) *lateQueue {
	q := &lateQueue{send: send, waiting: make(chan *lateDatagram, maxLate), ended: make(chan struct{})}

	go func() {
		defer close(q.ended)
		for d := range q.waiting {
			time.Sleep(time.Until(d.due))
			send(d.datagram)
		}
	}()
	return q
}

// add copies a datagram, so the caller may reuse its buffers.
func (q *lateQueue) add(d datagram) {
	d.payload, d.control = bytes.Clone(d.payload), bytes.Clone(d.control)

	select {
	case q.waiting <- &lateDatagram{d, time.Now().Add(strandedDelay)}:
	default:
		// The queue is full. This may be the last name server, so an early response is better than none.
		q.send(d)
	}
}

// finish returns when all datagrams are sent. No call of add may follow.
func (q *lateQueue) finish() {
	close(q.waiting)
	<-q.ended
}
