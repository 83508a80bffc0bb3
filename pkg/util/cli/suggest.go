package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

const maxSuggestions = 3

// suggestFlags adds to the error about an unknown flag the shortest listed flags that contain its name.
func suggestFlags(c *cobra.Command, err error) error {
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok || unknown.GetSpecifiedShortnames() != "" {
		return err
	}
	typed := strings.NewReplacer("_", "-", ".", "-").Replace(strings.ToLower(unknown.GetSpecifiedName()))

	var near []string
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && strings.Contains(f.Name, typed) {
			near = append(near, "--"+f.Name)
		}
	})
	if len(near) == 0 {
		return err
	}

	slices.SortStableFunc(near, func(a, b string) int { return len(a) - len(b) })
	return fmt.Errorf("%w; did you mean %s?", err, strings.Join(near[:min(len(near), maxSuggestions)], " or "))
}
