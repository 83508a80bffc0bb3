package disk_test

import (
	"context"
	"errors"
	"maps"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/storetest"
)

// surveyed returns the length of each record's body.
func surveyed(t *testing.T, d *disk.Store) map[string]int64 {
	t.Helper()

	lengths := map[string]int64{}
	must(t, d.Survey(t.Context(), func(head disk.RecordHead) {
		if _, seen := lengths[head.Key]; seen {
			t.Errorf("%.40q was visited twice", head.Key)
		}
		if head.Length < store.CompressFrom && int64(head.Body.Len()) != head.Length {
			t.Errorf("%.40q lacks its short body", head.Key)
		}
		lengths[strings.Clone(head.Key)] = head.Length
	}))
	return lengths
}

func TestSurveyFindsWhatGetWould(t *testing.T) {
	dir, longKey, longerKey := t.TempDir(), strings.Repeat("k", 3500), strings.Repeat("k", 9000)
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Synchronous: true})

	want := map[string]int64{"empty": 0, "short": 10, "medium": 100_000, longKey: 1000, longerKey: 50_000}
	for key, length := range want {
		d.Put(t.Context(), storetest.Sample(key, int(length)), time.Hour)
	}

	text := storetest.Sample("compressed", 0)
	text.Body = store.NewBody(append(storetest.Noise(1, 10_000), make([]byte, 90_000)...))
	d.Put(t.Context(), text, time.Hour)
	want["compressed"] = 100_000

	must(t, putLong(t, d, "body is gone", storetest.Noise(1, 1000)))
	must(t, os.Remove(bodyFiles(t, d, dir)[0]))
	must(t, putLong(t, d, "long", storetest.Noise(1, 200_000)))
	want["long"] = 200_000

	d.Put(t.Context(), storetest.Sample("expired", 10), time.Nanosecond)
	for key, size := range map[string]int64{"cut": 50_000, "cut early": 20, "emptied": 0} {
		d.Put(t.Context(), storetest.Sample(key, 100_000), time.Hour)
		must(t, os.Truncate(recordFile(dir, key), size))
	}

	if got := surveyed(t, d); !maps.Equal(got, want) {
		t.Errorf("got %.40v, want %.40v", got, want)
	}
	if got := d.Stats(); got.Hits+got.Misses+got.Damaged > 0 {
		t.Errorf("the survey has counted as a read: %+v", got)
	}

	ended, end := context.WithCancel(t.Context())
	end()
	if err := d.Survey(ended, func(disk.RecordHead) {}); !errors.Is(err, context.Canceled) {
		t.Errorf("after its context has ended: got %v", err)
	}
}

func TestSurveySeesQueuedChanges(t *testing.T) {
	var writer sync.Mutex
	d := storetest.OpenDisk(t, disk.Config{Timeout: time.Millisecond, BeforeWrite: func([]string) error {
		writer.Lock()
		defer writer.Unlock()
		return nil
	}})

	storetest.PutAll(t, d, []string{"kept", "replaced", "deleted"}, 1)
	must(t, d.Flush(t.Context()))

	writer.Lock()
	defer writer.Unlock()
	storetest.PutAll(t, d, []string{"replaced", "new"}, 2)
	d.Delete(t.Context(), "deleted")

	want := map[string]int64{"kept": 1, "replaced": 2, "new": 2}
	if got := surveyed(t, d); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestQueuedWriteIsNoHitOfTheDisk(t *testing.T) {
	released := make(chan struct{})
	d := storetest.OpenDisk(t, disk.Config{Timeout: time.Millisecond, BeforeWrite: func([]string) error {
		<-released
		return nil
	}})
	defer close(released)

	storetest.PutAll(t, d, []string{"k"}, 1)
	if _, tier, _ := d.Get(t.Context(), "k"); tier != store.TierMemory || d.Stats().Hits != 0 {
		t.Errorf("got the tier %q and %d hits, want memory and none", tier, d.Stats().Hits)
	}
}
