package tree_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// smallTree has a package of each kind that .ci/changed tells apart. Its quick suite is pkg/route and pkg/words.
var smallTree = map[string]string{
	"go.mod":                               "module small\n",
	".gitignore":                           "*.out\n",
	".ci/suite":                            "#!/bin/sh\necho ./pkg/route; echo ./pkg/words\n",
	".ci/lint/a_test.go":                   "package main\n",
	"notes/a.md":                           "",
	"cmd/ctl/a.go":                         "package ctl\nimport _ \"small/cmd/client\"\n",
	"cmd/ctl/a_test.go":                    "package ctl\n",
	"cmd/ctl/testdata/deep/a.txt":          "some text\n",
	"cmd/client/a.go":                      "package client\nimport _ \"small/cmd/api\"\n",
	"cmd/api/a.go":                         "package api\n",
	"cmd/node/a_test.go":                   "package node\n",
	"cmd/node/elsewhere/a_test.go":         "//go:build plan9\n\npackage elsewhere\n",
	"cmd/node/nested/go.mod":               "module nested\n",
	"cmd/node/nested/a_test.go":            "package nested\n",
	"cmd/node/tool/go.mod":                 "module tool\n",
	"cmd/node/tool/a.go":                   "package main\n",
	"pkg/route/a.go":                       "package route\n",
	"pkg/route/a_test.go":                  "package route\n",
	"pkg/words/a.go":                       "package words\n",
	"pkg/bench/a.go":                       "package main\n",
	"pkg/dashboard/a_test.go":              "package dashboard\n",
	"pkg/dashboard/assets/a.js":            "",
	"pkg/dashboard/internal/net/a_test.go": "package net\n",
	"pkg/mirrortest/browser/a_test.go":     "package browser\n",
}

// The arguments of go test that the rows expect.
const (
	ctl        = "./cmd/ctl"
	node       = "./cmd/node"
	pagesLoad  = "-count=1 -v -run ^TestPagesLoad$ ./pkg/mirrortest/browser"
	namesCheck = "-count=1 -v -run ^TestExportedNames$ ./pkg/mirrortest/compat"
)

// shellHelpers are the functions that the rows may call. "clone" goes on in a clone of the repository.
const shellHelpers = `
edit() { for file; do mkdir -p "$(dirname "$file")"; echo >>"$file"; done; }
commit() { edit "$@"; git add -A; git commit -qm change; }
topic() { git checkout -qb topic; commit cmd/ctl/a.go; }
clone() { git clone -q "$@" "file://$PWD" ../clone; cd ../clone; }
`

var changes = []struct {
	name, script string
	want         []string
}{
	{"no package", "edit notes/a.md go.mod cmd/ctl/ignored.out", nil},
	{"unstaged and staged", "edit cmd/ctl/a.go; git add -A; edit cmd/node/a_test.go", []string{ctl + " " + node}},
	{"untracked with an odd name", `edit "cmd/ctl/testdata/a \"é*` + "\n" + `b/c d.go"`, []string{ctl}},
	{"deleted test data", "rm -r cmd/ctl/testdata", []string{ctl}},
	{"renamed", "git mv cmd/ctl/testdata/deep/a.txt cmd/node", []string{ctl + " " + node}},
	{"a tool of CI", "edit .ci/lint/a_test.go", []string{"./.ci/lint"}},
	{"no tests of its own", "edit cmd/api/a.go", []string{"./cmd/api ./cmd/client " + ctl}},
	{"another system's package", "edit cmd/node/elsewhere/a_test.go", nil},
	{"nested modules", "edit cmd/node/nested/go.mod cmd/node/tool/a.go", []string{"./..."}},

	{"public and quick", "edit pkg/route/a.go pkg/words/a.go", []string{namesCheck}},
	{"deleted public package", "rm -r pkg/words", []string{namesCheck}},
	{"no public names", "edit pkg/route/a_test.go pkg/route/README.md pkg/bench/a.go", []string{"./pkg/bench"}},
	{"script and browser test", "edit pkg/dashboard/assets/a.js pkg/mirrortest/browser/a_test.go",
		[]string{"./pkg/dashboard", pagesLoad}},
	{"template", "edit pkg/dashboard/internal/net/a.tmpl", []string{"./pkg/dashboard/internal/net", pagesLoad}},

	{"branch behind main", "topic; git checkout -q main; commit cmd/node/a.txt; git checkout -q topic", []string{ctl}},
	{"pushed branch", "clone; topic; git push -qu origin topic", []string{ctl}},
	{"branch ahead of the local main", "commit cmd/node/a.txt; clone; topic; git branch -qf main main~", []string{ctl}},
	{"main ahead of its upstream", "commit cmd/node/a.txt; clone; commit cmd/ctl/a.go", []string{ctl}},
	{"main without an upstream", "commit cmd/ctl/a.go", nil},
	{"commit in a shallow clone", "topic; clone --depth 1; commit cmd/node/a.txt", []string{node}},
	{"edit in a fresh clone", "topic; clone; edit cmd/node/a.txt", []string{node}},

	{"CI", "edit cmd/ctl/a.go; export CI=true", nil},
	{"fresh clone, then a branch", "topic; clone -b main; git checkout -q topic", nil},
	{"fresh detached clone", "topic; git checkout -q --detach; git branch -qD topic; clone", nil},
	{"fresh shallow clone", "topic; clone --depth 1", nil},
	{"no repository", "rm -rf .git", nil},
	{"inside another repository", "mv .git ..", nil},
	{"no commit", "rm -rf .git; git init -q", nil},
	{"another owner", "edit cmd/ctl/a.go; export GIT_TEST_ASSUME_DIFFERENT_OWNER=1", nil},
	{"no git program", "edit cmd/ctl/a.go; mkdir ../bin; ln -s $(command -v bash dirname) ../bin; PATH=$PWD/../bin", nil},
}

