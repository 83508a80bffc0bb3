package keys

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/health"
	"mirrornet/pkg/lane"
	"mirrornet/pkg/mirrortest"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/region"
	"mirrornet/pkg/store"
)

const (
	datasetField = "Mirror-Dataset"
	originField  = "X-Test-Origin" // names the dataset whose origin sent a response
)

// assemblyPrefix occurs in the results of all batch endpoints, whose elements keep no header.
var assemblyPrefix = []byte("GRCh")

// A markedDataset is the testbed's data, with a mark in every response.
type markedDataset struct {
	name     region.DatasetName
	hostname string // empty for the default dataset
	mark     []byte // replaces assemblyPrefix, and has its length
	counts   datasetCounts
}

func (d *markedDataset) origin() *url.URL {
	return &url.URL{Scheme: "http", Host: string(d.name) + ".origin.test"}
}

// field returns the value of datasetField in the dataset's responses.
func (d *markedDataset) field() string {
	if d.name == region.DefaultDataset {
		return ""
	}
	return string(d.name)
}

// datasetNetwork is two siblings that serve three datasets. The origins have the same catalogue, release, fingerprints
// and ETags, so none of these can hide a shared key.
type datasetNetwork struct {
	*testbed
	t        *testing.T
	datasets []*markedDataset
	nodes    []*datasetNode
	hops     http.Transport
}

// A datasetNode is an edge behind its fast path, and a client's connection to it.
type datasetNode struct {
	edge   *edge.Edge
	server *httptest.Server
	conn   net.Conn // nil until the next request
	reader *bufio.Reader
}

func newDatasetNetwork(t *testing.T, w *testbed) *datasetNetwork {
	n := &datasetNetwork{testbed: w, t: t, datasets: []*markedDataset{
		{name: region.DefaultDataset, mark: []byte("GRC#")},
		{name: "e11", hostname: "e11.rest.test", mark: []byte("GRC@")},
		{name: "e115", hostname: "archive.test", mark: []byte("GRC~")}, // its name begins with the other's
	}}
	t.Cleanup(n.hops.CloseIdleConnections)

	var members []edge.Member
	for i := range 2 {
		server := httptest.NewUnstartedServer(nil)
		n.nodes = append(n.nodes, &datasetNode{server: server})
		members = append(members, edge.Member{Node: fmt.Sprint("europe-", i), Region: "europe", State: "alive",
			Advertise: "http://" + server.Listener.Addr().String()})
	}

	for i, node := range n.nodes {
		network := &fixedNodes{singleNode{n.regionMap()}, slices.Clone(members), n.healthView(members)}
		network.members[i].Self = true
		n.start(node, members[i].Node, network)
	}

	for _, node := range n.nodes {
		n.awaitCatalogues(node)
	}
	return n
}

func (n *datasetNetwork) regionMap() *region.Map {
	plain := europe(n.t)
	home, _ := plain.Region("europe")

	network := plain.Network()
	for _, d := range n.datasets[1:] {
		network.Datasets = append(network.Datasets, region.Dataset{Name: d.name, Hostnames: []string{d.hostname},
			Origins: []region.Origin{{URL: d.origin()}}})
	}

	m, err := region.NewMap(network, home)
	must(n.t, err)
	return m
}

// healthView says that all members serve all datasets.
func (n *datasetNetwork) healthView(members []edge.Member) *health.View {
	served := map[region.DatasetName]health.OriginReport{}
	for _, d := range n.datasets[1:] {
		served[d.name] = health.OriginReport{}
	}

	lastOK := time.Now().Add(24 * time.Hour) // no probe renews it
	view := &health.View{Status: map[string]health.TargetStatus{}}
	for _, m := range members {
		view.Status["node "+m.Node] = health.TargetStatus{State: health.Serving, LastOK: lastOK, Datasets: served}
	}
	return view
}

