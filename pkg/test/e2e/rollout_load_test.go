package e2e

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/protocol/manifest"
)

// withdrawalTime is how long after a rollback an edge may still send the withdrawn data.
const withdrawalTime = 10 * time.Second

// TestRolloutUnderLoad takes three regions with replicas through a rollout and a rollback, while clients ask each edge
// for hits, misses, batches and a published file.
func TestRolloutUnderLoad(t *testing.T) {
	if testing.Short() {
		t.Skip("soak: three regions under load for a minute")
	}
	bin := isolate(t)
	if bin == "" {
		return
	}

	f := folder{t, t.TempDir(), bin}
	edges := []int{europePort, asiaPort, africaPort}
	replicas := []int{europeReplicaPort, asiaReplicaPort, africaReplicaPort}
	f.startRegionsWithReplicas(edges, replicas)

	clients := startRolloutClients(t, edges)
	defer clients.stop()
	f.expectReplicasInUse()

	f.loadGene("newA", 2)
	f.expect("edge regions", "publish")
	published := time.Now()
	f.run("origin publish --db data/ --key-file publish.key")
	f.expectGene("newA", slices.Concat(edges, replicas)...)
	f.expectReplicasInUse()

	file := f.publishedFileOf("my_species")
	clients.download(file)
	for _, port := range edges {
		f.expect(fmt.Sprintf("curl -sf -o /dev/null -D - http://127.0.0.1:%d%s", port, file), "; hit")
	}

	rolledBack := time.Now()
	f.run("origin data rollback --db data/ --key-file publish.key")
	f.expectGene("oldA", slices.Concat(edges, replicas)...)

	// The clients go on for as long again as the edges may take.
	time.Sleep(time.Until(rolledBack.Add(2 * withdrawalTime)))
	f.expectReplicasInUse()
	clients.stop()

	for _, port := range edges {
		checkRolloutAnswers(t, port, clients.answers[port], published, rolledBack)
	}
}

// startRegionsWithReplicas starts the leading origin, and in each region an edge and a replica that pulls through it.
func (f folder) startRegionsWithReplicas(edges, replicas []int) {
	f.loadFirstRelease()
	f.run("origin publish --db data/ --key-file publish.key | tail -n 1 >publish.pub")
	f.serve("origin serve --db data/ --offer")

	f.startEurope()
	f.joinRegion("asia", "SG", asiaPort, "http://127.0.0.1:8000,http://127.0.0.1:8003")
	f.joinRegion("africa", "ZA", africaPort, "http://127.0.0.1:8000,http://127.0.0.1:8004")

	for i, port := range replicas {
		f.serve(fmt.Sprintf("origin serve --listen 127.0.0.1:%[1]d --db replica-%[1]d/ --public-key publish.pub "+
			"--follow http://127.0.0.1:%[2]d/data/", port, edges[i]))
	}
	f.expectGene("oldA", slices.Concat(edges, replicas)...)
	f.expect("edge regions", "All 3 nodes run revision")
}

// expectReplicasInUse waits until each replica has answered a further miss. That of Europe is left out, because it is
// no nearer than the leading origin, and so is only a standby.
func (f folder) expectReplicasInUse() {
	for _, port := range []int{asiaReplicaPort, africaReplicaPort} {
		count := fmt.Sprintf(`curl -sf http://127.0.0.1:%d/-/status.json | { grep -o '"overlap_region": *[0-9]*' || true; }`,
			port)
		f.run(count + " >count")
		f.expect(count+" >now && ! cmp -s count now", "")
	}
}

// publishedFileOf returns the path at which the database of a species is offered.
func (f folder) publishedFileOf(species string) string {
	text, err := os.ReadFile(filepath.Join(f.dir, "data", manifest.Name))
	if err != nil {
		f.Fatal(err)
	}
	m, err := manifest.Decode(text)
	if err != nil {
		f.Fatal(err)
	}

	i := slices.IndexFunc(m.Databases, func(d manifest.Database) bool { return d.Owner == species })
	return "/data/" + m.Databases[i].File.CompressedPath()
}

// A rolloutAnswer is the outcome of one request.
type rolloutAnswer struct {
	sent, received time.Time
	isFile         bool
	isNew          bool // it has data of the second release
	fault          error
}

