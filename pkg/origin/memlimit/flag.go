package memlimit

import (
	"cmp"
	"os"
	"runtime/debug"

	"github.com/spf13/pflag"

	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/origin/flagvalue"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/observe"
)

// collectorPercent is the default for GOGC. An origin keeps little between requests, so Go's default would collect its
// small heap constantly.
const collectorPercent = 400

const (
	defaultMemory = 1 << 30
	minMemory     = 128 << 20

	// workerMemory is the part of --memory that allows one more request to compute. Requests that start together can
	// fill the memory before a garbage collection shows it.
	workerMemory = 16 << 20
)

// MaxWorkers returns how many requests may compute at a time within a limit in bytes.
func MaxWorkers(limit int64) int { return int(max(limit, minMemory) / workerMemory) }

// Flag is --memory.
type Flag struct {
	size flagvalue.Size // zero if it is not given
}

func (limit *Flag) Add(f *pflag.FlagSet) {
	f.Var(&limit.size, "memory",
		"memory for all caches and requests together, such as 4GiB (default: GOMEMLIMIT, or 1GiB)")
}

func (limit Flag) Check() error {
	if limit.size != 0 && limit.size < minMemory {
		return cli.Configf("--memory is too small: write 128MiB or more, or omit it for 1GiB")
	}
	return nil
}

// Bytes returns the limit.
func (limit Flag) Bytes() int64 { return memoryLimit(int64(limit.size), FromEnvironment()) }

// memoryLimit combines --memory with GOMEMLIMIT, which is its default and its upper bound. Each is 0 if it is not set.
func memoryLimit(flag, environment int64) int64 {
	if flag != 0 && environment != 0 {
		return min(flag, environment)
	}
	return cmp.Or(flag, environment, defaultMemory)
}

// Govern keeps the process within the limit until stop is called.
func (limit Flag) Govern() (g *Governor, stop func()) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(collectorPercent)
	}

	g = New(limit.Bytes())
	return g, g.start()
}

// Publish registers the metrics that tell whether --memory is enough.
func (g *Governor) Publish(metrics *observe.Metrics) {
	metrics.Gauge("mirrornet_origin_cache_bytes", "Memory that the caches of genome data hold.", nil, func() float64 {
		used, _ := memory.Usage()
		return float64(used)
	})

	metrics.Gauge("mirrornet_origin_cache_budget_bytes", "Memory that the caches may hold now.", nil, func() float64 {
		_, budget := memory.Usage()
		return float64(budget)
	})

	metrics.Gauge("mirrornet_origin_memory_short", "1 while requests in progress leave the caches no room.", nil,
		func() float64 {
			if g.Short() {
				return 1
			}
			return 0
		})
}
