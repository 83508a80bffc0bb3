package sources_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestParent(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.ChangeRegion("asia", func(r *region.Region) { r.Parent = "europe" })
		origin := n.Origin("origin", rig.Echo)
		n.Edges("asia-1", "asia-2", "europe-1", "europe-2")

		const keys = 50
		for i := range keys {
			for _, node := range []string{"asia-1", "asia-2", "europe-1", "europe-2"} {
				if w := n.Node(node).Get(fmt.Sprintf("/thing/k%d", i)); w.Status != 200 {
					t.Fatal(w.Status)
				}
			}
		}
		if count := origin.Count(); count != keys {
			t.Errorf("%d keys in two regions: the origin got %d requests", keys, count)
		}
		w := n.Node("asia-1").Get(edgetest.OwnedBy(t, n, "asia-2")())
		var caches []string
		for _, v := range w.Header.Values("Cache-Status") {
			node, rest, _ := strings.Cut(v, "; ")
			fwd, _, _ := strings.Cut(rest, ";")
			region, _, _ := strings.Cut(node, "-")
			if region == "asia" {
				region = node
			}
			caches = append(caches, region+" "+fwd)
		}
		if chain := strings.Join(caches, ", "); chain != "europe fwd=uri-miss, asia-2 fwd=uri-miss, asia-1 fwd=uri-miss" {
			t.Errorf("Cache-Status %q", chain)
		}
		if via := w.Header.Values("Via"); len(via) != len(caches) {
			t.Errorf("Via %q, Cache-Status %q", via, caches)
		}
		// A dead parent is skipped.
		n.Node("europe-1").Kill()
		n.Node("europe-2").Kill()
		before := origin.Count()
		if w := n.Node("asia-1").Get("/thing/new"); w.Status != 200 || origin.Count() != before+1 {
			t.Errorf("without its parent: %d, %d more origin requests", w.Status, origin.Count()-before)
		}
	})
}

// startChild starts oceania-1 and its parent asia-1. Their origin passes its probes, but takes a time for all else.
func startChild(n *rig.Network, work time.Duration) *rig.Edge {
	quick := startDelayedOrigins(n, 0, nil, nodeOf("oceania-1", "a"), nodeOf("asia-1", "a"))

	n.Server("a").Handle(func(w http.ResponseWriter, r *http.Request) {
		if !rig.IsRoutine(r) {
			rig.Pause(r, work)
		}
		quick.ServeHTTP(w, r)
	})
	return n.Node("oceania-1")
}

func TestParentGetsAllTheTime(t *testing.T) {
	for _, work := range []time.Duration{18 * time.Second, 29 * time.Second} {
		for _, r := range waitRequests("slow")[:2] {
			rig.RunCase(t, fmt.Sprint(r.method, " of ", work), func(t *testing.T, n *rig.Network) {
				expect(t, startChild(n, work), 200, work, r.method, r.target, r.body)

				if got := n.Server("a").Requests(); len(got) != 1 || got[0].From != "asia-1" {
					t.Errorf("the origin got %v, want one request from the parent", got)
				}
			})
		}
	}
}

// The parent has given a sign of life, so only its health checks can end the wait before the timeout.
func TestParentThatFreezesLeavesTimeForTheOrigin(t *testing.T) {
	const work = 5 * time.Second

	for _, r := range waitRequests("slow")[:2] {
		rig.RunCase(t, r.method, func(t *testing.T, n *rig.Network) {
			child, parent := startChild(n, work), n.Server("asia-1")
			healthy := parent.Handler()

			parent.Handle(func(w http.ResponseWriter, request *http.Request) {
				if request.URL.Path != r.target {
					healthy(w, request)
					return
				}
				w.WriteHeader(http.StatusProcessing)
				parent.Handle(rig.Hang)
				rig.Hang(w, request)
			})

			expect(t, child, 200, 10*time.Second+work, r.method, r.target, r.body)
			if parent.Count() == 0 {
				t.Error("no request has reached the parent")
			}
		})
	}
}

