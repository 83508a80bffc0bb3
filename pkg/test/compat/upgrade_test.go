package compat_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e"
)

// hosts are the machines of europe, asia and useast. Nodes treat loopback differently, so these lie outside it.
var hosts = []string{"192.0.2.10", "198.51.100.10", "203.0.113.10"}

// TestRollingUpgrade upgrades three regions from the latest release as docs/operate.md says, rotates the gossip key,
// and goes back. Clients ask each node all the while, and none may lose a request.
func TestRollingUpgrade(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	before, now := latestRelease(t).build(t), current(t)

	for name, withOrigins := range map[string]int{"all regions reach the origins": 3, "only europe does": 1} {
		t.Run(name, func(t *testing.T) {
			if e2e.Isolate(t, hosts...) {
				upgradeAndGoBack(t, before, now, withOrigins)
			}
		})
	}
}

// upgradeAndGoBack lets only the first withOrigins regions reach the origins.
func upgradeAndGoBack(t *testing.T, before, now version, withOrigins int) {
	origins := []*machine{newMachine(t), newMachine(t)}
	stopOrigin := map[*machine]func(){}
	for _, o := range origins {
		o.origin = at(hosts[0], o.origin)
		stopOrigin[o] = o.startSample(before)
	}

	all := startRegions(t, before, origins, withOrigins)
	users := startClients(t, all, origins[0])
	defer users.stop()
	users.await("before the upgrade")

	replaceEdges := func(v version, order []*member, flags ...string) {
		for _, m := range order {
			m.install(v)
			m.run(v, append([]string{"restart"}, flags...)...)
			wantMembers(t, all)
			m.wantVersion(v)
			users.await("after the restart of " + m.name)
		}
	}
	replaceOrigins := func(v version) {
		for _, o := range slices.Backward(origins) {
			stopOrigin[o]()
			stopOrigin[o] = o.startOrigin(v, "--db", "genome.sqlite")
			for _, m := range all[:withOrigins] {
				m.wantOriginsServing()
			}
			users.await("after the restart of the origin " + o.origin)
		}
	}

	replaceEdges(now, all)
	replaceOrigins(now)

	all[0].rotate(now, "gossip")
	users.await("after the rotation")

	replaceOrigins(before)
	replaceEdges(before, []*member{all[2], all[1], all[0]}, "--admin-token-file=state/admin.token")
}

// at moves a loopback address to a host.
func at(host, address string) string { return strings.Replace(address, "127.0.0.1", host, 1) }

// startRegions starts a node on each of hosts, with its own copy of the program.
func startRegions(t *testing.T, v version, origins []*machine, withOrigins int) []*member {
	all := newMembers(t, "", "europe-1", "asia-1", "useast-1")

	for i, m := range all {
		m.edge, m.gossip = at(hosts[i], m.edge), at(hosts[i], m.gossip)
		m.join = at(hosts[0], m.join)
		m.putSettings("")

		urls := "http://" + origins[0].origin + ", http://" + origins[1].origin
		if i >= withOrigins {
			urls = "http://" + at(hosts[0], freeAddress(t)) // nothing listens there
		}
		m.put("edge.yaml", strings.Replace(m.read("edge.yaml"), `"http://"`, urls, 1))

		m.install(v)
		m.start("http://"+m.edge+geneLookup, filepath.Join(m.dir, "edge"), "serve", "--config", "edge.yaml")
	}

	wantMembers(t, all)
	for _, m := range all {
		m.awaitBatch()
	}
	return all
}

// awaitBatch waits until a new node answers a POST. In 0.10.0, one without an origin does so later than a GET.
func (m *member) awaitBatch() {
	e2e.Within(m.t, time.Minute, m.name+" answers a batch", func() error {
		resp, err := client.Post("http://"+m.edge+"/sequence/region/human"+asJSON, "application/json",
			strings.NewReader(`{"regions": ["13:1-40"]}`))
		if err != nil {
			return err
		}
		defer resp.Body.Close()

		if resp.StatusCode != http.StatusOK {
			return fmt.Errorf("status %d", resp.StatusCode)
		}
		return nil
	})
}

// install replaces the node's copy of the program.
func (m *member) install(v version) { m.execute("install", v.edge, "edge") }

