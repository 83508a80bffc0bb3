package harness

import (
	"flag"
	"fmt"
)

// Describe makes -h print a benchmark's description before its flags.
func Describe(flags *flag.FlagSet, description string) {
	flags.Usage = func() {
		fmt.Fprintf(flags.Output(), "%s\n\nFlags:\n", description)
		flags.PrintDefaults()
	}
}
