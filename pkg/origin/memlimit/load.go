package memlimit

import (
	"os"
	"runtime/debug"
)

// loadCaches is the budget of the caches during a load. It reads a genome in order to prepare the gene models.
const loadCaches = 32 << 20

const (
	// genomeMemory is what the load of a genome may fill with garbage, however little it holds.
	genomeMemory = 800 << 20
	// tableMemory is the same for dumps and conversions, whose sort buffers have a fixed size.
	tableMemory = 256 << 20
)

// GovernGenomeLoad lets a load trade memory for speed until stop is called, unless GOGC or GOMEMLIMIT is set.
func GovernGenomeLoad() (stop func()) {
	tunedByUser := os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != ""
	if !tunedByUser {
		debug.SetGCPercent(collectorPercent)
	}
	return governLoad(genomeMemory, tunedByUser)
}

// GovernTableLoad keeps the garbage of a load from multiplying its buffers until stop is called, unless GOMEMLIMIT is
// set.
func GovernTableLoad() (stop func()) { return governLoad(tableMemory, os.Getenv("GOMEMLIMIT") != "") }

func governLoad(least int64, tunedByUser bool) (stop func()) {
	container := findContainer(os.DirFS("/"))

	g := &Governor{divide: func(held usage, _ int64) shares {
		if tunedByUser {
			return shares{collector: initialLimit, caches: loadCaches}
		}
		return shares{collector: loadLimit(least, held, container.roomFor(held.managed)), caches: loadCaches}
	}}

	g.adapt(measure())
	return g.start()
}

// loadLimit returns the collector's limit for a load. room is what its container can give to Go.
func loadLimit(least int64, held usage, room int64) int64 {
	// A load holds all genes of its annotation. Under a fixed limit that they nearly fill, the collector would never rest.
	wanted := max(least, held.live+held.live/2+held.runtime)

	// A slow load is better than a killed one. But a limit at the live heap would save no more memory.
	needed := held.live + held.live/16 + held.runtime
	return min(wanted, max(room, needed))
}