// Without origins, a response cached in another region is found, whichever of its nodes is nearest.
func TestCopyAtAnotherRegionsOwner(t *testing.T) {
	for _, mode := range []edge.Mode{edge.Auto, edge.None} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			origin := n.Origin("origin", rig.Echo)
			n.Configure(edgetest.WithMode(mode))
			n.Edges("asia-1", "asia-2", "europe-1")

			origin.Handle(rig.Respond(200, "x", "Cache-Control", "max-age=60"))
			const keys = 20
			for i := range keys {
				if w := n.Node(fmt.Sprintf("asia-%d", 1+i%2)).Get(fmt.Sprintf("/thing/k%d", i)); w.Status != 200 {
					t.Fatal(w.Status)
				}
			}
			origin.Handle(rig.Abort)
			for i := range keys {
				for _, host := range []string{"europe.test", "rest.test"} {
					if w := n.Node("europe-1").Get(fmt.Sprintf("/thing/k%d", i), "Host", host); w.Status != 200 {
						t.Errorf("%s: %s of %s, which asia has stored: %d %v", mode, fmt.Sprintf("/thing/k%d", i), host, w.Status,
							w.Header["Cache-Status"])
					}
				}
			}
		})
	}
}

// Some requests bypass siblings.
func TestRequestsThatBypassSiblings(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin := n.Origin("origin", rig.Echo)
		n.Edges("asia-1", "asia-2")

		origin.Handle(rig.Respond(200, "x", "Cache-Control", "max-age=60"))
		next := edgetest.OwnedBy(t, n, "asia-2")
		siblingAsked := func(w *rig.Response) bool {
			return strings.Contains(strings.Join(w.Header.Values("Via"), ","), "asia-2")
		}
		for _, tt := range []struct {
			name   string
			fields []string
			want   bool
		}{
			{"any request", nil, true},
			{"a cookie, which no key holds", []string{"Cookie", "a=b"}, true},
			{"no-cache", []string{"Cache-Control", "no-cache"}, false},
			{"max-age=0", []string{"Cache-Control", "max-age=0"}, false},
			{"Pragma", []string{"Pragma", "no-cache"}, false},
			{"no-store", []string{"Cache-Control", "no-store"}, false},
			{"credentials", []string{"Authorization", "Basic x"}, false},
			{"forwarded already", []string{"CDN-Loop", "mirrornet"}, false},
		} {
			if w := n.Node("asia-1").Get(next(), tt.fields...); w.Status != 200 || siblingAsked(w) != tt.want {
				t.Errorf("%s: %d, Via %q, want sibling asked %t", tt.name, w.Status, w.Header.Values("Via"), tt.want)
			}
		}
		if w := n.Node("asia-1").Do("POST", "/other", "x"); siblingAsked(w) {
			t.Error("an uncacheable request must not go to a sibling")
		}
		// After an unsafe request through this node, the sibling's copy is not used.
		target := next()
		n.Node("asia-2").Get(target)
		if w := n.Node("asia-1").Do("PUT", target, "new"); w.Status != 200 {
			t.Fatal(w.Status)
		}
		if w := n.Node("asia-1").Get(target); siblingAsked(w) {
			t.Errorf("after a PUT through this node: %q", w.Header.Values("Cache-Status"))
		}
	})
}

// A lost endpoint class is fetched from other regions first.
func TestLostClass(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.PublishCanaries(n, rig.Catalogue().Endpoints, "/sequence/x")
		n.Edges("europe-1", "europe-2", "asia-1")
		e, target := n.Node("europe-1"), edgetest.OwnedBy(t, n, "europe-1")
		for _, tt := range []struct {
			name    string
			without []string // of europe-1's origins
			asia    []string
			want    string
		}{
			{"has it", nil, nil, ""},
			{"another class", []string{"sequence"}, nil, ""},
			{"lost", []string{"thing"}, nil, "asia-1"},
			{"lost there too", []string{"thing"}, []string{"thing"}, ""},
		} {
			now, o := time.Now(), e.Origins[0]
			whole := topology.OriginID(o)
			for class, id := range map[string]string{"thing": whole, "sequence": topology.ClassID(whole, "sequence")} {
				e.SeeStatus(id, health.TargetStatus{State: health.Serving, LastOK: now})
				if slices.Contains(tt.without, class) {
					e.SeeStatus(id, health.TargetStatus{State: health.Unreachable, Failed: now})
				}
			}
			e.SeeStatus("asia-1", health.TargetStatus{State: health.Serving, LastOK: now.Add(time.Hour),
				Without: tt.asia})
			e.Refresh()
			got := n.Node("europe-1").Get(target())
			via := got.Header.Values("Via")
			if by := strings.TrimPrefix(via[0], "1.1 "); got.Status != 200 || len(via) != 1+len(tt.want)/6 ||
				tt.want != "" && by != tt.want {
				t.Errorf("%s: %d, Via %q, want %q", tt.name, got.Status, via, tt.want)
			}
		}
	})
}
