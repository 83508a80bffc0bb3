//go:build linux

package world

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/e2e"
)

// A host is an endpoint with its namespace and process.
type host struct {
	*endpoint
	ns     *namespace
	region string // set for nodes only

	memcached, front *process

	mu   sync.Mutex // guards edge
	edge *process   // the edge or the origin
}

// World is the running network: five regions with two nodes each, two origins,
// and a client on every continent, each in a namespace of its own.
type World struct {
	t       testing.TB
	dir     string
	bin     string
	fw      *forwarder
	nodes   []*host
	origins []*host
	clients []*host
	added   *host  // oceania's node, not running at first
	keys    string // content of all key files
	token   string // the admin token
	signer  operatorKey
	setup   setup
	stamper stamper

	authority *authority

	regional  map[string]*host // the hosts of regionalOrigins, by region
	publicKey string           // of the published folder

	// These clients connect from inside a node's namespace. forFastPath's connections carry only what the fast path can
	// serve.
	local, patient, forFastPath *http.Client
}

// A setup is a scenario's variation of the nodes.
type setup struct {
	stamped   bool // the nodes reach the origins through the stamper
	fronts    bool // an nginx with HTTPS stands before each node
	oneOrigin bool
	oneSeed   bool                     // gossip.join names only the first node
	sameOrder bool                     // all nodes prefer the first origin, and not their nearest
	detour    string                   // cache.shield_detour; empty for the default
	noMemory  []string                 // nodes that store only in memcached
	skews     map[string]time.Duration // of the wall clock, by node

	datasets []dataset
	replicas []replica // every node lists them after its origins
	// leaderFlags, if not nil, makes the first origin a replica with these flags. The second one then publishes.
	leaderFlags []string
}

func (w *World) usedOrigins() []*host {
	if w.setup.oneOrigin {
		return w.origins[:1]
	}
	return w.origins
}

// process is a program that was started in a namespace.
type process struct {
	cmd  *exec.Cmd
	done chan struct{}
	err  error
}

func (p *process) kill(s syscall.Signal) {
	p.cmd.Process.Signal(s)
	<-p.done
}

// newWorld creates the namespaces, starts all programs and waits until every node sees all nodes serving. Everything
// stops when the test ends.
func newWorld(t testing.TB, s setup) *World {
	t.Helper()
	w := &World{t: t, setup: s, dir: *dir, bin: t.TempDir(), keys: newKey() + "\n", token: newKey()}
	if w.dir == "" {
		w.dir = t.TempDir()
	}
	w.signer, w.authority = newOperatorKey(t), newAuthority(t)
	e2e.Build(t, e2e.Root(t), w.bin)

	var ends []*endpoint
	add := func(name, addr string, lat, lon float64) *host {
		h := newHost(t, name, addr, lat, lon)
		ends = append(ends, h.endpoint)
		return h
	}
	for _, s := range append(sites[:len(sites):len(sites)], oceania) {
		for i, addr := range s.addresses() {
			h := add(fmt.Sprintf("%s-%d", s.region, i+1), addr, s.lat, s.lon)
			if h.region = s.region; s.region == oceania.region {
				w.added = h
			} else {
				w.nodes = append(w.nodes, h)
			}
		}
	}
	for _, o := range origins {
		s := siteOf(o.beside)
		w.origins = append(w.origins, add(o.name, o.addr, s.lat, s.lon))
	}
	w.regional = map[string]*host{}
	for _, o := range regionalOrigins {
		s := siteOf(o.beside)
		w.regional[o.beside] = add(o.name, o.addr, s.lat, s.lon)
	}
	for _, h := range homes {
		w.clients = append(w.clients, add("client-"+h.continent, h.addr, h.lat, h.lon))
	}
	w.fw = newForwarder(ends)
	t.Cleanup(w.fw.end)
	w.local, w.patient, w.forFastPath = w.localClient(2*time.Second), w.localClient(2*hold), w.localClient(2*hold)
	t.Cleanup(w.end)
	w.start()
	return w
}

