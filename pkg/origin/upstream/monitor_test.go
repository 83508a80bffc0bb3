package upstream

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/origin/upstream/batches"
	"mirrornet/pkg/origin/upstream/monitor"
	"mirrornet/pkg/origin/upstream/queue"
	"mirrornet/pkg/test/kit/upstreamtest"
	"mirrornet/pkg/util/limit/fairqueue"
)

// play tells a new monitor of some events. An event is a duration that passes, or a request like "data:fails" or
// "ping:7s" with an optional count before it.
func play(events string) (m *monitor.Monitor, pings int) {
	m = monitor.New(slog.New(slog.DiscardHandler))
	kinds := map[string]monitor.Kind{"data": monitor.Data, "batch": monitor.Batch, "info": monitor.Info,
		"ping": monitor.Ping}

	for event := range strings.FieldsSeq(events) {
		count := 1
		if _, rest, repeated := strings.Cut(event, "*"); repeated {
			fmt.Sscan(event[:len(event)-len(rest)-1], &count)
			event = rest
		}
		kind, result, _ := strings.Cut(event, ":")

		for range count {
			switch pause, err := time.ParseDuration(event); {
			case err == nil:
				time.Sleep(pause)
				continue
			case kind == "lost":
				m.PingsFailed(time.Now(), "no pong", result == "server")
				continue
			}

			finish := m.Sent(kinds[kind], func() {})
			o := &monitor.Outcome{Endpoint: "e", NoData: result == "nodata", OwnFault: result == "own"}
			if result == "fails" || result == "own" {
				o.Failure = "it fails"
			}

			took, _ := time.ParseDuration(result)
			time.Sleep(took)
			if result != "hangs" && finish(o) {
				pings++
			}
		}
	}

	synctest.Wait()
	return m, pings
}

func TestStateOfTheServer(t *testing.T) {
	const slow, silent = "slow it takes %d seconds or more to answer", "down it has not answered for over a minute"
	for events, want := range map[string]string{
		"5*data:fails":                 "up",
		"6*data:fails":                 "down it fails",
		"6*batch:fails 299s":           "down it fails",
		"6*data:fails 300s":            "up",
		"5*data:fails 299s data:fails": "down it fails",
		"5*data:fails 300s data:fails": "up",
		"6*info:fails":                 "up",
		"6*data:own":                   "up",
		"6*data:fails data:ok":         "up",
		"6*data:fails info:ok ping:ok batch:ok data:nodata": "down it fails",
		"6*data:fails lost:db ping:ok":                      "up",

		"data:4.9s":               "up",
		"data:7.6s":               fmt.Sprintf(slow, 8),
		"data:7s 299s":            fmt.Sprintf(slow, 7),
		"data:7s 300s":            "up",
		"data:7s data:ok":         "up",
		"data:7s batch:1m":        fmt.Sprintf(slow, 7),
		"data:hangs 10m":          fmt.Sprintf(slow, 5),
		"batch:1m info:1m":        "up",
		"ping:9s":                 fmt.Sprintf(slow, 9),
		"ping:9s ping:ok":         "up",
		"ping:hangs 59s":          fmt.Sprintf(slow, 5),
		"ping:hangs 60s":          silent,
		"data:40s ping:hangs 79s": fmt.Sprintf(slow, 40),
		"data:40s ping:hangs 80s": silent,

		"lost:db":                        "down no pong",
		"lost:db data:ok":                "up",
		"lost:server":                    "down no pong",
		"data:fails lost:db":             "down no pong",
		"data:fails lost:server":         "down no pong, unreachable",
		"data:fails lost:server info:ok": "down no pong",
	} {
		synctest.Test(t, func(t *testing.T) {
			m, _ := play(events)
			status := m.Status()

			got := strings.TrimSpace(string(status.State) + " " + status.Reason)
			if m.Unreachable() {
				got += ", unreachable"
			}
			if got != want {
				t.Errorf("%s: %s, want %s", events, got, want)
			}
		})
	}
}

func TestWhenFailuresLeadToPingsAndEndRetries(t *testing.T) {
	for events, want := range map[string]string{ // the pings, and whether a retry is worth it
		"4*info:fails":                       "0 true",
		"5*info:fails":                       "1 true",
		"4*info:fails info:ok 4*info:fails":  "0 true",
		"9*ping:fails":                       "0 true",
		"9*data:own 5s":                      "5 true",
		"10*data:own 4s":                     "6 true",
		"data:own 5s 9*data:own":             "6 false",
		"10*data:own 5s data:ok data:own 5s": "6 true",
		"lost:db":                            "0 false",
	} {
		synctest.Test(t, func(t *testing.T) {
			m, pings := play(events)
			if got := fmt.Sprint(pings, m.WorthRetrying("e")); got != want {
				t.Errorf("%s: %s, want %s", events, got, want)
			}
		})
	}
}

