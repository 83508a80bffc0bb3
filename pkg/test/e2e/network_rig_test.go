package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/protocol/status"
)

// routingLimit limits a wait for routing. A pause of the machine can fail some probes, and an edge then avoids the other
// node for a minute, or for two after the second time.
const routingLimit = 4 * time.Minute

// awaitHit asks until an edge has a hit in a tier, or in any tier if that is "". An edge may store a response after it
// has sent it. Each response on the way must have the wanted body.
func (n *Network) awaitHit(t *testing.T, port int, target, tier, want string) {
	t.Helper()

	Within(t, time.Minute, "a hit for "+target, func() error {
		r := n.Get(port, target)
		if r.StatusCode != http.StatusOK || r.Text != want {
			t.Fatalf("%s at %d: %s with %.300s, want 200 with %.300s", target, port, r.Status, r.Text, want)
		}

		timing := strings.Join(r.Header.Values("Server-Timing"), ", ")
		if !r.isHit() || !strings.HasSuffix(timing, tier) {
			return fmt.Errorf("Cache-Status is %q and Server-Timing %q, want the tier %q", r.CacheStatus(), timing, tier)
		}
		return nil
	})
}

// isHit reports whether the edge that was asked had the response itself.
func (r *Reply) isHit() bool {
	caches := strings.Join(r.Header.Values("Cache-Status"), ", ")
	return strings.Contains(caches, "; hit") && !strings.Contains(caches, "; fwd=")
}

// awaitHeader returns the first response that has a header with the wanted value. Routing follows the edge's probes.
func (n *Network) awaitHeader(t *testing.T, name, want string, port int, target string, fields ...string) (r *Reply) {
	t.Helper()

	Within(t, routingLimit, fmt.Sprintf("%s at %d with %q", target, port, fields), func() error {
		r = n.Get(port, target, fields...)
		if got := r.Header.Get(name); got != want {
			return fmt.Errorf("%s with %s %q, want %q", r.Status, name, got, want)
		}
		return nil
	})
	return r
}

// editSettings writes the settings of a region's edge to a file. changes holds pairs of an old and a new text.
func editSettings(t *testing.T, n *Network, region, file string, changes ...string) {
	text, err := os.ReadFile(filepath.Join(n.Dir, "edge-"+region+".yaml"))
	if err != nil {
		t.Fatal(err)
	}

	if err := os.WriteFile(file, []byte(strings.NewReplacer(changes...).Replace(string(text))), 0o644); err != nil {
		t.Fatal(err)
	}
}

// startSecondNode starts europe-2 with the settings of europe-1, and with further changes as for editSettings.
func startSecondNode(t *testing.T, n *Network, changes ...string) {
	changes = append(changes, "node: europe-1", "node: europe-2", "./state/europe", "./state/europe-2")
	for _, port := range []int{europe, 9081, 7941, 9481} {
		changes = append(changes, fmt.Sprint(":", n.Port(port)), fmt.Sprint(":", n.Port(port+second-europe)))
	}

	file := filepath.Join(n.Dir, "edge-europe-2.yaml")
	editSettings(t, n, "europe", file, changes...)
	n.Process(filepath.Join(n.Bin, "edge"), "serve", "--config", file)

	for _, port := range []int{second, europe} {
		Within(t, routingLimit, fmt.Sprint(port, " sees four nodes serving"), func() error {
			r, err := n.Ask("GET", port, "/-/status.json", "")
			if err != nil {
				return err
			}

			var report status.Report
			err = json.Unmarshal([]byte(r.Text), &report)
			serving := slices.DeleteFunc(report.Nodes, func(node status.Node) bool { return node.State != "serving" })
			if len(serving) < 4 {
				return fmt.Errorf("it sees %s (%v)", r.Text, err)
			}
			return nil
		})
	}
}

// keepAsking calls ask in a loop on each of some goroutines. A short run limits the rate, to leave the cores to others.
// await waits for a number of further calls.
func keepAsking(t *testing.T, workers int, ask func(worker, round int)) (await func(calls int64), stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	pace := time.Tick(10 * time.Millisecond)

	var asked atomic.Int64
	var running sync.WaitGroup
	for worker := range workers {
		running.Go(func() {
			for round := 0; ctx.Err() == nil; round++ {
				if testing.Short() {
					<-pace
				}
				ask(worker, round)
				asked.Add(1)
			}
		})
	}

	stop = func() {
		cancel()
		running.Wait()
	}
	t.Cleanup(stop)

	// Each request has its own time limit.
	await = func(calls int64) {
		for end := asked.Load() + calls; asked.Load() < end && !t.Failed(); {
			<-pace
		}
	}
	return await, stop
}
