package statements

import (
	"math"
	"slices"
	"time"
)

// broadcast is the queue entry of one key.
type broadcast struct {
	key
	sends int  // transmissions so far
	done  bool // finished or superseded
}

// queue starts or restarts the broadcast of k.
func (t *Table) queue(k key) {
	t.unqueue(k)
	b := &broadcast{key: k}
	t.pending[k] = b
	t.requeue(b)
	t.entries[k].deferred = false
}

func (t *Table) unqueue(k key) {
	if b := t.pending[k]; b != nil {
		b.done = true
		delete(t.pending, k)
	}
}

// lowPriority is the first queue level of periodic topics. They wait for all others, because in a large network they
// alone can fill every packet.
const lowPriority = 40

func (b *broadcast) level() int {
	switch b.topic {
	case "load", "rtt", CoordinateTopic:
		return b.sends + lowPriority
	}
	return b.sends
}

func (t *Table) requeue(b *broadcast) {
	at := b.level()
	for len(t.sends) <= at {
		t.sends = append(t.sends, nil)
	}
	level := append(t.sends[at], b)
	if len(level) > 2*len(t.pending)+64 { // a node without peers never drains its queue
		level = slices.DeleteFunc(level, func(b *broadcast) bool { return b.done })
	}
	t.sends[at] = level
}

// transmissions returns how often each of n nodes sends a message. With k transmissions to random peers, a given node
// misses the message with probability e^-k. The result makes at most one message in 10,000 miss any node.
func transmissions(n int) int { return 10 + int(math.Ceil(math.Log(float64(n)))) }

// Broadcasts returns queued messages that total at most limit bytes, counting overhead for each. The least transmitted
// come first, and among those the newest. Each message is encoded now, with its current remaining lifetime.
func (t *Table) Broadcasts(now time.Time, overhead, limit int) [][]byte {
	most := transmissions(len(t.members))
	var msgs [][]byte
	var again, large []*broadcast

	for n, waiting := range t.sends {
		large = large[:0]
		for len(waiting) > 0 && len(large) < 8 && limit >= overhead+minRecord {
			b := waiting[len(waiting)-1]
			waiting = waiting[:len(waiting)-1]
			if b.done {
				continue
			}

			e := t.entries[b.key]
			rec, ok := e.outgoing(now)
			if !ok {
				e.deferred = !e.orphanedAt.IsZero() // until its writer becomes a member
				t.unqueue(b.key)
				continue
			}

			msg := appendRecord([]byte{MessageType}, &rec)
			if overhead+len(msg) > limit {
				large = append(large, b)
				continue
			}

			limit -= overhead + len(msg)
			msgs = append(msgs, msg)
			b.sends++
			if b.sends >= most {
				t.unqueue(b.key)
			} else {
				again = append(again, b)
			}
		}

		slices.Reverse(large)
		t.sends[n] = append(waiting, large...)
	}

	for _, b := range again {
		t.requeue(b)
	}
	return msgs
}

// State encodes the whole table for a push/pull.
func (t *Table) State(now time.Time) []byte {
	b := []byte{stateVersion}
	for _, e := range t.entries {
		if rec, ok := e.outgoing(now); ok {
			b = appendRecord(b, &rec)
		}
	}
	return b
}

// Receive merges a broadcast, given without its MessageType byte, and queues its new records for forwarding.
func (t *Table) Receive(now time.Time, msg []byte) error {
	return decodeRecords(msg, func(rec record) {
		if t.merge(now, rec) {
			t.queue(rec.key)
		}
	})
}

// MergeState merges another node's State and queues the new records for forwarding. If most of a large state is new,
// this node has just joined and its peers have the records, so it forwards nothing.
func (t *Table) MergeState(now time.Time, state []byte) error {
	if len(state) == 0 {
		return nil
	}
	if state[0] != stateVersion {
		return errVersion
	}
	had := len(t.entries)
	var news []key
	err := decodeRecords(state[1:], func(rec record) {
		if t.merge(now, rec) {
			news = append(news, rec.key)
		}
	})
	if len(news) <= max(had, alwaysForward) {
		for _, k := range news {
			t.queue(k)
		}
	}
	return err
}
