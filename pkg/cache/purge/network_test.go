package purge_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/rollout"
)

const oneWay = 100 * time.Millisecond

// wires connects nodes in a synctest bubble. A missing node never responds.
type wires struct {
	nodes map[string]http.Handler
	cut   atomic.Bool
	bytes atomic.Int64
}

func newWires() *wires { return &wires{nodes: map[string]http.Handler{}} }

func (w *wires) RoundTrip(r *http.Request) (*http.Response, error) {
	to := w.nodes[r.URL.Host]
	if to == nil || w.cut.Load() {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	w.bytes.Add(r.ContentLength)
	reply := httptest.NewRecorder()
	time.Sleep(oneWay)
	to.ServeHTTP(reply, r)
	time.Sleep(oneWay)
	return reply.Result(), nil
}

func peer(name string) rollout.Peer { return rollout.Peer{Node: name, URL: "http://" + name} }

func (w *wires) add(name, key string, others ...string) *purge.Network {
	var keys [][]byte
	for k := range strings.FieldsSeq(key) {
		keys = append(keys, []byte(k))
	}
	var peers []rollout.Peer
	for _, other := range others {
		peers = append(peers, peer(other))
	}
	n := purge.New(purge.Config{Self: peer(name), Transport: w, Log: purge.NewLog(purge.LogConfig{Bytes: 500_000}),
		Keys: func() [][]byte { return keys }, Peers: func() []rollout.Peer { return peers }})
	w.nodes[name] = n
	return n
}

func run(t *testing.T, nodes ...*purge.Network) {
	var running sync.WaitGroup
	for _, n := range nodes {
		running.Go(func() { n.Run(t.Context()) })
	}
	t.Cleanup(running.Wait)
	time.Sleep(time.Second)
}

func TestReceipt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWires()
		a := w.add("a", "old new", "b", "c", "d", "e", "f", "g")
		w.add("b", "new old")
		foreign, keyless := w.add("c", "foreign"), w.add("d", "")
		w.nodes["e"] = http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
		w.nodes["f"] = w.nodes["b"]
		run(t, a, w.add("h", "old", "a")) // gossip has not yet reported h
		r := a.Purge(t.Context(), tags("x"))
		for i, want := range []string{"confirmed", "confirmed", "unconfirmed the signature", "unconfirmed the signature",
			"unconfirmed something other", "unconfirmed node b responded", "unconfirmed no response", "confirmed"} {
			if got := string(r.Nodes[i].State) + " " + r.Nodes[i].Detail; !strings.HasPrefix(got, want) {
				t.Errorf("node %s: got %q, want %q", r.Nodes[i].Node, got, want)
			}
		}
		expect(t, foreign, "", "x", purge.Valid)
		expect(t, keyless, "", "x", purge.Valid)
	})
}

func TestPurgeArrivesAfterOneWayDelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWires()
		a, b := w.add("a", "key", "b"), w.add("b", "key", "a")
		run(t, a, b)
		receipt := make(chan rollout.Receipt)
		go func() { receipt <- a.Purge(t.Context(), manyTags(10_000)) }()
		time.Sleep(oneWay + time.Millisecond)
		expect(t, b, "", "id:9999", purge.Hard)
		if r := <-receipt; !r.Complete() || r.Nodes[1].Milliseconds != 200 || w.bytes.Load() > 40_000 {
			t.Errorf("%+v after %d bytes", r, w.bytes.Load())
		}
	})
}

func TestRequestsWaitForMissedPurges(t *testing.T) {
	for _, event := range []string{"pause", "reconnection", "long absence"} {
		synctest.Test(t, func(t *testing.T) {
			w := newWires()
			a, b := w.add("a", "key", "b"), w.add("b", "key", "a")
			if b.Wait(t.Context()); event != "pause" {
				run(t, b)
			}
			w.cut.Store(true)
			a.Purge(t.Context(), tags("x"))
			unpurged := purge.Valid
			if event == "long absence" {
				unpurged = purge.Hard
				a.Purge(t.Context(), manyTags(7000))
				a.Purge(t.Context(), manyTags(7000))
			}
			if b.Behind(time.Now()) != (event == "pause") {
				t.Errorf("%s: only a paused node holds requests while it is cut off", event)
			}
			if w.cut.Store(false); event != "pause" {
				b.Observe(peer("a"), true)
			}
			b.Wait(t.Context())
			expect(t, b, "", "x", purge.Hard)
			expect(t, b, "", "other", unpurged)
			run(t, a)
		})
	}
}

