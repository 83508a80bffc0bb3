package disk_test

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/storetest"
)

func TestDiskConfigErrors(t *testing.T) {
	for _, c := range []disk.Config{{}, {Dir: t.TempDir(), Bytes: disk.MinBytes - 1}} {
		if d, err := disk.Open(c); err == nil {
			d.Close()
			t.Errorf("%+v is accepted", c)
		}
	}
}

func smallestDisk(t *testing.T, dir string, readOnly bool) *disk.Store {
	return storetest.OpenDisk(t, disk.Config{Dir: dir, Bytes: disk.MinBytes, Synchronous: true, ReadOnly: readOnly})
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

	quarter, foreign := store.NewBody(make([]byte, disk.MinBytes/4)), store.LongBody(new(disk.BodyWriter), 1)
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
		content := storetest.Noise(1, int(length))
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
