package ctl

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestAdvisedCommandsSelectTheCheckedNode(t *testing.T) {
	root, check := &cobra.Command{Use: "edge"}, &cobra.Command{Use: "test"}
	AddCommands(root, check)

	a := newClient(check)
	if err := check.ParseFlags([]string{"-c", "my $node.yaml", "--admin", "127.0.0.1:9"}); err != nil {
		t.Fatal(err)
	}
	flags := strings.NewReplacer("CONFIG", "--config 'my $node.yaml'", "ADMIN", "--admin 127.0.0.1:9")

	for message, want := range map[string]string{
		"Or run edge promote 3 --dataset old.":         "Or run edge promote 3 --dataset old CONFIG ADMIN",
		"Run edge resume europe-1.":                    "Run edge resume europe-1 CONFIG ADMIN",
		"Run edge members forget NAME for each.":       "Run edge members forget NAME CONFIG ADMIN for each.",
		"edge regions tells why. Run edge reload.":     "edge regions CONFIG ADMIN tells why. Run edge reload CONFIG ADMIN",
		"edge check lists all errors.":                 "edge check CONFIG lists all errors.",
		"run edge check --live":                        "run edge check --live CONFIG ADMIN",
		"run on another node: edge members forget a-1": "",
		"Run edge promote to serve it.":                "Run edge promote CONFIG ADMIN to serve it.",
		"Run edge promote 2 there.":                    "",
		"Run edge check --live in a region that lags.": "",
		"Run edge reload there.":                       "",
		"A single edge needs no edge init.":            "",
	} {
		if want == "" {
			want = message
		}
		if got := a.withNodeFlags(message); got != flags.Replace(want) {
			t.Errorf("%q gives %q, want %q", message, got, flags.Replace(want))
		}
	}
}
