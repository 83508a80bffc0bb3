package disk_test

import (
	"bufio"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/storetest"
)

const (
	childFolder = "MIRRORNET_TEST_DISK"
	childFirst  = "MIRRORNET_TEST_FIRST"
	crashKeys   = 16
)

// numbered returns the n-th write of the killed process.
func numbered(n int) *store.Response {
	body := make([]byte, 1000+n*7919%100_000)
	rand.NewChaCha8([32]byte{byte(n), byte(n >> 8), byte(n >> 16)}).Read(body)
	return &store.Response{Key: fmt.Sprint(n % crashKeys), Status: 200, Tags: []string{strconv.Itoa(n)},
		Body: store.NewBody(body)}
}

func TestDiskSurvivesKills(t *testing.T) {
	c := disk.Config{Dir: os.Getenv(childFolder), Bytes: 16 << 20, Synchronous: true}
	if c.Dir != "" {
		d := storetest.OpenDisk(t, c)
		first, _ := strconv.Atoi(os.Getenv(childFirst))
		for n := first; n < first+1000; n++ {
			d.Put(t.Context(), numbered(n), time.Hour)
			fmt.Println(n)
		}
		return
	}

	kills := 100
	if testing.Short() {
		kills = 10
	}

	c.Dir = t.TempDir()
	confirmed := map[string]int{}
	for round := range kills {
		child := exec.Command(os.Args[0], "-test.run=^TestDiskSurvivesKills$")
		child.Env = append(os.Environ(), childFolder+"="+c.Dir, fmt.Sprint(childFirst, "=", round*1000))
		out, err := child.StdoutPipe()
		must(t, err)
		must(t, child.Start())

		lines := bufio.NewScanner(out)
		for left := 1 + rand.IntN(5); lines.Scan(); left-- {
			if n, err := strconv.Atoi(lines.Text()); err == nil {
				confirmed[fmt.Sprint(n%crashKeys)] = n
			}
			if left == 1 {
				time.AfterFunc(rand.N(time.Millisecond), func() { child.Process.Kill() })
			}
		}
		must(t, lines.Err())
		child.Wait()

		d := storetest.OpenDisk(t, disk.Config{Dir: c.Dir, ReadOnly: true})
		for key, last := range confirmed {
			r, _, ok := d.Get(t.Context(), key)
			if !ok {
				t.Fatalf("round %d: write %d is lost", round, last)
			}
			if n, _ := strconv.Atoi(r.Tags[0]); n < last || !r.Body.Equal(numbered(n).Body) {
				t.Fatalf("round %d: write %d is damaged or older than write %d", round, n, last)
			}
		}
	}

	d := storetest.OpenDisk(t, c)
	must(t, d.Flush(t.Context()))
	if counted, used := d.Stats().Bytes, du(t, c.Dir); len(confirmed) == 0 || counted < used || counted > used+128<<10 {
		t.Errorf("%d keys; the tier counts %d bytes, and takes %d", len(confirmed), counted, used)
	}
}

// smallFileSystem runs the test again in a mount namespace, where it returns a folder with a file system of the given
// size. In the first process it returns "", and the test must end.
func smallFileSystem(t *testing.T, size string) string {
	dir := os.Getenv(childFolder)
	if dir == "" {
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v",
			fmt.Sprint("-test.short=", testing.Short()), fmt.Sprint("-disk-seeds=", *modelSeeds),
			fmt.Sprint("-disk-seed=", *modelSeed))
		child.Env = append(os.Environ(), childFolder+"="+t.TempDir())
		child.SysProcAttr = &syscall.SysProcAttr{
			Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS,
			UidMappings: []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}},
			GidMappings: []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}},
		}

		out, err := child.CombinedOutput()
		if child.ProcessState == nil {
			t.Skipf("cannot mount a small file system (%v); allow user namespaces, or run as root", err)
		}
		t.Logf("%s", out)
		must(t, err)
		return ""
	}

	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size="+size); err != nil {
		t.Skipf("cannot mount a tmpfs: %v", err)
	}
	return dir
}

func TestDiskOnFullFileSystem(t *testing.T) {
	dir := smallFileSystem(t, "2m")
	if dir == "" {
		return
	}

	c := disk.Config{Dir: filepath.Join(dir, "cache"), Synchronous: true}
	d := storetest.OpenDisk(t, c)

	// The file system is smaller than the tier, which evicts and leaves some room.
	putMany(t, d, "many", 100, 50_000)
	last := storetest.Sample("last", 50_000)
	d.Put(t.Context(), last, time.Hour)
	storetest.Present(t, d, last)
	must(t, os.WriteFile(filepath.Join(dir, "log"), []byte("a line"), 0o644))

	// Another program takes the rest.
	if os.WriteFile(filepath.Join(dir, "filler"), make([]byte, 2<<20), 0o644) == nil {
		t.Fatal("the file system is not full")
	}
	must(t, d.SaveBlob(t.Context(), "purges", []byte("a purge")))

	d.Put(t.Context(), storetest.Sample("last", 1900_000), time.Hour)
	storetest.Absent(t, d, "last")
	if d.Stats().Refused != 1 {
		t.Errorf("%+v", d.Stats())
	}

	kept := storetest.Sample("kept", 100)
	d.Put(t.Context(), kept, time.Hour)
	must(t, d.Close())

	must(t, syscall.Mount("", dir, "", syscall.MS_REMOUNT|syscall.MS_RDONLY, ""))
	if _, err := disk.Open(c); err == nil {
		t.Error("a read-only file system was opened for writing")
	}

	d = storetest.OpenDisk(t, disk.Config{Dir: c.Dir, ReadOnly: true})
	storetest.Present(t, d, kept)
	storetest.Absent(t, d, "last")
}
