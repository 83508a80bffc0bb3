package store_test

import (
	"bytes"
	"errors"
	"io"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/test/kit/storetest"
)

func TestCompressedContentIsStoredAsItIs(t *testing.T) {
	for _, c := range []struct {
		name, value string
		want        bool
	}{
		{"Content-Encoding", "br", true},
		{"Content-Type", "application/gzip", true},
		{"Content-Type", "Video/MP4", true},
		{"Content-Type", "audio/ogg", true},
		{"Content-Type", "image/svg+xml; charset=utf-8", false},
	} {
		body := store.NewBody(make([]byte, store.CompressFrom)).Packed(http.Header{c.name: {c.value}})
		if _, plain := body.Plain(); plain != c.want {
			t.Errorf("%+v: got %t", c, plain)
		}
	}
}

func TestEachTypeOfArchiveIsStoredAsItIs(t *testing.T) {
	for mediaType := range strings.FieldsSeq(`application/x-gzip application/zip application/zstd application/x-bzip2
		application/x-xz application/x-7z-compressed application/vnd.rar font/woff font/woff2 image/png`) {
		body := store.NewBody(make([]byte, store.CompressFrom)).Packed(http.Header{"Content-Type": {mediaType}})
		if _, plain := body.Plain(); !plain {
			t.Errorf("%s is compressed", mediaType)
		}
	}
}

func TestWhichGzipOfASourceIsKept(t *testing.T) {
	for _, c := range []struct {
		magic  string
		length int
		want   bool
	}{{"\x1f\x8b", 2304, true}, {"\x1f\x8b", 2305, false}, {"\x28\xb5", 100, false}} {
		coded := append([]byte(c.magic), make([]byte, c.length-2)...)
		coded[c.length-3] = 10 // the content has 10 × 256 bytes

		member, _ := store.NewGzipBody(make([]byte, 2560), coded).Gzip()
		if bytes.Equal(member, coded) != c.want {
			t.Errorf("%+v: the body has a member of %d bytes", c, len(member))
		}
	}

	if store.NewBody([]byte("a")).Equal(store.NewBody([]byte("b"))) {
		t.Error("different bodies are equal")
	}
}

func TestDiskConfigErrors(t *testing.T) {
	for _, c := range []store.DiskConfig{{}, {Dir: t.TempDir(), Bytes: store.MinDiskBytes - 1}} {
		if d, err := store.OpenDisk(c); err == nil {
			d.Close()
			t.Errorf("%+v is accepted", c)
		}
	}
}

func smallestDisk(t *testing.T, dir string, readOnly bool) *store.Disk {
	return diskOn(t, store.DiskConfig{Dir: dir, Bytes: store.MinDiskBytes, Synchronous: true, ReadOnly: readOnly})
}

func TestDiskTellsMissingFromDamagedBlobs(t *testing.T) {
	dir := t.TempDir()
	d := smallestDisk(t, dir, false)
	path := func(name string) string { return filepath.Join(dir, "responses-v1", name+".blob") }

	must(t, d.SaveBlob(t.Context(), "kept", []byte("data")))
	record, err := os.ReadFile(path("kept"))
	must(t, err)
	for name, content := range map[string][]byte{"renamed": record, "cut": record[:9], "removed": record} {
		must(t, os.WriteFile(path(name), content, 0o600))
	}
	must(t, d.SaveBlob(t.Context(), "removed", nil))
	must(t, d.SaveBlob(t.Context(), "missing", nil))

	for name, want := range map[string][]byte{
		"kept": []byte("data"), "renamed": {}, "cut": {}, "removed": nil, "missing": nil,
	} {
		got, err := d.LoadBlob(t.Context(), name)
		if err != nil || !bytes.Equal(got, want) || (got == nil) != (want == nil) {
			t.Errorf("%s: got %#v, %v, want %#v", name, got, err, want)
		}
	}
}

