package main

import (
	"os/exec"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e"
)

// All conditions except the speed hold for fewer IDs and more errors.
func TestShortRun(t *testing.T) {
	if testing.Short() {
		t.Skip("benchmark: builds and starts the programs")
	}
	if _, err := exec.LookPath("memcached"); err != nil {
		t.Skip("memcached is missing; install it (Debian, Ubuntu: apt-get install memcached)")
	}

	bin := t.TempDir()
	e2e.Build(t, e2e.Root(t), bin)

	var table strings.Builder
	o := options{bin: bin, ids: 1000, jobs: 200, sample: 3,
		errors: 0.1, delay: 20 * time.Millisecond, seed: 1, limit: time.Minute}
	if err := run(t.Context(), o, &table); err != nil {
		t.Errorf("%v\n%s", err, &table)
	}
}