func TestOverlappingProcessesSharePurges(t *testing.T) {
	var processes []*purge.Network
	var relatives []*purge.Relatives
	for i := range 3 {
		log := purge.NewLog(purge.LogConfig{})
		r := purge.NewRelatives(log)
		defer r.Close()
		if i > 0 {
			invitation, err := relatives[i-1].Invite()
			if err == nil {
				err = r.Join(t.Context(), invitation)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		processes, relatives = append(processes, purge.New(purge.Config{Log: log, Relatives: r})), append(relatives, r)
		for _, issuer := range processes {
			before := log.Position().Stamp()
			issuer.Purge(t.Context(), tags("x"))
			for _, p := range processes {
				expect(t, p, before, "x", purge.Hard)
				expect(t, p, issuer.Log().Position().Stamp(), "x", purge.Valid)
			}
		}
	}
	relatives[0].Close()
	if r := processes[2].Purge(t.Context(), tags("y")); !r.Complete() {
		t.Errorf("after the first process has exited: %+v", r)
	}
}

func TestHeartbeatsLeaveALargePurgeToItsIssuerAtFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWires()
		a, b, c := w.add("a", "key", "b"), w.add("b", "key", "a", "c"), w.add("c", "key", "b")
		run(t, a, b, c)
		time.Sleep(time.Second - 2*oneWay) // b has the purge just before the next heartbeat
		a.Purge(t.Context(), manyTags(5000))
		a.Purge(t.Context(), tags(`"records":[null]`))
		time.Sleep(5 * oneWay)
		expect(t, c, "", "id:1", purge.Valid)
		time.Sleep(2 * time.Second)
		expect(t, c, "", "id:1", purge.Hard)
		expect(t, c, "", `"records":[null]`, purge.Hard)
		expect(t, c, "", "other", purge.Valid)
	})
}

func TestDeadNodeDoesNotProlongAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWires()
		a := w.add("a", "key", "b", "dead")
		w.add("b", "key")
		a.Wait(t.Context())
		time.Sleep(5 * time.Second) // without Run, this is a pause
		began := time.Now()
		if a.Wait(t.Context()); time.Since(began) != 2*oneWay {
			t.Errorf("waited %v, want one round trip to b", time.Since(began))
		}
		run(t, a)
	})
}

func TestRecoveryAfterAPause(t *testing.T) {
	for pause, want := range map[time.Duration]time.Duration{
		time.Second:     0,
		3 * time.Second: 3 * time.Second,
		time.Hour:       20 * time.Second,
	} {
		synctest.Test(t, func(t *testing.T) {
			a := newWires().add("a", "key")

			a.Wait(t.Context())
			if a.Recovering(time.Now()) {
				t.Error("a start counts as a pause")
			}

			time.Sleep(pause) // without Run, this is a pause
			a.Wait(t.Context())

			end := time.Now().Add(want)
			if a.Recovering(end) || a.Recovering(end.Add(-time.Millisecond)) != (want > 0) {
				t.Errorf("after a pause of %v, the recovery does not last %v", pause, want)
			}
		})
	}
}

func TestAbsentNodeDelaysNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWires()
		w.add("b", "key")
		w.add("unlisted", "key") // gossip has lost it, but it responds

		silent, unlisted := peer("silent"), peer("unlisted")
		silent.Absence, unlisted.Absence = "it stopped", "it is dead"
		a := purge.New(purge.Config{Self: peer("a"), Transport: w,
			Keys:    func() [][]byte { return [][]byte{[]byte("key")} },
			Peers:   func() []rollout.Peer { return []rollout.Peer{peer("b"), silent, unlisted} },
			Warning: func() string { return "take care" }})

		began := time.Now()
		a.Wait(t.Context())
		if waited := time.Since(began); waited > time.Second/2 {
			t.Errorf("the first request waited %v", waited)
		}

		run(t, a)
		began = time.Now()
		r := a.Purge(t.Context(), tags("x"))
		if took := time.Since(began); took != 2*oneWay {
			t.Errorf("the purge took %v, want one round trip", took)
		}

		for i, want := range []string{"confirmed take care", "confirmed ", "unconfirmed it stopped", "confirmed "} {
			if got := string(r.Nodes[i].State) + " " + r.Nodes[i].Detail; got != want {
				t.Errorf("node %s: got %q, want %q", r.Nodes[i].Node, got, want)
			}
		}
	})
}

func TestRemovedNodeLeavesReceiptsAtOnce(t *testing.T) {
	for _, failed := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			w := newWires()
			w.add("b", "key")
			peers := []rollout.Peer{peer("b")}
			a := purge.New(purge.Config{Self: peer("a"), Transport: w,
				Keys:  func() [][]byte { return [][]byte{[]byte("key")} },
				Peers: func() []rollout.Peer { return peers }})
			a.Purge(t.Context(), tags("x"))

			w.cut.Store(true)
			peers[0].Absence = "it stopped"
			a.Stats() // reads the peers
			if failed && a.Purge(t.Context(), tags("x")).Complete() {
				t.Error("the absent node confirmed")
			}

			peers = nil
			if r := a.Purge(t.Context(), tags("x")); len(r.Nodes) != 1 {
				t.Errorf("after a failure: %v: %+v", failed, r.Nodes)
			}
		})
	}
}

func TestCatchUpWith(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWires()
		w.add("a", "key").Purge(t.Context(), tags("x"))
		w.add("c", "foreign")
		b := w.add("b", "key", "a", "c")
		if good, bad := b.CatchUpWith(t.Context(), "a"), b.CatchUpWith(t.Context(), "c"); good != nil || bad == nil {
			t.Errorf("got %v from a and %v from c", good, bad)
		}
		expect(t, b, "", "x", purge.Hard)
	})
}

func TestKeylessNodeTrustsOnlyDirectLocalMessages(t *testing.T) {
	for name, change := range map[string]func(*http.Request){
		"direct":   func(*http.Request) {},
		"remote":   func(r *http.Request) { r.RemoteAddr = "192.0.2.1:5" },
		"proxy":    func(r *http.Request) { r.Header.Set("Via", "1.1 proxy") },
		"HTTP/1.0": func(r *http.Request) { r.ProtoMinor = 0 },
		"web page": func(r *http.Request) { r.Header.Set("Origin", "http://page.test") },

		"X-Forwarded-For": func(r *http.Request) { r.Header.Set("X-Forwarded-For", "192.0.2.1") },
		"X-Real-Ip":       func(r *http.Request) { r.Header.Set("X-Real-Ip", "192.0.2.1") },
		"Forwarded":       func(r *http.Request) { r.Header.Set("Forwarded", "for=192.0.2.1") },
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWires()
			a, b := w.add("a", "", "b"), w.add("b", "")
			w.nodes["b"] = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				r.RemoteAddr = "127.0.0.1:5"
				change(r)
				b.ServeHTTP(w, r)
			})
			if err := a.CatchUpWith(t.Context(), "b"); (err == nil) != (name == "direct") {
				t.Errorf("%s: got %v", name, err)
			}
		})
	}
}

func TestReceiptOfANodeThatMayNotKnowAllIsIncomplete(t *testing.T) {
	for _, why := range []string{"", "it has not joined"} {
		a := purge.New(purge.Config{Self: peer("a"), Unlisted: func() string { return why }})

		r := a.Purge(t.Context(), tags("x"))
		if r.Complete() != (why == "") || r.Unlisted != why || r.Nodes[0].Detail != why {
			t.Errorf("with the reason %q, the receipt is %+v; want it complete only without one", why, r)
		}
		if applied := a.Log().Stats().Applied; applied != 1 {
			t.Errorf("with the reason %q, the node applied %d purges, want 1", why, applied)
		}
	}
}
