package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/bench/selfsigned"
	"mirrornet/pkg/internal/testproc"
)

// runTime is the timeout for one run of the suite.
const runTime = 5 * time.Minute

// testbed is the suite's origin, an edge in front of it, and optionally memcached.
type testbed struct {
	dir       string
	edge      string           // host:port
	bridge    *httptest.Server // nil without HTTP/2
	processes testproc.Group
}

const edgeFile = `node: conformance
region: here
regions: ./regions
state: ""
listen: {http: %[1]q%[5]s}
admin: {listen: ""}
advertise: "http://%[1]s"
origins: ["http://%[2]s"]
catalogue: none
cache: {memory: %[3]q, memcached: [%[4]s], disk: %[6]q}
`

// startTestbed starts the processes. The edge listens on loopback. The suite's origin listens on all addresses.
func startTestbed(ctx context.Context, s *suite, edge, store string) (b *testbed, err error) {
	b = &testbed{}
	defer func() {
		if err != nil {
			b.stop()
		}
	}()
	if b.dir, err = os.MkdirTemp("", "conformance-"); err != nil {
		return b, err
	}

	var origin, secure string
	if err := testproc.FreeAddrs(&b.edge, &origin, &secure); err != nil {
		return b, err
	}

	_, port, _ := net.SplitHostPort(origin)
	server := testproc.Command{Args: []string{"node", s.program(filepath.Join("server", "server.mjs"))}, Dir: b.dir,
		Env: append(os.Environ(), "npm_config_protocol=http", "npm_config_port="+port,
			"npm_config_pidfile="+filepath.Join(b.dir, "server.pid"))}
	if _, err := b.processes.Start(ctx, server, testproc.Listens("tcp", origin)); err != nil {
		return b, err
	}

	ready, https := b.edge, ""
	store, http2 := strings.CutSuffix(store, http2Suffix)
	if http2 {
		ready = secure
		if https, err = b.useHTTP2(ready); err != nil {
			return b, err
		}
	}

	var memcached, disk string
	memory := "64MiB"

	switch store {
	case "memory":
	case "disk":
		disk = "./cache"
	case "disk-only":
		memory, disk = "0", "./cache"
	case "memcached", "memcached-only":
		socket := filepath.Join(b.dir, "memcached.sock")
		args := []string{"memcached", "-s", socket, "-m", "64", "-t", "1"}
		if os.Geteuid() == 0 {
			args = append(args, "-u", "root")
		}
		if _, err := b.processes.Start(ctx, testproc.Command{Args: args}, testproc.Listens("unix", socket)); err != nil {
			return b, err
		}
		memcached = strconv.Quote(socket)
		if store == "memcached-only" {
			memory = "0"
		}
	default:
		return b, fmt.Errorf("unknown store %q; use memory, memcached, memcached-only, disk or disk-only", store)
	}

	config := fmt.Sprintf(edgeFile, b.edge, origin, memory, memcached, https, disk)
	for name, text := range map[string]string{
		"edge.yaml":            config,
		"regions/here.yaml":    "title: Here\nurl: http://" + b.edge + "\nlocation: {lat: 52.08, lon: 0.19, country: GB}\n",
		"regions/network.yaml": "canonical: [\"http://rest.localhost:1\"]\nhome: here\n",
	} {
		file := filepath.Join(b.dir, filepath.FromSlash(name))
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o644)); err != nil {
			return b, err
		}
	}

	command := testproc.Command{Args: []string{edge, "serve", "--config", filepath.Join(b.dir, "edge.yaml")}}
	_, err = b.processes.Start(ctx, command, testproc.Listens("tcp", ready))
	return b, err
}

// useHTTP2 starts a bridge to addr, and returns the edge's setting for an HTTPS listener there.
func (b *testbed) useHTTP2(addr string) (setting string, err error) {
	cert := filepath.Join(b.dir, "cert.pem")
	if err := selfsigned.Write(cert); err != nil {
		return "", err
	}
	b.bridge, err = startBridge(addr, cert)
	return fmt.Sprintf(", https: {listen: %q, cert_file: %q, key_file: %[2]q}", addr, cert), err
}

// stop stops the processes in reverse order.
func (b *testbed) stop() {
	b.processes.Stop()
	if b.bridge != nil {
		b.bridge.Close()
	}
	os.RemoveAll(b.dir)
}

// tests runs the suite's client against the edge.
func (b *testbed) tests(ctx context.Context, s *suite) (results, error) {
	ctx, cancel := context.WithTimeout(ctx, runTime)
	defer cancel()

	base := "http://" + b.edge
	if b.bridge != nil {
		base = b.bridge.URL
	}

	var stdout bytes.Buffer
	_, _, err := testproc.Run(ctx, testproc.Command{Args: []string{"node", "--no-warnings", s.program("cli.mjs")},
		Env: append(os.Environ(), "npm_config_base="+base, "npm_config_id=", "npm_package_config_id="),
		Dir: s.dir, Stdout: &stdout})
	if err != nil {
		return nil, err
	}

	var r results
	out := stdout.Bytes()
	if i := bytes.Index(out, []byte("\n{")); i >= 0 { // skip log output before the JSON
		out = out[i:]
	}
	if err := json.Unmarshal(out, &r); err != nil {
		return nil, fmt.Errorf("test client wrote %.200q: %w", out, err)
	}
	return r, nil
}
