// Package compat_test compares this version with each released one. Programs, commands, settings and stored data that
// work there must work here. pkg/cli/releases.txt lists the released versions.
package compat_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/internal/testkit/testproc"
)

// releaseLine matches a version and its commit in releases.txt.
var releaseLine = regexp.MustCompile(`(?m)^(\d\S*) ([0-9a-f]{40})$`)

// version is a source tree with the programs built from it.
type version struct {
	number       string // such as 0.3.0; set by eachRelease
	commit       string // abbreviated; empty for this version
	source       string
	edge, origin string // the programs
	sample       string // writes a genome file; of the released version alone
}

// predates reports whether v was released before the version with that number.
func (v version) predates(number string) bool {
	return slices.Compare(numberParts(v.number), numberParts(number)) < 0
}

func numberParts(number string) []int {
	parts := make([]int, 3)
	fmt.Sscanf(number, "%d.%d.%d", &parts[0], &parts[1], &parts[2])
	return parts
}

// building keeps parallel tests from building the same release.
var building sync.Mutex

// released builds a released commit, unless the user's cache folder holds it.
func released(commit string) (version, error) {
	building.Lock()
	defer building.Unlock()

	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	home := filepath.Join(cache, "mirrornet-released", commit)
	v := version{source: home, edge: filepath.Join(home, "bin", "edge"), origin: filepath.Join(home, "bin", "origin"),
		commit: commit[:7], sample: filepath.Join(home, "bin", "sample")}
	if _, err := os.Stat(home); err == nil {
		return v, nil
	} else if !errors.Is(err, fs.ErrNotExist) {
		return v, err
	}
	if err := os.MkdirAll(filepath.Dir(home), 0o755); err != nil {
		return v, err
	}
	work, err := os.MkdirTemp(filepath.Dir(home), "build-")
	if err != nil {
		return v, err
	}
	defer os.RemoveAll(work)
	if err := unpack(commit, work); err != nil {
		return v, err
	}
	sample := filepath.Join(work, "cmd", "sample")
	if err := os.Mkdir(sample, 0o755); err != nil {
		return v, err
	}
	if err := os.WriteFile(filepath.Join(sample, "main.go"), []byte(writeSample), 0o644); err != nil {
		return v, err
	}
	if err := build(work, filepath.Join(work, "bin")); err != nil {
		return v, err
	}
	if err := os.Rename(work, home); err != nil && !errors.Is(err, fs.ErrExist) {
		if _, there := os.Stat(home); there != nil { // no concurrent run created it either
			return v, err
		}
	}
	return v, nil
}

// writeSample is a program of the released version: it writes the sample genome into the file that it is given.
const writeSample = `package main

import (
	"context"
	"os"

	"mirrornet/pkg/genomedb/sample"
)

func main() {
	if err := sample.Write(context.Background(), os.Args[1]); err != nil {
		panic(err)
	}
}
`

// samples holds a function for each release that returns its sample genome. Making one takes about a second.
var samples sync.Map

// sampleFile copies the sample genome of the released version v into a folder, and returns the path.
func (v version) sampleFile(t *testing.T, dir string) string {
	t.Helper()
	file := filepath.Join(dir, "genome.sqlite")

	generate, _ := samples.LoadOrStore(v.commit, sync.OnceValues(func() ([]byte, error) {
		if out, err := exec.Command(v.sample, file).CombinedOutput(); err != nil {
			return nil, fmt.Errorf("the sample genome of %s: %w: %s", v.commit, err, out)
		}
		return os.ReadFile(file)
	}))

	content, err := generate.(func() ([]byte, error))()
	if err == nil {
		err = os.WriteFile(file, content, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// findCommit returns an error if the clone lacks a released commit.
func findCommit(commit string) error {
	if out, err := exec.Command("git", "cat-file", "-e", commit+"^{commit}").CombinedOutput(); err != nil {
		return fmt.Errorf("the released version, commit %s, is not in this clone: %s\n"+
			"Fetch the history with git fetch --unshallow",
			commit, strings.TrimSpace(string(out)))
	}
	return nil
}

// unpack writes the files of a commit into a folder.
func unpack(commit, folder string) error {
	if err := findCommit(commit); err != nil {
		return err
	}

	archive := exec.Command("git", "archive", commit)
	archive.Dir = repository()
	extract := exec.Command("tar", "-x", "-C", folder)
	pipe, err := archive.StdoutPipe()
	if err != nil {
		return err
	}
	extract.Stdin = pipe
	if err := archive.Start(); err != nil {
		return err
	}
	if out, err := extract.CombinedOutput(); err != nil {
		return fmt.Errorf("tar: %w: %s", err, out)
	}
	return archive.Wait()
}

// unoptimized shortens the compilation of a release's own packages. No test here measures speed. The libraries keep the
// usual flags, so that Go compiles them once for all versions.
const unoptimized = "-gcflags=mirrornet/...=-N -l -dwarf=false"

// build compiles edge, origin and sample of a released source tree.
func build(source, bin string) error {
	c := exec.Command("go", "build", "-trimpath", unoptimized, "-o", bin+string(filepath.Separator),
		"./cmd/edge", "./cmd/origin", "./cmd/sample")
	c.Dir = source
	c.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("build of %s: %w: %s", source, err, out)
	}
	return nil
}

// repository is the root of this source tree.
func repository() string {
	dir, err := filepath.Abs("../../..")
	if err != nil {
		panic(err)
	}
	return dir
}

// programs is the folder of this version's programs; empty until current has made it.
var programs string

// current builds this version.
var current = sync.OnceValues(func() (version, error) {
	bin, err := os.MkdirTemp("", "mirrornet-current-")
	if err != nil {
		return version{}, err
	}
	programs = bin
	v := version{source: repository(), edge: filepath.Join(bin, "edge"), origin: filepath.Join(bin, "origin")}
	return v, testproc.Build(v.source, bin)
})

func TestMain(m *testing.M) {
	code := m.Run()
	os.RemoveAll(programs)
	os.Exit(code)
}

// releaseLines returns the matches of releaseLine, oldest first.
func releaseLines(t *testing.T) [][]string {
	text, err := os.ReadFile(filepath.Join(repository(), "pkg/cli/releases.txt"))
	if err != nil {
		t.Fatal(err)
	}
	return releaseLine.FindAllStringSubmatch(string(text), -1)
}

// eachRelease compares this version with each released one, in a subtest.
func eachRelease(t *testing.T, compare func(t *testing.T, before, now version)) {
	eachReleaseFrom(t, "0.1.0", compare)
}

// eachReleaseFrom leaves out the releases before the version first.
func eachReleaseFrom(t *testing.T, first string, compare func(t *testing.T, before, now version)) {
	if testing.Short() {
		t.Skip("long: builds the released versions; run by make compat")
	}
	t.Parallel()

	now, err := current()
	if err != nil {
		t.Fatal(err)
	}

	releases := releaseLines(t)
	from := slices.IndexFunc(releases, func(line []string) bool { return line[1] == first })

	for _, line := range releases[from:] {
		number, commit := line[1], line[2]

		t.Run(number, func(t *testing.T) {
			before, err := released(commit)
			if err != nil {
				t.Fatal(err)
			}
			before.number = number
			compare(t, before, now)
		})
	}
}
