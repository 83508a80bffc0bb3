package purge_test

import (
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/util/wake"
)

// probedPair is a node that probes another. No push reaches it, so it must find each purge itself.
type probedPair struct {
	wires    *wires
	prober   *purge.Network
	target   atomic.Pointer[purge.Network]
	messages atomic.Int64 // to the target
}

// startProbing starts a pair. summary gives the target's response to a probe.
func startProbing(t *testing.T, summary func(*purge.Network) string) *probedPair {
	p := &probedPair{wires: newWires()}
	p.target.Store(p.wires.add("b", "key"))
	p.wires.nodes["b"] = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.messages.Add(1)
		p.target.Load().ServeHTTP(w, r)
	})

	var last atomic.Pointer[purge.Probe]
	last.Store(new(purge.Probe))
	go wake.Every(t.Context(), time.Second/2, func() {
		probe := purge.Probe{Summary: summary(p.target.Load()), Sent: time.Now()}
		if wake.After(t.Context(), 2*oneWay) && !p.wires.cut.Load() {
			probe.Arrived = time.Now()
			last.Store(&probe)
		}
	})

	p.prober = purge.New(purge.Config{Self: rollout.Peer{Node: "a"}, Transport: p.wires,
		Keys:   func() [][]byte { return [][]byte{[]byte("key")} },
		Peers:  func() []rollout.Peer { return []rollout.Peer{peer("b")} },
		Probed: func(string) purge.Probe { return *last.Load() }})
	run(t, p.prober)
	time.Sleep(2 * time.Second)
	return p
}

func TestProbesReplaceHeartbeats(t *testing.T) {
	for name, c := range map[string]struct {
		summary func(*purge.Network) string
		want    int64
	}{
		"same purges":   {(*purge.Network).Summary, 0},
		"older version": {func(*purge.Network) string { return "" }, 10},
		"nonsense":      {func(*purge.Network) string { return "a.b.c" }, 10},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := startProbing(t, c.summary)

			for _, tag := range []string{"first", "second"} {
				p.messages.Store(0)
				time.Sleep(10 * time.Second)
				if got, lost := p.messages.Load(), p.prober.Stats().Lost; got != c.want || lost != 0 {
					t.Errorf("%s: %d messages in 10 s and %d lost nodes, want %d and 0", name, got, lost, c.want)
				}

				p.target.Load().Purge(t.Context(), tags(tag))
				time.Sleep(time.Second + 5*oneWay)
				expect(t, p.prober, "", tag, purge.Hard)
				time.Sleep(2 * time.Second)
			}
		})
	}
}

func TestProbesHideNoLostPartner(t *testing.T) {
	for name, fail := range map[string]func(*probedPair){
		"partition":                func(p *probedPair) { p.wires.cut.Store(true) },
		"restart with another key": func(p *probedPair) { p.target.Store(newWires().add("b", "foreign")) },
	} {
		synctest.Test(t, func(t *testing.T) {
			p := startProbing(t, (*purge.Network).Summary)
			fail(p)
			time.Sleep(1500 * time.Millisecond)

			for range 50 {
				if p.prober.Stats().Lost != 1 {
					t.Fatalf("%s: the partner is not lost", name)
				}
				time.Sleep(oneWay)
			}
		})
	}
}

func TestFalseSummaryOnlyDelaysAPurge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		withoutPurges := purge.New(purge.Config{}).Summary()
		p := startProbing(t, func(*purge.Network) string { return withoutPurges })

		p.target.Load().Purge(t.Context(), tags("x"))
		time.Sleep(time.Minute)
		expect(t, p.prober, "", "x", purge.Hard)
	})
}
