package scores

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"mirrornet/pkg/test/kit/tabixtest"
)

// BenchmarkFind looks up 200 variants in a table as dense as CADD's, with three lines per base.
func BenchmarkFind(b *testing.B) {
	const bases = 200_000
	var table bytes.Buffer
	table.WriteString("#Chrom\tPos\tRef\tAlt\tRawScore\tPHRED\n")
	for i := 1; i <= bases; i++ {
		for _, alt := range "CGT" {
			fmt.Fprintf(&table, "7\t%d\tA\t%c\t%.6f\t%.3f\n", 1_000_000+i, alt, float64(i%7919)/1000, float64(i*31%4001)/100)
		}
	}
	dir := b.TempDir()
	tabixtest.Write(b, filepath.Join(dir, "cadd.gz"), table.String(), 1, 2, 2)
	file := filepath.Join(dir, "scores.yaml")
	if err := os.WriteFile(file, []byte("CADD: {file: cadd.gz}"), 0o600); err != nil {
		b.Fatal(err)
	}
	sources, err := Open(file)
	if err != nil {
		b.Fatal(err)
	}
	defer Close(sources)
	for _, step := range []int{1, 100, 997} { // from adjacent to scattered variants
		b.Run(fmt.Sprintf("%d bases apart", step), func(b *testing.B) {
			before := cpuTime(b)
			defer func() { b.ReportMetric(float64(cpuTime(b)-before)/float64(b.N*200), "cpu-ns/variant") }()
			for b.Loop() {
				for i := range 200 {
					rows, err := sources[0].Find(b.Context(), "7", variant(1_000_001+i*step, "A", "C"))
					if err != nil || len(rows) != 1 {
						b.Fatal(rows, err)
					}
				}
			}
		})
	}
}

// cpuTime returns the process's CPU time in nanoseconds.
func cpuTime(b *testing.B) int64 {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return u.Utime.Nano() + u.Stime.Nano()
}
