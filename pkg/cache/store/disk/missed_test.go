package disk_test

import (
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

// faultyDisk is a disk tier below memory whose writes can be made to fail or hang.
type faultyDisk struct {
	store.Store
	t       *testing.T
	disk    *disk.Store
	dir     string
	failing atomic.Bool
	hanging sync.Mutex
}

func newFaultyDisk(t *testing.T, c disk.Config, between store.Store) *faultyDisk {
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

	f.disk = storetest.OpenDisk(t, c)
	f.Store = tiered.New(tiered.Tiers{Memory: memory.New(memory.Config{}), Memcached: between, Disk: f.disk})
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

	// The writer may create the folder in between.
	storetest.Eventually(f.t, "a file is in the folder's place", func() bool {
		return os.RemoveAll(root) == nil && os.WriteFile(root, nil, 0o644) == nil
	})
	do()
	must(f.t, f.disk.Flush(f.t.Context()))
	must(f.t, os.Remove(root))
}

// whileFull runs do while the disk hangs and its queue is full.
func (f *faultyDisk) whileFull(do func()) {
	f.hanging.Lock()
	filler := storetest.Sized("", 1<<20).Body
	for _, key := range storetest.Keys("filler ", 23) {
		f.disk.Put(f.t.Context(), &store.Response{Key: key, Status: 200, Body: filler}, time.Hour)
	}
	for _, key := range storetest.Keys("short filler ", 1024) {
		f.disk.Put(f.t.Context(), &store.Response{Key: key, Status: 200}, time.Hour)
	}

	do()
	f.hanging.Unlock()
	must(f.t, f.disk.Flush(f.t.Context()))
}

// reopened closes the tier, and returns what the next process finds.
func (f *faultyDisk) reopened(now func() time.Time) *disk.Store {
	must(f.t, f.disk.Close())
	return storetest.OpenDisk(f.t, disk.Config{Dir: f.dir, ReadOnly: true, Now: now})
}

func TestMissedRecordIsWrittenAtItsNextHit(t *testing.T) {
	faults := map[string]func(*faultyDisk, func()){
		"refused by the owner": (*faultyDisk).whileFailing,
		"broken folder":        (*faultyDisk).whileBroken,
		"full queue":           (*faultyDisk).whileFull,
	}

	for name, during := range faults {
		t.Run(name, func(t *testing.T) {
			f := newFaultyDisk(t, disk.Config{}, nil)
			during(f, func() {
				storetest.PutAll(t, f, []string{"hit", "fast path", "unused"}, 5000)
				f.Get(t.Context(), "hit") // too early
			})

			f.Get(t.Context(), "hit")
			f.disk.NoteUse("fast path")

			next := f.reopened(nil)
			storetest.Present(t, next, storetest.Sized("hit", 5000))
			storetest.Present(t, next, storetest.Sized("fast path", 5000))
			storetest.Absent(t, next, "unused")
			storetest.Absent(t, f.reopened(func() time.Time { return time.Now().Add(time.Hour + time.Minute) }), "hit")
		})
	}
}

func TestMissedBatchIsWrittenOnce(t *testing.T) {
	f, keys := newFaultyDisk(t, disk.Config{}, nil), storetest.Keys("", 1000)
	f.whileFailing(func() { storetest.PutAll(t, f, keys, 100) })

	for range 3 {
		storetest.FoundAhead(t, f, keys)
		must(t, f.disk.Flush(t.Context()))
	}
	if writes, found := f.disk.Stats().Stores, storetest.FoundAhead(t, f.reopened(nil), keys); writes != 1000 ||
		found != 1000 {
		t.Errorf("three hits of 1000 missed records made %d writes and stored %d, want 1000 and 1000", writes, found)
	}
}

func TestMissedRecordReplacesTheOlderOne(t *testing.T) {
	f := newFaultyDisk(t, disk.Config{Synchronous: true, KeepOlder: true}, nil)
	storetest.PutAll(t, f, []string{"key"}, 10)
	f.whileFailing(func() { storetest.PutAll(t, f, []string{"key"}, 20) })

	f.Get(t.Context(), "key")
	storetest.Present(t, f.reopened(nil), storetest.Sized("key", 20))
}

func TestMissedRecordComesFromMemcachedToo(t *testing.T) {
	m := storetest.PatientMemcached(t, storetest.Memcached(t))
	f := newFaultyDisk(t, disk.Config{}, m)
	f.whileFailing(func() {
		storetest.PutAll(t, tiered.New(tiered.Tiers{Memcached: m, Disk: f.disk}), []string{"key"},
			10)
	})

	f.Get(t.Context(), "key")
	storetest.Present(t, f.reopened(nil), storetest.Sized("key", 10))
}

func TestMissedRecordDoesNotUndoALaterChange(t *testing.T) {
	f := newFaultyDisk(t, disk.Config{}, nil)
	f.whileFailing(func() { storetest.PutAll(t, f, []string{"deleted", "replaced"}, 10) })

	// Only the disk is changed, so the memory tier still has the outdated records.
	f.disk.Delete(t.Context(), "deleted")
	storetest.PutAll(t, f.disk, []string{"replaced"}, 20)
	f.Get(t.Context(), "deleted")
	f.Get(t.Context(), "replaced")

	next := f.reopened(nil)
	storetest.Absent(t, next, "deleted")
	storetest.Present(t, next, storetest.Sized("replaced", 20))
}

func TestMissedVariantsRecordNeedsNoSecondHit(t *testing.T) {
	f, index := newFaultyDisk(t, disk.Config{}, nil), &store.Response{Key: "key", Vary: []string{"Accept"}}
	f.failing.Store(true)
	f.Put(t.Context(), index, time.Hour)
	must(t, f.disk.Flush(t.Context()))
	f.whileFailing(func() { f.Get(t.Context(), "key") })

	if _, _, ok := f.reopened(nil).Get(t.Context(), "key"); !ok {
		t.Error("a variants record that had a hit while the disk failed is missing, want it stored")
	}
}
