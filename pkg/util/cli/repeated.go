package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// The keys of flags' annotations.
const (
	repeatableKey = "repeatable"
	sectionKey    = "section"
	developersKey = "developers"
)

// MarkRepeatable tells [Run] that a flag uses or judges all its values. Flags of lists and functions need no mark.
func MarkRepeatable(f *pflag.Flag) { annotate(f, repeatableKey, "true") }

// MarkSection tells [Run] that each use of a flag starts a section, in which the named flags may be given once more.
func MarkSection(f *pflag.Flag, names ...string) { annotate(f, sectionKey, names...) }

func annotate(f *pflag.Flag, key string, values ...string) {
	if f.Annotations == nil {
		f.Annotations = map[string][]string{}
	}
	f.Annotations[key] = values
}

// warnOfRepeats names the flags that are given several times and keep only their last value. It shows no value, which
// could be a password.
func warnOfRepeats(root *cobra.Command, args []string, stderr io.Writer) {
	command, args, err := root.Find(args)
	if err != nil || command.DisableFlagParsing {
		return
	}

	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.SetNormalizeFunc(command.Flags().GetNormalizeFunc())
	flags.AddFlagSet(command.LocalFlags())
	flags.AddFlagSet(command.InheritedFlags())

	given := map[string]bool{}
	var repeated []string
	err = flags.ParseAll(args, func(f *pflag.Flag, _ string) error {
		for _, name := range f.Annotations[sectionKey] {
			delete(given, name)
		}

		if given[f.Name] && !takesSeveral(f) && !slices.Contains(repeated, f.Name) {
			repeated = append(repeated, f.Name)
		}
		given[f.Name] = true
		return nil
	})
	if err != nil {
		return // the command reports it
	}

	for _, name := range repeated {
		fmt.Fprintf(stderr, "warning: --%s is given more than once, and only the last one counts\n", name)
	}
}

func takesSeveral(f *pflag.Flag) bool {
	_, isList := f.Value.(pflag.SliceValue)
	kind := f.Value.Type()
	isMap := strings.HasPrefix(kind, "stringTo")

	return isList || isMap || kind == "func" || kind == "count" || f.Annotations[repeatableKey] != nil
}
