package ctl

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"mirrornet/pkg/protocol/problem"
)

func TestAdvisedCommandsSelectTheCheckedNode(t *testing.T) {
	root, check := &cobra.Command{Use: "edge"}, &cobra.Command{Use: "test"}
	AddCommands(root, check)

	a := newClient(check)
	if err := check.ParseFlags([]string{"-c", "my $node.yaml", "--admin", "127.0.0.1:9"}); err != nil {
		t.Fatal(err)
	}
	flags := strings.NewReplacer("CONFIG", "--config 'my $node.yaml'", "ADMIN", "--admin 127.0.0.1:9")

	for _, tt := range []struct {
		format   string
		commands []any
		want     string
	}{
		{"Or run %s.", commands("edge promote 3 --dataset old"), "Or run edge promote 3 --dataset old CONFIG ADMIN"},
		{"Run %s for each.", []any{problem.Forget}, "Run edge members forget NAME CONFIG ADMIN for each."},
		{"%s tells why. Run %s.", commands("edge regions", "edge reload"),
			"edge regions CONFIG ADMIN tells why. Run edge reload CONFIG ADMIN"},
		{"%s lists all errors.", commands("edge check"), "edge check CONFIG lists all errors."},
		{"run %s", commands("edge check --live"), "run edge check --live CONFIG ADMIN"},
		{"Run edge top there, or %s.", commands("edge resume a"), "Run edge top there, or edge resume a CONFIG ADMIN"},
		{"Run %s.", commands("edge later"), "Run edge later."},
		{"Run edge reload.", nil, "Run edge reload."},
	} {
		p := problem.Problem{}.Advise(tt.format, tt.commands...)
		if got := a.withNodeFlags(p.Advice, p.Commands...); got != flags.Replace(tt.want) {
			t.Errorf("%q gives %q, want %q", p.Advice, got, flags.Replace(tt.want))
		}
	}
}

func commands(list ...problem.Command) (args []any) {
	for _, command := range list {
		args = append(args, command)
	}
	return args
}
