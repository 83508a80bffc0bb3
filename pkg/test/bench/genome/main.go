//go:build linux

// Command genome compares "origin load --annotation … --db data/" with "gffread -w -y" on real and generated genomes
// ("make bench-genome", which is part of "make bench-origin"). Its -h explains the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"mirrornet/pkg/test/bench/internal/generated"
	"mirrornet/pkg/test/bench/internal/harness"
)

const description = `This benchmark compares "origin load --annotation … --db data/" with "gffread -w -y" on real and
generated genomes.

Both programs read the same uncompressed files, because gffread reads no compressed FASTA. Neither
finds an index or the output of an earlier round. They run alternately, and the median round of each
counts.

The row "scaffolds" loads a draft genome with one transcript on each scaffold. The row "annotate" has
four times as many scaffolds, with a variant on each, and compares "origin annotate" with "bcftools
csq -l". The origin's load does not count there, and bcftools has the index of the FASTA file.

The row "variants" measures "origin load --variants", which has no peer.

The benchmark needs gffread, bcftools and 15 GB of disk.`

// options are the flags.
type options struct {
	origin, from, keep             string
	rows                           string
	transcripts, scaffolds, rounds int
}

// input names the files of one genome.
type input struct {
	name, annotation, fasta string
	vcf                     string // only of a draft genome
}

// allRows are the values of -rows.
const allRows = "yeast,human-chr22,generated,scaffolds,annotate,variants"

// realAnnotations names the annotation file in each folder of -from.
var realAnnotations = map[string]string{"yeast": "ensembl115.gtf.gz", "human-chr22": "ensembl111.gtf.gz"}

func main() {
	var o options
	flag.StringVar(&o.origin, "origin", "bin/origin", "path of the origin binary")
	flag.StringVar(&o.from, "from", "../shared/genomes", "folder of the real genomes; a missing one is skipped")
	flag.StringVar(&o.keep, "keep", "", "keep the input files in this `folder`, and reuse those that it has")
	flag.StringVar(&o.rows, "rows", allRows, "comma-separated rows to measure")
	flag.IntVar(&o.transcripts, "transcripts", 670_000,
		"transcripts of the generated genome; each takes 6,000 bases and about 20 kB of disk space")
	flag.IntVar(&o.scaffolds, "scaffolds", 5000, "scaffolds of the draft genome")
	flag.IntVar(&o.rounds, "rounds", 3, "runs of each program on each genome")
	harness.Describe(flag.CommandLine, description)
	flag.Parse()

	harness.Main("bench-genome", func(ctx context.Context) error { return bench(ctx, o, os.Stdout) })
}

func bench(ctx context.Context, o options, out io.Writer) error {
	if o.transcripts < 1 || o.scaffolds < 1 || o.rounds < 1 {
		return errors.New("-transcripts, -scaffolds and -rounds must be at least 1")
	}
	if err := harness.Need("gffread", "gffread"); err != nil {
		return err
	}

	dir := o.keep
	if dir == "" {
		temporary, err := os.MkdirTemp("", "bench-genome")
		if err != nil {
			return err
		}
		defer os.RemoveAll(temporary)
		dir = temporary
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}

	for row := range strings.SplitSeq(o.rows, ",") {
		genome, measure := row, compare
		switch row {
		case "annotate":
			measure = compareAnnotation
		case "variants":
			genome, measure = "yeast", measureVariants
		}

		in, err := prepare(ctx, o, genome, dir)
		if errors.Is(err, fs.ErrNotExist) {
			fmt.Fprintf(out, "%s is skipped: %v\n\n", row, err)
			continue
		}
		if err != nil {
			return err
		}

		if err := measure(ctx, o, in, out); err != nil {
			return err
		}
	}
	return nil
}

// prepare writes the uncompressed files of a row to dir.
func prepare(ctx context.Context, o options, row, dir string) (input, error) {
	switch row {
	case "scaffolds":
		return prepareDraft(ctx, o.scaffolds, dir)

	case "annotate":
		return prepareDraft(ctx, 4*o.scaffolds, dir)

	case "generated":
		base := filepath.Join(dir, fmt.Sprint("generated-", o.transcripts))
		name := fmt.Sprintf("%d transcripts on %d Mb", o.transcripts, o.transcripts*generated.BasesPerTranscript/1e6)
		in := input{name: name, annotation: base + ".gff3", fasta: base + ".fa"}
		if exists(in.annotation) && exists(in.fasta) {
			return in, nil
		}

		return in, generated.Write(ctx, in.annotation, in.fasta, o.transcripts)
	}

	annotation, known := realAnnotations[row]
	if !known {
		return input{}, fmt.Errorf("-rows %q: write some of %s", row, allRows)
	}

	in := input{name: row, annotation: filepath.Join(dir, row+".gtf"), fasta: filepath.Join(dir, row+".fa")}
	if err := harness.Gunzip(filepath.Join(o.from, row, annotation), in.annotation); err != nil {
		return in, err
	}
	return in, harness.Gunzip(filepath.Join(o.from, row, "genome.fa.gz"), in.fasta)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