// newHost creates a namespace that lasts until the test ends. Its endpoint still needs a forwarder.
func newHost(t testing.TB, name, addr string, lat, lon float64) *host {
	t.Helper()
	ns, err := newNamespace(name)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(ns.end)

	e := &endpoint{name: name, addr: netip.MustParseAddr(addr), at: at(lat, lon)}
	e.wire, err = ns.tun(e.addr)
	if err != nil {
		t.Fatal(err)
	}
	return &host{endpoint: e, ns: ns}
}

func siteOf(region string) site {
	for _, s := range append(sites[:len(sites):len(sites)], oceania) {
		if s.region == region {
			return s
		}
	}
	return site{}
}

func newKey() string {
	key := make([]byte, 32)
	rand.Read(key)
	return base64.StdEncoding.EncodeToString(key)
}

func (w *World) localClient(timeout time.Duration) *http.Client {
	c := &http.Client{Timeout: timeout, Transport: &http.Transport{DialContext: w.dialLocal, MaxIdleConnsPerHost: 16}}
	w.t.Cleanup(c.CloseIdleConnections)
	return c
}

// dialLocal connects to a node by name from inside its namespace, bypassing delays and faults.
func (w *World) dialLocal(ctx context.Context, network, addr string) (net.Conn, error) {
	name, port, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	for _, h := range append(w.nodes[:len(w.nodes):len(w.nodes)], w.added) {
		if h.name == name {
			return h.ns.dial(ctx, network, "127.0.0.1:"+port)
		}
	}
	return nil, fmt.Errorf("no node %s", name)
}

func (w *World) start() {
	w.t.Helper()

	for i, h := range w.origins {
		w.startStamper(i)
		w.startFileServer(h)
	}
	for _, h := range w.nodes {
		w.write(h, sites)
		w.memcached(h)
	}
	w.startOrigins()

	for _, h := range w.nodes {
		w.startEdge(h)
	}
	w.settled(60 * time.Second)
}

// within calls try until it succeeds, and fails the test after limit.
func (w *World) within(limit time.Duration, what string, try func() error) time.Duration {
	w.t.Helper()
	took, err := until(limit, try)
	if err != nil {
		w.t.Fatalf("%s: not within %s: %v", what, limit, err)
	}
	return took
}

// until calls try every 50 ms until it succeeds or limit has passed.
func until(limit time.Duration, try func() error) (time.Duration, error) {
	begin := time.Now()
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for {
		err := try()
		if took := time.Since(begin); err == nil || took > limit {
			return took, err
		}
		<-tick.C
	}
}

// settled waits until every running node sees every region serving with all its nodes.
func (w *World) settled(limit time.Duration) time.Duration {
	w.t.Helper()
	return w.within(limit, "every node sees all nodes serving", func() error {
		for _, h := range w.nodes {
			r, err := w.report(h)
			if err != nil {
				return err
			}
			if r.Catalogue == nil {
				return fmt.Errorf("%s has no catalogue", h.name)
			}
			for _, g := range r.Regions {
				complete := g.State == "serving" && g.Nodes == len(siteOf(string(g.Name)).addresses())
				if g.Name != "oceania" && !complete {
					return fmt.Errorf("%s sees %s %s, with %d nodes: %s", h.name, g.Name, g.State, g.Nodes, g.Why)
				}
			}
		}
		return nil
	})
}

// report returns a node's status.
func (w *World) report(h *host) (r status.Report, err error) {
	return r, w.ask(h, "/status.json", &r)
}

// ask GETs JSON from a node's admin listener.
func (w *World) ask(h *host, path string, v any) error {
	body, _, err := localRequest(w.local, h, adminURL+path, http.Header{}, nil)
	if err != nil {
		return err
	}
	return json.Unmarshal(body, v)
}

const adminURL = "http://127.0.0.1:9080"