func TestChangesAddTests(t *testing.T) {
	original := smallRepository(t)

	for _, test := range changes {
		t.Run(test.name, func(t *testing.T) {
			script := `cp -R "` + original + `" tree; cd tree; ` + test.script + "\n.ci/changed echo"
			out, err := runShell(t.TempDir(), script)
			if err != nil {
				t.Fatalf("%s: %v\n%s", test.script, err, out)
			}

			lines := strings.Split(strings.TrimSpace(out), "\n")
			if !strings.HasPrefix(lines[0], "make test adds ") || !slices.Equal(lines[1:], test.want) {
				t.Errorf("after %s: got\n%swant a summary, and then %q", test.script, out, test.want)
			}
		})
	}
}

func TestAddedTestsAreExplainedAndCanFail(t *testing.T) {
	const script = "edit cmd/client/a.go pkg/route/a.go pkg/dashboard/assets/a.js; .ci/changed false"
	const want = "make test adds ./cmd/client (changed), ./pkg/dashboard (changed), ./cmd/ctl (tests ./cmd/client), " +
		"a browser test (the pages' assets changed), the check of Go names (./pkg/route is public).\n"

	out, err := runShell(smallRepository(t), script)
	if err == nil || out != want {
		t.Errorf("%s: got %q and the error %v, want %q and a failure", script, out, err, want)
	}
}

// smallRepository returns a folder whose branch main has one commit: smallTree and the real .ci/changed.
func smallRepository(t *testing.T) string {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skipf("%v; on Debian: sudo apt-get install git", err)
	}

	files := fstest.MapFS{".ci/changed": {Data: []byte(readPage(t, ".ci/changed"))}}
	for name, text := range smallTree {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}

	dir := filepath.Join(t.TempDir(), "tree")
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}

	const script = "chmod +x .ci/changed .ci/suite; git init -q --template=; git checkout -qb main; commit"
	if out, err := runShell(dir, script); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return dir
}

// runShell runs a script without the user's settings of git. In a hook of git, these would name the real repository.
func runShell(dir, script string) (string, error) {
	env := slices.DeleteFunc(os.Environ(), func(entry string) bool { return strings.HasPrefix(entry, "GIT_") })

	cmd := exec.Command("bash", "-ec", shellHelpers+script)
	cmd.Dir = dir
	cmd.Env = append(env, "CI=", "GOWORK=off", "GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_NOSYSTEM=1",
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=advice.detachedHead", "GIT_CONFIG_VALUE_0=false",
		"GIT_AUTHOR_NAME=a", "GIT_AUTHOR_EMAIL=a@example.org", "GIT_COMMITTER_NAME=a", "GIT_COMMITTER_EMAIL=a@example.org")

	out, err := cmd.CombinedOutput()
	return string(out), err
}
