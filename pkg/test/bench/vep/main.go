//go:build linux

// Command vep benchmarks consequence prediction; "make bench-vep" runs it. Its -h explains the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"mirrornet/pkg/test/bench/internal/harness"
)

const description = `This benchmark measures consequence prediction. It compares the /vep module in process, origin
serve, origin annotate, bcftools csq and SnpEff on the same generated genes and variants. It then
compares origin annotate and bcftools on real ones.

The programs take turns on one core. The benchmark measures CPU time, so other load has little
effect. Each program runs once with all variants and once with every hundredth. The difference
excludes startup and loading the genes.

The real genes and variants are those of the end of chromosome 22 and of the sample HG002. They are
copied to several chromosomes, so that no variant comes twice. 19 in 20 are known variants, with a
made-up rsID and frequency. These times include the start of each program. bcftools first sorts the
shuffled file, and picks the rsIDs from the known variants, so its results lose the input's order.
It neither reads nor writes HGVS names.

The benchmark needs wrk, bcftools and snpeff. -real DIR names the real files.`

// options are the flags.
type options struct {
	origin     string // path of the binary
	baseline   string // path of another version, or ""
	real       string // folder with real genes and variants
	onlyReal   bool
	copies     int // of the real data
	seed       uint64
	size       int // bases
	variants   int
	rounds     int
	long       int // size of the longest batch
	serverCore int
	loadCore   int
	terms      bool
	keep       bool
}

func main() {
	o := options{}
	f := flag.NewFlagSet("bench-vep", flag.ExitOnError)
	harness.Describe(f, description)
	f.StringVar(&o.origin, "origin", "bin/origin", "path of the origin binary")
	f.StringVar(&o.baseline, "baseline", "", "also annotate the real variants with this other origin binary")
	f.StringVar(&o.real, "real", "../shared/genomes/human-chr22",
		"folder with genome.fa.gz, ensembl111.gtf.gz and hg002.vcf.gz; skipped if it is missing")
	f.BoolVar(&o.onlyReal, "only-real", false, "measure only the real variants")
	f.IntVar(&o.copies, "copies", 10, "chromosomes with the real data; the shuffled lists have 2,000 lines for each")
	f.Uint64Var(&o.seed, "seed", 1, "random seed for genes and variants")
	f.IntVar(&o.size, "size", 30_000_000, "chromosome length in bases")
	f.IntVar(&o.variants, "variants", 100_000, "number of variants")
	f.IntVar(&o.rounds, "rounds", 5, "measurements per program")
	f.IntVar(&o.long, "long", 1_000_000, "batch size for the memory measurement; 0 skips it")
	f.IntVar(&o.serverCore, "server-core", 0, "CPU core for the measured program")
	f.IntVar(&o.loadCore, "load-core", 1, "CPU core for the load generator")
	f.BoolVar(&o.terms, "terms", false, "list the terms on which the programs disagree, instead of measuring")
	f.BoolVar(&o.keep, "keep", false, "keep the generated files")
	profile := f.String("profile", "", "write a CPU profile of the engine subcommand to this file")
	f.Parse(os.Args[1:])

	harness.Main("bench-vep", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeoutCause(ctx, time.Hour, errors.New("timed out after an hour"))
		defer cancel()

		if f.NArg() == 3 && f.Arg(0) == "engine" { // run as the measured child process
			return profiled(*profile, func() error { return engine(ctx, f.Arg(1), f.Arg(2), os.Stdout) })
		}
		return bench(ctx, o, os.Stdout)
	})
}

func bench(ctx context.Context, o options, out io.Writer) error {
	r, err := newRig(o, out)
	if err != nil {
		return err
	}
	defer r.close()

	if o.onlyReal {
		return r.realVariants(ctx)
	}
	if err := r.prepare(ctx); err != nil {
		return err
	}

	all, err := r.programs(ctx)
	if err != nil {
		return err
	}
	if o.terms {
		return r.compare(ctx)
	}

	t := table{starts: map[string][]time.Duration{}, variants: map[string][]time.Duration{}}
	for round := range o.rounds {
		for i := range all {
			p := all[(i+round)%len(all)]
			if p.once && round > 0 {
				continue
			}
			cost, err := r.measure(ctx, p)
			if err != nil {
				return fmt.Errorf("%s: %w", p.name, err)
			}
			t.add(p.name, cost)
		}
	}
	if err := r.single(ctx, &t); err != nil {
		return err
	}
	if o.long > 0 {
		if err := r.memory(ctx, &t); err != nil {
			return err
		}
	}
	r.print(&t)

	_, missing := os.Stat(o.real)
	if missing != nil || t.starts[bcftools] == nil {
		fmt.Fprintln(out, "\nskipped: the real variants need bcftools and the folder", o.real)
		return nil
	}
	return r.realVariants(ctx)
}

// file returns the path of a file in the working directory.
func (r *rig) file(name string) string { return filepath.Join(r.dir, name) }
