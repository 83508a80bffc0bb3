//go:build linux

package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"mirrornet/pkg/test/kit/testproc"
)

// run is what one run of a program took.
type run struct {
	testproc.Usage
	written int64 // bytes in its output folder
}

// runs are the rounds of one program.
type runs []run

// median returns the run with the median CPU time.
func (r runs) median() run {
	sorted := slices.SortedFunc(slices.Values(r), func(a, b run) int { return cmp.Compare(a.CPU, b.CPU) })
	return sorted[len(sorted)/2]
}

// load returns the command that loads a genome into a data folder, as the README does.
func load(o options, in input, more ...string) func(dir string) []string {
	return func(dir string) []string {
		return append([]string{o.origin, "load", "--annotation", in.annotation, "--fasta", in.fasta,
			"--species", "bench_genome", "--assembly", "bench1", "--db", dataIn(dir)}, more...)
	}
}

// dataIn returns the data folder that a load writes in dir.
func dataIn(dir string) string { return filepath.Join(dir, "data") + "/" }

// compare measures both programs on one genome, and prints a table.
func compare(ctx context.Context, o options, in input, out io.Writer) error {
	var originRuns, gffreadRuns runs
	for range o.rounds {
		err := gffreadRuns.measure(ctx, in, func(dir string) []string {
			return []string{"gffread", "-g", in.fasta,
				"-w", filepath.Join(dir, "cdna.fa"), "-y", filepath.Join(dir, "pep.fa"), in.annotation}
		})
		os.Remove(in.fasta + ".fai") // gffread must not find it in the next round
		if err != nil {
			return err
		}

		err = originRuns.measure(ctx, in, load(o, in))
		if err != nil {
			return err
		}
	}

	return printTable(out, in.name, "origin load --annotation", originRuns.median(), "gffread -w -y", gffreadRuns.median())
}

// printTable prints the runs of two commands, and their ratios.
func printTable(out io.Writer, title, originCommand string, origin run, peerCommand string, peer run) error {
	peerName, _, _ := strings.Cut(peerCommand, " ")

	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(t, "%s\tseconds\tCPU seconds\tpeak MiB\t\n", title)
	origin.print(t, originCommand)
	peer.print(t, peerCommand)
	fmt.Fprintf(t, "origin / %s\t%.2f\t%.2f\t%.2f\t\n\n", peerName, origin.Wall.Seconds()/peer.Wall.Seconds(),
		origin.CPU.Seconds()/peer.CPU.Seconds(), float64(origin.PeakKiB)/float64(peer.PeakKiB))
	return t.Flush()
}

func (r run) print(w io.Writer, name string) {
	fmt.Fprintf(w, "%s\t%.2f\t%.2f\t%d\t\n", name, r.Wall.Seconds(), r.CPU.Seconds(), r.PeakKiB>>10)
}

// measure runs a command that writes to an empty folder, and adds the run to r.
func (r *runs) measure(ctx context.Context, in input, command func(dir string) []string) error {
	dir, err := os.MkdirTemp(filepath.Dir(in.fasta), "output")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	usage, _, err := testproc.Run(ctx, testproc.Command{Args: command(dir)})
	if err != nil {
		return err
	}

	written, err := fileBytes(dir)
	if err != nil {
		return err
	}

	*r = append(*r, run{usage, written})
	return nil
}

// fileBytes returns the size of the files in a folder and its subfolders.
func fileBytes(dir string) (total int64, err error) {
	err = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}

		info, err := entry.Info()
		if err != nil {
			return err
		}
		total += info.Size()
		return nil
	})
	return total, err
}
