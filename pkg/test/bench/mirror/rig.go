package main

import (
	"context"
	"net"
	"os"
	"path/filepath"

	"mirrornet/pkg/test/bench/internal/generated"
	"mirrornet/pkg/test/bench/internal/harness"
	"mirrornet/pkg/test/kit/testproc"
)

// rig runs the processes in a temporary folder. Each keeps its address across restarts.
type rig struct {
	ctx       context.Context
	bin, dir  string
	addr      struct{ source, mirror, edge, admin, memcached string }
	processes map[string]*testproc.Process
}

func newRig(ctx context.Context, bin string) (*rig, error) {
	if err := harness.Need("memcached", "memcached"); err != nil {
		return nil, err
	}

	bin, err := filepath.Abs(bin)
	if err != nil {
		return nil, err
	}

	r := &rig{ctx: ctx, bin: bin, processes: map[string]*testproc.Process{}}
	err = testproc.FreeAddrs(&r.addr.source, &r.addr.mirror, &r.addr.edge, &r.addr.admin, &r.addr.memcached)
	if err != nil {
		return nil, err
	}

	r.dir, err = os.MkdirTemp("", "bench-mirror")

	return r, err
}

func (r *rig) close() {
	for name := range r.processes {
		r.kill(name)
	}

	os.RemoveAll(r.dir)
}

func (r *rig) mirrorURL() string { return "http://" + r.addr.mirror }
func (r *rig) edgeURL() string   { return "http://" + r.addr.edge }

// startSource serves a generated genome, and returns its URL.
func (r *rig) startSource(transcripts int) (string, error) {
	gff, fasta := filepath.Join(r.dir, "genes.gff3"), filepath.Join(r.dir, "genome.fa")
	if err := generated.Write(r.ctx, gff, fasta, transcripts); err != nil {
		return "", err
	}

	origin := filepath.Join(r.bin, "origin")
	_, _, err := testproc.Run(r.ctx, testproc.Command{Dir: r.dir, Env: []string{}, Args: []string{origin, "load",
		"--annotation", gff, "--fasta", fasta, "--species", "homo_sapiens", "--assembly", "bench1", "--db", "genome.sqlite"}})
	if err != nil {
		return "", err
	}

	url := "http://" + r.addr.source
	err = r.start("source", testproc.Answers(url+"/-/healthz"), origin, "serve", "--db", "genome.sqlite",
		"--listen", r.addr.source)

	return url, err
}

func (r *rig) startMirror(upstream, cache string) error {
	return r.start("mirror", testproc.Answers(r.mirrorURL()+"/-/healthz"), filepath.Join(r.bin, "origin"), "serve",
		"--upstream", upstream, "--cache-dir", cache, "--listen", r.addr.mirror)
}

// startEdge starts an edge and its memcached.
func (r *rig) startEdge() error {
	memcached := r.addr.memcached
	host, port, _ := net.SplitHostPort(memcached)

	err := r.start("memcached", testproc.Listens("tcp", memcached),
		"memcached", "-l", host, "-p", port, "-U", "0", "-u", "nobody")
	if err != nil {
		return err
	}

	return r.start("edge", testproc.Answers(r.edgeURL()+"/.well-known/catalogue.json"),
		filepath.Join(r.bin, "edge"), "serve", "--node", "bench", "--origins", r.mirrorURL(),
		"--listen-http", r.addr.edge, "--admin-listen", r.addr.admin, "--state", "edge-state",
		"--cache-memcached", memcached, "--cache-disk", "edge-cache")
}

// start runs a program and waits until it is ready.
func (r *rig) start(name string, ready func() bool, args ...string) error {
	log := filepath.Join(r.dir, name+".log")
	p, err := testproc.Start(r.ctx, testproc.Command{Args: args, Dir: r.dir, Env: []string{}, Log: log})
	if err != nil {
		return err
	}

	r.processes[name] = p
	return p.Await(r.ctx, ready)
}

// kill sends SIGKILL.
func (r *rig) kill(names ...string) {
	for _, name := range names {
		r.processes[name].Kill()
	}
}
