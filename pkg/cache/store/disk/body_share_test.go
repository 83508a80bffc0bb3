package disk_test

import (
	"context"
	"math"
	"net/http"
	"net/netip"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/storetest"
	"mirrornet/pkg/util/limit/fairqueue"
)

const mebibyte = 1 << 20

func asClient(t *testing.T, number byte) context.Context {
	return fairqueue.WithClient(t.Context(), fairqueue.ClientOf(netip.AddrFrom4([4]byte{192, 0, 2, number})))
}

// download writes a body of some MiB, or less if the tier refuses. The body stays unfinished until the test ends.
func download(ctx context.Context, t *testing.T, d *disk.Store, size int, stated bool) (*disk.BodyWriter, error) {
	length := int64(-1)
	if stated {
		length = int64(size) * mebibyte
	}

	w, err := d.CreateBodyFor(ctx, length, math.MaxInt64)
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() { w.Close() })

	piece := make([]byte, mebibyte)
	for i := 0; i < size && err == nil; i++ {
		_, err = w.Write(piece)
	}
	return w, err
}

func storeDownload(t *testing.T, d *disk.Store, key string, size int, stated bool) {
	t.Helper()

	w, err := download(asClient(t, 99), t, d, size, stated)
	if err != nil {
		t.Fatalf("%s, of %d MiB: %v, want it stored", key, size, err)
	}
	body, err := w.Finish()
	must(t, err)
	d.Put(t.Context(), &store.Response{Key: key, Status: http.StatusOK, Body: body}, time.Hour)
}

// fullDisk returns a tier of some MiB that is full of records of 1 MiB, and their keys.
func fullDisk(t *testing.T, size int) (*disk.Store, []string) {
	d := storetest.OpenDisk(t, disk.Config{Bytes: int64(size) * mebibyte, Synchronous: true})
	keys, r := storetest.Keys("short ", size), storetest.Sized("", mebibyte-1000)
	body := r.Body.Packed(http.Header{"Content-Encoding": {"identity"}})

	for _, key := range keys {
		d.Put(t.Context(), &store.Response{Key: key, Status: http.StatusOK, Body: body}, time.Hour)
	}
	must(t, d.Flush(t.Context()))
	return d, keys
}

func TestEndlessBodiesDisplaceLittle(t *testing.T) {
	race.SkipCostly(t)

	for name, sizes := range map[string][]int{"several files": {22, 22, 22, 22}, "one long file": {90}} {
		t.Run(name, func(t *testing.T) {
			d, short := fullDisk(t, 200)
			long := storetest.Keys("long ", len(sizes))
			for i, key := range long {
				storeDownload(t, d, key, sizes[i], true)
			}

			stored := func() int {
				sum := storetest.FoundAhead(t, d, short)
				for _, key := range long {
					sum += max(storetest.LengthOf(t.Context(), d, key), 0) / mebibyte
				}
				return sum
			}

			// Reading the records would change their order of use. Any write evicts the least recently used one.
			must(t, d.Flush(t.Context()))
			before := int(d.Stats().Bytes / mebibyte)

			for range 3 {
				if _, err := download(asClient(t, 1), t, d, 101, false); err == nil {
					t.Error("a body of more than half of the tier was written, want an error")
				}
			}
			if lost := before - stored(); lost > 34 {
				t.Errorf("three endless bodies of a client have displaced %d MiB, want about 32 at most", lost)
			}
		})
	}
}

func TestLongerBodyGoesOnlyForAStoredOne(t *testing.T) {
	race.SkipCostly(t)

	d, _ := fullDisk(t, 100)
	storeDownload(t, d, "old", 45, true)

	w, err := download(asClient(t, 1), t, d, 20, false)
	must(t, err)
	if storetest.LengthOf(t.Context(), d, "old") < 0 {
		t.Error("an unfinished body of 20 MiB has displaced one of 45, want that kept")
	}

	body, err := w.Finish()
	must(t, err)
	d.Put(t.Context(), &store.Response{Key: "new", Status: http.StatusOK, Body: body}, time.Hour)

	if old, stored := storetest.LengthOf(t.Context(), d, "old"), storetest.LengthOf(t.Context(), d, "new"); old >= 0 ||
		stored < 0 {
		t.Errorf("the old and new body have the lengths %d and %d, want only the new one in their half", old, stored)
	}
}

func TestOneClientLeavesRoomForOtherDownloads(t *testing.T) {
	race.SkipCostly(t)

	for name, stated := range map[string]bool{"stated lengths": true, "unknown lengths": false} {
		t.Run(name, func(t *testing.T) {
			d, _ := fullDisk(t, 48)

			var granted []*disk.BodyWriter
			for range 8 {
				if w, err := download(asClient(t, 1), t, d, 4, stated); err == nil {
					granted = append(granted, w)
				}
			}
			if len(granted) < 3 || len(granted) > 4 {
				t.Fatalf("one client has %d unfinished bodies of 4 MiB in 24 MiB, want 3 or 4", len(granted))
			}

			if _, err := download(asClient(t, 2), t, d, 4, stated); err != nil {
				t.Errorf("another client's body: %v, want room for it", err)
			}

			for _, w := range granted {
				w.Close()
			}
			if _, err := download(asClient(t, 1), t, d, 4, stated); err != nil {
				t.Errorf("the first client's body after its others have ended: %v, want room for it", err)
			}
		})
	}
}

func TestLongestFileIsStoredInAFullTier(t *testing.T) {
	d, _ := fullDisk(t, 48)
	storeDownload(t, d, "key", 23, true)

	if got := storetest.LengthOf(t.Context(), d, "key"); got != 23*mebibyte {
		t.Errorf("a file of almost half of the tier has the stored length %d, want 23 MiB", got)
	}
}
