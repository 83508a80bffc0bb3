package load_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/transport/sitefetch"
)

// update is a load that replaces one database of a folder and adds two.
type update struct {
	served        string // a folder before the load
	dumps         string
	before, after *manifest.Manifest
	steps         int // calls of Progress
}

func newUpdate(t *testing.T) *update {
	u := &update{served: newFolder(t)}
	mustLoad(t, load.Config{DB: u.served, From: tinyDumps(t, tinyGenes, "ape_core_115_1", "cat_core_115_1")})
	u.before = tidyManifest(t, u.served)

	u.dumps = tinyDumps(t, otherGenes, "ape_core_115_1", "ape_funcgen_115_1", "dog_core_115_1")
	dir := u.copyServed(t, newFolder(t))
	mustLoad(t, load.Config{DB: dir, From: u.dumps, Progress: func(load.Progress) { u.steps++ }})
	u.after = tidyManifest(t, dir)
	return u
}

func (u *update) copyServed(t *testing.T, dir string) string {
	if err := errors.Join(os.RemoveAll(dir), os.CopyFS(dir, os.DirFS(u.served))); err != nil {
		t.Fatal(err)
	}
	return dir
}

// checkWhole fails t unless the folder holds all of the old data or all of the new. It reports which.
func (u *update) checkWhole(t *testing.T, when, dir string) (updated bool) {
	t.Helper()
	m := intactManifest(t, dir)
	if slices.Equal(m.Files(), u.after.Files()) {
		return true
	}

	checkSameFiles(t, when, m, u.before)
	return false
}

// checkResumes fails t unless another run gives the bytes of an unbroken load.
func (u *update) checkResumes(t *testing.T, when, dir string) {
	t.Helper()
	mustLoad(t, load.Config{DB: dir, From: u.dumps})
	checkSameFiles(t, when+" and resumed", tidyManifest(t, dir), u.after)
}

// killedVariable holds the killPlan of a child process.
const killedVariable = "LOAD_TEST_KILLED"

// killPlan is a load that kills its own process some time after a step.
type killPlan struct {
	From, DB string
	Step     int
	Delay    time.Duration
}

// run loads in a child process. It reports whether that was killed before the load ended.
func (p killPlan) run(t *testing.T) (killed bool) {
	text, _ := json.Marshal(p)
	child := exec.Command(os.Args[0], "-test.run=^$")
	child.Env = append(os.Environ(), killedVariable+"="+string(text))

	out, err := child.CombinedOutput()
	if err != nil && !strings.Contains(err.Error(), "killed") {
		t.Fatalf("%+v: %v\n%s", p, err, out)
	}
	return err != nil
}

func loadUntilKilled(text string) {
	var plan killPlan
	if err := json.Unmarshal([]byte(text), &plan); err != nil {
		panic(err)
	}
	kill := func() { syscall.Kill(os.Getpid(), syscall.SIGKILL) }

	step := 0
	config := load.Config{From: plan.From, DB: plan.DB, Site: &sitefetch.Client{Backoff: time.Nanosecond}}
	config.Progress = func(load.Progress) {
		step++
		switch {
		case step != plan.Step:
		case plan.Delay == 0:
			kill()
		default:
			time.AfterFunc(plan.Delay, kill)
		}
	}

	if _, err := load.Run(context.Background(), config); err != nil {
		panic(err)
	}
	os.Exit(0)
}

// TestFolderSurvivesKills kills a load at each step. It also kills it inside each step of the second half, which has
// every kind of step.
func TestFolderSurvivesKills(t *testing.T) {
	skipWithDetector(t)

	u := newUpdate(t)
	dir := newFolder(t)

	outcomes := map[bool]int{}
	for step := 1; step <= u.steps; step++ {
		delays := []time.Duration{0}
		if step > u.steps/2 {
			delays = append(delays, 700*time.Microsecond)
		}

		for _, delay := range delays {
			when := fmt.Sprintf("killed %v after step %d", delay, step)
			plan := killPlan{From: u.dumps, DB: u.copyServed(t, dir), Step: step, Delay: delay}

			if killed := plan.run(t); !killed && delay == 0 {
				t.Fatalf("the load ended, want it %s", when)
			}

			outcomes[u.checkWhole(t, when, dir)]++
			u.checkResumes(t, when, dir)
		}
	}

	if outcomes[false] < 20 || outcomes[true] == 0 {
		t.Errorf("%d kills came before the commit and %d after it", outcomes[false], outcomes[true])
	}
}
