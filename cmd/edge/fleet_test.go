package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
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

	"mirrornet/cmd/edge/internal/adminapi"
	"mirrornet/cmd/edge/internal/node"
	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/region"
)

const (
	networkFile = "canonical: [http://rest.example.test]\nhome: europe\nannounced: {urls: [\"http://*.example.test\"]}\n"
	europeFile  = "url: http://europe.example.test\nlocation: {lat: 52, lon: 0.2, country: GB}\n"
	asiaFile    = "url: http://asia.example.test\nlocation: {lat: 1.35, lon: 103.8, country: SG}\n"
	africaFile  = "url: http://africa.example.test\nlocation: {lat: -33.92, lon: 18.42, country: ZA}\nserves: " +
		"{continents: [AF]}\n"
)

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
	ports   int // tried so far
}

func newFleet(t *testing.T) *fleet {
	origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
		io.WriteString(w, "hello")
	}))
	t.Cleanup(origin.Close)
	base, err := url.Parse(origin.URL)
	if err != nil {
		t.Fatal(err)
	}
	return &fleet{origin: base}
}

// free returns a loopback address that is free for TCP and UDP. Its port is below the ephemeral range, so it stays free
// while an edge restarts. It is above the ports that mirrortest uses.
func (f *fleet) free(t *testing.T) string {
	t.Helper()
	for ; f.ports < 7800; f.ports++ {
		at := netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), uint16(24200+(os.Getpid()*97+f.ports)%7800))
		l, err := net.Listen("tcp", at.String())
		if err != nil {
			continue
		}
		l.Close()
		u, err := net.ListenPacket("udp", at.String())
		if err != nil {
			continue
		}
		u.Close()
		f.ports++
		return at.String()
	}
	t.Fatal("no free port on loopback")
	return ""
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
	gossip := f.free(t)
	r.config = settings.Config{
		Node:           string(name) + "-1",
		Region:         name,
		Regions:        filepath.Join(dir, "regions"),
		State:          filepath.Join(dir, "state"),
		HTTP:           f.free(t),
		Admin:          f.free(t),
		Origins:        []*url.URL{f.origin},
		Catalogue:      edge.None,
		Memory:         8 << 20,
		Gossip:         netip.MustParseAddrPort(gossip),
		Join:           slices.Clone(f.join),
		GossipKeyFile:  f.keyFile,
		Label:          f.label,
		TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")},
	}
	r.config.Advertise = "http://" + r.config.HTTP
	f.join = append(f.join, gossip)
	if err := os.Mkdir(r.config.Regions, 0o755); err != nil {
		t.Fatal(err)
	}
	for file, text := range files {
		r.write(file, text)
	}
	return r
}

func (r *testNode) run() {
	r.t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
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
	})
	r.t.Cleanup(r.stop)
	r.within(time.Minute, "it serves", func() error {
		select {
		case err := <-ended:
			ended <- err
			return err
		default:
		}
		_, err := http.Get("http://" + r.config.HTTP + "/-/healthz")
		return err
	})
}

// write replaces a region file atomically.
func (r *testNode) write(file, text string) {
	r.t.Helper()
	at := filepath.Join(r.config.Regions, file)
	if err := os.WriteFile(at+".new", []byte(text), 0o644); err != nil {
		r.t.Fatal(err)
	}
	if err := os.Rename(at+".new", at); err != nil {
		r.t.Fatal(err)
	}
}

// spreadTime is the wait for a change to reach all nodes. It allows for a busy machine, but is shorter than the 30 s
// between gossip's full exchanges, which would hide a lost broadcast.
const spreadTime = 20 * time.Second

// within calls try until it succeeds. It fails the test if a call that began after limit fails.
func (r *testNode) within(limit time.Duration, what string, try func() error) time.Duration {
	r.t.Helper()
	begin := time.Now()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for {
		isLast := time.Since(begin) > limit

		err := try()
		if err == nil {
			return time.Since(begin)
		}
		if isLast {
			r.t.Fatalf("%s: %s: not within %s: %v", r.config.Node, what, limit, err)
		}
		<-tick.C
	}
}

// command runs an edge command against this node and returns its output.
func (r *testNode) command(args ...string) string {
	r.t.Helper()
	var out, stderr bytes.Buffer
	if code := run(append(args, "--admin", r.config.Admin), &out, &stderr); code != 0 {
		return fmt.Sprintf("exit %d: %s%s", code, out.String(), stderr.String())
	}
	return out.String()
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
	resp, err := http.Get("http://" + at + path)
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

// contains returns an error unless s contains want.
func contains(s, want string) error {
	if !strings.Contains(s, want) {
		return fmt.Errorf("no %q in\n%s", want, s)
	}
	return nil
}
