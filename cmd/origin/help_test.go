package main

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

var developersFlags = []string{"fast-path", "upstream-combine"}

func TestHelpListsEachFlagInOneGroup(t *testing.T) {
	for _, name := range []string{"serve", "load", "run"} {
		var out strings.Builder
		if status := run([]string{name, "--help"}, &out, io.Discard); status != 0 {
			t.Fatalf("origin %s --help: status %d", name, status)
		}

		_, usage, _ := strings.Cut(out.String(), "\nUsage:")
		grouped, _, found := strings.Cut(usage, "\nOther flags:")
		if !found {
			t.Fatalf("origin %s --help has no groups:\n%s", name, &out)
		}

		command, _, err := rootCommand().Find([]string{name})
		must(t, err)
		command.Flags().VisitAll(func(flag *pflag.Flag) {
			want := 1
			if slices.Contains(developersFlags, flag.Name) {
				want = 0
			}
			if n := strings.Count(grouped, "\n      --"+flag.Name+" "); n != want {
				t.Errorf("origin %s --%s is in %d groups, want %d; see flagGroups", name, flag.Name, n, want)
			}
		})
	}
}

func TestDevelopersFlagsAreHiddenAndAccepted(t *testing.T) {
	for _, test := range []struct{ command, flag string }{
		{"serve", "fast-path"}, {"serve", "upstream-combine"}, {"run", "upstream-combine"},
		{"prefetch", "upstream-combine"},
	} {
		var out strings.Builder
		status := run([]string{test.command, "--" + test.flag + "=false", "--help"}, &out, &out)
		if status != 0 || strings.Contains(out.String(), test.flag) {
			t.Errorf("origin %s --%s=false --help: got status %d, want 0 and a help without the flag:\n%s",
				test.command, test.flag, status, &out)
		}
	}
}
