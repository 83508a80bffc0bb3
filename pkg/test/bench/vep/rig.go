//go:build linux

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/pprof"
	"time"

	"mirrornet/pkg/test/bench/internal/genemodel"
	"mirrornet/pkg/test/bench/internal/harness"
	"mirrornet/pkg/test/kit/testproc"
)

// rig is the benchmark's environment: a RAM-backed directory with genes and variants, and an origin that serves them.
type rig struct {
	options
	out     io.Writer
	dir     string
	genome  *genomeModel
	changes []genemodel.Change
	addr    string // of the origin
	server  *testproc.Process
}

// every is the sampling interval of the short VCF file.
const every = 100

func newRig(o options, out io.Writer) (*rig, error) {
	r := &rig{options: o, out: out}
	var err error
	if r.origin, err = filepath.Abs(o.origin); err != nil { // programs run in r.dir
		return nil, err
	}
	if o.baseline != "" {
		if r.baseline, err = filepath.Abs(o.baseline); err != nil {
			return nil, err
		}
	}

	r.dir, err = harness.MemoryDir("bench-vep")
	return r, err
}

// prepare generates genes and variants, and starts an origin on them.
func (r *rig) prepare(ctx context.Context) error {
	r.genome = generate(r.seed, r.size)
	r.changes = r.genome.variants(r.seed, r.variants)
	err := errors.Join(
		file(r.dir, "genome.fa", r.genome.writeFASTA), file(r.dir, "genes.gff3", r.genome.writeGFF),
		file(r.dir, "all.vcf", func(w *bufio.Writer) { r.genome.writeVCF(w, r.changes, 1) }),
		file(r.dir, "some.vcf", func(w *bufio.Writer) { r.genome.writeVCF(w, r.changes, every) }),
		r.genome.writeCore(r.dir))
	if err != nil {
		return err
	}

	err = testproc.Do(ctx, r.origin, "load", "--from", r.file(coreDatabase), "--db", r.file("genes.sqlite"),
		"--allow-missing-tables")
	if err != nil {
		return err
	}
	return r.serve(ctx)
}

// serve starts the origin on its core.
func (r *rig) serve(ctx context.Context) (err error) {
	if err := testproc.FreeAddrs(&r.addr); err != nil {
		return err
	}

	command := r.pinned(r.origin, "serve", "--listen", r.addr, "--db", r.file("genes.sqlite"))
	command.Log = r.file("origin.log")
	r.server, err = testproc.Start(ctx, command)
	if err != nil {
		return err
	}
	return r.server.Await(ctx, testproc.Answers("http://"+r.addr+"/info/ping?content-type=application/json"))
}

func (r *rig) close() {
	if r.server != nil {
		r.server.Stop()
	}
	if r.keep {
		fmt.Fprintln(r.out, "files kept in", r.dir)
		return
	}
	os.RemoveAll(r.dir)
}

// pinned returns a command for the measured core.
func (r *rig) pinned(name string, args ...string) testproc.Command {
	return testproc.Command{Args: append([]string{name}, args...), Cores: []int{r.serverCore}, Dir: r.dir,
		Env: append(os.Environ(), "GOMAXPROCS=1")}
}

// run runs a command and returns its CPU time.
func (r *rig) run(ctx context.Context, output string, name string, args ...string) (time.Duration, error) {
	f, err := os.Create(output)
	if err != nil {
		return 0, err
	}
	defer f.Close()

	command := r.pinned(name, args...)
	command.Stdout = f
	usage, _, err := testproc.Run(ctx, command)
	return usage.CPU, err
}

func profiled(name string, f func() error) error {
	if name == "" {
		return f()
	}
	to, err := os.Create(name)
	if err != nil {
		return err
	}
	defer to.Close()
	if err := pprof.StartCPUProfile(to); err != nil {
		return err
	}
	defer pprof.StopCPUProfile()
	return f()
}

// self returns the path of this executable.
func self() string {
	name, err := os.Executable()
	if err != nil {
		return filepath.Clean(os.Args[0])
	}
	return name
}
