package main

import (
	"os"
	"runtime/debug"
)

// collectorPercent is the default for GOGC. An origin keeps little between requests, so Go's default would collect its
// small heap constantly.
const collectorPercent = 400

// tuneMemory applies collectorPercent unless GOGC is set.
func tuneMemory() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(collectorPercent)
	}
}

// loadMemory is the heap size near which the load of a genome collects garbage more often. It is no hard limit.
const loadMemory = 800 << 20

// tuneLoadMemory lets a load trade memory for speed up to loadMemory, unless GOGC or GOMEMLIMIT is set.
func tuneLoadMemory() {
	if os.Getenv("GOGC") == "" && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetGCPercent(collectorPercent)
		debug.SetMemoryLimit(loadMemory)
	}
}
