//go:build linux

package main

import (
	"bufio"
	"context"
	"embed"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"text/template"

	"mirrornet/pkg/test/bench/internal/harness"
	"mirrornet/pkg/test/kit/testproc"
)

//go:embed conf
var conf embed.FS

// rig holds the state of a run: its temporary directory, the origin and the running processes.
type rig struct {
	o         options
	out       io.Writer
	self      string // path of this program
	dir       string
	origin    string            // address
	real      *realOrigin       // nil without rows of real traffic
	installed []string          // server names, starting with the edge
	versions  map[string]string // by server name
	running   testproc.Group
	zipf      map[string]string // files of targets, by row
}

func newRig(ctx context.Context, o options, out io.Writer) (*rig, error) {
	r := &rig{o: o, out: out, versions: map[string]string{}, zipf: map[string]string{}}
	var err error
	if r.self, err = os.Executable(); err != nil {
		return nil, err
	}
	if r.o.edge, err = filepath.Abs(o.edge); err != nil {
		return nil, err
	}
	if r.o.origin, err = filepath.Abs(o.origin); err != nil {
		return nil, err
	}
	if err := harness.Need("taskset", "util-linux"); err != nil {
		return nil, err
	}

	helpers := []string{"memcached"}
	peers := slices.DeleteFunc(slices.Clone(o.peers), func(name string) bool { return labels[name] == "" })
	if o.selectsMadeUp() {
		helpers, peers = append(helpers, "hitch", "h2load"), o.peers
		if err := harness.Need("wrk", "wrk"); err != nil {
			return nil, err
		}
	}

	for _, core := range []int{o.serverCore, o.loadCore} {
		if _, err := coreTime(core); err != nil {
			return nil, fmt.Errorf("%w; see -server-core and -load-core", err)
		}
	}

	all := programs()
	var missing []string
	for _, name := range slices.Concat(o.edges(), helpers, peers) {
		p := all[name]
		binary := p.binary
		if isEdge(name) {
			binary = r.binary(name)
		}
		output, err := exec.CommandContext(ctx, binary, p.version...).CombinedOutput()
		if errors.Is(err, exec.ErrNotFound) || errors.Is(err, os.ErrNotExist) {
			if name == edgeName {
				return nil, fmt.Errorf("%s does not exist; run make build", o.edge)
			}
			missing = append(missing, p.debian)
			continue
		}
		r.versions[name] = versionIn(string(output))
		if p.start != nil {
			r.installed = append(r.installed, name)
		}
	}
	if len(missing) > 0 {
		fmt.Fprintf(out, "skipped, not installed: %[1]s. On Debian and Ubuntu: apt-get install "+
			"--no-install-recommends %[1]s\n", strings.Join(missing, " "))
	}

	r.dir, err = harness.MemoryDir("bench") // keeps disk caches in memory
	if err == nil {
		err = os.Chmod(r.dir, 0o755) // servers may run as other users
	}
	return r, err
}

func (r *rig) close() {
	r.running.Stop()
	if r.o.keep {
		fmt.Fprintln(r.out, "kept:", r.dir)
		return
	}
	os.RemoveAll(r.dir)
}

// start runs a program on a core until the rig closes, at the latest. If ready is not nil, start waits for it.
func (r *rig) start(ctx context.Context, core int, dir string, ready func() bool, args ...string) (
	*testproc.Process, error) {
	log := filepath.Join(dir, filepath.Base(args[0])+".log")
	return r.running.Start(ctx, testproc.Command{Args: args, Cores: []int{core}, Dir: dir, Log: log}, ready)
}

// serve starts a program with --listen and a free address, and waits until it listens.
func (r *rig) serve(ctx context.Context, core int, dir string, args ...string) (
	p *testproc.Process, addr string, err error) {
	if err := errors.Join(os.MkdirAll(dir, 0o755), testproc.FreeAddrs(&addr)); err != nil {
		return nil, "", err
	}

	p, err = r.start(ctx, core, dir, testproc.Listens("tcp", addr), append(args, "--listen", addr)...)
	return p, addr, err
}

func (r *rig) startOrigin(ctx context.Context) (err error) {
	_, r.origin, err = r.serve(ctx, r.o.loadCore, r.dir, r.self, "origin")
	return err
}

// write makes a configuration file from its template.
func write(file, name string, data any) error {
	t, err := template.ParseFS(conf, "conf/"+name)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return harness.Create(file, func(w *bufio.Writer) error { return t.Execute(w, data) })
}
