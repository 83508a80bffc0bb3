package disk_test

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/storetest"
)

func journalFile(dir string) string { return filepath.Join(dir, "responses-v1", "packs") }

// packFiles returns the paths of a folder's packs, the oldest first.
func packFiles(t testing.TB, dir string) []string {
	paths, err := filepath.Glob(filepath.Join(dir, "responses-v1/9a/9ac4ed5e7a01*"))
	must(t, err)
	return paths
}

func wantFiles(t *testing.T, dir string, packs, others int) {
	t.Helper()

	all, err := filepath.Glob(filepath.Join(dir, "responses-v1/??/*"))
	must(t, err)
	if got := len(packFiles(t, dir)); got != packs || len(all)-got != others {
		t.Fatalf("the folder has %d packs and %d other files, want %d and %d", got, len(all)-got, packs, others)
	}
}

func putBatch(t testing.TB, d *disk.Store, prefix string, count, size int) (records []*store.Response) {
	group, finish := d.Group()
	defer finish()

	for i := range count {
		r := storetest.Sample(fmt.Sprintf("<%s%d>", prefix, i), size)
		group.Put(t.Context(), r, 1000*time.Hour)
		records = append(records, r)
	}
	return records
}

func allPresent(t testing.TB, d *disk.Store, records ...*store.Response) {
	t.Helper()
	for _, r := range records {
		storetest.Present(t, d, r)
	}
}

// wantNoTrace fails if a file or its name has one of the keys, or the start of its hash.
func wantNoTrace(t testing.TB, dir string, keys ...string) {
	t.Helper()

	must(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}

		content, _ := os.ReadFile(path)
		for _, key := range keys {
			hash := store.KeyOf(key)
			if bytes.Contains(content, []byte(key)) || bytes.Contains(content, hash[:7]) ||
				strings.Contains(path, hash.String()[:14]) {
				t.Fatalf("%s has a trace of %s", path, key)
			}
		}
		return nil
	}))
}

func openSynchronous(t *testing.T, dir string) *disk.Store {
	return storetest.OpenDisk(t, disk.Config{Dir: dir, Synchronous: true})
}

func openReadOnly(t *testing.T, dir string) *disk.Store {
	return storetest.OpenDisk(t, disk.Config{Dir: dir, ReadOnly: true})
}

func TestWhichRecordsShareAFile(t *testing.T) {
	for _, c := range []struct{ count, size, packs, others int }{
		{7, 100, 0, 7},
		{8, 100, 1, 0},
		{1000, 700, 1, 0},
		{1100, 10, 2, 0},
		{100, 16_000, 2, 0},
		{8, 16 << 10, 0, 8},
	} {
		dir := t.TempDir()
		d := storetest.OpenDisk(t, disk.Config{Dir: dir})
		records := putBatch(t, d, "id", c.count, c.size)
		must(t, d.Close())
		wantFiles(t, dir, c.packs, c.others)

		d = openReadOnly(t, dir)
		allPresent(t, d, records...)
		if got := d.Stats().Entries; got != c.count || !d.Has(t.Context(), "<id0>") || d.Has(t.Context(), "other") {
			t.Errorf("%+v: the tier has %d entries, or Has is wrong", c, got)
		}
	}
}

func TestSingleResponsesAndOldFilesStayAsTheyAre(t *testing.T) {
	dir := t.TempDir()
	d := storetest.OpenDisk(t, disk.Config{Dir: dir})

	for i := range 20 {
		d.Put(t.Context(), storetest.Sample(fmt.Sprintf("<id%d>", i), 100), time.Hour)
	}
	must(t, d.Flush(t.Context()))
	wantFiles(t, dir, 0, 20)

	records := putBatch(t, d, "id", 30, 100)
	must(t, d.Flush(t.Context()))
	wantFiles(t, dir, 1, 20)
	allPresent(t, d, records...)
}

