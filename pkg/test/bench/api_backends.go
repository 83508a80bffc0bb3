//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"mirrornet/pkg/test/kit/mariadbtest"
	"mirrornet/pkg/test/kit/testproc"
)

const sqliteName, mariaDBName = "SQLite", "MariaDB"

// backend is a running origin with one kind of database.
type backend struct {
	name        string
	addr, admin string
	process     *testproc.Process
}

// startBackends loads the databases and starts an origin for each. The first backend uses SQLite. end stops
// MariaDB and is never nil.
func (r *rig) startBackends(ctx context.Context, o apiOptions, out io.Writer) (dataset data, list []backend, end func(),
	err error) {
	end = func() {}
	if o.from, err = filepath.Abs(o.from); err != nil { // the origins run in other directories
		return dataset, nil, end, err
	}

	dataset, err = testData(o.from)
	if errors.Is(err, os.ErrNotExist) {
		fmt.Fprintf(out, "no test databases in %s: using the sample genome, with SQLite only\n", o.from)
		list, err = r.startSQLite(ctx, "")
		return sampleData, list, end, err
	}
	if err != nil {
		return dataset, nil, end, err
	}
	if list, err = r.startSQLite(ctx, o.from); err != nil {
		return dataset, nil, end, err
	}

	if why := mariadbtest.Missing(); why != "" {
		fmt.Fprintln(out, "MariaDB is left out:", why)
		return dataset, list, end, nil
	}

	db, err := mariadbtest.Launch()
	if err != nil {
		return dataset, nil, end, err
	}
	end = db.Stop
	if err := db.LoadAll(ctx, o.from); err != nil {
		return dataset, nil, end, err
	}
	if err := testproc.Pin(ctx, db.Pid(), r.o.loadCore); err != nil {
		return dataset, nil, end, err
	}

	maria, err := r.startBackend(ctx, mariaDBName, "--dsn", db.DSN(), variantFilesFlag(o.from))
	return dataset, append(list, maria), end, err
}

func variantFilesFlag(dumps string) string {
	return "--variant-files=" + filepath.Join(dumps, "testdata", "ld_vcf_config.json")
}

// startSQLite starts each version of the origin on a database that the same version has loaded from dumps. If dumps
// is empty, the origins serve the sample genome.
func (r *rig) startSQLite(ctx context.Context, dumps string) (list []backend, err error) {
	names := []string{sqliteName}
	if r.o.baseline != "" {
		names = append(names, baselineName)
	}
	for _, name := range names {
		args := []string{"--sample"}
		if dumps != "" {
			file := filepath.Join(r.dir, name+".sqlite")
			if err := testproc.Do(ctx, r.binary(name), "load", "--from", dumps, "--db", file); err != nil {
				return nil, err
			}
			args = []string{"--db", file}
			if name != baselineName { // an older version may lack the flag
				args = append(args, variantFilesFlag(dumps))
			}
		}
		b, err := r.startBackend(ctx, name, args...)
		if err != nil {
			return nil, err
		}
		list = append(list, b)
	}
	return list, nil
}

func (r *rig) startBackend(ctx context.Context, name string, args ...string) (b backend, err error) {
	b.name = name
	if err := testproc.FreeAddrs(&b.admin); err != nil {
		return b, err
	}

	args = append([]string{r.binary(name), "serve", "--admin", b.admin}, args...)
	b.process, b.addr, err = r.serve(ctx, r.o.serverCore, filepath.Join(r.dir, name), args...)
	return b, err
}
