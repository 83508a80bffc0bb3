package flaggroup

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/pkg/util/cli"
)

const helpAll = "help-all"

// Usual selects what a short help shows beside the examples.
type Usual struct {
	Paragraphs int    // how many of the description's first paragraphs
	Flags      string // spaces separate the names
}

// Shorten gives a command a short help, and moves its present help to --help-all. A call of [Set] comes first.
func Shorten(c *cobra.Command, usual Usual) {
	addHelpAll(c, c.Flags())
	printAll := c.HelpFunc()

	c.SetHelpFunc(func(c *cobra.Command, args []string) {
		if c.Flags().Changed(helpAll) {
			printAll(c, args)
			return
		}

		cli.ShowSwitchesPlainly(c)
		out := c.OutOrStdout()
		paragraphs := strings.Split(c.Long, "\n\n")[:usual.Paragraphs]

		printIntroduction(out, c, strings.Join(paragraphs, "\n\n"))
		fmt.Fprintf(out, "\nUsual flags:\n%s", named(c, usual.Flags).FlagUsagesWrapped(lineWidth()))
		fmt.Fprintf(out, "\nFor all flags and details, run %s --%s.\n", c.CommandPath(), helpAll)
	})
}

// AcceptHelpAll makes --help-all a hidden name for --help in all commands that have only one help.
func AcceptHelpAll(root *cobra.Command) {
	addHelpAll(root, root.PersistentFlags())
	root.Flag(helpAll).Hidden = true
}

func addHelpAll(c *cobra.Command, flags *pflag.FlagSet) {
	flags.BoolFunc(helpAll, "help with all flags and details", func(value string) error { return setHelp(c, value) })
}

// setHelp sets --help in c and all commands below it, because an inherited flag does not know which of them runs.
func setHelp(c *cobra.Command, value string) error {
	for _, sub := range c.Commands() {
		if err := setHelp(sub, value); err != nil {
			return err
		}
	}

	c.InitDefaultHelpFlag()
	return c.Flags().Set("help", value)
}
