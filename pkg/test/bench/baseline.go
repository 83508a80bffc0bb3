//go:build linux

package main

import (
	"fmt"
	"os/exec"
	"path/filepath"
)

// baselineName labels the other version of the edge or the origin, given by -baseline.
const baselineName = "baseline"

// isEdge reports whether a server is either version of the edge.
func isEdge(name string) bool { return name == edgeName || name == baselineName }

// baselineFlag returns the parser of -baseline, which looks for the named program in the given directory.
func (o *options) baselineFlag(program string) func(dir string) error {
	return func(dir string) error {
		path, err := filepath.Abs(filepath.Join(dir, program))
		if err != nil {
			return err
		}
		if o.baseline, err = exec.LookPath(path); err != nil {
			return fmt.Errorf("give a directory that contains the %s binary: %w", program, err)
		}
		return nil
	}
}

// edges returns the names of the versions to measure.
func (o options) edges() []string {
	if o.baseline == "" {
		return []string{edgeName}
	}
	return []string{edgeName, baselineName}
}

// binary returns the path of the baseline's binary for baselineName, and of the current version's for other names.
func (r *rig) binary(name string) string {
	if name == baselineName {
		return r.o.baseline
	}
	return r.o.edge
}

// Change compares a cost of the current version with the baseline's. A ratio below 1 is an improvement.
type Change struct {
	Cost  string
	Ratio spread
}

// compareVersions returns nil unless both versions were measured. It divides samples of the same round, so that a
// drift in the machine's speed cancels out.
func compareVersions(current, baseline *ServerResult, k kind) *Change {
	if current == nil || baseline == nil || current.Error != "" || baseline.Error != "" {
		return nil
	}
	name, cost := "CPU per request", cpu
	switch k {
	case misses:
		name, cost = "p50", p50
	case paced:
		name, cost = "p99", p99
	case memory:
		name, cost = "bytes per response", func(s sample) float64 { return s.Bytes }
	}
	var ratios []float64
	for i := range min(len(current.Samples), len(baseline.Samples)) {
		if base := cost(baseline.Samples[i]); base > 0 {
			ratios = append(ratios, cost(current.Samples[i])/base)
		}
	}
	if len(ratios) == 0 {
		return nil
	}
	return &Change{name, spreadOf(ratios)}
}

func (c *Change) String() string {
	ratio := figures(c.Ratio, func(v float64) string { return fmt.Sprintf("%.2f", v) })
	return fmt.Sprintf("%s %s of the baseline's", c.Cost, ratio)
}