// wantVersion checks that the process which serves has been started from v's program.
func (m *member) wantVersion(v version) {
	m.t.Helper()

	var started []string
	programs, _ := filepath.Glob("/proc/[0-9]*/exe")
	for _, program := range programs {
		path, _ := os.Readlink(program) // a replaced program's path has a suffix
		if path == filepath.Join(m.dir, "edge") {
			started = append(started, program)
		}
	}

	if len(started) != 1 {
		m.t.Fatalf("%s runs the installed program as %q, want one process", m.name, started)
	}
	m.execute("cmp", v.edge, started[0])
}

// wantOriginsServing waits until the node would use each of its origins.
func (m *member) wantOriginsServing() {
	m.t.Helper()
	e2e.Within(m.t, 3*time.Minute, m.name+" uses all origins", func() error {
		for _, o := range m.status().Origins {
			if o.State != "serving" {
				return fmt.Errorf("it has %+v", o)
			}
		}
		return nil
	})
}

// clients ask each node for hits, misses and batches until they are stopped. A wrong response fails the test.
type clients struct {
	t     *testing.T
	bases string // of BRAF
	gene  string // the response to geneLookup
	stop  func()

	intervals atomic.Int64 // numbers the requests that no cache has
	rounds    map[*member]*atomic.Int64
}

// The clients ask for parts of BRAF, where the sample has real letters.
const (
	beforeBRAF  = 42_000
	clientBases = 12_000
)

func startClients(t *testing.T, all []*member, origin *machine) *clients {
	c := &clients{t: t, rounds: map[*member]*atomic.Int64{}, gene: origin.get(origin.origin + geneLookup + asJSON)}
	c.bases = origin.get(fmt.Sprintf("%s/sequence/region/human/7:%d-%d%s", origin.origin, beforeBRAF+1,
		beforeBRAF+clientBases, asText))

	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	var asking sync.WaitGroup
	c.stop = func() {
		cancel()
		asking.Wait()
	}

	for _, m := range all {
		rounds := new(atomic.Int64)
		c.rounds[m] = rounds
		asking.Go(func() {
			for ticks := time.Tick(40 * time.Millisecond); ctx.Err() == nil; <-ticks {
				c.askOnce(m)
				rounds.Add(1)
			}
			t.Logf("%s got %d requests", m.name, 3*rounds.Load())
		})
	}
	return c
}

const (
	asJSON = "?content-type=application/json"
	asText = "?content-type=text/plain"
)

func (c *clients) askOnce(m *member) {
	c.want(m, http.MethodGet, geneLookup+asJSON, "", c.gene)

	interval, bases := c.newInterval()
	c.want(m, http.MethodGet, "/sequence/region/human/"+interval+asText, "", bases)

	interval, bases = c.newInterval()
	c.want(m, http.MethodPost, "/sequence/region/human"+asJSON, `{"regions": ["13:1-50", "`+interval+`"]}`, bases)
}

func (c *clients) newInterval() (interval, bases string) {
	n := int(c.intervals.Add(1))
	start := n % (clientBases / 2)
	end := start + 60 + n/(clientBases/2)
	return fmt.Sprintf("7:%d-%d", beforeBRAF+start+1, beforeBRAF+end), c.bases[start:end]
}

// want sends a request on a new connection, so that Go's client cannot hide a loss by repeating it.
func (c *clients) want(m *member, method, target, content, part string) {
	req, _ := http.NewRequest(method, "http://"+m.edge+target, strings.NewReader(content))
	if content != "" {
		req.Header.Set("Content-Type", "application/json")
	}

	resp, err := client.Do(req)
	if err != nil {
		c.t.Errorf("%s loses a request: %v", m.name, err)
		return
	}
	defer resp.Body.Close()

	body, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK || !strings.Contains(string(body), part) {
		c.t.Errorf("%s answers %s %s with %s %.300q (%v), want 200 with %.80q", m.name, method, target, resp.Status,
			body, err, part)
	}
}

// await waits until each node has got 50 further rounds of requests.
func (c *clients) await(when string) {
	c.t.Helper()

	goal := map[*member]int64{}
	for m, rounds := range c.rounds {
		goal[m] = rounds.Load() + 50
	}

	e2e.Within(c.t, 2*time.Minute, "requests "+when, func() error {
		for m, rounds := range c.rounds {
			if rounds.Load() < goal[m] {
				return fmt.Errorf("%s has answered too few", m.name)
			}
		}
		return nil
	})
}
