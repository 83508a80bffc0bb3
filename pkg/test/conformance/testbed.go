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

	"mirrornet/pkg/test/kit/selfsigned"
	"mirrornet/pkg/test/kit/testproc"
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
func startTestbed(ctx context.Context, s *suite, edge, store string) (bed *testbed, err error) {
	bed = &testbed{}
	defer func() {
		if err != nil {
			bed.stop()
		}
	}()
	if bed.dir, err = os.MkdirTemp("", "conformance-"); err != nil {
		return bed, err
	}

	var origin, secure string
	if err := testproc.FreeAddrs(&bed.edge, &origin, &secure); err != nil {
		return bed, err
	}

	_, port, _ := net.SplitHostPort(origin)
	server := testproc.Command{Args: []string{"node", s.program(filepath.Join("server", "server.mjs"))}, Dir: bed.dir,
		Env: append(os.Environ(), "npm_config_protocol=http", "npm_config_port="+port,
			"npm_config_pidfile="+filepath.Join(bed.dir, "server.pid"))}
	if _, err := bed.processes.Start(ctx, server, testproc.Listens("tcp", origin)); err != nil {
		return bed, err
	}

	ready, https := bed.edge, ""
	store, http2 := strings.CutSuffix(store, http2Suffix)
	if http2 {
		ready = secure
		if https, err = bed.useHTTP2(ready); err != nil {
			return bed, err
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
		socket := filepath.Join(bed.dir, "memcached.sock")
		args := []string{"memcached", "-s", socket, "-m", "64", "-t", "1"}
		if os.Geteuid() == 0 {
			args = append(args, "-u", "root")
		}
		listens := testproc.Listens("unix", socket)
		if _, err := bed.processes.Start(ctx, testproc.Command{Args: args}, listens); err != nil {
			return bed, err
		}
		memcached = strconv.Quote(socket)
		if store == "memcached-only" {
			memory = "0"
		}
	default:
		return bed, fmt.Errorf("unknown store %q; use memory, memcached, memcached-only, disk or disk-only", store)
	}

	config := fmt.Sprintf(edgeFile, bed.edge, origin, memory, memcached, https, disk)
	for name, text := range map[string]string{
		"edge.yaml": config,
		"regions/here.yaml": "title: Here\nurl: http://" + bed.edge +
			"\nlocation: {lat: 52.08, lon: 0.19, country: GB}\n",
		"regions/network.yaml": "canonical: [\"http://rest.localhost:1\"]\nhome: here\n",
	} {
		file := filepath.Join(bed.dir, filepath.FromSlash(name))
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o644)); err != nil {
			return bed, err
		}
	}

	command := testproc.Command{Args: []string{edge, "serve", "--config", filepath.Join(bed.dir, "edge.yaml")}}
	_, err = bed.processes.Start(ctx, command, testproc.Listens("tcp", ready))
	return bed, err
}

// useHTTP2 starts a bridge to addr, and returns the edge's setting for an HTTPS listener there.
func (bed *testbed) useHTTP2(addr string) (setting string, err error) {
	cert := filepath.Join(bed.dir, "cert.pem")
	if err := selfsigned.Write(cert); err != nil {
		return "", err
	}
	bed.bridge, err = startBridge(addr, cert)
	return fmt.Sprintf(", https: {listen: %q, cert_file: %q, key_file: %[2]q}", addr, cert), err
}

// stop stops the processes in reverse order.
func (bed *testbed) stop() {
	bed.processes.Stop()
	if bed.bridge != nil {
		bed.bridge.Close()
	}
	os.RemoveAll(bed.dir)
}

// tests runs the suite's client against the edge.
func (bed *testbed) tests(ctx context.Context, s *suite) (results, error) {
	ctx, cancel := context.WithTimeout(ctx, runTime)
	defer cancel()

	base := "http://" + bed.edge
	if bed.bridge != nil {
		base = bed.bridge.URL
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
