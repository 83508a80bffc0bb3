package cli_test

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"mirrornet/pkg/util/cli"
)

func TestManPagesKeepHelpText(t *testing.T) {
	const sentence, table = "Reads <name> from *.yaml and *.yml at http://example.org/a_b_c.", "  --a  one\n  --b  two"
	root := cli.NewRoot("tool", "Do things", "1.2")
	sub := &cobra.Command{Use: "read", Long: sentence + "\n\n" + table, Run: func(*cobra.Command, []string) {}}
	sub.Flags().String("from", "", "a `file` such as <dir>/_a_")
	root.AddCommand(sub)
	dir := filepath.Join(t.TempDir(), "man1")
	if code := cli.Run(t.Context(), root, []string{"man", dir}, io.Discard, t.Output()); code != 0 {
		t.Fatalf("exit code %d", code)
	}
	page, err := os.ReadFile(filepath.Join(dir, "tool-read.1"))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{sentence, ".EX\n" + table, "a file such as <dir>/_a_", "mirrornet 1.2"} {
		if !strings.Contains(strings.ReplaceAll(string(page), `\&`, ""), want) {
			t.Errorf("the page has no %q:\n%s", want, page)
		}
	}
}
