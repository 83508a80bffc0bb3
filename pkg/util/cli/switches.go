package cli

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// A plainSwitch hides the method IsBoolFlag of its value, for which pflag's help prints "[=true|false]".
type plainSwitch struct{ pflag.Value }

// ShowSwitchesPlainly makes the help of c show each switch by its name alone. Call it just before printing, because
// cobra adds --help and the commands for completion late.
func ShowSwitchesPlainly(c *cobra.Command) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Value.Type() == "bool" {
			f.Value = plainSwitch{f.Value}
		}
	})
}

// withPlainSwitches wraps the function that prints a command's usage.
func withPlainSwitches(printUsage func(*cobra.Command) error) func(*cobra.Command) error {
	return func(c *cobra.Command) error {
		ShowSwitchesPlainly(c)
		return printUsage(c)
	}
}
