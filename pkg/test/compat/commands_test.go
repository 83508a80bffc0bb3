package compat_test

import (
	"regexp"
	"strings"
	"testing"
)

var (
	helpFlag = regexp.MustCompile(
		`(?m)^ +(?:(-\w), )?(--[\w-]+)(?: ([\w=]+))?(\[="true"\])?  +(\S.*(?:\n {10,}\S.*)*)`)
	helpDefault  = regexp.MustCompile(`default:? (?:"([^"]+)"|(\d(?:[\w.:]*\w)?|true|false))|(\w+) \(default\)`)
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
	"URLs": "x", "text": "x",
	"key": "RWWuCKi2Rn/9hJLEmtB5yTNr9DqFWkJRCf2qShWzPeAMRnOgCrq0sg/K"}

// A shownFlag is a flag in a help text.
type shownFlag struct {
	letter   string // such as -c
	kind     string // the type of its value; empty for a switch
	preset   string // its default, if that is a value and no description
	variable string
}

// shownFlags returns the flags of a help text, by names such as --config.
func shownFlags(help string) map[string]shownFlag {
	flags := map[string]shownFlag{}

	for _, m := range helpFlag.FindAllStringSubmatch(help, -1) {
		f, usage := shownFlag{letter: m[1]}, strings.Join(strings.Fields(m[5]), " ")
		if needsValue := m[4] == ""; needsValue {
			f.kind = m[3]
		}
		if found := helpDefault.FindStringSubmatch(usage); found != nil {
			f.preset = strings.Join(found[1:], "")
		}
		if found := helpVariable.FindStringSubmatch(usage); found != nil {
			f.variable = found[1]
		}
		flags[m[2]] = f
	}

	delete(flags, "--help")
	delete(flags, "--help-all")
	return flags
}

// help returns the full help of a command such as "edge drain". No command runs, but the flags are parsed.
func (v version) help(t *testing.T, command string, flags ...string) (string, error) {
	words := append(strings.Fields(command), flags...)
	program := map[string]string{"edge": v.edge, "origin": v.origin}[words[0]]

	m := &machine{t: t}
	help, err := m.output(program, append(words[1:], "--help")...)
	if isShort := err == nil && strings.Contains(help, "--help-all"); isShort {
		return m.output(program, append(words[1:], "--help-all")...)
	}
	return help, err
}

// addFlags lists the flags of a command, each with a valid value.
func (l listing) addFlags(t *testing.T, command string, flags map[string]shownFlag) {
	for name, f := range flags {
		switch {
		case f.kind == "":
			l.add("%s %s", command, name)
		case examples[f.kind] == "":
			t.Errorf("%s %s takes a value of type %s; add one to examples", command, name, f.kind)
		default:
			l.add("%s %s=%s", command, name, examples[f.kind])
		}

		if f.letter != "" {
			l.add("%s %s is also %s", command, name, f.letter)
		}
		if f.preset != "" {
			l.add("%s %s defaults to %s", command, name, f.preset)
		}
	}
}

func writeCommands(t *testing.T, v version) {
	lines := listing{}

	for queue := []string{"edge", "origin"}; len(queue) > 0; queue = queue[1:] {
		command := queue[0]
		help, err := v.help(t, command)
		must(t, err)

		lines[command] = true
		lines.addFlags(t, command, shownFlags(help))

		for _, name := range subcommands(help) {
			queue = append(queue, command+" "+name)
		}
	}
	v.writeListing(t, commandsFile, lines, v.listedBefore(t, commandsFile))
}

func subcommands(help string) (names []string) {
	for _, list := range helpCommands.FindAllStringSubmatch(help+"\n\n", -1) {
		for line := range strings.Lines(list[1]) {
			if name := strings.Fields(line)[0]; name != "help" {
				names = append(names, name)
			}
		}
	}
	return names
}

// commandLine splits a line of the listing into a command, a flag, its value and a fact about it.
var commandLine = regexp.MustCompile(`^(.*?)(?: (--[\w-]+)(=\S+)?( .+)?)?$`)

// TestCommands checks that every released command and flag is still accepted. A flag that the help shows must also
// keep its letter and its default.
func TestCommands(t *testing.T) {
	t.Parallel()

	arguments := map[string][]string{} // by command
	for _, line := range promised(t, commandsFile).sorted() {
		if m := commandLine.FindStringSubmatch(line); m[4] == "" {
			arguments[m[1]] = append(arguments[m[1]], strings.Fields(m[2]+m[3])...)
		}
	}

	lines, shown := listing{}, map[string]map[string]shownFlag{}
	for command, flags := range arguments {
		help, err := current(t).help(t, command, flags...)
		if err != nil || !strings.Contains(help, "  "+command) {
			t.Errorf("%s with its released flags gives the error %v and %.100q, want its help", command, err, help)
		}
		if strings.Contains(help, command+" [command]") && len(subcommands(help)) == 0 {
			t.Errorf("found no commands in the help of %s; the next release's listing would lack them", command)
		}

		shown[command] = shownFlags(help)
		lines.addFlags(t, command, shown[command])
	}

	wantPromised(t, commandsFile, func(line string) bool {
		m := commandLine.FindStringSubmatch(line)
		f, isShown := shown[m[1]][m[2]]
		tookValue := m[3] != "" && f.kind != ""

		return lines[line] || tookValue || !isShown
	})
}
