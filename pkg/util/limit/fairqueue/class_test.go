package fairqueue

import (
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// classmate returns the nth client of one /24.
func classmate(n int) Client { return ClientOf(netip.AddrFrom4([4]byte{198, 51, 100, byte(n)})) }

// varying returns response times within 25% of a mean, in a fixed order.
func varying(mean time.Duration) func(time.Duration) time.Duration {
	var calls atomic.Int64
	return func(time.Duration) time.Duration {
		return mean*3/4 + mean*time.Duration(calls.Add(1)*6181%10007)/20014
	}
}

func TestClassDoesNotQueueAtAnIdleServer(t *testing.T) {
	const ms = time.Millisecond

	for name, c := range map[string]struct {
		addresses      int
		service, apart time.Duration
	}{
		"at once":           {60, 800 * ms, 0},
		"one after another": {60, 800 * ms, 50 * ms},
		"one address":       {1, 800 * ms, 0},
		"a fast server":     {60, 250 * ms, 0},
		"a slow server":     {60, 3000 * ms, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			var gate Gate
			var people sync.WaitGroup
			var queued atomic.Int32
			service := varying(c.service)

			for i := range 60 {
				time.Sleep(c.apart + time.Microsecond)
				people.Go(func() {
					for range 100 {
						turn, _ := gate.Enter(t.Context(), classmate(i%c.addresses))
						if turn.Waited {
							queued.Add(1)
						}
						time.Sleep(service(0))
						turn.Leave(true)
					}
				})
			}
			people.Wait()

			if queued.Load() > 0 {
				t.Errorf("%s: %d of 6000 requests were queued, want none", name, queued.Load())
			}
		})
	}
}

// The limits are 10% above the delays at a gate that prolongs no burst.
func TestFloodGainsNothingFromALongerBurst(t *testing.T) {
	const service = 800 * time.Millisecond

	for _, c := range []struct {
		workers, addresses int
		early, late        float64 // another client's median time in the first 15 and 200 service times, in such times
	}{
		{8, 30, 2.95, 1.4}, {8, 60, 5.2, 1.46}, {32, 60, 1.41, 1.53}, {32, 128, 1.42, 1.47}, {32, 256, 1.37, 1.46},
	} {
		synctest.Test(t, func(t *testing.T) {
			for length, limit := range map[time.Duration]float64{15 * service: c.early, 200 * service: c.late} {
				s := &server{workers: make(chan struct{}, c.workers), service: varying(service)}

				// The addresses start in a fixed order, so that the result does not depend on the scheduler.
				started := make([]sync.Once, c.addresses)
				flooder := func(i int) Client {
					started[i].Do(func() { time.Sleep(time.Duration(i)) })
					return classmate(i)
				}

				got := simulateFlood(new(Gate), s, c.addresses, flooder, length).modest
				if got.Seconds() > limit*service.Seconds() {
					t.Errorf("%+v, for %v: another client needs %v, want at most %v times %v", c, length, got, limit, service)
				}
			}
		})
	}
}
