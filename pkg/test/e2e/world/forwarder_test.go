//go:build linux

package world

import (
	"container/heap"
	"errors"
	"io"
	"math/rand/v2"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/util/geo"
)

const (
	kmPerMs  = 100 // light in glass goes 200 km in a millisecond; cables take detours
	constant = 500 * time.Microsecond
	maxHeld  = 200_000 // limit of packets in flight
)

// An endpoint is one host of the world.
type endpoint struct {
	name string
	addr netip.Addr
	at   geo.Point
	wire io.ReadWriteCloser // one packet per call

	spare netip.Addr // if valid, packets for this address arrive too, so that the host can move to it
}

// set is a set of endpoints. A nil set contains all endpoints.
type set map[*endpoint]bool

func (s set) has(e *endpoint) bool { return s == nil || s[e] }

// An effect is a fault on the packets from one set to another. All matching effects apply to a packet.
type effect struct {
	from, to     set
	both         bool // also applies in the reverse direction
	block        bool
	loss, repeat float64 // shares of packets
	later        time.Duration
	// flap gets the time since the effect began. Packets are blocked while it returns true.
	flap func(time.Duration) bool

	since time.Time
}

func (e *effect) applies(from, to *endpoint) bool {
	return e.from.has(from) && e.to.has(to) || e.both && e.from.has(to) && e.to.has(from)
}

// A forwarder carries packets between endpoints, delayed by distance unless shape says otherwise.
// The namespaces have no other connection.
type forwarder struct {
	ends    map[netip.Addr]*endpoint
	effects atomic.Pointer[[]*effect]

	mu      sync.Mutex // guards links, held, seq, and writing effects
	links   map[direction]*link
	held    queue
	seq     uint64
	earlier chan struct{} // capacity 1: the head of held has changed
	done    chan struct{}
	wg      sync.WaitGroup

	carried, dropped atomic.Int64
	lateness         atomic.Int64 // the longest that a packet was overdue, in nanoseconds; shows a lack of CPU time
}

// packet is a packet in flight.
type packet struct {
	due  time.Time
	seq  uint64 // orders packets that are due at the same time
	to   *endpoint
	data []byte
}

type queue []packet

func (q queue) Len() int { return len(q) }
func (q queue) Less(i, j int) bool {
	return q[i].due.Before(q[j].due) || q[i].due.Equal(q[j].due) && q[i].seq < q[j].seq
}
func (q queue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *queue) Push(p any)   { *q = append(*q, p.(packet)) }
func (q *queue) Pop() any {
	old := *q
	p := old[len(old)-1]
	old[len(old)-1] = packet{}
	*q = old[:len(old)-1]
	return p
}

// newForwarder starts a forwarder between ends.
func newForwarder(ends []*endpoint) *forwarder {
	f := &forwarder{ends: map[netip.Addr]*endpoint{}, earlier: make(chan struct{}, 1), done: make(chan struct{})}
	f.links = map[direction]*link{}
	f.effects.Store(&[]*effect{})
	for _, e := range ends {
		f.ends[e.addr] = e
		if e.spare.IsValid() {
			f.ends[e.spare] = e
		}
	}
	for _, e := range ends {
		f.wg.Go(func() { f.read(e) })
	}
	f.wg.Go(f.deliver)
	return f
}

// end closes all wires and waits for the forwarder's goroutines.
func (f *forwarder) end() {
	close(f.done)
	for _, e := range f.ends {
		e.wire.Close()
	}
	f.wg.Wait()
}

// apply starts an effect. undo ends it, and may be called repeatedly.
func (f *forwarder) apply(e effect) (undo func()) {
	e.since = time.Now()
	f.change(func(all []*effect) []*effect { return append(all, &e) })
	return func() {
		f.change(func(all []*effect) []*effect {
			var rest []*effect
			for _, o := range all {
				if o != &e {
					rest = append(rest, o)
				}
			}
			return rest
		})
	}
}

func (f *forwarder) change(to func([]*effect) []*effect) {
	f.mu.Lock()
	defer f.mu.Unlock()
	old := *f.effects.Load()
	now := to(old[:len(old):len(old)])
	f.effects.Store(&now)
}

func (f *forwarder) read(from *endpoint) {
	random := rand.New(rand.NewPCG(rand.Uint64(), 1))
	buf := make([]byte, 1<<16)
	for {
		n, err := from.wire.Read(buf)
		if err != nil {
			if errors.Is(err, os.ErrClosed) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrClosedPipe) {
				return
			}
			continue
		}
		if n < 20 || buf[0]>>4 != 4 {
			continue // not IPv4: router solicitations and the like
		}
		dst := netip.AddrFrom4([4]byte(buf[16:20]))
		if to := f.ends[dst]; to != nil {
			f.take(from, to, buf[:n], random, time.Now())
		} else {
			f.dropped.Add(1)
		}
	}
}

// take applies the effects to a packet, and queues or drops it.
func (f *forwarder) take(from, to *endpoint, data []byte, random *rand.Rand, now time.Time) {
	var later time.Duration
	times := 1
	for _, e := range *f.effects.Load() {
		if !e.applies(from, to) {
			continue
		}
		if e.block || e.flap != nil && e.flap(now.Sub(e.since)) || e.loss > 0 && random.Float64() < e.loss {
			f.dropped.Add(1)
			return
		}
		if e.repeat > 0 && random.Float64() < e.repeat {
			times++
		}
		later += e.later
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for range times {
		if len(f.held) >= maxHeld {
			f.dropped.Add(1)
			return
		}

		arrival, fits := f.linkOf(from, to).carry(len(data), now)
		if !fits {
			f.dropped.Add(1)
			return
		}

		f.seq++
		p := packet{due: arrival.Add(later), seq: f.seq, to: to, data: append([]byte(nil), data...)}
		heap.Push(&f.held, p)
		if f.held[0].seq == p.seq {
			select {
			case f.earlier <- struct{}{}:
			default:
			}
		}
	}
}

// deliver hands over each packet when it is due.
func (f *forwarder) deliver() {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		wait := time.Hour
		f.mu.Lock()
		if len(f.held) > 0 {
			wait = time.Until(f.held[0].due)
		}
		var p packet
		if wait <= 0 {
			p = heap.Pop(&f.held).(packet)
		}
		f.mu.Unlock()
		if p.to != nil {
			p.to.wire.Write(p.data) // a write to a stopped host may fail
			f.carried.Add(1)
			if late := int64(-wait); late > f.lateness.Load() {
				f.lateness.Store(late)
			}
			continue
		}
		timer.Reset(wait)
		select {
		case <-timer.C:
		case <-f.earlier:
		case <-f.done:
			return
		}
	}
}

// oneWay returns the one-way delay between two endpoints.
func oneWay(a, b *endpoint) time.Duration {
	km := a.at.DistanceKm(b.at)
	return constant + time.Duration(km/kmPerMs*float64(time.Millisecond))
}
