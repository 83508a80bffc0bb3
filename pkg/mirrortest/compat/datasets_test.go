package compat_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/mirrortest"
	"mirrornet/pkg/mirrortest/internal/editedsample"
	"mirrornet/pkg/store/storetest"
)

const (
	// beforeDatasets is the last release that serves only one dataset.
	beforeDatasets = "0.2.0"

	pinned       = "grch37"
	pinnedPrefix = "/datasets/" + pinned
	pinnedHost   = pinned + ".rest.localhost"

	// spreadKeys is enough keys for each of two siblings to own one.
	spreadKeys = 12
)

// mixedNetwork is a network in which only some nodes know datasets. europe is the shield, and asia has two nodes that
// share a memcached.
type mixedNetwork struct {
	t                     *testing.T
	shield, node, sibling *member
	mirror                string // address of the dataset's origin
	keys                  int    // counts the keys that were asked
}

// TestDatasetsBesideReleasedNodes gives a dataset to a node whose shield and sibling run a released version. These
// serve the default dataset as before, and never answer for the other one.
func TestDatasetsBesideReleasedNodes(t *testing.T) { oneRelease(t, beforeDatasets, addDataset) }

func addDataset(t *testing.T, before, now version) {
	n, stopMirror := newMixedNetwork(t, now)
	all := []*member{n.shield, n.node, n.sibling}
	defer stopTogether(all)

	n.shield.stop, n.sibling.stop = n.shield.startEdge(before), n.sibling.startEdge(before)
	n.declare(n.node)
	n.node.stop = n.node.startEdge(now)
	wantMembers(t, all)

	n.awaitHop("", n.shield)
	n.awaitHop("", n.sibling)
	n.wantDatasetWithout(n.shield, n.sibling)

	// An upgraded shield carries the dataset.
	n.shield.stop()
	n.declare(n.shield)
	n.shield.stop = n.shield.startEdge(now)
	n.awaitHop(pinnedPrefix, n.shield)

	// The shield returns to the released version, under its name and address. Its announcement must not outlive that.
	n.shield.stop()
	n.shield.putRegions("regions", "Unchanged")
	n.shield.stop = n.shield.startEdge(before)
	n.wantDatasetWithout(n.shield, n.sibling)

	// Without its origin, the dataset is unavailable. The released nodes still reach theirs.
	wantMembers(t, all)
	stopMirror()
	if got := n.ask(n.node, "", pinnedPrefix+n.newTarget()); got.status < http.StatusBadGateway {
		t.Errorf("without the dataset's origin: %+v", got)
	}
	n.awaitHop("", n.shield)
}

// newMixedNetwork starts the origins. The dataset mirrors a server of the same release, so neither a release number
// nor a fingerprint tells its responses from the default ones.
func newMixedNetwork(t *testing.T, now version) (n *mixedNetwork, stopMirror func()) {
	origin, upstream := freeAddress(t), freeAddress(t)
	members := newMembers(t, origin, "europe-1", "asia-1", "asia-2")
	n = &mixedNetwork{t: t, shield: members[0], node: members[1], sibling: members[2], mirror: freeAddress(t)}

	serve := func(address string, flags ...string) (stop func()) {
		return (&machine{t: t, dir: t.TempDir(), origin: address}).startOrigin(now, flags...)
	}
	serve(origin)
	serve(upstream, "--db", editedsample.File(t, editedsample.MarkGenes(pinned)))
	stopMirror = serve(n.mirror, "--upstream", "http://"+upstream)

	socket := storetest.Memcached(t).Socket
	n.node.putSettings(socket)
	n.sibling.putSettings(socket)
	return n, stopMirror
}

// declare adds the dataset to a node's network.yaml.
func (n *mixedNetwork) declare(m *member) {
	m.put("regions/network.yaml", networkFile+
		fmt.Sprintf("datasets:\n  %s: {hostnames: [%s], origins: [\"http://%s\"]}\n", pinned, pinnedHost, n.mirror))
}

// newTarget returns a request for genes that no cache has.
func (n *mixedNetwork) newTarget() string {
	n.keys++
	return fmt.Sprintf("/overlap/region/human/7:41000-%d?feature=gene", 57000+n.keys)
}

// geneReply is a node's response to a request for genes.
type geneReply struct {
	status      int
	cacheStatus string
	pinned      bool // the genes are those of the dataset
}

func (n *mixedNetwork) ask(m *member, host, target string) geneReply {
	n.t.Helper()

	req, err := http.NewRequest(http.MethodGet, "http://"+m.edge+target, nil)
	must(n.t, err)
	req.Host = host
	req.Header.Set("Content-Type", "application/json")

	resp, err := http.DefaultTransport.RoundTrip(req)
	must(n.t, err)
	defer resp.Body.Close()

	body, err := io.ReadAll(resp.Body)
	must(n.t, err)
	return geneReply{resp.StatusCode, strings.Join(resp.Header["Cache-Status"], ", "),
		strings.Contains(string(body), editedsample.Description(pinned))}
}

// want checks that a node answers with the default dataset's genes, or with the pinned ones.
func (n *mixedNetwork) want(m *member, host, target string, pinned bool) geneReply {
	n.t.Helper()

	got := n.ask(m, host, target)
	if got.status != http.StatusOK || got.pinned != pinned {
		n.t.Fatalf("%s answers %s%s with %+v; want 200, and pinned %v", m.name, host, target, got, pinned)
	}
	return got
}

// awaitHop asks the node for new keys until one of them passes another member.
func (n *mixedNetwork) awaitHop(prefix string, through *member) {
	n.t.Helper()

	mirrortest.Within(n.t, time.Minute, "a miss for "+prefix+"/ passes "+through.name, func() error {
		got := n.want(n.node, "", prefix+n.newTarget(), prefix != "")
		if !strings.Contains(got.cacheStatus, through.name) {
			return fmt.Errorf("the last one has the Cache-Status %q", got.cacheStatus)
		}
		return nil
	})
}

// wantDatasetWithout asks for the same new targets in both datasets, in both orders. The dataset's responses must pass
// none of the released members, and must not reach their caches.
func (n *mixedNetwork) wantDatasetWithout(released ...*member) {
	n.t.Helper()

	for i := range spreadKeys {
		target := n.newTarget()
		if i%2 == 0 {
			n.want(n.sibling, "", target, false)
		}

		replies := []geneReply{n.want(n.node, "", pinnedPrefix+target, true), n.want(n.node, pinnedHost, target, true)}
		for _, m := range released {
			if strings.Contains(replies[0].cacheStatus+replies[1].cacheStatus, m.name) {
				n.t.Errorf("%s took part in the dataset's responses: %+v", m.name, replies)
			}
			n.want(m, "", target, false)

			if got := n.ask(m, "", pinnedPrefix+target); got.status == http.StatusOK {
				n.t.Errorf("%s answers for the dataset: %+v", m.name, got)
			}
		}
		n.want(n.node, "", target, false)
	}
}
