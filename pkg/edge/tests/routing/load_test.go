package routing_test

import (
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/rig"
)

// sampleLoad waits until the edges have sampled their load once more.
func sampleLoad() {
	synctest.Sleep(time.Second)
}

func limitEurope(n *rig.Network, soft, hard float64) {
	n.ChangeRegion("europe", func(r *region.Region) { r.SoftRPS, r.HardRPS = soft, hard })
}

// Above its hard limit, a region serves hits, rejects misses and redirects page loads.
func TestHardLimit(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		limitEurope(n, 0, 10)
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(rig.Respond(200, "", "Cache-Control", "max-age=60"))
		e.Get("/thing/x")
		sampleLoad()
		for range 10 {
			for range 20 {
				e.Get("/thing/x")
			}
			sampleLoad()
		}
		rps, _, over := e.Load("europe")
		if rps < 15 || rps > 21 || !over {
			t.Fatalf("20/s look like %.1f, over %v", rps, over)
		}
		var word struct {
			RPS  float64
			Over bool
		}
		if said := e.Says(topology.LoadTopic); json.Unmarshal([]byte(said), &word) != nil || !word.Over || word.RPS < 10 {
			t.Errorf("it says %s", said)
		}
		if w := e.Get("/thing/x"); w.Status != 200 || !w.IsHit() {
			t.Errorf("a hit: %d %v", w.Status, w.Header)
		}
		before := e.Origin.Count()
		if w := e.Get("/thing/y"); w.Status != 503 || w.Header.Get("Retry-After") == "" ||
			w.Header.Get("Mirror-Region") != "europe" {
			t.Errorf("a miss: %d %v", w.Status, w.Header)
		}
		if w := e.Do("POST", "/other", "x"); w.Status != 503 {
			t.Errorf("a POST: %d %v", w.Status, w.Header)
		}
		if count := e.Origin.Count() - before; count != 0 {
			t.Errorf("the origin got %d requests", count)
		}
		if w := e.Get("/thing/z", "Host", "rest.test", "Accept", "text/html"); w.Status != 307 ||
			!strings.HasPrefix(w.Header.Get("Location"), "http://asia.test/") {
			t.Errorf("a page load by the canonical name: %d %v", w.Status, w.Header)
		}
		for range 30 {
			sampleLoad()
		}
		if w := e.Get("/thing/y"); w.Status != 200 {
			t.Errorf("a miss when it is quiet again: %d", w.Status)
		}
	})
}

func TestOverloadedRegionServesASitesStaleCopy(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		limitEurope(n, 0, 10)
		e := n.Edge("europe-1", rig.NoCatalogue)

		pages := []struct {
			path, directives string
			want             int
		}{
			{"/busy", "max-age=600", 200},
			{"/stale", "max-age=1, stale-if-error=600", 200},
			{"/strict", "max-age=1, must-revalidate", 503},
		}
		for _, page := range pages {
			e.Origin.Handle(rig.Respond(200, "page", "Cache-Control", page.directives))
			e.Get(page.path)
		}

		for range 10 {
			for range 20 {
				e.Get("/busy")
			}
			sampleLoad()
		}

		before := e.Origin.Count()
		for _, page := range pages {
			if w := e.Get(page.path); w.Status != page.want {
				t.Errorf("%s: got %s, want %d", page.path, w, page.want)
			}
		}
		if count := e.Origin.Count() - before; count != 0 {
			t.Errorf("the origin got %d requests", count)
		}
	})
}

// A region's load is the sum of its nodes' loads. Its leader decides the spill.
func TestLoadOfRegion(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("europe-0", nil)
		n.Peer("asia-1", nil)
		limitEurope(n, 100, 1000)
		e := n.Edge("europe-1", rig.NoCatalogue)

		share := func(node, text string) { e.Hear(node, topology.LoadTopic, text) }
		share("europe-0", `{"rps":150,"spill":35}`)
		share("asia-1", `{"rps":7}`)
		e.HearStatement(topology.Statement{Topic: topology.LoadTopic, Subject: "asia-2", Writer: "evil",
			Value: []byte(`{"rps":1e300,"spill":-5}`)})
		sampleLoad()
		sampleLoad()
		if rps, spill, over := e.Load("europe"); rps != 150 || spill != 35 || over {
			t.Errorf("europe: %v/s, spill %d, over %v", rps, spill, over)
		}
		if rps, spill, over := e.Load("asia"); rps != 7 || spill != 0 || over {
			t.Errorf("asia: %v/s, spill %d, over %v", rps, spill, over)
		}
		if got := e.World().Status["europe"].Spill; got != 35 {
			t.Errorf("decisions go by a spill of %d", got)
		}
		for _, bad := range []string{`{"rps":-1}`, `{"rps":1e300}`, `{"spill":101}`, `[]`, `x`} {
			share("asia-1", bad)
			sampleLoad()
			if rps, spill, _ := e.Load("asia"); rps != 0 || spill != 0 {
				t.Errorf("%s was accepted: %v, %d", bad, rps, spill)
			}
		}
		e.See("europe-0", "unreachable") // europe-1 takes over with the same spill
		generation := e.FastPath().Generation.Load()
		sampleLoad()
		if _, spill, _ := e.Load("europe"); spill != 35 {
			t.Errorf("the new leader starts with %d", spill)
		}
		for range 300 {
			sampleLoad()
		}
		if _, spill, _ := e.Load("europe"); spill != 0 {
			t.Errorf("without load it still spills %d", spill)
		}
		if e.FastPath().Generation.Load() == generation {
			t.Error("the spill changed, but aliases were not invalidated")
		}
	})
}
