//go:build linux

package main

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"time"

	"mirrornet/pkg/test/bench/internal/harness"
	"mirrornet/pkg/test/bench/release/dataset"
)

// annotation is one way to run origin annotate.
type annotation struct {
	name  string
	stage stage
	hgvs  bool
	cores []int
}

// annotate runs origin annotate on a file with a number of variants, all of which must pass without a warning.
func (b *bench) annotate(ctx context.Context, a annotation, vcf string, variants int, out io.Writer) (usage, error) {
	_, folder, err := b.release(ctx, a.stage)
	if err != nil {
		return usage{}, err
	}

	args := []string{b.origin, "annotate", "--db", folder.dir, "--species", "human", vcf}
	if a.hgvs {
		args = append(args, "--hgvs")
	}

	u, summary, err := b.run(ctx, command{label: a.name, cores: a.cores, args: args, stdout: out})
	if err != nil {
		return u, err
	}
	if !strings.Contains(summary, fmt.Sprintf(" %d lines", variants)) || !strings.Contains(summary, "No warnings") {
		return u, fmt.Errorf("%w: %s has %d variants, and origin annotate says: %s", errWrongAnswer, vcf, variants, summary)
	}

	b.peak = max(b.peak, u.Peak)
	return u, nil
}

func (b *bench) bcftools(ctx context.Context, g generated, vcf string, out io.Writer) (usage, error) {
	args := []string{"bcftools", "csq", "-l", "-f", g.path(dataset.FASTA), "-g", g.path(dataset.GFF3), "-O", "v", vcf}
	u, _, err := b.run(ctx, command{cores: []int{b.core}, args: args, stdout: out})
	return u, err
}

func (b *bench) sorted(ctx context.Context) error {
	if _, err := exec.LookPath("bcftools"); err != nil {
		return fmt.Errorf("%w (Debian, Ubuntu: apt-get install bcftools)", err)
	}
	g, _, err := b.release(ctx, withVariants)
	if err != nil {
		return err
	}

	one := []int{b.core}
	var (
		plain    = annotation{"`origin annotate`", withGenes, false, one}
		twoCores = annotation{"on two cores", withGenes, false, []int{b.core, b.secondCore}}
		named    = annotation{"with HGVS", withGenes, true, one}
		complete = annotation{"with HGVS and known variants", withVariants, true, one}
	)

	compared, err := b.checkAnnotations(ctx, g, plain, twoCores, complete) // bcftools also indexes the FASTA file
	if err != nil {
		return err
	}
	peer, err := b.bcftools(ctx, g, g.path(dataset.PersonVCF), nil)
	if err != nil {
		return err
	}

	t := table{title: "A sorted genome", head: []string{"Program", "CPU", "Wall", "Variants a second", "Speed", "Memory"}}
	addRow := func(name string, u usage) {
		t.add(name, duration(u.CPU), duration(u.Wall), figure(float64(g.PersonVariants)/u.Wall.Seconds()),
			times(ratio(peer.Wall, u.Wall)), mebibytes(u.Peak))
	}
	addRow("`bcftools csq -l`", peer)

	took := map[string]usage{}
	for _, a := range []annotation{plain, twoCores, named, complete} {
		u, err := b.annotate(ctx, a, g.path(dataset.PersonVCF), g.PersonVariants, nil)
		if err != nil {
			return err
		}
		took[a.name] = u
		addRow(a.name, u)
	}

	extra, err := b.costOfDensity(ctx, g, named, complete)
	if err != nil {
		return err
	}
	projected := took[named.name].CPU + extra*time.Duration(g.PersonVariants)

	var ours, theirs byteCount // in runs of their own, because a pipe costs time
	if _, err := b.annotate(ctx, twoCores, g.path(dataset.PersonVCF), g.PersonVariants, &ours); err != nil {
		return err
	}
	if _, err := b.bcftools(ctx, g, g.path(dataset.PersonVCF), &theirs); err != nil {
		return err
	}

	t.note = fmt.Sprintf("%s variants, VCF to VCF, from process start, one run each. The output goes to /dev/null. "+
		"It has %.0f MB from `origin annotate`, and %.0f MB from bcftools. "+
		"A variant in a gene has %s transcript rows. In a sample, %s coding consequences agree with bcftools.\n\n"+
		"95 %% of the variants are known, but only %s lie among others at one in 3 bp. There, known variants add %s to "+
		"each. At that density everywhere, the last row would take %s of CPU: %s the speed of bcftools.",
		count(g.PersonVariants), float64(ours)/1e6, float64(theirs)/1e6,
		figure(ratio(g.RowsInsideGenes, g.PersonVariantsInGenes)), count(compared),
		count(g.PersonVariantsDense), duration(extra), duration(projected), times(ratio(peer.CPU, projected)))
	fmt.Fprint(b.out, &t)

	b.wantAtLeast("a sorted genome, against bcftools", ratio(peer.CPU, took[plain.name].CPU), 1, "×")
	b.wantAtLeast("the same with HGVS and known variants", ratio(peer.CPU, took[complete.name].CPU), 0.33, "×")
	b.wantAtLeast("the same, projected to dense known variants everywhere", ratio(peer.CPU, projected), 0.33, "×")
	b.wantAtLeast("two cores against one", ratio(took[plain.name].Wall, took[twoCores.name].Wall), 1.7, "×")
	return nil
}

// byteCount counts the bytes that are written to it.
type byteCount int64

func (n *byteCount) Write(b []byte) (int, error) {
	*n += byteCount(len(b))
	return len(b), nil
}

// costOfDensity returns the CPU time that known variants add to each variant in the dense stretches.
func (b *bench) costOfDensity(ctx context.Context, g generated, without, with annotation) (time.Duration, error) {
	var differences []time.Duration
	for range min(b.starts, 3) {
		less, err := b.annotate(ctx, without, g.path(dataset.DenseVCF), g.PersonVariantsDense, nil)
		if err != nil {
			return 0, err
		}
		more, err := b.annotate(ctx, with, g.path(dataset.DenseVCF), g.PersonVariantsDense, nil)
		if err != nil {
			return 0, err
		}
		differences = append(differences, more.CPU-less.CPU)
	}
	return max(harness.Median(differences), 0) / time.Duration(g.PersonVariantsDense), nil
}
