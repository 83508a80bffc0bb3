package disk_test

import (
	"fmt"
	"math"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/storetest"
)

func TestDiskNamesTheSizeThatWouldKeepAResponse(t *testing.T) {
	const longBody = store.MaxBody + 1
	record := storetest.Sample("record", 1<<20)

	d := storetest.OpenDisk(t, disk.Config{Bytes: disk.MinBytes, Synchronous: true})
	d.Put(t.Context(), record, time.Hour)
	if !d.NoteOversized("body", longBody) || d.NoteOversized("short", 1<<20) || d.NoteOversized("unknown", -1) {
		t.Error("only the long body is too large")
	}

	got := d.Oversized()
	if len(got) != 2 || got[0].Key != "body" || got[1].Key != "record" || got[1].Length != 1<<20 {
		t.Fatalf("got %+v, want the body and the record", got)
	}

	body, err := storetest.OpenDisk(t, disk.Config{Bytes: got[0].Needs}).CreateBody(longBody, math.MaxInt64)
	must(t, err)
	body.Close()

	larger := storetest.OpenDisk(t, disk.Config{Bytes: got[1].Needs, Synchronous: true})
	larger.Put(t.Context(), record, time.Hour)
	storetest.Present(t, larger, record)
}

func TestDiskRemembersOnlyTheLargestOversized(t *testing.T) {
	d := storetest.OpenDisk(t, disk.Config{Bytes: disk.MinBytes})

	d.NoteOversized("endless", math.MaxInt64)
	for i := range int64(150) {
		d.NoteOversized(fmt.Sprint(i), (i+1)<<30)
	}

	got := d.Oversized()
	if len(got) != 100 || got[0].Key != "endless" || got[1].Key != "149" || got[99].Key != "51" {
		t.Errorf("got %+v, want the 100 largest, in order", got)
	}
}

func TestDiskAtItsSizeIsNoFullFileSystem(t *testing.T) {
	d := storetest.OpenDisk(t, disk.Config{Bytes: disk.MinBytes, Synchronous: true})
	putMany(t, d, "many", 12, 500_000)
	must(t, d.Flush(t.Context()))

	if got := d.Stats(); got.Evictions == 0 || got.Full || got.Room != got.Limit {
		t.Errorf("got %+v, want evictions, and room for all of the tier", got)
	}
}
