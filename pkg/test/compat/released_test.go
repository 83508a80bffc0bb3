// Package compat_test tests the promises to users. What any release has stored must open in this version, and what
// works with the latest release must work here. pkg/util/cli/releases.txt lists the released versions.
//
// The short tests read each release from its folder in testdata, which TestWriteRelease writes. The other tests build
// the latest release from the git history, and run it beside this version.
package compat_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/test/kit/testproc"
)

const repository = "../../.."

// These are the first releases with a feature.
const (
	firstRelease      = "0.1.0"
	firstWithPurges   = "0.2.0"
	firstWithFolders  = "0.3.0"  // data folders, a mirror's folder, a disk tier and revisions
	firstWithGzip     = "0.4.0"  // gzip records, and stored bodies over 16 MiB
	firstWithRotation = "0.4.0"  // rotated keys in the state folder
	firstWithParts    = "0.5.0"  // stored ranges of files
	firstWithPacks    = "0.13.0" // answers that share a file
	firstWithDefaults = "0.13.0" // shared settings and classes of clients in a revision
	firstWithSpared   = "0.13.0" // origin data keep
)

// releaseLine matches a version and its commit in releases.txt.
var releaseLine = regexp.MustCompile(`(?m)^(\d\S*) ([0-9a-f]{40})$`)

// A release is a line of releases.txt. The zero release stands for this version.
type release struct{ number, commit string }

// releases returns all releases, oldest first.
func releases(t *testing.T) (all []release) {
	for _, m := range releaseLine.FindAllStringSubmatch(readFile(t, repository+"/pkg/util/cli/releases.txt"), -1) {
		all = append(all, release{m[1], m[2]})
	}
	return all
}

func latestRelease(t *testing.T) release {
	all := releases(t)
	return all[len(all)-1]
}

func findRelease(t *testing.T, number string) release {
	all := releases(t)
	i := slices.IndexFunc(all, func(r release) bool { return r.number == number })
	if i < 0 {
		t.Fatalf("pkg/util/cli/releases.txt has no commit for %s; write it after the version", number)
	}
	return all[i]
}

// predates reports whether r was released before the version with that number.
func (r release) predates(number string) bool {
	return r != release{} && slices.Compare(numberParts(r.number), numberParts(number)) < 0
}

func numberParts(number string) []int {
	parts := make([]int, 3)
	fmt.Sscanf(number, "%d.%d.%d", &parts[0], &parts[1], &parts[2])
	return parts
}

func (r release) path(name string) string { return filepath.Join("testdata", r.number, name) }

// read returns a file of the release's data.
func (r release) read(t *testing.T, name string) string {
	t.Helper()

	content, err := os.ReadFile(r.path(name))
	if err != nil {
		t.Fatalf("%v; run make release-data VERSION=%s", err, r.number)
	}
	return string(content)
}

// eachStored runs a subtest for each release from the version first on. It builds none of them.
func eachStored(t *testing.T, first string, check func(t *testing.T, r release, now version)) {
	t.Parallel()

	for _, r := range releases(t) {
		if !r.predates(first) {
			t.Run(r.number, func(t *testing.T) { check(t, r, current(t)) })
		}
	}
}

// A comparison runs the programs of a release beside those of this version.
type comparison func(t *testing.T, before, now version)

// withLatest runs the latest release beside this version.
func withLatest(t *testing.T, compare comparison) {
	skipIfShort(t)
	t.Parallel()
	compare(t, latestRelease(t).build(t), current(t))
}

func skipIfShort(t *testing.T) {
	if testing.Short() {
		t.Skip("release: builds and runs released programs; run make compat")
	}
}

// version is a source tree with the programs built from it.
type version struct {
	release
	source       string
	edge, origin string // the programs
	sample       string // writes a genome file; only a release has it
}

// building keeps parallel tests from building the same release.
var building sync.Mutex

// build builds the release, unless the user's cache folder holds it.
func (r release) build(t *testing.T) version {
	building.Lock()
	defer building.Unlock()

	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	home := filepath.Join(cache, "mirrornet-released", r.commit)
	v := version{r, home, home + "/bin/edge", home + "/bin/origin", home + "/bin/sample"}
	if _, err := os.Stat(home); err == nil {
		return v
	}

	if testproc.Do(t.Context(), "git", "cat-file", "-e", r.commit+"^{commit}") != nil {
		t.Fatalf("this clone lacks the commit of %s; run git fetch --unshallow", r.number)
	}
	archive := filepath.Join(t.TempDir(), "source.tar")
	must(t, testproc.Do(t.Context(), "git", "-C", repository, "archive", "-o", archive, r.commit))

	work := &machine{t: t, dir: fmt.Sprint(home, "-build-", os.Getpid()), env: []string{"CGO_ENABLED=0"}}
	defer os.RemoveAll(work.dir)

	work.put("cmd/sample/main.go", writeSample)
	work.execute("tar", "-xf", archive)

	// Up to 0.10.0, the sample lies in another folder.
	if _, err := os.Stat(work.dir + "/pkg/genome/sample"); err != nil {
		work.put("cmd/sample/main.go", strings.Replace(writeSample, "/genome/", "/genomedb/", 1))
	}

	// These releases require a version of that library which Go 1.27 cannot compile.
	if !r.predates("0.4.0") && r.predates("0.7.0") {
		work.execute("go", "get", "github.com/go-json-experiment/json@v1.27.2")
	}

	work.execute("go", slices.Concat([]string{"build", "-o", "bin/"}, r.buildFlags(t),
		[]string{"./cmd/edge", "./cmd/origin", "./cmd/sample"})...)

	if err := os.Rename(work.dir, home); !os.IsExist(err) { // another process may have built it too
		must(t, err)
	}
	return v
}

// buildFlags shortens the compilation of a release's own packages, because no test here measures speed. The libraries
// keep the usual flags, so that Go compiles them once. So does the latest release, which is much like this tree.
func (r release) buildFlags(t *testing.T) []string {
	if r == latestRelease(t) {
		return []string{"-trimpath"}
	}
	return []string{"-trimpath", "-gcflags=mirrornet/...=-N -l -dwarf=false"}
}

// writeSample is a program of the released version: it writes the sample genome into the file that it is given.
const writeSample = `package main

import (
	"context"
	"os"

	"mirrornet/pkg/genome/sample"
)

func main() {
	if err := sample.Write(context.Background(), os.Args[1]); err != nil {
		panic(err)
	}
}
`

// programs is the folder of this version's programs; empty until buildCurrent has made it.
var programs string

var buildCurrent = sync.OnceValues(func() (version, error) {
	root, err := testproc.Root()
	if err == nil {
		programs, err = os.MkdirTemp("", "mirrornet-current-")
	}
	if err == nil {
		err = testproc.Build(root, programs)
	}
	return version{source: root, edge: programs + "/edge", origin: programs + "/origin"}, err
})

// current returns this version.
func current(t *testing.T) version {
	v, err := buildCurrent()
	must(t, err)
	return v
}

func TestMain(m *testing.M) {
	os.Setenv("GOGC", "800") // the programs live too briefly to gain from collecting garbage

	code := m.Run()
	os.RemoveAll(programs)
	os.Exit(code)
}
