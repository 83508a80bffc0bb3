package main

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirrornet/pkg/test/kit/edgefiles"
	"mirrornet/pkg/transport/fastpath"
)

// A configuredEdge is the real binary with an edge.yaml that the test rewrites.
type configuredEdge struct {
	*testNode
	file    string
	process *exec.Cmd
	client  *http.Client
}

func newConfiguredEdge(t *testing.T, flags ...string) *configuredEdge {
	e := &configuredEdge{testNode: &testNode{t: t, log: &lockedBuffer{}}, file: filepath.Join(t.TempDir(), "edge.yaml")}
	e.config.Admin = freeAddress(t)
	e.process = exec.Command("edge", append([]string{"serve", "--config=" + e.file, "--node=asia-1", "--region=asia",
		"--regions=" + regionFolder(t), "--listen-http=127.0.0.1:0", "--admin-listen=" + e.config.Admin}, flags...)...)
	e.process.Env = append(os.Environ(), "EDGE_TIMEOUTS_CONNECT=1m")
	e.process.Stderr = e.log
	e.client = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 8}, Timeout: stepLimit,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	return e
}

func (e *configuredEdge) launch() {
	must(e.t, e.process.Start())
	e.t.Cleanup(func() {
		e.process.Process.Kill()
		e.process.Wait()
		if strings.Contains(e.log.String(), "DATA RACE") {
			e.t.Error(e.log.String())
		}
	})
}

func (e *configuredEdge) awaitLog(text string) {
	e.t.Helper()
	e.eventually("log line", func() error { return contains(e.log.String(), text) })
}

func (e *configuredEdge) serve(yaml string) {
	e.t.Helper()
	edgefiles.WriteFile(e.t, e.file, []byte(yaml))
	e.launch()
	e.awaitLog(`"msg":"serving"`)
	e.config.HTTP, _ = servingAt(e.t, strings.NewReader(e.log.String()))
}

// apply replaces edge.yaml and returns the output of edge reload.
func (e *configuredEdge) apply(yaml string) string {
	edgefiles.WriteFile(e.t, e.file, []byte(yaml))
	return e.command("reload")
}

// send returns a response's status, header and body as text.
func (e *configuredEdge) send(method, target string, header ...string) string {
	r, _ := http.NewRequest(method, "http://"+e.config.HTTP+target, nil)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	resp, err := e.client.Do(r)
	if err != nil {
		return err.Error()
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%s %v <%s>", resp.Status, resp.Header, body)
}

func (e *configuredEdge) expect(got string, wants ...string) {
	e.t.Helper()
	for _, want := range wants {
		if !strings.Contains(got, want) {
			e.t.Errorf("no %.100q in\n%.1500s", want, got)
		}
	}
}

// namedOrigin starts an origin that responds with its name and the request target. It never responds to /hang.
func namedOrigin(t *testing.T, name string) string {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/hang" {
			<-r.Context().Done()
		}
		w.Header().Set("Cache-Control", "max-age=600")
		w.Header().Set("Client", r.Header.Get("X-Forwarded-For"))
		fmt.Fprint(w, name, " ", r.RequestURI)
	}))
	t.Cleanup(s.Close)
	return s.URL
}

func TestReloadSettings(t *testing.T) {
	parallel(t)
	e := newConfiguredEdge(t, "--catalogue=none", "--timeouts-body=1m") // a variable sets timeouts.connect
	a, b := "origins: ["+namedOrigin(t, "a")+"]\n", "origins: ["+namedOrigin(t, "b")+"]\n"
	warnings := func() string { return e.get(e.config.Admin, "/readyz?verbose") }
	client := func() string { return e.send("POST", "/x", "X-Forwarded-For", "192.0.2.1") }
	e.serve(a)
	e.expect(client(), "Client:[127.0.0.1]")
	e.send("GET", "/kept")
	if fastpath.Available() {
		e.eventually("an alias", func() error { return contains(e.send("GET", "/x?utm_a=1"), "lane") })
	}

	e.expect(e.apply(b+"trusted_proxies: [nonsense]"), "exit 1", "trusted_proxies[0]")
	e.expect(e.send("GET", "/new"), "<a /new>")
	e.expect(warnings(), "the last reload failed")

	changed := b + "trusted_proxies: [127.0.0.1]\ncache: {memory: 64MiB, ignore_query: [utm_*]}\n" +
		"timeouts: {body: 1s, connect: 1s}\ngossip: {label: other}"
	e.expect(e.apply(changed), "applied: cache.ignore_query, cache.memory, origins, trusted_proxies\n",
		"needs a restart: gossip.label\n")
	e.expect(e.send("GET", "/x?utm_a=1"), "<b /x>")
	e.expect(e.send("GET", "/kept"), "<b /kept>") // the stored response is another site's
	e.expect(client(), "Client:[192.0.2.1]")
	if fastpath.Available() { // it takes a quarter of the memory
		e.expect(e.get(e.config.Admin, "/status.json"), fmt.Sprint(`"Limit": `, 48<<20))
	}
	e.awaitLog(`"setting":"gossip.label"`)
	e.expect(e.apply(changed), "no setting to apply", "needs a restart: gossip.label\n")
	e.expect(warnings(), "gossip.label: the setting has changed")

	e.expect(e.apply(b+"cache: {memory: 0, memcached: [./unused.sock]}"), "restart: cache.memcached, cache.memory\n")
	e.expect(e.send("GET", "/kept"), "<b /kept>", "; hit")
	e.expect(client(), "Client:[127.0.0.1]")

	e.apply(b + "timeouts: {unsafe_answer: 100ms}")
	e.expect(e.send("POST", "/hang"), "504 Gateway")
	if got := warnings(); strings.Contains(got, "restart") || strings.Contains(got, "reload") {
		t.Errorf("warnings remain after the changes were undone: %s", got)
	}
}

