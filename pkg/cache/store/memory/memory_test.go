package memory_test

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/storetest"
)

// heap returns the live heap and the memory obtained from the system.
func heap() (live, resident int64) {
	runtime.GC()
	runtime.GC() // the second ends the sweep of the first
	var st runtime.MemStats
	runtime.ReadMemStats(&st)
	return int64(st.HeapAlloc), residentNow()
}

func residentNow() int64 {
	b, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		return 0
	}
	pages, _ := strconv.ParseInt(strings.Fields(string(b))[1], 10, 64)
	return pages * int64(os.Getpagesize())
}

// Stats matches the heap for new and replaced records of every size.
func TestMemoryStatsMatchHeap(t *testing.T) {
	if race.Enabled {
		t.Skip("counts memory on one goroutine")
	}

	scale := 4
	if testing.Short() {
		scale = 1
	}

	for _, tc := range []struct {
		entries, size, times int
	}{
		{12_500 * scale, 1000, 1}, {30_000, 0, 1}, {15_000, 300, 2},
		{1250 * scale, 5000, 1}, {125 * scale, 100_000, 2}, {5 * scale, 3_000_000, 1},
	} {
		t.Run(fmt.Sprintf("%d of %d", tc.entries, tc.size), func(t *testing.T) {
			// the compressor's own tables
			memory.New(memory.Config{}).Put(t.Context(), storetest.Typical(0, tc.size+16), time.Hour)
			before, _ := heap()
			m := memory.New(memory.Config{Bytes: 1 << 30})
			for range tc.times {
				for i := range tc.entries {
					m.Put(t.Context(), storetest.Typical(i, max(tc.size, 16)), time.Hour)
				}
			}
			after, _ := heap()
			st, real := m.Stats(), after-before
			t.Logf("%d bytes an entry, counted %d", real/int64(tc.entries), st.Bytes/int64(tc.entries))
			if st.Entries != tc.entries || st.Bytes < real*94/100 || st.Bytes > real*106/100 {
				t.Errorf("%d entries of %d, %d bytes of heap, counted %d (%.1f %%)", st.Entries, tc.entries, real, st.Bytes,
					100*float64(st.Bytes)/float64(real))
			}
			runtime.KeepAlive(m)
		})
	}
}

// While Run runs, long bodies are readable at once and compressed later. Compression must not undo later writes.
func TestMemoryCompressesInBackground(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := memory.New(memory.Config{})
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- m.Run(ctx) }()
		synctest.Wait()
		compressed := func(key string) bool {
			r, _, ok := m.Get(ctx, key)
			if !ok {
				t.Fatalf("%s is not there", key)
			}
			_, plain := r.Body.Plain()
			return !plain
		}
		kept, replaced, deleted, short := storetest.Sequence("kept", 200_000), storetest.Sequence("replaced", 200_000),
			storetest.Sequence("deleted", 200_000), storetest.Sequence("short", 2000)
		random := storetest.Sample("random", 200_000)
		other := storetest.Sample("replaced", 100)
		for _, r := range []*store.Response{kept, replaced, deleted, short, random} {
			m.Put(ctx, r, time.Hour)
			storetest.Present(t, m, r)
		}
		if !compressed("short") {
			t.Error("a short body is compressed at once")
		}
		m.Put(ctx, other, time.Hour)
		m.Delete(ctx, "deleted")
		synctest.Wait()
		storetest.Absent(t, m, "deleted")
		for _, r := range []*store.Response{kept, other, random} {
			storetest.Present(t, m, r)
		}
		if !compressed("kept") || compressed("random") {
			t.Error("the wrong bodies are compressed")
		}
		if st := m.Stats(); st.Bytes > 350_000 || st.Entries != 4 {
			t.Errorf("%+v", st)
		}
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
		m.Put(t.Context(), kept, time.Hour)
		if !compressed("kept") {
			t.Error("Put did not compress although Run is not running")
		}
	})
}

