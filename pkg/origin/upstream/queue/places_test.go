package queue_test

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/origin/upstream/queue"
	"mirrornet/pkg/test/kit/upstreamtest"
	"mirrornet/pkg/util/limit/fairqueue"
)

var (
	greedy = fairqueue.ClientOf(netip.MustParseAddr("192.0.2.1"))
	modest = fairqueue.ClientOf(netip.MustParseAddr("192.0.2.2"))
)

type request = queue.Request[string]

// A rig is a queue without a rate limit. Its turns last until the test ends them.
type rig struct {
	t     *testing.T
	queue *queue.Queue[string]
	turns chan *queue.Turn[string]
}

func withPlaces(t *testing.T, places int, test func(rig)) {
	synctest.Test(t, func(t *testing.T) {
		test(rig{t, queue.New[string](upstreamtest.Pacer(0), places), make(chan *queue.Turn[string], 1000)})
	})
}

// ask makes a request n times, and returns how many of them get a turn at once. The others go on waiting.
func (r rig) ask(n int, req request) int {
	req.Arrival = time.Now()
	req.Deadline = req.Arrival.Add(time.Hour)
	before := len(r.turns)

	for range n {
		go func() {
			turn, _ := r.queue.Wait(r.t.Context(), req)
			if turn != nil {
				r.turns <- turn
			}
		}()
	}

	synctest.Wait()
	return len(r.turns) - before
}

func TestOneClientLeavesAnEighthOfThePlaces(t *testing.T) {
	for places, want := range map[int]int{1: 1, 2: 1, 3: 2, 8: 7, 15: 14, 16: 14, 64: 56} {
		withPlaces(t, places, func(r rig) {
			first := r.ask(100, request{Client: greedy})
			second := r.ask(100, request{Client: modest})

			if first != want || second != places-want {
				t.Errorf("of %d places, two clients get %d and %d, want %d and the rest", places, first, second, want)
			}
		})
	}
}

func TestClientAtItsShareGetsThePlaceThatItFrees(t *testing.T) {
	withPlaces(t, 8, func(r rig) {
		r.ask(20, request{Client: greedy})
		r.queue.Leave(<-r.turns)
		synctest.Wait()

		if r.queue.Running() != 7 || r.queue.Waiting() != 12 {
			t.Errorf("after 1 of 20 requests, %d run and %d wait, want 7 and 12", r.queue.Running(), r.queue.Waiting())
		}
	})
}

func TestTurnsThatAClientHasLeftCountToItsShare(t *testing.T) {
	withPlaces(t, 16, func(r rig) {
		for range 4 {
			interest := new(queue.Interest)
			r.ask(1, request{Client: greedy, Interest: interest})
			r.queue.Abandon(interest)
		}

		if got := r.ask(20, request{Client: greedy}); got != 10 {
			t.Errorf("a client that has left 4 of 16 places gets %d more, want 10", got)
		}
	})
}

func TestRenewalsCountToTheShareOfTheirClient(t *testing.T) {
	withPlaces(t, 16, func(r rig) {
		r.ask(13, request{Client: greedy})

		if got := r.ask(4, request{Client: greedy, Background: true}); got != 1 {
			t.Errorf("a client with 13 of 16 places starts %d renewals, want 1", got)
		}
		if got := r.ask(1, request{Client: modest, Background: true}); got != 1 {
			t.Errorf("behind those that wait, another client starts %d renewals, want 1", got)
		}
	})
}

func TestRequestsOfTheProgramHaveNoShare(t *testing.T) {
	withPlaces(t, 8, func(r rig) {
		if got := r.ask(20, request{}); got != 8 {
			t.Errorf("requests without a client get %d of 8 places, want all", got)
		}
	})

	withPlaces(t, 2, func(r rig) {
		r.ask(1, request{Client: greedy, Urgent: true})

		if got := r.ask(1, request{Client: greedy}); got != 1 {
			t.Errorf("beside a check that it has caused, a client gets %d of 2 places, want 1", got)
		}
	})
}

func TestNetworksTakeTurns(t *testing.T) {
	withPlaces(t, 8, func(r rig) {
		for i := range byte(100) {
			r.ask(1, request{Client: fairqueue.ClientOf(netip.AddrFrom4([4]byte{203, 0, 113, i}))})
		}
		if got := r.queue.Running(); got != 8 {
			t.Errorf("a network that is alone gets %d of 8 places, want all", got)
		}

		r.ask(1, request{Client: modest, Value: "modest"})
		var order []string
		for range 20 {
			turn := <-r.turns
			order = append(order, turn.Values[0])
			r.queue.Leave(turn)
			synctest.Wait()
		}

		if order[8] != "modest" {
			t.Errorf("the turns went to %q, want the first free place for the other network", order)
		}
		if r.ask(1, request{Client: modest}) != 1 {
			t.Error("the other network's next request has to wait")
		}
	})
}
