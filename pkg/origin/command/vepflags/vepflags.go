// Package vepflags lets origin annotate take the command lines of Ensembl's Variant Effect Predictor (VEP).
//
// table.go says what becomes of each flag. [Respell] rewrites what only Perl's parser reads. [Line] holds the flags
// that were given, turns them into options, and collects the notes about those without an effect.
//
// So vcf2maf can call the command as VEP. Give it a --vep-path whose file vep has this line of Perl:
//
//	exec 'origin', 'annotate', '--db', '/data/', @ARGV;
package vepflags

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"mirrornet/pkg/util/cli"
)

// flag is a flag of the table, with the values that the command line gives it.
type flag struct {
	name     string
	group    *group
	accepted []string // the values that are followed whatever the group's treatment
	isSwitch bool

	values  []string
	implied bool // by --everything
}

func (f *flag) String() string { return "" }
func (f *flag) Type() string   { return "string" }

func (f *flag) Set(value string) error {
	if f.isSwitch && value != "true" {
		return fmt.Errorf("write --%s without a value", f.name)
	}

	f.values = append(f.values, value)
	return nil
}

// treatment returns what becomes of the flag with its value.
func (f *flag) treatment() treatment {
	isAccepted := func(value string) bool { return strings.EqualFold(value, f.value()) }
	if slices.ContainsFunc(f.accepted, isAccepted) {
		return followed
	}
	return f.group.treatment
}

// value returns the last value, or "".
func (f *flag) value() string {
	if len(f.values) == 0 {
		return ""
	}
	return f.values[len(f.values)-1]
}

// label names the flag in a message. It has no free value, which could be a password.
func (f *flag) label() string {
	if f.accepted != nil {
		return "--" + f.name + " " + f.value()
	}
	return "--" + f.name
}

// Line holds VEP's flags of one command line.
type Line struct {
	set    *pflag.FlagSet
	flags  []*flag // in the order of the table
	byName map[string]*flag

	notes     []Note
	usesCache bool
	command   string
	paths     []string // those of command, with their folders
}

// Declare adds VEP's flags to a set that has the command's own. The help does not list them.
func Declare(set *pflag.FlagSet) *Line {
	l := &Line{set: set, byName: map[string]*flag{}}
	for i := range groups {
		for entry := range strings.FieldsSeq(groups[i].flags) {
			l.declare(entry, &groups[i])
		}
	}
	return l
}

// repeatable lists the flags of which every value is used or judged.
var repeatable = []string{"plugin", "custom", "phyloP", "phastCons", "input_file", "input_data"}

func (l *Line) declare(entry string, g *group) {
	names, accepted, takesValue := strings.Cut(entry, "=")
	name, alias, _ := strings.Cut(names, "|")

	f := &flag{name: name, group: g, isSwitch: !takesValue}
	if accepted != "" {
		f.accepted = strings.Split(accepted, ",")
	}
	l.flags, l.byName[name] = append(l.flags, f), f
	if g.own {
		return
	}

	add := func(name, letter string) {
		added := l.set.VarPF(f, name, letter, "")
		added.Hidden = true
		if slices.Contains(repeatable, f.name) {
			cli.MarkRepeatable(added)
		}
		if f.isSwitch {
			added.NoOptDefVal = "true"
		}
	}
	if len(alias) <= 1 {
		add(name, alias)
	} else {
		add(name, "")
		add(alias, "")
	}
}

// Pasted reports whether the command line has a flag that only VEP has. If not, nothing of this package applies.
func (l *Line) Pasted() bool {
	return slices.ContainsFunc(l.flags, func(f *flag) bool { return len(f.values) > 0 })
}

// given reports whether the command line itself has a flag.
func (l *Line) given(f *flag) bool {
	if f.group.own {
		return l.set.Lookup(f.name).Value.String() == "true"
	}
	return len(f.values) > 0
}

func (l *Line) has(name string) bool { return l.byName[name].implied || l.given(l.byName[name]) }

func (l *Line) value(name string) string { return l.byName[name].value() }

// Apply reads the file of --config, and refuses the flags that cannot be followed. It sets the command's own flags that
// VEP's stand for. Call it once, after the command line is parsed.
func (l *Line) Apply() error {
	if err := l.readConfig(); err != nil {
		return err
	}
	l.command = l.record()

	for _, f := range l.flags {
		if l.given(f) && f.treatment() == refused {
			return cli.Usagef("VEP's %s is not supported; %s", f.label(), f.group.why)
		}
	}

	var implied []string
	if l.has("everything") {
		implied = strings.Fields(everything)
	}
	if l.has("mane_select") {
		implied = append(implied, "mane")
	}
	for _, name := range l.plugins() {
		if slices.Contains(builtInPlugins, name) {
			implied = append(implied, name)
		}
	}

	for _, name := range implied {
		f := l.byName[name]
		if f != nil {
			f.implied = !l.given(f)
		}

		isOwn := f == nil || f.group.own
		if isOwn && !l.set.Changed(name) {
			if err := l.set.Set(name, "true"); err != nil {
				return err
			}
		}
	}
	return nil
}
