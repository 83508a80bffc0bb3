//go:build linux

// Command release measures the origin on generated data of a release's size ("make bench-release").
//
// Every figure comes from the real program, in most rows pinned to one core. Each key is asked once, because an edge
// absorbs the repeated requests. The text in help.go describes the rows that measure elapsed time.
//
// A new row is a function in [rows]. It gets its data from the methods in data.go, which make it on first use.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"mirrornet/pkg/test/bench/internal/harness"
)

// options are the flags.
type options struct {
	origin, from       string
	baseline, requests string
	dir, profile       string
	rows, matching     string
	scale, siteRate    float64
	rounds             int
	keys, starts       int
	core, secondCore   int
	keepLoaded         bool
}

// row is a group of measurements that prints its own table.
type row struct {
	name    string
	measure func(*bench, context.Context) error
}

var rows = []row{
	{"scattered", (*bench).scattered},
	{"sorted", (*bench).sorted},
	{"endpoints", (*bench).endpoints},
	{"search", (*bench).search},
	{"search-variants", (*bench).searchVariants},
	{"tables", (*bench).tables},
	{"convert", (*bench).convert},
	{"long-gene", (*bench).longGene},
	{"mart", (*bench).mart},
	{"first-answer", (*bench).firstAnswer},
	{"whole-genome", (*bench).wholeGenome},
	{"species", (*bench).species},
	{"many-species", (*bench).manySpecies},
	{"memory", (*bench).memory},
	{"backends", (*bench).backends},
	{"sizing", (*bench).sizing},
}

func rowNames() string {
	var names []string
	for _, r := range rows {
		names = append(names, r.name)
	}
	return strings.Join(names, ",")
}

// bench is one run.
type bench struct {
	options
	out, progress io.Writer

	originHash string
	goals      []goal
	peak       int64 // the most anonymous memory of an origin with the default --memory
	profiles   int
}

func main() {
	var o options
	flag.StringVar(&o.origin, "origin", "bin/origin", "path of the origin binary")
	flag.StringVar(&o.from, "from", "../shared/ensembl/test-genome-DBs",
		"`folder` of Ensembl's test databases, which give the schemas and the reference times")
	flag.Float64Var(&o.scale, "scale", 1, "size of the data, from 0.001 to 1; 1 is a human release and needs about 45 GB")
	flag.StringVar(&o.rows, "rows", rowNames(), "comma-separated rows to measure")
	flag.StringVar(&o.matching, "endpoints", "", "in the row endpoints, measure only paths that match this `regexp`")
	flag.StringVar(&o.requests, "requests", "",
		"in the rows first-answer and whole-genome, measure only the requests whose names match this `regexp`")
	flag.StringVar(&o.baseline, "baseline", "",
		"in the rows first-answer and whole-genome, compare with the programs of a release in this `folder`")
	flag.Float64Var(&o.siteRate, "site-rate", usualSiteRate,
		"in the row first-answer, the `MB/s` that the site sends over all connections together; 0 is no limit")
	flag.IntVar(&o.rounds, "rounds", 5, "in the row whole-genome, how often each query is measured")
	flag.StringVar(&o.dir, "dir", "", "keep the data in this `folder`, and reuse what is still valid")
	flag.BoolVar(&o.keepLoaded, "keep-loaded", false, "also reuse the data that another origin binary loaded")
	flag.StringVar(&o.profile, "profile", "", "record each measured process with perf, into this `folder`")
	flag.IntVar(&o.keys, "keys", 100, "keys for each endpoint")
	flag.IntVar(&o.starts, "starts", 5, "starts of the origin for a short measurement")
	flag.IntVar(&o.core, "core", 0, "CPU core for the measured program")
	flag.IntVar(&o.secondCore, "second-core", 1, "CPU core for MariaDB, and for the row with two cores")
	flag.Usage = printHelp
	flag.Parse()

	harness.Main("bench-release", func(ctx context.Context) error { return run(ctx, o, os.Stdout, os.Stderr) })
}

func (o *options) baselineOrigin() string { return filepath.Join(o.baseline, "origin") }

// check returns the selected rows.
func (o *options) check() (selected []row, err error) {
	if !(o.scale >= 0.001 && o.scale <= 1) {
		return nil, fmt.Errorf("-scale %v: write a number from 0.001 to 1", o.scale)
	}
	if o.keys < 2 || o.starts < 1 {
		return nil, errors.New("-keys must be at least 2, and -starts at least 1")
	}
	if o.rounds < 1 {
		return nil, fmt.Errorf("-rounds %d: write at least 1", o.rounds)
	}
	if !(o.siteRate >= 0) {
		return nil, fmt.Errorf("-site-rate %v: write megabytes a second, or 0 for no limit", o.siteRate)
	}

	if _, err := regexp.Compile(o.matching); err != nil {
		return nil, fmt.Errorf("-endpoints: %w", err)
	}
	if _, err := regexp.Compile(o.requests); err != nil {
		return nil, fmt.Errorf("-requests: %w", err)
	}
	if _, err := os.Stat(o.baselineOrigin()); err != nil && o.baseline != "" {
		return nil, fmt.Errorf("-baseline: name a folder with the program origin: %w", err)
	}

	for name := range strings.SplitSeq(o.rows, ",") {
		i := slices.IndexFunc(rows, func(r row) bool { return r.name == name })
		if i < 0 {
			return nil, fmt.Errorf("-rows %q: choose from %s", name, rowNames())
		}
		selected = append(selected, rows[i])
	}

	if _, err := os.Stat(filepath.Join(o.from, "homo_sapiens", "core", "table.sql")); err != nil {
		return nil, fmt.Errorf("-from %s has no test databases: name the folder t/test-genome-DBs of "+
			"https://github.com/Ensembl/ensembl-rest", o.from)
	}
	return selected, nil
}

// run prints Markdown to out. A row that fails does not stop the others.
func run(ctx context.Context, o options, out, progress io.Writer) error {
	selected, err := o.check()
	if err != nil {
		return err
	}

	b := &bench{options: o, out: out, progress: progress}
	if b.originHash, err = hashFile(o.origin); err != nil {
		return fmt.Errorf("-origin: %w", err)
	}

	if b.dir == "" {
		if b.dir, err = os.MkdirTemp("", "bench-release"); err != nil {
			return err
		}
		defer os.RemoveAll(b.dir)
	}

	fmt.Fprintf(out, "Scale %g, on %s with %d cores.\n", o.scale, harness.Processor(), runtime.NumCPU())
	var failures []error
	for _, r := range selected {
		fmt.Fprintln(progress, "row", r.name)
		err := r.measure(b, ctx)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err != nil {
			fmt.Fprintf(out, "\nThe row %s failed.\n", r.name)
			failures = append(failures, fmt.Errorf("%s: %w", r.name, err))
		}
	}

	b.printGoals()
	return errors.Join(failures...)
}
