package flaggroup_test

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/flaggroup"
)

func TestEachHelpShowsASwitchByItsNameAlone(t *testing.T) {
	for args, want := range map[string]string{
		"--help":                 "--version",
		"plain --help":           "--quiet",
		"help plain":             "--quiet",
		"grouped --help":         "--dry-run",
		"grouped --help-all":     "--quiet",
		"completion bash --help": "--no-descriptions",
	} {
		run := func(*cobra.Command, []string) {}
		grouped := &cobra.Command{Use: "grouped", Long: "It has groups.", Run: run}
		grouped.Flags().Bool("dry-run", false, "change nothing")
		flaggroup.Set(grouped, []flaggroup.Group{{Title: "Safety", Flags: "dry-run"}})
		flaggroup.Shorten(grouped, flaggroup.Usual{Paragraphs: 1, Flags: "dry-run"})

		root := cli.NewRoot("tool", "A tool", "1.2")
		root.PersistentFlags().Bool("quiet", false, "print nothing")
		root.AddCommand(grouped, &cobra.Command{Use: "plain", Run: run})

		var help strings.Builder
		cli.Run(t.Context(), root, strings.Fields(args), &help, &help)
		if !strings.Contains(help.String(), want+"  ") || strings.Contains(help.String(), "[=") {
			t.Errorf("tool %s: want %s, and no switch with a value, in:\n%s", args, want, &help)
		}
	}
}
