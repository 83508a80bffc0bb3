package store_test

import (
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/test/kit/storetest"
)

// faultyDisk is a disk tier below memory whose writes can be made to fail or hang.
type faultyDisk struct {
	store.Store
	t       *testing.T
	disk    *store.Disk
	dir     string
	failing atomic.Bool
	hanging sync.Mutex
}

func newFaultyDisk(t *testing.T, c store.DiskConfig, between store.Store) *faultyDisk {
	f := &faultyDisk{t: t, dir: t.TempDir()}
	c.Dir = f.dir
	c.BeforeWrite = func([]string) error {
		f.hanging.Lock()
		defer f.hanging.Unlock()

		if f.failing.Load() {
			return syscall.EIO
		}
		return nil
	}

	f.disk = diskOn(t, c)
	f.Store = store.NewTiered(store.NewMemory(store.MemoryConfig{}), store.NewTiered(between, f.disk))
	return f
}

// whileFailing runs do while the owner of the folder refuses all writes.
func (f *faultyDisk) whileFailing(do func()) {
	f.failing.Store(true)
	do()
	must(f.t, f.disk.Flush(f.t.Context()))
	f.failing.Store(false)
}

// whileBroken runs do while the folder of the records cannot be created.
func (f *faultyDisk) whileBroken(do func()) {
	root := filepath.Join(f.dir, "responses-v1")
	must(f.t, f.disk.Flush(f.t.Context()))

	eventually(f.t, "a file is in the folder's place", func() bool { // the writer may create the folder in between
		return os.RemoveAll(root) == nil && os.WriteFile(root, nil, 0o644) == nil
	})
	do()
	must(f.t, f.disk.Flush(f.t.Context()))
	must(f.t, os.Remove(root))
}

// whileFull runs do while the disk hangs and its queue is full.
func (f *faultyDisk) whileFull(do func()) {
	f.hanging.Lock()
	filler := sample("", 1<<20).Body
	for _, key := range manyKeys("filler ", 23) {
		f.disk.Put(f.t.Context(), &store.Response{Key: key, Status: 200, Body: filler}, time.Hour)
	}
	for _, key := range manyKeys("short filler ", 1024) {
		f.disk.Put(f.t.Context(), &store.Response{Key: key, Status: 200}, time.Hour)
	}

	do()
	f.hanging.Unlock()
	must(f.t, f.disk.Flush(f.t.Context()))
}

// reopened closes the tier, and returns what the next process finds.
func (f *faultyDisk) reopened(now func() time.Time) *store.Disk {
	must(f.t, f.disk.Close())
	return diskOn(f.t, store.DiskConfig{Dir: f.dir, ReadOnly: true, Now: now})
}

func TestMissedRecordIsWrittenAtItsNextHit(t *testing.T) {
	faults := map[string]func(*faultyDisk, func()){
		"refused by the owner": (*faultyDisk).whileFailing,
		"broken folder":        (*faultyDisk).whileBroken,
		"full queue":           (*faultyDisk).whileFull,
	}

	for name, during := range faults {
		t.Run(name, func(t *testing.T) {
			f := newFaultyDisk(t, store.DiskConfig{}, nil)
			during(f, func() {
				putAll(t, f, []string{"hit", "fast path", "unused"}, 5000)
				f.Get(t.Context(), "hit") // too early
			})

			f.Get(t.Context(), "hit")
			f.disk.NoteUse("fast path")

			next := f.reopened(nil)
			storetest.Present(t, next, sample("hit", 5000))
			storetest.Present(t, next, sample("fast path", 5000))
			storetest.Absent(t, next, "unused")
			storetest.Absent(t, f.reopened(func() time.Time { return time.Now().Add(time.Hour + time.Minute) }), "hit")
		})
	}
}

func TestMissedBatchIsWrittenOnce(t *testing.T) {
	f, keys := newFaultyDisk(t, store.DiskConfig{}, nil), manyKeys("", 1000)
	f.whileFailing(func() { putAll(t, f, keys, 100) })

	for range 3 {
		foundAhead(t, f, keys)
		must(t, f.disk.Flush(t.Context()))
	}
	if writes, found := f.disk.Stats().Stores, foundAhead(t, f.reopened(nil), keys); writes != 1000 || found != 1000 {
		t.Errorf("three hits of 1000 missed records made %d writes and stored %d, want 1000 and 1000", writes, found)
	}
}

func TestMissedRecordReplacesTheOlderOne(t *testing.T) {
	f := newFaultyDisk(t, store.DiskConfig{Synchronous: true, KeepOlder: true}, nil)
	putAll(t, f, []string{"key"}, 10)
	f.whileFailing(func() { putAll(t, f, []string{"key"}, 20) })

	f.Get(t.Context(), "key")
	storetest.Present(t, f.reopened(nil), sample("key", 20))
}

func TestMissedRecordComesFromMemcachedToo(t *testing.T) {
	m := patientOn(t, storetest.Memcached(t))
	f := newFaultyDisk(t, store.DiskConfig{}, m)
	f.whileFailing(func() { putAll(t, store.NewTiered(m, f.disk), []string{"key"}, 10) })

	f.Get(t.Context(), "key")
	storetest.Present(t, f.reopened(nil), sample("key", 10))
}

func TestMissedRecordDoesNotUndoALaterChange(t *testing.T) {
	f := newFaultyDisk(t, store.DiskConfig{}, nil)
	f.whileFailing(func() { putAll(t, f, []string{"deleted", "replaced"}, 10) })

	// Only the disk is changed, so the memory tier still has the outdated records.
	f.disk.Delete(t.Context(), "deleted")
	putAll(t, f.disk, []string{"replaced"}, 20)
	f.Get(t.Context(), "deleted")
	f.Get(t.Context(), "replaced")

	next := f.reopened(nil)
	storetest.Absent(t, next, "deleted")
	storetest.Present(t, next, sample("replaced", 20))
}

func TestMissedVariantsRecordNeedsNoSecondHit(t *testing.T) {
	f, index := newFaultyDisk(t, store.DiskConfig{}, nil), &store.Response{Key: "key", Vary: []string{"Accept"}}
	f.failing.Store(true)
	f.Put(t.Context(), index, time.Hour)
	must(t, f.disk.Flush(t.Context()))
	f.whileFailing(func() { f.Get(t.Context(), "key") })

	if _, _, ok := f.reopened(nil).Get(t.Context(), "key"); !ok {
		t.Error("a variants record that had a hit while the disk failed is missing, want it stored")
	}
}
