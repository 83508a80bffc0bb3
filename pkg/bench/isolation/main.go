// Command isolation measures what slow and greedy clients cost an ordinary one ("make bench-isolation"). Its -h
// explains the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/bench/internal/harness"
)

const description = `This benchmark measures what slow and greedy clients cost an ordinary one.

For each HTTP version it starts an edge and times an ordinary client, first alone and then beside a
crowd: paused downloads, slow readers and one client that floods misses. Each client has its own
connection and loopback address, which needs Linux. The exit code is 1 if a line fails.`

var (
	program   = flag.String("edge", "bin/edge", "path of the edge binary")
	versions  = flag.String("http", "1.1,2,3", "HTTP versions to measure")
	paused    = flag.Int("paused", 500, "number of paused downloads")
	slow      = flag.Int("slow", 500, "number of slow readers")
	rate      = flag.Int("rate", 10_000, "bytes per second of a slow reader")
	size      = flag.Int("size", 3_000_000, "bytes of a large response; one above 16 MiB is never cached")
	flood     = flag.Int("flood", 32, "concurrent misses of the flooding client")
	delay     = flag.Duration("delay", 20*time.Millisecond, "time that the origin takes for a small response")
	workers   = flag.Int("workers", 0, "small responses that the origin works on at once; 0: no limit")
	originTLS = flag.Bool("origin-http2", false, "reach the origin by HTTP/2, like another edge")
	memory    = flag.Int64("memory", 256, "cache.memory in MiB")
	duration  = flag.Duration("time", 5*time.Second, "length of each measurement")
)

// maxRatio is how much the crowd may raise the ordinary client's medians.
const maxRatio = 2

func main() {
	harness.Describe(flag.CommandLine, description)
	flag.Parse()

	harness.Main("bench-isolation", func(ctx context.Context) error { return run(ctx, flag.Args()) })
}

// run measures each version. edgeFlags go to "edge serve".
func run(ctx context.Context, edgeFlags []string) error {
	if min(*paused, *slow, *flood, *workers) < 0 || min(*rate, *size, int(*memory), int(*duration)) < 1 {
		return errors.New("-rate, -size, -memory and -time must be positive, and no number may be negative")
	}

	failed := 0
	for version := range strings.SplitSeq(*versions, ",") {
		if !slices.Contains([]string{"1.1", "2", "3"}, version) {
			return fmt.Errorf("-http: %q is not a version; write 1.1, 2 or 3", version)
		}

		fmt.Printf("HTTP/%s beside %d paused downloads, %d readers at %d kB/s and a flood of misses\n",
			version, *paused, *slow, *rate/1000)
		got, err := measure(ctx, version, edgeFlags)
		if err != nil {
			return fmt.Errorf("HTTP/%s: %w", version, err)
		}

		for _, l := range got.lines() {
			verdict := "ok"
			if !l.ok {
				verdict = "FAILED"
				failed++
			}
			fmt.Printf("  %-7s%-18s%s\n", verdict, l.name, l.text)
		}
		fmt.Printf("  The crowd took %.0f s to arrive, and %d MiB on disk. The flood sent %d requests; %d failed.\n\n",
			got.arrival.Seconds(), got.spilled>>20, got.flooded, got.refused)
	}

	if failed > 0 {
		return fmt.Errorf("%d lines failed", failed)
	}
	return nil
}

// result holds the measurements of one version.
type result struct {
	alone, arriving, beside samples // of the ordinary client
	arrival                 time.Duration
	flooded, refused        int64
	crowdErrors             []error
	cached                  bool
	peak, spilled           int64 // bytes
}

type line struct {
	name, text string
	ok         bool
}

func (r result) lines() []line {
	failures := slices.Concat(r.alone.errors, r.arriving.errors, r.beside.errors)
	requests := r.alone.count() + r.arriving.count() + r.beside.count()
	promise := *memory<<20*5/4 + 128<<20

	return []line{
		{"failed requests", describe(failures, requests), len(failures) == 0},
		compare("median of hits", r.alone.hits, r.arriving.hits, r.beside.hits),
		compare("median of misses", r.alone.misses, r.arriving.misses, r.beside.misses),
		{"large response", map[bool]string{true: "cached", false: "not cached"}[r.cached], r.cached},
		{"peak memory", fmt.Sprintf("%d MiB of %d MiB", r.peak>>20, promise>>20), r.peak <= promise},
		{"broken downloads", describe(r.crowdErrors, *paused+*slow), len(r.crowdErrors) == 0},
	}
}

func describe(failures []error, total int) string {
	text := fmt.Sprintf("%d of %d", len(failures), total)
	if len(failures) > 0 {
		text += "; the first: " + failures[0].Error()
	}
	return text
}

func compare(name string, alone, arriving, beside []time.Duration) line {
	ratio := median(beside) / median(alone)
	text := fmt.Sprintf("%.2f ms alone, %.2f ms beside them: %.2f × (%.2f ms while they arrive)",
		median(alone), median(beside), ratio, median(arriving))
	return line{name, text, len(beside) > 0 && ratio <= maxRatio}
}

// median returns milliseconds, or 0 without samples.
func median(times []time.Duration) float64 { return harness.Median(times).Seconds() * 1000 }
