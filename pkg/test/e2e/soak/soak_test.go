//go:build linux

// Package soak runs a network of the real programs under load, while a seeded schedule of faults hits it.
//
//	make soak                                 an hour
//	make soak MINUTES=5 SEED=7 KEEP=/tmp/soak a given schedule; the folder keeps logs, samples and evidence
//	go test ./pkg/test/e2e/soak             two minutes
//
// The run fails if
//   - the checker finds a violation in an answer, or misses a planted one,
//   - a client loses a request although it retries as docs/clients.md advises,
//   - a stalled source or a lost request keeps a later client waiting, although a healthy source exists,
//   - a process exits unasked, or a command or a start fails,
//   - a kind of fault, trial or request, a protocol, a cache tier or a source was never used,
//   - memory, descriptors or goroutines grow in the second half of a run of 20 minutes or more.
//
// An old answer that the manual allows does not fail the run. The folder's excused.log describes each.
//
// # Decisions
//
// The test runs itself again in new network, mount and process namespaces. It can then slow links and fill disks
// without touching the machine, and the kernel removes all processes and mounts when it ends, even after a crash.
//
// A fault hits a host, whatever it is doing. A trial needs a certain order of events, such as a stall in the middle of
// a body that a second client then asks for, so it brings its own clients. Trials run amid the load and the faults.
//
// A seed fixes the faults and the requests, but not how the processes interleave.
//
// The programs' timeouts run on the wall clock. If the machine denies them CPU time for seconds, that is a fault which
// the checker does not know of, and it may report a late switch or a lost request. The progress line shows the cores
// that the soak uses, and the requests that it had to hold back. It needs most of one core.
//
// Releases only go forward, because docs/network.md promises nothing about the order of answers in a rollback.
package soak

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/e2e/soak/checker"
	"mirrornet/pkg/test/kit/sharedtest"
)

var (
	minutes = flag.Float64("minutes", 2, "duration of the load; at least 2")
	seed    = flag.Uint64("seed", 0, "selects the faults and the requests; default: 1, or with -strict a random one")
	rate    = flag.Int("rate", 30, "requests a second")
	keep    = flag.String("keep", "", "new folder for logs and evidence; default: one that only a failure keeps")
	strict  = flag.Bool("strict", false, "fail instead of skipping if the machine cannot run the soak")
)

// folderVariable gives the run's folder to the process inside the namespaces.
const folderVariable = "MIRRORNET_SOAK_FOLDER"

// A soak is one run.
type soak struct {
	t      *testing.T
	ctx    context.Context // ends at an interrupt
	folder string
	seed   uint64
	length time.Duration // of the load

	began    time.Time // of the load
	setupCPU time.Duration

	local   *http.Client // for admin listeners and references
	checker *checker.Checker
	tally   tally

	genomes   []*genome
	publicKey string
	switching sync.Mutex   // held during a switch; guards references
	release   atomic.Int64 // the newest of the default dataset
	edition   atomic.Int64 // of the upstream server
	revising  sync.Mutex   // held while a revision is applied

	processes  map[string]*process // those of the layout, by name
	references []*process          // of the default dataset, the oldest first
	turns      map[string]chan struct{}
	clients    *clients
	levels     levels

	traps traps
	// relaying is held during a trial of the relays. One of them must work, and a frozen one would change the route of
	// another trial's retry, which then avoids the stalled download by luck.
	relaying sync.Mutex
}

func TestSoak(t *testing.T) {
	if testing.Short() {
		t.Skip("soak: two minutes of load and faults")
	}

	folder := os.Getenv(folderVariable)
	if folder == "" {
		runIsolated(t)
		return
	}

	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	s := &soak{t: t, ctx: ctx, folder: folder, seed: *seed, began: time.Now()}
	s.local = &http.Client{Timeout: time.Minute, Transport: &http.Transport{MaxIdleConnsPerHost: 16}}
	s.checker = checker.New(s.local)
	s.length = time.Duration(*minutes * float64(time.Minute))
	s.run()
}

func (s *soak) run() {
	fmt.Printf("soak: MINUTES=%g SEED=%d RATE=%d, in %s\n", *minutes, s.seed, *rate, s.folder)
	if err := s.start(); err != nil {
		s.t.Fatal(err)
	}

	s.logf("the network serves")
	if s.length >= judgedFrom {
		if err := s.fillOrigins(); err != nil {
			s.t.Fatal(err)
		}
		s.logf("the origins' caches are full")
	}

	s.began, s.setupCPU = time.Now(), cpuTime()
	loaded, cancel := context.WithTimeout(s.ctx, s.length)
	defer cancel()

	var work sync.WaitGroup
	work.Go(func() { s.load(loaded) })
	work.Go(func() { s.inflictAll(schedule(s.seed, s.length)) })
	work.Go(func() { s.tryAll(trialSchedule(s.seed, s.length)) })
	work.Go(s.plantAll)
	work.Go(func() { every(loaded, time.Minute, s.progress) })
	for _, h := range layout {
		work.Go(func() { every(loaded, sampleInterval, func() { s.sample(h) }) })
	}
	work.Wait()

	if s.ctx.Err() == nil {
		s.checkAgreement()

		err := s.readBackFromDisk()
		if err != nil {
			s.failf("after the load: %v", err)
		}

		s.checkCoverage()
	} else {
		s.t.Error("the run was interrupted")
	}
	s.report(s.length)
}