// localRequest sends a request to a node, whatever the URL's hostname is. With a body, the method is POST.
func localRequest(c *http.Client, h *host, url string, header http.Header, body []byte) ([]byte, http.Header, error) {
	req, err := http.NewRequest(http.MethodGet, url, bytes.NewReader(body))
	if err != nil {
		return nil, nil, err
	}
	if body != nil {
		req.Method = http.MethodPost
	}
	req.Header, req.URL.Host = header, net.JoinHostPort(h.name, cmp.Or(req.URL.Port(), "80"))
	resp, err := c.Do(req)
	if err != nil {
		return nil, nil, err
	}
	defer resp.Body.Close()
	body, err = io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s: %.200s", req.URL, resp.Status, body)
	}
	return body, resp.Header, err
}

func (w *World) at(h *host, name string) string { return filepath.Join(w.dir, h.name, name) }

const edgeFile = `node: %[1]s
region: %[2]s
regions: ./regions
state: ./state
listen: {http: 0.0.0.0:80, dns: {listen: 0.0.0.0:53}}
admin: {listen: 127.0.0.1:9080, token_file: ./token}
advertise: http://%[3]s
addresses: [%[3]s]
origins: [%[4]s]
catalogue: auto
cache: {memory: %[6]s, memcached: [./memcached.sock], shield_detour: %[7]q}
geo: {database: ./city.mmdb}
gossip: {listen: %[3]s:7946, join: [%[5]s], key_file: ./gossip.keys}
access_log: true
`

// remembered names the state through which a scenario would change the regions, receipts and keys of later ones.
var remembered = []string{"state/revisions", "state/members.json", "state/operator-keys.json", gossipKeysFile}

const gossipKeysFile = "state/gossip-keys.json"

// write creates the folder of a stopped node, with region files for the sites in known.
func (w *World) write(h *host, known []site) {
	w.t.Helper()
	for _, name := range remembered {
		w.remove(h, name)
	}

	w.put(h, "regions/network.yaml", w.networkText())
	for _, s := range known {
		w.put(h, "regions/"+s.region+".yaml", s.file())
	}

	var join, from []string
	for _, s := range sites {
		join = append(join, s.nodes[0]+":7946")
	}
	if w.setup.oneSeed {
		join = join[:1]
	}

	list, port, memory := w.usedOrigins(), originPort, "32MiB"
	if w.setup.stamped {
		port = stamperPort
	}
	if slices.Contains(w.setup.noMemory, h.name) {
		memory = "0"
	}
	if len(list) > 1 && !w.setup.sameOrder && oneWay(h.endpoint, list[0].endpoint) > oneWay(h.endpoint, list[1].endpoint) {
		list = []*host{list[1], list[0]}
	}
	for _, o := range list {
		from = append(from, "http://"+o.addr.String()+port)
	}
	for _, rep := range w.setup.replicas {
		from = append(from, w.regional[rep.region].originURL())
	}

	settings := fmt.Sprintf(edgeFile, h.name, h.region, h.addr, strings.Join(from, ", "),
		strings.Join(join, ", "), memory, w.setup.detour)
	h.stopFront()
	if w.setup.fronts {
		settings = w.putBehindFront(h, known, settings)
	}

	w.put(h, "edge.yaml", settings)
	w.put(h, "gossip.keys", w.keys)
	w.put(h, "token", w.token+"\n")
	w.put(h, "operator.pub", w.signer.public)
	w.put(h, "city.mmdb", string(geoDatabase(w.t, homes)))
}

// put replaces a node's file atomically.
func (w *World) put(h *host, name, text string) {
	w.t.Helper()
	file := w.at(h, name)
	part := filepath.Join(filepath.Dir(file), "."+filepath.Base(file)+".new")
	err := os.MkdirAll(filepath.Dir(file), 0o755)
	if err == nil {
		err = os.WriteFile(part, []byte(text), 0o600)
	}
	if err == nil {
		err = os.Rename(part, file)
	}
	if err != nil {
		w.t.Fatal(err)
	}
}
