package node

import (
	"os"
	"runtime/debug"
	"sync"

	"mirrornet/pkg/edge"
)

// collectorPercent is the GOGC value below the memory limit. It exceeds Go's default because that memory is reserved
// for the cache anyway.
const collectorPercent = 400

// MemoryLimit returns the process's memory limit for a memory tier of the given size. It adds a quarter for the garbage
// collector and 128 MiB for the rest of the edge. Without a limit, Go would let the heap grow to twice the size of a
// full cache. The result is 0, for no limit, if there is no memory tier or GOMEMLIMIT or GOGC is set.
func MemoryLimit(cache int64, getenv func(string) string) int64 {
	if cache == 0 || getenv("GOMEMLIMIT") != "" || getenv("GOGC") != "" {
		return 0
	}
	return cache + cache/4 + 128<<20
}

// budgetBytes returns the memory for clients beside a memory tier of the given size. It is a part of MemoryLimit.
func budgetBytes(cache int64) int64 { return edge.DefaultBudgetBytes + cache/8 }

// programBytes is the resident size of the executable, which Go's limit does not count, and a margin for the heap's
// growth during a collection.
const programBytes = 32 << 20

// A memoryBudget keeps the process's memory limit in step with the large things on its heap.
type memoryBudget struct {
	mu        sync.Mutex
	cache     int64 // size of the memory tier
	databases int64 // a GeoIP City database alone would use up the margin of MemoryLimit
}

func newMemoryBudget(cache int64) *memoryBudget {
	b := new(memoryBudget)
	b.setCache(cache)
	return b
}

func (b *memoryBudget) setCache(bytes int64) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.cache = bytes
	b.apply()
}

func (b *memoryBudget) setDatabases(bytes int64) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.databases = bytes
	b.apply()
}

// apply sets a soft memory limit. Above it, the garbage collector uses up to half of the CPU time.
func (b *memoryBudget) apply() {
	limit := MemoryLimit(b.cache, os.Getenv)
	if limit > 0 {
		debug.SetMemoryLimit(limit + b.databases - programBytes)
		debug.SetGCPercent(collectorPercent)
	}
}
