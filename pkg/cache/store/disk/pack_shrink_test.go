package disk_test

import (
	"fmt"
	"os"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/storetest"
)

func sizeOf(t *testing.T, path string) int64 {
	info, err := os.Stat(path)
	must(t, err)
	return info.Size()
}

func TestPackShrinksOnlyIfAQuarterIsDead(t *testing.T) {
	deaths := map[string]func(*testing.T, *disk.Store, []*store.Response){
		"a newer pack": func(t *testing.T, d *disk.Store, records []*store.Response) { putTogether(t, d, records...) },
		"files": func(t *testing.T, d *disk.Store, records []*store.Response) {
			for _, r := range records {
				putTogether(t, d, r)
			}
		},
		"removals": func(t *testing.T, d *disk.Store, records []*store.Response) {
			for _, r := range records {
				d.Delete(t.Context(), r.Key)
			}
		},
		"files that are removed": func(t *testing.T, d *disk.Store, records []*store.Response) {
			for _, r := range records {
				putTogether(t, d, r)
				d.Delete(t.Context(), r.Key)
			}
		},
	}

	for cause, kill := range deaths {
		for dead, wantShrunk := range map[int]bool{9: false, 10: true} {
			t.Run(fmt.Sprint(dead, " of 40 by ", cause), func(t *testing.T) {
				dir := t.TempDir()
				d := storetest.OpenDisk(t, disk.Config{Dir: dir, Bytes: disk.MinBytes, Synchronous: true, NoEviction: true})
				records := putBatch(t, d, "id", 40, 5000)
				pack := packFiles(t, dir)[0]
				before := sizeOf(t, pack)

				kill(t, d, records[:dead])
				putMany(t, d, "filler", 50, 100_000)

				if after := sizeOf(t, pack); (after < before) != wantShrunk {
					t.Errorf("the pack went from %d to %d bytes", before, after)
				}
				allPresent(t, d, records[dead:]...)
			})
		}
	}
}

// Tidying must leave the copies behind files, and must not forget them.
func TestHiddenCopiesGoOnlyWhenSpaceIsNeeded(t *testing.T) {
	dir := t.TempDir()
	config := disk.Config{Dir: dir, Bytes: disk.MinBytes, Synchronous: true, NoEviction: true}
	d := storetest.OpenDisk(t, config)
	records := putBatch(t, d, "id", 40, 5000)
	putTogether(t, d, records[:10]...)
	for _, r := range records[10:20] {
		putTogether(t, d, r)
	}
	must(t, d.Close())

	config.Now = func() time.Time { return time.Now().Add(24 * time.Hour) }
	d = storetest.OpenDisk(t, config)
	must(t, d.Flush(t.Context()))

	pack := packFiles(t, dir)[0]
	tidied := sizeOf(t, pack)
	putMany(t, d, "filler", 50, 100_000)

	// A record takes a little more than its body.
	if reclaimed := sizeOf(t, pack); tidied/5000 >= 40 || tidied/5000 < 30 || reclaimed/5000 >= 30 {
		t.Errorf("the pack has %d bytes after tidying, and %d in a full tier", tidied, reclaimed)
	}
	allPresent(t, d, records...)
}

func TestMirrorShrinksOnlyFromItsFirstAttemptToStore(t *testing.T) {
	for name, beforeWrite := range map[string]func([]string) error{
		"the attempt succeeds": nil,
		"the attempt fails":    func([]string) error { return os.ErrPermission },
	} {
		t.Run(name, func(t *testing.T) {
			config := disk.Config{Dir: t.TempDir(), Bytes: 2 * disk.MinBytes, Synchronous: true, KeepWhenFull: true}
			d := storetest.OpenDisk(t, config)
			records := putBatch(t, d, "id", 600, 10_000)
			must(t, d.Close())

			config.Bytes, config.BeforeWrite = disk.MinBytes, beforeWrite
			d = storetest.OpenDisk(t, config)
			must(t, d.Flush(t.Context()))
			allPresent(t, d, records...)

			putTogether(t, d, storetest.Sample("new", 10))
			must(t, d.Flush(t.Context()))
			if size := du(t, config.Dir); size > disk.MinBytes {
				t.Errorf("the folder takes %d bytes", size)
			}
		})
	}
}
