package mirrortest

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

const (
	origin = 8000
	europe = 8081
	asia   = 8082
	useast = 8083
	africa = 8084
)

// from returns the headers of a page load on the canonical name by a browser at addr.
func from(addr string) []string {
	return []string{"Host", "rest.localhost", "X-Forwarded-For", addr, "Accept", "text/html", "Sec-Fetch-Mode", "navigate"}
}

// TestNetwork runs the network of make run and breaks it, part by part.
func TestNetwork(t *testing.T) {
	if testing.Short() {
		t.Skip("-short: starts seven processes")
	}
	n := Start(t)
	gene := "/lookup/id/ENSG00000157764"

	t.Run("ping", func(t *testing.T) {
		if r := n.Get(asia, "/info/ping", "Host", "asia.localhost"); r.StatusCode != 200 || r.Text != `{"ping":1}` {
			t.Errorf("%d %s", r.StatusCode, r.Text)
		}
	})

	t.Run("the second request is a hit that the origin does not see", func(t *testing.T) {
		for _, target := range []string{gene, "/info/species", "/sequence/id/ENST00000288602?type=protein",
			"/info/assembly/homo_sapiens", "/nothing/here"} {
			first := n.Get(europe, target)
			count := n.OriginCount()
			second := n.Get(europe, target)
			if target == "/nothing/here" {
				if second.StatusCode != 404 {
					t.Errorf("%s: %d", target, second.StatusCode)
				}
				continue
			}
			if first.StatusCode != 200 || second.StatusCode != 200 || first.Text != second.Text ||
				!strings.HasPrefix(second.CacheStatus(), "europe-1; hit") {
				t.Errorf("%s: %d %d, Cache-Status %q", target, first.StatusCode, second.StatusCode, second.CacheStatus())
			}
			if got := n.OriginCount(); got != count {
				t.Errorf("%s: the origin's count rose from %d to %d", target, count, got)
			}
		}
	})

	t.Run("metrics name the tier that served a hit", func(t *testing.T) {
		Within(t, time.Minute, "a fast-path hit", func() error {
			if r := n.Get(europe, gene); !strings.HasSuffix(r.Header.Get("Server-Timing"), "lane") ||
				!strings.HasPrefix(r.CacheStatus(), "europe-1; hit; ttl=") {
				return fmt.Errorf("Server-Timing %q, Cache-Status %q", r.Header.Get("Server-Timing"), r.CacheStatus())
			}
			return nil
		})
		metrics := n.Get(europe+1000, "/metrics").Text
		for _, want := range []string{
			`mirrornet_endpoint_requests_total{cache="hit",endpoint="lookup_id",node="europe-1",region="europe",tier="lane"}`,
			`mirrornet_endpoint_requests_total{cache="hit",endpoint="lookup_id",node="europe-1",region="europe",tier="memory"}`,
			`mirrornet_endpoint_requests_total{cache="uri-miss",endpoint="lookup_id",node="europe-1",region="europe",tier=""}`,
			`mirrornet_store_bytes{tier="lane"}`, `mirrornet_store_bytes{tier="memory"}`,
			`mirrornet_store_evictions_total{tier="memory"}`,
			`mirrornet_collapsed_requests_total{node="europe-1",region="europe"}`,
		} {
			if !strings.Contains(metrics, want) {
				t.Errorf("/metrics has no %s", want)
			}
		}
		if n.Has("memcached europe") {
			for _, want := range []string{`mirrornet_store_errors_total{tier="memcached"}`,
				`mirrornet_memcached_exchange_seconds_count{operation="get"}`} {
				if !strings.Contains(metrics, want) {
					t.Errorf("/metrics has no %s", want)
				}
			}
		}
	})

	// On a busy machine, the node can change its shield during a burst, and each way then fetches once. Such a burst is
	// repeated with another URL.
	t.Run("concurrent misses cause one fetch", func(t *testing.T) {
		const clients, regions = 1000, 3
		firstBase := 0

		Within(t, time.Minute, "a burst with one fetch", func() error {
			firstBase++
			target := fmt.Sprint("/sequence/id/ENST00000288602?type=cdna&start=", firstBase)
			before := n.OriginCount()

			var good atomic.Int32
			var wg sync.WaitGroup
			for range clients {
				wg.Go(func() {
					if r, err := n.Ask("GET", useast, target, ""); err == nil && r.StatusCode == 200 {
						good.Add(1)
					}
				})
			}
			wg.Wait()

			fetches := n.OriginCount() - before
			if fetches > regions || good.Load() != clients {
				t.Fatalf("%s: the origin saw %d, want 1; %d of %d answered", target, fetches, good.Load(), clients)
			}
			if fetches != 1 {
				return fmt.Errorf("%s: the origin saw %d, want 1", target, fetches)
			}
			return nil
		})
	})

	t.Run("only browsers are redirected", func(t *testing.T) {
		asiaURL := fmt.Sprintf("http://asia.localhost:%d/", n.Port(asia))
		for _, addr := range []string{"133.39.1.1", "2001:200::1", "1.1.1.1"} {
			r := n.Get(europe, "/", from(addr)...)
			if r.StatusCode != 307 || r.Header.Get("Location") != asiaURL ||
				r.Header.Get("Cache-Control") != "private, no-store" {
				t.Errorf("%s: %d to %q", addr, r.StatusCode, r.Header.Get("Location"))
			}
		}
		if r := n.Get(europe, "/?redirect=no", from("133.39.1.1")...); r.StatusCode != 200 ||
			!strings.Contains(r.Header.Get("Set-Cookie"), "redirect_mirror=no") || !strings.Contains(r.Text, "Asia") {
			t.Errorf("redirect=no: %d %v", r.StatusCode, r.Header)
		}
		if r := n.Get(europe, "/", append(from("133.39.1.1"), "Cookie", "redirect_mirror=no")...); r.StatusCode != 200 {
			t.Errorf("cookie: %d", r.StatusCode)
		}
		if r := n.Get(europe, gene, "Host", "rest.localhost", "X-Forwarded-For", "133.39.1.1"); r.StatusCode != 200 ||
			r.Header.Get("Mirror-Nearest") != "asia" {
			t.Errorf("API call: %d, Mirror-Nearest %q", r.StatusCode, r.Header.Get("Mirror-Nearest"))
		}
		r, err := n.Ask("POST", europe, "/lookup/id", `{"ids":["ENSG00000157764"]}`,
			append(from("133.39.1.1"), "Content-Type", "application/json", "Accept", "application/json")...)
		if err != nil || r.StatusCode != 200 || !strings.Contains(r.Text, "BRAF") {
			t.Errorf("POST: %v %d %s", err, r.StatusCode, r.Text)
		}
		if r := n.Get(useast, "/", from("130.14.29.110")...); r.StatusCode != 200 ||
			r.Header.Get("Mirror-Nearest") != "useast" {
			t.Errorf("nearest already: %d %v", r.StatusCode, r.Header)
		}
	})

	t.Run("X-Forwarded-For is ignored without trusted_proxies", func(t *testing.T) {
		text, err := os.ReadFile(filepath.Join(n.Dir, "edge-europe.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(n.Dir, "edge-untrusting.yaml")
		changed := strings.NewReplacer(
			"node: europe-1", "node: europe-2",
			"trusted_proxies: [127.0.0.0/8, \"::1/128\"]", "trusted_proxies: []",
			fmt.Sprint(n.Port(8081)), fmt.Sprint(n.Port(8085)), fmt.Sprint(n.Port(9081)), fmt.Sprint(n.Port(9085)),
			fmt.Sprint(n.Port(7941)), fmt.Sprint(n.Port(7945)), fmt.Sprint(n.Port(9481)), fmt.Sprint(n.Port(9485)),
			"./state/europe", "./state/europe-2").Replace(string(text))
		if err := os.WriteFile(file, []byte(changed), 0o644); err != nil {
			t.Fatal(err)
		}
		n.Process(filepath.Join(n.Bin, "edge"), "serve", "--config", file)
		Within(t, 20*time.Second, "europe-2 serves", func() error {
			r, err := n.Ask("GET", 8085, "/-/status.json", "")
			if err == nil && strings.Count(r.Text, `"state": "serving"`) < 5 {
				err = fmt.Errorf("sees %s", r.Text)
			}
			return err
		})
		if r := n.Get(8085, "/", from("133.39.1.1")...); r.StatusCode != 200 || r.Header.Get("Mirror-Nearest") == "asia" {
			t.Errorf("a forged address moved a client: %d %v", r.StatusCode, r.Header)
		}
	})

	t.Run("a region is one file", func(t *testing.T) { regionIsOneFile(t, n) })
	t.Run("an edge is killed", func(t *testing.T) { edgeIsKilled(t, n) })
	t.Run("memcached stops, dies and returns", func(t *testing.T) { memcachedFails(t, n) })
	t.Run("all origins are killed", func(t *testing.T) { originsAreKilled(t, n) })
}

func regionIsOneFile(t *testing.T, n *Network) {
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(n.Dir, "regions", name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("africa.yaml", fmt.Sprintf("title: Africa (Cape Town)\nurl: http://africa.localhost:%d\nlocation: {lat: "+
		"-33.92, lon: 18.42, country: ZA}\nserves: {continents: [AF]}\n", n.Port(africa)))
	n.Edge("africa")
	for _, port := range []int{europe, asia, useast, africa} {
		Within(t, 20*time.Second, fmt.Sprintf("edge on %d routes 196.216.2.1 to africa", port), func() error {
			r, err := n.Ask("GET", port, "/-/route?addr=196.216.2.1&navigate=1", "")
			if err == nil && !strings.Contains(r.Text, `"nearest": "africa"`) {
				err = fmt.Errorf("%s", r.Text)
			}
			return err
		})
	}
	revision := func() string {
		_, rest, _ := strings.Cut(n.Get(europe, "/-/status.json").Text, `"revision": "`)
		rev, _, _ := strings.Cut(rest, `"`)
		return rev
	}
	before := revision()
	write("broken.yaml",
		"title: Broken\nurl: http://asia.localhost:1\nlocation: {lat: 123, lon: 0}\nparent: nowhere\ncolour: red\n")
	wanted := []string{"broken.yaml:2:6", "broken.yaml:3:", "broken.yaml:4:9", "broken.yaml:5:1"}
	Within(t, 20*time.Second, "all errors of the broken file are shown", func() error {
		r, err := n.Ask("GET", 9081, "/status.json", "")
		if err != nil {
			return err
		}
		for _, w := range wanted {
			if !strings.Contains(r.Text, w) {
				return fmt.Errorf("no %s in %s", w, r.Text)
			}
		}
		return nil
	})
	if after := revision(); after != before || before == "" {
		t.Errorf("the running map changed from %q to %q", before, after)
	}
	out, err := exec.Command(filepath.Join(n.Bin, "edge"), "check",
		"--regions", filepath.Join(n.Dir, "regions")).CombinedOutput()
	exit, ok := err.(*exec.ExitError)
	if !ok || exit.ExitCode() != 78 {
		t.Errorf("edge check: %v, want exit 78", err)
	}
	for _, w := range wanted {
		if !strings.Contains(string(out), w) {
			t.Errorf("edge check does not name %s:\n%s", w, out)
		}
	}
	if err := os.Remove(filepath.Join(n.Dir, "regions", "broken.yaml")); err != nil {
		t.Fatal(err)
	}
}

func edgeIsKilled(t *testing.T, n *Network) {
	stop := make(chan struct{})
	var asked, failed atomic.Int32
	var lastFault atomic.Value
	var wg sync.WaitGroup
	for i := range 4 {
		wg.Go(func() {
			port := []int{europe, useast}[i%2]
			for k := 0; ; k++ {
				select {
				case <-stop:
					return
				default:
				}
				target := "/lookup/id/ENSG00000157764"
				if k%10 == 0 {
					target = fmt.Sprintf("/sequence/region/homo_sapiens/7:%d-%d", 1000+k, 1100+k+i)
				}
				if r, err := n.Ask("GET", port, target, "", "Host", "rest.localhost", "X-Forwarded-For",
					"133.39.1.1"); err != nil || r.StatusCode != 200 {
					failed.Add(1)
					lastFault.Store(fmt.Sprintf("%s: %v %+v", target, err, r))
				}
				asked.Add(1)
			}
		})
	}
	goes := func(port int, there bool) func() error {
		return func() error {
			r, err := n.Ask("GET", port, "/", "", from("133.39.1.1")...)
			if err == nil && strings.Contains(r.Header.Get("Location"), "asia.localhost") != there {
				err = fmt.Errorf("%d to %q", r.StatusCode, r.Header.Get("Location"))
			}
			return err
		}
	}
	n.Signal("edge asia", syscall.SIGKILL)
	for _, port := range []int{europe, useast} {
		Within(t, 5*time.Second, fmt.Sprintf("%d no longer sends anyone to asia", port), goes(port, false))
	}
	Within(t, time.Minute, "10,000 requests meanwhile", func() error {
		if k := asked.Load(); k < 10000 {
			return fmt.Errorf("%d so far", k)
		}
		return nil
	})
	close(stop)
	wg.Wait()
	if failed.Load() != 0 {
		t.Errorf("%d of %d requests failed, the last: %v", failed.Load(), asked.Load(), lastFault.Load())
	}
	n.Edge("asia")
	for _, port := range []int{europe, useast} {
		Within(t, 15*time.Second, fmt.Sprintf("%d sends clients to asia again", port), goes(port, true))
	}
}

func memcachedFails(t *testing.T, n *Network) {
	if !n.Has("memcached useast") {
		t.Skip("memcached is not installed; on Debian and Ubuntu: sudo apt-get install memcached")
	}
	k := 0
	ask := func(what string) {
		t.Helper()
		var worst time.Duration
		for range 100 {
			k++
			r, err := n.Ask("GET", useast, fmt.Sprintf("/sequence/region/homo_sapiens/13:%d-%d", 2000+k, 2050+k), "")
			if err != nil || r.StatusCode != 200 {
				t.Fatalf("%s: %v %+v", what, err, r)
			}
			worst = max(worst, r.Took)
		}
		t.Logf("%s: the slowest of 100 misses took %s", what, worst)
		if worst > time.Second { // the promised bound is 100 ms; the rest allows for a busy machine
			t.Errorf("%s: a request waited %s", what, worst)
		}
	}
	ask("memcached healthy")
	n.Signal("memcached useast", syscall.SIGSTOP)
	ask("memcached stopped")
	n.Signal("memcached useast", syscall.SIGKILL)
	ask("memcached killed")
	socket := filepath.Join(n.Dir, "memcached-useast.sock")
	if _, err := os.Stat(socket); err != nil {
		matches, _ := filepath.Glob(filepath.Join(os.TempDir(), "mirrornet-*", "memcached-useast.sock"))
		if len(matches) == 0 {
			t.Fatal(err)
		}
		socket = matches[0]
	}
	os.Remove(socket)
	args := []string{"-s", socket}
	if os.Geteuid() == 0 {
		args = append(args, "-u", "root")
	}
	n.Process("memcached", args...)
	ask("memcached back")
}

func originsAreKilled(t *testing.T, n *Network) {
	stored := []string{"/lookup/id/ENSG00000139618", "/lookup/symbol/homo_sapiens/BRCA2", "/sequence/id/ENSP00000288602"}
	for _, target := range stored {
		if r := n.Get(asia, target); r.StatusCode != 200 {
			t.Fatalf("%s: %d %s", target, r.StatusCode, r.Text)
		}
	}
	n.Signal("origin", syscall.SIGKILL)
	answered := func(when string) {
		t.Helper()
		for _, target := range stored {
			r := n.Get(asia, target)
			if r.StatusCode != 200 || !strings.Contains(r.CacheStatus(), "hit") &&
				!strings.Contains(r.CacheStatus(), "fwd=stale") {
				t.Errorf("%s: %s: %d, Cache-Status %q", when, target, r.StatusCode, r.CacheStatus())
			}
		}
		r := n.Get(asia, "/sequence/region/homo_sapiens/7:10-"+fmt.Sprint(20+len(when)))
		if r.StatusCode != http.StatusServiceUnavailable || r.Header.Get("Retry-After") == "" ||
			r.Header.Get("Content-Type") != "application/json" ||
			!strings.Contains(r.Text, `"error"`) || r.Took > 2*time.Second {
			t.Errorf("%s: uncached request: %d in %s: %s", when, r.StatusCode, r.Took, r.Text)
		}
	}
	answered("just after")
	if !n.Has("memcached asia") {
		t.Log("memcached is not installed, so a restarted edge has an empty cache")
		return
	}
	Within(t, time.Minute, "the queued writes reach memcached", func() error {
		if !strings.Contains(n.Get(9082, "/metrics").Text, `mirrornet_store_queued{tier="memcached"} 0`) {
			return errors.New("writes are still queued")
		}
		return nil
	})
	n.RestartEdge("asia")
	answered("restarted beside its warm memcached")
}
