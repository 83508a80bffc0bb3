// Command mirror measures "origin serve --upstream" in front of a stand-in for rest.ensembl.org ("make bench-mirror").
// Its -h explains the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	"mirrornet/pkg/test/bench/internal/harness"
	"mirrornet/pkg/test/sim/standin"
)

const description = `This benchmark measures "origin serve --upstream" in front of a stand-in for rest.ensembl.org.

Many jobs look up different IDs, at the mirror alone and then through an edge. Then the stand-in
ends, all processes are killed and started again, and the jobs run once more. The command checks
each body, and fails unless all conditions hold. Everything runs on loopback.

The stand-in allows 15 requests a second, and fails 2% of them. Its delay is an assumption: 100 ms,
and 1 ms for each ID of a POST.

The benchmark needs memcached, for the mirror behind an edge.`

type options struct {
	bin                 string
	ids, jobs, sample   int
	factor, errors      float64
	delay, elementDelay time.Duration
	seed                uint64
	limit               time.Duration
}

func main() {
	var o options
	flag.StringVar(&o.bin, "bin", "bin", "folder of the edge and origin binaries")
	flag.IntVar(&o.ids, "ids", 10_000, "number of different IDs")
	flag.IntVar(&o.jobs, "jobs", 200, "number of jobs; each sends one request at a time")
	flag.IntVar(&o.sample, "sample", 90, "number of IDs that measure the direct rate")
	flag.Float64Var(&o.factor, "factor", 20, "required multiple of the direct rate")
	flag.Float64Var(&o.errors, "errors", 0.02, "share of the stand-in's responses that are 5xx")
	flag.DurationVar(&o.delay, "delay", 100*time.Millisecond, "the stand-in's time for a request")
	flag.DurationVar(&o.elementDelay, "element-delay", time.Millisecond, "its further time for each ID of a POST")
	flag.Uint64Var(&o.seed, "seed", 1, "selects the responses that are 5xx")
	flag.DurationVar(&o.limit, "limit", 2*time.Minute, "time after which a run is given up")
	harness.Describe(flag.CommandLine, description)
	flag.Parse()

	harness.Main("bench-mirror", func(ctx context.Context) error { return run(ctx, o, os.Stdout) })
}

// bench prints a row for each run, and collects the conditions that do not hold.
type bench struct {
	options
	out      io.Writer
	rig      *rig
	server   *standin.Server
	lookups  []lookup
	direct   float64 // IDs per second
	failures []error
}

func run(ctx context.Context, o options, out io.Writer) error {
	if min(o.ids, o.jobs, o.sample) < 1 {
		return errors.New("-ids, -jobs and -sample must be at least 1")
	}

	r, err := newRig(ctx, o.bin)
	if err != nil {
		return err
	}
	defer r.close()

	source, err := r.startSource(o.ids)
	if err != nil {
		return err
	}

	b := &bench{options: o, out: out, rig: r}
	b.lookups, err = readLookups(ctx, source, o.ids)
	if err != nil {
		return err
	}

	config := standin.Config{Origin: standin.Proxy(source), Delay: o.delay, ElementDelay: o.elementDelay,
		ServerErrors: o.errors, Seed: o.seed}
	fmt.Fprintf(out, "%d jobs look up %d IDs by GET, and retry only after 429. The stand-in takes %v for a request and "+
		"%v for each ID of a POST.\n%g %% of its responses are 5xx.\n\n", o.jobs, o.ids, o.delay, o.elementDelay,
		100*o.errors)
	fmt.Fprintln(out, "| run | right bodies | seconds | IDs a second | × direct | stand-in: requests | IDs | 5xx | 429 |")
	fmt.Fprintln(out, "|---|---|---|---|---|---|---|---|---|")

	b.measureDirect(ctx, config)

	for _, step := range []func(context.Context, standin.Config) error{b.mirrorAlone, b.withEdge} {
		if err := step(ctx, config); err != nil {
			return err
		}
	}
	if err := b.afterKills(ctx); err != nil {
		return err
	}

	return errors.Join(b.failures...)
}

// startStandIn names a release, as the public server does. A generated genome has none.
func startStandIn(config standin.Config) *standin.Server {
	server := standin.Start(config)
	server.SetRelease(115, nil)

	return server
}

