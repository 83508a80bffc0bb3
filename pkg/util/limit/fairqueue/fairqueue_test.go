package fairqueue

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func client(n int) Client { return ClientOf(netip.AddrFrom4([4]byte{10, 0, byte(n), 1})) }

func TestClientOf(t *testing.T) {
	tests := []struct {
		a, b string
		same bool
	}{
		{"192.0.2.1", "::ffff:192.0.2.1", true},
		{"192.0.2.1", "64:ff9b::192.0.2.1", true},
		{"192.0.2.1", "64:ff9b:1::192.0.2.1", true},
		{"64:ff9b::192.0.2.1", "64:ff9b::192.0.2.2", false},
		{"192.0.2.1", "192.0.2.2", false},
		{"2001:db8::1", "2001:db8::ffff:1", true},
		{"2001:db8::1", "2001:db8:0:1::1", false},
	}
	for _, tt := range tests {
		same := ClientOf(netip.MustParseAddr(tt.a)) == ClientOf(netip.MustParseAddr(tt.b))
		if same != tt.same {
			t.Errorf("%s and %s are one client: %v, want %v", tt.a, tt.b, same, tt.same)
		}
	}
}

func TestSemaphoreRotates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewSemaphore(1)
		s.Acquire(t.Context(), client(9))

		var order []int
		for _, n := range []int{1, 1, 1, 2, 2, 3} {
			go func() {
				s.Acquire(t.Context(), client(n))
				order = append(order, n)
				s.Release(client(n))
			}()
			synctest.Wait()
		}

		s.Release(client(9))
		synctest.Wait()

		if want := []int{1, 2, 3, 1, 2, 1}; !slices.Equal(order, want) {
			t.Errorf("served %v, want %v", order, want)
		}
	})
}

// Requests with random lengths and deadlines never exceed the places, and leave nothing behind.
func TestSemaphoreUnderCancellation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const places = 3
		s, random := NewSemaphore(places), rand.New(rand.NewPCG(1, 2))

		var running atomic.Int32
		var requests sync.WaitGroup
		for range 2000 {
			who, length := client(random.IntN(9)), time.Duration(random.IntN(3))*time.Second
			ctx, cancel := context.WithTimeout(t.Context(), time.Duration(random.IntN(300))*time.Second)

			requests.Go(func() {
				defer cancel()
				if s.Acquire(ctx, who) != nil {
					return
				}

				if running.Add(1) > places {
					t.Error("too many requests run")
				}
				time.Sleep(length)
				running.Add(-1)
				s.Release(who)
			})
		}
		requests.Wait()

		if s.Held() != 0 || len(s.table.accounts) != 0 || s.table.rotation.Len() != 0 {
			t.Errorf("%d places and %d accounts remain", s.Held(), len(s.table.accounts))
		}
	})
}

// server serves requests in the order of their arrival.
type server struct {
	workers chan struct{}
	service func(elapsed time.Duration) time.Duration
	started time.Time
}

func (s *server) serve() {
	s.workers <- struct{}{}
	time.Sleep(s.service(time.Since(s.started)))
	<-s.workers
}

// outcome is the result of a simulation.
type outcome struct {
	modest, longest time.Duration // the modest client's median, and any request's longest wait at the gate
	served          int64         // requests of the heavy clients
}

// simulate runs heavy clients with 300 connections each, and a modest one. gate may be nil.
func simulate(gate *Gate, s *server, heavy int, length time.Duration) outcome {
	return simulateFlood(gate, s, 300*heavy, func(i int) Client { return client(1 + i%heavy) }, length)
}

