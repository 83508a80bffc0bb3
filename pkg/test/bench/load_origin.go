//go:build linux

package main

import (
	"context"
	"errors"
	"flag"
	"os"
	"path/filepath"

	"mirrornet/pkg/test/bench/loadbench"
)

// loadMain measures "origin load", either against mariadb-import on existing dumps or alone on a generated dump.
func loadMain(ctx context.Context, args []string) error {
	f := flag.NewFlagSet("bench load", flag.ExitOnError)
	from := f.String("from", "../shared/ensembl/test-genome-DBs", "directory of uncompressed dumps")
	size := f.Int64("size", 0, "generate and load a dump of about this many MB; needs twice that disk space")
	dir := f.String("dir", "", "directory for the generated dump; the default is a temporary one")
	profile := f.String("profile", "", "write a CPU profile of loading the generated dump to this file")
	f.Parse(args)

	if *size == 0 {
		return loadbench.Compare(ctx, os.Stdout, *from)
	}
	made, err := os.MkdirTemp(*dir, "bench-load")
	if err != nil {
		return err
	}
	dump := filepath.Join(made, loadbench.Database)
	err = loadbench.Generate(dump, *size*1_000_000, true)
	if err == nil {
		err = loadbench.Load(ctx, os.Stdout, dump, *profile)
	}
	return errors.Join(err, os.RemoveAll(made))
}
