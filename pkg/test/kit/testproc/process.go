// Package testproc builds, starts, measures and stops the programs that benchmarks and tests run.
//
// On Linux, a process ends when the one that started it ends, even by SIGKILL. Pinning to cores and the readings of
// running processes need Linux too.
package testproc

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mirrornet/pkg/test/kit/logtest"
)

const (
	readyTimeout = time.Minute
	stopTimeout  = 5 * time.Second // between SIGTERM and SIGKILL
)

// Command describes a process.
type Command struct {
	Args  []string // the program and its arguments
	Cores []int    // nil allows all
	Dir   string
	Env   []string // nil inherits the environment
	Log   string   // file for the output; without one, the output stays in memory

	// UserState is the folder in which an edge keeps a copy of its admin token, and in which its commands look for it.
	// Without one, the process gets a folder that it cannot write, so that nothing lands in the real home.
	UserState string

	Stdout, Stderr io.Writer // each replaces the log for its stream
}

// Process is a started program.
type Process struct {
	Name    string // of the program
	Pid     int
	Started time.Time

	cmd     *exec.Cmd
	logFile string
	log     logtest.Buffer

	done chan struct{} // closed when the process has ended; the fields below are valid then
	err  error
	wall time.Duration
}

// Usage is what a process took from start to end.
type Usage struct {
	CPU, Wall time.Duration
	PeakKiB   int64 // resident memory on Linux, with mapped files
}

// Start starts a program. The end of ctx kills it.
func Start(ctx context.Context, c Command) (*Process, error) {
	args := c.Args
	if c.Cores != nil {
		// taskset execs the program, so the process ID is the program's.
		list := strings.ReplaceAll(strings.Trim(fmt.Sprint(c.Cores), "[]"), " ", ",")
		args = append([]string{"taskset", "-c", list}, args...)
	}

	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	p := &Process{Name: filepath.Base(c.Args[0]), cmd: cmd, logFile: c.Log, done: make(chan struct{})}
	cmd.Dir = c.Dir
	cmd.Env = c.Env
	cmd.Env = append(cmd.Environ(), "XDG_STATE_HOME="+cmp.Or(c.UserState, os.DevNull))
	cmd.SysProcAttr = attributes()
	cmd.Cancel = p.killGroup

	var log io.Writer = &p.log
	if c.Log != "" {
		file, err := os.Create(c.Log)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		log = file
	}
	cmd.Stdout, cmd.Stderr = cmp.Or(c.Stdout, log), cmp.Or(c.Stderr, log)

	started := make(chan error)
	go p.run(started)
	if err := <-started; err != nil {
		return nil, err
	}
	return p, nil
}

// run keeps its thread for the life of the process, because Linux signals a child when its parent's thread ends.
func (p *Process) run(started chan<- error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()

	p.Started = time.Now()
	if err := p.cmd.Start(); err != nil {
		started <- err
		return
	}
	p.Pid = p.cmd.Process.Pid
	started <- nil

	p.err = p.cmd.Wait()
	p.wall = time.Since(p.Started)
	close(p.done)
}

// Run runs a program to its end, and returns its log.
func Run(ctx context.Context, c Command) (Usage, string, error) {
	p, err := Start(ctx, c)
	if err != nil {
		return Usage{}, "", err
	}

	usage, err := p.Wait()
	return usage, p.Log(), err
}

// Do runs a program of which only the success matters.
func Do(ctx context.Context, args ...string) error {
	_, _, err := Run(ctx, Command{Args: args})
	return err
}

// Pin binds all threads of a running process to one core.
func Pin(ctx context.Context, pid, core int) error {
	return Do(ctx, "taskset", "-a", "-p", "-c", strconv.Itoa(core), strconv.Itoa(pid))
}

