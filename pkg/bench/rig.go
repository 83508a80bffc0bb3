//go:build linux

package main

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"text/template"
	"time"
)

//go:embed conf
var conf embed.FS

// stopTimeout is the time between SIGTERM and SIGKILL.
const stopTimeout = 5 * time.Second

// rig holds the state of a run: its temporary directory, the origin and the running processes.
type rig struct {
	o         options
	out       io.Writer
	self, wrk string // paths of the binaries
	dir       string
	origin    string            // address
	real      *realOrigin       // nil without rows of real traffic
	installed []string          // server names, starting with the edge
	versions  map[string]string // by server name
	running   []*process
	zipf      map[string]string // files of targets, by row
}

func newRig(ctx context.Context, o options, out io.Writer) (*rig, error) {
	r := &rig{o: o, out: out, versions: map[string]string{}, zipf: map[string]string{}}
	var err error
	if r.self, err = os.Executable(); err != nil {
		return nil, err
	}
	if r.o.edge, err = filepath.Abs(o.edge); err != nil {
		return nil, err
	}
	if r.o.origin, err = filepath.Abs(o.origin); err != nil {
		return nil, err
	}
	if _, err := exec.LookPath("taskset"); err != nil {
		return nil, errors.New("taskset is not installed; on Debian and Ubuntu: apt-get install util-linux")
	}

	helpers := []string{"memcached"}
	peers := slices.DeleteFunc(slices.Clone(o.peers), func(name string) bool { return labels[name] == "" })
	if o.selectsMadeUp() {
		helpers, peers = append(helpers, "hitch", "h2load"), o.peers
		if r.wrk, err = exec.LookPath("wrk"); err != nil {
			return nil, errors.New("wrk is not installed; on Debian and Ubuntu: apt-get install wrk")
		}
	}

	for _, core := range []int{o.serverCore, o.loadCore} {
		if _, err := coreTime(core); err != nil {
			return nil, fmt.Errorf("%w; see -server-core and -load-core", err)
		}
	}
	all := programs()
	var missing []string
	for _, name := range slices.Concat(o.edges(), helpers, peers) {
		p := all[name]
		binary := p.binary
		if isEdge(name) {
			binary = r.binary(name)
		}
		output, err := exec.CommandContext(ctx, binary, p.version...).CombinedOutput()
		if errors.Is(err, exec.ErrNotFound) || errors.Is(err, os.ErrNotExist) {
			if name == edgeName {
				return nil, fmt.Errorf("%s does not exist; run make build", o.edge)
			}
			missing = append(missing, p.debian)
			continue
		}
		r.versions[name] = versionIn(string(output))
		if p.start != nil {
			r.installed = append(r.installed, name)
		}
	}
	if len(missing) > 0 {
		fmt.Fprintf(out, "skipped, not installed: %[1]s. On Debian and Ubuntu: apt-get install "+
			"--no-install-recommends %[1]s\n", strings.Join(missing, " "))
	}
	base := "/dev/shm" // keeps disk caches in memory
	if i, err := os.Stat(base); err != nil || !i.IsDir() {
		base = ""
	}
	r.dir, err = os.MkdirTemp(base, "bench")
	if err == nil {
		err = os.Chmod(r.dir, 0o755) // servers may run as other users
	}
	return r, err
}

func (r *rig) close() {
	r.stop(r.running...)
	if r.o.keep {
		fmt.Fprintln(r.out, "kept:", r.dir)
		return
	}
	os.RemoveAll(r.dir)
}

// process is a child process.
type process struct {
	name, log string
	cmd       *exec.Cmd
	done      chan struct{} // closed when the process has exited
	err       error         // valid after done is closed
}

// start runs a program on a core, in its own process group. The program is terminated when bench exits.
func (r *rig) start(core int, dir, name string, args ...string) (*process, error) {
	p := &process{name: filepath.Base(name), log: filepath.Join(dir, filepath.Base(name)+".log"),
		done: make(chan struct{})}
	log, err := os.Create(p.log)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	p.cmd = pinned(context.Background(), core, name, args...)
	p.cmd.Dir, p.cmd.Stdout, p.cmd.Stderr = dir, log, log
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGTERM}
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	r.running = append(r.running, p)
	go func() {
		p.err = p.cmd.Wait()
		close(p.done)
	}()
	return p, nil
}

// pinned returns a command bound to one core. taskset execs the command, so the process ID is the command's.
func pinned(ctx context.Context, core int, name string, args ...string) *exec.Cmd {
	return exec.CommandContext(ctx, "taskset", append([]string{"-c", strconv.Itoa(core), name}, args...)...)
}

// stop terminates processes in reverse order.
func (r *rig) stop(list ...*process) {
	list = slices.Clone(list)
	slices.Reverse(list)
	for _, p := range list {
		p.cmd.Process.Signal(syscall.SIGTERM)
		select {
		case <-p.done:
		case <-time.After(stopTimeout):
			syscall.Kill(-p.cmd.Process.Pid, syscall.SIGKILL) // its workers too
			<-p.done
		}
		r.running = slices.DeleteFunc(r.running, func(q *process) bool { return q == p })
	}
}

// exitError returns the exit status and the end of the log, or nil while the process runs.
func (p *process) exitError() error {
	select {
	case <-p.done:
		text, _ := os.ReadFile(p.log)
		return fmt.Errorf("%s ended (%v): %s", p.name, p.err, text[max(0, len(text)-1000):])
	default:
		return nil
	}
}

func (r *rig) startOrigin(ctx context.Context) error {
	addr, err := freeAddr()
	if err != nil {
		return err
	}
	r.origin = addr
	p, err := r.start(r.o.loadCore, r.dir, r.self, "origin", "-listen", addr)
	if err != nil {
		return err
	}
	return waitForListener(ctx, "tcp", addr, p)
}

// waitForListener waits for a server's socket.
func waitForListener(ctx context.Context, network, addr string, p *process) error {
	ctx, cancel := context.WithTimeoutCause(ctx, 20*time.Second, fmt.Errorf("%s does not listen at %s", p.name, addr))
	defer cancel()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		if c, err := net.Dial(network, addr); err == nil {
			return c.Close()
		}
		if err := p.exitError(); err != nil {
			return err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// freeAddr finds a free loopback port below the ephemeral range.
func freeAddr() (string, error) {
	for range 100 {
		addr := fmt.Sprintf("127.0.0.1:%d", 10000+rand.IntN(20000))
		if l, err := net.Listen("tcp", addr); err == nil {
			return addr, l.Close()
		}
	}
	return "", errors.New("no free port on loopback")
}

// write makes a configuration file from its template.
func write(file, name string, data any) error {
	t, err := template.ParseFS(conf, "conf/"+name)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	f, err := os.Create(file)
	if err != nil {
		return err
	}
	if err := t.Execute(f, data); err != nil {
		f.Close()
		return err
	}
	return f.Close()
}