func TestWritesOfAGroupTakeEffectAtOnce(t *testing.T) {
	dir := t.TempDir()
	d := storetest.OpenDisk(t, disk.Config{Dir: dir})
	kept, deleted := storetest.Sample("kept", 10), storetest.Sample("deleted", 10)

	group, finish := d.Group()
	group.Put(t.Context(), kept, time.Hour)
	group.Put(t.Context(), deleted, time.Hour)
	allPresent(t, d, kept, deleted)
	d.Delete(t.Context(), deleted.Key)

	must(t, d.Close())
	finish()

	d = openReadOnly(t, dir)
	storetest.Present(t, d, kept)
	storetest.Absent(t, d, deleted.Key)
}

func TestWaveOfAMirrorsCallersSharesAFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, arrived := t.TempDir(), make(chan struct{})
		d := storetest.OpenDisk(t, disk.Config{Dir: dir, Synchronous: true,
			BeforeWrite: func([]string) error { <-arrived; return nil }})
		synctest.Wait()

		var callers sync.WaitGroup
		for i := range 20 {
			callers.Go(func() {
				time.Sleep(time.Duration(i/2) * time.Millisecond)
				d.Put(t.Context(), storetest.Sample(fmt.Sprint(i), 10), time.Hour)
			})
		}
		synctest.Wait()
		close(arrived)
		callers.Wait()
		wantFiles(t, dir, 1, 0)

		began := time.Now()
		d.Put(t.Context(), storetest.Sample("alone", 10), time.Hour)
		wantFiles(t, dir, 1, 1)
		if waited := time.Since(began); waited > 0 {
			t.Errorf("a single response waits for %v", waited)
		}
	})
}

func TestMirrorKeepsABatchThatExceedsItsQueue(t *testing.T) {
	d := openSynchronous(t, t.TempDir())
	records := putBatch(t, d, "id", store.WriteBytes/15_000+100, 15_000)

	allPresent(t, d, records...)
	if s := d.Stats(); s.Dropped > 0 || s.Queued > 0 {
		t.Errorf("%+v", s)
	}
}

func TestSurveyAndKeysSeeEachRecordOnce(t *testing.T) {
	d := openSynchronous(t, t.TempDir())
	putBatch(t, d, "id", 20, 1)
	putBatch(t, d, "id", 10, 2)
	d.Put(t.Context(), storetest.Sample("<id0>", 3), time.Hour)
	d.Delete(t.Context(), "<id1>")

	var keys, bytes int
	must(t, d.Keys(t.Context(), func(string) { keys++ }))
	must(t, d.Survey(t.Context(), func(head disk.RecordHead) { bytes += int(head.Length) }))

	if want := 10*1 + 8*2 + 3; keys != 19 || bytes != want {
		t.Errorf("got %d keys and %d bytes, want 19 and %d", keys, bytes, want)
	}
}

func TestJournalIsOnlyAHint(t *testing.T) {
	for name, spoil := range map[string]func(journal []byte) []byte{
		"empty":       func([]byte) []byte { return nil },
		"torn":        func(b []byte) []byte { return b[:len(b)-5] },
		"shifted":     func(b []byte) []byte { return append([]byte("x"), b...) },
		"zeros":       func(b []byte) []byte { return make([]byte, len(b)) },
		"overwritten": func(b []byte) []byte { return slices.Concat(b[:16], b[32:]) },
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			d, other := openSynchronous(t, dir), openSynchronous(t, dir)
			records := slices.Concat(putBatch(t, d, "a", 10, 100), putBatch(t, d, "b", 10, 100), putBatch(t, d, "c", 10, 100))

			journal, err := os.ReadFile(journalFile(dir))
			must(t, err)
			must(t, os.WriteFile(journalFile(dir), spoil(journal), 0o644))

			records = append(records, putBatch(t, d, "d", 10, 100)...)
			must(t, other.Flush(t.Context()))
			allPresent(t, other, records...)
			allPresent(t, openReadOnly(t, dir), records...)
		})
	}
}

func TestRemovalReachesAPackThatTheJournalLacks(t *testing.T) {
	dir, elsewhere := t.TempDir(), t.TempDir()
	d, other := openSynchronous(t, dir), openSynchronous(t, dir)
	putBatch(t, openSynchronous(t, elsewhere), "lost", 10, 10)
	must(t, d.Flush(t.Context()))

	putBatch(t, other, "named", 10, 10)
	lost := packFiles(t, elsewhere)[0]
	must(t, os.Rename(lost, strings.Replace(lost, elsewhere, dir, 1)))

	d.Delete(t.Context(), "<lost0>")
	wantNoTrace(t, dir, "<lost0>")
}

