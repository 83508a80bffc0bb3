package ctl

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"mirrornet/pkg/transport/sockets"
	"mirrornet/pkg/util/cli"
)

func restartCommand() *cobra.Command {
	c := &cobra.Command{Use: "restart", Short: "Restart a running node without refusing a request", Args: cli.NoArgs,
		Long: `Make a running node start its program again and hand over its sockets, as
SIGUSR2 does. The command returns when the new process serves.

If the new program or edge.yaml is broken, the old process keeps serving and the
command fails. A container's main process cannot restart in this way.`,
		Example: `  edge restart
  edge restart --config /etc/mirrornet/edge.yaml`}
	cl := newClient(c)
	c.RunE = func(c *cobra.Command, _ []string) error {
		if err := cl.check(); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(c.Context(), sockets.StartTimeout+requestTimeout)
		defer cancel()
		c.SetContext(ctx)
		var result map[string]any
		if err := cl.applySettings(c, "/restart", &result); err != nil {
			return err
		}
		return cl.print(c.OutOrStdout(), result, func(t *tabwriter.Writer) {
			fmt.Fprintln(t, "restarted; the new process is serving")
		})
	}
	return c
}

// applySettings makes a node read its settings again. The command has read the same edited file, so it may have asked
// at an address where the node does not listen yet.
func (cl *client) applySettings(c *cobra.Command, path string, result any) error {
	err := cl.change(c, http.MethodPost, path, nil, result)
	if errors.Is(err, errNotRunning) && cl.admin == "" {
		return fmt.Errorf("%w\nIf you have changed admin.listen, the node still listens at the old address: run %s "+
			"--admin OLD_ADDRESS", err, c.CommandPath())
	}
	return err
}
