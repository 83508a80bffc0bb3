package main

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const program = `package main

import (
	"fmt"

	"github.com/a/mirrornet/pkg/a"
	_ "mirrornet"
	b "mirrornet/pkg/b" // the reason
	"mirrornetwork/c"
)

// import "mirrornet/pkg/b"
func main() { fmt.Println(a.A, b.B, c.C, "mirrornet/pkg/b") }
`

const renamedProgram = `package main

import (
	"fmt"

	_ "example.org/m"
	b "example.org/m/pkg/b" // the reason
	"github.com/a/mirrornet/pkg/a"
	"mirrornetwork/c"
)

// import "mirrornet/pkg/b"
func main() { fmt.Println(a.A, b.B, c.C, "mirrornet/pkg/b") }
`

var smallModule = map[string]string{
	"go.mod":               "module mirrornet\n\ngo 1.27.0\n\ntool (\n\tmirrornet/cmd/a\n\tother.org/lint\n)\n",
	releasesFile:           "# versions\n0.4.0 353cd152\n0.5.0\n",
	"cmd/a/main.go":        program,
	"cmd/a/main_test.go":   program,
	"cmd/a/testdata/in.go": program,
	"nested/go.mod":        "module mirrornet/nested\n\nreplace mirrornet => ../\n",
	"nested/main.go":       program,
	"README.md":            "import \"mirrornet/pkg/b\"\r\n",
}

// newRepository commits smallModule, with further or other files.
func newRepository(t *testing.T, changes map[string]string) checkout {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)

	files := maps.Clone(smallModule)
	maps.Copy(files, changes)

	repository := checkout{dir: t.TempDir()}
	for name, text := range files {
		write(t, repository, name, text)
	}

	mustGit(t, repository, "init", "--template=")
	commitAll(t, repository)
	return repository
}

func commitAll(t *testing.T, c checkout) {
	t.Helper()
	c.env = []string{"GIT_COMMITTER_DATE=2020-01-02T03:04:05+01:00"}

	mustGit(t, c, "add", ".")
	mustGit(t, c, "-c", "user.name=Test", "-c", "user.email=test@example.org", "commit", "-m", "Add files")
}

