package disk

import (
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/store"
)

func shortRecord(key string, body []byte) *store.Response {
	return &store.Response{Key: key, Status: 200, Body: store.NewBody(body)}
}

func packOf(name fileName, responses ...*store.Response) []byte {
	var records []packedRecord
	for _, r := range responses {
		records = append(records, packedRecord{fileNameOf(r.Key).mark(), store.Encode(r, time.Unix(1<<32, 0))})
	}

	content, _ := encodePack(name, records)
	return content
}

func openWithPack(t *testing.T) *Store {
	d, err := Open(Config{Dir: t.TempDir(), Synchronous: true, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { d.Close() })

	group, finish := d.Group()
	for i := range 10 {
		group.Put(t.Context(), shortRecord(fmt.Sprint(i), nil), time.Hour)
	}
	finish()
	return d
}

// testdata/pack-v1 was written by the first version with packs. Do not write it again.
func TestFirstFormatOfPacksStaysReadable(t *testing.T) {
	name := fileName([]byte(packPrefix + "\x01\x00\x00\x00\x00\x00salt"))
	content, err := os.ReadFile("testdata/pack-v1")
	if err != nil {
		t.Fatal(err)
	}

	entries, _ := parseTable(content)
	if len(entries) != 2 || !slices.Equal(entries, findFrames(name, content)) {
		t.Fatalf("the table has %v, and the frames are %v", entries, findFrames(name, content))
	}
	if r, _, ok := decodeFrame(name, entries[1].in(content)); !ok || r.Key != "second" || r.Body.Len() != 4 {
		t.Errorf("got %+v", r)
	}
}

func TestBodyCannotPlantARecord(t *testing.T) {
	name := newPackName(1)
	planted := packOf(newPackName(1), shortRecord("planted", nil))

	for shift := range packAlign {
		content := packOf(name, shortRecord("outer", append(make([]byte, shift), planted...)))
		clear(content[:tableBytes(1)+frameHead])

		if found := findFrames(name, content); len(found) > 0 {
			t.Errorf("found %v", found)
		}
	}
}

func TestOverflowOfRemovalsReachesPacks(t *testing.T) {
	d := openWithPack(t)
	name, filter := fileNameOf("3"), new(nameFilter)
	filter.add(name)

	d.queue.mu.Lock()
	d.queue.overflow[name.shard()] = filter
	d.queue.mu.Unlock()

	if err := d.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
	for i := range 10 {
		if _, _, ok := d.Get(t.Context(), fmt.Sprint(i)); ok != (i != 3) || d.Stats().Entries != 9 {
			t.Errorf("record %d is found: %v; %+v", i, ok, d.Stats())
		}
	}
}

func TestJournalStartsAnew(t *testing.T) {
	d := openWithPack(t)
	path, pack := d.folder.path(journalFile), d.packs.names()[0]
	if err := os.WriteFile(path, slices.Repeat(pack[:], maxJournalBytes/len(pack)), 0o644); err != nil {
		t.Fatal(err)
	}

	d.Delete(t.Context(), "3")
	if journal, _ := os.ReadFile(path); len(journal) != len(pack) {
		t.Errorf("the journal has %d bytes", len(journal))
	}
}

func TestEdgeAwaitsItsIndex(t *testing.T) {
	for _, c := range []struct {
		name               string
		tables             int // of which one is read in each second
		isLoaded, wantsUse bool
		wantWait           time.Duration
	}{
		{"cold disk", 3, true, true, 3 * time.Second},
		{"hung disk", 0, false, false, 5 * time.Second},
		{"very slow disk", 60, true, false, edgeAwaitsIndex},
	} {
		synctest.Test(t, func(t *testing.T) {
			defer func(before time.Duration) { diskPatience = before }(diskPatience)
			diskPatience = 5 * time.Second

			d := &Store{config: Config{Timeout: 500 * time.Millisecond}}
			f := &d.follower
			f.openedAt, f.loaded = time.Now(), make(chan struct{})
			defer time.Sleep(time.Hour)

			go func() {
				for range c.tables {
					time.Sleep(time.Second)
					f.progressAt.Store(int64(time.Since(f.openedAt)))
				}
				if c.isLoaded {
					close(f.loaded)
				}
			}()

			// A record's own file does not wait, and only the first lookup waits in vain.
			d.readPacked(t.Context(), fileName{}, "key", shortRecord("key", nil))
			if waited := time.Since(f.openedAt); waited > 0 {
				t.Errorf("%s: a file waits for %v", c.name, waited)
			}
			for range 2 {
				got := d.awaitIndex(t.Context())
				if waited := time.Since(f.openedAt); got != c.wantsUse || waited != c.wantWait {
					t.Errorf("%s: got %v after %v, want %v after %v", c.name, got, waited, c.wantsUse, c.wantWait)
				}
			}
		})
	}
}

func TestFullIndexKeepsItsBudget(t *testing.T) {
	if testing.Short() {
		t.Skip("size: an index of two million records")
	}

	heap := func() int64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}
	before := heap()

	x := new(packIndex)
	entries := make([]packEntry, maxPackedRecords/maxPacks+1)
	for x.hasRoom(len(entries)) {
		for i := range entries {
			entries[i] = packEntry{mark(rand.Uint64()), 1024 * i, 1024}
		}
		x.set(x.nextName(1), entries, nil)
	}

	used := heap() - before
	t.Logf("%d records take %d bytes", x.slots, used)
	if used > store.IndexBytes {
		t.Errorf("that exceeds %d", store.IndexBytes)
	}
}

func FuzzPack(f *testing.F) {
	name := fileName([]byte(packPrefix + "\x01\x00\x00\x00\x00\x00salt"))
	f.Add(packOf(name, shortRecord("first", nil), shortRecord("second", []byte("body"))))

	f.Fuzz(func(t *testing.T, content []byte) {
		content = content[:min(len(content), maxPackBytes)]

		entries, isIntact := parseTable(content)
		if table := encodeTable(entries); isIntact && string(table) != string(content[:len(table)]) {
			t.Error("the table changes when it is written again")
		}

		for _, e := range slices.Concat(entries, findFrames(name, content)) {
			decodeFrame(name, e.in(content))

			s := newSlot(packNumbers-1, e)
			if s.pack() != packNumbers-1 || s.offset() != e.offset || s.length() < e.length {
				t.Errorf("the index cannot hold %+v", e)
			}
		}
	})
}

func FuzzJournal(f *testing.F) {
	name := newPackName(1)
	f.Add(name[:], append(name[:], "torn"...))

	f.Fuzz(func(t *testing.T, first, second []byte) {
		var follower packFollower
		for _, journal := range [][]byte{first, second} {
			names, _ := follower.newEntries(journal)
			if slices.ContainsFunc(names, func(name fileName) bool { return !name.isPack() }) {
				t.Errorf("%x is taken for packs", names)
			}
		}

		if again, isWhole := follower.newEntries(second); len(again) > 0 || !isWhole {
			t.Errorf("an unchanged journal gives %x, %v", again, isWhole)
		}
	})
}