func TestOtherMirrorsFindANewPackAtOnce(t *testing.T) {
	dir := t.TempDir()
	d := openSynchronous(t, dir)

	for i, other := range []*disk.Store{openReadOnly(t, dir), openSynchronous(t, dir)} {
		for round := range 20 {
			storetest.Absent(t, other, "other")
			allPresent(t, other, putBatch(t, d, fmt.Sprint(i, round, " "), 8, 10)...)
		}
	}
}

// Each host has its own ledger, and so its own lock.
func TestHostsWithoutACommonLockLoseNothing(t *testing.T) {
	first, second := t.TempDir(), t.TempDir()
	must(t, os.MkdirAll(first+"/responses-v1/9a", 0o755))
	must(t, os.MkdirAll(second+"/responses-v1", 0o755))
	must(t, os.Symlink(first+"/responses-v1/9a", second+"/responses-v1/9a"))
	must(t, os.WriteFile(journalFile(first), nil, 0o644))
	must(t, os.Link(journalFile(first), journalFile(second)))

	hosts := []*disk.Store{openSynchronous(t, first), openSynchronous(t, second)}
	var records [2][]*store.Response
	var writers sync.WaitGroup

	for i, d := range hosts {
		writers.Go(func() {
			for round := range 50 {
				records[i] = append(records[i], putBatch(t, d, fmt.Sprint(i, " ", round, " "), 10, 500)...)
			}
		})
	}
	writers.Wait()

	for _, d := range append(hosts, openReadOnly(t, first)) {
		must(t, d.Flush(t.Context()))
		allPresent(t, d, slices.Concat(records[0], records[1])...)
	}
}

func TestDamageInAPackCostsOnlyItsRecord(t *testing.T) {
	dir := t.TempDir()
	d := openSynchronous(t, dir)
	records := putBatch(t, d, "id", 8, 20)
	must(t, d.Close())

	pack := packFiles(t, dir)[0]
	good, err := os.ReadFile(pack)
	must(t, err)
	const tableBytes = 96

	for i := 0; i < len(good); i += 3 {
		damaged := slices.Clone(good)
		damaged[i] ^= 0x10
		must(t, os.WriteFile(pack, damaged, 0o644))

		d := openReadOnly(t, dir)
		lost := 0
		for _, r := range records {
			if _, _, ok := d.Get(t.Context(), r.Key); ok {
				storetest.Present(t, d, r)
			} else {
				lost++
			}
		}

		if lost > 1 || (lost > 0 && i < tableBytes) || d.Stats().Damaged < uint64(lost) {
			t.Fatalf("damage at byte %d costs %d records; %+v", i, lost, d.Stats())
		}
	}
}

func TestDamagedRecordDoesNotGiveWayToAnOutdatedOne(t *testing.T) {
	dir := t.TempDir()
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Synchronous: true, Now: inTwoHours})
	putBatch(t, d, "id", 8, 100)
	records := putBatch(t, d, "id", 8, 100)

	newer := packFiles(t, dir)[1]
	content, err := os.ReadFile(newer)
	must(t, err)
	must(t, os.Truncate(newer, int64(len(content)-20)))

	for range 2 {
		storetest.Absent(t, d, "<id7>")
		must(t, d.Flush(t.Context()))
	}
	allPresent(t, d, records[:7]...)
	wantNoTrace(t, dir, "<id7>")
	if got := d.Stats().Damaged; got != 1 {
		t.Errorf("%d records count as damaged, want 1", got)
	}
}