// rolloutClients asks edges until it is stopped.
type rolloutClients struct {
	ctx   context.Context
	stop  func()
	ports []int
	group sync.WaitGroup

	mu      sync.Mutex
	answers map[int][]rolloutAnswer // by the edge's port
}

func startRolloutClients(t *testing.T, ports []int) *rolloutClients {
	ctx, cancel := context.WithCancel(t.Context())
	c := &rolloutClients{ctx: ctx, ports: ports, answers: map[int][]rolloutAnswer{}}
	c.stop = func() {
		cancel()
		c.group.Wait()
	}

	c.repeat(func() (string, string) { return "/lookup/id/g1", "" })
	c.repeat(func() (string, string) { return "/lookup/id", `{"ids": ["g1", "t1", "g9"]}` })
	c.repeat(func() (string, string) {
		start, end := 1+rand.IntN(30), 30+rand.IntN(genomeLength-30)
		return fmt.Sprintf("/overlap/region/my_species/chr1:%d-%d?feature=gene", start, end), ""
	})
	return c
}

func (c *rolloutClients) download(path string) { c.repeat(func() (string, string) { return path, "" }) }

// repeat sends each edge up to 20 requests a second. A request with a body is a POST.
func (c *rolloutClients) repeat(next func() (target, body string)) {
	for _, port := range c.ports {
		c.group.Go(func() {
			client := &http.Client{Transport: &http.Transport{}, Timeout: time.Minute}
			defer client.CloseIdleConnections()

			for tick := time.Tick(50 * time.Millisecond); c.ctx.Err() == nil; <-tick {
				target, body := next()
				answer := askDuringRollout(client, fmt.Sprintf("http://127.0.0.1:%d%s", port, target), body)

				c.mu.Lock()
				c.answers[port] = append(c.answers[port], answer)
				c.mu.Unlock()
			}
		})
	}
}

func askDuringRollout(client *http.Client, url, body string) (a rolloutAnswer) {
	a.sent, a.isFile = time.Now(), strings.Contains(url, "/data/")
	defer func() { a.received = time.Now() }()

	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}
	request, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		return rolloutAnswer{fault: err}
	}
	request.Header = http.Header{"Accept": {"application/json"}, "Content-Type": {"application/json"}}

	response, err := client.Do(request)
	if err != nil {
		a.fault = err
		return a
	}
	defer response.Body.Close()

	content, err := io.ReadAll(response.Body)
	isOK := response.StatusCode == http.StatusOK
	hasOld, hasNew := strings.Contains(string(content), "oldA"), strings.Contains(string(content), "newA")

	switch {
	case err != nil:
		a.fault = err
	case a.isFile && (isOK || response.StatusCode == http.StatusNotFound):
		a.isNew = isOK
	case isOK && hasOld != hasNew: // a batch must not mix the releases
		a.isNew = hasNew
	default:
		a.fault = fmt.Errorf("%s %s gives %s: %.300s", method, url, response.Status, content)
	}
	return a
}

func checkRolloutAnswers(t *testing.T, port int, answers []rolloutAnswer, published, rolledBack time.Time) {
	var lastNew, lastFile time.Duration // after the rollback
	withNew, late := 0, 0

	for _, a := range answers {
		age := a.sent.Sub(rolledBack)

		switch {
		case a.fault != nil:
			t.Errorf("edge %d, %v after the rollback: %v", port, age, a.fault)
		case a.isFile && !a.isNew && a.received.Before(rolledBack):
			t.Errorf("edge %d lacks a published file", port)
		case a.isNew && a.received.Before(published):
			t.Errorf("edge %d sends an unpublished load", port)
		case a.isNew && age >= withdrawalTime:
			t.Errorf("edge %d sends withdrawn data %v after the rollback (a file: %v)", port, age, a.isFile)

		case a.isNew && a.isFile:
			lastFile = max(lastFile, age)
		case a.isNew:
			withNew, lastNew = withNew+1, max(lastNew, age)
		case age >= withdrawalTime:
			late++
		}
	}

	if withNew == 0 || late == 0 {
		t.Errorf("edge %d has sent %d answers of the new release, and %d after the withdrawal; want some of each", port,
			withNew, late)
	}
	t.Logf("edge %d: %d requests; after the rollback, the last withdrawn answer came at %v, and the last file at %v",
		port, len(answers), lastNew.Round(time.Millisecond), lastFile.Round(time.Millisecond))
}
