//go:build linux

package main

import (
	"fmt"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"

	"mirrornet/pkg/test/bench/internal/harness"
)

// machine describes the hardware and the server versions.
func (r *rig) machine() string {
	var b strings.Builder
	kernel, _ := os.ReadFile("/proc/sys/kernel/osrelease")
	average, _ := os.ReadFile("/proc/loadavg")
	fmt.Fprintf(&b, "%s, %d cores; server on core %d, load on core %d\n", harness.Processor(), runtime.NumCPU(),
		r.o.serverCore, r.o.loadCore)
	fmt.Fprintf(&b, "Linux %s, %s; load averages before: %s\n", strings.TrimSpace(string(kernel)), runtime.GOARCH,
		strings.Join(strings.Fields(string(average))[:min(3, len(strings.Fields(string(average))))], " "))
	var list []string
	for _, name := range slices.Sorted(maps.Keys(r.versions)) {
		list = append(list, name+" "+r.versions[name])
	}
	fmt.Fprintln(&b, strings.Join(list, ", "))
	return b.String()
}
