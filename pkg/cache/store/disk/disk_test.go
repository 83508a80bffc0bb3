package disk_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/test/kit/storetest"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func recordFile(dir, key string) string {
	name := store.KeyOf(key).String()[:32]
	return filepath.Join(dir, "responses-v1", name[:2], name)
}

func ledgerFile(dir string) string { return filepath.Join(dir, "responses-v1", "usage") }

// du returns the space that a folder takes.
func du(t testing.TB, dir string) (sum int64) {
	must(t, filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		var info syscall.Stat_t
		if syscall.Lstat(path, &info) == nil {
			sum += info.Blocks * 512
		}
		return err
	}))
	return sum
}

func putMany(t testing.TB, s store.Store, prefix string, count, size int) {
	for i := range count {
		s.Put(t.Context(), storetest.Sample(fmt.Sprint(prefix, i), size), time.Hour)
	}
}

func TestDiskSurvivesRestartAndCopy(t *testing.T) {
	dir, copied := t.TempDir(), t.TempDir()
	kept := storetest.Sample("kept", 500_000)

	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Bytes: 64 << 20})
	d.Put(t.Context(), kept, time.Hour)
	d.Put(t.Context(), storetest.Sample("deleted", 10), time.Hour)
	d.Delete(t.Context(), "deleted")
	must(t, d.SaveBlob(t.Context(), "a/name", []byte("content")))
	must(t, d.Close())
	must(t, os.CopyFS(copied, os.DirFS(dir)))

	for _, c := range []disk.Config{{Dir: dir}, {Dir: copied, ReadOnly: true}, {Dir: copied}} {
		d := storetest.OpenDisk(t, c)
		storetest.Present(t, d, kept)
		storetest.Absent(t, d, "deleted")

		blob, err := d.LoadBlob(t.Context(), "a/name")
		if s := d.Stats(); string(blob) != "content" || s.Entries != 1 || s.Limit != 64<<20 {
			t.Errorf("%+v: blob %q, %v, %+v", c, blob, err, s)
		}

		if c.ReadOnly { // the next case finds the file again
			d.Delete(t.Context(), kept.Key)
			storetest.Absent(t, d, kept.Key)
		}
	}
}

func TestDiskChecksWhatItReads(t *testing.T) {
	dir := t.TempDir()
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Synchronous: true})
	r, other := storetest.Sample("key", 100), storetest.Sample("other", 100)
	d.Put(t.Context(), r, time.Hour)
	d.Put(t.Context(), other, time.Hour)

	good, err := os.ReadFile(recordFile(dir, r.Key))
	must(t, err)
	misplaced, err := os.ReadFile(recordFile(dir, other.Key))
	must(t, err)

	damaged := [][]byte{misplaced, make([]byte, len(good)), append(good[:len(good):len(good)], 0)}
	for i := 0; i < len(good); i += 7 {
		altered := append([]byte(nil), good...)
		altered[i] ^= 1
		damaged = append(damaged, altered, good[:i])
	}

	for _, content := range damaged {
		must(t, os.WriteFile(recordFile(dir, r.Key), content, 0o644))
		storetest.Absent(t, d, r.Key)
		must(t, d.Flush(t.Context()))
	}
	if got := d.Stats().Damaged; got != uint64(len(damaged)) {
		t.Errorf("%d of %d files count as damaged", got, len(damaged))
	}

	must(t, syscall.Mkfifo(recordFile(dir, r.Key), 0o644))
	storetest.Absent(t, d, r.Key)

	must(t, d.Flush(t.Context()))
	must(t, os.Rename(dir, filepath.Join(t.TempDir(), "removed"))) // RemoveAll would race with the writer
	d.Put(t.Context(), r, time.Hour)
	storetest.Present(t, d, r)
}

func TestDiskStaysWithinItsSize(t *testing.T) {
	const limit = 6 << 20
	dir := t.TempDir()
	c := disk.Config{Dir: dir, Bytes: limit, Synchronous: true}

	foreign := []string{"notes", "responses-v1/notes", "responses-v1/ab/notes"}
	must(t, os.MkdirAll(filepath.Join(dir, "responses-v1/ab"), 0o755))
	for _, file := range foreign {
		must(t, os.WriteFile(filepath.Join(dir, file), nil, 0o644))
	}

	for round, before := range []func() error{
		func() error { return nil },
		func() error { return os.Truncate(ledgerFile(dir), 100) },
		func() error { c.Bytes = disk.MinBytes; return nil },
	} {
		must(t, before())

		var writers sync.WaitGroup
		both := []*disk.Store{storetest.OpenDisk(t, c), storetest.OpenDisk(t, c)}
		for i, d := range both {
			writers.Go(func() { putMany(t, d, fmt.Sprint(round, i, " "), 100, 40_000) })
		}
		writers.Wait()

		for _, d := range both {
			must(t, d.Flush(t.Context()))
			must(t, d.Close())
		}
		if used := du(t, dir); used > c.Bytes || used < c.Bytes*3/4 {
			t.Errorf("round %d: the folder takes %d of %d bytes", round, used, c.Bytes)
		}
	}

	for _, file := range foreign {
		_, err := os.Stat(filepath.Join(dir, file))
		must(t, err)
	}
}

