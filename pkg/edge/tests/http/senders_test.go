package http_test

import (
	"maps"
	"regexp"
	"strconv"
	"testing"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

var servedSeries = regexp.MustCompile(`(?m)^mirrornet_requests_total\{action="serve",.*from="(\w*)".*\} (\d+)$`)

// wantSenders checks how many requests a node has served, by the label from.
func wantSenders(t *testing.T, e *rig.Edge, want map[string]int) {
	t.Helper()

	got := map[string]int{}
	for _, series := range servedSeries.FindAllStringSubmatch(e.MetricsPage(), -1) {
		count, _ := strconv.Atoi(series[2])
		got[series[1]] += count
	}
	if !maps.Equal(got, want) {
		t.Errorf("the node has served %v, want %v", got, want)
	}
}

func TestReplicaIsNoClient(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.DeclareDatasets(n, nil)
		n.ChangeNetwork(func(network *region.Network) { network.API = "proxy" })
		u := &usageCheck{t, n, map[string]int{}}
		europe, asia := n.Edge("europe-1"), n.Edge("asia-1")

		u.adds("a poll", europe.Get("/data/manifest.json"), 200, "")
		u.adds("a poll of a further dataset", europe.Get("/datasets/e115/data/manifest.json"), 200, "")
		u.adds("a relayed poll", europe.From(rig.Japan.String()).Get("/data/manifest.json", "Host", "rest.test"), 200, "")
		u.adds("a user", europe.Get("/database"), 200, "other other other other other miss")

		wantSenders(t, europe, map[string]int{"replica": 2, "client": 1})
		wantSenders(t, asia, map[string]int{"edge": 1})
	})
}

func TestFolderNamedDataHasUsers(t *testing.T) {
	const labels = "other other other other other miss"

	rig.RunCase(t, "an API without a catalogue", func(t *testing.T, n *rig.Network) {
		u, e := &usageCheck{t, n, map[string]int{}}, n.Edge("europe-1", rig.NoCatalogue)
		u.adds("a user", e.Get("/data/a.csv"), 200, labels)
		wantSenders(t, e, map[string]int{"client": 1})
	})

	rig.RunCase(t, "a download site", func(t *testing.T, n *rig.Network) {
		u, e := &usageCheck{t, n, map[string]int{}}, edgetest.NewMirroredSite(t, n, edgetest.ShortFile).Edge("europe-1")
		u.adds("a user", e.Get("/datasets/ftp/data/a.csv"), 200, labels+" ftp")
		wantSenders(t, e, map[string]int{"client": 1})
	})
}
