package disk_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/storetest"
)

func isPrivate(head disk.RecordHead) bool { return strings.HasPrefix(head.Key, "private") }

func TestEraseLeavesOnlyWantedRecords(t *testing.T) {
	dir := t.TempDir()
	d := storetest.OpenDisk(t, disk.Config{Dir: dir})

	must(t, putLong(t, d, "private and long", storetest.Noise(1, 200_000)))
	d.PutAndWait(storetest.Sample("kept", 100_000), time.Hour)
	d.PutAndWait(storetest.Sample("expired", 10), time.Nanosecond)
	d.PutAndWait(storetest.Sample("damaged", 100_000), time.Hour)
	must(t, os.Truncate(recordFile(dir, "damaged"), 50_000))

	// They are more than a batch of removals, and some are still queued.
	for i := range 1100 {
		d.Put(t.Context(), storetest.Sample(fmt.Sprint("private ", i), 10), time.Hour)
	}

	resume := d.SuspendReads()
	if _, err := d.Erase(t.Context(), isPrivate); !errors.Is(err, disk.ErrSuspended) {
		t.Errorf("while reads are suspended: got %v", err)
	}
	resume()

	erased, err := d.Erase(t.Context(), isPrivate)
	files, _ := filepath.Glob(dir + "/responses-v1/??/*")
	if erased != 1103 || err != nil || len(files) != 1 || files[0] != recordFile(dir, "kept") {
		t.Errorf("erased %d records with %v, and left %q", erased, err, files)
	}

	must(t, d.Flush(t.Context()))
	if got := d.Stats().Entries; got != 1 {
		t.Errorf("the tier counts %d records", got)
	}
}

func TestEraseSparesARecordThatReplacesTheJudgedOne(t *testing.T) {
	d := storetest.OpenDisk(t, disk.Config{Synchronous: true})
	d.Put(t.Context(), storetest.Sample("key", 10), time.Hour)

	_, err := d.Erase(t.Context(), func(head disk.RecordHead) bool {
		isOld := head.Length == 10
		if isOld {
			d.Put(t.Context(), storetest.Sample("key", 20), time.Hour)
		}
		return isOld
	})

	if got := surveyed(t, d); err != nil || got["key"] != 20 {
		t.Errorf("got %v and %v, want the new record", got, err)
	}
}
