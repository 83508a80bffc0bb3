package ctl

import (
	"fmt"
	"net/http"
	"strconv"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"mirrornet/pkg/admin"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/status"
)

func promoteCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "promote [ORIGIN]",
		Short: "Make the network serve a standby origin's data, even if it is older",
		Long: `Make the network serve a standby origin's data, even if it is older or lacks
species. Stored responses that differ from it are no longer used.

ORIGIN is the position in the node's list of origins, from 1, as on /network.
The replicas of the node's region follow its own origins. You can leave ORIGIN
out if only one origin has other data.

If the leading origin is away, its data returns when it does. If it is running,
its present data stays out of use until you promote it again.

With --dataset, the command applies to that dataset and its origins alone.`,
		Args: cli.Args(cobra.MaximumNArgs(1)),
	}
	a := newClient(c)

	var request admin.PromoteRequest
	c.Flags().StringVar(&request.Dataset, "dataset", "", "name of a dataset in network.yaml (default: the default one)")

	c.RunE = func(c *cobra.Command, args []string) error {
		if err := a.check(); err != nil {
			return err
		}

		if len(args) == 1 {
			number, err := strconv.Atoi(args[0])
			if err != nil || number < 1 {
				return cli.Usagef("%q is not a position in the list of origins; write a number such as 2", args[0])
			}
			request.Origin = number
		}

		var p status.Promotion
		if err := a.change(c, http.MethodPost, "/promote", request, &p); err != nil {
			return err
		}

		return a.print(c.OutOrStdout(), p, func(t *tabwriter.Writer) {
			fmt.Fprintf(t, "Origin %d leads with release %s, in place of release %s.\n",
				p.Origin, p.To.Release, p.From.Release)
			fmt.Fprintln(t, "Other nodes with the same origins follow within seconds; /network shows their releases.")
			if p.StandIn {
				fmt.Fprintln(t, "The previous data returns when its origin does.")
			}
		})
	}
	return c
}
