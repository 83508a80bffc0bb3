// Modulecopy commits a copy of HEAD under another module path, which "go install" can fetch once a tag names it.
// "make module-copy" runs it in the root of the repository.
//
// The copy is a child of HEAD on no branch. No reference, index or working file changes. The same HEAD and path always
// give the same commit.
package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
)

// releasesFile ends in the version that the programs report. The tag is derived from it, so that the two agree.
const releasesFile = "pkg/util/cli/releases.txt"

const pathAdvice = "write the repository's address without https://, such as MODULE=example.org/mirrornet"

const report = `Commit %[3]s is a copy of HEAD with the module path %[1]s. To publish it:
  git tag %[2]s %[3]s
  git push origin %[2]s
Anyone can then install the programs:
  go install %[1]s/cmd/edge@%[2]s %[1]s/cmd/origin@%[2]s
`

func main() {
	if len(os.Args) != 2 || os.Args[1] == "" {
		fmt.Fprintln(os.Stderr, "name one module path:", pathAdvice)
		os.Exit(2)
	}
	path := os.Args[1]

	commit, tag, err := copyModule(".", path)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Printf(report, path, tag, commit)
}

// copyModule commits the copy in the repository at dir. It also returns the tag that the commit should get.
func copyModule(dir, path string) (commit, tag string, err error) {
	if err := module.CheckPath(path); err != nil {
		return "", "", fmt.Errorf("%w; %s", err, pathAdvice)
	}

	scratch, err := os.MkdirTemp("", "modulecopy")
	if err != nil {
		return "", "", err
	}
	defer os.RemoveAll(scratch)

	tree, err := checkOutHead(dir, scratch)
	if err != nil {
		return "", "", err
	}

	if tag, err = tagOf(tree.dir, path); err != nil {
		return "", "", err
	}
	if err := renameModule(tree.dir, path); err != nil {
		return "", "", err
	}

	commit, err = tree.commit("Release " + tag + " as " + path)
	return commit, tag, err
}

// tagOf returns the version of the tree at dir as Go writes it: 0.5.0~rc1 becomes v0.5.0-rc1.
func tagOf(dir, path string) (string, error) {
	text, err := os.ReadFile(filepath.Join(dir, releasesFile))
	if err != nil {
		return "", err
	}

	words := strings.Fields(string(text))
	if len(words) == 0 {
		return "", errors.New(releasesFile + " is empty; write a version such as 1.2.3")
	}

	version := words[len(words)-1]
	tag := "v" + strings.Replace(version, "~", "-", 1)
	if semver.Canonical(tag) != tag {
		return "", fmt.Errorf("%s ends in %q; write a version such as 1.2.3 or 1.2.3~rc1", releasesFile, version)
	}

	if module.Check(path, tag) != nil {
		return "", fmt.Errorf("the path does not fit version %s; write MODULE=%s", version, pathFor(path, tag))
	}
	return tag, nil
}

// pathFor returns path with the suffix that Go demands for the major version of tag.
func pathFor(path, tag string) string {
	base, _, _ := module.SplitPathVersion(path)

	major := semver.Major(tag)
	if major == "v0" || major == "v1" {
		return base
	}
	return base + "/" + major
}
