//go:build linux

package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"mirrornet/pkg/test/bench/internal/harness"
)

// program is one of the compared annotators.
type program struct {
	name string
	once bool // slow; measured in one round only
	// run annotates the variants file, writes the output file, and returns the CPU time used.
	run func(ctx context.Context, variants, output string) (time.Duration, error)
}

const (
	inProcess = "engine, with HGVS, in JSON"
	overHTTP  = "origin serve, batches of 1,000"
	toVCF     = "origin annotate, VCF to VCF, without HGVS"
	bcftools  = "bcftools csq, without HGVS"
	snpEff    = "SnpEff, with HGVS"
)

// programs returns the installed programs.
func (r *rig) programs(ctx context.Context) ([]program, error) {
	if _, err := r.postFile(ctx, r.file("some.vcf"), os.DevNull); err != nil { // warm the origin's cache
		return nil, err
	}

	list := []program{
		{inProcess, false, func(ctx context.Context, variants, output string) (time.Duration, error) {
			return r.run(ctx, output, self(), "engine", r.file("genes.sqlite"), variants)
		}},
		{overHTTP, false, r.postFile},
		{toVCF, false, func(ctx context.Context, variants, output string) (time.Duration, error) {
			return r.run(ctx, output, r.origin, "annotate", "--quiet", "--db", r.file("genes.sqlite"), variants)
		}},
	}

	if err := harness.Need("bcftools", "bcftools"); err != nil {
		fmt.Fprintln(r.out, "skipped:", err)
	} else {
		list = append(list, program{bcftools, false, func(ctx context.Context, variants, output string) (time.Duration,
			error) {
			return r.run(ctx, output, "bcftools", "csq", "-l", "-f", "genome.fa", "-g", "genes.gff3", "-O", "v", variants)
		}})
	}

	if err := harness.Need("snpEff", "snpeff"); err != nil {
		fmt.Fprintln(r.out, "skipped:", err)
		return list, nil
	}
	if _, err := os.Stat(r.file("snpeff")); err != nil {
		if err := r.buildSnpEff(ctx); err != nil {
			return nil, err
		}
	}
	return append(list, program{snpEff, true, func(ctx context.Context, variants, output string) (time.Duration, error) {
		return r.snpEff(ctx, output, "ann", "-noStats", "bench", variants)
	}}), nil
}

// snpEff runs SnpEff with downloads and usage reporting turned off.
func (r *rig) snpEff(ctx context.Context, output, command string, args ...string) (time.Duration, error) {
	return r.run(ctx, output, "snpEff",
		append([]string{"-Xmx2g", command, "-noLog", "-nodownload", "-c", r.file("snpEff.config")}, args...)...)
}

// standardCode returns the standard genetic code in SnpEff's configuration syntax.
func standardCode() string {
	const bases, residues = "TCAG", "FFLLSSSSYY**CC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG"
	var list []string
	for i, aa := range residues {
		codon := string([]byte{bases[i/16], bases[i/4%4], bases[i%4]}) + "/" + string(aa)
		if aa == 'M' {
			codon += "+"
		}
		list = append(list, codon)
	}
	return strings.Join(list, ", ")
}

func (r *rig) buildSnpEff(ctx context.Context) error {
	err := file(r.dir, "snpEff.config", func(w *bufio.Writer) {
		fmt.Fprintf(w, "data.dir = %s\nbench.genome : bench\ncodon.Standard : %s\n", r.file("snpeff"), standardCode())
	})
	if err != nil {
		return err
	}
	folder := r.file("snpeff/bench")
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	for name, link := range map[string]string{"genome.fa": "sequences.fa", "genes.gff3": "genes.gff"} {
		if err := os.Symlink(r.file(name), folder+"/"+link); err != nil {
			return err
		}
	}
	_, err = r.snpEff(ctx, os.DevNull, "build", "-gff3", "-noCheckCds", "-noCheckProtein", "bench")
	return err
}

// cost is the CPU time for startup and for one variant.
type cost struct{ start, variant time.Duration }

// measure runs a program on the short file and on the full file.
func (r *rig) measure(ctx context.Context, p program) (cost, error) {
	short, err := p.run(ctx, r.file("some.vcf"), os.DevNull)
	if err != nil {
		return cost{}, err
	}
	long, err := p.run(ctx, r.file("all.vcf"), os.DevNull)
	few := (len(r.changes) + every - 1) / every
	each := (long - short) / time.Duration(len(r.changes)-few)
	return cost{short - each*time.Duration(few), each}, err
}
