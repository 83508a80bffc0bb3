//go:build linux

// Command dense benchmarks annotation with dense files; "make bench-dense" runs it. Its -h explains the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/test/bench/internal/excerpt"
	"mirrornet/pkg/test/bench/internal/harness"
)

const description = `This benchmark measures annotation with a dense file of known variants or scores. The peer does the same
job: bcftools annotate, piped into bcftools csq.

The genes, the bases and the annotated variants are real: a stretch of chromosome 22 from 45 Mb, with
the variants of the sample HG002. The larger size has ten copies of it, as ten chromosomes. The dense
files are made up, have 19 in 20 of the sample's variants, and are compressed by bgzip:

  dbSNP   a VCF record at every third base, with FREQ
  gnomAD  a VCF record at every 16th base, with 150 INFO fields
  CADD    three rows at every base

The command annotates the sorted variants, the same in random order, and a list of rsIDs that is a
tenth as long. A newly started server gets the sorted variants as a stream, and a random tenth of them
in JSON batches of 200.

The programs take turns on one core. Figures are medians of CPU time, user and system, and of peak
memory with mapped files. The peer needs sorted input, so the other jobs are compared with a single
run of -baseline. An old program may take minutes for those, so -baseline-for chooses among them.

The benchmark needs bcftools, tabix and 1 GB of disk. Half of its time goes into making the files.
To repeat the larger size in about two minutes, keep them:

  -dir FOLDER -copies 10 -baseline ORIGIN -baseline-for CADD/unsorted`

// options are the flags.
type options struct {
	origin, baseline string // paths of the programs; baseline may be ""
	real, dir        string
	files, copies    string // lists
	baselineFor      string // a list; "" means all
	bases, rounds    int
	core             int
}

func main() {
	o := options{}
	f := flag.NewFlagSet("bench-dense", flag.ExitOnError)
	harness.Describe(f, description)
	f.StringVar(&o.origin, "origin", "bin/origin", "path of the origin binary")
	f.StringVar(&o.baseline, "baseline", "", "also measure this older origin binary, which then loads the data")
	f.StringVar(&o.baselineFor, "baseline-for", "",
		"measure -baseline only for these files or jobs, such as dbSNP,rsIDs,CADD/unsorted (default: all)")
	f.StringVar(&o.real, "real", "../shared/genomes/human-chr22",
		"folder with genome.fa.gz, ensembl111.gtf.gz and hg002.vcf.gz")
	f.StringVar(&o.dir, "dir", "", "keep the generated files in this folder, and use them again")
	f.StringVar(&o.files, "files", "dbSNP,gnomAD,CADD", "the dense files to measure")
	f.StringVar(&o.copies, "copies", "1,10", "the sizes, in copies of the stretch")
	f.IntVar(&o.bases, "bases", 1_000_000, "length of the stretch, up to 5800000")
	f.IntVar(&o.rounds, "rounds", 3, "measurements per job")
	f.IntVar(&o.core, "core", 0, "CPU core for the measured programs")
	f.Parse(os.Args[1:])

	harness.Main("bench-dense", func(ctx context.Context) error { return bench(ctx, o, os.Stdout) })
}

func bench(ctx context.Context, o options, out io.Writer) (err error) {
	if err := errors.Join(harness.Need("bcftools", "bcftools"), harness.Need("bgzip", "tabix")); err != nil {
		return err
	}

	if err := o.checkBaselineFor(); err != nil {
		return err
	}

	if o.dir == "" {
		if o.dir, err = os.MkdirTemp("", "bench-dense"); err != nil {
			return err
		}
		defer os.RemoveAll(o.dir)
	}
	for _, path := range []*string{&o.origin, &o.baseline, &o.dir} { // the programs run in other folders
		if *path == "" {
			continue
		}
		if *path, err = filepath.Abs(*path); err != nil {
			return err
		}
	}

	s, err := excerpt.Read(o.real, o.bases)
	if err != nil {
		return err
	}

	fmt.Fprintf(out, "`make bench-dense`, %s, one core, medians of %d rounds\n\n", harness.Processor(), o.rounds)
	fmt.Fprintln(out, "| File | Copies | Job | Variants | CPU | Memory | × peer | Baseline | × baseline | Its results |")
	fmt.Fprintln(out, "|---|---:|---|---:|---:|---:|---:|---:|---:|---|")

	for size := range strings.SplitSeq(o.copies, ",") {
		copies, err := strconv.Atoi(size)
		if err != nil || copies < 1 {
			return fmt.Errorf("-copies has %q: write numbers such as 1,10", size)
		}

		for name := range strings.SplitSeq(o.files, ",") {
			i := slices.IndexFunc(denseFiles, func(f denseFile) bool { return f.name == name })
			if i < 0 {
				return fmt.Errorf("-files has %q: write dbSNP, gnomAD or CADD", name)
			}

			r := &rig{options: o, stretch: s, size: copies, dense: denseFiles[i]}
			if err := r.prepare(ctx); err != nil {
				return err
			}
			if err := r.measure(ctx, out); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	return nil
}
