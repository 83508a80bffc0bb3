package main

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"mirrornet/pkg/test/kit/testproc"
)

// These addresses are free, because the namespace is new.
const (
	originAddress = "127.0.0.1:8000"
	httpPort      = ":8080"
	httpsPort     = ":8443"
	dnsPort       = ":5353"
	gossipPort    = ":7946"
)

// domain holds the hostnames of a network that answers DNS.
const domain = "example.test"

// client leaves no connection open, whose packets would count.
var client = &http.Client{Timeout: 10 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}

// network is an origin and its edges.
type network struct {
	dir       string
	nodes     []node
	processes testproc.Group
}

// node is the only edge of a region.
type node struct {
	region, host string
	lat, lon     int
	process      *testproc.Process
}

// url is where other nodes reach the node.
func (n node) url() string { return "http://" + n.host + httpPort }

// publicURL is the URL of the node's region.
func (n node) publicURL() string {
	if *withDNS {
		return "https://" + n.region + "." + domain + httpsPort
	}
	return n.url() // a name under .localhost would get no probes
}

func (n *network) writeFiles() error {
	key := make([]byte, 32)
	rand.Read(key)

	certificate, certificateKey, err := newCertificate()
	if err != nil {
		return err
	}

	canonical := "http://rest.localhost"
	if *withDNS {
		canonical = "https://rest." + domain + httpsPort
	}

	files := map[string]string{
		"gossip.key":           base64.StdEncoding.EncodeToString(key),
		"cert.pem":             certificate,
		"key.pem":              certificateKey,
		"regions/network.yaml": fmt.Sprintf("canonical: [%q]\nhome: %s", canonical, n.nodes[0].region),
	}
	for _, node := range n.nodes {
		files["regions/"+node.region+".yaml"] = fmt.Sprintf("url: %s\nlocation: {lat: %d, lon: %d, country: GB}",
			node.publicURL(), node.lat, node.lon)
	}

	err = os.Mkdir(filepath.Join(n.dir, "regions"), 0o755)
	for name, text := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(n.dir, name), []byte(text+"\n"), 0o600))
	}
	return err
}

// start runs the programs, and waits until each edge routes to all regions.
func (n *network) start(ctx context.Context, t trial) error {
	for i := range t.nodes {
		n.nodes = append(n.nodes, node{region: fmt.Sprint("region", i), host: fmt.Sprint("127.0.1.", i+1),
			lat: i/10*13 - 45, lon: i%10*36 - 170})
	}
	if err := n.writeFiles(); err != nil {
		return err
	}

	serve := func(program, log, url string, flags ...string) (*testproc.Process, error) {
		args := append([]string{program, "serve"}, flags...)
		command := testproc.Command{Args: args, Env: []string{"TMPDIR=" + n.dir}, Log: filepath.Join(n.dir, log)}
		return n.processes.Start(ctx, command, testproc.Answers(url+"/-/healthz"))
	}
	origin, edge := filepath.Join(*programs, "origin"), filepath.Join(t.programs, "edge") // only edges are measured
	_, err := serve(origin, "origin", "http://"+originAddress, "--sample", "--listen", originAddress)
	if err != nil {
		return err
	}

	join := ""
	for i, node := range n.nodes {
		n.nodes[i].process, err = serve(edge, node.region, node.url(), n.flagsOf(node, join)...)
		if err != nil {
			return err
		}
		join = n.nodes[0].host + gossipPort
	}

	return n.awaitAllRoutes(ctx)
}

// flagsOf returns the settings of an edge. join is the gossip address of a running one, or empty.
func (n *network) flagsOf(node node, join string) []string {
	flags := []string{"--node", node.region + "-1",
		"--region", node.region, "--regions", filepath.Join(n.dir, "regions"), "--origins", "http://" + originAddress,
		"--listen-http", node.host + httpPort, "--advertise", node.url(), "--gossip-listen", node.host + gossipPort,
		"--gossip-join=" + join, "--gossip-key-file", filepath.Join(n.dir, "gossip.key")}
	if !*withDNS {
		return flags
	}

	certificate := filepath.Join(n.dir, "cert.pem")
	return append(flags, "--addresses", node.host, "--listen-dns-listen", node.host+dnsPort,
		"--listen-https-listen", node.host+httpsPort, "--listen-https-cert-file", certificate,
		"--listen-https-key-file", filepath.Join(n.dir, "key.pem"), "--advertise-ca-file", certificate)
}

func (n *network) awaitAllRoutes(ctx context.Context) error {
	for _, to := range n.nodes {
		if err := n.awaitRoutes(ctx, to, true); err != nil {
			return err
		}
	}
	return nil
}

// awaitRoutes waits until all nodes choose a region for the clients at its place, or until none does.
func (n *network) awaitRoutes(ctx context.Context, to node, chosen bool) error {
	for _, from := range n.nodes {
		err := from.process.Await(ctx, func() bool {
			region := from.route(to.lat, to.lon)
			return region != "" && (region == to.region) == chosen
		})
		if err != nil {
			return fmt.Errorf("%s sends the clients of %s to %q: %w", from.region, to.region,
				from.route(to.lat, to.lon), err)
		}
	}
	return nil
}

// route returns the nearest serving region for a place, or "" after an error.
func (n node) route(lat, lon int) string {
	resp, err := client.Get(fmt.Sprintf("%s/-/route?lat=%d&lon=%d", n.url(), lat, lon))
	if err != nil {
		return ""
	}
	defer resp.Body.Close()

	var decision struct{ Nearest string }
	if json.NewDecoder(resp.Body).Decode(&decision) != nil {
		return ""
	}
	return decision.Nearest
}
