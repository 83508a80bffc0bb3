package cli_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"mirrornet/pkg/util/cli"
)

func TestRun(t *testing.T) {
	const hint = "\nRun tool do --help.\n"
	for _, test := range []struct {
		args           string
		err            error
		code           int
		stdout, stderr string
	}{
		{"do", nil, 0, "", ""},
		{"version", nil, 0, "tool 1.2\n", ""},
		{"--version", nil, 0, "tool 1.2\n", ""},
		{"do", errors.New("disk full"), 1, "", "tool: disk full\n"},
		{"do", errors.New("tool: tool: port in use"), 1, "", "tool: port in use\n"},
		{"do", cli.Configf("tool: no data"), 78, "", "tool: no data\n"},
		{"do", cli.CheckOutput("xml"), 2, "", `tool: --output "xml"; write table or json` + hint},
		{"do --fast", nil, 2, "", "tool: unknown flag: --fast" + hint},
		{"do --listen", nil, 2, "", "tool: unknown flag: --listen; did you mean --listen-on or --admin-listen?" + hint},
		{"do --Listen_On", nil, 2, "", "tool: unknown flag: --Listen_On; did you mean --listen-on?" + hint},
		{"do -l", nil, 2, "", "tool: unknown shorthand flag: 'l' in -l" + hint},
		{"do more", nil, 2, "", `tool: unknown command "more" for "tool do"` + hint},
		{"do", cli.Configf("--size %d", -1), 78, "", "tool: --size -1\n"},
		{"do", errors.Join(errors.New("other"), cli.Problems{"a:1: x", "b:2: y"}), 78, "", "a:1: x\nb:2: y\n"},
	} {
		root := cli.NewRoot("tool", "A tool", "1.2")
		root.PersistentFlags().String("admin-listen", "", "")
		root.PersistentFlags().String("listen-on", "", "")
		root.AddCommand(&cobra.Command{
			Use: "do", Args: cli.NoArgs, RunE: func(*cobra.Command, []string) error { return test.err },
		})
		var stdout, stderr strings.Builder
		code := cli.Run(t.Context(), root, strings.Fields(test.args), &stdout, &stderr)
		if code != test.code || stdout.String() != test.stdout || stderr.String() != test.stderr {
			t.Errorf("got exit code %d, stdout %q, stderr %q; want %+v", code, &stdout, &stderr, test)
		}
	}
}
