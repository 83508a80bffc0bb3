//go:build linux

// Package world injects faults into a network of the real programs. The network has five regions with two nodes each,
// two origins and a client on every continent. Each host has its own network namespace, and packets are delayed by
// distance.
//
//	make e2e-world                                            all scenarios
//	go test ./pkg/test/e2e/world                            four of them with seven nodes, one round each
//	go test ./pkg/test/e2e/world -v -scenarios 'GeoIP.*' -rounds 1
//
// The scenarios "nginx and DNS" have networks of their own: the two machines of docs/https.md, set up by that page's
// blocks, and real resolvers. The flag -resolver chooses unbound, bind or powerdns.
//
// TestTutorial uses the same hosts to run docs/tutorial.md. TestDistance uses them for make bench-distance.
//
// # Decisions
//
// Namespaces are anonymous, devices are not persistent, and processes die with the thread that started them. The kernel
// therefore cleans up even after a crashed test.
//
// The forwarder runs in the test's process, so a function call controls it.
//
// The short suite has fewer nodes and requests, because ten nodes need most of a core even without clients. On a machine
// with full CPUs, nodes miss their probes, and flap damping then excludes them for a minute.
//
// Routing decisions are sampled from inside each node's namespace, so the figures exclude the delay of the sampling.
//
// Purges are judged by a version that a proxy on the origin's host writes into the body, and by the test's own clock.
package world

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// shortSuite names the scenarios that CI runs.
const shortSuite = "node killed|region killed|revision applied|purge in a partition"

var (
	which    = flag.String("scenarios", shortSuite, "regular expression of the scenarios to run; .* for all")
	rounds   = flag.Int("rounds", 1, "rounds of each scenario; 0: the scenario's full number")
	dir      = flag.String("dir", "", "folder that keeps the nodes' files and logs; default: a temporary folder")
	strict   = flag.Bool("strict", false, "use the exact time limits and the full load; the default suits slow machines")
	recovery = flag.Bool("recovery", true, "with -strict, wait until all nodes serve again; about a minute per scenario")
)

// All packets pass through this process. If the programs could starve it, their retries would only add to its queue.
const forwarderNice, programNice = -20, -10

// The hosts share a few cores, and each idle Go program wakes thousands of times a second to check its threads. With a
// timer slack, the kernel joins those wakeups. Timers fire later by at most that time, which counts against the limits.
const forwarderSlack, programSlack = time.Millisecond, 4 * time.Millisecond

// raisePriority schedules this process and its children before other work. Nodes that get no CPU time look like a
// network failure.
func raisePriority(t *testing.T, slack time.Duration) {
	debug.SetGCPercent(800) // collections delay packets

	threads, err := os.ReadDir("/proc/self/task")
	for _, thread := range threads {
		id, parseErr := strconv.Atoi(thread.Name())
		if parseErr != nil {
			continue
		}

		refused := schedule(id, forwarderNice, slack)
		ended := errors.Is(refused, unix.ESRCH) || errors.Is(refused, os.ErrNotExist)
		if !ended {
			err = errors.Join(err, refused)
		}
	}

	if err != nil {
		t.Logf("running at normal priority: %v", err)
	}
}

// schedule sets a thread's priority and timer slack. The threads and processes that it starts inherit both.
func schedule(thread, nice int, slack time.Duration) error {
	slackFile := fmt.Sprintf("/proc/%d/timerslack_ns", thread)

	return errors.Join(
		unix.Setpriority(unix.PRIO_PROCESS, thread, nice),
		os.WriteFile(slackFile, fmt.Append(nil, slack.Nanoseconds()), 0),
	)
}

func TestWorld(t *testing.T) {
	if testing.Short() {
		t.Skip("distance: five regions in network namespaces")
	}
	if why := skipReason(); why != "" {
		t.Skip(why)
	}
	want, err := regexp.Compile("^(" + *which + ")$")
	if err != nil {
		t.Fatal(err)
	}
	chosen := slices.DeleteFunc(slices.Clone(scenarios), func(s scenario) bool { return !want.MatchString(s.name) })
	ofManual := slices.DeleteFunc(slices.Clone(manualScenarios), func(s manualScenario) bool {
		return !want.MatchString(s.name)
	})
	if len(chosen)+len(ofManual) == 0 {
		t.Fatalf("no scenario is called %s", *which)
	}
	raisePriority(t, forwarderSlack)

	// Each part ends its programs before the next begins.
	var all []*figures
	begin := time.Now()
	if len(ofManual) > 0 {
		t.Run("manual", func(t *testing.T) { all = playManual(t, ofManual) })
	}
	if len(chosen) > 0 {
		t.Run("regions", func(t *testing.T) { playRegions(t, chosen, &all) })
	}
	printResults(t, all, begin)
}

// playRegions runs scenarios in the five regions. It appends their figures to all, which thus outlast a fatal error.
func playRegions(t *testing.T, chosen []scenario, all *[]*figures) {
	begin := time.Now()
	w := newWorld(t, chosen[0].setup)
	t.Logf("%d nodes serve after %s", len(w.nodes), short(time.Since(begin)))
	clients := w.startTraffic()
	t.Cleanup(clients.end) // before the edges end
	defer func() { t.Logf("%d packets carried, %d dropped", w.fw.carried.Load(), w.fw.dropped.Load()) }()

	isFresh := true
	for _, s := range chosen {
		if s.setup.skews != nil && runtime.GOARCH != "amd64" {
			t.Logf("%s: skipped, because shifting a clock needs amd64", s.name)
			continue
		}
		n := s.rounds
		if *rounds > 0 {
			n = *rounds
		}
		f := &figures{name: s.name}
		*all = append(*all, f)
		for i := range n {
			if f.rounds++; t.Failed() {
				break
			}
			if !isFresh {
				w.restartEdges(s.setup)
			}
			isFresh = false
			clients.expecting(func(h home) []string { return nearest(h, sites)[:1] })
			wait(2 * time.Second) // let the caches warm up
			r := &round{World: w, t: clients, f: f, n: i, begin: time.Now()}
			r.play(s)
		}
		f.settle(*strict)
		t.Logf("%s: %d rounds, %d requests, %d failed, after %s", s.name, f.rounds, len(f.outs), count(f.outs, failed),
			short(time.Since(begin)))
		for what, is := range map[string]func(outcome) bool{"failed": failed, "went to another region": wrong} {
			if *strict && count(f.outs, is) > 0 {
				t.Logf("%s, some that %s:%s", s.name, what, examples(f.outs, is, 5))
			}
		}
	}
}

// play runs the round. A fatal error also counts as a failure in the table.
func (r *round) play(s scenario) {
	defer func() {
		if r.World.t.Failed() {
			r.failf("ended early")
		}
	}()
	s.run(r)
	r.collect()
}

// printResults prints the table and fails t for each scenario that missed a limit.
func printResults(t *testing.T, all []*figures, begin time.Time) {
	var b bytes.Buffer
	table(&b, all)
	fmt.Fprintf(os.Stdout, "\n%s\n%s in all\n", &b, short(time.Since(begin)))
	for _, f := range all {
		if len(f.failures) > 0 {
			t.Errorf("%s: %s", f.name, f.failures[0])
		}
	}
}
