package memlimit

import (
	"fmt"
	"os"
	"runtime/metrics"

	"mirrornet/pkg/genome/genomedb/memory"
)

// usage is the memory that the process holds, in bytes.
type usage struct {
	live    int64 // the heap that the last collection kept
	cached  int64 // the part of live that the caches account for
	runtime int64 // stacks, the runtime's tables, and gaps between objects
	outside int64 // anonymous memory that Go does not manage, which is mostly SQLite's
	managed int64 // the resident memory that Go manages, with its garbage
}

func measure() usage {
	samples := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
		{Name: "/memory/classes/heap/free:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"},
	}
	metrics.Read(samples)

	value := func(i int) int64 { return int64(samples[i].Value.Uint64()) }
	live := value(0)
	total := value(1)
	released := value(2)
	free := value(3)
	objects := value(4)

	managed := total - released
	cached, _ := memory.Usage()
	outside := max(anonymousMemory()-managed, 0)
	return usage{live: live, cached: cached, runtime: managed - free - objects, outside: outside, managed: managed}
}

// anonymousMemory returns the process's resident memory without mapped files. It returns 0 on systems other than Linux.
func anonymousMemory() int64 {
	text, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		return 0
	}

	var size, resident, files int64 // in pages
	if _, err := fmt.Sscan(string(text), &size, &resident, &files); err != nil {
		return 0
	}
	return (resident - files) * int64(os.Getpagesize())
}