func TestDiskHidesRecordsWithoutRemovingThem(t *testing.T) {
	dir, r := t.TempDir(), storetest.Sample("key", 10)
	d := smallestDisk(t, dir, false)
	d.Put(t.Context(), r, time.Hour)

	resume := d.SuspendReads()
	storetest.Absent(t, d, "key")
	resume()

	readOnly := smallestDisk(t, dir, true)
	storetest.Present(t, readOnly, r)
	readOnly.Put(t.Context(), storetest.Sample("key", 20), time.Hour)
	must(t, readOnly.Flush(t.Context()))
	storetest.Absent(t, readOnly, "key")
	storetest.Present(t, d, r)

	_, err := readOnly.CreateBody(1, 1)
	if err == nil || readOnly.SaveBlob(t.Context(), "name", []byte("data")) == nil {
		t.Error("a read-only tier has written a file")
	}
}

func TestRejectedRecordRemovesTheOlderOne(t *testing.T) {
	d := smallestDisk(t, t.TempDir(), false)

	quarter, foreign := store.NewBody(make([]byte, store.MinDiskBytes/4)), store.LongBody(new(store.BodyWriter), 1)
	coded := http.Header{"Content-Encoding": {"br"}}

	for _, body := range []store.Body{quarter, foreign} {
		d.Put(t.Context(), storetest.Sample("key", 10), time.Hour)
		d.Put(t.Context(), &store.Response{Key: "key", Header: coded, Body: body}, time.Hour)
		storetest.Absent(t, d, "key")
	}

	if got := d.Stats().TooLarge; got != 2 {
		t.Errorf("%d records were too large, want 2", got)
	}
}

func TestLongBodiesAroundTheEndOfABlock(t *testing.T) {
	d := smallestDisk(t, t.TempDir(), false)

	for _, length := range []int64{64<<10 - 1, 64 << 10, 64<<10 + 1} {
		content := noise(1, int(length))
		w, err := d.CreateBody(length, length)
		must(t, err)
		w.Write(content)

		check := func(body store.Body) {
			got, err := body.AppendIdentity([]byte("x"))
			if _, plain := body.Plain(); err != nil || plain || !bytes.Equal(got[1:], content) {
				t.Errorf("%d bytes: got %d, %v", length, len(got)-1, err)
			}

			blocks, err := body.Source().Open()
			must(t, err)
			defer blocks.Close()

			n, err := store.CopyBlocks(io.Discard, blocks, length-2, 3)
			if n != 2 || !errors.Is(err, io.ErrUnexpectedEOF) {
				t.Errorf("%d bytes: read %d of the last two, and beyond them: %v", length, n, err)
			}
		}
		check(store.LongBody(w, length))

		body, err := w.Finish()
		must(t, err)
		d.Put(t.Context(), &store.Response{Key: "key", Status: 200, Body: body}, time.Hour)
		must(t, w.Close())

		r, _, ok := d.Get(t.Context(), "key")
		if !ok || !r.Body.Equal(store.NewBody(content)) {
			t.Fatalf("%d bytes are not stored", length)
		}
		check(r.Body)
	}

	if got := d.Stats().Damaged; got != 0 {
		t.Errorf("%d files count as damaged", got)
	}
}

func TestMemoryCountsOnlyLaterClockAdjustments(t *testing.T) {
	now, set := time.Now(), time.Hour
	m := store.NewMemory(store.MemoryConfig{Now: func() time.Time { return now.Add(set) },
		ClockSet: func() time.Duration { return set }})

	m.Put(t.Context(), &store.Response{Key: "key", Status: 200, ClockSet: time.Second}, math.MaxInt64)
	set += time.Minute

	if r, _, ok := m.Get(t.Context(), "key"); !ok || r.ClockSet != time.Minute+time.Second {
		t.Errorf("got %+v", r)
	}
}

func TestFirstHitOnDiskFillsATierOtherThanMemory(t *testing.T) {
	memory, d := store.NewMemory(store.MemoryConfig{}), smallestDisk(t, t.TempDir(), false)
	r := storetest.Sample("key", 10)
	d.Put(t.Context(), r, math.MaxInt64)

	upper := struct{ store.Store }{store.NewTiered(memory, (*store.Disk)(nil))}
	storetest.Present(t, store.NewTiered(upper, d), r)
	storetest.Present(t, memory, r)
}
