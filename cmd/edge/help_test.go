package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// printed returns the standard output of a command that must succeed.
func printed(t *testing.T, args ...string) string {
	t.Helper()
	var out, stderr strings.Builder
	if status := run(args, &out, &stderr); status != 0 {
		t.Fatalf("edge %q: got status %d, want 0\n%s", args, status, &stderr)
	}
	return out.String()
}

// listedCommands returns c and all commands below it that the help lists.
func listedCommands(c *cobra.Command) []*cobra.Command {
	list := []*cobra.Command{c}
	for _, sub := range c.Commands() {
		if !sub.Hidden {
			list = append(list, listedCommands(sub)...)
		}
	}
	return list
}

func helpOf(t *testing.T, c *cobra.Command) string {
	t.Helper()
	return printed(t, append(strings.Fields(c.CommandPath())[1:], "--help-all")...)
}

var (
	shellWords   = regexp.MustCompile(`"[^"]*"|\S+`)
	notArguments = regexp.MustCompile(`(?m)^ *sudo | [#>] .*|\\\n`)
)

func TestEachCommandHasExamplesThatParse(t *testing.T) {
	parallelWithoutDetector(t)
	for _, c := range listedCommands(rootCommand()) {
		beforeFlags, _, _ := strings.Cut(helpOf(t, c), "\n      --")
		if c.Example == "" || !strings.Contains(beforeFlags, "\nExamples:\n"+c.Example) {
			t.Errorf("%s --help has no examples before its flags", c.CommandPath())
		}

		for line := range strings.Lines(notArguments.ReplaceAllString(c.Example, "")) {
			words := shellWords.FindAllString(line, -1)
			if len(words) == 0 {
				continue
			}

			if !strings.HasPrefix(strings.Join(words, " "), c.CommandPath()) {
				t.Errorf("the example %q is not one of %s", line, c.CommandPath())
			}
			if err := parseCommandLine(words[1:]); err != nil {
				t.Errorf("the example %q: %v", line, err)
			}
		}
	}
}

func TestLongHelpsBeginWithExamples(t *testing.T) {
	parallelWithoutDetector(t)
	for _, name := range []string{"serve", "init", "join"} {
		before, _, _ := strings.Cut(printed(t, name, "--help"), "\n\nExamples:\n")
		if strings.Contains(before, "\n") {
			t.Errorf("edge %s --help has %q before its examples, want one line", name, before)
		}
	}
}

// parseCommandLine checks a command's flags and arguments, and does not run it.
func parseCommandLine(args []string) error {
	c, args, err := rootCommand().Find(args)
	if err != nil {
		return err
	}
	if err := c.ParseFlags(args); err != nil {
		return err
	}
	return c.ValidateArgs(c.Flags().Args())
}

func TestHelpNamesValues(t *testing.T) {
	parallelWithoutDetector(t)
	goType := regexp.MustCompile(`(?m)^ +(-\w, )?--[\w-]+( string|\S*\[=).*`)

	for _, c := range listedCommands(rootCommand()) {
		for _, line := range goType.FindAllString(helpOf(t, c), -1) {
			t.Errorf("%s --help has %q, want a name for the value in back quotes", c.CommandPath(), line)
		}
	}
}

func TestEachCommandIsInGroup(t *testing.T) {
	parallelWithoutDetector(t)
	for _, c := range rootCommand().Commands() {
		if c.GroupID == "" && !c.Hidden && c.Name() != "version" {
			t.Errorf("%s is in no group of edge --help", c.CommandPath())
		}
	}
}

var developersFlags = []string{"fast-path", "limits-take-turns", "cache-warm-bandwidth"}

func TestServeListsEachFlagInOneGroup(t *testing.T) {
	parallelWithoutDetector(t)
	grouped, _, _ := strings.Cut(printed(t, "serve", "--help-all"), "\nOther flags:")

	serveCommand().Flags().VisitAll(func(flag *pflag.Flag) {
		want := 1
		if slices.Contains(developersFlags, flag.Name) || flag.Name == "help-all" {
			want = 0
		}

		listed := regexp.MustCompile(`\n  (-\w,|   ) --` + flag.Name + ` `)
		if got := len(listed.FindAllString(grouped, -1)); got != want {
			t.Errorf("--%s is in %d groups, want %d", flag.Name, got, want)
		}
	})
}

func TestOnlyServeListsAllSettings(t *testing.T) {
	parallelWithoutDetector(t)
	for _, c := range listedCommands(rootCommand()) {
		if got := strings.Count(helpOf(t, c), "(EDGE_"); got > 6 && c.Name() != "serve" {
			t.Errorf("%s --help lists %d settings, want at most 6", c.CommandPath(), got)
		}
	}
}

func TestOnlyManPageHasDevelopersFlags(t *testing.T) {
	parallelWithoutDetector(t)
	dir := t.TempDir()
	printed(t, "man", dir)
	page, err := os.ReadFile(filepath.Join(dir, "edge-serve.1"))
	must(t, err)
	completions := printed(t, cobra.ShellCompRequestCmd, "serve", "--")

	serveCommand().Flags().VisitAll(func(flag *pflag.Flag) {
		if !strings.Contains(string(page), `\fB--`+flag.Name+`\fP`) {
			t.Errorf("the man page lacks --%s", flag.Name)
		}

		want := !slices.Contains(developersFlags, flag.Name)
		if got := strings.Contains(completions, "--"+flag.Name+"\t"); got != want {
			t.Errorf("the shell completes --%s: got %t, want %t", flag.Name, got, want)
		}
	})
}

func TestHelpIsShort(t *testing.T) {
	parallelWithoutDetector(t)
	for _, c := range listedCommands(rootCommand()) {
		short := printed(t, append(strings.Fields(c.CommandPath())[1:], "--help")...)
		if got := strings.Count(short, "\n"); got > 60 {
			t.Errorf("%s --help has %d lines, want at most 60", c.CommandPath(), got)
		}
		if short != helpOf(t, c) && !strings.HasSuffix(short, " --help-all.\n") {
			t.Errorf("%s --help is shortened, and does not end with --help-all", c.CommandPath())
		}
	}
}
