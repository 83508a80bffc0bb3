package memlimit

import (
	"math"
	"runtime"
	"runtime/debug"
	"testing"
	"testing/fstest"
	"time"
)

func TestLoadLimit(t *testing.T) {
	const least, noContainer = 800, math.MaxInt64

	for _, tc := range []struct {
		name       string
		held       usage
		room, want int64
	}{
		{"few genes", usage{live: 100, runtime: 10}, noContainer, 800},
		{"genes near the least limit", usage{live: 720, runtime: 10}, noContainer, 1090},
		{"twice as many", usage{live: 1440, runtime: 10}, noContainer, 2170},
		{"a large container", usage{live: 720, runtime: 10}, 4000, 1090},
		{"a tight container", usage{live: 720, runtime: 10}, 900, 900},
		{"a container below the least limit", usage{live: 100, runtime: 10}, 400, 400},
		{"a container that others fill", usage{live: 160, runtime: 10}, -50, 180},
	} {
		if got := loadLimit(least, tc.held, tc.room); got != tc.want {
			t.Errorf("%s: %d, want %d", tc.name, got, tc.want)
		}
	}
}

func TestRoomInAContainer(t *testing.T) {
	const managed, noLimit = 100, math.MaxInt64

	for _, tc := range []struct {
		name  string
		files map[string]string
		want  int64
	}{
		{"no Linux", nil, noLimit},
		{"no limit in version 2", map[string]string{
			"proc/self/cgroup":           "0::/a\n",
			"sys/fs/cgroup/a/memory.max": "max\n",
		}, noLimit},
		{"no limit in version 1", map[string]string{
			"proc/self/cgroup":                           "4:memory:/\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n",
		}, noLimit},
		{"beside a serving origin", map[string]string{
			"proc/self/cgroup":          "0::/\n",
			"sys/fs/cgroup/memory.max":  "1000\n",
			"sys/fs/cgroup/memory.stat": "file 500\nanon_thp 1\nanon 400\n",
		}, 600},
		{"a step of a job with a limit", map[string]string{
			"proc/self/cgroup":                  "0::/job/step\n",
			"sys/fs/cgroup/job/memory.max":      "1000\n",
			"sys/fs/cgroup/job/step/memory.max": "2000\n",
		}, 900},
		{"Docker with version 1", map[string]string{
			"proc/self/cgroup":                           "5:cpu,cpuacct:/docker/1\n4:memory:/docker/1\n0::/\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "1000\n",
			"sys/fs/cgroup/memory/memory.stat":           "rss 1\ntotal_rss 150\n",
		}, 850},
	} {
		files := fstest.MapFS{}
		for name, text := range tc.files {
			files[name] = &fstest.MapFile{Data: []byte(text)}
		}

		if got := findContainer(files).roomFor(managed); got != tc.want {
			t.Errorf("%s: room for %d, want %d", tc.name, got, tc.want)
		}
	}
}

func FuzzContainer(f *testing.F) {
	f.Add("0::/\n4:memory:/../a\n", "1000\n", "anon 400\n")

	f.Fuzz(func(t *testing.T, memberships, limit, statistics string) {
		findContainer(fstest.MapFS{
			"proc/self/cgroup":          {Data: []byte(memberships)},
			"sys/fs/cgroup/memory.max":  {Data: []byte(limit)},
			"sys/fs/cgroup/memory.stat": {Data: []byte(statistics)},
		}).roomFor(100)
	})
}

func TestLimitOfALoadFollowsTheHeap(t *testing.T) {
	if FromEnvironment() != 0 {
		t.Skip("GOMEMLIMIT is set: unset it to run this test")
	}

	const least = 32 << 20
	t.Cleanup(func() { debug.SetMemoryLimit(math.MaxInt64) })
	defer governLoad(least, false)()

	collectUntil := func(what string, done func(limit int64) bool) {
		for end := time.Now().Add(time.Minute); !done(debug.SetMemoryLimit(-1)); runtime.GC() {
			if time.Now().After(end) {
				t.Fatalf("%s: the limit is %d with %+v", what, debug.SetMemoryLimit(-1), measure())
			}
		}
	}

	genes := make([]byte, 2*least)
	collectUntil("with the genes", func(limit int64) bool { return limit >= 3*least && limit < 4*least })
	runtime.KeepAlive(genes)

	collectUntil("without them", func(limit int64) bool { return limit == least })
}

func TestLoadLeavesTheUsersLimit(t *testing.T) {
	t.Setenv("GOMEMLIMIT", "3GiB")

	for name, govern := range map[string]func() func(){"genome": GovernGenomeLoad, "tables": GovernTableLoad} {
		govern()()

		if got := debug.SetMemoryLimit(-1); got != initialLimit {
			t.Errorf("a load of %s sets the limit %d, want %d", name, got, initialLimit)
		}
	}
}
