package ctl

import (
	"errors"
	"fmt"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"mirrornet/pkg/transport/reqguard"
	"mirrornet/pkg/util/cli"
)

func metricsTokenCommand() *cobra.Command {
	c := &cobra.Command{Use: "metrics", Short: "Print a token for Prometheus, which opens only /metrics",
		Long: `Print a token that opens only /metrics on a node with admin.guard_reads.

The token is derived from the node's admin token, and changes with it. The command
reads that token's file, and contacts no node. Nodes that share an admin.token_file
accept the same token.`,
		Example: "  sudo edge keys metrics > mirrornet-token",
		Args:    cli.NoArgs}

	cl := newClient(c, "state")
	c.Flags().Lookup("admin").Hidden = true

	c.RunE = func(c *cobra.Command, _ []string) error {
		if err := cl.check(); err != nil {
			return err
		}

		// The user would take this machine's token for that of the named node.
		if cl.given("admin") {
			return cli.Usagef("--admin selects nothing, because no node is asked; run the command on the node's machine, " +
				"or name a copy of its token with --admin-token-file")
		}

		adminToken, err := cl.tokenOnThisMachine()
		if err != nil {
			return err
		}

		result := struct {
			Token string `json:"token"`
		}{reqguard.MetricsToken(adminToken)}
		return cl.print(c.OutOrStdout(), result, func(t *tabwriter.Writer) { fmt.Fprintln(t, result.Token) })
	}
	return c
}

// tokenOnThisMachine returns the admin token that another command would send first.
func (cl *client) tokenOnThisMachine() (string, error) {
	token, err := cl.configuredToken()
	if token != "" || err != nil {
		return token, err
	}

	where, err := cl.address()
	if err != nil {
		return "", err
	}

	own := cl.ownTokens(where)
	if len(own) == 0 {
		return "", errors.New("found no admin token; a node makes its own when it first starts\n" +
			"Run the command as root or as the node's user, with --config, or name the token's file with --admin-token-file")
	}
	return own[0], nil
}