// This test runs alone, because its load would starve the nodes of other tests.
func TestReloadUnderLoad(t *testing.T) {
	e := newConfiguredEdge(t, "--catalogue=none")
	e.process.Env = nil // edge.yaml sets timeouts.connect
	arrived, release := make(chan bool), make(chan bool)
	slow := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/slow" {
			close(arrived)
			<-release
		}
	}))
	t.Cleanup(slow.Close)
	e.serve("origins: [" + slow.URL + "]\ntimeouts: {answer: 1h, connect: 1m}")
	var clients sync.WaitGroup
	var sent atomic.Int64
	var done atomic.Bool
	defer func() {
		done.Store(true)
		close(release)
		clients.Wait()
		t.Logf("%d requests", sent.Load())
	}()
	clients.Go(func() { e.expect(e.send("GET", "/slow"), "200 OK") }) // outlives its origin's removal
	<-arrived
	for _, c := range [][2]string{{"GET", "/hit"}, {"GET", ""}, {"GET", ""}, {"POST", ""}} {
		clients.Go(func() {
			for !done.Load() && !t.Failed() {
				e.expect(e.send(c[0], cmp.Or(c[1], fmt.Sprint("/miss/", sent.Add(1)))), "200 OK")
			}
		})
	}

	reloads := 20
	if testing.Short() {
		reloads = 4
	}

	for i := range reloads {
		name := fmt.Sprint("origin-", i)
		edgefiles.WriteFile(t, e.file, fmt.Appendf(nil, "origins: [%s]\ntimeouts: {connect: %ds}\n"+
			"cache: {memory: %dMiB}\ntrusted_proxies: [127.0.0.%d]", namedOrigin(t, name), 61+i, 64-i, i%2))
		e.process.Process.Signal(syscall.SIGHUP)
		for until := sent.Load() + 100; sent.Load() < until; {
			e.expect(e.send("GET", fmt.Sprint("/miss/", sent.Add(1))), "200 OK")
		}
		e.eventually("the new origin", func() error { return contains(e.send("POST", "/x"), name) })
	}
}

// A pipe as edge.yaml holds the process in its start-up.
func TestHangupDuringStart(t *testing.T) {
	parallelWithoutDetector(t)
	e := newConfiguredEdge(t)
	must(t, syscall.Mkfifo(e.file, 0o600))
	e.launch()
	var pipe *os.File
	e.eventually("it opens edge.yaml", func() (err error) {
		pipe, err = os.OpenFile(e.file, os.O_WRONLY|syscall.O_NONBLOCK, 0)
		return err
	})
	e.process.Process.Signal(syscall.SIGHUP)
	fmt.Fprintf(pipe, "origins: [%s]", namedOrigin(t, "a"))
	pipe.Close()
	e.awaitLog("reloaded the settings")
}

func TestReloadDNSLimit(t *testing.T) {
	parallel(t)
	e := newConfiguredEdge(t, "--origins="+namedOrigin(t, "a"), "--listen-dns-listen=127.0.0.1:0", "--addresses=127.0.0.1")
	e.serve("listen: {dns: {limit: 1}}")
	address := regexp.MustCompile(`"dns":"([^"]+)"`).FindStringSubmatch(e.log.String())[1]
	limited := func(timeout time.Duration) bool {
		for range 20 {
			a, _, err := (&dns.Client{Timeout: timeout}).Exchange(new(dns.Msg).SetQuestion("rest.test.", dns.TypeA), address)
			if err != nil || a.Truncated {
				return true
			}
		}
		return false
	}
	if !limited(200 * time.Millisecond) {
		t.Error("a limit of 1 allowed 20 responses")
	}
	e.expect(e.apply("listen: {dns: {limit: 0}}"), "applied: listen.dns.limit")
	if limited(time.Minute) {
		t.Error("the limit still applies")
	}
}

func TestReloadNamesTheRevisionThatOverridesTheRegionFiles(t *testing.T) {
	parallelWithoutDetector(t)
	w := newSignedNetwork(t, "europe")

	w.expect(w.nodes[0].command("reload"), "revision 2-", "edge regions apply")
}