func write(t *testing.T, c checkout, name, text string) {
	t.Helper()
	name = filepath.Join(c.dir, name)

	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func mustGit(t *testing.T, c checkout, args ...string) string {
	t.Helper()
	out, err := c.git(args...)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func mustCopy(t *testing.T, c checkout) (commit string) {
	t.Helper()
	commit, _, err := copyModule(c.dir, "example.org/m")
	if err != nil {
		t.Fatal(err)
	}
	return commit
}

func TestCopyChangesOnlyTheModulePath(t *testing.T) {
	repository := newRepository(t, nil)
	write(t, repository, "untracked.go", program)
	commit := mustCopy(t, repository)

	wantChanged := "cmd/a/main.go\ncmd/a/main_test.go\ngo.mod"
	if got := mustGit(t, repository, "diff", "--name-only", "HEAD", commit); got != wantChanged {
		t.Errorf("the copy changes %q, want %q", got, wantChanged)
	}

	for name, want := range map[string]string{
		"cmd/a/main.go":      renamedProgram,
		"cmd/a/main_test.go": renamedProgram,
		"go.mod":             "module example.org/m\n\ngo 1.27.0\n\ntool (\n\texample.org/m/cmd/a\n\tother.org/lint\n)\n",
	} {
		if got := mustGit(t, repository, "show", commit+":"+name) + "\n"; got != want {
			t.Errorf("%s of the copy is\n%s\nwant\n%s", name, got, want)
		}
	}
}

func TestCopyIsReproducibleAndLeavesTheRepositoryAlone(t *testing.T) {
	repository := newRepository(t, nil)
	state := func() string {
		return mustGit(t, repository, "show-ref", "--head") + mustGit(t, repository, "status", "--short")
	}

	before := state()
	commit := mustCopy(t, repository)
	if after := state(); after != before {
		t.Errorf("references and status after the copy are %q, want %q", after, before)
	}

	got := mustGit(t, repository, "log", "-1", "--format=%P %aI %cI", commit)
	if want := mustGit(t, repository, "log", "-1", "--format=%H %cI %cI"); got != want {
		t.Errorf("parent and times of the copy are %q, want %q", got, want)
	}
	if again := mustCopy(t, repository); again != commit {
		t.Errorf("a second run made commit %s, want %s", again, commit)
	}
}

func TestTagFollowsTheVersion(t *testing.T) {
	for _, test := range []struct{ version, path, tag, fault string }{
		{"0.5.0", "example.org/m", "v0.5.0", ""},
		{"0.5.0~rc1", "example.org/m", "v0.5.0-rc1", ""},
		{"1.0.0~dev", "example.org/m", "v1.0.0-dev", ""},
		{"2.1.0", "example.org/m/v2", "v2.1.0", ""},
		{"2.1.0", "example.org/m", "", "write MODULE=example.org/m/v2"},
		{"3.0.0", "example.org/m/v2", "", "write MODULE=example.org/m/v3"},
		{"0.5.0", "example.org/m/v2", "", "write MODULE=example.org/m"},
		{"0.5", "example.org/m", "", "such as 1.2.3 or 1.2.3~rc1"},
		{"0.5.0+dirty", "example.org/m", "", "such as 1.2.3 or 1.2.3~rc1"},
		{"", "example.org/m", "", "such as 1.2.3"},
	} {
		tree := checkout{dir: t.TempDir()}
		write(t, tree, releasesFile, test.version+"\n")

		tag, err := tagOf(tree.dir, test.path)
		hasFault := err != nil && strings.HasSuffix(err.Error(), test.fault)
		if tag != test.tag || hasFault != (test.fault != "") {
			t.Errorf("%q as %s: got %q, %v; want %q, %q", test.version, test.path, tag, err, test.tag, test.fault)
		}
	}
}

func wantRefusal(t *testing.T, dir, path, want string) {
	t.Helper()
	if _, _, err := copyModule(dir, path); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("the copy as %q returned %v, want an error with %q", path, err, want)
	}
}

func TestRefusesBadPaths(t *testing.T) {
	for _, path := range []string{"", "mirrornet", "https://example.org/m", "git@example.org:m", "example.org/m/",
		"example.org/m@v1.0.0", "example.org/m/v1", "example.org/a b"} {
		wantRefusal(t, t.TempDir(), path, pathAdvice)
	}
}

func TestRefusesWhatGoCannotInstall(t *testing.T) {
	for _, test := range []struct{ name, text, want string }{
		{"go.mod", "module mirrornet\nreplace a.org/b => ../b\n", "refuses replace"},
		{"go.mod", "module mirrornet\nexclude a.org/b v1.0.0\n", "refuses replace and exclude"},
		{"assets/7:140.json", "", "assets/7:140.json: go install cannot download it"},
		{"assets/vendor/d3/d3.js", "", "assets/vendor/d3/d3.js: go install cannot download it"},
		{"broken.go", "package a\nimport mirrornet\n", "broken.go:2"},
	} {
		repository := newRepository(t, map[string]string{test.name: test.text})
		wantRefusal(t, repository.dir, "example.org/m", test.want)
	}
}

func TestRefusesLinks(t *testing.T) {
	repository := newRepository(t, nil)
	if err := os.Symlink("nested", filepath.Join(repository.dir, "link")); err != nil {
		t.Fatal(err)
	}
	commitAll(t, repository)

	wantRefusal(t, repository.dir, "example.org/m", "link: go install cannot download it")
}

func TestRefusesUncommittedChanges(t *testing.T) {
	repository := newRepository(t, nil)
	write(t, repository, releasesFile, "0.6.0\n")

	wantRefusal(t, repository.dir, "example.org/m", "commit or undo them:\n M "+releasesFile)
}
