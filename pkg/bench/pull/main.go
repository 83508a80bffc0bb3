//go:build linux

// Command pull compares "origin pull" on loopback with curl, zstd -d and sha256sum ("make bench-pull"). Its -h explains
// the method.
package main

import (
	"context"
	"errors"
	"flag"
	"io"
	"os"

	"mirrornet/pkg/bench/internal/harness"
)

const description = `This benchmark compares "origin pull" on loopback with curl, zstd -d and sha256sum. Then it changes
one species, and lists what a second pull moves.

The programs run alternately, and the median round of each counts. Both write the plain files. Only
the pull waits until they are on the disk.

The benchmark needs curl, zstd and 7 GB of disk. It also measures publishing.`

// options are the flags.
type options struct {
	origin, db, scratch string
	megabytes           int64
	rounds              int
}

func main() {
	var o options
	flag.StringVar(&o.origin, "origin", "bin/origin", "path of the origin binary")
	flag.StringVar(&o.db, "db", "", "data `folder` to start from, on the file system of -scratch; it is not changed")
	flag.StringVar(&o.scratch, "scratch", os.TempDir(), "`folder` with room for three times the data")
	flag.Int64Var(&o.megabytes, "mb", 2000, "add generated species until the data has this size")
	flag.IntVar(&o.rounds, "rounds", 3, "runs of each program")
	harness.Describe(flag.CommandLine, description)
	flag.Parse()

	harness.Main("bench-pull", func(ctx context.Context) error { return bench(ctx, o, os.Stdout) })
}

func bench(ctx context.Context, o options, out io.Writer) error {
	if o.megabytes < 1 || o.rounds < 1 {
		return errors.New("-mb and -rounds must be at least 1")
	}
	err := errors.Join(harness.Need("curl", "curl"), harness.Need("zstd", "zstd"), harness.Need("sha256sum", "coreutils"))
	if err != nil {
		return err
	}

	dir, err := os.MkdirTemp(o.scratch, "bench-pull")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	r := &rig{options: o, dir: dir}
	if err := r.fill(ctx); err != nil {
		return err
	}

	stop := r.serve()
	defer stop()

	if err := r.compare(ctx, out); err != nil {
		return err
	}
	return r.update(ctx, out)
}
