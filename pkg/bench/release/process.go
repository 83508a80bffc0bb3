//go:build linux

package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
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
	stdout io.Writer // nil discards the output
}

// process is a running child whose memory is watched.
type process struct {
	cmd     *exec.Cmd
	started time.Time
	stderr  bytes.Buffer // complete after wait
	peak    atomic.Int64
	ended   chan struct{}
	profile *exec.Cmd
}

func (b *bench) start(ctx context.Context, c command) (*process, error) {
	args := c.args
	if c.cores != nil {
		// taskset execs the command, so the process ID is the command's.
		list := strings.ReplaceAll(strings.Trim(fmt.Sprint(c.cores), "[]"), " ", ",")
		args = append([]string{"taskset", "-c", list}, args...)
	}

	p := &process{cmd: exec.CommandContext(ctx, args[0], args[1:]...), started: time.Now(), ended: make(chan struct{})}
	p.cmd.Stdout, p.cmd.Stderr = c.stdout, &p.stderr
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	go p.watchMemory()

	if b.profile != "" && c.label != "" {
		if err := b.record(p, c.label); err != nil {
			p.cmd.Process.Kill()
			p.wait()
			return nil, fmt.Errorf("-profile: %w", err)
		}
	}
	return p, nil
}

var notInFileName = regexp.MustCompile(`\W+`)

// record attaches perf, which ends with the process.
func (b *bench) record(p *process, label string) error {
	if err := os.MkdirAll(b.profile, 0o755); err != nil {
		return err
	}

	b.profiles++
	file := filepath.Join(b.profile, fmt.Sprintf("%03d-%s.perf", b.profiles, notInFileName.ReplaceAllString(label, "-")))
	os.Remove(file)

	perf := exec.Command("perf", "record", "--quiet", "--no-buildid", "-g", "-o", file, "-p", strconv.Itoa(p.pid()))
	if err := perf.Start(); err != nil {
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

func (p *process) pid() int { return p.cmd.Process.Pid }

// watchMemory samples the anonymous memory. The kernel's own peak includes mapped files.
func (p *process) watchMemory() {
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()

	for {
		select {
		case <-tick.C:
			p.anonymousMemory()
		case <-p.ended:
			return
		}
	}
}

// anonymousMemory returns the bytes that the process holds now, and updates its peak.
func (p *process) anonymousMemory() int64 {
	now := p.procNumber("status", "RssAnon:") << 10
	for {
		peak := p.peak.Load()
		if now <= peak || p.peak.CompareAndSwap(peak, now) {
			return now
		}
	}
}

// procNumber returns the number after a label in a file of /proc/PID, or 0 if the process has ended.
func (p *process) procNumber(file, label string) (n int64) {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/%s", p.pid(), file))
	_, rest, _ := strings.Cut(string(text), "\n"+label)
	fmt.Sscan(rest, &n)
	return n
}

func (p *process) wait() (usage, error) {
	err := p.cmd.Wait()
	wall := time.Since(p.started)
	close(p.ended)

	if p.profile != nil {
		p.profile.Process.Signal(os.Interrupt)
		p.profile.Wait()
	}
	if err != nil {
		messages := p.stderr.String()
		return usage{}, fmt.Errorf("%s: %w\n%s", p.cmd, err, messages[max(len(messages)-2000, 0):])
	}

	state := p.cmd.ProcessState
	return usage{cost{state.UserTime() + state.SystemTime(), wall}, p.peak.Load()}, nil
}

// run runs a command to its end, and also returns its messages.
func (b *bench) run(ctx context.Context, c command) (usage, string, error) {
	p, err := b.start(ctx, c)
	if err != nil {
		return usage{}, "", err
	}

	u, err := p.wait()
	return u, p.stderr.String(), err
}

// cpuTime returns the total CPU time of running processes. Unlike /proc, their clocks count nanoseconds.
func cpuTime(pids []int) (total time.Duration) {
	const schedulerClock = 2 // CPUCLOCK_SCHED, as in clock_getcpuclockid(3)

	for _, pid := range pids {
		var t unix.Timespec
		unix.ClockGettime(int32(^pid<<3|schedulerClock), &t) // if the process has ended, its next request fails
		total += time.Duration(t.Nano())
	}
	return total
}

// settledCPUTime returns the CPU time once the processes have used less than a hundredth of a pause. The clock of a
// thread lags while the thread runs, and a server still works after its answer has left.
func settledCPUTime(pids []int, pause time.Duration) time.Duration {
	before := cpuTime(pids)
	for round := range 200 {
		time.Sleep(pause + time.Duration(round)*time.Millisecond/4) // polling must not crowd a busy machine

		now := cpuTime(pids)
		if now-before < pause/100 && !anyRunning(pids) {
			return now
		}
		before = now
	}
	return before
}

// anyRunning reports whether a thread of the processes runs or waits for a core.
func anyRunning(pids []int) bool {
	for _, pid := range pids {
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
		for _, thread := range threads {
			stat, _ := os.ReadFile(thread)
			if bytes.Contains(stat, []byte(") R ")) {
				return true
			}
		}
	}
	return false
}