func simulateFlood(gate *Gate, s *server, n int, sender func(int) Client, length time.Duration) (o outcome) {
	s.started = time.Now()

	var mu sync.Mutex
	request := func(who Client) time.Duration {
		began := time.Now()

		var turn Turn
		if gate != nil {
			turn, _ = gate.Enter(context.Background(), who)
		}
		waited := time.Since(began)
		s.serve()
		turn.Leave(true)

		mu.Lock()
		defer mu.Unlock()
		o.longest = max(o.longest, waited)
		if who != client(0) && time.Since(s.started) <= length {
			o.served++
		}

		return time.Since(began)
	}

	var connections sync.WaitGroup
	for i := range n {
		connections.Go(func() {
			for time.Since(s.started) < length {
				request(sender(i))
			}
		})
	}

	var times []time.Duration
	for time.Since(s.started) < length {
		time.Sleep(length / 100)
		times = append(times, request(client(0)))
	}
	connections.Wait()

	o.modest = median(times)
	return o
}

func TestGate(t *testing.T) {
	const ms = time.Millisecond

	var mu sync.Mutex
	random := rand.New(rand.NewPCG(3, 4))
	around := func(mean time.Duration) func(time.Duration) time.Duration {
		return func(time.Duration) time.Duration {
			mu.Lock()
			defer mu.Unlock()
			return mean/2 + time.Duration(random.Int64N(int64(mean)))
		}
	}
	slowsDown := func(elapsed time.Duration) time.Duration {
		if elapsed < 5*time.Second {
			return around(200 * ms)(0)
		}
		return around(3 * time.Second)(0)
	}

	tests := []struct {
		name           string
		workers, heavy int
		service        func(time.Duration) time.Duration
		length         time.Duration
		modest         time.Duration // the highest median of the modest client
		throughput     float64       // the least share of the throughput without a gate
	}{
		{"four workers", 4, 1, around(40 * ms), time.Minute, 80 * ms, 0.95},
		{"sixteen workers, three floods", 16, 3, around(100 * ms), time.Minute, 200 * ms, 0.9},
		{"no queue at the server", 1000, 1, around(500 * ms), time.Minute, 750 * ms, 0.7},
		{"the server slows down", 1000, 1, slowsDown, 5 * time.Minute, 4500 * ms, 0.6},
		{"long polls", 1000, 1, func(time.Duration) time.Duration { return 25 * time.Second }, 5 * time.Minute,
			25 * time.Second, 0.9},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &server{workers: make(chan struct{}, tt.workers), service: tt.service}
				gate := new(Gate)
				without, with := simulate(nil, s, tt.heavy, tt.length), simulate(gate, s, tt.heavy, tt.length)
				t.Logf("without a gate %+v, with one %+v", without, with)

				if with.modest > tt.modest {
					t.Errorf("the modest client's median is %s, want at most %s", with.modest, tt.modest)
				}
				if float64(with.served) < tt.throughput*float64(without.served) {
					t.Errorf("%d requests were served, against %d without a gate", with.served, without.served)
				}
				if with.longest > MaxWait {
					t.Errorf("a request waited for %s", with.longest)
				}
				if gate.table.extra != 0 || len(gate.table.accounts) != 0 {
					t.Errorf("%d places and %d accounts remain", gate.table.extra, len(gate.table.accounts))
				}
			})
		})
	}
}

func TestGateRefusesBeyondAFullQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var gate Gate
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()

		for range Share + burstLimit + MaxWaiting {
			go gate.Enter(ctx, client(1))
		}
		synctest.Wait()

		if _, err := gate.Enter(ctx, client(1)); !errors.Is(err, ErrFull) {
			t.Errorf("the flooding client got %v, want ErrFull", err)
		}
		if turn, err := gate.Enter(ctx, client(2)); err != nil || turn.Waited {
			t.Errorf("another client got %+v, %v", turn, err)
		}
	})
}

func TestReleasedWaitersStartAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var gate Gate
		var started atomic.Int32
		first, _ := gate.Enter(t.Context(), client(1))
		for range Share + burstLimit + 9 {
			go func() {
				gate.Enter(t.Context(), client(1))
				started.Add(1)
			}()
		}

		synctest.Wait()
		before := started.Load()
		first.ReleaseWaiters()
		synctest.Wait()

		if before != Share+burstLimit-1 || started.Load() != before+10 {
			t.Errorf("%d requests started, and then %d", before, started.Load())
		}
	})
}

