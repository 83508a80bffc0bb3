package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/admin/admintoken"
	"mirrornet/pkg/edge/node"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/edgefiles"
	"mirrornet/pkg/util/observe"
)

const (
	networkFile = "canonical: [http://rest.example.test]\nhome: europe\nannounced: {urls: [\"http://*.example.test\"]}\n"
	europeFile  = "url: http://europe.example.test\nlocation: {lat: 52, lon: 0.2, country: GB}\n"
	asiaFile    = "url: http://asia.example.test\nlocation: {lat: 1.35, lon: 103.8, country: SG}\n"
	africaFile  = "url: http://africa.example.test\nlocation: {lat: -33.92, lon: 18.42, country: ZA}\nserves: " +
		"{continents: [AF]}\n"
)

var (
	twoRegionFiles = map[string]string{"network.yaml": networkFile, "europe.yaml": europeFile, "asia.yaml": asiaFile}

	threeRegionFiles = map[string]string{
		"network.yaml": networkFile, "europe.yaml": europeFile, "asia.yaml": asiaFile, "africa.yaml": africaFile,
	}
)

// oneShot keeps no connection, because after a restart that would lead to the old node.
var oneShot = &http.Client{Transport: &http.Transport{DisableKeepAlives: true, ResponseHeaderTimeout: stepLimit}}

// testNode is an edge that runs in this process, with its own folders.
type testNode struct {
	t      *testing.T
	config settings.Config
	log    *lockedBuffer
	stop   func()
}

type lockedBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *lockedBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *lockedBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

// A fleet is a group of edges that share one origin.
type fleet struct {
	origin  *url.URL
	join    []string
	keyFile string // gossip key file, if any
	label   string // gossip label
	nodes   []*testNode
}

func newFleet(t *testing.T) *fleet { return &fleet{origin: startOrigin(t, helloOrigin)} }

func startOrigin(t *testing.T, h http.HandlerFunc) *url.URL {
	origin := httptest.NewServer(h)
	t.Cleanup(origin.Close)
	return mustParse(t, origin.URL)
}

func helloOrigin(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Cache-Control", "max-age=600")
	io.WriteString(w, "hello")
}

// start runs an edge with the given region files and waits until it serves.
func (f *fleet) start(t *testing.T, name region.Name, files map[string]string) *testNode {
	t.Helper()
	r := f.prepare(t, name, files)
	r.run()
	return r
}

// prepare returns an edge that does not run yet.
func (f *fleet) prepare(t *testing.T, name region.Name, files map[string]string) *testNode {
	t.Helper()
	dir := t.TempDir()
	r := &testNode{t: t, log: &lockedBuffer{}}
	f.nodes = append(f.nodes, r)
	gossip := freeAddress(t)
	r.config = settings.Config{
		Node:           string(name) + "-1",
		Region:         name,
		Regions:        filepath.Join(dir, "regions"),
		State:          filepath.Join(dir, "state"),
		HTTP:           freeAddress(t),
		Admin:          freeAddress(t),
		Origins:        []*url.URL{f.origin},
		Catalogue:      edge.None,
		Memory:         8 << 20,
		Timeouts:       settings.Timeouts{Connect: time.Minute},
		Gossip:         netip.MustParseAddrPort(gossip),
		Join:           slices.Clone(f.join),
		GossipKeyFile:  f.keyFile,
		Label:          f.label,
		TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")},
	}
	r.config.Advertise = "http://" + r.config.HTTP
	f.join = append(f.join, gossip)
	must(t, os.Mkdir(r.config.Regions, 0o755))
	for file, text := range files {
		r.write(file, text)
	}
	return r
}

// run starts the node and waits until it serves. All nodes of a test stop together at its end.
func (r *testNode) run() {
	r.t.Helper()
	os.Setenv("GOGC", "200") // or else all nodes of this process would share the memory limit of one

	ctx, cancel := context.WithCancel(r.t.Context())
	ended := make(chan error, 1)
	go func() {
		logs := &observe.Logs{Events: slog.New(slog.NewTextHandler(r.log, nil))}
		ended <- node.Run(ctx, r.config, version, logs, nil)
	}()

	r.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			r.t.Errorf("%s: %v", r.config.Node, err)
		}
		if r.t.Failed() {
			r.t.Logf("end of the log of %s:\n%s", r.config.Node, tailOf(r.log.String()))
		}
		r.awaitFreePorts()
	})
	r.t.Cleanup(r.stop)

	r.eventually("it serves", func() error {
		if len(ended) > 0 {
			r.t.FailNow() // stop reports the error
		}

		_, err := oneShot.Head("http://" + r.config.HTTP + "/-/healthz")
		return err
	})
}

func stopTogether(nodes ...*testNode) {
	var stopping sync.WaitGroup
	for _, n := range nodes {
		stopping.Go(n.stop)
	}
	stopping.Wait()
}

func restartTogether(nodes ...*testNode) {
	stopTogether(nodes...)
	for _, n := range nodes {
		n.run()
	}
}

func tailOf(log string) string { return log[max(0, len(log)-4000):] }

// write replaces a region file atomically.
func (r *testNode) write(file, text string) {
	r.t.Helper()
	edgefiles.WriteFile(r.t, filepath.Join(r.config.Regions, file), []byte(text))
}

// command runs an edge command against this node and returns its output.
func (r *testNode) command(args ...string) string {
	r.t.Helper()
	var out, stderr bytes.Buffer
	if code := runPatiently(append(args, "--admin", r.config.Admin), &out, &stderr); code != 0 {
		return fmt.Sprintf("exit %d: %s%s", code, out.String(), stderr.String())
	}
	return out.String()
}

// post sends JSON to the admin listener, as a script of the node's user does.
func (r *testNode) post(path, body string) (*http.Response, error) {
	token, err := admintoken.Read(admintoken.OfUser(r.config.Admin))
	if err != nil {
		return nil, err
	}

	request, err := http.NewRequest(http.MethodPost, "http://"+r.config.Admin+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+token)
	return oneShot.Do(request)
}

func (r *testNode) status() (o adminapi.Status) {
	r.t.Helper()
	text := r.get(r.config.Admin, "/status.json")
	if err := json.Unmarshal([]byte(text), &o); err != nil {
		r.t.Fatalf("%v: %s", err, text)
	}
	return o
}

func (r *testNode) get(at, path string) string {
	resp, err := oneShot.Get("http://" + at + path)
	if err != nil {
		return err.Error()
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// routes returns the region that a client would be sent to.
func (r *testNode) routes(client string) string {
	var x struct{ Nearest string }
	json.Unmarshal([]byte(r.get(r.config.HTTP, "/-/route?navigate=1&addr="+client)), &x)
	return x.Nearest
}
