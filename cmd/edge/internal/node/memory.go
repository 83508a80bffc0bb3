package node

import "runtime/debug"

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

// programBytes is the resident size of the executable, which Go's limit does not count, and a margin for the heap's
// growth during a collection.
const programBytes = 32 << 20

// limitMemory sets a soft memory limit. Above it, the garbage collector uses up to half of the CPU time.
func limitMemory(limit int64) {
	if limit > 0 {
		debug.SetMemoryLimit(limit - programBytes)
		debug.SetGCPercent(collectorPercent)
	}
}
