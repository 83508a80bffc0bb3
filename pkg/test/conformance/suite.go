package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
)

// suite is one copy of the tests.
type suite struct {
	dir    string
	pinned bool // the version in package-lock.json, which testdata describes
	tests  []test
	byID   map[string]test
	remove string // temporary directory that close removes
}

// test is the metadata of one test.
type test struct {
	ID        string   `json:"id"`
	Kind      string   `json:"kind"` // required, optimal or check
	DependsOn []string `json:"depends_on"`
}

// openSuite opens the suite in folder, or the one in node_modules if folder is empty. It works on a copy of folder, so
// that it can add node_modules without modifying the original.
func openSuite(ctx context.Context, home, folder string) (*suite, error) {
	modules, err := filepath.Abs(filepath.Join(home, "node_modules"))
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(modules); err != nil {
		return nil, fmt.Errorf("the test suite is not installed; run: npm ci --prefix %s", home)
	}
	s := &suite{dir: filepath.Join(modules, "http-cache-tests"), pinned: true}
	if folder != "" {
		copied, err := os.MkdirTemp("", "conformance-suite-")
		if err != nil {
			return nil, err
		}

		s.dir = copied
		s.pinned = false
		s.remove = copied

		if err := os.CopyFS(copied, withoutModules{os.DirFS(folder)}); err != nil {
			s.close()
			return nil, fmt.Errorf("copying %s: %w", folder, err)
		}
		if err := os.Symlink(modules, filepath.Join(copied, "node_modules")); err != nil {
			s.close()
			return nil, err
		}
	}
	if err := s.list(ctx); err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

func (s *suite) close() {
	if s.remove != "" {
		os.RemoveAll(s.remove)
	}
}

// program returns the path of a suite script. Newer versions keep their scripts in test-engine.
func (s *suite) program(name string) string {
	if p := filepath.Join(s.dir, "test-engine", name); exists(p) {
		return p
	}
	return filepath.Join(s.dir, name)
}

// listing writes the tests of index.mjs as JSON. A test without a kind is
// required.
const listing = `
const suites = (await import(process.argv[1])).default
const tests = suites.flatMap(s => s.tests).filter(t => !t.browser_only)
console.log(JSON.stringify(tests.map(t => ({ id: t.id, kind: t.kind ?? 'required', depends_on: t.depends_on ?? [] }))))
`

func (s *suite) list(ctx context.Context) error {
	cmd := exec.CommandContext(ctx, "node", "--input-type=module", "-e", listing,
		filepath.Join(s.dir, "tests", "index.mjs"))
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("listing the tests of %s: %w", s.dir, err)
	}
	if err := json.Unmarshal(out, &s.tests); err != nil {
		return fmt.Errorf("listing the tests of %s: %w", s.dir, err)
	}
	s.byID = make(map[string]test, len(s.tests))
	for _, t := range s.tests {
		s.byID[t.ID] = t
	}
	return nil
}

// passes reports whether a test and all its dependencies passed.
func (s *suite) passes(id string, r results) bool { return s.failure(id, r) == "" }

// failure returns the reason why a test does not pass, or "".
func (s *suite) failure(id string, r results) string {
	if !r[id].passed {
		if r[id].message == "" {
			return "not run"
		}
		return r[id].message
	}
	for _, d := range s.byID[id].DependsOn {
		if !s.passes(d, r) {
			return "depends on " + d
		}
	}
	return ""
}

// regressions returns the tests that pass in before but not in now. It ignores informational checks.
func (s *suite) regressions(before, now results) (ids []string) {
	for _, t := range s.tests {
		if t.Kind != "check" && s.passes(t.ID, before) && !s.passes(t.ID, now) {
			ids = append(ids, t.ID)
		}
	}
	return ids
}

// results maps test IDs to results. In JSON, a result is true or a failure message.
type results map[string]result

type result struct {
	passed  bool
	message string
}

func (r result) MarshalJSON() ([]byte, error) {
	if r.passed {
		return []byte("true"), nil
	}
	return json.Marshal(r.message)
}

// volatile matches the UUIDs, dates and addresses that differ between runs.
var volatile = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}` +
	`|[A-Z][a-z]{2}, [0-9]{2} [A-Z][a-z]{2} [0-9]{4} [0-9:]{8} GMT` +
	`|localhost:[0-9]+|127\.0\.0\.1:[0-9]+`)

// UnmarshalJSON accepts true, the suite's [name, message] pair, or a saved message.
func (r *result) UnmarshalJSON(b []byte) error {
	if err := json.Unmarshal(b, &r.passed); err == nil {
		return nil
	}

	var message string
	if err := json.Unmarshal(b, &message); err == nil {
		r.message = message
		return nil
	}

	var pair []string
	if err := json.Unmarshal(b, &pair); err != nil || len(pair) != 2 {
		return fmt.Errorf("invalid result %s: want true or a failure message", b)
	}

	r.message = volatile.ReplaceAllString(pair[0]+": "+pair[1], "…")
	return nil
}

func resultsFile(home, store string) string { return filepath.Join(home, "testdata", store+".json") }

func readResults(file string) (results, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var r results
	if err := json.Unmarshal(data, &r); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return r, nil
}

func (r results) save(file string) error {
	data, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, append(data, '\n'), 0o644)
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return !errors.Is(err, os.ErrNotExist)
}
