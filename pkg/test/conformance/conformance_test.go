package main

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/test/e2e"
)

// The current edge must pass every test that passes in testdata.
func TestSuite(t *testing.T) {
	if testing.Short() {
		t.Skip("soak: the public suite waits in real time, for minutes")
	}
	for _, program := range []string{"node", "npm", "memcached"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip(err)
		}
	}
	if !exists("node_modules") {
		if out, err := exec.Command("npm", "ci", "--no-audit", "--no-fund").CombinedOutput(); err != nil {
			os.RemoveAll("node_modules")
			t.Skipf("npm ci: %v: %s", err, out)
		}
	}
	edge := filepath.Join(t.TempDir(), "edge")
	e2e.Build(t, e2e.Root(t), filepath.Dir(edge))

	before := savedTimes(t)

	// One store runs at a time, because many responses of the suite are fresh for only a few seconds.
	for store := range strings.SplitSeq(allStores, ",") {
		t.Run(store, func(t *testing.T) {
			if err := run(t.Context(), []string{"-edge", edge, "-home", ".", "-stores", store}); err != nil {
				t.Error(err)
			}
		})
	}

	if !maps.Equal(savedTimes(t), before) {
		t.Error("a run without -write wrote to testdata")
	}
}

// savedTimes returns when each saved result was written.
func savedTimes(t *testing.T) map[string]int64 {
	files, err := os.ReadDir("testdata")
	if err != nil {
		t.Fatal(err)
	}

	times := map[string]int64{}
	for _, file := range files {
		info, err := file.Info()
		if err != nil {
			t.Fatal(err)
		}
		times[file.Name()] = info.ModTime().UnixNano()
	}
	return times
}

// A test counts as passed only if its direct and indirect dependencies pass.
func TestCounts(t *testing.T) {
	s := &suite{tests: []test{{"a", "check", nil}, {"b", "required", []string{"a"}}, {"c", "optimal", []string{"b"}},
		{"d", "required", nil}}, byID: map[string]test{}}
	for _, x := range s.tests {
		s.byID[x.ID] = x
	}
	pass, fail := result{passed: true}, result{message: "Assertion: no"}
	before := results{"a": pass, "b": pass, "c": pass, "d": pass}
	now := results{"a": fail, "b": pass, "c": pass}
	for id, want := range map[string]string{"a": "Assertion: no", "b": "depends on a", "c": "depends on b",
		"d": "not run"} {
		if got := s.failure(id, now); got != want {
			t.Errorf("%s: %q, want %q", id, got, want)
		}
		if !s.passes(id, before) {
			t.Errorf("%s does not count", id)
		}
	}
	if got := s.regressions(before, now); len(got) != 3 { // not the check
		t.Errorf("regressions %q", got)
	}
}

// The suite's format and the saved format parse to the same results.
func TestResults(t *testing.T) {
	file := filepath.Join(t.TempDir(), "x.json")
	written := `{"a": true, "b": ["Assertion", "Response is \"01234567-89ab-4cde-8f01-0123456789ab\" at localhost:8000"]}`
	if err := os.WriteFile(file, []byte(written), 0o600); err != nil {
		t.Fatal(err)
	}
	r, err := readResults(file)
	if err != nil {
		t.Fatal(err)
	}
	want := `Assertion: Response is "…" at …`
	for range 2 {
		if !r["a"].passed || r["b"].passed || r["b"].message != want {
			t.Errorf("%+v", r)
		}
		if err := r.save(file); err != nil {
			t.Fatal(err)
		}
		if r, err = readResults(file); err != nil {
			t.Fatal(err)
		}
	}
}
