//go:build linux

package main

// This file compares origin annotate with bcftools on a person's variants and Ensembl's genes.

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"time"

	"mirrornet/pkg/test/bench/internal/harness"
)

// job is one row of the table.
type job struct {
	name     string
	variants int
	flags    []string // of origin annotate
	peer     string   // a pipeline of bcftools; "" if that cannot do the job
}

// jobs returns the jobs for some sorted variants, and for shuffled lists of a length.
func jobs(sorted, listed int) []job {
	const (
		csq      = "bcftools csq -l -f genome.fa -g genes.gff3 -O v"
		addKnown = "bcftools annotate -a known.vcf.gz -c ID,INFO/AF -O u"
	)

	return []job{
		{"sorted VCF", sorted, []string{"--db", "genes", "sorted.vcf.gz"}, csq + " sorted.vcf.gz"},
		{"with HGVS", sorted, []string{"--db", "genes", "--hgvs", "sorted.vcf.gz"}, ""},
		{"with HGVS and known variants", sorted, []string{"--db", "known", "--hgvs", "sorted.vcf.gz"},
			addKnown + " sorted.vcf.gz | " + csq},
		{"shuffled VCF", sorted, []string{"--db", "genes", "shuffled.vcf"}, "bcftools sort -T . -O u shuffled.vcf | " + csq},
		{"shuffled rsIDs", listed, []string{"--db", "known", "rsids.txt"},
			"bcftools view -i ID=@rsids.txt -O u known.vcf.gz | " + csq},
		{"shuffled HGVS names", listed, []string{"--db", "known", "names.txt"}, ""},
	}
}

// trial holds the runs of one program for a job.
type trial struct {
	args []string // nil if the program takes no part
	cpu  []time.Duration

	size, entries int // of the output
	digest        [sha256.Size]byte
}

func (t *trial) seconds() float64 { return harness.Median(t.cpu).Seconds() }

// realVariants measures the jobs and prints their table.
func (r *rig) realVariants(ctx context.Context) error {
	r = &rig{options: r.options, out: r.out, dir: r.file("real")} // the generated files have the same names
	if err := os.Mkdir(r.dir, 0o755); err != nil {
		return err
	}

	sorted, listed, err := r.prepareReal(ctx)
	if err != nil {
		return err
	}

	fmt.Fprintln(r.out, "\n| Real variants | Lines | CPU | Output | Entries | bcftools | Its output | Its entries | "+
		"× bcftools | Baseline | × baseline | Its results |")
	fmt.Fprintln(r.out, "|---|---:|---:|---:|---:|---:|---:|---:|---:|---:|---:|---|")

	for _, j := range jobs(sorted, listed) {
		annotate := func(origin string) []string { return append([]string{origin, "annotate", "--quiet"}, j.flags...) }

		own := &trial{args: annotate(r.origin)}
		peer, baseline := new(trial), new(trial)
		if j.peer != "" {
			peer.args = []string{"bash", "-o", "pipefail", "-c", j.peer}
		}
		if r.baseline != "" {
			baseline.args = annotate(r.baseline)
		}

		if err := r.takeTurns(ctx, j, own, peer, baseline); err != nil {
			return fmt.Errorf("%s: %w", j.name, err)
		}
		r.printJob(j, own, peer, baseline)
	}
	return nil
}

// takeTurns runs the programs of a job.
func (r *rig) takeTurns(ctx context.Context, j job, trials ...*trial) error {
	for round := -1; round < r.rounds; round++ {
		for _, t := range trials {
			if t.args == nil {
				continue
			}

			// bcftools indexes the FASTA file in its first run, so that is not timed.
			if round < 0 {
				if err := r.checkOutput(ctx, j, t); err != nil {
					return err
				}
				continue
			}

			cpu, err := r.run(ctx, os.DevNull, t.args[0], t.args[1:]...)
			if err != nil {
				return err
			}
			t.cpu = append(t.cpu, cpu)
		}
	}
	return nil
}

// checkOutput runs a program once, and describes its output. It fails unless that has a record for each line.
func (r *rig) checkOutput(ctx context.Context, j job, t *trial) error {
	output, err := r.outputOf(ctx, t.args...)
	if err != nil {
		return err
	}

	_, records, _ := bytes.Cut(output, []byte("\n#CHROM"))
	if count := bytes.Count(records, []byte("\n")) - 1; count < j.variants {
		return fmt.Errorf("%s wrote %d records for %d variants", t.args[0], count, j.variants)
	}

	t.size, t.entries = len(output), countEntries(records)
	t.digest = sha256.Sum256(records)
	return nil
}

func (r *rig) outputOf(ctx context.Context, args ...string) ([]byte, error) {
	if _, err := r.run(ctx, r.file("real.out"), args[0], args[1:]...); err != nil {
		return nil, err
	}
	return os.ReadFile(r.file("real.out"))
}

func (r *rig) printJob(j job, own, peer, baseline *trial) {
	describe := func(t *trial) string {
		return fmt.Sprintf("%.2f s | %.0f MB | %s", t.seconds(), float64(t.size)/1e6, harness.Thousands(t.entries))
	}

	toPeer := "| | |"
	if peer.args != nil {
		toPeer = fmt.Sprintf("%s | %.2f", describe(peer), own.seconds()/peer.seconds())
	}

	toBaseline := "| |"
	if baseline.args != nil {
		verdict := "differ"
		if baseline.digest == own.digest {
			verdict = "are the same"
		}
		toBaseline = fmt.Sprintf("%.2f s | %.2f | %s", baseline.seconds(), own.seconds()/baseline.seconds(), verdict)
	}

	fmt.Fprintf(r.out, "| %s | %s | %s | %s | %s |\n", j.name, harness.Thousands(j.variants), describe(own), toPeer,
		toBaseline)
}

// countEntries counts the consequences in the CSQ or BCSQ fields of a VCF file's records.
// origin annotate writes many more of them than bcftools, so the cost of one entry is worth comparing too.
func countEntries(records []byte) (entries int) {
	for line := range bytes.Lines(records) {
		_, field, found := bytes.Cut(line, []byte("CSQ="))
		if !found {
			continue
		}

		if end := bytes.IndexAny(field, ";\t"); end >= 0 {
			field = field[:end]
		}
		entries += 1 + bytes.Count(field, []byte(","))
	}
	return entries
}
