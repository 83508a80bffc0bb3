package routing_test

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestClasses(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		var tried string // the hosts of the origins that got a request
		edgetest.PublishCanaries(n, nil, "/info/ping", "/lookup/x", "/sequence/x")
		for _, name := range []string{"a", "b"} {
			n.Origin(name, func(w http.ResponseWriter, r *http.Request) {
				tried += r.Host
				w.WriteHeader(503)
			})
		}

		e := fiveRegions(n)
		origins := e.Origins
		var targets []string
		for _, target := range e.Targets() {
			if target.Kind == health.Origin {
				targets = append(targets, target.ID+" → "+target.URL)
			}
		}
		if got := strings.Join(targets, "\n"); got != `origin http://a → http://a/info/ping
origin http://a lookup → http://a/lookup/x
origin http://a sequence → http://a/sequence/x
origin http://b → http://b/info/ping
origin http://b lookup → http://b/lookup/x
origin http://b sequence → http://b/sequence/x` {
			t.Errorf("targets\n%s", got)
		}
		now := time.Now()
		ids := func(o *url.URL) []string {
			id := topology.OriginID(o)
			return []string{id, topology.ClassID(id, "lookup"), topology.ClassID(id, "sequence")}
		}
		well := func(id string) {
			e.SeeStatus(id, health.TargetStatus{State: health.Serving, Since: now.Add(-time.Hour), LastOK: now.Add(time.Minute)})
		}
		fails := func(id string) {
			e.SeeStatus(id, health.TargetStatus{State: health.Unreachable, Since: now, Failed: now.Add(time.Minute)})
		}
		for _, o := range origins {
			for _, id := range ids(o) {
				well(id)
			}
		}
		healthz := func() string {
			e.Refresh()
			w := e.Get(edge.HealthPath)
			a := health.ReadAnswer([]byte(w.Body))
			return fmt.Sprintf("%d %s without %v, no origin %v", w.Status, a.State, a.Without, a.NoOrigin)
		}
		order := func(class string) string {
			tried = ""
			e.Get("/" + class + "/x")
			return tried
		}
		check := func(when, want, sequence string) {
			t.Helper()
			if got := healthz(); got != want {
				t.Errorf("%s: %s, want %s", when, got, want)
			}
			if got := order("sequence"); got != sequence || order("lookup") != order("other") {
				t.Errorf("%s: sequence from %s, want %s; lookup from %s, anything from %s", when, got, sequence,
					order("lookup"), order("other"))
			}
		}
		check("all is well", "200 serving without [], no origin false", "ab")
		fails(topology.ClassID(topology.OriginID(origins[0]), "sequence"))
		check("a lost sequence", "200 serving without [], no origin false", "ba")
		fails(topology.ClassID(topology.OriginID(origins[1]), "sequence"))
		check("both lost sequence", "200 serving without [sequence], no origin false", "ab")
		if got := e.World().Status["europe"].Without; !slices.Equal(got, []string{"sequence"}) {
			t.Errorf("europe is without %v", got)
		}

		// A dying origin fails its canaries one by one. That is not a lost class.
		for _, o := range origins {
			for _, id := range ids(o) {
				well(id)
			}
		}
		for _, o := range origins {
			for _, id := range ids(o) {
				e.SeeStatus(id, health.TargetStatus{State: health.Serving, Since: now.Add(-time.Hour),
					LastOK: now.Add(-time.Second)})
			}
		}
		for _, o := range origins {
			for _, id := range ids(o)[:2] {
				fails(id)
			}
		}
		check("dying", "200 serving without [], no origin false", "ab")
		for _, o := range origins {
			fails(ids(o)[2])
		}
		check("dead", "200 serving without [], no origin true", "ab")
		// The same holds for a recovering origin.
		for _, o := range origins {
			e.SeeStatus(topology.OriginID(o), health.TargetStatus{State: health.Serving, Since: now.Add(2 * time.Minute),
				LastOK: now.Add(3 * time.Minute)})
		}
		check("coming back", "200 serving without [], no origin false", "ab")
	})
}

func TestLostClassesOfOtherRegions(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := fiveRegions(n)
		up := health.TargetStatus{State: health.Serving}
		generation := e.FastPath().Generation.Load()
		with := up
		with.Without = []string{"lookup", "sequence"}
		e.SeeStatus("asia-1", with)
		if st := regionStatus(e, "asia"); !slices.Equal(st.Without, []string{"lookup", "sequence"}) || !st.Serving {
			t.Errorf("%+v", st)
		}
		if e.FastPath().Generation.Load() == generation {
			t.Error("aliases stayed")
		}
		// A second node of the region serves one of the classes.
		n.Peer("asia-2", nil)
		with.Without = []string{"sequence"}
		e.SeeStatus("asia-2", with)
		if st := regionStatus(e, "asia"); !slices.Equal(st.Without, []string{"sequence"}) || st.Nodes != 2 {
			t.Errorf("%+v", st)
		}
		e.SeeStatus("asia-2", up)
		if st := regionStatus(e, "asia"); len(st.Without) != 0 {
			t.Errorf("%+v", st)
		}
	})
}

// A stalled request triggers probes of all of the origin's classes.
func TestStalledRequestProbesAllClasses(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", edgetest.Tagged(func(*http.Request) (int, string) {
			time.Sleep(10 * time.Second)
			return 200, "{}"
		}))
		edgetest.PublishCanaries(n, nil, "/info/ping", "/lookup/x", "/sequence/x")
		e := n.Edge("europe-1")
		e.Get("/info/ping")
		o := e.Origins[0]
		whole := topology.OriginID(o)
		for _, id := range []string{whole, topology.ClassID(whole, "lookup"), topology.ClassID(whole, "sequence")} {
			if !slices.Contains(e.Failures(), id) {
				t.Errorf("%s was not reported as failing: %q", id, e.Failures())
			}
		}
	})
}
