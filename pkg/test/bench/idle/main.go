// Command idle measures what a network without clients costs ("make bench-idle"). Its -h explains the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mirrornet/pkg/test/bench/internal/harness"
)

const description = `This benchmark measures what a network without clients costs.

Each node is a region of its own, and all share one origin with the sample. The command runs in a
new network namespace, so the loopback device counts each of their packets once, and nothing else.

On loopback, the links between nodes are not encrypted. The time for a killed region to leave
routing is the median of up to four kills.

Traffic includes the IP headers, and memory is the resident set. The row for 100 nodes extrapolates
each node's traffic along a straight line through the last two sizes.

The benchmark needs iproute2, user namespaces, and the programs of 0.6.0 that make compat builds.`

var (
	programs = flag.String("bin", "bin", "folder of edge and origin")
	sizes    = flag.String("nodes", "3,10,30", "sizes of the networks")
	release  = flag.String("release", "0.6.0", "released version to compare at 10 nodes; empty for none")
	settle   = flag.Duration("settle", 20*time.Second, "time from a network's start to its measurement")
	period   = flag.Duration("time", time.Minute, "length of each measurement")
	withDNS  = flag.Bool("dns", false, "the nodes answer DNS and serve HTTPS; at 10 nodes, give -time 3m for all probes")
)

const (
	comparedSize = 10
	maxSize      = 100
	// insideVariable is set in the environment once the command has its namespace.
	insideVariable = "BENCH_IDLE_INSIDE"
)

// A trial is one network to measure.
type trial struct {
	release  string // empty for this version
	programs string // folder of the edge
	nodes    int
}

func main() {
	harness.Describe(flag.CommandLine, description)
	flag.Parse()
	harness.Main("bench-idle", run)
}

func run(ctx context.Context) error {
	trials, err := plan()
	if err != nil {
		return err
	}
	if os.Getenv(insideVariable) == "" {
		return enterNamespace()
	}

	var results []result
	for _, t := range trials {
		fmt.Fprintf(os.Stderr, "measuring %d nodes from %s\n", t.nodes, t.programs)
		r, err := measure(ctx, t)
		if err != nil {
			return err
		}
		results = append(results, r)
	}

	fmt.Printf("Idle networks for %v on %s.\n\n", *period, harness.Processor())
	report(os.Stdout, results)
	return nil
}

// plan returns the trials that the flags ask for: this version's by size, and then the release's.
func plan() (trials []trial, err error) {
	if *period <= 0 {
		return nil, errors.New("-time must be positive, such as 1m")
	}

	for word := range strings.SplitSeq(*sizes, ",") {
		nodes, err := strconv.Atoi(word)
		if err != nil || nodes < 1 || nodes > maxSize {
			return nil, fmt.Errorf("-nodes has %q; write numbers from 1 to %d, such as 3,10", word, maxSize)
		}
		trials = append(trials, trial{programs: *programs, nodes: nodes})
	}
	slices.SortFunc(trials, func(a, b trial) int { return a.nodes - b.nodes })
	trials = slices.Compact(trials)

	if *release == "" {
		return trials, nil
	}
	folder, err := releasedPrograms(*release)
	return append(trials, trial{*release, folder, comparedSize}), err
}

// releasedPrograms returns the folder in which "make compat" has built a release.
func releasedPrograms(number string) (string, error) {
	const list = "pkg/util/cli/releases.txt"
	text, err := os.ReadFile(list)
	if err != nil {
		return "", err
	}
	line := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(number) + ` (\w+)$`).FindSubmatch(text)
	if line == nil {
		return "", fmt.Errorf("-release %s is unknown; write a released version of %s", number, list)
	}

	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	folder := filepath.Join(cache, "mirrornet-released", string(line[1]), "bin")
	if _, err := os.Stat(folder); err != nil {
		return "", fmt.Errorf("%s is not built; run make compat first, or leave it out with -release=", number)
	}
	return folder, nil
}

// enterNamespace replaces this process with one that has only a loopback device.
func enterNamespace() error {
	unshare, err := exec.LookPath("unshare")
	if err != nil {
		return fmt.Errorf("this benchmark needs Linux and util-linux: %w", err)
	}
	if err := harness.Need("ip", "iproute2"); err != nil {
		return err
	}

	args := []string{unshare, "--map-root-user", "--net", "sh", "-ec", `ip link set lo up; exec "$@"`, "sh"}
	return syscall.Exec(unshare, append(args, os.Args...), append(os.Environ(), insideVariable+"=1"))
}
