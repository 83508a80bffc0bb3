//go:build linux

package main

// This file writes the real data as each program reads it.

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/test/bench/internal/excerpt"
)

// listedPerCopy is the length of a shuffled list for each copy of the real data.
const listedPerCopy = 2000

// prepareReal writes and loads the files of the jobs. It returns the number of all variants, and of those in a list.
func (r *rig) prepareReal(ctx context.Context) (sorted, listed int, err error) {
	stretch, err := excerpt.Read(r.real, math.MaxInt)
	if err != nil {
		return 0, 0, err
	}

	variants := stretch.VariantsOn(r.copies)
	shuffled := excerpt.Shuffled(variants)
	listed = listedPerCopy * r.copies

	err = errors.Join(stretch.WriteGenome(r.dir, r.copies),
		file(r.dir, "sorted.vcf", func(w *bufio.Writer) { stretch.WriteVCF(w, r.copies, variants) }),
		file(r.dir, "shuffled.vcf", func(w *bufio.Writer) { stretch.WriteVCF(w, r.copies, shuffled) }),
		file(r.dir, "known.vcf", func(w *bufio.Writer) { r.writeKnown(w, stretch, variants) }),
		r.writeList("rsids.txt", excerpt.RSIDs(shuffled, listed)))
	if err != nil {
		return 0, 0, err
	}

	if err := r.loadReal(ctx); err != nil {
		return 0, 0, err
	}
	return len(variants), listed, r.writeNames(ctx, listed)
}

// writeKnown writes the known ones among some variants, with made-up frequencies.
func (r *rig) writeKnown(w *bufio.Writer, stretch *excerpt.Stretch, variants []excerpt.Variant) {
	stretch.WriteHeader(w, r.copies, "AF A Float")
	random := rand.New(rand.NewPCG(r.seed, 1))

	for _, v := range variants {
		if !v.IsKnown() {
			continue
		}

		var frequencies []string
		for range strings.SplitSeq(v.Alt, ",") {
			frequencies = append(frequencies, fmt.Sprintf("%.3f", random.Float64()/2))
		}
		fmt.Fprintf(w, "%sAF=%s\n", v.VCFColumns(v.RSID()), strings.Join(frequencies, ","))
	}
}

// loadReal compresses and indexes the sorted files, as bcftools annotate needs them. It then loads the folder genes, and
// the folder known, which also has the known variants.
func (r *rig) loadReal(ctx context.Context) error {
	// An older program may not read what a newer one loads.
	load := []string{cmp.Or(r.baseline, r.origin), "load", "--annotation", "genes.gtf", "--fasta", "genome.fa",
		"--species", "homo_sapiens", "--assembly", "GRCh38"}

	for _, args := range [][]string{
		{"bcftools", "view", "-O", "z", "-o", "sorted.vcf.gz", "sorted.vcf"}, {"bcftools", "index", "sorted.vcf.gz"},
		{"bcftools", "view", "-O", "z", "-o", "known.vcf.gz", "known.vcf"}, {"bcftools", "index", "known.vcf.gz"},
		slices.Concat(load, []string{"--db", "genes/"}),
		slices.Concat(load, []string{"--db", "known/", "--variants", "known.vcf.gz"}),
	} {
		if _, err := r.run(ctx, os.DevNull, args[0], args[1:]...); err != nil {
			return err
		}
	}
	return nil
}

var nameOnTranscript = regexp.MustCompile(`ENST[\d.]+:[cn]\.[^|]+`)

// writeNames writes the HGVS names of n random variants, each on one of its transcripts.
func (r *rig) writeNames(ctx context.Context, n int) error {
	output, err := r.outputOf(ctx, r.origin, "annotate", "--quiet", "--db", "genes", "--hgvs", "shuffled.vcf")
	if err != nil {
		return err
	}

	var names []string
	random := rand.New(rand.NewPCG(r.seed, 2))
	for line := range bytes.Lines(output) {
		if len(names) == n {
			break
		}
		if all := nameOnTranscript.FindAll(line, -1); len(all) > 0 {
			names = append(names, string(all[random.IntN(len(all))]))
		}
	}
	return r.writeList("names.txt", names)
}

func (r *rig) writeList(name string, lines []string) error {
	return os.WriteFile(r.file(name), []byte(strings.Join(lines, "\n")+"\n"), 0o644)
}
