//go:build linux

package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"mirrornet/pkg/test/kit/testproc"
)

// apiOptions are the flags of "bench api".
type apiOptions struct {
	options
	program    string // path of the origin binary
	from       string // folder of dumps
	profileAll bool

	peer        string // address of another server of the same API
	connections int    // to each server, if there is a peer
}

// apiMain measures the origin on one core, with SQLite and with MariaDB. MariaDB shares the other core with the
// load generator. A plain net/http server with a 1 kB response shows the machine's speed.
func apiMain(ctx context.Context, args []string) error {
	o := apiOptions{serverCore: 0, loadCore: 1}
	var rows string
	f := flag.NewFlagSet("bench api", flag.ExitOnError)
	f.StringVar(&o.program, "origin", "bin/origin", "path of the origin binary")
	f.StringVar(&o.from, "from", "../shared/ensembl/test-genome-DBs",
		"directory of Ensembl's test databases; if it is missing, the sample genome is used")
	f.Func("baseline", "also measure `DIR`/origin, another version, with SQLite and print the ratio",
		o.baselineFlag("origin"))
	f.Func("peer", "measure the server at this `URL` beside the origin, and print the ratios", o.peerFlag)
	f.IntVar(&o.connections, "connections", 4, "connections to each server, with -peer")
	f.DurationVar(&o.duration, "d", 3*time.Second, "length of one measurement, in whole seconds")
	f.IntVar(&o.rounds, "rounds", 3, "measurements of each row")
	f.StringVar(&rows, "rows", "", "comma-separated name prefixes of the rows to measure; the default is all")
	f.IntVar(&o.serverCore, "server-core", 0, "core of the origin")
	f.IntVar(&o.loadCore, "load-core", 1, "core of the load generator and MariaDB")
	f.BoolVar(&o.profileAll, "profile", false,
		"print a CPU profile of every row, and not only of those that miss their goal")
	f.Parse(args)
	o.rows = words(rows)
	return benchAPI(ctx, o, os.Stdout)
}

// minMariaDBRatio is the expected ratio of MariaDB's throughput to SQLite's. A row below it is profiled.
const minMariaDBRatio = 0.3

func benchAPI(ctx context.Context, o apiOptions, out io.Writer) error {
	common := o.options
	common.edge = o.program

	// check validates these for the cache rows.
	common.entries = 1
	common.requests = 100
	common.rows = nil

	if err := common.check(); err != nil {
		return err
	}
	if o.connections < 1 {
		return errors.New("-connections: write 1 or more")
	}

	r, err := newRig(ctx, common, io.Discard)
	if err != nil {
		return err
	}
	r.out = out
	defer r.close()

	fmt.Fprint(out, r.machine())
	if err := r.startOrigin(ctx); err != nil { // for scale
		return err
	}
	dataset, backends, end, err := r.startBackends(ctx, o, out)
	defer end()
	if err != nil {
		return err
	}

	scale, err := r.scale(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "a plain net/http server answering 1 kB: %.0f/s\n\n", scale)

	if o.peer != "" {
		dataset.onlyKnown = true // the Perl server searches every database for an unknown ID
		return r.compareWithPeer(ctx, o, dataset.rows(), backends)
	}

	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "row\tSQLite/s\t(range)\tCPU µs\tp99 ms\tgoal\tverdict\tMariaDB/s\tof SQLite\t")
	var short []string
	for _, row := range dataset.rows() {
		if !o.wants(row.name) {
			continue
		}
		if row.targets, err = workingTargets(ctx, backends[0], row); err != nil {
			return fmt.Errorf("%s: %w", row.name, err)
		}

		result, err := r.measureAPIRow(ctx, backends, row)
		if err != nil {
			return err
		}
		fmt.Fprintln(table, apiLine(result))
		if result.Verdict == "short" {
			short = append(short, row.name)
		}

		for _, b := range backends {
			if o.needsProfile(b, result) {
				table.Flush()
				if err := r.profileAPI(ctx, b, row, out); err != nil {
					return err
				}
			}
		}
	}

	if err := table.Flush(); err != nil {
		return err
	}
	if len(short) > 0 {
		return fmt.Errorf("short of the goal: %s", strings.Join(short, ", "))
	}
	return nil
}

