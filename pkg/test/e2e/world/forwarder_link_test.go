//go:build linux

package world

import (
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// A shape describes one direction of the path between two endpoints.
type shape struct {
	delay time.Duration
	rate  int64         // bits a second; 0 is unlimited
	queue time.Duration // a packet that would wait longer for its turn is dropped

	loss   float64 // the share of packets that random drops
	random *rand.Rand
}

type direction struct {
	from, to *endpoint
}

// A link sends packets one after the other. The forwarder's mutex guards it.
type link struct {
	shape
	busyUntil time.Time
	bytes     int64 // of the packets that it has accepted, with their IP headers
}

// carry returns the time at which a packet arrives. It reports false if the packet is lost or the queue is full.
func (l *link) carry(size int, now time.Time) (arrival time.Time, fits bool) {
	if l.loss > 0 && l.random.Float64() < l.loss {
		return time.Time{}, false
	}

	sent := now
	if l.rate > 0 {
		waiting := max(0, l.busyUntil.Sub(now))
		if waiting > l.queue {
			return time.Time{}, false
		}

		sending := time.Duration(size) * 8 * time.Second / time.Duration(l.rate)
		sent = now.Add(waiting + sending)
		l.busyUntil = sent
	}

	l.bytes += int64(size)
	return sent.Add(l.delay), true
}

// linkOf returns the link of one direction. A new one has the delay of its distance. The caller holds f.mu.
func (f *forwarder) linkOf(from, to *endpoint) *link {
	l := f.links[direction{from, to}]
	if l == nil {
		l = &link{delay: oneWay(from, to)}
		f.links[direction{from, to}] = l
	}
	return l
}

// shape gives both directions between two endpoints a shape. Each has the whole rate.
func (f *forwarder) shape(a, b *endpoint, s shape) {
	f.mu.Lock()
	defer f.mu.Unlock()

	f.linkOf(a, b).shape = s
	f.linkOf(b, a).shape = s
}

// lose drops a share of the packets in both directions, until the next call of shape. The seed decides which.
func (f *forwarder) lose(a, b *endpoint, share float64, seed uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()

	for i, l := range []*link{f.linkOf(a, b), f.linkOf(b, a)} {
		l.loss, l.random = share, rand.New(rand.NewPCG(seed, uint64(i)))
	}
}

// bytesBetween returns the bytes that two endpoints have sent each other.
func (f *forwarder) bytesBetween(a, b *endpoint) int64 {
	f.mu.Lock()
	defer f.mu.Unlock()

	return f.linkOf(a, b).bytes + f.linkOf(b, a).bytes
}

// A triangle is a forwarder between three endpoints in memory. They are in one place.
type triangle struct {
	*forwarder
	a, b, c *endpoint
}

func inTriangle(t *testing.T, test func(*testing.T, triangle)) {
	synctest.Test(t, func(t *testing.T) {
		var all []*endpoint
		for _, addr := range []string{"192.0.2.1", "192.0.2.2", "192.0.2.3"} {
			all = append(all, &endpoint{addr: netip.MustParseAddr(addr), at: at(51, 0), wire: newWire()})
		}

		f := newForwarder(all)
		defer f.end()

		test(t, triangle{f, all[0], all[1], all[2]})
	})
}

// megabit is the rate at which a packet of burst takes 10 ms.
const megabit = 1_000_000

// burst sends packets of 1,250 bytes at once.
func burst(from, to *endpoint, packets int) {
	for range packets {
		from.wire.(*wire).in <- append(packetTo(from.addr, to.addr), make([]byte, 1222)...)
	}
}

// wantArrivals checks when packets arrive in the next second, in milliseconds from now.
func wantArrivals(t *testing.T, what string, e *endpoint, want ...int64) {
	t.Helper()
	begin := time.Now()
	end := time.After(time.Second)

	var got []int64
	for {
		select {
		case <-e.wire.(*wire).out:
			got = append(got, time.Since(begin).Milliseconds())
		case <-end:
			if !slices.Equal(got, want) {
				t.Errorf("%s: packets came after %v ms, want %v", what, got, want)
			}
			return
		}
	}
}

func TestFixedDelay(t *testing.T) {
	inTriangle(t, func(t *testing.T, f triangle) {
		f.shape(f.a, f.b, shape{delay: 75 * time.Millisecond})

		burst(f.a, f.b, 2)
		wantArrivals(t, "there", f.b, 75, 75)

		burst(f.b, f.a, 1)
		wantArrivals(t, "back", f.a, 75)

		burst(f.a, f.c, 1)
		wantArrivals(t, "another pair", f.c, 0)

		defer f.apply(effect{later: 5 * time.Millisecond})()
		burst(f.a, f.b, 1)
		wantArrivals(t, "with an effect", f.b, 80)
	})
}

func TestRateLimit(t *testing.T) {
	inTriangle(t, func(t *testing.T, f triangle) {
		slow := shape{delay: 100 * time.Millisecond, rate: megabit, queue: 30 * time.Millisecond}
		f.shape(f.a, f.b, slow)
		f.shape(f.a, f.c, slow)

		burst(f.a, f.b, 3)
		wantArrivals(t, "a burst", f.b, 110, 120, 130)

		burst(f.a, f.b, 6)
		wantArrivals(t, "more than the queue holds, after a pause", f.b, 110, 120, 130, 140)
		if got := f.dropped.Load(); got != 2 {
			t.Errorf("%d packets were dropped, want 2", got)
		}

		burst(f.b, f.a, 3)
		burst(f.a, f.c, 3)
		burst(f.a, f.b, 1)
		wantArrivals(t, "beside the reverse direction and another link", f.b, 110)
	})
}

func TestByteCounts(t *testing.T) {
	inTriangle(t, func(t *testing.T, f triangle) {
		f.shape(f.a, f.b, shape{rate: megabit, queue: 10 * time.Millisecond})

		burst(f.a, f.b, 5) // three are dropped
		burst(f.b, f.a, 1)
		burst(f.c, f.a, 1)
		synctest.Wait()

		got := []int64{f.bytesBetween(f.a, f.b), f.bytesBetween(f.a, f.c), f.bytesBetween(f.b, f.c)}
		if want := []int64{3750, 1250, 0}; !slices.Equal(got, want) {
			t.Errorf("the links a-b, a-c and b-c carried %v bytes, want %v", got, want)
		}
	})
}
