package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/kit/edgefiles"
)

// startMembers starts a node for each region. All join only the first, as edge init advises.
func startMembers(t *testing.T, regions ...region.Name) (*fleet, []*testNode) {
	f := newFleet(t)
	for _, name := range regions {
		f.start(t, name, threeRegionFiles)
		f.join = f.join[:1]
	}
	for _, n := range f.nodes {
		n.expectAlive(len(regions)) // a receipt also counts nodes that gossip has not reported yet
		n.waitForReceipt(func(got string) bool { return strings.Count(got, "=confirmed") == len(regions) })
	}
	return f, f.nodes
}

// expectAlive waits until the node lists count nodes, and all as alive.
func (r *testNode) expectAlive(count int) {
	r.t.Helper()
	r.eventually("all nodes are alive", func() error {
		away := func(n status.Node) bool { return n.Membership != "alive" }
		listed := r.status().Nodes
		if len(listed) != count || slices.ContainsFunc(listed, away) {
			return fmt.Errorf("%+v", listed)
		}
		return nil
	})
}

// purge purges a tag, and returns each node's result.
func (r *testNode) purge() []rollout.NodeResult {
	r.t.Helper()
	response, err := r.post("/purge", `{"tags":["x"]}`)
	must(r.t, err)
	defer response.Body.Close()

	var receipt rollout.Receipt
	must(r.t, json.NewDecoder(response.Body).Decode(&receipt))
	return receipt.Nodes
}

// receipt purges a tag, and returns each node's name and state.
func (r *testNode) receipt() string {
	var lines []string
	for _, n := range r.purge() {
		lines = append(lines, n.Node+"="+string(n.State))
	}
	return strings.Join(lines, " ")
}

func (r *testNode) waitForReceipt(right func(string) bool) {
	r.t.Helper()
	r.eventually("the receipt is right", func() error {
		if got := r.receipt(); !right(got) {
			return errors.New(got)
		}
		return nil
	})
}

func (r *testNode) expectReceipt(want string) {
	r.t.Helper()
	r.waitForReceipt(func(got string) bool { return got == want })
}

func TestNodesRememberEachOther(t *testing.T) {
	parallelWithoutDetector(t)
	_, nodes := startMembers(t, "europe", "asia", "africa")
	europe, asia, africa := nodes[0], nodes[1], nodes[2]
	stopTogether(nodes...)

	asia.run()
	if got, want := asia.receipt(), "africa-1=unconfirmed asia-1=confirmed europe-1=unconfirmed"; got != want {
		t.Errorf("the first receipt is %q, want %q", got, want)
	}
	asia.expectOutput("edge members forget europe-1", "purge", "--all")
	asia.expectOutput("europe-1 is absent since", "members")
	asia.expectOutput("africa-1 is absent", "regions")
	asia.expectOutput("none would hear of it", "members", "leave")
	asia.shows("/readyz?verbose", "this node is alone: it cannot reach africa-1, europe-1")
	asia.shows("/network", "this node is alone")
	asia.expectPage(asia.config.HTTP, "/-/network", "asia-1 is alone")
	asia.expectGauge("mirrornet_alone", 1)

	africa.run() // its only join address is down
	africa.expectReceipt("africa-1=confirmed asia-1=confirmed europe-1=unconfirmed")
	asia.expectGauge("mirrornet_alone", 0)
	asia.expectGauge("mirrornet_nodes_absent", 1)
	asia.expectOutput("africa-1 is alive", "members", "forget", "africa-1")

	africa.stop()
	asia.expectOutput("africa-1 will forget it when connected", "members", "forget", "europe-1")
	africa.run()
	africa.expectReceipt("africa-1=confirmed asia-1=confirmed")

	europe.run() // it has no join address
	africa.expectReceipt("africa-1=confirmed asia-1=confirmed europe-1=confirmed")
}

func (r *testNode) expectGauge(name string, want int) {
	r.t.Helper()
	r.eventually(name, func() error {
		for line := range strings.Lines(r.get(r.config.Admin, "/metrics")) {
			if strings.HasPrefix(line, name) {
				return contains(line, fmt.Sprintf(" %d\n", want))
			}
		}
		return errors.New("no such metric")
	})
}

func TestNodesLeaveForGood(t *testing.T) {
	parallelWithoutDetector(t)
	f, nodes := startMembers(t, "europe", "asia")
	europe, asia := nodes[0], nodes[1]

	asia.stop()
	africa := f.start(t, "africa", threeRegionFiles) // a newcomer learns of the stopped node
	africa.expectReceipt("africa-1=confirmed asia-1=unconfirmed europe-1=confirmed")

	africa.expectOutput("africa-1 has left the network", "members", "leave")
	africa.stop()
	europe.expectReceipt("asia-1=unconfirmed europe-1=confirmed")

	asia.run()
	europe.expectReceipt("asia-1=confirmed europe-1=confirmed")
	asia.stop()
	europe.expectOutput("asia-1 is forgotten", "members", "forget", "asia-1")
	if got := europe.receipt(); got != "europe-1=confirmed" {
		t.Errorf("the receipt after forget is %q", got)
	}

	asia.config.LeaveAtStop, africa.config.State = true, ""
	asia.run()
	africa.run()
	for _, n := range f.nodes { // a node tells only those that it knows of its departure
		n.expectAlive(3)
	}

	stopTogether(asia, africa)
	europe.expectReceipt("europe-1=confirmed")
	europe.expectGauge("mirrornet_alone", 0)
}

func TestOnlyNodeLeaves(t *testing.T) {
	parallelWithoutDetector(t)
	_, nodes := startMembers(t, "europe")
	if err := contains(nodes[0].command("members", "leave"), "europe-1 has left the network"); err != nil {
		t.Error(err)
	}
}

func TestDamagedListOfNodes(t *testing.T) {
	parallelWithoutDetector(t)
	_, nodes := startMembers(t, "europe", "asia")
	europe, asia := nodes[0], nodes[1]
	stopTogether(nodes...)

	edgefiles.WriteFile(t, filepath.Join(europe.config.State, "members.json"), []byte(`{"version": 1, "nod`))
	europe.run() // it has no join address
	europe.shows("/readyz?verbose", "alone: it could not read its list of nodes")
	europe.expectOutput("it knows no other node", "purge", "--all")
	europe.expectReceipt("europe-1=unconfirmed")

	asia.run()
	europe.expectReceipt("asia-1=confirmed europe-1=confirmed")
	europe.expectGauge("mirrornet_alone", 0)
}

func TestDriftIsReported(t *testing.T) {
	parallelWithoutDetector(t)
	_, nodes := startMembers(t, "europe", "asia")
	europe, asia := nodes[0], nodes[1]

	asia.write("network.yaml", strings.Replace(networkFile, "home: europe", "home: asia", 1))
	europe.shows("/readyz?verbose", "the region map differs between this node and asia-1")
	europe.expectGauge("mirrornet_nodes_drifting", 1)

	asia.write("network.yaml", networkFile)
	europe.expectGauge("mirrornet_nodes_drifting", 0)
}

func TestHandoverKeepsAbsentNodes(t *testing.T) {
	parallel(t)
	r := newRestartRig(t, false) // asia has no state folder
	r.europe.expectReceipt("asia-1=confirmed europe-1=confirmed")
	r.europe.stop()

	r.restartCommand(0, "restarted")
	if got, want := r.receipt(), "asia-1=confirmed europe-1=unconfirmed"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