// measureAPIRow measures every backend once per round, in rotating order.
func (r *rig) measureAPIRow(ctx context.Context, backends []backend, row apiRow) (Result, error) {
	result := Result{Row: row.name, Goal: row.goal}
	backends = slices.DeleteFunc(slices.Clone(backends), func(b backend) bool {
		if b.name != baselineName {
			return false
		}
		_, err := workingTargets(ctx, b, row) // another version may lack the endpoint
		return err != nil
	})
	for round := range r.o.rounds {
		for _, b := range orderOfRound(backends, round) {
			s, err := r.measureAPI(ctx, b, row)
			if err != nil {
				return result, fmt.Errorf("%s over %s: %w", row.name, b.name, err)
			}
			result.add(b.name, s, nil)
		}
	}
	lite := result.server(sqliteName)
	result.verdict(lite.median(perSecond).Mid >= row.goal)
	if maria := result.server(mariaDBName); maria != nil {
		result.Ratio = maria.median(perSecond).Mid / lite.median(perSecond).Mid
	}
	result.Baseline = compareVersions(lite, result.server(baselineName), hits)
	return result, nil
}

// apiLine formats a result as a line of the table.
func apiLine(result Result) string {
	var goal, maria, ratio, baseline string
	if result.Goal > 0 {
		goal = fmt.Sprintf("%.0f", result.Goal)
	}
	if m := result.server(mariaDBName); m != nil {
		maria, ratio = fmt.Sprintf("%.0f", m.median(perSecond).Mid), fmt.Sprintf("%.2f", result.Ratio)
	}
	if result.Baseline != nil {
		baseline = fmt.Sprintf("  baseline %.0f/s; %s", result.server(baselineName).median(perSecond).Mid, result.Baseline)
	}
	lite := result.server(sqliteName)
	rate := lite.median(perSecond)
	return fmt.Sprintf("%s\t%.0f\t%.0f–%.0f\t%.0f\t%.1f\t%s\t%s\t%s\t%s\t%s", result.Row, rate.Mid, rate.Low, rate.High,
		lite.median(cpu).Mid, lite.median(p99).Mid/1000, goal, result.Verdict, maria, ratio, baseline)
}

func (o apiOptions) needsProfile(b backend, result Result) bool {
	switch b.name {
	case sqliteName:
		return o.profileAll || result.Verdict == "short"
	case mariaDBName:
		return result.Ratio < minMariaDBRatio
	}
	return false
}

func (o apiOptions) wants(name string) bool {
	for _, r := range o.rows {
		if strings.HasPrefix(name, r) {
			return true
		}
	}
	return len(o.rows) == 0
}

// scale returns the requests per second of a plain net/http server.
func (r *rig) scale(ctx context.Context) (float64, error) {
	p, addr, err := r.serve(ctx, r.o.serverCore, filepath.Join(r.dir, "plain"), r.self, "origin")
	if err != nil {
		return 0, err
	}
	defer p.Stop()

	l, err := r.loadAPI(ctx, addr, apiRow{name: "plain", targets: []string{"/b/1024/x"}, accept: "*/*"}, r.o.duration)
	return float64(l.Requests) / l.Time.Seconds(), err
}

// measureAPI takes one measurement. An error response fails it.
func (r *rig) measureAPI(ctx context.Context, b backend, row apiRow) (sample, error) {
	if _, err := r.loadAPI(ctx, b.addr, row, time.Second); err != nil { // warms up
		return sample{}, err
	}
	pids := testproc.Tree(b.process.Pid)
	before, err := testproc.CPU(pids...)
	if err != nil {
		return sample{}, err
	}
	l, err := r.loadAPI(ctx, b.addr, row, r.o.duration)
	if err != nil {
		return sample{}, err
	}
	after, err := testproc.CPU(pids...)
	return sample{PerSecond: float64(l.Requests) / l.Time.Seconds(), CPU: micros(after-before) / float64(l.Requests),
		P50: micros(l.P50), P99: micros(l.P99)}, err
}

