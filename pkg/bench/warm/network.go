package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"time"

	"mirrornet/pkg/internal/testkit/testproc"
)

const regionHost = "europe.localhost"

// network is an origin and the edges of one region.
type network struct {
	dir       string
	origin    *httptest.Server
	gossip    []string
	processes testproc.Group
}

type node struct {
	process   *testproc.Process
	name, url string
	ready     time.Duration // from the start of the process
}

// bodyOf returns 1 kB that depends on the path.
func bodyOf(path string) string {
	var b [500]byte
	rand.NewChaCha8(sha256.Sum256([]byte(path))).Read(b[:])
	return hex.EncodeToString(b[:])
}

func newNetwork() (*network, error) {
	dir, err := os.MkdirTemp("", "bench-warm")
	if err != nil {
		return nil, err
	}
	err = os.Mkdir(filepath.Join(dir, "regions"), 0o755)
	for name, text := range map[string]string{
		"network.yaml": "canonical: [http://rest.localhost]\nhome: europe\n",
		"europe.yaml":  "url: http://" + regionHost + "\nlocation: {lat: 52, lon: 0.2, country: GB}\n",
	} {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, "regions", name), []byte(text), 0o644))
	}
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return &network{dir: dir, origin: httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=3600")
		io.WriteString(w, bodyOf(r.URL.Path))
	}))}, nil
}

func (n *network) close() {
	n.processes.Kill()
	n.origin.Close()
	os.RemoveAll(n.dir)
}

// start runs an edge and waits until it reports that it serves.
func (n *network) start(ctx context.Context, name string, flags ...string) (node, error) {
	var listen, gossip string
	if err := testproc.FreeAddrs(&listen, &gossip); err != nil {
		return node{}, err
	}

	url := "http://" + listen
	args := append([]string{*program, "serve", "--node", name, "--region=europe", "--catalogue=none",
		"--regions", filepath.Join(n.dir, "regions"), "--origins", n.origin.URL, "--listen-http", listen, "--advertise", url,
		"--gossip-listen", gossip, "--gossip-join=" + strings.Join(n.gossip, ",")}, flags...)
	n.gossip = append(n.gossip, gossip)

	command := testproc.Command{Args: args, Env: []string{}, Log: filepath.Join(n.dir, name)}
	p, err := n.processes.Start(ctx, command, testproc.Answers(url+"/-/healthz"))
	if err != nil {
		return node{}, err
	}
	return node{p, name, url, time.Since(p.Started)}, nil
}

// logLine returns the last line of a node's log that contains text.
func (n node) logLine(text string) (last string) {
	for line := range strings.Lines(n.process.Log()) {
		if strings.Contains(line, text) {
			last = strings.TrimSpace(line)
		}
	}
	return last
}
