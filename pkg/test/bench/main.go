//go:build linux

// Command bench compares the edge with HAProxy, nginx and Varnish as caches of one origin ("make bench"). Its -h
// explains the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/test/bench/internal/harness"
)

const description = `This benchmark compares the edge with HAProxy, nginx and Varnish as caches of one origin. "bench
api" measures the origin, and "bench load" the loading of dumps. With -baseline, another version of
the edge or the origin takes part in the same run.

The rows of real traffic are the default. The origin program answers a mix of requests for real
genomes. All servers share one core and take turns. Each body is compared with the origin's, and the
headers of each response must show the kind of hit or miss that the row is about.

The mix is for yeast and human chromosome 22: 65% lookups, 15% sequences, 10% overlaps and 10% /vep.
The median response has 0.3 kB. The client has 16 connections, and accepts gzip. Each ratio is the
median of the rounds' ratios. The row "replay" sends 12,000 requests to an empty cache. Of those, 2%
are batches, and 30% of the others respell a URL.

The other rows measure protocols and headers with made-up bodies. Each server runs alone on one
core. The load generator (wrk, h2load or a built-in one) and the origin share another. Each round
measures every server once, in rotating order. Hits must not reach the origin, misses must, and
bodies must match. Over HTTPS, all servers use one ECDSA P-256 certificate, TLS 1.3, X25519 and
AES-128-GCM. Varnish runs behind hitch. Caddy is the peer for HTTP/3 only. It has no cache, so it
serves a constant response.

The report shows medians and ranges. The load generator saturates before the fastest servers do, so
servers are compared by CPU time per request.

In "bench api", four connections ask, and MariaDB shares a core with the load generator. A request
counts only if the peer gives the same answer. The manual's peer is Ensembl's Perl server under
Starman, with four warmed-up workers. VEP is not measured.

All servers use loopback and a temporary directory in memory. They are stopped at exit, on Ctrl-C
and after -limit.

The benchmark needs nginx-light, haproxy, varnish and memcached. Without -genomes DIR, it uses the
sample. It also measures a mirror's stored answers. "-rows all" adds HTTPS, HTTP/2, HTTP/3, cookies,
rate limits and ranges, and needs wrk, caddy, hitch and nghttp2-client. "-rows disk-full -entries
100000" measures a restart with a full disk tier. "-baseline DIR" compares with the programs of
another version.`

// options are the flags.
type options struct {
	edge       string        // path of the binary
	origin     string        // path of the binary
	baseline   string        // absolute path of another version's binary, or empty
	duration   time.Duration // of one measurement, in whole seconds
	rounds     int
	requests   int      // in a round of real traffic
	genomes    string   // folder of real genomes
	profile    string   // folder for CPU profiles, or empty
	rows       []string // empty: all
	peers      []string
	geoIP      string // path of a database, or empty
	serverCore int
	loadCore   int
	entries    int    // responses to store in the rows memory and disk-full
	diskDir    string // parent of the disk caches, or empty
	out        string
	keep       bool // keep the temporary directory
}