// workingTargets returns the targets with a successful response, because some genes of the test databases are
// incomplete. At least half of the targets must work.
func workingTargets(ctx context.Context, b backend, row apiRow) (good []string, err error) {
	var last error
	for _, target := range row.targets {
		if _, err := row.fetch(ctx, http.DefaultClient, b.addr, target); err != nil {
			last = err
		} else {
			good = append(good, target)
		}
	}
	if 2*len(good) < len(row.targets) {
		return nil, fmt.Errorf("%d of %d targets failed; %w", len(row.targets)-len(good), len(row.targets), last)
	}
	return good, nil
}

// fetch requests one target and returns the body. A response that is not the row's is an error.
func (row apiRow) fetch(ctx context.Context, client *http.Client, addr, target string) ([]byte, error) {
	method := http.MethodGet
	if row.body != "" {
		method = http.MethodPost
	}

	req, err := http.NewRequestWithContext(ctx, method, "http://"+addr+target, strings.NewReader(row.body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Accept", row.accept)
	if row.body != "" {
		req.Header.Set("Content-Type", "application/json")
	}

	resp, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()

	text, err := io.ReadAll(resp.Body)
	if err == nil && (resp.StatusCode != http.StatusOK || len(text) == 0 || !bytes.Contains(text, []byte(row.contains))) {
		err = fmt.Errorf("%s %s: %s: %.300s", method, target, resp.Status, text)
	}
	return text, err
}

func (r *rig) loadAPI(ctx context.Context, addr string, row apiRow, length time.Duration) (load, error) {
	script, err := r.file("api.lua")
	if err != nil {
		return load{}, err
	}

	name := strings.Map(func(c rune) rune {
		if c == '/' || c == ' ' || c == '?' {
			return '-'
		}
		return c
	}, row.name)
	targets := filepath.Join(r.dir, name+".targets")
	if err := os.WriteFile(targets, []byte(strings.Join(row.targets, "\n")+"\n"), 0o644); err != nil {
		return load{}, err
	}

	args := []string{"-t1", fmt.Sprintf("-c%d", cmp.Or(row.connections, 32)), fmt.Sprintf("-d%d", int(length.Seconds())),
		"--latency", "--timeout", "30s", "-s", script, "http://" + addr, "--", addr, targets, row.accept}
	if row.body != "" {
		file := filepath.Join(r.dir, name+".body")
		if err := os.WriteFile(file, []byte(row.body), 0o644); err != nil {
			return load{}, err
		}
		args = append(args, file)
	}

	text, err := r.generate(ctx, length+30*time.Second, "wrk", args...) // the last requests may take that long
	if err != nil {
		return load{}, err
	}
	return parseWrk(text)
}

// profileAPI prints the CPU profile of a row.
func (r *rig) profileAPI(ctx context.Context, b backend, row apiRow, out io.Writer) error {
	done := make(chan error, 1)
	go func() {
		_, err := r.loadAPI(ctx, b.addr, row, r.o.duration+2*time.Second)
		done <- err
	}()
	url := fmt.Sprintf("http://%s/debug/pprof/profile?seconds=%d", b.admin, int(r.o.duration.Seconds()))
	text, err := exec.CommandContext(ctx, "go", "tool", "pprof", "-top", "-cum", "-nodecount=45", url).Output()
	if err != nil {
		return errors.Join(fmt.Errorf("go tool pprof %s: %w", url, err), <-done)
	}
	fmt.Fprintf(out, "\nprofile of %s over %s:\n%s\n", row.name, b.name, text)
	return <-done
}
