package cli_test

import (
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"mirrornet/pkg/util/cli"
)

func TestRepeatedFlags(t *testing.T) {
	for args, want := range map[string]string{
		"do --db a --list a --list b --marked a --marked b": "",
		"do --db a -d=b --db c --port 1 --port 2":           "--db --port",
		"do --db a --host x --db b --host y --db c":         "",
		"do --port 1 --host x --db a --db b --port 2":       "--db --port",
		"do --db --db -- --db":                              "",
	} {
		command := &cobra.Command{Use: "do", Run: func(*cobra.Command, []string) {}}
		flags := command.Flags()
		flags.StringP("db", "d", "", "")
		flags.StringSlice("list", nil, "")
		flags.String("marked", "", "")
		flags.StringArray("host", nil, "")
		cli.MarkRepeatable(flags.Lookup("marked"))
		cli.MarkSection(flags.Lookup("host"), "db")

		root := cli.NewRoot("tool", "", "1")
		root.PersistentFlags().Int("port", 0, "")
		root.AddCommand(command)

		var stderr strings.Builder
		code := cli.Run(t.Context(), root, strings.Fields(args), io.Discard, &stderr)
		got := strings.Join(regexp.MustCompile(`--\w+`).FindAllString(stderr.String(), -1), " ")
		if code != 0 || got != want {
			t.Errorf("%s: code %d and %q, want warnings of %q", args, code, stderr.String(), want)
		}
	}
}