// The baseline is 100 ms, so 130 ms are tolerated. 4 + 16 requests are running.
func TestLimitFollowsTheResponseTime(t *testing.T) {
	for milliseconds, want := range map[time.Duration]int{10: 36, 68: 34, 120: 32, 140: 14, 250: 6, 900: 0} {
		var c capacity
		now := time.Unix(0, 0)
		for range baselineSamples {
			c.observe(sample{began: now, ended: now.Add(100 * time.Millisecond)})
		}
		for range loadedSamples {
			c.observe(sample{began: now, ended: now.Add(milliseconds * time.Millisecond), extra: 16})
		}

		if got := c.places(now.Add(10 * time.Second)); got != want || c.places(now.Add(11*time.Second)) != 0 {
			t.Errorf("at %d ms: %d places, want %d", milliseconds, got, want)
		}
	}
}

// Such a server may be a mirror, which has some of the answers at once.
func TestGateQueuesNobodyForAVerySlowServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Gate
		var jobs sync.WaitGroup
		ask := func() {
			began := time.Now()
			turn, _ := g.Enter(t.Context(), Client{})
			if waited := time.Since(began); waited > 0 {
				t.Errorf("waited %v", waited)
			}

			time.Sleep(25 * time.Second)
			turn.Leave(true)
		}

		for _, atOnce := range append(slices.Repeat([]int{Share}, baselineSamples), 2*burstLimit) {
			for range atOnce {
				jobs.Go(ask)
			}
			jobs.Wait()
		}
	})
}

func TestNetworksTakeTurns(t *testing.T) {
	for _, tt := range []struct{ name, flood, other string }{
		{"IPv4", "203.0.113.%d", "203.0.112.1"},
		{"mapped IPv4", "::ffff:203.0.113.%d", "::ffff:203.0.112.1"},
		{"IPv6", "2001:db8:0:%x00::1", "2001:db8:1::1"},
		{"NAT64", "64:ff9b::203.0.113.%d", "64:ff9b::203.0.112.1"},
	} {
		flooder := func(i int) Client { return ClientOf(netip.MustParseAddr(fmt.Sprintf(tt.flood, i))) }

		synctest.Test(t, func(t *testing.T) {
			s, other := NewSemaphore(1), ClientOf(netip.MustParseAddr(tt.other))
			s.Acquire(t.Context(), client(9))

			var order []Client
			for _, who := range []Client{flooder(1), flooder(1), flooder(2), flooder(3), other} {
				go func() {
					s.Acquire(t.Context(), who)
					order = append(order, who)
					s.Release(who)
				}()
				synctest.Wait()
			}
			s.Release(client(9))
			synctest.Wait()

			if want := []Client{flooder(1), other, flooder(2), flooder(3), flooder(1)}; !slices.Equal(order, want) {
				t.Errorf("%s: served %v, want %v", tt.name, order, want)
			}
		})

		synctest.Test(t, func(t *testing.T) {
			const service = 100 * time.Millisecond
			s := &server{workers: make(chan struct{}, 8), service: func(time.Duration) time.Duration { return service }}
			gate := new(Gate)

			// Without turns, a request takes 32 times the service. The server can answer 1,600.
			if got := simulateFlood(gate, s, 256, flooder, 20*time.Second); got.modest > 3*service || got.served < 1450 {
				t.Errorf("%s: beside 256 addresses %+v, want a short wait and a busy server", tt.name, got)
			}
			if gate.table.extra != 0 || len(gate.table.networks) != 0 {
				t.Errorf("%d places and %d networks remain", gate.table.extra, len(gate.table.networks))
			}
		})
	}
}
