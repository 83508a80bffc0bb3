package miss

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/htslib"
)

var (
	europe    = []string{"europe-1"}
	neighbour = []string{"asia-2"}
	everyNode = []string{"asia-2", "europe-1"}
	allDown   = []sceneOrigin{downOrigin}
)

// find returns the first step of a kind. It has no sources if there is none.
func find(steps []step, k kind) step {
	if i := slices.IndexFunc(steps, func(st step) bool { return st.name == k.name }); i >= 0 {
		return steps[i]
	}
	return step{}
}

func TestOrderOfSteps(t *testing.T) {
	splitBatch := func(s *stage) { s.Batch = new(Batch) }
	storeOnly := func(s *stage) { s.StoreOnly, s.LastHop = true, true }
	storesOfRegion := func(s *stage) { s.StoreOnly = true }
	published := []sceneOrigin{publisher}

	for _, c := range []struct {
		name    string
		scene   scene
		changes []change
		want    []kind
	}{
		{"a single node", scene{}, nil, []kind{ownOrigins, staleCopy}},
		{"a network", scene{nodes: everyNode, parent: true}, nil,
			[]kind{sibling, parentOrShield, ownOrigins, staleCopy, siblingStores, regions}},
		{"an outage", scene{nodes: europe, origins: allDown}, nil, []kind{regions, ownOrigins, staleCopy}},
		{"a lost class", scene{nodes: everyNode}, []change{classLost},
			[]kind{regions, ownOrigins, staleCopy, siblingStores}},
		{"a lost class without regions", scene{}, []change{classLost}, []kind{ownOrigins, staleCopy}},
		{"from another edge", scene{nodes: everyNode}, []change{forwarded}, []kind{ownOrigins, staleCopy, siblingStores}},
		{"only for the store", scene{nodes: everyNode}, []change{forwarded, overloaded, storeOnly}, []kind{staleCopy}},
		{"for the region's stores", scene{nodes: everyNode}, []change{forwarded, storesOfRegion},
			[]kind{staleCopy, siblingStores}},
		{"a file", scene{nodes: europe}, []change{publicFile}, []kind{ownOrigins, staleCopy, regions, regionStores}},
		{"a client's directive", scene{nodes: neighbour}, []change{withDirective("no-cache")},
			[]kind{ownOrigins, staleCopy}},
		{"a cookie", scene{nodes: everyNode}, []change{sending("Cookie")},
			[]kind{sibling, ownOrigins, staleCopy, siblingStores, regions}},
		{"a login", scene{nodes: europe}, []change{sending("Authorization")}, []kind{ownOrigins, staleCopy, regions}},
		{"a batch beside a sibling", scene{nodes: neighbour}, []change{splitBatch},
			[]kind{sibling, ownOrigins, staleElements, staleCopy}},
		{"overload", scene{nodes: everyNode}, []change{overloaded}, []kind{sibling}},
		{"in the background", scene{nodes: everyNode}, []change{overloaded, inBackground}, []kind{sibling, ownOrigins}},
		{"a batch", scene{}, []change{splitBatch}, []kind{ownOrigins, staleElements, staleCopy}},
		{"a published folder", scene{origins: published}, nil, []kind{ownOrigins, retry, staleCopy}},
	} {
		c.scene.run(t, func(s *stage) {
			s.apply(c.changes)

			var got, want []string
			for _, st := range s.sources(shareable) {
				got = append(got, st.name)
			}
			for _, k := range c.want {
				want = append(want, k.name)
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s: got %q, want %q", c.name, got, want)
			}
		})
	}
}

func TestWhenTheSiblingIsAsked(t *testing.T) {
	opensFile := func(s *stage) { s.Htslib = new(htslib.Request) }
	healthy := scene{nodes: neighbour}
	outage := scene{nodes: neighbour, origins: allDown}

	for _, c := range []struct {
		name     string
		scene    scene
		response sharing
		changes  []change
		want     bool
	}{
		{"an ordinary request", healthy, shareable, nil, true},
		{"a private response", healthy, unshareable, nil, false},
		{"a public file", healthy, unshareable, []change{publicFile}, true},
		{"a validation at the site", healthy, unshareable, []change{opensFile}, true},
		{"a client's directive", healthy, shareable, []change{withDirective("no-cache")}, false},
		{"a cookie", healthy, shareable, []change{sending("Cookie")}, true},
		{"only the sibling has an origin", outage, unshareable, nil, true},
		{"the same with a cookie", outage, unshareable, []change{sending("Cookie")}, true},
	} {
		c.scene.run(t, func(s *stage) {
			s.apply(c.changes)

			if got := hostsOf(find(s.sources(c.response), sibling).sources); slices.Equal(got, neighbour) != c.want {
				t.Errorf("%s: got %q, want the sibling: %t", c.name, got, c.want)
			}
		})
	}
}

