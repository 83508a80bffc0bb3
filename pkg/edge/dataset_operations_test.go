package edge_test

import (
	"bytes"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge"
)

func TestHungOriginQueuesOnlyItsOwnDataset(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLineNetwork(t, func(c *edge.Config) {
			threeDatasets(t, nil)(c)

			working := c.Transport
			c.Transport = roundTripper(func(r *http.Request) (*http.Response, error) {
				if r.URL.Host != "e115.origin" {
					return working.RoundTrip(r)
				}
				<-r.Context().Done()
				return nil, r.Context().Err()
			})
		}, "europe-1")

		var waiting sync.WaitGroup
		defer waiting.Wait()
		for i := range 200 {
			waiting.Go(func() { n.request("europe-1", "GET", "/datasets/e115/thing/"+strconv.Itoa(i), "") })
		}
		synctest.Wait()

		for _, prefix := range []string{"", "/datasets/grch37"} {
			began := time.Now()
			if w := n.request("europe-1", "GET", prefix+"/thing/a", ""); w.Code != 200 || time.Since(began) > 0 {
				t.Errorf("%s/thing/a: status %d after %s", prefix, w.Code, time.Since(began))
			}
		}

		waiting.Wait()
		if queued := (&setup{edge: n.nodes["europe-1"].edge}).counter("mirrornet_limited_requests_total"); queued == "" {
			t.Error("no request of e115 had to wait for its turn")
		}
	})
}

func TestWarmStartKeepsDatasetsApart(t *testing.T) {
	for _, mode := range []edge.Mode{edge.Auto, edge.None} {
		synctest.Test(t, func(t *testing.T) {
			n := newLineNetwork(t, func(c *edge.Config) {
				threeDatasets(t, nil)(c)
				c.Catalogue = mode
			}, "asia-1")

			for _, name := range datasetNames {
				n.request("asia-1", "GET", "/datasets/"+name+"/thing/a", "")
			}
			n.join("useast-1")

			for _, name := range datasetNames {
				w := n.request("useast-1", "GET", "/datasets/"+name+"/thing/a", "", "Cache-Control", "only-if-cached")
				if echoed(w.Body.String()) != name+" /thing/a" {
					t.Errorf("catalogue %s, dataset %s: %d %s", mode, name, w.Code, w.Body)
				}
			}
		})
	}
}

func TestWarmStartSkipsUnknownDatasets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLineNetwork(t, threeDatasets(t, nil), "asia-1")
		for _, name := range datasetNames {
			n.request("asia-1", "GET", "/datasets/"+name+"/thing/a", "")
		}

		n.change = nil
		n.join("asia-2")
		if copied := (&setup{edge: n.nodes["asia-2"].edge}).counter("mirrornet_warm_entries_total"); copied != "1" {
			t.Errorf("a node without datasets copied %s entries", copied)
		}
	})
}

func TestLogAndMetricsNameTheDataset(t *testing.T) {
	var log bytes.Buffer
	s := newEdge(t, threeDatasets(t, nil), func(c *edge.Config) {
		c.AccessLog = slog.New(slog.NewJSONHandler(&log, nil))
	})
	announceDatasets(s.world, s.edge, "asia-1", "e115")

	s.request("GET", "/thing/a", "", "Host", "grch37.rest.test")
	for _, target := range []string{"/thing/a", "/datasets/e115/thing/a"} {
		s.request("GET", target, "", "Host", "rest.test", "Accept", "text/html", "X-Forwarded-For", japan.String())
	}

	lines := strings.Split(log.String(), "\n")
	if !strings.Contains(lines[0], `"dataset":"grch37"`) || strings.Contains(lines[1], "dataset") {
		t.Errorf("the log is %s", &log)
	}

	for _, labels := range []string{
		`cache="uri-miss",dataset="grch37",node="europe-1",region="europe",status="2xx"`,
		`cache="",dataset="default",node="europe-1",region="europe",status="3xx"`,
		`cache="",dataset="e115",node="europe-1",region="europe",status="3xx"`,
	} {
		if got := s.counter("mirrornet_dataset_requests_total{" + labels); got != "1" {
			t.Errorf("%s: %q requests", labels, got)
		}
	}
}