func TestErasureLeavesNoTraceInPacks(t *testing.T) {
	for name, prepare := range map[string]func(t *testing.T, dir, pack string, content []byte) error{
		"as written":   func(*testing.T, string, string, []byte) error { return nil },
		"lost journal": func(_ *testing.T, dir, _ string, _ []byte) error { return os.Remove(journalFile(dir)) },
		"damaged table": func(_ *testing.T, _, pack string, content []byte) error {
			content[0] = 0
			return os.WriteFile(pack, content, 0o644)
		},
		"damaged record": func(_ *testing.T, _, pack string, content []byte) error {
			content[bytes.Index(content, []byte("<id3>"))+20]++
			return os.WriteFile(pack, content, 0o644)
		},
		"unfinished pack": func(_ *testing.T, _, pack string, content []byte) error {
			return os.WriteFile(strings.Replace(pack, "9ac4ed5e7a01", "9ac4ed5e7a00", 1), content, 0o644)
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			d, other := openSynchronous(t, dir), openSynchronous(t, dir)
			putBatch(t, other, "id", 10, 100)
			records := putBatch(t, other, "id", 10, 100)

			pack := packFiles(t, dir)[0]
			content, err := os.ReadFile(pack)
			must(t, err)
			must(t, prepare(t, dir, pack, content))

			_, err = d.Erase(t.Context(), func(head disk.RecordHead) bool { return head.Key == "<id3>" })
			must(t, err)

			wantNoTrace(t, dir, "<id3>")
			storetest.Absent(t, other, "<id3>")
			allPresent(t, other, slices.Delete(records, 3, 4)...)

			_, err = d.Erase(t.Context(), func(disk.RecordHead) bool { return true })
			must(t, err)
			wantFiles(t, dir, 0, 0)
		})
	}
}

func TestRemovalSparesABackupOfHardLinks(t *testing.T) {
	dir, backup := t.TempDir(), t.TempDir()
	d := openSynchronous(t, dir)
	records := putBatch(t, d, "id", 10, 100)

	pack := packFiles(t, dir)[0]
	must(t, os.MkdirAll(backup+"/responses-v1/9a", 0o755))
	must(t, os.Link(pack, backup+"/responses-v1/9a/"+filepath.Base(pack)))
	d.Delete(t.Context(), "<id0>")

	wantNoTrace(t, dir, "<id0>")
	allPresent(t, d, records[1:]...)
	allPresent(t, openReadOnly(t, backup), records...)
}

// A program lists the folder, and copies the listed files only after each record has been replaced.
func TestSlowCopyHasEachRecord(t *testing.T) {
	dir, copied := t.TempDir(), t.TempDir()
	d := openSynchronous(t, dir)
	records := putBatch(t, d, "id", 20, 100)
	listed := packFiles(t, dir)

	putBatch(t, d, "id", 19, 100)
	d.Put(t.Context(), storetest.Sample("<id19>", 100), time.Hour)
	must(t, d.Close())
	must(t, openSynchronous(t, dir).Flush(t.Context()))

	must(t, os.MkdirAll(copied+"/responses-v1/9a", 0o755))
	for _, pack := range listed {
		content, err := os.ReadFile(pack)
		must(t, err)
		must(t, os.WriteFile(strings.Replace(pack, dir, copied, 1), content, 0o644))
	}
	allPresent(t, openReadOnly(t, copied), records...)
}

func TestReplacedRecordsGiveTheirSpaceBack(t *testing.T) {
	dir := t.TempDir()
	d := openSynchronous(t, dir)
	rest := putBatch(t, d, "id", 100, 5000)[90:]
	putBatch(t, d, "id", 90, 5000)
	renewed := putBatch(t, d, "id", 90, 5000)

	offline := openReadOnly(t, dir)
	allPresent(t, offline, rest...)
	must(t, d.Close())

	nextDay := func() time.Time { return time.Now().Add(24 * time.Hour) }
	d = storetest.OpenDisk(t, disk.Config{Dir: dir, Now: nextDay})
	must(t, d.Flush(t.Context()))

	for _, d := range []*disk.Store{d, offline} {
		allPresent(t, d, slices.Concat(rest, renewed)...)
	}
	if s := d.Stats(); s.Entries != 100 || s.Bytes > 600_000 || s.Bytes < du(t, dir) || offline.Stats().Damaged > 0 {
		t.Errorf("the folder takes %d bytes; %+v", du(t, dir), s)
	}
}

func TestRenewalsDisplaceNoRecord(t *testing.T) {
	for _, noEviction := range []bool{false, true} {
		d := storetest.OpenDisk(t, disk.Config{Bytes: disk.MinBytes, Synchronous: true, KeepOlder: true,
			KeepWhenFull: true, NoEviction: noEviction})
		unused := putBatch(t, d, "unused", 40, 5000)

		for range 50 {
			allPresent(t, d, putBatch(t, d, "renewed", 40, 5000)...)
		}
		allPresent(t, d, unused...)
	}
}

