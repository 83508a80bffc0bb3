//go:build linux

package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"text/tabwriter"
	"time"
)

// run is what one run of a program took.
type run struct {
	wall, cpu   time.Duration
	residentKiB int64
	written     int64 // bytes in its output folder
}

// runs are the rounds of one program.
type runs []run

// median returns the run with the median wall time.
func (r runs) median() run {
	sorted := slices.SortedFunc(slices.Values(r), func(a, b run) int { return cmp.Compare(a.wall, b.wall) })
	return sorted[len(sorted)/2]
}

// load returns the command that loads a genome into a folder.
func load(ctx context.Context, o options, in input, more ...string) func(dir string) *exec.Cmd {
	return func(dir string) *exec.Cmd {
		args := []string{"load", "--annotation", in.annotation, "--fasta", in.fasta,
			"--species", "bench_genome", "--assembly", "bench1", "--db", filepath.Join(dir, "genome.sqlite")}
		return exec.CommandContext(ctx, o.origin, append(args, more...)...)
	}
}

// compare measures both programs on one genome, and prints a table.
func compare(ctx context.Context, o options, in input, out io.Writer) error {
	var originRuns, gffreadRuns runs
	for range o.rounds {
		err := gffreadRuns.measure(in, func(dir string) *exec.Cmd {
			return exec.CommandContext(ctx, "gffread", "-g", in.fasta,
				"-w", filepath.Join(dir, "cdna.fa"), "-y", filepath.Join(dir, "pep.fa"), in.annotation)
		})
		if err != nil {
			return err
		}

		err = originRuns.measure(in, load(ctx, o, in))
		if err != nil {
			return err
		}
	}

	origin, gffread := originRuns.median(), gffreadRuns.median()

	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(t, "%s\tseconds\tCPU seconds\tpeak MiB\t\n", in.name)
	origin.print(t, "origin load --annotation")
	gffread.print(t, "gffread -w -y")
	fmt.Fprintf(t, "origin / gffread\t%.2f\t%.2f\t%.2f\t\n\n", origin.wall.Seconds()/gffread.wall.Seconds(),
		origin.cpu.Seconds()/gffread.cpu.Seconds(), float64(origin.residentKiB)/float64(gffread.residentKiB))
	return t.Flush()
}

func (r run) print(w io.Writer, name string) {
	fmt.Fprintf(w, "%s\t%.2f\t%.2f\t%d\t\n", name, r.wall.Seconds(), r.cpu.Seconds(), r.residentKiB>>10)
}

// measure runs a command that writes to an empty folder, and adds the run to r.
func (r *runs) measure(in input, command func(dir string) *exec.Cmd) error {
	dir, err := os.MkdirTemp(filepath.Dir(in.fasta), "output")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	defer os.Remove(in.fasta + ".fai")

	cmd := command(dir)
	start := time.Now()
	output, err := cmd.CombinedOutput()
	wall := time.Since(start)
	if err != nil {
		return fmt.Errorf("%s: %w\n%s", cmd, err, output)
	}

	written, err := fileBytes(dir)
	if err != nil {
		return err
	}

	*r = append(*r, run{
		wall:        wall,
		cpu:         cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(),
		residentKiB: int64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss),
		written:     written,
	})
	return nil
}

// fileBytes returns the size of the files in a folder.
func fileBytes(dir string) (int64, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return 0, err
	}

	var total int64
	for _, entry := range entries {
		info, err := entry.Info()
		if err != nil {
			return 0, err
		}
		total += info.Size()
	}
	return total, nil
}
