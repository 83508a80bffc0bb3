//go:build linux

package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"mirrornet/pkg/test/bench/internal/generated"
	"mirrornet/pkg/test/bench/internal/harness"
	"mirrornet/pkg/test/kit/testproc"
)

// prepareDraft writes a draft genome and its variants to dir.
func prepareDraft(ctx context.Context, scaffolds int, dir string) (input, error) {
	base := filepath.Join(dir, fmt.Sprint("draft-", scaffolds))
	in := input{name: fmt.Sprint(scaffolds, " scaffolds"), annotation: base + ".gff3", fasta: base + ".fa",
		vcf: base + ".vcf"}

	return in, generated.WriteDraft(ctx, in.annotation, in.fasta, in.vcf, scaffolds)
}

// compareAnnotation measures origin annotate and bcftools csq on the variants of a draft genome, and prints a table.
func compareAnnotation(ctx context.Context, o options, in input, out io.Writer) error {
	if err := harness.Need("bcftools", "bcftools"); err != nil {
		return err
	}

	loaded, err := os.MkdirTemp(filepath.Dir(in.fasta), "loaded")
	if err != nil {
		return err
	}
	defer os.RemoveAll(loaded)
	defer os.Remove(in.fasta + ".fai")

	annotate := func(dir string) []string {
		return []string{o.origin, "annotate", "--db", dataIn(loaded), in.vcf, "-o", filepath.Join(dir, "out.vcf")}
	}
	csq := func(dir string) []string {
		return []string{"bcftools", "csq", "-l", "-f", in.fasta, "-g", in.annotation, in.vcf,
			"-o", filepath.Join(dir, "out.vcf")}
	}

	// The first run of bcftools writes the index of the FASTA file.
	for _, preparation := range [][]string{load(o, in)(loaded), csq(loaded)} {
		if _, _, err := testproc.Run(ctx, testproc.Command{Args: preparation}); err != nil {
			return err
		}
	}

	var originRuns, csqRuns runs
	for range o.rounds {
		if err := csqRuns.measure(ctx, in, csq); err != nil {
			return err
		}
		if err := originRuns.measure(ctx, in, annotate); err != nil {
			return err
		}
	}
	return printTable(out, "variants on "+in.name, "origin annotate", originRuns.median(), "bcftools csq -l",
		csqRuns.median())
}
