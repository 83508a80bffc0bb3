//go:build linux

package world

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	samplegenome "mirrornet/pkg/genome/sample"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/editedsample"
)

// A replica is an origin that follows the published folder.
type replica struct {
	region string
	flags  []string // of origin serve
}

// A dataset is a further dataset whose genes are marked with its name.
type dataset struct {
	name   string
	region string // of its origin
}

func (d dataset) prefix() string { return "/datasets/" + d.name }

// hasOwnData reports whether the origins serve anything but the built-in sample.
func (s setup) hasOwnData() bool { return len(s.replicas)+len(s.datasets) > 0 }

func (h *host) originURL() string { return "http://" + h.addr.String() + originPort }

// allOrigins includes the hosts on which no origin runs.
func (w *World) allOrigins() []*host {
	all := append([]*host(nil), w.origins...)
	for _, o := range regionalOrigins {
		all = append(all, w.regional[o.beside])
	}
	return all
}

func (w *World) startOrigin(i int) { w.serveAPI(w.origins[i], "--sample") }

// serveAPI starts an origin on a host.
func (w *World) serveAPI(h *host, flags ...string) {
	w.t.Helper()

	args := append([]string{"serve", "--listen", h.addr.String() + originPort}, flags...)
	w.run(h, "origin", filepath.Join(w.bin, "origin"), args...)
}

// startOrigins starts the origins of the setup, and waits until they listen.
func (w *World) startOrigins() {
	w.t.Helper()

	started := append([]*host(nil), w.origins...)
	if len(w.setup.replicas) > 0 {
		w.startPublisher()
	} else {
		w.startOrigin(0)
		w.startOrigin(1)
	}

	for _, rep := range w.setup.replicas {
		h := w.regional[rep.region]
		w.pullFirst(h, rep.flags)
		w.follow(h, rep.flags...)
		started = append(started, h)
	}

	for _, d := range w.setup.datasets {
		h := w.regional[d.region]
		w.serveAPI(h, "--db", editedsample.File(w.t, editedsample.MarkGenes(d.name)))
		started = append(started, h)
	}

	for _, h := range started {
		w.awaitListening(h)
	}
}

func (w *World) awaitListening(h *host) {
	w.t.Helper()

	w.within(time.Minute, h.name+" answers", func() error {
		ctx, cancel := context.WithTimeout(w.t.Context(), time.Second)
		defer cancel()

		c, err := h.ns.dial(ctx, "tcp", h.addr.String()+originPort)
		if err == nil {
			c.Close()
		}
		return err
	})
}

// replaceData restarts all origins for a new setup. The nodes must be stopped. They forget what they have stored,
// because they would take the new data for a rollback.
func (w *World) replaceData() {
	w.t.Helper()

	for _, h := range w.allOrigins() {
		if p := h.process(); p != nil {
			p.kill(syscall.SIGKILL)
		}
		w.remove(h, dataFolder)
	}

	for _, h := range w.nodes {
		h.memcached.kill(syscall.SIGKILL)
		w.memcached(h)
		w.remove(h, "state")
	}
	w.startOrigins()
}

func (w *World) remove(h *host, name string) {
	w.t.Helper()

	if err := os.RemoveAll(w.at(h, name)); err != nil {
		w.t.Fatal(err)
	}
}

const (
	dataFolder = "data"
	filesPort  = ":8002"
)

// startFileServer serves a host's data folder as plain files.
func (w *World) startFileServer(h *host) {
	w.serveHTTP(h, filesPort, http.FileServer(http.Dir(w.at(h, dataFolder))))
}

// serveHTTP runs a handler on a host until the test ends.
func (w *World) serveHTTP(h *host, port string, handler http.Handler) {
	var socket net.Listener
	err := h.ns.do(func() (err error) {
		socket, err = net.Listen("tcp", h.addr.String()+port)
		return err
	})
	if err != nil {
		w.t.Fatal(err)
	}

	server := &http.Server{Handler: handler}
	go server.Serve(socket)
	w.t.Cleanup(func() { server.Close() })
}