// BenchmarkMillion stores a million 1 kB responses and replaces half of them. It reports heap and system memory
// per response, under the memory limit that cmd/edge sets.
func BenchmarkMillion(b *testing.B) {
	const entries, size = 1_000_000, 1400 << 20
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(size + size/4 + 128<<20))
	defer debug.SetGCPercent(debug.SetGCPercent(400))
	for b.Loop() {
		before, resident := heap()
		m := memory.New(memory.Config{Bytes: size})
		for i := range entries {
			m.Put(context.Background(), storetest.Typical(i, 1000), time.Hour)
		}
		most := residentNow()
		after, _ := heap()
		st := m.Stats()
		if st.Entries != entries {
			b.Fatalf("%+v", st)
		}
		for i := range entries / 2 {
			m.Put(context.Background(), storetest.Typical(entries+i, 1000), time.Hour)
		}
		most = max(most, residentNow())
		b.ReportMetric(float64(after-before)/entries, "heap-B/entry")
		b.ReportMetric(float64(st.Bytes)/entries, "counted-B/entry")
		b.ReportMetric(float64(most-resident)/entries, "resident-B/entry")
		b.ReportMetric(float64(most)/size, "resident/cache.memory")
		runtime.KeepAlive(m)
	}
}

func BenchmarkMemoryGetSizes(b *testing.B) {
	text := bytes.Repeat([]byte(`{"id":"ENSG00000139618","start":32315086},`), 24)
	for name, body := range map[string]store.Body{"1kB": storetest.Typical(1, 1000).Body,
		"1kB of JSON": store.NewBody(text), "100kB": storetest.Typical(1, 100_000).Body} {
		b.Run(name, func(b *testing.B) {
			m := memory.New(memory.Config{})
			r := storetest.Typical(1, 16)
			r.Body = body
			m.Put(context.Background(), r, time.Hour)
			b.ReportAllocs()
			for b.Loop() {
				if _, _, ok := m.Get(context.Background(), r.Key); !ok {
					b.Fatal("not there")
				}
			}
		})
	}
}

// BenchmarkMemoryPut measures the cost that storing adds to a miss, including compression.
func BenchmarkMemoryPut(b *testing.B) {
	rng := rand.New(rand.NewPCG(1, 2))
	var text bytes.Buffer // as a sequence, and as lookups
	for text.Len() < 10_000_000 {
		fmt.Fprintf(&text, `{"id":"ENSG%011d","start":%d,"seq":"`, rng.IntN(1e9), rng.IntN(1e8))
		for range 200 {
			text.WriteByte("ACGT"[rng.IntN(4)])
		}
		text.WriteString("\"}\n")
	}
	for _, size := range []int{1000, 100_000, 10_000_000} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			m := memory.New(memory.Config{})
			r := storetest.Typical(1, 16)
			own := storetest.OwnTime()
			b.SetBytes(int64(size))
			b.ReportAllocs()
			for b.Loop() {
				r := *r
				r.Body = store.NewBody(text.Bytes()[:size])
				m.Put(context.Background(), &r, time.Hour)
			}
			b.ReportMetric(float64(storetest.OwnTime()-own)/float64(b.N), "cpu-ns/op")
		})
	}
}

func TestMemoryIsBounded(t *testing.T) {
	m := memory.New(memory.Config{Bytes: 1 << 20})
	for i := range 200 {
		m.Put(t.Context(), storetest.Sample(fmt.Sprint(i), 20_000), time.Hour)
	}
	m.Put(t.Context(), storetest.Sample("0", 300_000), time.Hour)
	st := m.Stats()
	if st.Bytes > 1<<20 || st.Evictions == 0 || st.Refused != 1 || st.Entries == 0 || st.Entries > 52 {
		t.Errorf("%+v", st)
	}
	storetest.Absent(t, m, "0")
}
