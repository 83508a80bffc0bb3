package load_test

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/genome/load"
)

// A steppedLoad runs in the background, and can wait at one of its steps.
type steppedLoad struct {
	database string
	from     string
	resume   func()
	ended    chan struct{}
	err      error
}

// loadSteps are the starts of a load's steps, in their order.
var loadSteps = []string{"", "the schema", "the checksum", "the index", "removing replaced"}

// startLoad returns when a load waits at a step, or has ended.
func startLoad(t *testing.T, dir, database, step string) *steppedLoad {
	waits, resumed := make(chan struct{}), make(chan struct{})
	l := &steppedLoad{database: database, resume: sync.OnceFunc(func() { close(resumed) }), ended: make(chan struct{})}
	l.from = tinyDumps(t, tinyGenes, database)

	wait := sync.OnceFunc(func() {
		close(waits)
		<-resumed
	})
	c := load.Config{DB: dir, From: l.from, Progress: func(p load.Progress) {
		if strings.HasPrefix(p.Doing, step) {
			wait()
		}
	}}

	go func() {
		defer close(l.ended)
		_, l.err = load.Run(t.Context(), c)
	}()

	select {
	case <-waits:
	case <-l.ended:
		t.Fatalf("the load of %s has ended before the step %q: %v", database, step, l.err)
	}
	return l
}

func (l *steppedLoad) finish() {
	l.resume()
	<-l.ended
}

// hideLocks makes the next writer lock other files than the present one, as if the locks did not reach its node.
func hideLocks(t *testing.T, dir string) {
	for _, name := range []string{".lock", ".node-lock"} {
		if err := os.Remove(dir + name); err != nil {
			t.Fatal(err)
		}
	}
}

func TestLoadsWithoutACommonLockLoseNothing(t *testing.T) {
	const earlier = "ape_core_115_1"

	endings := map[string]func(first, second *steppedLoad){
		"the first ends first":  func(first, _ *steppedLoad) { first.finish() },
		"the second ends first": func(_, second *steppedLoad) { second.finish() },
		"both go on at once":    func(_, second *steppedLoad) { second.resume() },
	}

	for name, end := range endings {
		t.Run(name, func(t *testing.T) {
			for i, firstStep := range loadSteps {
				for j, secondStep := range loadSteps {
					dir := newFolder(t)

					var want []string
					if isFilled := (i+j)%2 == 0; isFilled {
						mustLoad(t, load.Config{DB: dir, From: tinyDumps(t, tinyGenes, earlier)})
						want = append(want, earlier)
					}

					first := startLoad(t, dir, "cat_core_115_1", firstStep)
					hideLocks(t, dir)
					second := startLoad(t, dir, "dog_core_115_1", secondStep)

					end(first, second)
					first.finish()
					second.finish()
					checkNothingIsLost(t, dir, want, first, second)

					if t.Failed() {
						t.Fatalf("the loads waited at %q and %q", firstStep, secondStep)
					}
				}
			}
		})
	}
}

// checkNothingIsLost wants an intact folder with the databases of all successful loads. The others must succeed when
// they are repeated.
func checkNothingIsLost(t *testing.T, dir string, want []string, loads ...*steppedLoad) {
	t.Helper()

	for _, l := range loads {
		want = append(want, l.database)
		if l.err == nil {
			continue
		}

		if _, err := load.Run(t.Context(), load.Config{DB: dir, From: l.from}); err != nil {
			t.Errorf("the load of %s has failed with %q, and again with %q", l.database, l.err, err)
		}
	}

	got := strings.Fields(databaseNames(intactManifest(t, dir)))
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("the folder has %q, want %q; the loads returned %v and %v", got, want, loads[0].err, loads[1].err)
	}
}

// The first load waits with its file open, while a second one of the same database runs from start to end.
func TestLoadCannotChangeWhatAnotherHasCommitted(t *testing.T) {
	const database = "cat_core_115_1"

	for _, step := range loadSteps {
		t.Run(step, func(t *testing.T) {
			dir := newFolder(t)
			first := startLoad(t, dir, database, step)
			hideLocks(t, dir)

			mustLoad(t, load.Config{DB: dir, From: first.from})
			first.finish()

			if step == "the schema" {
				wantError(t, first.err, "another loader")
			}
			intactManifest(t, dir)

			mustLoad(t, load.Config{DB: dir, From: first.from})
			tidyManifest(t, dir)
		})
	}
}

func TestLoadRemovesTheScratchOfKilledLoads(t *testing.T) {
	dir := tree(t, map[string]string{".partial/scratch/KILLED/ids.index": "x", ".partial/scratch/empty.sqlite": "x"})

	mustLoad(t, load.Config{DB: dir + "/", From: tinyDumps(t, tinyGenes, "cat_core_115_1")})
	tidyManifest(t, dir)
}

func TestDamagedWorkIsNotResumed(t *testing.T) {
	dir := newFolder(t)
	c := load.Config{DB: dir, From: tinyDumps(t, tinyGenes, "ape_core_115_1")}

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	interrupted := c
	interrupted.Progress = func(p load.Progress) {
		if p.Table == "gene" {
			interrupt()
		}
	}
	_, err := load.Run(ctx, interrupted)
	wantError(t, err, "canceled")

	path := dir + ".partial/load/ape_core_115_1/genome.sqlite"
	info, err := os.Stat(path)
	must(t, err)
	must(t, os.WriteFile(path, make([]byte, info.Size()), 0o644))

	wantNotes(t, mustLoad(t, c).Notes, "its unfinished file is damaged")
	tidyManifest(t, dir)
}
