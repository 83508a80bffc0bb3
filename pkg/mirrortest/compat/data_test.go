package compat_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/internal/testkit/testproc"
	"mirrornet/pkg/store/storetest"
)

// machine is an installation of an origin and an edge. Its programs can be replaced while its files and memcached stay.
type machine struct {
	t                   *testing.T
	dir                 string
	origin, edge, admin string // addresses
}

func newMachine(t *testing.T, before version) *machine {
	t.Helper()
	m := &machine{t: t, dir: t.TempDir(), origin: freeAddress(t), edge: freeAddress(t), admin: freeAddress(t)}
	if err := os.CopyFS(filepath.Join(m.dir, "regions"), os.DirFS(filepath.Join(before.source, "regions"))); err != nil {
		t.Fatal(err)
	}
	cache := storetest.Memcached(t)
	settings := fmt.Sprintf(`node: europe-1
region: europe
regions: ./regions
state: ./state
listen: {http: "%s"}
admin: {listen: "%s"}
origins: ["http://%s"]
cache: {memory: 16MiB, memcached: ["%s"]}
gossip: {listen: "%s"}
`, m.edge, m.admin, m.origin, cache.Socket, freeAddress(t))
	if err := os.WriteFile(filepath.Join(m.dir, "edge.yaml"), []byte(settings), 0o644); err != nil {
		t.Fatal(err)
	}
	before.sampleFile(t, m.dir)
	return m
}

func freeAddress(t *testing.T) (address string) {
	t.Helper()
	if err := testproc.FreeAddrs(&address); err != nil {
		t.Fatal(err)
	}
	return address
}

