// Package flaggroup prints the flags of a command under headings, and keeps a long help for --help-all.
package flaggroup

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/pkg/util/cli"
)

// A Group is a heading of the help, with the names of its flags. Spaces separate the names.
type Group struct{ Title, Flags string }

// Set makes the help of a command without subcommands begin with its examples, and list its flags in the order of the
// groups. Flags without a group follow under "Other flags". A group may name hidden flags, which stay hidden. Man pages
// keep their single list.
func Set(c *cobra.Command, groups []Group) {
	c.SetHelpFunc(func(c *cobra.Command, _ []string) {
		cli.ShowSwitchesPlainly(c)
		out := c.OutOrStdout()

		printIntroduction(out, c, c.Long)
		printFlags(out, c, groups)
	})
}

func printIntroduction(out io.Writer, c *cobra.Command, description string) {
	fmt.Fprintf(out, "%s.\n\nExamples:\n%s\n\n", c.Short, c.Example)
	fmt.Fprintf(out, "%s\n\nUsage:\n  %s\n", description, c.UseLine())
}

// named returns flags of c in the order of the names.
func named(c *cobra.Command, names string) *pflag.FlagSet {
	flags := &pflag.FlagSet{} // unlike those of NewFlagSet, it does not sort
	for name := range strings.FieldsSeq(names) {
		flags.AddFlag(c.Flag(name))
	}
	return flags
}

func printFlags(out io.Writer, c *cobra.Command, groups []Group) {
	width := lineWidth()

	listed := map[*pflag.Flag]bool{}
	for _, group := range groups {
		flags := named(c, group.Flags)
		flags.VisitAll(func(flag *pflag.Flag) { listed[flag] = true })
		fmt.Fprintf(out, "\n%s:\n%s", group.Title, flags.FlagUsagesWrapped(width))
	}

	others := &pflag.FlagSet{}
	c.Flags().VisitAll(func(flag *pflag.Flag) {
		if !listed[flag] {
			others.AddFlag(flag)
		}
	})
	fmt.Fprintf(out, "\nOther flags:\n%s", others.FlagUsagesWrapped(width))
}

// lineWidth returns the width of the terminal, or 100 without one. It asks standard error, which is still the terminal
// when the help goes through a pager.
func lineWidth() int {
	width := cli.TerminalWidth(os.Stderr)
	if width == 0 {
		return 100
	}
	return max(width, 60) // pflag garbles very narrow lines
}
