package replica

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/protocol/published"
)

// killPlan is a pull that kills its own process some time after it has a share of the bytes.
type killPlan struct {
	From, Dir, Key string
	Percent        int64
	Delay          time.Duration
}

func (plan killPlan) run(t *testing.T) {
	key, err := published.ParseKey(plan.Key)
	must(t, err)

	kill := sync.OnceFunc(func() { time.AfterFunc(plan.Delay, func() { syscall.Kill(os.Getpid(), syscall.SIGKILL) }) })
	pull(t, Config{Dir: plan.Dir, Sources: []Source{diskSource(plan.From)}, Keys: []PublicKey{key},
		Progress: func(now Progress) {
			if 100*now.Done >= plan.Percent*now.Total {
				kill()
			}
		}})
}

// wantOldOrNew fails unless a replica has the old manifest or that of its source, with all files.
func wantOldOrNew(t *testing.T, replica, source string, old []byte) (isOld bool) {
	t.Helper()
	if bytes.Equal(intactManifest(t, replica), old) {
		return true
	}

	wantReplicaOf(t, replica, source)
	return false
}

func TestKilledPulls(t *testing.T) {
	const variable = "REPLICA_TEST_KILLED"
	if text := os.Getenv(variable); text != "" {
		var plan killPlan
		must(t, json.Unmarshal([]byte(text), &plan))
		plan.run(t)
		return
	}
	p := newPublisher(t)
	first := p.mirror()
	p.release(3)

	unbroken := p.newReplica()
	pull(t, unbroken)

	growth := 4.0 / 3
	if testing.Short() {
		growth = 2
	}

	plans := []killPlan{{Percent: 0}, {Percent: 40}, {Percent: 90}}
	for micros := 100.0; micros < 50_000; micros *= growth {
		plans = append(plans, killPlan{Percent: 100, Delay: time.Duration(micros) * time.Microsecond})
	}

	stayedOld := 0
	for _, plan := range plans {
		c := p.newReplica()
		partial := Config{Dir: c.Dir, Sources: []Source{diskSource(first)}, Keys: c.Keys, Species: []string{"mouse"}}
		pull(t, partial)

		plan.From, plan.Dir, plan.Key = p.dir, c.Dir, p.key.String()
		text, err := json.Marshal(plan)
		must(t, err)

		child := exec.Command(os.Args[0], "-test.run=^TestKilledPulls$")
		child.Env = append(os.Environ(), variable+"="+string(text))
		if out, _ := child.CombinedOutput(); child.ProcessState.ExitCode() > 0 {
			t.Fatalf("%+v: %s", plan, out)
		}

		if wantOldOrNew(t, c.Dir, p.dir, read(t, first, manifest.Name)) {
			stayedOld++
		}

		pull(t, c)
		wantReplicaOf(t, c.Dir, p.dir)
		wantNames(t, "files", filesBelow(t, c.Dir), filesBelow(t, unbroken.Dir)...)
	}
	t.Logf("%d of %d folders kept the old data", stayedOld, len(plans))
}

// onSmallDisk repeats the test in a process that has a file system of 4 MiB. It returns that path there, and "" here.
func onSmallDisk(t *testing.T) (disk string) {
	const variable = "REPLICA_TEST_DISK"
	if disk := os.Getenv(variable); disk != "" {
		return disk
	}

	const mount = `mount -t tmpfs -o size=4m tmpfs "$` + variable + `" && echo mounted && exec "$@"`
	child := exec.Command("unshare", "--mount", "sh", "-c", mount, "sh", os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), variable+"="+t.TempDir())

	out, err := child.CombinedOutput()
	if !bytes.HasPrefix(out, []byte("mounted")) {
		t.Skipf("a mount namespace needs root and unshare: %v: %s", err, out)
	}
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return ""
}

func TestDiskThatIsTooSmallForAnArchive(t *testing.T) {
	disk := onSmallDisk(t)
	if disk == "" {
		return
	}

	p := newPublisher(t)
	c := p.newHolder()
	c.Dir = disk + "/data"

	// The archive has a database that the replica has, and one that is too large.
	const size = 1500 << 10
	p.load("mus_musculus_core", content(3, size))
	p.publish()
	pull(t, c)

	p.load("homo_sapiens_core", content(4, 3*size))
	p.publish()
	p.archive("large")
	p.load("homo_sapiens_core", content(5, 5000))

	// The second release fits only if the unfinished archive gives up the old mouse.
	for seed := range byte(2) {
		p.load("mus_musculus_core", content(6+seed, size))
		p.publish()

		_, err := Pull(t.Context(), c)
		wantError(t, err, "the archive large: not enough disk space")
		wantReplicaOf(t, c.Dir, p.dir)
		p.wantArchives(c)
	}
}

// TestFullDisk fills a small file system at the start, the middle and the end of a pull.
func TestFullDisk(t *testing.T) {
	disk := onSmallDisk(t)
	if disk == "" {
		return
	}

	p := newPublisher(t)
	first := p.mirror()
	p.release(3)

	const page, never = 4096, -1
	fill := func(pagesLeft int64) {
		os.WriteFile(disk+"/ballast", make([]byte, max(folder.FreeSpace(disk)-pagesLeft*page, 0)), 0o644)
	}

	type filling struct{ percent, pagesLeft int64 }
	fillings := []filling{{never, 100}, {0, 0}, {40, 100}}
	for pages := range int64(6) {
		fillings = append(fillings, filling{100, pages})
	}

	for _, at := range fillings {
		c := Config{Dir: disk + "/data", Sources: []Source{diskSource(first)}, Keys: []PublicKey{p.key}}
		must(t, os.RemoveAll(c.Dir))
		pull(t, c)

		fillOnce := sync.OnceFunc(func() { fill(at.pagesLeft) })
		if at.percent == never {
			fillOnce()
		}

		c.Sources = []Source{diskSource(p.dir)}
		c.Progress = func(now Progress) {
			if 100*now.Done >= at.percent*now.Total {
				fillOnce()
			}
		}
		report, err := Pull(t.Context(), c)

		isOld := wantOldOrNew(t, c.Dir, p.dir, read(t, first, manifest.Name))
		explained := err != nil && strings.Contains(err.Error(), "free some space")
		mustFail := at.percent < 100 || at.pagesLeft == 0
		if isOld == report.Changed || (isOld && !explained) || (mustFail && !isOld) {
			t.Errorf("%+v: old data %v, report %+v, error %v", at, isOld, report, err)
		}

		must(t, os.Remove(disk+"/ballast"))
		pull(t, c)
		wantReplicaOf(t, c.Dir, p.dir)
	}
}
