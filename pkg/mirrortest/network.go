// Package mirrortest runs whole networks for tests. It starts the real programs as "make run" does, in a temporary
// folder and on free ports.
package mirrortest

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/internal/logtest"
)

// Network is a running network of the three regions of "make run".
type Network struct {
	Root string // the repository's root
	Dir  string // the equivalent of make run's run/ folder
	Bin  string // folder of the programs

	t      testing.TB
	offset int // added to the ports of make run
	demo   *exec.Cmd
	done   chan struct{}
	output logtest.Buffer

	mu    sync.Mutex // guards the fields below
	pids  map[string]int
	edges map[string]chan struct{} // edges started by Edge, by region; closed on exit
}

// Root finds the repository's root.
func Root(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	for err == nil {
		if _, serr := os.Stat(filepath.Join(dir, "go.mod")); serr == nil {
			return dir
		}
		if dir == filepath.Dir(dir) {
			err = errors.New("no go.mod above the test's folder")
		}
		dir = filepath.Dir(dir)
	}
	t.Fatal(err)
	return ""
}

// Build builds edge, origin and demo into the folder bin. Linking them takes seconds, and Go does not cache it. All
// tests therefore copy them from bin/test below root, where Go links them again only if they are out of date.
func Build(t testing.TB, root, bin string) {
	t.Helper()

	linked := filepath.Join(root, "bin", "test")
	err := errors.Join(os.MkdirAll(linked, 0o755), os.MkdirAll(bin, 0o755))
	if err != nil {
		t.Fatal(err)
	}

	lock, err := os.Open(linked)
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()

	err = syscall.Flock(int(lock.Fd()), syscall.LOCK_EX)
	if err != nil {
		t.Fatal(err)
	}

	build := exec.Command("go", "build", "-o", linked, "./cmd/edge", "./cmd/origin", "./pkg/demo")
	build.Dir, build.Env = root, append(os.Environ(), "CGO_ENABLED=0")

	// If this process wrote the copies, a child that it starts meanwhile could keep them busy (go.dev/issue/22315).
	copyAll := exec.Command("cp", linked+"/edge", linked+"/origin", linked+"/demo", bin)

	for _, cmd := range []*exec.Cmd{build, copyAll} {
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", cmd, err, out)
		}
	}
}

// Start builds the programs, starts a network and waits until it is ready. The network stops when the test ends, and a
// leftover process fails the test. args are extra flags for the demo.
func Start(t testing.TB, args ...string) *Network {
	t.Helper()
	n := &Network{Root: Root(t), Dir: t.TempDir(), Bin: t.TempDir(), t: t, pids: map[string]int{},
		edges: map[string]chan struct{}{}, done: make(chan struct{})}
	Build(t, n.Root, n.Bin)
	n.offset = freeOffset(t)
	n.demo = n.command(args...)
	out, err := n.demo.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	n.demo.Stderr = &n.output
	if err := n.demo.Start(); err != nil {
		t.Fatal(err)
	}
	ready := make(chan bool)
	go func() {
		defer close(n.done)
		n.read(out, ready)
		n.demo.Wait()
	}()
	t.Cleanup(n.end)
	select {
	case ok := <-ready:
		if !ok {
			t.Fatalf("the network did not start:\n%s", n.output.String())
		}
	case <-time.After(2 * time.Minute):
		t.Fatalf("the network was not ready in time:\n%s", n.output.String())
	}
	return n
}

func (n *Network) command(args ...string) *exec.Cmd {
	all := append([]string{"-bin", n.Bin, "-dir", n.Dir, "-regions", filepath.Join(n.Root, "regions"),
		"-offset", strconv.Itoa(n.offset)}, args...)
	cmd := exec.Command(filepath.Join(n.Bin, "demo"), all...)
	cmd.Env = append(os.Environ(), "XDG_CACHE_HOME="+filepath.Join(n.Dir, "cache"))
	cmd.Dir = n.Root
	return cmd
}

