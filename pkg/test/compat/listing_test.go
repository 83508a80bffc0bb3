package compat_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// These files list what a release has added, with one fact a line.
const (
	commandsFile = "commands.txt"
	settingsFile = "settings.txt"
	routesFile   = "routes.txt"
	fieldsFile   = "fields.txt"
	metricsFile  = "metrics.txt"
)

// A listing is a set of lines.
type listing map[string]bool

func (l listing) add(format string, args ...any) { l[fmt.Sprintf(format, args...)] = true }

func (l listing) has(line string) bool { return l[line] }

func (l listing) sorted() []string { return slices.Sorted(maps.Keys(l)) }

// addText adds the lines of a file, without its comments.
func (l listing) addText(text string) {
	for line := range strings.SplitSeq(text, "\n") {
		if line != "" && !strings.HasPrefix(line, "#") {
			l[line] = true
		}
	}
}

// without returns the lines for which has is false, sorted.
func (l listing) without(has func(line string) bool) []string {
	return slices.DeleteFunc(l.sorted(), has)
}

// listedBefore joins one file of all releases before r.
func (r release) listedBefore(t *testing.T, file string) listing {
	lines := listing{}
	for _, earlier := range releases(t) {
		if earlier == r {
			break
		}
		lines.addText(earlier.read(t, file))
	}
	return lines
}

func exceptions(t *testing.T) listing {
	entries := listing{}
	entries.addText(readFile(t, "testdata/except.txt"))
	return entries
}

// promised returns the lines of one file that this version must have.
func promised(t *testing.T, file string) listing {
	lines := release{}.listedBefore(t, file)
	for entry := range exceptions(t) {
		delete(lines, entry)

		prefix := entry + " "
		maps.DeleteFunc(lines, func(line string, _ bool) bool { return strings.HasPrefix(line, prefix) })
	}
	return lines
}

// wantPromised fails unless this version has each promised line of a file.
func wantPromised(t *testing.T, file string, has func(line string) bool) {
	t.Helper()

	if gone := promised(t, file).without(has); len(gone) > 0 {
		t.Errorf("this version lacks these lines of testdata/*/%s:\n%s", file, strings.Join(gone, "\n"))
	}
}