// runIsolated builds the programs, and runs TestSoak in new namespaces.
func runIsolated(t *testing.T) {
	if *minutes < 2 || *rate < 1 {
		t.Fatal("a soak needs at least 2 minutes and 1 request a second")
	}
	if err := checkMachine(); err != nil {
		if *strict {
			t.Fatal(err)
		}
		t.Skipf("the whole soak is skipped: %v", err)
	}

	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()

	root, folder := e2e.Root(t), newFolder(t)
	e2e.Build(t, root, filepath.Join(folder, "bin"))

	for _, name := range realAnnotations {
		sharedtest.Find(t, "genomes/"+name) // in CI, an invented genome must not replace a lost file
	}

	chosen := cmp.Or(*seed, 1)
	if *strict {
		chosen = cmp.Or(*seed, 1+rand.Uint64N(1_000_000))
	}

	inner := isolated(ctx, "/proc/self/exe", "-test.run=^TestSoak$",
		fmt.Sprint("-minutes=", *minutes), fmt.Sprint("-seed=", chosen), fmt.Sprint("-rate=", *rate))
	inner.Env = append(os.Environ(), folderVariable+"="+folder, "MIRRORNET_SHARED="+sharedtest.Folder(t),
		"XDG_STATE_HOME="+folder)
	inner.Dir, inner.Stdout, inner.Stderr = folder, os.Stdout, os.Stderr

	// The child inherits this thread's priority, and dies with it. Root can so put the soak before other tests.
	runtime.LockOSThread()
	syscall.Setpriority(syscall.PRIO_PROCESS, syscall.Gettid(), -10)

	if err := inner.Run(); err != nil {
		t.Errorf("the soak with SEED=%d failed: %v", chosen, err)
	}
}

// isolated returns a command that runs in new namespaces. If ctx ends, it gets some seconds for its report.
func isolated(ctx context.Context, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = 15 * time.Second
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWNS | syscall.CLONE_NEWPID,
		Pdeathsig:  syscall.SIGKILL,
	}

	if os.Geteuid() != 0 {
		cmd.SysProcAttr.Cloneflags |= syscall.CLONE_NEWUSER
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	}
	return cmd
}

// checkMachine returns the reason why the machine cannot run a soak.
func checkMachine() error {
	os.Setenv("PATH", os.Getenv("PATH")+":/usr/sbin:/sbin") // Debian has tc there

	for _, program := range []string{"memcached", "ip", "tc"} {
		if _, err := exec.LookPath(program); err != nil {
			return fmt.Errorf("%s is missing; install the packages memcached and iproute2", program)
		}
	}

	const trial = "mount --make-rprivate / && mount -t proc proc /proc && tc qdisc add dev lo root htb"
	if out, err := isolated(context.Background(), "sh", "-c", trial).CombinedOutput(); err != nil {
		return fmt.Errorf("it needs root or user namespaces, and the kernel's queue htb: %w: %s", err, out)
	}
	return nil
}

// newFolder creates the folder of the run. The programs and the data never outlast the test.
func newFolder(t *testing.T) string {
	folder, err := filepath.Abs(*keep)
	if *keep == "" {
		folder, err = os.MkdirTemp("", "soak")
	} else if err == nil {
		err = errors.Join(os.MkdirAll(filepath.Dir(folder), 0o755), os.Mkdir(folder, 0o755))
	}
	if err != nil {
		t.Fatalf("the soak needs a new folder: %v", err)
	}

	t.Cleanup(func() {
		evidence, _ := filepath.Glob(filepath.Join(folder, "failures", "*"))
		if *keep == "" && len(evidence) == 0 {
			os.RemoveAll(folder)
			return
		}

		os.RemoveAll(filepath.Join(folder, "bin"))
		os.RemoveAll(filepath.Join(folder, "data"))
		t.Logf("logs, samples and evidence are in %s", folder)
	})
	return folder
}

// path returns a name inside the run's folder.
func (s *soak) path(parts ...string) string {
	return filepath.Join(s.folder, filepath.Join(parts...))
}

// pause waits, and reports whether ctx has lasted.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

// every calls f at an interval until ctx ends.
func every(ctx context.Context, interval time.Duration, f func()) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()

	for {
		select {
		case <-ticker.C:
			f()
		case <-ctx.Done():
			return
		}
	}
}

// patience limits each wait for a program. It is long, because the machine may be busy.
const patience = 2 * time.Minute

// eventually repeats try until it succeeds, and otherwise returns its last error.
func eventually(ctx context.Context, try func() error) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()

	for {
		err := try()
		if err == nil || !pause(ctx, 200*time.Millisecond) {
			return err
		}
	}
}

// inParallel calls f for all items at once.
func inParallel[T any](items []T, f func(T) error) error {
	errs := make([]error, len(items))

	var calls sync.WaitGroup
	for i, item := range items {
		calls.Go(func() { errs[i] = f(item) })
	}
	calls.Wait()

	return errors.Join(errs...)
}