// Wait waits for the end of the process. Its error has the end of the log.
func (p *Process) Wait() (Usage, error) {
	<-p.done
	if p.err != nil {
		return Usage{}, fmt.Errorf("%s: %w\n%s", p.cmd, p.err, p.LogTail())
	}

	state := p.cmd.ProcessState
	return Usage{state.UserTime() + state.SystemTime(), p.wall, int64(state.SysUsage().(*syscall.Rusage).Maxrss)}, nil
}

// Done is closed when the process has ended.
func (p *Process) Done() <-chan struct{} { return p.done }

// ExitError returns nil while the process runs, and then its exit status with the end of its log.
func (p *Process) ExitError() error {
	select {
	case <-p.done:
		return fmt.Errorf("%s ended (%v):\n%s", p.Name, p.cmd.ProcessState, p.LogTail())
	default:
		return nil
	}
}

// Log returns the output so far.
func (p *Process) Log() string {
	text, _ := os.ReadFile(p.logFile) // there may be no file
	return string(text) + p.log.String()
}

// LogTail returns the end of the log.
func (p *Process) LogTail() string {
	text := p.Log()
	return text[max(0, len(text)-2000):]
}

// Signal sends a signal, unless the process has ended.
func (p *Process) Signal(s syscall.Signal) { p.cmd.Process.Signal(s) }

// Stop sends SIGTERM and waits. It kills a process that takes too long.
func (p *Process) Stop() { p.StopWithin(stopTimeout) }

// StopWithin is Stop with another time limit. It reports whether SIGTERM was enough.
func (p *Process) StopWithin(limit time.Duration) bool {
	p.Signal(syscall.SIGTERM)
	select {
	case <-p.done:
		return true
	case <-time.After(limit):
		p.Kill()
		return false
	}
}

// Kill sends SIGKILL to the process and its workers, and waits.
func (p *Process) Kill() {
	if p.ExitError() == nil {
		p.killGroup()
	}
	<-p.done
}

func (p *Process) killGroup() error {
	syscall.Kill(-p.cmd.Process.Pid, syscall.SIGKILL) // fails where the process has no group of its own
	return p.cmd.Process.Kill()
}

// Await waits until ready reports true. It fails if the process ends, or after a minute.
func (p *Process) Await(ctx context.Context, ready func() bool) error {
	timeout := time.After(readyTimeout)
	for !ready() {
		select {
		case <-time.After(5 * time.Millisecond):
		case <-p.done:
			return p.ExitError()
		case <-timeout:
			return fmt.Errorf("%s is not ready after %s:\n%s", p.Name, readyTimeout, p.LogTail())
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

// Listens returns a condition for Await: the address accepts a connection.
func Listens(network, address string) func() bool {
	return func() bool {
		conn, err := net.DialTimeout(network, address, time.Second)
		return err == nil && conn.Close() == nil
	}
}

// Answers returns a condition for Await: a GET of the URL has the status 200.
func Answers(url string) func() bool {
	client := http.Client{Timeout: time.Second, Transport: &http.Transport{DisableKeepAlives: true}}

	return func() bool {
		resp, err := client.Get(url)
		if err != nil {
			return false
		}
		resp.Body.Close()
		return resp.StatusCode == http.StatusOK
	}
}

// Group holds processes in the order of their start.
type Group []*Process

// Start adds a process that runs until it is stopped. If ready is not nil, Start waits for it.
func (g *Group) Start(ctx context.Context, c Command, ready func() bool) (*Process, error) {
	p, err := Start(context.WithoutCancel(ctx), c)
	if err != nil {
		return nil, err
	}
	*g = append(*g, p)

	if ready == nil {
		return p, nil
	}
	return p, p.Await(ctx, ready)
}

// Stop stops the processes, the last one first.
func (g *Group) Stop() {
	for _, p := range slices.Backward(*g) {
		p.Stop()
	}
}

// Kill kills the processes, the last one first.
func (g *Group) Kill() {
	for _, p := range slices.Backward(*g) {
		p.Kill()
	}
}
