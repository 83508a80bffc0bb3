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
		if status := run([]string{name, "--help-all"}, &out, io.Discard); status != 0 {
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
			if slices.Contains(developersFlags, flag.Name) || flag.Name == "help-all" {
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
		status := run([]string{test.command, "--" + test.flag + "=false", "--help-all"}, &out, &out)
		if status != 0 || strings.Contains(out.String(), test.flag) {
			t.Errorf("origin %s --%s=false --help: got status %d, want 0 and a help without the flag:\n%s",
				test.command, test.flag, status, &out)
		}
	}
}

func TestHelpIsShort(t *testing.T) {
	printed := func(args ...string) string {
		var out strings.Builder
		if status := run(args, &out, &out); status != 0 {
			t.Fatalf("origin %q: got status %d, want 0\n%s", args, status, &out)
		}
		return out.String()
	}

	for _, c := range rootCommand().Commands() {
		if c.Hidden {
			continue
		}

		full := printed(c.Name(), "--help-all")
		for _, args := range [][]string{{c.Name(), "--help"}, {c.Name(), "-h"}, {"help", c.Name()}} {
			short := printed(args...)
			if got := strings.Count(short, "\n"); got > 60 {
				t.Errorf("origin %q prints %d lines, want at most 60", args, got)
			}
			if short != full && !strings.HasSuffix(short, " --help-all.\n") {
				t.Errorf("origin %q is shortened, and does not end with --help-all", args)
			}
		}
	}
}