// read parses the demo's output: the table of process IDs, then "ready".
func (n *Network) read(out io.Reader, ready chan<- bool) {
	told, inTable := false, false
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		fmt.Fprintln(&n.output, lines.Text())
		fields := strings.Fields(lines.Text())

		// The report of a load also has lines that end in a number.
		inTable = strings.HasSuffix(lines.Text(), " PID") || (inTable && len(fields) > 1)
		if inTable {
			name := fields[0]
			if name == "edge" || name == "memcached" {
				name += " " + fields[1]
			}
			if pid, err := strconv.Atoi(fields[len(fields)-1]); err == nil {
				n.mu.Lock()
				n.pids[name] = pid
				n.mu.Unlock()
			}
		}
		if lines.Text() == "ready" && !told {
			told = true
			ready <- true
		}
	}
	if err := lines.Err(); err != nil {
		fmt.Fprintln(&n.output, "the demo's output ends here:", err)
	}
	if !told {
		ready <- false
	}
}

func (n *Network) end() {
	n.demo.Process.Signal(syscall.SIGTERM)
	select {
	case <-n.done:
	case <-time.After(30 * time.Second):
		n.demo.Process.Kill()
		n.t.Error("the network did not end within 30 s of SIGTERM")
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for name, pid := range n.pids {
		if err := syscall.Kill(pid, 0); err == nil && !zombie(pid) {
			n.t.Errorf("%s (pid %d) is still running", name, pid)
			syscall.Kill(pid, syscall.SIGKILL)
		}
	}
	if n.t.Failed() {
		n.t.Logf("output of the network:\n%s", n.output.String())
		logs, _ := filepath.Glob(filepath.Join(n.Dir, "log", "edge-*.log"))
		for _, l := range logs {
			if b, err := os.ReadFile(l); err == nil {
				n.t.Logf("%s (its end):\n%s", filepath.Base(l), b[max(0, len(b)-3000):])
			}
		}
	}
}

// zombie reports whether a process has exited and has not been reaped.
func zombie(pid int) bool {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	return err == nil && strings.Contains(string(b), ") Z ")
}

// Port translates a port of make run to the port of this network.
func (n *Network) Port(p int) int { return p + n.offset }

// Signal sends a signal to a process: "origin", "edge asia", "memcached asia".
func (n *Network) Signal(name string, s syscall.Signal) {
	n.t.Helper()
	n.mu.Lock()
	pid, ok := n.pids[name]
	n.mu.Unlock()
	if !ok {
		n.t.Fatalf("no process %q", name)
	}
	if err := syscall.Kill(pid, s); err != nil {
		n.t.Fatalf("%s: %v", name, err)
	}
}

// Has reports whether a process was started.
func (n *Network) Has(name string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	_, ok := n.pids[name]
	return ok
}

// Edge starts the edge of one region, as "make edge" does, and waits until it is ready.
func (n *Network) Edge(region string) {
	n.t.Helper()
	cmd := n.command("edge", region)
	out, err := cmd.StdoutPipe()
	if err != nil {
		n.t.Fatal(err)
	}
	cmd.Stderr = &n.output
	if err := cmd.Start(); err != nil {
		n.t.Fatal(err)
	}
	ready, done := make(chan bool, 1), make(chan struct{})
	n.mu.Lock()
	n.edges[region] = done
	n.mu.Unlock()
	go func() {
		defer close(done)
		n.read(out, ready)
		cmd.Wait()
	}()
	n.t.Cleanup(func() {
		cmd.Process.Signal(syscall.SIGTERM)
		select {
		case <-done:
		case <-time.After(30 * time.Second):
			cmd.Process.Kill()
			n.t.Errorf("the edge of %s did not end within 30 s of SIGTERM", region)
		}
	})
	if !<-ready {
		n.t.Fatalf("make edge REGION=%s failed:\n%s", region, n.output.String())
	}
}

// RestartEdge kills an edge that Edge started, and starts it again.
func (n *Network) RestartEdge(region string) {
	n.t.Helper()
	n.Signal("edge "+region, syscall.SIGKILL)
	n.mu.Lock()
	done := n.edges[region]
	n.mu.Unlock()
	<-done
	n.Edge(region)
}

// Process starts another program, and stops it when the test ends.
func (n *Network) Process(program string, args ...string) {
	n.t.Helper()
	cmd := exec.Command(program, args...)
	cmd.Stdout, cmd.Stderr = &n.output, &n.output
	if err := cmd.Start(); err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() {
		cmd.Process.Signal(syscall.SIGTERM)
		cmd.Wait()
	})
}
