package settings

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/duration"
	"mirrornet/pkg/util/cli/flaggroup"
)

// AddFlags adds --config and one flag per setting to c. Call the returned function after the flags are parsed to read
// the configuration.
func AddFlags(c *cobra.Command) func() (Config, error) {
	file := c.Flags().StringP("config", "c", os.Getenv("EDGE_CONFIG"), "settings `file`, like edge.yaml (EDGE_CONFIG)")

	flags := slices.Clone(settingFlags())
	for i := range flags {
		f := &flags[i]
		f.Value = &f.text
		c.Flags().AddFlag(&f.Flag)
	}

	return func() (Config, error) {
		given := map[string]string{}
		c.Flags().Visit(func(f *pflag.Flag) { given[f.Name] = f.Value.String() })

		config, err := Read(*file, os.LookupEnv, given)
		if *file == "" {
			config.naming = Flags
		}
		return config, err
	}
}

// ArrangeHelp sorts the flags of edge serve into their groups. c has those of [AddFlags], and --debug.
func ArrangeHelp(c *cobra.Command) {
	before, after := map[string]string{servingTitle: "config"}, map[string]string{monitoringTitle: "debug"}

	var groups []flaggroup.Group
	for _, g := range new(document).groups() {
		flags := before[g.title]
		for _, s := range g.settings {
			flags += " " + s.flag()
			if s.is(forDevelopers) {
				cli.MarkForDevelopers(c.Flag(s.flag()))
			}
		}
		groups = append(groups, flaggroup.Group{Title: g.title, Flags: flags + " " + after[g.title]})
	}
	flaggroup.Set(c, groups)
}

// PathOfFlag returns the setting of a flag, such as limits.per_hour for limits-per-hour. ok is false for another flag.
func PathOfFlag(name string) (path string, ok bool) {
	var doc document
	for _, s := range doc.all() {
		if s.flag() == name {
			return s.path, true
		}
	}
	return "", false
}

// settingFlag is a flag with the room for its value.
type settingFlag struct {
	pflag.Flag
	text flagText
}

// settingFlags describes the flags once. Dozens of commands copy them at each start of the program.
var settingFlags = sync.OnceValue(func() (flags []settingFlag) {
	doc := builtIn()
	for _, s := range doc.all() {
		flag := pflag.Flag{Name: s.flag(), Usage: strings.Replace(s.help, "{}", s.preset, 1) + " (" + s.env() + ")"}
		if on, isSwitch := s.value.(*bool); isSwitch {
			flag.NoOptDefVal = "true"
			flag.DefValue = strconv.FormatBool(*on)
		}
		flags = append(flags, settingFlag{flag, flagText{kind: s.kind}})
	}
	return flags
})

// flagText is a flag's value as it was typed. [Read] parses it, so that a flag takes the same spellings as a variable.
type flagText struct {
	kind kind
	text string
}

func (f *flagText) Type() string { return string(f.kind) }

func (f *flagText) String() string { return f.text }

func (f *flagText) Set(text string) error {
	f.text = text
	return nil
}

// ParseDuration reads a duration like 90m, 2h, 7d or 1d12h.
func ParseDuration(text string) (time.Duration, error) { return duration.Parse(text) }

// DurationFlag defines a flag whose value [ParseDuration] reads.
func DurationFlag(flags *pflag.FlagSet, name string, preset time.Duration, usage string) *time.Duration {
	d := new(time.Duration)
	duration.Var(flags, d, name, preset, usage)
	return d
}
