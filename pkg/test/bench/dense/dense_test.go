//go:build linux

package main

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/test/bench/internal/harness"
	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/kit/sharedtest"
)

// Each program runs each job, and finds values in each file.
func TestSmallRun(t *testing.T) {
	if testing.Short() {
		t.Skip("benchmark: a small run")
	}
	if err := errors.Join(harness.Need("bcftools", "bcftools"), harness.Need("bgzip", "tabix")); err != nil {
		t.Skip(err)
	}

	origin := filepath.Join(t.TempDir(), "origin")
	e2e.Build(t, e2e.Root(t), filepath.Dir(origin))

	var out strings.Builder
	err := bench(t.Context(), options{origin: origin, baseline: origin, real: sharedtest.Path(t, "genomes/human-chr22"),
		files: "dbSNP,gnomAD,CADD", copies: "2", bases: 200_000, rounds: 1}, &out)
	if err != nil || strings.Count(out.String(), "are the same") != 8 {
		t.Errorf("%v\n%s", err, out.String())
	}
}

func TestChoosingTheBaselinesJobs(t *testing.T) {
	for list, want := range map[string]int{"": 8, "CADD": 2, "rsIDs": 2, "CADD/unsorted": 1, "dbSNP,unsorted": 5,
		"CADD/rsIDs": 0, "sorted": 0} {
		o := options{baseline: "old", baselineFor: list}

		got := 0
		for _, dense := range denseFiles {
			r := &rig{options: o, dense: dense}
			for _, j := range r.jobs() {
				if r.runsBaseline(j) {
					got++
				}
			}
		}

		if err := o.checkBaselineFor(); got != want || (err != nil) != (want == 0) {
			t.Errorf("%q chooses %d jobs (%v), want %d", list, got, err, want)
		}
	}
}