func (n *datasetNetwork) start(node *datasetNode, name string, network *fixedNodes) {
	memory := store.NewMemory(store.MemoryConfig{Bytes: 512 << 20})

	var err error
	node.edge, err = edge.New(edge.Config{Node: name, Region: "europe", Origins: []*url.URL{n.datasets[0].origin()},
		Maps: network, Members: network, Health: network, Locator: network,
		Store: memory, Aliases: lane.NewTable(64 << 20), Transport: n,
		Metrics: observe.NewMetrics(name, "europe"), Logger: slog.New(slog.DiscardHandler)})
	must(n.t, err)

	node.server.Config.Handler = node.edge
	node.server.Listener, err = lane.Wrap(node.server.Listener, node.server.Config, node.edge.Lane())
	must(n.t, err)
	go node.server.Config.Serve(node.server.Listener)

	var running sync.WaitGroup
	running.Go(func() { node.edge.Run(n.t.Context()) })
	running.Go(func() { memory.Run(n.t.Context()) })

	n.t.Cleanup(func() {
		node.hangUp()
		node.server.Config.Close()
		running.Wait()
	})
}

func (n *datasetNetwork) awaitCatalogues(node *datasetNode) {
	mirrortest.Within(n.t, time.Minute, "the edge has all catalogues", func() error {
		for _, d := range n.datasets {
			rec := node.send(n.t, rawRequest{method: http.MethodGet, path: d.name.Prefix() + apispec.WellKnown})
			if rec.status != http.StatusOK {
				return fmt.Errorf("%s: %d %.200s", d.name, rec.status, &rec.body)
			}
		}
		return nil
	})
}

// RoundTrip sends a hop to the sibling, and any other request to a dataset's origin.
func (n *datasetNetwork) RoundTrip(out *http.Request) (*http.Response, error) {
	i := slices.IndexFunc(n.datasets, func(d *markedDataset) bool { return d.origin().Host == out.URL.Host })
	if i < 0 {
		return n.hops.RoundTrip(out)
	}

	out = out.Clone(out.Context())
	out.Header.Del("Accept-Encoding")

	resp, err := n.testbed.RoundTrip(out)
	if err != nil || out.URL.Path == apispec.WellKnown {
		return resp, err
	}

	d, next := n.datasets[i], n.datasets[(i+1)%len(n.datasets)]
	resp.Header.Set(originField, string(d.name))
	resp.Header.Set(datasetField, string(next.name)) // the edge must not believe an origin

	body, err := io.ReadAll(resp.Body)
	resp.Body = io.NopCloser(bytes.NewReader(bytes.ReplaceAll(body, assemblyPrefix, d.mark)))
	return resp, err
}

// suitsLane reports whether a may take the fast path, and reaches a handler unchanged over a connection.
func (a rawRequest) suitsLane() bool {
	reads := a.method == http.MethodGet || a.method == http.MethodHead
	padded := slices.ContainsFunc(a.fields, func(f field) bool { return f.value != strings.TrimSpace(f.value) })

	return reads && a.body == "" && a.proto == "" && !padded
}

// send returns the node's response. A request that suits the fast path goes over the connection.
func (node *datasetNode) send(t *testing.T, a rawRequest) *recorder {
	r, _ := a.request()
	if !a.suitsLane() {
		return serve(node.edge, r)
	}

	if node.conn == nil {
		conn, err := net.Dial("tcp", node.server.Listener.Addr().String())
		must(t, err)
		node.conn, node.reader = conn, bufio.NewReader(conn)
	}

	head := fmt.Appendf(nil, "%s %s HTTP/1.1\r\nHost: %s\r\n", a.method, a.target(), r.Host)
	for _, f := range a.fields {
		head = fmt.Appendf(head, "%s: %s\r\n", f.name, f.value)
	}
	_, err := node.conn.Write(append(head, "\r\n"...))
	must(t, err)

	resp, err := http.ReadResponse(node.reader, r)
	must(t, err)

	rec := &recorder{header: resp.Header, status: resp.StatusCode}
	_, err = rec.body.ReadFrom(resp.Body)
	must(t, err)

	if resp.Close {
		node.hangUp()
	}
	return rec
}

func (node *datasetNode) hangUp() {
	if node.conn != nil {
		node.conn.Close()
		node.conn = nil
	}
}
