package disk_test

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/storetest"
)

func TestDiskTellsThatItsFileSystemIsFull(t *testing.T) {
	dir := smallFileSystem(t, "8m")
	if dir == "" {
		return
	}

	filler := filepath.Join(dir, "filler")
	d := storetest.OpenDisk(t, disk.Config{Dir: filepath.Join(dir, "cache"), Bytes: 32 << 20, Synchronous: true})
	wantFull := func(step string, want bool) {
		t.Helper()
		must(t, d.Flush(t.Context()))
		if got := d.Stats(); got.Full != want || got.Room > 8<<20 || (!want && d.Failure() != nil) {
			t.Errorf("%s: got %+v and %v, want Full %t", step, got, d.Failure(), want)
		}
	}
	wantFull("the file system is small, but has room", false)

	if os.WriteFile(filler, make([]byte, 8<<20), 0o644) == nil {
		t.Fatal("the file system is not full")
	}
	wantFull("another program has taken all space", true)

	must(t, os.Truncate(filler, 5<<20))
	wantFull("some space is free", false)

	if _, err := d.CreateBody(2<<20, math.MaxInt64); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("a body that the tier's size allows: got %v, want ENOSPC", err)
	}
	if d.NoteOversized("body", 2<<20) || d.Stats().TooLarge > 0 {
		t.Errorf("that body counts as too large: %+v", d.Stats())
	}
	wantFull("a body has found no room", true)

	must(t, os.Remove(filler))
	wantFull("the body would fit", false)

	putMany(t, d, "many", 12, 1<<20)
	wantFull("records were evicted below the tier's size", true)
}
