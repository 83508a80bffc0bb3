package disk_test

import (
	"bytes"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/storetest"
)

// putLong stores content as a long body of unknown length.
func putLong(t *testing.T, d *disk.Store, key string, content []byte) error {
	return putLongIn(t, d, d, key, content)
}

// putLongIn is putLong for a store whose disk tier is d.
func putLongIn(t *testing.T, s store.Store, d *disk.Store, key string, content []byte) error {
	w, err := d.CreateBody(-1, math.MaxInt64)
	if err != nil {
		return err
	}
	defer w.Close()

	if _, err := w.Write(content); err != nil {
		return err
	}
	body, err := w.Finish()
	if err == nil {
		s.Put(t.Context(), &store.Response{Key: key, Status: http.StatusOK, Body: body}, time.Hour)
	}
	return err
}

func hasLong(t *testing.T, s store.Store, key string, want []byte) bool {
	t.Helper()

	r, _, ok := s.Get(t.Context(), key)
	if !ok {
		return false
	}

	var got bytes.Buffer
	_, err := r.Body.WriteTo(&got)
	if !bytes.HasPrefix(want, got.Bytes()) || (err == nil && got.Len() != len(want)) {
		t.Fatalf("%s: %d wrong bytes, %v", key, got.Len(), err)
	}
	return err == nil
}

func bodyFiles(t *testing.T, d *disk.Store, dir string) []string {
	must(t, d.Flush(t.Context()))
	files, err := filepath.Glob(filepath.Join(dir, "responses-v1", "b0", "b0d1e5*"))
	must(t, err)
	return files
}

func TestLongBodyLivesAndDiesWithItsRecord(t *testing.T) {
	dir, copied, content := t.TempDir(), t.TempDir(), storetest.Noise(1, store.MaxBody+12345)
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Bytes: 64 << 20})
	s := tiered.New(tiered.Tiers{Memory: memory.New(memory.Config{}), Disk: d})

	s.Put(t.Context(), storetest.Sample("key", 100), time.Hour)
	must(t, putLongIn(t, s, d, "key", content))
	before, err := os.Stat(bodyFiles(t, d, dir)[0])
	must(t, err)

	// A new header leaves the body's file alone.
	r, _, _ := s.Get(t.Context(), "key")
	renewed := *r
	renewed.Header = http.Header{"Etag": {`"2"`}}
	s.Put(t.Context(), &renewed, time.Hour)

	after, err := os.Stat(bodyFiles(t, d, dir)[0])
	must(t, err)
	if !os.SameFile(before, after) {
		t.Error("the body was written again")
	}

	must(t, os.CopyFS(copied, os.DirFS(dir)))
	other := storetest.OpenDisk(t, disk.Config{Dir: copied, ReadOnly: true})
	r, _, _ = other.Get(t.Context(), "key")
	if !hasLong(t, other, "key", content) || r.Header.Get("Etag") != `"2"` {
		t.Error("the copy lacks the renewed response")
	}

	var keys []string
	must(t, other.Keys(t.Context(), func(key string) { keys = append(keys, key) }))
	if len(keys) != 1 || keys[0] != "key" {
		t.Errorf("keys %q", keys)
	}

	for name, end := range map[string]func(){
		"deleted":  func() { s.Delete(t.Context(), "key") },
		"replaced": func() { s.Put(t.Context(), storetest.Sample("key", 100), time.Hour) },
	} {
		must(t, putLongIn(t, s, d, "key", content[:1<<20]))
		must(t, d.Flush(t.Context()))
		end()
		if left := bodyFiles(t, d, dir); len(left) > 0 {
			t.Errorf("%s: %q remain", name, left)
		}
	}
}