func TestWhenTheParentOrTheShieldIsAsked(t *testing.T) {
	lastHop := func(s *stage) { s.Hops, s.LastHop = 1, true }
	withParent, withShield := scene{nodes: europe, parent: true}, scene{nodes: europe, shield: true}

	for _, c := range []struct {
		name    string
		scene   scene
		changes []change
		want    bool
	}{
		{"neither exists", scene{nodes: europe}, nil, false},
		{"a parent", withParent, []change{forwarded}, true},
		{"too many hops for a parent", withParent, []change{forwardedTwice}, false},
		{"a client's directive", withParent, []change{withDirective("no-cache")}, false},

		{"a shield", withShield, nil, true},
		{"the extra hop to a shield", withShield, []change{forwardedTwice}, true},
		{"this node is the sender's shield", withShield, []change{lastHop}, false},
		{"a cookie for a shield", withShield, []change{uncatalogued, sending("Cookie")}, true},
	} {
		c.scene.run(t, func(s *stage) {
			s.apply(c.changes)

			var want []string
			if c.want {
				want = europe
			}
			if got := hostsOf(find(s.sources(shareable), parentOrShield).sources); !slices.Equal(got, want) {
				t.Errorf("%s: got %q, want %q", c.name, got, want)
			}
		})
	}
}

func TestNearReplicaComesFirst(t *testing.T) {
	both := []sceneOrigin{publisher, nearReplica}

	for _, c := range []struct {
		scene scene
		kind  kind
		want  []string
	}{
		{scene{origins: both}, ownOrigins, []string{"replica", "publisher"}},
		{scene{origins: both, nodes: europe, parent: true}, parentOrShield, []string{"replica", "europe-1"}},
	} {
		c.scene.run(t, func(s *stage) {
			if got := hostsOf(find(s.sources(shareable), c.kind).sources); !slices.Equal(got, c.want) {
				t.Errorf("%s: got %q, want %q", c.kind.name, got, c.want)
			}
		})
	}
}

func TestExcludedReplicaIsRetriedFirst(t *testing.T) {
	scene{origins: []sceneOrigin{publisher, oldReplica}}.run(t, func(s *stage) {
		if got := hostsOf(find(s.sources(shareable), retry).sources); !slices.Equal(got, []string{"old-replica"}) {
			t.Errorf("got %q, want the old replica", got)
		}
	})
}

func TestTimeoutsOfTheStepForOtherRegions(t *testing.T) {
	const short = 900 * time.Millisecond

	onlyPartial := func(s *stage) { s.Snapshot.OnlyPartial = true }
	onlyHere := scene{nodes: europe, nodesLackOrigins: true}
	nowhere := scene{nodes: europe, nodesLackOrigins: true, origins: allDown}

	for _, c := range []struct {
		name            string
		scene           scene
		changes         []change
		want, wantStale time.Duration
	}{
		{"only this node has an origin", onlyHere, nil, 0, short},
		{"only the other region has one", scene{nodes: europe, origins: allDown}, nil, 0, short},
		{"no region has one", nowhere, nil, short, 0},
		{"this node's is partial", onlyHere, []change{onlyPartial}, short, 0},
		{"no client waits", nowhere, []change{inBackground}, 0, 0},
	} {
		c.scene.run(t, func(s *stage) {
			s.apply(c.changes)

			if st, _ := s.regionsStep(); st.timeout != c.want || st.staleTimeout != c.wantStale {
				t.Errorf("%s: got %s and %s, want %s and %s", c.name, st.timeout, st.staleTimeout, c.want, c.wantStale)
			}
		})
	}
}

func TestStepsOfARequestThatBypassesTheCache(t *testing.T) {
	withRange := fetch.Request{Header: http.Header{"Range": {"bytes=0-9"}}}

	for _, c := range []struct {
		name                    string
		out                     fetch.Request
		changes                 []change
		wantCaches, wantRegions bool
	}{
		{name: "a GET", wantRegions: true},
		{name: "a range", out: withRange, wantCaches: true, wantRegions: true},
		{name: "a range without a key", out: withRange, changes: []change{func(s *stage) { s.Key = "" }}, wantRegions: true},
		{name: "a body", out: fetch.Request{Body: strings.NewReader("body")}, wantRegions: true},
		{name: "an upload", changes: []change{notResendable}},
		{name: "a cookie", changes: []change{sending("Cookie")}, wantRegions: true},
	} {
		scene{nodes: everyNode, parent: true}.run(t, func(s *stage) {
			s.apply(c.changes)
			steps := s.sourcesToPass(c.out)

			for _, k := range []struct {
				kind kind
				want bool
			}{{sibling, c.wantCaches}, {parentOrShield, c.wantCaches}, {ownOrigins, true}, {regions, c.wantRegions}} {
				if got := find(steps, k.kind).sources != nil; got != k.want {
					t.Errorf("%s: the step %q exists: %t, want %t", c.name, k.kind.name, got, k.want)
				}
			}
		})
	}
}
