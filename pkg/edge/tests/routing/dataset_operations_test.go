package routing_test

import (
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestHungOriginQueuesOnlyItsOwnDataset(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.DeclareDatasets(n, nil)
		e := n.Edge("europe-1")
		n.Server("e115.origin").Handle(rig.Hang)

		var waiting sync.WaitGroup
		defer waiting.Wait()
		for i := range 200 {
			waiting.Go(func() { e.From(edgetest.Outsider).Get("/datasets/e115/thing/" + strconv.Itoa(i)) })
		}
		synctest.Wait()

		for _, prefix := range []string{"", "/datasets/grch37"} {
			began := time.Now()
			if w := e.From(edgetest.Outsider).Get(prefix + "/thing/a"); w.Status != 200 || time.Since(began) > 0 {
				t.Errorf("%s/thing/a: status %d after %s", prefix, w.Status, time.Since(began))
			}
		}

		waiting.Wait()
		if queued := n.Node("europe-1").Metric("mirrornet_limited_requests_total"); queued == "" {
			t.Error("no request of e115 had to wait for its turn")
		}
	})
}

func TestWarmStartKeepsDatasetsApart(t *testing.T) {
	for _, mode := range []edge.Mode{edge.Auto, edge.None} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			edgetest.DeclareDatasets(n, nil)
			edgetest.StartLine(t, n, edgetest.WithMode(mode), "asia-1")

			for _, name := range edgetest.DatasetNames {
				n.Node("asia-1").Get("/datasets/" + name + "/thing/a")
			}
			edgetest.JoinLater(t, n, "useast-1")

			for _, name := range edgetest.DatasetNames {
				w := n.Node("useast-1").Get("/datasets/"+name+"/thing/a", "Cache-Control", "only-if-cached")
				if echoed(w.Body) != name+" /thing/a" {
					t.Errorf("catalogue %s, dataset %s: %d %s", mode, name, w.Status, w.Body)
				}
			}
		})
	}
}

func TestWarmStartSkipsUnknownDatasets(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.DeclareDatasets(n, nil)
		edgetest.StartLine(t, n, nil, "asia-1")
		for _, name := range edgetest.DatasetNames {
			n.Node("asia-1").Get("/datasets/" + name + "/thing/a")
		}

		edgetest.JoinLater(t, n, "asia-2", withoutDatasets(t))
		if copied := n.Node("asia-2").Metric("mirrornet_warm_entries_total"); copied != "1" {
			t.Errorf("a node without datasets copied %s entries", copied)
		}
	})
}

func TestLogAndMetricsNameTheDataset(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		log := n.NewAccessLog()
		n.Peer("asia-1", nil)
		edgetest.DeclareDatasets(n, nil)
		e := n.Edge("europe-1", log.Attach)
		announceDatasets(e, "asia-1", "e115")

		e.Get("/thing/a", "Host", "grch37.rest.test")
		for _, target := range []string{"/thing/a", "/datasets/e115/thing/a"} {
			e.Get(target, "Host", "rest.test", "Accept", "text/html", "X-Forwarded-For", rig.Japan.String())
		}

		lines := log.Take()
		if lines[0]["dataset"] != "grch37" || strings.Contains(fmt.Sprint(lines[1]), "dataset") {
			t.Errorf("the log is %v", lines)
		}

		for _, labels := range []string{
			`cache="uri-miss",dataset="grch37",node="europe-1",region="europe",status="2xx"`,
			`cache="",dataset="default",node="europe-1",region="europe",status="3xx"`,
			`cache="",dataset="e115",node="europe-1",region="europe",status="3xx"`,
		} {
			if got := e.Metric("mirrornet_dataset_requests_total{" + labels); got != "1" {
				t.Errorf("%s: %q requests", labels, got)
			}
		}
	})
}