func TestLongBodiesLeaveHalfOfTheTier(t *testing.T) {
	race.SkipCostly(t)

	const limit = 32 << 20
	dir, content := t.TempDir(), storetest.Noise(2, 6<<20)
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Bytes: limit, Synchronous: true})

	for i := range 120 {
		key := string(rune('a' + i))
		d.Put(t.Context(), &store.Response{Key: key, Status: 200, Body: store.NewBody(content[:250<<10])}, time.Hour)
	}
	for _, key := range []string{"long 1", "long 2", "long 3", "long 4", "long 5", "long 6"} {
		must(t, putLong(t, d, key, content))
		if size := du(t, dir); size > limit {
			t.Errorf("the tier takes %d bytes", size)
		}
	}

	short := d.Stats().Entries - 2*len(bodyFiles(t, d, dir))
	if short < 55 || !hasLong(t, d, "long 6", content) || hasLong(t, d, "long 1", content) {
		t.Errorf("%d short responses remain: %+v", short, d.Stats())
	}

	if _, err := d.CreateBody(limit/2+1, math.MaxInt64); err == nil {
		t.Error("a body of more than half of the tier was begun")
	}
	if putLong(t, d, "too long", storetest.Noise(3, limit/2+1)) == nil {
		t.Error("a body of more than half of the tier was stored")
	}
}

func TestOnlyDownloadsOfDeadProcessesAreRemoved(t *testing.T) {
	dir, killed := t.TempDir(), t.TempDir()
	first := storetest.OpenDisk(t, disk.Config{Dir: dir})

	w, err := first.CreateBody(-1, math.MaxInt64)
	must(t, err)
	defer w.Close()
	_, err = w.Write(storetest.Noise(4, 3<<20))
	must(t, err)
	must(t, os.CopyFS(killed, os.DirFS(dir)))

	second := storetest.OpenDisk(t, disk.Config{Dir: dir})
	if len(bodyFiles(t, second, dir)) != 1 || second.Stats().Bytes < 3<<20 {
		t.Errorf("another process does not keep and count the download: %+v", second.Stats())
	}

	next := storetest.OpenDisk(t, disk.Config{Dir: killed})
	if len(bodyFiles(t, next, killed)) != 0 || next.Stats().Bytes > 1<<20 {
		t.Errorf("the leftover remains: %+v", next.Stats())
	}
}

func TestManyReadersOfALongBodyHoldLittleMemory(t *testing.T) {
	d, content := storetest.OpenDisk(t, disk.Config{Dir: t.TempDir()}), storetest.Noise(6, 200_000)
	must(t, putLong(t, d, "key", content))
	r, _, _ := d.Get(t.Context(), "key")

	held := 0
	for range 200 {
		blocks, err := r.Body.Source().Open()
		must(t, err)
		defer blocks.Close()

		block, err := blocks.From(0)
		must(t, err)
		held += cap(block)
	}

	if held > 9<<20 || !hasLong(t, d, "key", content) {
		t.Errorf("200 readers hold %d bytes, or the next one fails", held)
	}
}

func TestDamagedLongBodyIsDropped(t *testing.T) {
	const block = 64<<10 + 4
	content := storetest.Noise(5, 300_000)

	for name, damage := range map[string]func([]byte) []byte{
		"header":    func(b []byte) []byte { b[9]++; return b },
		"content":   func(b []byte) []byte { b[200_000]++; return b },
		"last byte": func(b []byte) []byte { b[len(b)-1]++; return b },
		"cut":       func(b []byte) []byte { return b[:16+block] },
		"misplaced": func(b []byte) []byte { copy(b[16:], b[16+block:16+2*block]); return b },
	} {
		dir := t.TempDir()
		d := storetest.OpenDisk(t, disk.Config{Dir: dir})
		must(t, putLong(t, d, "key", content))

		path := bodyFiles(t, d, dir)[0]
		file, err := os.ReadFile(path)
		must(t, err)
		must(t, os.WriteFile(path, damage(file), 0o644))

		if hasLong(t, d, "key", content) || len(bodyFiles(t, d, dir)) > 0 {
			t.Errorf("%s: the body is still there", name)
		}
		storetest.Absent(t, d, "key")
	}
}