// measureDirect asks at the published limit of 15 requests a second. Jobs that wait after each 429 would be slower.
// A 5xx counts as an answer.
func (b *bench) measureDirect(ctx context.Context, config standin.Config) {
	b.server = startStandIn(config)
	defer b.server.Close()

	sample := b.lookups[:min(b.sample, len(b.lookups))]
	result := load{url: b.server.URL, jobs: b.jobs, every: time.Second / 15}.run(ctx, sample)

	b.direct = float64(len(sample)) / result.took.Seconds()
	b.printRow("directly, 15 a second", result, b.server.Log())
}

func (b *bench) mirrorAlone(ctx context.Context, config standin.Config) error {
	b.server = startStandIn(config)
	defer b.server.Close()

	if err := b.rig.startMirror(b.server.URL, "alone"); err != nil {
		return err
	}

	b.runTwice(ctx, "mirror", b.rig.mirrorURL())
	b.rig.kill("mirror")

	return nil
}

func (b *bench) withEdge(ctx context.Context, config standin.Config) error {
	b.server = startStandIn(config)
	defer b.server.Close()

	if err := b.startNetwork(); err != nil {
		return err
	}

	b.runTwice(ctx, "edge and mirror", b.rig.edgeURL())

	return nil
}

func (b *bench) startNetwork() error {
	if err := b.rig.startMirror(b.server.URL, "behind-edge"); err != nil {
		return err
	}

	return b.rig.startEdge()
}

// afterKills runs without the stand-in, on what the processes have left on disk.
func (b *bench) afterKills(ctx context.Context) error {
	b.rig.kill("source", "edge", "memcached", "mirror")
	if err := b.startNetwork(); err != nil {
		return err
	}

	b.runOnce(ctx, "no stand-in, all killed: edge", b.rig.edgeURL())
	b.runOnce(ctx, "no stand-in, all killed: mirror", b.rig.mirrorURL())

	b.rig.kill("edge", "memcached", "mirror")
	if err := b.rig.startEdge(); err != nil {
		return err
	}

	b.runOnce(ctx, "killed again: edge without mirror", b.rig.edgeURL())

	return nil
}

// runTwice runs the jobs on an empty cache, and then on a full one.
func (b *bench) runTwice(ctx context.Context, name, url string) {
	result, _ := b.runOnce(ctx, name+", first run", url)
	if result.rate() < b.factor*b.direct {
		b.fail("%s: %.1f × the direct rate, want %g", name, result.rate()/b.direct, b.factor)
	}

	_, log := b.runOnce(ctx, name+", second run", url)
	if len(log.IDs()) > 0 {
		b.fail("%s: the second run asked the stand-in for %d IDs", name, len(log.IDs()))
	}
}

func (b *bench) runOnce(ctx context.Context, name, url string) (result, standin.Log) {
	ctx, cancel := context.WithTimeout(ctx, b.limit)
	defer cancel()

	result := load{url: url, jobs: b.jobs}.run(ctx, b.lookups)
	log := b.server.Log()
	b.server.ResetLog()
	b.printRow(name, result, log)

	if result.right < result.asked {
		b.fail("%s: %d IDs lack the right body; the first: %v", name, result.asked-result.right, result.err)
	}

	refused := log.Count(http.StatusTooManyRequests)
	if refused > 0 {
		b.fail("%s: the stand-in sent 429 %d times", name, refused)
	}

	return result, log
}

func (b *bench) fail(format string, args ...any) {
	b.failures = append(b.failures, fmt.Errorf(format, args...))
}

func (b *bench) printRow(name string, r result, log standin.Log) {
	serverErrors := 0
	for _, request := range log {
		if request.Status >= http.StatusInternalServerError {
			serverErrors++
		}
	}

	fmt.Fprintf(b.out, "| %s | %d of %d | %.1f | %.0f | %.1f | %d | %d | %d | %d |\n", name, r.right, r.asked,
		r.took.Seconds(), r.rate(), r.rate()/b.direct, len(log), len(log.IDs()), serverErrors,
		log.Count(http.StatusTooManyRequests))
}
