//go:build linux

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"text/tabwriter"

	"github.com/biogo/hts/bgzf"

	"mirrornet/pkg/test/bench/internal/harness"
)

// variantFiles are the generated VCF files. The first two show how the cost grows with ten times the records.
var variantFiles = []struct {
	name    string
	spacing int // bases from one variant to the next
	bgzip   bool
}{
	{"bgzip, read in place", 30, true},
	{"bgzip, read in place", 3, true},
	{"plain, copied", 3, false},
}

// measureVariants loads a genome with each of variantFiles, and prints what the variants add to the genome's own cost.
func measureVariants(ctx context.Context, o options, in input, out io.Writer) error {
	alone, err := medianLoad(ctx, o, in)
	if err != nil {
		return err
	}

	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(t, "known variants on %s\trecords\tadded CPU seconds\tpeak MiB\tbytes a variant\t\n", in.name)

	path := in.fasta + ".vcf"
	defer os.Remove(path)

	for _, file := range variantFiles {
		records, err := createVCF(path, in.fasta, file.spacing, file.bgzip)
		if err != nil {
			return err
		}

		with, err := medianLoad(ctx, o, in, "--variants", path)
		if err != nil {
			return err
		}

		fmt.Fprintf(t, "%s\t%d\t%.1f\t%d\t%.0f\t\n", file.name, records, (with.CPU - alone.CPU).Seconds(),
			with.PeakKiB>>10, float64(with.written-alone.written)/float64(records))
	}
	return t.Flush()
}

func medianLoad(ctx context.Context, o options, in input, more ...string) (run, error) {
	var all runs
	for range o.rounds {
		if err := all.measure(ctx, in, load(o, in, more...)); err != nil {
			return run{}, err
		}
	}
	return all.median(), nil
}

// createVCF writes a sorted file of substitutions, and returns their number.
func createVCF(path, fastaPath string, spacing int, bgzip bool) (records int, err error) {
	fasta, err := os.Open(fastaPath)
	if err != nil {
		return 0, err
	}
	defer fasta.Close()

	err = harness.Create(path, func(w *bufio.Writer) error {
		if !bgzip {
			records, err = writeVCF(w, fasta, spacing)
			return err
		}

		compressed := bgzf.NewWriter(w, 1)
		records, err = writeVCF(compressed, fasta, spacing)
		return errors.Join(err, compressed.Close())
	})
	return records, err
}

var transitions = map[rune]rune{'A': 'G', 'G': 'A', 'C': 'T', 'T': 'C'}

func writeVCF(to io.Writer, fasta io.Reader, spacing int) (records int, err error) {
	w := bufio.NewWriter(to)
	fmt.Fprint(w, "##fileformat=VCFv4.2\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n")

	sequence, position := "", 0
	lines := bufio.NewScanner(fasta)
	for lines.Scan() {
		header, isHeader := strings.CutPrefix(lines.Text(), ">")
		if isHeader {
			sequence, _, _ = strings.Cut(header, " ")
			position = 0
			continue
		}

		for _, base := range strings.ToUpper(lines.Text()) {
			position++
			alt, known := transitions[base]
			if !known || position%spacing != 0 {
				continue
			}

			// As in dbSNP, the IDs are not in the order of the positions. The modulus is prime, so they are distinct.
			records++
			id := int64(records) * 48_271 % 2_147_483_647
			fmt.Fprintf(w, "%s\t%d\trs%d\t%c\t%c\t.\tPASS\t.\n", sequence, position, id, base, alt)
		}
	}
	return records, errors.Join(lines.Err(), w.Flush())
}