// start runs a program until stop is called, and waits until url answers 200.
func (m *machine) start(url, program string, args ...string) (stop func()) {
	m.t.Helper()
	log, err := os.Create(filepath.Join(m.dir, filepath.Base(program)+".log"))
	if err != nil {
		m.t.Fatal(err)
	}
	c := exec.Command(program, args...)
	c.Dir, c.Stdout, c.Stderr = m.dir, log, log
	if err := c.Start(); err != nil {
		m.t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() { c.Wait(); close(ended) }()
	stop = func() {
		c.Process.Signal(syscall.SIGTERM)
		select {
		case <-ended:
		case <-time.After(30 * time.Second):
			c.Process.Kill()
			<-ended
		}
		log.Close()
	}
	m.t.Cleanup(stop)
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.After(time.Minute); ; {
		if resp, err := http.Get(url); err == nil {
			resp.Body.Close()
			if resp.StatusCode == http.StatusOK {
				return stop
			}
		}
		select {
		case <-tick.C:
		case <-ended:
			text, _ := os.ReadFile(log.Name())
			m.t.Fatalf("%s ended:\n%s", program, text)
		case <-deadline:
			text, _ := os.ReadFile(log.Name())
			m.t.Fatalf("%s does not answer at %s:\n%s", program, url, text)
		}
	}
}

func (m *machine) startOrigin(v version) (stop func()) {
	return m.start("http://"+m.origin+"/info/ping", v.origin, "serve", "--listen", m.origin, "--db", "genome.sqlite")
}

// startSample starts a released origin with its sample genome at an address.
func (m *machine) startSample(v version, address string) (stop func()) {
	genome := v.sampleFile(m.t, m.t.TempDir())
	return m.start("http://"+address+"/info/ping", v.origin, "serve", "--listen", address, "--db", genome)
}

func (m *machine) startEdge(v version) (stop func()) {
	return m.start("http://"+m.edge+"/-/healthz", v.edge, "serve", "--config", "edge.yaml")
}

func (m *machine) get(url string) (header http.Header, body string) {
	m.t.Helper()
	resp, err := http.Get("http://" + url)
	if err != nil {
		m.t.Fatal(err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		m.t.Fatalf("%s: %s %v\n%s", url, resp.Status, err, b)
	}
	return resp.Header, string(b)
}

// TestStoredData starts this version on what the released version left behind: genome file, edge.yaml, region
// files, state folder, drains and memcached entries.
func TestStoredData(t *testing.T) { eachRelease(t, compareStoredData) }

func compareStoredData(t *testing.T, before, now version) {
	m := newMachine(t, before)
	const lookup, sequence = "/lookup/id/ENSG00000157764", "/sequence/id/ENSG00000157764"

	stopOrigin, stopEdge := m.startOrigin(before), m.startEdge(before)
	_, wantLookup := m.get(m.edge + lookup)
	_, wantSequence := m.get(m.origin + sequence)
	m.waitForHit(lookup)
	wantMetrics, wantFields := m.metrics(), m.fields()
	drain := exec.Command(before.edge, "drain", "asia", "--for", "2h", "--why", "new disks", "--admin", m.admin)
	if out, err := drain.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	stopEdge()
	stopOrigin()

	stopEdge = m.startEdge(now)
	defer stopEdge()
	h, got := m.get(m.edge + lookup)
	if got != wantLookup || !strings.Contains(h.Get("Cache-Status"), "; hit") {
		t.Errorf("without an origin, %s is not answered from the released version's memcached entry: %q\n%s",
			lookup, h.Get("Cache-Status"), got)
	}
	if _, drains := m.get(m.admin + "/drains"); !strings.Contains(drains, `"asia"`) ||
		!strings.Contains(drains, "new disks") {
		t.Errorf("the drain of asia is lost: %s", drains)
	}
	stopOrigin = m.startOrigin(now)
	defer stopOrigin()
	if _, got := m.get(m.origin + sequence); got != wantSequence {
		t.Errorf("the released version's genome file gives another sequence:\n%s\nwant\n%s", got, wantSequence)
	}
	missing(t, "metrics", wantMetrics, m.metrics)
	missing(t, "fields", wantFields, m.fields)
	stopOrigin()

	m.startConverted(now)
	m.wantBodies(m.origin, map[string]string{sequence: wantSequence, lookup: wantLookup})
}

// startConverted converts the genome file into a data folder, and serves that until stop is called.
func (m *machine) startConverted(v version) (stop func()) {
	convert := exec.Command(v.origin, "data", "convert", "genome.sqlite", "--db", "data")
	convert.Dir = m.dir
	if out, err := convert.CombinedOutput(); err != nil {
		m.t.Fatalf("%v\n%s", err, out)
	}
	return m.start("http://"+m.origin+"/info/ping", v.origin, "serve", "--listen", m.origin, "--db", "data")
}

// waitForHit repeats a request until it is a hit. An edge stores a response only after sending it.
func (m *machine) waitForHit(target string) {
	m.t.Helper()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(time.Minute); ; <-tick.C {
		h, _ := m.get(m.edge + target)
		if strings.Contains(h.Get("Cache-Status"), "; hit") {
			return
		}
		if time.Now().After(deadline) {
			m.t.Fatalf("the released version does not store %s: %q", target, h.Get("Cache-Status"))
		}
	}
}

// missing fails for each wanted name that does not appear within a minute: a node fills in some fields only after
// its first health checks.
func missing(t *testing.T, kind string, want []string, ask func() []string) {
	t.Helper()
	if len(want) < 20 {
		t.Fatalf("the released version has %d %s, which is too few", len(want), kind)
	}
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(time.Minute); ; <-tick.C {
		got := ask()
		gone := slices.DeleteFunc(slices.Clone(want), func(name string) bool { return slices.Contains(got, name) })
		if len(gone) == 0 {
			return
		}
		if time.Now().After(deadline) {
			t.Errorf("these %s of the released version are gone:\n%s", kind, strings.Join(gone, "\n"))
			return
		}
	}
}

var metricType = regexp.MustCompile(`(?m)^# TYPE (mirrornet_\w+ \w+)$`)

// metrics returns the names and types of the edge's metrics.
func (m *machine) metrics() (names []string) {
	_, text := m.get(m.admin + "/metrics")
	for _, match := range metricType.FindAllStringSubmatch(text, -1) {
		names = append(names, match[1])
	}
	return names
}

// fields returns the paths of all JSON fields in the responses of the edge's own routes.
func (m *machine) fields() (names []string) {
	for _, url := range []string{m.edge + "/-/status.json", m.edge + "/-/route?addr=133.39.1.1",
		m.edge + "/.well-known/mirrors.json",
		m.edge + "/.well-known/catalogue.json", m.admin + "/status.json", m.admin + "/route?addr=133.39.1.1",
		m.admin + "/map"} {
		_, text := m.get(url)
		var v any
		if err := json.Unmarshal([]byte(text), &v); err != nil {
			m.t.Fatalf("%s: %v", url, err)
		}
		_, route, _ := strings.Cut(url, "/")
		names = append(names, fieldsOf("/"+route, v)...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func fieldsOf(path string, v any) (names []string) {
	switch v := v.(type) {
	case map[string]any:
		for name, value := range v {
			names = append(names, path+"."+name)
			names = append(names, fieldsOf(path+"."+name, value)...)
		}
	case []any:
		for _, value := range v {
			names = append(names, fieldsOf(path+"[]", value)...)
		}
	}
	return names
}
