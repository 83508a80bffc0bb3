package ctl

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/util/cli"
)

func reloadCommand() *cobra.Command {
	c := &cobra.Command{Use: "reload", Short: "Reload the settings of a running node", Args: cli.NoArgs,
		Long: `Make a running node reload edge.yaml, the region files, the certificate and the
keys, as SIGHUP does. Print the applied settings and those that need a restart.

If edge.yaml is invalid, the node keeps all its settings and the command fails.`,
		Example: `  edge reload
  edge reload --config /etc/mirrornet/edge.yaml`}
	cl := newClient(c)
	c.RunE = func(c *cobra.Command, _ []string) error {
		var r adminapi.Reload
		if err := cl.applySettings(c, "/reload", &r); err != nil {
			return err
		}
		return cl.print(c.OutOrStdout(), r, func(t *tabwriter.Writer) {
			if len(r.Applied) == 0 {
				fmt.Fprintln(t, "reloaded; no setting to apply")
			} else {
				fmt.Fprintln(t, "reloaded; applied:", strings.Join(r.Applied, ", "))
			}
			if len(r.NeedsRestart) > 0 {
				fmt.Fprintln(t, "needs a restart:", strings.Join(r.NeedsRestart, ", "))
			}
			if slices.ContainsFunc(r.NeedsRestart, isAddress) {
				fmt.Fprintln(t, "edge restart cannot change the gossip address, or move a port to or from all "+
					"interfaces. For that, stop and start the node.")
			}
			if r.AppliedRevision != "" {
				fmt.Fprintf(t, "note: revision %s overrides the node's region files, so an edit there has no effect; "+
					"to change a region, use edge regions export and edge regions apply\n", r.AppliedRevision)
			}
			for _, text := range r.Warnings {
				fmt.Fprintln(t, "warning:", text)
			}
		})
	}
	return c
}

// isAddress reports whether a setting is the address of a listener, or the one that gossip advertises.
func isAddress(setting string) bool {
	return strings.HasSuffix(setting, ".listen") || setting == "listen.http" || setting == "gossip.advertise"
}
