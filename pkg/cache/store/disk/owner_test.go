package disk_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/storetest"
)

func TestDiskKeepsOlderRecordIfOwnerFails(t *testing.T) {
	var failing atomic.Bool
	d := storetest.OpenDisk(t, disk.Config{Synchronous: true, KeepOlder: true, BeforeWrite: func(keys []string) error {
		if failing.Load() && slices.Contains(keys, "key") {
			return errors.New("failed")
		}
		return nil
	}})

	older := storetest.Sample("key", 10)
	d.Put(t.Context(), older, time.Hour)
	failing.Store(true)
	d.Put(t.Context(), storetest.Sample("key", 20), time.Hour)

	storetest.Present(t, d, older)
	if s := d.Stats(); s.Stores != 1 || s.Errors != 1 {
		t.Errorf("%+v", s)
	}
}

func TestDiskWithoutEviction(t *testing.T) {
	dir := t.TempDir()
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Bytes: disk.MinBytes, Synchronous: true, NoEviction: true})
	putMany(t, d, "key", 30, 200_000)

	// A process that evicts finds no reason to.
	other := storetest.OpenDisk(t, disk.Config{Dir: dir})
	must(t, other.Flush(t.Context()))

	s := d.Stats()
	if s.Stores < 10 || s.NoRoom == 0 || s.Stores+s.NoRoom != 30 {
		t.Fatalf("%+v", s)
	}
	for i := range s.Stores {
		if _, _, ok := other.Get(t.Context(), fmt.Sprint("key", i)); !ok {
			t.Errorf("record %d is gone", i)
		}
	}
}

func TestDiskListsKeys(t *testing.T) {
	dir := t.TempDir()
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Synchronous: true})

	want := []string{"a", strings.Repeat("long", 5000)}
	for _, key := range append(want, "damaged", "empty") {
		d.Put(t.Context(), storetest.Sample(key, 10), time.Hour)
	}

	record, err := os.ReadFile(recordFile(dir, "damaged"))
	must(t, err)
	must(t, os.WriteFile(recordFile(dir, "damaged"), []byte(strings.Replace(string(record), "dam", "dim", 1)), 0o644))
	must(t, os.Truncate(recordFile(dir, "empty"), 0))

	var keys []string
	must(t, d.Keys(t.Context(), func(key string) { keys = append(keys, key) }))
	slices.Sort(keys)
	if !slices.Equal(keys, want) {
		t.Errorf("%.20q", keys)
	}
}

func TestDeletedDiskFolderKeepsItsMode(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "cache")
	must(t, os.Mkdir(dir, 0o700))
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Synchronous: true})

	must(t, os.Rename(dir, dir+".old"))
	putMany(t, d, "key", 1, 10)

	info, err := os.Stat(dir)
	must(t, err)
	if info.Mode().Perm() != 0o700 {
		t.Errorf("the folder has mode %v", info.Mode())
	}
}

func TestLostLedgerEvictsNothing(t *testing.T) {
	dir := t.TempDir()
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Bytes: 5 * disk.DefaultBytes, Synchronous: true})
	putMany(t, d, "key", 3, 10)
	must(t, d.Close())

	must(t, os.Truncate(recordFile(dir, "key2"), 2*disk.DefaultBytes)) // a hole takes no space
	must(t, os.Remove(ledgerFile(dir)))

	d = storetest.OpenDisk(t, disk.Config{Dir: dir})
	must(t, d.Flush(t.Context()))
	if s := d.Stats(); s.Entries != 3 || s.Evictions != 0 {
		t.Errorf("%+v", s)
	}
}
