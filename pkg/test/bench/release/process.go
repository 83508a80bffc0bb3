//go:build linux

package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"

	"mirrornet/pkg/test/kit/testproc"
)

// defaultMemory is the default of the origin's --memory.
const defaultMemory = 1 << 30

// cost is the time that some work took.
type cost struct{ CPU, Wall time.Duration }

func (c cost) plus(other cost) cost { return cost{c.CPU + other.CPU, c.Wall + other.Wall} }

func (c cost) per(n int) cost { return cost{c.CPU / time.Duration(n), c.Wall / time.Duration(n)} }

// usage is what a process took from start to end.
type usage struct {
	cost
	Peak int64 // anonymous memory, in bytes
}

// command describes a process.
type command struct {
	label  string // names its profile; empty for a process that is not measured
	cores  []int  // nil for all
	args   []string
	env    []string  // nil inherits the environment
	stdout io.Writer // nil discards the output
}

// process is a running child whose memory is watched.
type process struct {
	*testproc.Process
	peak    atomic.Int64
	profile *testproc.Process // perf, or nil
}

func (b *bench) start(ctx context.Context, c command) (*process, error) {
	if c.stdout == nil {
		null, err := os.Create(os.DevNull) // cheaper for the program than a pipe
		if err != nil {
			return nil, err
		}
		defer null.Close()
		c.stdout = null
	}

	started, err := testproc.Start(ctx, testproc.Command{Args: c.args, Env: c.env, Cores: c.cores, Stdout: c.stdout})
	if err != nil {
		return nil, err
	}

	p := &process{Process: started}
	go p.watchMemory()

	if b.profile != "" && c.label != "" {
		if err := b.record(ctx, p, c.label); err != nil {
			p.Kill()
			return nil, fmt.Errorf("-profile: %w", err)
		}
	}
	return p, nil
}

var notInFileName = regexp.MustCompile(`\W+`)

// record attaches perf, which ends with the process.
func (b *bench) record(ctx context.Context, p *process, label string) error {
	if err := os.MkdirAll(b.profile, 0o755); err != nil {
		return err
	}

	b.profiles++
	file := filepath.Join(b.profile, fmt.Sprintf("%03d-%s.perf", b.profiles, notInFileName.ReplaceAllString(label, "-")))
	os.Remove(file)

	perf, err := testproc.Start(ctx, testproc.Command{
		Args: []string{"perf", "record", "--quiet", "--no-buildid", "-g", "-o", file, "-p", strconv.Itoa(p.Pid)}})
	if err != nil {
		return err
	}

	p.profile = perf
	fmt.Fprintln(b.progress, "perf report -i", file)

	// perf writes to the file once it has attached. It may also find that a short process has ended.
	for deadline := time.Now().Add(3 * time.Second); diskSpace(file) == 0 && time.Now().Before(deadline); {
		time.Sleep(10 * time.Millisecond)
	}
	return nil
}

// watchMemory samples the anonymous memory. The kernel's own peak includes mapped files.
func (p *process) watchMemory() {
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()

	for {
		select {
		case <-tick.C:
			p.anonymousMemory()
		case <-p.Done():
			return
		}
	}
}

// anonymousMemory returns the bytes that the process holds now, and updates its peak.
func (p *process) anonymousMemory() int64 {
	now := p.procBytes("status", "RssAnon")
	for {
		peak := p.peak.Load()
		if now <= peak || p.peak.CompareAndSwap(peak, now) {
			return now
		}
	}
}

// procBytes returns an amount in a file of /proc/PID, or 0 if the process has ended.
func (p *process) procBytes(file, label string) int64 {
	n, _ := testproc.Bytes(p.Pid, file, label)
	return n
}

func (p *process) wait() (usage, error) {
	u, err := p.Wait()
	if p.profile != nil {
		p.profile.Signal(syscall.SIGINT)
		<-p.profile.Done()
	}
	return usage{cost{u.CPU, u.Wall}, p.peak.Load()}, err
}

// run runs a command to its end, and also returns its messages.
func (b *bench) run(ctx context.Context, c command) (usage, string, error) {
	p, err := b.start(ctx, c)
	if err != nil {
		return usage{}, "", err
	}

	u, err := p.wait()
	return u, p.Log(), err
}

// cpuTime returns the total CPU time of running processes.
func cpuTime(pids ...int) time.Duration {
	total, _ := testproc.CPU(pids...) // if a process has ended, its next request fails
	return total
}

// settledCPUTime returns the CPU time once the processes have used less than a hundredth of a pause. The clock of a
// thread lags while the thread runs, and a server still works after its answer has left.
func settledCPUTime(pids []int, pause time.Duration) time.Duration {
	before := cpuTime(pids...)
	for round := range 200 {
		time.Sleep(pause + time.Duration(round)*time.Millisecond/4) // polling must not crowd a busy machine

		now := cpuTime(pids...)
		if now-before < pause/100 && !testproc.AnyThread(pids, testproc.Running) {
			return now
		}
		before = now
	}
	return before
}
