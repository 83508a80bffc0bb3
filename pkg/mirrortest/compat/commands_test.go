package compat_test

import (
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// command is one command of a program, as its help text shows it.
type command struct {
	words []string // after the program's name
	flags []string // each with a valid value
	env   []string // environment variables named in the help text
}

var (
	helpFlag     = regexp.MustCompile(`(?m)^ +(?:-\w, )?--([\w-]+)(\[="true"\])?(?: ([\w=]+)(\[="true"\])?)?  +\S`)
	helpVariable = regexp.MustCompile(`\((EDGE_\w+)\)`)
	helpCommands = regexp.MustCompile(`(?ms)^\w+ Commands:\n(.*?)\n\n`)
)

// examples holds a valid value for each flag type.
var examples = map[string]string{"string": "x", "strings": "x", "stringArray": "x", "int": "1", "duration": "1s",
	"uint": "1", "float": "1", "file": "x", "hostnames": "x.test", "path": "/x", "tag": "x", "share": "1",
	"URL": "http://127.0.0.1:1/x", "networks": "127.0.0.0/8", "endpoints": "vep", "folder": "x", "name": "x",
	"kinds": "variation", "number": "1", "size": "50GiB", "species": "human", "NAME=VALUE": "CADD=1", "bases": "1",
	"address": "x", "addresses": "x", "choice": "x", "code": "x", "continents": "x", "countries": "x", "dataset": "x",
	"degrees": "1", "format": "x", "hostname": "x", "ID": "x", "kind": "x", "mode": "x", "names": "x", "numbers": "1",
	"percentage": "1", "reason": "x", "region": "x", "requests": "1", "servers": "x", "source": "x", "state": "x",
	"URLs": "x",
	"key":  "RWWuCKi2Rn/9hJLEmtB5yTNr9DqFWkJRCf2qShWzPeAMRnOgCrq0sg/K"}

// commands reads all commands of a program from its help texts.
func commands(t *testing.T, program string, words ...string) []command {
	t.Helper()
	out, err := exec.Command(program, append(slices.Clone(words), "--help")...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s --help: %v\n%s", program, strings.Join(words, " "), err, out)
	}
	c := command{words: words}
	for _, m := range helpFlag.FindAllStringSubmatch(string(out), -1) {
		name, kind := m[1], m[3]
		switch {
		case name == "help":
		case kind == "" || m[4] != "":
			c.flags = append(c.flags, "--"+name)
		case examples[kind] == "":
			t.Fatalf("--%s of %q takes a value of type %s; add an example of one", name, words, kind)
		default:
			c.flags = append(c.flags, "--"+name+"="+examples[kind])
		}
	}
	for _, m := range helpVariable.FindAllStringSubmatch(string(out), -1) {
		c.env = append(c.env, m[1])
	}
	all := []command{c}
	for _, list := range helpCommands.FindAllStringSubmatch(string(out)+"\n\n", -1) {
		for line := range strings.Lines(list[1]) {
			if name := strings.Fields(line)[0]; name != "help" {
				all = append(all, commands(t, program, append(slices.Clone(words), name)...)...)
			}
		}
	}
	return all
}

// TestCommands checks that every released command and flag is still accepted.
func TestCommands(t *testing.T) { eachRelease(t, compareCommands) }

func compareCommands(t *testing.T, before, now version) {
	for _, p := range []struct{ name, before, now string }{{"edge", before.edge, now.edge},
		{"origin", before.origin, now.origin}} {
		list := commands(t, p.before)
		if len(list) < 5 {
			t.Fatalf("the released %s has %d commands, which is too few: its help text was not understood", p.name, len(list))
		}
		for _, c := range list {
			// With --help no command runs, but the flags before it are read.
			args := slices.Concat(c.words, c.flags, []string{"--help"})
			out, err := exec.Command(p.now, args...).CombinedOutput()
			usage := strings.Join(append([]string{p.name}, c.words...), " ")
			if err != nil || !strings.Contains(string(out), "  "+usage) {
				t.Errorf("%s, which the released version has: %v\n%s", strings.Join(append([]string{p.name}, args...), " "),
					err, out)
			}
		}
	}
}

// hiddenSettings are missing from the help since 0.5.0. The help of 0.4.0 has them, so its tests still try them.
var hiddenSettings = []string{"EDGE_FAST_PATH", "EDGE_LIMITS_TAKE_TURNS", "EDGE_CACHE_SHIELD_DETOUR",
	"EDGE_CACHE_WARM_TIME", "EDGE_CACHE_WARM_BANDWIDTH"}

// Once this version is released, the tests read its commands and settings from its help.
func TestHelpOfThisEdgeIsUnderstood(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds the programs; run by make compat")
	}
	t.Parallel()

	now, err := current()
	if err != nil {
		t.Fatal(err)
	}

	found := map[string]command{}
	for _, c := range commands(t, now.edge) {
		found[strings.Join(c.words, " ")] = c
	}
	for _, name := range []string{"init", "serve", "keys rotate gossip", "purge", "version"} {
		if _, ok := found[name]; !ok {
			t.Errorf("edge %s was not found in the help", name)
		}
	}

	serve := found["serve"]
	if got, want := len(serve.flags), len(serve.env)+1; got != want { // --debug has no variable
		t.Errorf("found %d flags of edge serve, want %d", got, want)
	}
	for name := range releasedSettings {
		if got, want := slices.Contains(serve.env, name), !slices.Contains(hiddenSettings, name); got != want {
			t.Errorf("edge serve --help names %s: got %t, want %t", name, got, want)
		}
	}
}
