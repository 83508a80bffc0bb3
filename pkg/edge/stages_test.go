package edge_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/health"
	"mirrornet/pkg/region"
)

// mapWithParent is testMap with europe as asia's parent.
func mapWithParent(t testing.TB) *region.Map {
	t.Helper()
	regions := testMap(t).Regions()
	for i := range regions {
		if regions[i].Name == "asia" {
			regions[i].Parent = "europe"
		}
	}
	m, err := region.NewMap(region.Network{Canonical: []string{"http://rest.test"}, Home: "europe",
		Navigation: "redirect", API: "serve"}, regions...)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestParent(t *testing.T) {
	f := newFleet(t, mapWithParent(t), []string{"asia-1", "asia-2", "europe-1", "europe-2"})
	const keys = 200
	for i := range keys {
		for _, node := range []string{"asia-1", "asia-2", "europe-1", "europe-2"} {
			if w := f.request(node, "GET", fmt.Sprintf("/thing/k%d", i), ""); w.Code != 200 {
				t.Fatal(w.Code)
			}
		}
	}
	if n := f.origin.total(); n != keys {
		t.Errorf("%d keys in two regions: the origin got %d requests", keys, n)
	}
	w := f.request("asia-1", "GET", ownedBy(f, "asia-2")(), "")
	var caches []string
	for _, v := range w.Header().Values("Cache-Status") {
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
	if via := w.Header().Values("Via"); len(via) != len(caches) {
		t.Errorf("Via %q, Cache-Status %q", via, caches)
	}
	// A dead parent is skipped.
	for _, n := range []string{"europe-1", "europe-2"} {
		f.nodes[n].srv.CloseClientConnections()
		f.nodes[n].srv.Close()
	}
	before := f.origin.total()
	if w := f.request("asia-1", "GET", "/thing/new", ""); w.Code != 200 || f.origin.total() != before+1 {
		t.Errorf("without its parent: %d, %d more origin requests", w.Code, f.origin.total()-before)
	}
}

// Without origins, a response cached in another region is found, whichever of its nodes is nearest.
func TestCopyAtAnotherRegionsOwner(t *testing.T) {
	for _, mode := range []edge.Mode{edge.Auto, edge.None} {
		f := newFleet(t, testMap(t), []string{"asia-1", "asia-2", "europe-1"}, func(_ string, c *edge.Config) {
			c.Catalogue = mode
		})
		f.origin.set(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			io.WriteString(w, "x")
		})
		const keys = 20
		for i := range keys {
			if w := f.request(fmt.Sprintf("asia-%d", 1+i%2), "GET", fmt.Sprintf("/thing/k%d", i), ""); w.Code != 200 {
				t.Fatal(w.Code)
			}
		}
		f.origin.set(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
		for i := range keys {
			for _, host := range []string{"europe.test", "rest.test"} {
				if w := f.request("europe-1", "GET", fmt.Sprintf("/thing/k%d", i), "", "Host", host); w.Code != 200 {
					t.Errorf("%s: %s of %s, which asia has stored: %d %v", mode, fmt.Sprintf("/thing/k%d", i), host, w.Code,
						w.Header()["Cache-Status"])
				}
			}
		}
	}
}

// Some requests bypass siblings.
func TestRequestsThatBypassSiblings(t *testing.T) {
	f := newFleet(t, testMap(t), []string{"asia-1", "asia-2"})
	f.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
		io.WriteString(w, "x")
	})
	next := ownedBy(f, "asia-2")
	siblingAsked := func(w *httptest.ResponseRecorder) bool {
		return strings.Contains(strings.Join(w.Header().Values("Via"), ","), "asia-2")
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
		if w := f.request("asia-1", "GET", next(), "", tt.fields...); w.Code != 200 || siblingAsked(w) != tt.want {
			t.Errorf("%s: %d, Via %q, want sibling asked %t", tt.name, w.Code, w.Header().Values("Via"), tt.want)
		}
	}
	if w := f.request("asia-1", "POST", "/other", "x"); siblingAsked(w) {
		t.Error("an uncacheable request must not go to a sibling")
	}
	// After an unsafe request through this node, the sibling's copy is not used.
	target := next()
	f.request("asia-2", "GET", target, "")
	if w := f.request("asia-1", "PUT", target, "new"); w.Code != 200 {
		t.Fatal(w.Code)
	}
	if w := f.request("asia-1", "GET", target, ""); siblingAsked(w) {
		t.Errorf("after a PUT through this node: %q", w.Header().Values("Cache-Status"))
	}
}

// A lost endpoint class is fetched from other regions first.
func TestLostClass(t *testing.T) {
	f := newFleet(t, testMap(t), []string{"europe-1", "europe-2", "asia-1"}, func(_ string, c *edge.Config) {
		withCanaries(t, testCatalogue().Endpoints, "/sequence/x")(c)
	})
	n, target := f.nodes["europe-1"], ownedBy(f, "europe-1")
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
		now, o := time.Now(), n.edge.Origins[0]
		for class, id := range map[string]string{"thing": topology.OriginID(o), "sequence": topology.ClassID(o, "sequence")} {
			n.world.states[id] = health.TargetStatus{State: health.Serving, LastOK: now}
			if slices.Contains(tt.without, class) {
				n.world.states[id] = health.TargetStatus{State: health.Unreachable, Failed: now}
			}
		}
		n.world.states[topology.NodeID("asia-1")] = health.TargetStatus{State: health.Serving, LastOK: now.Add(time.Hour),
			Without: tt.asia}
		n.edge.Refresh()
		got := f.request("europe-1", "GET", target(), "")
		via := got.Header().Values("Via")
		if by := strings.TrimPrefix(via[0], "1.1 "); got.Code != 200 || len(via) != 1+len(tt.want)/6 ||
			tt.want != "" && by != tt.want {
			t.Errorf("%s: %d, Via %q, want %q", tt.name, got.Code, via, tt.want)
		}
	}
}
