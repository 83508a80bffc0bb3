package disk_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/storetest"
)

// inTwoHours is a clock for which no pack can still be arriving.
func inTwoHours() time.Time { return time.Now().Add(2 * time.Hour) }

func putTogether(t testing.TB, d *disk.Store, records ...*store.Response) {
	group, finish := d.Group()
	defer finish()

	for _, r := range records {
		group.Put(t.Context(), r, 1000*time.Hour)
	}
}

// renewed returns other versions of records, which were fetched so much later.
func renewed(records []*store.Response, later time.Duration) (versions []*store.Response) {
	for _, r := range records {
		version := storetest.Sample(r.Key, r.Body.Len())
		version.ResponseTime = r.ResponseTime.Add(later)
		versions = append(versions, version)
	}
	return versions
}

// copyRecords copies files in place, as cp and tar do. It calls halfway for each, which then has cut(size) bytes.
func copyRecords(t testing.TB, from, to string, cut func(size int) int, halfway func()) {
	paths, err := filepath.Glob(filepath.Join(from, "responses-v1/??/*"))
	must(t, err)

	for _, path := range paths {
		content, err := os.ReadFile(path)
		must(t, err)

		target := strings.Replace(path, from, to, 1)
		must(t, os.MkdirAll(filepath.Dir(target), 0o755))
		file, err := os.Create(target)
		must(t, err)

		first := cut(len(content))
		_, err = file.Write(content[:first])
		must(t, err)
		halfway()

		_, err = file.Write(content[first:])
		must(t, err)
		must(t, file.Close())
	}
}

func TestPackThatIsBeingCopiedInLosesNothing(t *testing.T) {
	source := t.TempDir()
	records := putBatch(t, openSynchronous(t, source), "id", 20, 1000)

	for _, arrived := range []int{0, 50, 300, 10_000} {
		t.Run(fmt.Sprint(arrived, " bytes"), func(t *testing.T) {
			dir := t.TempDir()
			mirrors := []*disk.Store{openReadOnly(t, dir), openSynchronous(t, dir)}

			copyRecords(t, source, dir, func(int) int { return arrived }, func() {
				mirrors = append(mirrors, openSynchronous(t, dir)) // it tidies at its start
				for _, d := range mirrors {
					must(t, d.Flush(t.Context()))
					storetest.Absent(t, d, "<id19>")
					must(t, d.Flush(t.Context()))
				}
			})

			for _, d := range append(mirrors, openReadOnly(t, dir)) {
				allPresent(t, d, records...)
			}
		})
	}
}

func TestShrinkingBringsNoOutdatedRecordBack(t *testing.T) {
	dir := t.TempDir()
	d := openSynchronous(t, dir)
	putBatch(t, d, "id", 8, 100)
	records := putBatch(t, d, "id", 8, 100)

	// A removal rewrites a pack that has a hard link.
	newer := packFiles(t, dir)[1]
	info, err := os.Stat(newer)
	must(t, err)
	must(t, os.Truncate(newer, info.Size()-20))
	must(t, os.Link(newer, filepath.Join(dir, "backup")))
	d.Delete(t.Context(), "<id0>")

	storetest.Absent(t, d, "<id7>")
	allPresent(t, d, records[1:7]...)
}

// mergedFolder has 20 records with a file each, and a pack from elsewhere with versions that are so much later.
func mergedFolder(t *testing.T, later time.Duration) (dir string, own, packed []*store.Response) {
	dir, elsewhere := t.TempDir(), t.TempDir()
	d := openSynchronous(t, dir)
	for i := range 20 {
		own = append(own, storetest.Sample(fmt.Sprintf("<id%d>", i), 100))
		putTogether(t, d, own[i])
	}
	must(t, d.Close())

	packed = renewed(own, later)
	putTogether(t, openSynchronous(t, elsewhere), packed...)
	copyRecords(t, elsewhere, dir, func(int) int { return 0 }, func() {})
	return dir, own, packed
}

func TestOnlyAnOfflineMirrorServesTheLaterResponse(t *testing.T) {
	dir, own, _ := mergedFolder(t, -time.Hour)
	allPresent(t, openReadOnly(t, dir), own...)
	allPresent(t, openSynchronous(t, dir), own...)

	dir, own, packed := mergedFolder(t, time.Hour)
	allPresent(t, openReadOnly(t, dir), packed...)
	allPresent(t, openSynchronous(t, dir), own...)
}

func TestHiddenCopyGoesWithItsFile(t *testing.T) {
	dir, own, _ := mergedFolder(t, time.Hour)
	later := time.Now().Add(time.Minute)
	must(t, os.Chtimes(packFiles(t, dir)[0], later, later))

	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Bytes: disk.MinBytes, Synchronous: true})
	d.Delete(t.Context(), own[0].Key)
	wantNoTrace(t, dir, own[0].Key)

	putBatch(t, d, "crowd", 600, 10_000)
	wantNoTrace(t, dir, own[19].Key)
}

func TestLatestWriteCountsAfterTheClockWasSetBack(t *testing.T) {
	dir := t.TempDir()
	d := openSynchronous(t, dir)
	records := putBatch(t, d, "id", 10, 100)

	records[0] = renewed(records, -time.Hour)[0]
	putTogether(t, d, records[0])
	allPresent(t, openSynchronous(t, dir), records...)
}

// The tier is four fifths full, and two fifths of each pack die.
func TestRenewalsOfSomeRecordsInEachPackDisplaceNone(t *testing.T) {
	for _, c := range []struct{ together, processes int }{{16, 1}, {16, 2}, {1, 1}} {
		t.Run(fmt.Sprintf("%+v", c), func(t *testing.T) {
			config := disk.Config{Dir: t.TempDir(), Bytes: 2 * disk.MinBytes, Synchronous: true, KeepWhenFull: true}
			processes := []*disk.Store{storetest.OpenDisk(t, config), storetest.OpenDisk(t, config)}

			var records []*store.Response
			for round := range 20 {
				records = append(records, putBatch(t, processes[0], fmt.Sprint(round, " "), 20, 15_800)...)
			}

			var some []*store.Response
			for i := 0; i < len(records); i += 5 {
				copy(records[i:], renewed(records[i:i+2], time.Second))
				some = append(some, records[i:i+2]...)
			}

			turn := 0
			for batch := range slices.Chunk(some, c.together) {
				turn++
				putTogether(t, processes[turn%c.processes], batch...)
			}

			must(t, processes[0].Flush(t.Context()))
			allPresent(t, processes[0], records...)
		})
	}
}
