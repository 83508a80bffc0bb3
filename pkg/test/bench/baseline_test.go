//go:build linux

package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestBaselineIsComparedButIsNotAPeer(t *testing.T) {
	samples := map[string]sample{
		"edge":     {CPU: 8, P50: 90, P99: 300, Bytes: 1100},
		"baseline": {CPU: 4, P50: 100, P99: 200, Bytes: 1000},
		"nginx":    {CPU: 16, P50: 200, P99: 600},
	}
	for k, want := range map[kind]string{
		hits:   "2.00 of nginx; CPU per request 2.00 of the baseline's",
		misses: "p50 0.90 of the baseline's",
		paced:  "0.50 of nginx; p99 1.50 of the baseline's",
		memory: "bytes per response 1.10 of the baseline's",
	} {
		if got := result(k, 0, samples).conclusion(); !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestBaselineIsComparedByRound(t *testing.T) {
	var r Result
	for _, round := range [][2]float64{{5, 10}, {30, 20}, {36, 40}} {
		r.add(edgeName, sample{CPU: round[0]}, nil)
		r.add(baselineName, sample{CPU: round[1]}, nil)
	}
	if r.judge(); r.Baseline.Ratio != (spread{0.9, 0.5, 1.5}) {
		t.Errorf("got %v, want 0.90 (0.50–1.50)", r.Baseline)
	}
	r.add(baselineName, sample{}, errors.New("crashed"))
	if r.judge(); r.Baseline != nil {
		t.Errorf("a failed baseline was compared: %v", r.Baseline)
	}
}

func TestBaselineFlag(t *testing.T) {
	dir := t.TempDir()
	edge := filepath.Join(dir, "edge")
	if err := os.WriteFile(edge, nil, 0o755); err != nil {
		t.Fatal(err)
	}
	var o options
	if err := o.baselineFlag("edge")(dir); err != nil || o.baseline != edge {
		t.Errorf("got %q, %v; want %q", o.baseline, err, edge)
	}
	if err := o.baselineFlag("origin")(dir); err == nil || !strings.Contains(err.Error(), "the origin binary") {
		t.Errorf("missing binary: got %v", err)
	}
}