// publisher returns the origin that has the published folder.
func (w *World) publisher() *host {
	if w.setup.leaderFlags != nil {
		return w.origins[1]
	}
	return w.origins[0]
}

// startPublisher publishes the sample's release, and starts both origins that are no regional replicas.
func (w *World) startPublisher() {
	w.t.Helper()

	w.publish(releaseFile(w, samplegenome.Release))
	w.serveAPI(w.publisher(), "--db", w.at(w.publisher(), dataFolder))

	if w.publisher() == w.origins[0] {
		w.startOrigin(1)
		return
	}
	w.pullFirst(w.origins[0], nil)
	w.follow(w.origins[0], w.setup.leaderFlags...)
}

// releaseFile writes a genome whose genes are marked with its release.
func releaseFile(w *World, release int) string {
	return editedsample.File(w.t, editedsample.SetRelease(release), editedsample.MarkGenes(strconv.Itoa(release)))
}

// publish replaces the publisher's data with a genome file, and signs it.
func (w *World) publish(file string) {
	w.t.Helper()

	h := w.publisher()
	if err := os.MkdirAll(w.at(h, ""), 0o755); err != nil {
		w.t.Fatal(err)
	}
	w.originCommand("data", "convert", file, "--db", w.at(h, dataFolder), "--replace")

	out := w.originCommand("publish", "--db", w.at(h, dataFolder), "--key-file", w.at(h, "publish.key"))
	w.publicKey = out[strings.LastIndexByte(out, '\n')+1:]
}

// pullFirst fills a replica's folder from the publisher's disk, which saves the time of a limited download.
func (w *World) pullFirst(h *host, flags []string) {
	w.t.Helper()

	if err := os.MkdirAll(w.at(h, ""), 0o755); err != nil {
		w.t.Fatal(err)
	}

	args := []string{"pull", w.at(w.publisher(), dataFolder), "--db", w.at(h, dataFolder), "--public-key", w.publicKey}
	w.originCommand(append(append(args, flags...), "--bandwidth", "0")...)
}

// follow starts a replica.
func (w *World) follow(h *host, flags ...string) {
	w.t.Helper()

	source := "http://" + w.publisher().addr.String() + filesPort
	w.serveAPI(h, append([]string{"--db", w.at(h, dataFolder), "--follow", source,
		"--public-key", w.publicKey, "--follow-interval", "500ms"}, flags...)...)
}

// originCommand runs a command that needs no network, and returns its standard output.
func (w *World) originCommand(args ...string) string {
	w.t.Helper()

	var messages strings.Builder
	cmd := exec.Command(filepath.Join(w.bin, "origin"), args...)
	cmd.Stderr = &messages

	out, err := cmd.Output()
	if err != nil {
		w.t.Fatalf("origin %s: %v: %s%s", strings.Join(args, " "), err, out, &messages)
	}
	return strings.TrimSpace(string(out))
}

// besideOrigin returns a client on an origin's host.
func (w *World) besideOrigin(h *host) *http.Client {
	client := connect(h, h.addr.String()+originPort)
	w.t.Cleanup(client.CloseIdleConnections)
	return client
}

// originStatus holds the fields of an origin's /-/status.json that the scenarios read.
type originStatus struct {
	Requests int
	Pull     apispec.Pull
}

func statusOf(client *http.Client, origin *host) (s originStatus, err error) {
	got := send(client, origin, call{target: "/-/status.json"})
	if !got.succeeded() {
		return s, fmt.Errorf("no status: %v", got)
	}
	return s, json.Unmarshal(got.text, &s)
}

// networkText returns network.yaml.
func (w *World) networkText() string {
	if len(w.setup.datasets) == 0 {
		return networkFile
	}

	text := networkFile + "datasets:\n"
	for _, d := range w.setup.datasets {
		text += fmt.Sprintf("  %s: {hostnames: [%[1]s.%s], origins: [%q]}\n", d.name, canonical,
			w.regional[d.region].originURL())
	}
	return text
}
