// Package e2e runs whole networks for tests. It starts the real programs as "make run" does, in a temporary
// folder and on free ports.
package e2e

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/logtest"
	"mirrornet/pkg/test/kit/sharedtest"
	"mirrornet/pkg/test/kit/testproc"
)

// Network is a running network of the three regions of "make run".
type Network struct {
	Root string // the repository's root
	Dir  string // the equivalent of make run's run/ folder
	Bin  string // folder of the programs

	t      testing.TB
	offset int // added to the ports of make run
	output logtest.Buffer

	mu    sync.Mutex // guards the fields below
	pids  map[string]int
	edges map[string]*testproc.Process // started by Edge, by region
}

// Root finds the repository's root.
func Root(t testing.TB) string {
	t.Helper()
	root, err := testproc.Root()
	if err != nil {
		t.Fatal(err)
	}
	return root
}

// Shared returns the path of a file of the reference data outside the repository. If that is missing, it ends the test.
func Shared(t testing.TB, name string) string {
	t.Helper()
	return sharedtest.Path(t, name)
}

// Build builds edge, origin and demo of the repository at root into the folder bin.
func Build(t testing.TB, root, bin string) {
	t.Helper()
	if err := testproc.Build(root, bin); err != nil {
		t.Fatal(err)
	}
}

// Start builds the programs, starts a network and waits until it is ready. The network stops when the test ends, and a
// leftover process fails the test. args are extra flags for the demo. The network has no made-up traffic, so that a
// test can count requests; "-no-traffic=false" turns it on.
func Start(t testing.TB, args ...string) *Network {
	t.Helper()
	n := &Network{Root: Root(t), Dir: t.TempDir(), Bin: t.TempDir(), t: t, pids: map[string]int{},
		edges: map[string]*testproc.Process{}}
	if i := slices.Index(args, "-dir"); i >= 0 {
		n.Dir = args[i+1]
	}

	Build(t, n.Root, n.Bin)
	n.offset = freeOffset(t)

	t.Cleanup(n.end)
	n.startDemo(args...)
	return n
}

func (n *Network) command(args ...string) testproc.Command {
	all := append([]string{filepath.Join(n.Bin, "demo"), "-bin", n.Bin, "-dir", n.Dir,
		"-regions", filepath.Join(n.Root, "regions"), "-offset", strconv.Itoa(n.offset), "-no-traffic"}, args...)
	env := append(os.Environ(), "XDG_CACHE_HOME="+filepath.Join(n.Dir, "cache"))
	return testproc.Command{Args: all, Dir: n.Root, Env: env, UserState: n.userState()}
}

// userState is where the demo's edges keep the admin tokens that a command finds by --admin alone.
func (n *Network) userState() string { return filepath.Join(n.Dir, "user-state") }

// startDemo runs the demo, and waits until it is ready.
func (n *Network) startDemo(args ...string) *testproc.Process {
	n.t.Helper()
	out, in := io.Pipe()
	p := n.start(n.command(args...), in)

	ready := make(chan bool, 1)
	go n.read(out, ready)
	go func() {
		<-p.Done()
		in.Close()
	}()

	select {
	case ok := <-ready:
		if !ok {
			n.t.Fatalf("demo %v did not start:\n%s", args, n.output.String())
		}
	case <-time.After(2 * time.Minute):
		n.t.Fatalf("demo %v was not ready in time:\n%s", args, n.output.String())
	}

	n.readPIDs()
	return p
}

// readPIDs notes the processes that have a pid file. The process of edge-asia.pid is called "edge asia".
func (n *Network) readPIDs() {
	n.mu.Lock()
	defer n.mu.Unlock()

	files, _ := os.ReadDir(n.Dir)
	for _, file := range files {
		name, isPID := strings.CutSuffix(file.Name(), ".pid")
		if !isPID {
			continue
		}
		if !strings.HasSuffix(name, "origin") {
			name = strings.Replace(name, "-", " ", 1)
		}

		text, _ := os.ReadFile(filepath.Join(n.Dir, file.Name())) // the process may just have ended
		if pid, err := strconv.Atoi(strings.TrimSpace(string(text))); err == nil {
			n.pids[name] = pid
		}
	}
}

// Output returns what the demo has printed.
func (n *Network) Output() string { return n.output.String() }

// start runs a program until the test ends.
func (n *Network) start(c testproc.Command, stdout io.Writer) *testproc.Process {
	n.t.Helper()
	c.Stdout, c.Stderr = stdout, &n.output
	p, err := testproc.Start(context.Background(), c)
	if err != nil {
		n.t.Fatal(err)
	}

	n.t.Cleanup(func() {
		if !p.StopWithin(time.Minute) {
			n.t.Errorf("%v did not end within a minute of SIGTERM", c.Args)
		}
	})
	return p
}

// read keeps the demo's output, and looks for "ready".
func (n *Network) read(out io.ReadCloser, ready chan<- bool) {
	defer out.Close()

	told := false
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		fmt.Fprintln(&n.output, lines.Text())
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

// end runs after the demo has stopped. It looks for leftover processes, and prints the logs of a failed test.
func (n *Network) end() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for name, pid := range n.pids {
		if err := syscall.Kill(pid, 0); err == nil && !testproc.AnyThread([]int{pid}, testproc.Zombie) {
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
	p := n.startDemo("edge", region)

	n.mu.Lock()
	defer n.mu.Unlock()
	n.edges[region] = p
}

// RestartEdge kills an edge that Edge started, and starts it again.
func (n *Network) RestartEdge(region string) {
	n.t.Helper()
	n.Signal("edge "+region, syscall.SIGKILL)
	n.mu.Lock()
	demo := n.edges[region]
	n.mu.Unlock()
	<-demo.Done()
	n.Edge(region)
}

// Process starts another program, and stops it when the test ends.
func (n *Network) Process(program string, args ...string) {
	n.t.Helper()
	n.start(testproc.Command{Args: append([]string{program}, args...)}, &n.output)
}