func TestHitKeepsItsPack(t *testing.T) {
	dir := t.TempDir()
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Bytes: disk.MinBytes, Synchronous: true})
	used := putBatch(t, d, "used", 40, 5000)
	putBatch(t, d, "unused", 40, 5000)

	for round := range 40 {
		putBatch(t, d, fmt.Sprint(round, " "), 40, 5000)
		d.NoteUse(used[0].Key)
		must(t, d.Flush(t.Context()))
	}

	allPresent(t, d, used...)
	storetest.Absent(t, d, "<unused0>")
	if s := d.Stats(); du(t, dir) > disk.MinBytes || s.Evictions+uint64(s.Entries) != 42*40 {
		t.Errorf("the folder takes %d bytes; %+v", du(t, dir), s)
	}
}

func TestLookupCountsAsAUseOfItsPack(t *testing.T) {
	dir := t.TempDir()
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Bytes: disk.MinBytes, Synchronous: true})
	records := putBatch(t, d, "id", 200, 5000)

	pack, yesterday := packFiles(t, dir)[0], time.Now().Add(-24*time.Hour)
	must(t, os.Chtimes(pack, yesterday, yesterday))
	storetest.Present(t, d, records[0])
	must(t, d.Flush(t.Context()))

	info, err := os.Stat(pack)
	must(t, err)
	if time.Since(info.ModTime()) > time.Hour {
		t.Errorf("the pack was last used at %v", info.ModTime())
	}
}

func TestEvictionBringsNoOutdatedRecordBack(t *testing.T) {
	dir := t.TempDir()
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Bytes: disk.MinBytes, Synchronous: true})
	old := putBatch(t, d, "id", 40, 100)
	putBatch(t, d, "id", 8, 100)
	d.Put(t.Context(), storetest.Sample("<id8>", 100), time.Hour)

	later := time.Now().Add(time.Minute)
	must(t, os.Chtimes(packFiles(t, dir)[0], later, later))
	putBatch(t, d, "crowd", 600, 10_000)

	for _, r := range old[:9] {
		storetest.Absent(t, d, r.Key)
	}
	allPresent(t, d, old[9:]...)
}

func TestRecordsBeyondTheIndexGetFiles(t *testing.T) {
	disk.LimitIndex(t, 25)

	dir := t.TempDir()
	d := openSynchronous(t, dir)
	records := slices.Concat(putBatch(t, d, "a", 20, 10), putBatch(t, d, "b", 20, 10))

	wantFiles(t, dir, 1, 20)
	allPresent(t, d, records...)
	must(t, d.Close())
}

func TestNoPackWithoutTheOwnersConsent(t *testing.T) {
	dir := t.TempDir()
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Synchronous: true,
		BeforePack: func() error { return errors.New("cannot note it") }})

	allPresent(t, d, putBatch(t, d, "id", 10, 10)...)
	wantFiles(t, dir, 0, 10)
}

func TestDroppedWritesAreToldForAWhile(t *testing.T) {
	resume, ahead := make(chan struct{}), new(atomic.Int64)
	var log bytes.Buffer

	d := storetest.OpenDisk(t, disk.Config{Logger: slog.New(slog.NewTextHandler(&log, nil)),
		Now:         func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) },
		BeforeWrite: func([]string) error { <-resume; return nil }})
	defer close(resume)

	putBatch(t, d, "id", store.WriteBytes/15_000+100, 15_000)
	first := d.DroppedLately()
	if first == 0 || first != d.Stats().Dropped || log.Len() == 0 {
		t.Errorf("%d writes are told, with the log %q; %+v", first, &log, d.Stats())
	}

	ahead.Store(int64(time.Hour))
	if got := d.DroppedLately(); got != 0 {
		t.Errorf("%d writes are told after an hour", got)
	}

	putBatch(t, d, "later", 3, 16_000)
	if got := d.DroppedLately(); got != 3 {
		t.Errorf("%d writes are told, want the 3 latest", got)
	}
}
