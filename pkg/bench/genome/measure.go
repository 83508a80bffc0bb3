//go:build linux

package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"text/tabwriter"
	"time"
)

// cost holds the times of a program's fastest run, and the peak memory of all its runs.
type cost struct {
	wall, cpu   time.Duration
	residentKiB int64
}

// compare measures both programs on one genome, and prints a table.
func compare(ctx context.Context, o options, in input, out io.Writer) error {
	var origin, gffread cost
	for range o.rounds {
		err := gffread.measure(in, func(dir string) *exec.Cmd {
			return exec.CommandContext(ctx, "gffread", "-g", in.fasta,
				"-w", filepath.Join(dir, "cdna.fa"), "-y", filepath.Join(dir, "pep.fa"), in.annotation)
		})
		if err != nil {
			return err
		}

		err = origin.measure(in, func(dir string) *exec.Cmd {
			return exec.CommandContext(ctx, o.origin, "load", "--annotation", in.annotation, "--fasta", in.fasta,
				"--species", "bench_genome", "--assembly", "bench1", "--db", filepath.Join(dir, "genome.sqlite"))
		})
		if err != nil {
			return err
		}
	}

	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(t, "%s\tseconds\tCPU seconds\tpeak MiB\t\n", in.name)
	origin.print(t, "origin load --annotation")
	gffread.print(t, "gffread -w -y")
	fmt.Fprintf(t, "origin / gffread\t%.2f\t%.2f\t%.2f\t\n\n", origin.wall.Seconds()/gffread.wall.Seconds(),
		origin.cpu.Seconds()/gffread.cpu.Seconds(), float64(origin.residentKiB)/float64(gffread.residentKiB))
	return t.Flush()
}

func (c *cost) print(w io.Writer, name string) {
	fmt.Fprintf(w, "%s\t%.2f\t%.2f\t%d\t\n", name, c.wall.Seconds(), c.cpu.Seconds(), c.residentKiB>>10)
}

// measure runs a command that writes to an empty folder, and adds the run to c.
func (c *cost) measure(in input, command func(dir string) *exec.Cmd) error {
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

	if c.wall == 0 || wall < c.wall {
		c.wall = wall
		c.cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	c.residentKiB = max(c.residentKiB, int64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss))
	return nil
}