func TestDiskEvictsByUse(t *testing.T) {
	c := disk.Config{Dir: t.TempDir(), Bytes: 8 << 20, Synchronous: true}
	d := storetest.OpenDisk(t, c)
	both := tiered.New(tiered.Tiers{Memory: memory.New(memory.Config{}), Disk: d})

	// File times may be coarse, so the records are dated: the used ones are the oldest.
	fromDisk, fromMemory := storetest.Sample("from disk", 100), storetest.Sample("from memory", 100)
	for i, r := range []*store.Response{fromDisk, fromMemory, storetest.Sample("unused", 100)} {
		both.Put(t.Context(), r, time.Hour)
		at := time.Now().Add(time.Duration(i-10) * time.Hour)
		must(t, os.Chtimes(recordFile(c.Dir, r.Key), at, at))
	}
	putMany(t, d, "old", 40, 100_000)
	for i := range 40 {
		at := time.Now().Add(-time.Hour)
		must(t, os.Chtimes(recordFile(c.Dir, fmt.Sprint("old", i)), at, at))
	}

	storetest.Present(t, d, fromDisk)
	storetest.Present(t, both, fromMemory)
	must(t, d.Close())
	must(t, os.Remove(ledgerFile(c.Dir))) // it has the true dates

	d = storetest.OpenDisk(t, c)
	putMany(t, d, "new", 55, 100_000)
	storetest.Absent(t, d, "unused")
	storetest.Present(t, d, fromDisk)
	storetest.Present(t, d, fromMemory)
}

// A process that is stopped while it holds the lock blocks the writer, as a hung disk does.
func TestDiskWithBlockedWriter(t *testing.T) {
	dir := t.TempDir()
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Timeout: 50 * time.Millisecond})
	putMany(t, d, "old", 3, 10)
	must(t, d.Flush(t.Context()))
	large := storetest.Sample("", 10<<20)

	lock, err := os.Open(ledgerFile(dir))
	must(t, err)
	defer lock.Close()
	must(t, syscall.Flock(int(lock.Fd()), syscall.LOCK_EX))

	d.Put(t.Context(), storetest.Sample("old0", 20), time.Hour)
	d.Delete(t.Context(), "old0")

	for _, key := range []string{"a", "b", "old1"} { // the last finds the queue full
		r := *large
		r.Key = key
		d.Put(t.Context(), &r, time.Hour)
	}
	if dropped := d.Stats().Dropped; dropped != 1 {
		t.Errorf("%d writes were dropped", dropped)
	}
	storetest.Absent(t, d, "old0")
	storetest.Absent(t, d, "old1")

	// The time behind the lock counts as a hang until the writer has made progress.
	must(t, lock.Close())
	storetest.Eventually(t, "the writer has emptied its queue", func() bool { return d.Flush(t.Context()) == nil })
	must(t, d.Close())

	d = storetest.OpenDisk(t, disk.Config{Dir: dir})
	storetest.Absent(t, d, "old0")
	storetest.Absent(t, d, "old1")
	if _, _, ok := d.Get(t.Context(), "old2"); !ok {
		t.Error("an untouched record is lost")
	}
}

func TestDiskFailedPutHidesOlderRecord(t *testing.T) {
	dir := t.TempDir()
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Synchronous: true})
	d.Put(t.Context(), storetest.Sample("key", 10), time.Hour)

	must(t, os.Mkdir(filepath.Join(filepath.Dir(recordFile(dir, "key")), "incoming"), 0o755))
	d.Put(t.Context(), storetest.Sample("key", 20), time.Hour)

	storetest.Absent(t, d, "key")
	storetest.Absent(t, storetest.OpenDisk(t, disk.Config{Dir: dir}), "key")
}

func BenchmarkDisk(b *testing.B) {
	const keys = 20_000
	d := storetest.OpenDisk(b, disk.Config{Synchronous: true})
	putMany(b, d, "key", keys, 1000)

	b.Run("Get", func(b *testing.B) {
		for i := 0; b.Loop(); i++ {
			if _, _, ok := d.Get(b.Context(), fmt.Sprint("key", i*7919%keys)); !ok {
				b.Fatal("a miss")
			}
		}
	})
	b.Run("Put", func(b *testing.B) {
		for i := 0; b.Loop(); i++ {
			d.Put(b.Context(), storetest.Sample(fmt.Sprint("new", i), 1000), time.Hour)
		}
	})
}

// The records show what clients have asked for, and the operator's folder may be open to all users.
func TestDiskReportsFailureUntilItWorks(t *testing.T) {
	var broken atomic.Bool
	diskTier := storetest.OpenDisk(t, disk.Config{Synchronous: true, BeforeWrite: func([]string) error {
		if broken.Load() {
			return syscall.EIO
		}
		return nil
	}})

	for _, fails := range []bool{false, true, false} {
		broken.Store(fails)
		putMany(t, diskTier, "key", 1, 100)
		diskTier.Get(t.Context(), "another key")

		if err := diskTier.Failure(); (err != nil) != fails {
			t.Errorf("writes fail: %v, and the failure is %v", fails, err)
		}
	}
}

func TestDiskIsClosedToOtherUsers(t *testing.T) {
	dir := t.TempDir()
	must(t, os.Chmod(dir, 0o755))

	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Synchronous: true})
	putMany(t, d, "key", 1, 10)

	info, err := os.Stat(filepath.Dir(ledgerFile(dir)))
	must(t, err)
	if info.Mode().Perm()&0o007 != 0 {
		t.Errorf("the tier's folder has mode %v", info.Mode())
	}
}

func TestDiskWithHeadroomGivesWay(t *testing.T) {
	dir := t.TempDir()
	first := storetest.OpenDisk(t, disk.Config{Dir: dir, Bytes: 64 << 20, Headroom: 1 << 20})
	putMany(t, first, "old", 20, 1000)
	must(t, first.Close())

	// No file system has this much room. The tier shrinks without a write of its own.
	second := storetest.OpenDisk(t, disk.Config{Dir: dir, Bytes: 64 << 20, Headroom: 1 << 60})
	must(t, second.Flush(t.Context()))

	if before, after := first.Stats().Entries, second.Stats().Entries; before != 20 || after != 0 {
		t.Errorf("got %d records with room and %d without, want 20 and 0", before, after)
	}
}
