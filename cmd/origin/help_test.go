package main

import (
	"io"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

func TestHelpListsEachFlagInOneGroup(t *testing.T) {
	for _, name := range []string{"serve", "load", "run"} {
		var out strings.Builder
		if status := run([]string{name, "--help"}, &out, io.Discard); status != 0 {
			t.Fatalf("origin %s --help: status %d", name, status)
		}

		_, usage, _ := strings.Cut(out.String(), "\nUsage:")
		grouped, _, found := strings.Cut(usage, "\nOther flags:")
		if !found {
			t.Fatalf("origin %s --help has no groups:\n%s", name, &out)
		}

		command, _, err := rootCommand().Find([]string{name})
		must(t, err)
		command.Flags().VisitAll(func(flag *pflag.Flag) {
			if n := strings.Count(grouped, "\n      --"+flag.Name+" "); n != 1 {
				t.Errorf("origin %s --%s is in %d groups; name it once in flagGroups", name, flag.Name, n)
			}
		})
	}
}
