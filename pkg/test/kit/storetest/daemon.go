package storetest

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"mirrornet/pkg/test/kit/testproc"
)

// Daemon is a memcached process that is killed when the test ends.
type Daemon struct {
	Socket  string // Unix socket path, or host:port for [MemcachedTCP]
	t       testing.TB
	path    string
	args    []string
	process *testproc.Process
}

// Memcached starts memcached on a Unix socket with extra arguments. It skips the test if memcached is not installed.
func Memcached(t testing.TB, args ...string) *Daemon {
	t.Helper()
	path, err := exec.LookPath("memcached")
	if err != nil {
		t.Skip("memcached is not installed (Debian, Ubuntu: apt-get install memcached)")
	}
	// t.TempDir may exceed the 107-byte limit on socket paths.
	dir, err := os.MkdirTemp("", "mc")
	if err != nil {
		t.Fatal(err)
	}
	d := &Daemon{Socket: filepath.Join(dir, "s"), t: t, path: path, args: args}
	t.Cleanup(func() {
		d.Kill()
		os.RemoveAll(dir)
	})
	d.Start()
	return d
}

// MemcachedTCP is like [Memcached] but listens on a loopback port.
func MemcachedTCP(t testing.TB) *Daemon {
	t.Helper()
	path, err := exec.LookPath("memcached")
	if err != nil {
		t.Skip("memcached is not installed (Debian, Ubuntu: apt-get install memcached)")
	}

	d := &Daemon{t: t, path: path}
	if err := testproc.FreeAddrs(&d.Socket); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.Kill)
	d.Start()
	return d
}

// Start starts or restarts the daemon with an empty cache and waits until it listens.
func (d *Daemon) Start() {
	d.t.Helper()
	network, at := "unix", []string{"-s", d.Socket}
	if host, port, err := net.SplitHostPort(d.Socket); err == nil {
		network, at = "tcp", []string{"-l", host, "-p", port, "-U", "0"}
	} else {
		os.Remove(d.Socket)
	}
	args := slices.Concat([]string{d.path}, at, []string{"-m", "128", "-c", "1024"}, d.args)
	if os.Geteuid() == 0 {
		args = append(args, "-u", "root")
	}

	var err error
	d.process, err = testproc.Start(context.Background(), testproc.Command{Args: args, Stderr: os.Stderr})
	if err == nil {
		err = d.process.Await(context.Background(), testproc.Listens(network, d.Socket))
	}
	if err != nil {
		d.t.Fatal(err)
	}
}

// Pid returns the process ID.
func (d *Daemon) Pid() int { return d.process.Pid }

// Pause suspends the process with SIGSTOP. Connections stay open but get no replies.
func (d *Daemon) Pause() { d.process.Signal(syscall.SIGSTOP) }

// Resume continues a paused process.
func (d *Daemon) Resume() { d.process.Signal(syscall.SIGCONT) }

// Kill kills the process. It is safe to call more than once.
func (d *Daemon) Kill() {
	if d.process != nil {
		d.process.Kill()
	}
}