func main() {
	if len(os.Args) > 1 {
		name, args := os.Args[1], os.Args[2:]
		benchmarks := map[string]func(context.Context, []string) error{"api": apiMain, "load": loadMain}
		if run := benchmarks[name]; run != nil {
			harness.Main("bench "+name, func(ctx context.Context) error { return run(ctx, args) })
			return
		}

		// The children of a benchmark leave signals unhandled, so SIGTERM ends them.
		children := map[string]func([]string) error{"origin": originMain, "pace": paceMain, "constant": constantMain,
			"handshakes": handshakesMain, floorName: floorMain, "h3load": h3loadMain}
		if run := children[name]; run != nil {
			if err := run(args); err != nil {
				fmt.Fprintf(os.Stderr, "bench %s: %v\n", name, err)
				os.Exit(1)
			}
			return
		}
	}

	var o options
	var rows, peers string
	var limit time.Duration
	flag.StringVar(&o.edge, "edge", "bin/edge", "path of the edge binary")
	flag.StringVar(&o.origin, "origin", "bin/origin", "path of the origin binary")
	flag.Func("baseline", "also measure `DIR`/edge and DIR/origin, another version, and print the ratio",
		o.baselineFlag("edge"))
	flag.StringVar(&o.genomes, "genomes", "../shared/genomes",
		"`DIR` with the genomes yeast and human-chr22; if it is missing, the sample genome is used")
	flag.IntVar(&o.requests, "requests", 3000, "different requests in a round of real traffic")
	flag.BoolFunc("quick", "a few seconds for each row: the same as -rounds 3 -requests 1000 -d 1s", func(string) error {
		o.rounds = 3
		o.requests = 1000
		o.duration = time.Second
		return nil
	})
	flag.StringVar(&o.profile, "profile", "", "write CPU profiles of the edge or mirror under real traffic to this "+
		"`DIR`;\ngo tool pprof DIR/ROW-* adds them up")
	flag.DurationVar(&o.duration, "d", 3*time.Second, "length of one measurement with made-up bodies, in whole seconds")
	flag.IntVar(&o.rounds, "rounds", 5, "measurements of each server in each row")
	flag.StringVar(&rows, "rows", realGroup, "comma-separated rows to measure, of\n"+strings.Join(rowNames(), ",")+
		"\nthe group "+realGroup+" selects the rows up to replay, and "+allGroup+" selects every row;\nthe group "+
		clientsGroup+" selects 1kB,10kB,304,500,logs,miss-1,miss-32 and all rows from https on")
	flag.StringVar(&peers, "peers", "haproxy,nginx,varnish,caddy",
		"servers to compare with; trafficserver is also supported")
	flag.StringVar(&o.geoIP, "geoip", "", "GeoIP database for the balancer row; the default is a generated one")
	flag.IntVar(&o.serverCore, "server-core", 0, "core of the server that is measured")
	flag.IntVar(&o.loadCore, "load-core", 1, "core of the load generator and the origin")
	flag.IntVar(&o.entries, "entries", 1_000_000, "responses to store in the rows memory and disk-full")
	flag.StringVar(&o.diskDir, "disk", "", "keep the caches of the rows with a disk in this `DIR` instead of /dev/shm")
	flag.StringVar(&o.out, "o", "", "also write the results to this file with .json and .md added")
	flag.BoolVar(&o.keep, "keep", false, "keep the directory with configurations and logs")
	flag.DurationVar(&limit, "limit", time.Hour, "time limit of the run")
	harness.Describe(flag.CommandLine, description)
	flag.Parse()
	o.rows, o.peers = words(rows), words(peers)

	harness.Main("bench", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("not done after %s; see -limit", limit))
		defer cancel()
		return bench(ctx, o, os.Stdout)
	})
}

func words(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
}

// check validates the options.
func (o options) check() error {
	names := append([]string{realGroup, clientsGroup, allGroup}, rowNames()...)
	for _, r := range o.rows {
		if !slices.Contains(names, r) {
			return fmt.Errorf("-rows: unknown row %s; choose from %s", r, strings.Join(names, ", "))
		}
	}
	for _, p := range o.peers {
		if !slices.Contains([]string{"haproxy", "nginx", "varnish", caddyName, "trafficserver"}, p) {
			return fmt.Errorf("-peers: unknown peer %s; choose from haproxy,nginx,varnish,caddy,trafficserver", p)
		}
	}
	switch {
	case o.duration < time.Second || o.duration%time.Second != 0:
		return errors.New("-d: wrk counts in whole seconds; write a duration such as 3s")
	case o.rounds < 1:
		return errors.New("-rounds: write 1 or more")
	case o.requests < 100:
		return errors.New("-requests: write 100 or more")
	case o.entries < 1:
		return errors.New("-entries: write 1 or more")
	case o.serverCore == o.loadCore:
		return errors.New("-load-core: server and load need a core each")
	}
	return nil
}

// bench measures the rows and prints them. If a row fails, bench measures the remaining rows and then returns an
// error.
func bench(ctx context.Context, o options, out io.Writer) error {
	if err := o.check(); err != nil {
		return err
	}
	r, err := newRig(ctx, o, out)
	if err != nil {
		return err
	}
	defer r.close()

	report := Report{Machine: r.machine(), Date: time.Now().UTC().Format(time.RFC3339), Duration: o.duration.String(),
		Rounds: o.rounds, Versions: r.versions}
	fmt.Fprint(out, report.Machine)

	if o.selectsMadeUp() {
		if err := errors.Join(r.setUpTLS(), r.startOrigin(ctx)); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(trafficRows(), o.selects) {
		if err := r.startRealOrigin(ctx); err != nil {
			return err
		}
		defer r.real.aged.Close()

		report.Data = r.real.data
		fmt.Fprintf(out, "The origin serves %s.\n", report.Data)
	}

	var failed []string
	for _, row := range rows() {
		if !o.selects(row) {
			continue
		}
		result := r.measureRow(ctx, row)
		if ctx.Err() != nil {
			break
		}
		fmt.Fprint(out, "\n", result.text())
		for _, s := range result.Servers {
			if s.Error != "" {
				failed = append(failed, row.name+" "+s.Server)
			}
		}
		report.Rows = append(report.Rows, result)
		if err := report.write(o.out); err != nil { // after each row, because the run may be interrupted
			return err
		}
	}
	fmt.Fprint(out, "\n", report.summary())
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if len(failed) > 0 {
		return fmt.Errorf("failed measurements: %s", strings.Join(failed, ", "))
	}
	return nil
}
