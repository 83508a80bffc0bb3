package e2e

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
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
	second = 8085 // another node of europe
)

// from returns the headers of a page load on the canonical name by a browser at addr.
func from(addr string) []string {
	return []string{"Host", "rest.localhost", "X-Forwarded-For", addr, "Accept", "text/html", "Sec-Fetch-Mode", "navigate"}
}

// TestNetwork runs the network of make run and breaks it, part by part.
func TestNetwork(t *testing.T) {
	t.Parallel()

	started := time.Now()
	n := Start(t)
	gene := "/lookup/id/ENSG00000157764"

	t.Run("ping", func(t *testing.T) {
		if r := n.Get(asia, "/info/ping", "Host", "asia.localhost"); r.StatusCode != 200 || r.Text != `{"ping":1}` {
			t.Errorf("%d %s", r.StatusCode, r.Text)
		}
	})

	t.Run("the origin does not see a hit", func(t *testing.T) {
		for _, target := range []string{gene, "/info/species", "/sequence/id/ENST00000288602?type=protein",
			"/info/assembly/homo_sapiens"} {
			n.awaitHit(t, europe, target, "", n.Get(origin, target).Text)

			before := n.OriginCount()
			status := n.Get(europe, target).CacheStatus()
			if asked := n.OriginCount() - before; asked != 0 || !strings.HasPrefix(status, "europe-1; hit; ttl=") {
				t.Errorf("%s: Cache-Status %q and %d requests at the origin, want a hit and 0", target, status, asked)
			}
		}

		for range 2 {
			if r := n.Get(europe, "/nothing/here"); r.StatusCode != http.StatusNotFound {
				t.Errorf("/nothing/here: %s, want 404", r.Status)
			}
		}
	})

	t.Run("metrics name the tier that served a hit", func(t *testing.T) {
		n.awaitHit(t, europe, gene, "lane", n.Get(origin, gene).Text)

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

	t.Run("catalogue", func(t *testing.T) { examplesAreStored(t, n, started) })
	t.Run("DNS", func(t *testing.T) { edgesAnswerDNS(t, n) })

	t.Run("only browsers are redirected", func(t *testing.T) {
		asiaURL := fmt.Sprintf("http://asia.localhost:%d/", n.Port(asia))
		for _, addr := range []string{"133.39.1.1", "2001:200::1", "1.1.1.1"} {
			r := n.awaitHeader(t, "Location", asiaURL, europe, "/", from(addr)...)
			if r.StatusCode != 307 || r.Header.Get("Cache-Control") != "private, no-store" {
				t.Errorf("%s: %d with %v, want a 307 that is not stored", addr, r.StatusCode, r.Header)
			}
		}
		if r := n.Get(europe, "/?redirect=no", from("133.39.1.1")...); r.StatusCode != 200 ||
			!strings.Contains(r.Header.Get("Set-Cookie"), "redirect_mirror=no") || !strings.Contains(r.Text, "Asia") {
			t.Errorf("redirect=no: %d %v", r.StatusCode, r.Header)
		}
		if r := n.Get(europe, "/", append(from("133.39.1.1"), "Cookie", "redirect_mirror=no")...); r.StatusCode != 200 {
			t.Errorf("cookie: %d", r.StatusCode)
		}
		script := []string{"Host", "rest.localhost", "X-Forwarded-For", "133.39.1.1"}
		if r := n.awaitHeader(t, "Mirror-Nearest", "asia", europe, gene, script...); r.StatusCode != 200 {
			t.Errorf("API call: %d, want 200", r.StatusCode)
		}
		r, err := n.Ask("POST", europe, "/lookup/id", `{"ids":["ENSG00000157764"]}`,
			append(from("133.39.1.1"), "Content-Type", "application/json", "Accept", "application/json")...)
		if err != nil || r.StatusCode != 200 || !strings.Contains(r.Text, "BRAF") {
			t.Errorf("POST: %v %d %s", err, r.StatusCode, r.Text)
		}
		if r := n.awaitHeader(t, "Mirror-Nearest", "useast", useast, "/", from("130.14.29.110")...); r.StatusCode != 200 {
			t.Errorf("nearest already: %d %v", r.StatusCode, r.Header)
		}
	})

	t.Run("a terminal at Tokyo's link is served by asia", func(t *testing.T) {
		const links = 8079
		curl := []string{"Host", fmt.Sprintf("tokyo.localhost:%d", n.Port(links)), "Accept", "*/*"}

		for _, target := range []string{"/", "/info/ping", gene} {
			if r := n.awaitHeader(t, "Mirror-Region", "asia", links, target, curl...); r.StatusCode != 200 {
				t.Errorf("%s: %d, want 200", target, r.StatusCode)
			}
		}
	})

	t.Run("X-Forwarded-For is ignored without trusted_proxies", func(t *testing.T) {
		startSecondNode(t, n, `trusted_proxies: [127.0.0.0/8, "::1/128"]`, "trusted_proxies: []")

		if r := n.Get(second, "/", from("133.39.1.1")...); r.StatusCode != 200 || r.Header.Get("Mirror-Nearest") == "asia" {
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
		Within(t, routingLimit, fmt.Sprintf("edge on %d routes 196.216.2.1 to africa", port), func() error {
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
	Within(t, time.Minute, "all errors of the broken file are shown", func() error {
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
	requests := int64(10_000)
	if testing.Short() {
		requests = 100
	}

	await, stop := keepAsking(t, 4, func(worker, round int) {
		port, target := []int{europe, useast}[worker%2], "/lookup/id/ENSG00000157764"
		if round%10 == 0 {
			target = fmt.Sprintf("/sequence/region/homo_sapiens/7:%d-%d", 1000+round, 1100+round+worker)
		}

		r, err := n.Ask("GET", port, target, "", "Host", "rest.localhost", "X-Forwarded-For", "133.39.1.1")
		if err != nil || r.StatusCode != http.StatusOK {
			t.Errorf("%s at %d: %+v (%v), want 200", target, port, r, err)
		}
	})

	awaitRedirect := func(port int, want string) {
		n.awaitHeader(t, "Location", want, port, "/", from("133.39.1.1")...)
	}

	n.Signal("edge asia", syscall.SIGKILL)
	awaitRedirect(europe, fmt.Sprintf("http://useast.localhost:%d/", n.Port(useast)))
	awaitRedirect(useast, "")
	n.awaitDNS(t, "133.39.1.0/24", useast, europe, useast)
	await(requests)
	stop()

	n.Edge("asia")
	for _, port := range []int{europe, useast} {
		awaitRedirect(port, fmt.Sprintf("http://asia.localhost:%d/", n.Port(asia)))
	}
	n.awaitDNS(t, "133.39.1.0/24", asia, europe, asia, useast)
}

func memcachedFails(t *testing.T, n *Network) {
	if !n.Has("memcached useast") {
		t.Skip("memcached is not installed; on Debian and Ubuntu: sudo apt-get install memcached")
	}
	k := 0
	ask := func(what string) {
		t.Helper()
		for range 25 {
			k++
			r, err := n.Ask("GET", useast, fmt.Sprintf("/sequence/region/homo_sapiens/13:%d-%d", 2000+k, 2050+k), "")
			if err != nil || r.StatusCode != 200 {
				t.Fatalf("%s: %v %+v", what, err, r)
			}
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
	stored := map[string]string{}
	for _, target := range []string{"/lookup/id/ENSG00000139618", "/lookup/symbol/homo_sapiens/BRCA2",
		"/sequence/id/ENSP00000288602"} {
		stored[target] = n.Get(origin, target).Text
		n.awaitHit(t, useast, target, "", stored[target])
	}

	// Without room in its memory, asia fetches this until memcached has it.
	const inMemcached = "/sequence/region/homo_sapiens/7:500-3000"
	want := n.Get(origin, inMemcached).Text
	if n.Has("memcached asia") {
		editSettings(t, n, "asia", filepath.Join(n.Dir, "edge-asia.yaml"), "memory: 64MiB", "memory: 1KiB")
		n.Signal("edge asia", syscall.SIGHUP)

		// A response that is stored before the reload can stay in memory. The fast path may take a quarter of it.
		Within(t, time.Minute, "asia applies its smaller memory", func() error {
			status := n.Get(9082, "/status.json").Text
			if !strings.Contains(status, `"Limit": 768`) && !strings.Contains(status, `"Limit": 1024`) {
				return fmt.Errorf("its status is %.300s", status)
			}
			return nil
		})
		n.awaitHit(t, asia, inMemcached, "memcached", want)
	}

	n.Signal("origin", syscall.SIGKILL)
	for target, text := range stored {
		n.awaitHit(t, useast, target, "", text)
	}
	missIsRefused(t, n, useast)

	if !n.Has("memcached asia") {
		t.Skip("memcached is not installed, so a restarted edge has an empty cache")
	}

	n.RestartEdge("asia")
	chain{n}.await(asia, inMemcached, http.StatusOK) // a read of memcached may time out
	n.awaitHit(t, asia, inMemcached, "", want)
	missIsRefused(t, n, asia)
}

func missIsRefused(t *testing.T, n *Network, port int) {
	r := n.Get(port, "/sequence/region/homo_sapiens/7:10-20")

	isJSONError := r.Header.Get("Content-Type") == "application/json" && strings.Contains(r.Text, `"error"`)
	if r.StatusCode != http.StatusServiceUnavailable || r.Header.Get("Retry-After") == "" || !isJSONError {
		t.Errorf("a miss at %d: %s, %v, %s; want 503 with Retry-After and JSON", port, r.Status, r.Header, r.Text)
	}
}
