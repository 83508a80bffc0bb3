//go:build linux

package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"mirrornet/pkg/test/bench/internal/genemodel"
	"mirrornet/pkg/test/bench/internal/harness"
)

// copies is how often each real variant is repeated, so that the start of a program is a small part of its time.
const copies = 30

// realVariants compares origin annotate with bcftools csq on a person's variants and Ensembl's genes.
func (r *rig) realVariants(ctx context.Context) error {
	variants, err := r.prepareReal(ctx)
	if err != nil {
		return err
	}

	type row struct {
		name string
		args []string
		cpu  []time.Duration

		size, entries int // of the output
	}
	annotate := func(origin string, flags ...string) []string {
		return append([]string{origin, "annotate", "--quiet", "--db", "real.db", "real.vcf"}, flags...)
	}
	rows := []*row{
		{name: "`bcftools csq -l`",
			args: []string{"bcftools", "csq", "-l", "-f", "real.fa", "-g", "real.gff3", "-O", "v", "real.vcf"}},
		{name: "`origin annotate`", args: annotate(r.origin)},
		{name: "with HGVS", args: annotate(r.origin, "--hgvs")},
	}
	if r.baseline != "" {
		rows = append(rows, &row{name: "baseline", args: annotate(r.baseline)},
			&row{name: "baseline with HGVS", args: annotate(r.baseline, "--hgvs")})
	}

	// The first run keeps its output, and bcftools indexes the FASTA file in it. It is not timed.
	for _, p := range rows {
		if _, err := r.run(ctx, r.file("real.out"), p.args[0], p.args[1:]...); err != nil {
			return err
		}
		output, err := os.ReadFile(r.file("real.out"))
		if err != nil {
			return err
		}

		p.size = len(output)
		p.entries = countEntries(output)
	}

	for range r.rounds {
		for _, p := range rows {
			cpu, err := r.run(ctx, os.DevNull, p.args[0], p.args[1:]...)
			if err != nil {
				return err
			}
			p.cpu = append(p.cpu, cpu)
		}
	}

	seconds := func(p *row) float64 { return harness.Median(p.cpu).Seconds() }
	fmt.Fprintf(r.out, "\n| %d real variants, each %d times | CPU | Speed | Output | Entries | CPU for an entry |\n",
		variants, copies)
	fmt.Fprintln(r.out, "|---|---:|---:|---:|---:|---:|")

	for _, p := range rows {
		fmt.Fprintf(r.out, "| %s | %.3f s | %.2f × | %.0f MB | %d | %.2f µs |\n", p.name, seconds(p),
			seconds(rows[0])/seconds(p), float64(p.size)/1e6, p.entries, 1e6*seconds(p)/float64(p.entries))
	}
	return nil
}

// countEntries counts the consequences in the CSQ or BCSQ fields of a VCF file.
// origin annotate writes many more of them than bcftools, so the cost of one entry is worth comparing too.
func countEntries(vcf []byte) (entries int) {
	for line := range bytes.Lines(vcf) {
		_, field, found := bytes.Cut(line, []byte("CSQ="))
		if !found || line[0] == '#' {
			continue
		}

		if end := bytes.IndexAny(field, ";\t"); end >= 0 {
			field = field[:end]
		}
		entries += 1 + bytes.Count(field, []byte(","))
	}
	return entries
}

// prepareReal writes the real data as each program reads it. It returns the number of distinct variants.
func (r *rig) prepareReal(ctx context.Context) (variants int, err error) {
	err = errors.Join(harness.Gunzip(filepath.Join(r.real, "genome.fa.gz"), r.file("real.fa")),
		harness.Gunzip(filepath.Join(r.real, "ensembl111.gtf.gz"), r.file("real.gtf")),
		harness.Gunzip(filepath.Join(r.real, "hg002.vcf.gz"), r.file("real.vcf")))
	if err != nil {
		return 0, err
	}

	gtf, gtfErr := os.ReadFile(r.file("real.gtf"))
	vcf, vcfErr := os.ReadFile(r.file("real.vcf"))
	if err := errors.Join(gtfErr, vcfErr); err != nil {
		return 0, err
	}

	var repeated bytes.Buffer
	for line := range bytes.Lines(vcf) {
		if line[0] == '#' {
			repeated.Write(line)
			continue
		}
		repeated.Write(bytes.Repeat(line, copies))
		variants++
	}

	err = errors.Join(
		os.WriteFile(r.file("real.vcf"), repeated.Bytes(), 0o644),
		file(r.dir, "real.gff3", func(w *bufio.Writer) { genemodel.WriteAsGFF3(w, string(gtf)) }))
	if err != nil {
		return 0, err
	}

	// An older program may not read what a newer one loads.
	loader := r.origin
	if r.baseline != "" {
		loader = r.baseline
	}
	_, err = r.run(ctx, os.DevNull, loader, "load", "--annotation", "real.gtf", "--fasta", "real.fa", "--species",
		"homo_sapiens", "--assembly", "GRCh38", "--db", "real.db/")
	return variants, err
}
