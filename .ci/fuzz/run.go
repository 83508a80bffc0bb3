package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

const (
	// minimizeLimit replaces Go's default, with which one new input can take a whole minute.
	minimizeLimit = "20x"

	// minRate is the number of new inputs a second below which a run proves too little.
	minRate = 5

	// setupLimit is how long a target may take beyond its time.
	setupLimit = 5 * time.Minute
)

type verdict string

const (
	passed  verdict = "ok"
	failed  verdict = "FAIL"
	stalled verdict = "STALLED"
	slow    verdict = "SLOW"
)

var advice = map[verdict]string{
	stalled: "The worker crashed, or one input took 10 s. A busy machine can cause the latter.\n" +
		"If the saved input passes quickly, delete it and repeat the target with fewer JOBS.",
	slow: fmt.Sprintf("The target tried fewer than %d new inputs a second. Make it cheaper, or use fewer JOBS.", minRate),
}

type result struct {
	name       string
	verdict    verdict
	executions int // without the seeds and the inputs of earlier runs
	cpu        time.Duration
	output     string
}

type runner struct {
	duration time.Duration
	scratch  string // holds the binaries
	corpus   string // keeps useful inputs for the next run

	// compiling keeps two go commands from compiling the same libraries.
	compiling sync.Mutex
}

// run fuzzes one target with one worker.
func (r *runner) run(ctx context.Context, t target) result {
	pkg := t.pkg
	pkg.compiled.Do(func() { pkg.binary, pkg.err = r.compile(ctx, pkg.dir) })
	if pkg.err != nil {
		return result{name: t.name(), verdict: failed, output: pkg.err.Error()}
	}

	defer func() {
		if pkg.unfinished.Add(-1) == 0 {
			os.Remove(pkg.binary) // all binaries together take gigabytes
		}
	}()

	ctx, cancel := context.WithTimeout(ctx, r.duration+setupLimit)
	defer cancel()

	cmd := command(ctx, pkg.dir, pkg.binary, "-test.run=^$", "-test.fuzz=^"+t.function+"$", "-test.parallel=1",
		"-test.fuzztime="+r.duration.String(), "-test.fuzzminimizetime="+minimizeLimit,
		"-test.fuzzcachedir="+filepath.Join(r.corpus, pkg.dir))
	output, err := cmd.CombinedOutput()

	outcome := judge(string(output), err, r.duration)
	outcome.name = t.name()
	if cmd.ProcessState != nil {
		outcome.cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	return outcome
}

// compile builds the test binary of a folder with the fuzzer's instrumentation.
func (r *runner) compile(ctx context.Context, dir string) (binary string, err error) {
	r.compiling.Lock()
	defer r.compiling.Unlock()

	binary = filepath.Join(r.scratch, strings.ReplaceAll(dir, "/", "-")+".test")
	output, err := command(ctx, dir, "go", "test", "-c", "-fuzz=.", "-vet=off", "-o", binary).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%sgo test -c: %w", output, err)
	}
	return binary, nil
}

// command returns a command that is interrupted before it is killed, so that it can stop its own children.
func command(ctx context.Context, dir, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = dir
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGINT) }
	cmd.WaitDelay = 10 * time.Second
	return cmd
}

var (
	baselineCount  = regexp.MustCompile(`(\d+) completed, now fuzzing`)
	executionCount = regexp.MustCompile(`execs: (\d+)`)
	progressLine   = regexp.MustCompile(`(?m)^fuzz: elapsed: .*\n`)

	// Go's fuzzer sometimes reports the end of its own time as a failure. A target's failure has a file and a line.
	ownDeadline = regexp.MustCompile(`^--- FAIL: \w+ \(.*\)\n\s+context deadline exceeded\nFAIL\n$`)
)

// judge reads the output of a test binary. err tells how it ended.
func judge(output string, err error, duration time.Duration) result {
	r := result{
		verdict:    passed,
		executions: max(lastNumber(executionCount, output)-lastNumber(baselineCount, output), 0),
		output:     progressLine.ReplaceAllString(output, ""),
	}

	switch {
	case strings.Contains(output, "fuzzing process hung or terminated unexpectedly"):
		r.verdict = stalled
	case err != nil && !ownDeadline.MatchString(r.output):
		r.verdict = failed
		r.output += err.Error()
	case float64(r.executions) < minRate*duration.Seconds():
		r.verdict = slow
		r.output = output
	}
	return r
}

// lastNumber returns 0 if nothing matches.
func lastNumber(pattern *regexp.Regexp, text string) (number int) {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		number, _ = strconv.Atoi(match[1]) // only digits
	}
	return number
}