func TestUselessPostsSuspendCombining(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var posts postRecords
		j := &job{endpoint: "e", element: &batches.Element{Limit: 50}}
		for _, c := range [][2]int{{0, 50}, {20, 20}, {0, 20}, {90, 50}} {
			posts.learn("e", true, c[0])
			if got := posts.limit(j); got != c[1] {
				t.Errorf("after a limit of %d: %d, want %d", c[0], got, c[1])
			}
		}

		for _, seconds := range []time.Duration{1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300} {
			for i := range 8 {
				if posts.limit(j) != 50 {
					t.Fatalf("suspended after %d POSTs", i)
				}
				posts.learn("e", false, 0)
			}

			time.Sleep(seconds*time.Second - 1)
			if posts.limit(j) != 1 {
				t.Fatalf("the suspension is shorter than %d s", seconds)
			}
			time.Sleep(time.Nanosecond)
		}
	})
}

// ticket is a request of the client that its first letter names. The client U is urgent.
func ticket(name string, patience time.Duration) queue.Request[string] {
	client := fairqueue.ClientOf(netip.AddrFrom4([4]byte{192, 0, 2, name[0]}))
	return queue.Request[string]{Value: name, Client: client, Urgent: name[0] == 'U', Arrival: time.Now(),
		Deadline: time.Now().Add(patience)}
}

func TestOrderOfTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := queue.New[string](upstreamtest.Pacer(1), 99)
		order := make(chan string, 99)
		for name := range strings.FieldsSeq("X a1 a2 a3 b1 b2 U1 U2 a0 c1+ d1+ b3+") {
			r := ticket(name, time.Hour)
			if name == "a0" { // it is repeated
				r.Arrival = r.Arrival.Add(-time.Second)
			}
			if strings.HasSuffix(name, "+") {
				r.Group, r.GroupLimit = "g", 2
			}

			go func() {
				if turn, _ := q.Wait(t.Context(), r); turn != nil {
					order <- strings.Join(turn.Values, "")
				}
			}()
			synctest.Wait()
		}

		var got []string
		for range 11 {
			got = append(got, <-order)
		}
		if want := "X U1 a0 U2 b1 c1+d1+ a1 b2 a2 b3+ a3"; strings.Join(got, " ") != want || q.Running() != 11 {
			t.Errorf("%v, want %s", got, want)
		}
	})
}

func TestQueueRefusesAtOnceWhatWouldBeLate(t *testing.T) {
	for _, c := range []struct {
		name             string
		patience, result time.Duration // the result is Retry-After, or 0 if the request waits
	}{
		{"a", 9 * time.Second, 0},
		{"a", 7 * time.Second, 2 * time.Second}, // a quarter of the wait
		{"a", 3 * time.Second, 5 * time.Second}, // the excess
		{"b", 3 * time.Second, 0},               // it waits for one turn of each line
	} {
		synctest.Test(t, func(t *testing.T) {
			q := queue.New[string](upstreamtest.Pacer(1), 99)
			for range 8 {
				go q.Wait(t.Context(), ticket("a", time.Hour))
				synctest.Wait()
			}

			var got time.Duration
			_, err := q.Wait(t.Context(), ticket(c.name, c.patience))
			if full, ok := errors.AsType[*queue.Full](err); ok {
				got = full.RetryAfter.Round(time.Millisecond)
			}
			if got != c.result {
				t.Errorf("%+v: %v", c, err)
			}
		})
	}
}

func TestPlacesOfUrgentAndAbandonedRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := queue.New[string](upstreamtest.Pacer(0), 3)
		var revoked []context.Context
		var interests [3]queue.Interest
		for i := range interests {
			r := ticket(string(rune('x'+i)), time.Second)
			r.Interest = &interests[i]
			turn, _ := q.Wait(t.Context(), r)
			revoked = append(revoked, turn.Revoked)
			time.Sleep(time.Second)
		}

		for i, name := range strings.Fields("b U U U U U") {
			if _, err := q.Wait(t.Context(), ticket(name, time.Second)); (err == nil) != (i >= 1 && i <= 4) {
				t.Errorf("request %d: %v", i, err)
			}
		}

		// One turn may go on without its client. The newest gives way.
		q.Abandon(&interests[1])
		first := revoked[1].Err()
		q.Abandon(&interests[0])
		if first != nil || revoked[0].Err() != nil || revoked[1].Err() == nil || revoked[2].Err() != nil {
			t.Errorf("revoked: %v, then %v %v %v", first, revoked[0].Err(), revoked[1].Err(), revoked[2].Err())
		}
	})
}
