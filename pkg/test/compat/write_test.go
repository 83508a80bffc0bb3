package compat_test

import (
	"flag"
	"os"
	"strings"
	"testing"
)

var releaseToWrite = flag.String("release", "", "the `version` whose data TestWriteRelease writes")

// TestWriteRelease builds a release, and writes its folder in testdata. The earlier releases must have theirs.
func TestWriteRelease(t *testing.T) {
	if *releaseToWrite == "" {
		t.Skip("release: writes a release's data; run make release-data")
	}

	v := findRelease(t, *releaseToWrite).build(t)
	must(t, os.MkdirAll(v.path(""), 0o755))

	for _, step := range []struct {
		name, first string
		write       func(*testing.T, version)
	}{
		{"commands", firstRelease, writeCommands},
		{"settings", firstRelease, writeSettings},
		{"sample", firstRelease, storeSample},
		{"servers", firstRelease, writeServers},
		{"node", firstRelease, storeNode},
		{"loads", firstWithFolders, storeLoads},
		{"mirror", firstWithFolders, storeMirror},
		{"files", firstWithFolders, storeFiles},
		{"packs", firstWithPacks, storePacks},
	} {
		if !v.predates(step.first) {
			t.Run(step.name, func(t *testing.T) {
				defer failIfSkipped(t)
				step.write(t, v)
			})
		}
	}
}

func failIfSkipped(t *testing.T) {
	if t.Skipped() {
		t.Error("the release's data is incomplete; install what is missing, and run make release-data again")
	}
}

func (r release) write(t *testing.T, name, content string) {
	must(t, os.WriteFile(r.path(name), []byte(content), 0o644))
}

// writeListing writes the lines that no earlier release has.
func (r release) writeListing(t *testing.T, file string, lines, earlier listing) {
	if len(lines) < max(20, len(earlier)/2) {
		t.Fatalf("found only %d lines for %s; the release's output was not understood", len(lines), file)
	}

	title := "# What " + r.number + " added. Written by make release-data."
	r.write(t, file, strings.Join(append([]string{title}, lines.without(earlier.has)...), "\n")+"\n")
}
