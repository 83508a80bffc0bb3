package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const regionHost = "europe.localhost"

// network is an origin and the edges of one region.
type network struct {
	dir       string
	origin    *httptest.Server
	gossip    []string
	processes []*exec.Cmd
}

type node struct {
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
	for _, p := range n.processes {
		p.Process.Kill()
		p.Wait()
	}
	n.origin.Close()
	os.RemoveAll(n.dir)
}

func freeAddresses() (list [2]string, err error) {
	for i := range list {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return list, err
		}
		defer l.Close()
		list[i] = l.Addr().String()
	}
	return list, nil
}

// start runs an edge and waits until it reports that it serves.
func (n *network) start(ctx context.Context, name string, flags ...string) (node, error) {
	at, err := freeAddresses()
	if err != nil {
		return node{}, err
	}
	log, err := os.Create(filepath.Join(n.dir, name))
	if err != nil {
		return node{}, err
	}
	defer log.Close()
	url := "http://" + at[0]
	p := exec.Command(*program, append([]string{"serve", "--node", name, "--region=europe", "--catalogue=none",
		"--regions", filepath.Join(n.dir, "regions"), "--origins", n.origin.URL, "--listen-http", at[0], "--advertise", url,
		"--gossip-listen", at[1], "--gossip-join=" + strings.Join(n.gossip, ",")}, flags...)...)
	p.Stderr, p.Env = log, []string{}
	if err := p.Start(); err != nil {
		return node{}, err
	}
	n.processes, n.gossip = append(n.processes, p), append(n.gossip, at[1])
	client := http.Client{Timeout: time.Second}
	for began := time.Now(); time.Since(began) < 30*time.Second && ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		if resp, err := client.Head(url + "/-/healthz"); err == nil && resp.StatusCode == http.StatusOK {
			return node{name, url, time.Since(began)}, nil
		}
	}
	return node{}, fmt.Errorf("the node %s is not ready; its log ends with: %s", name, n.logLine(name, ""))
}

// logLine returns the last line of a node's log that contains text.
func (n *network) logLine(name, text string) (last string) {
	log, _ := os.ReadFile(filepath.Join(n.dir, name))
	for line := range strings.Lines(string(log)) {
		if strings.Contains(line, text) {
			last = strings.TrimSpace(line)
		}
	}
	return last
}
