package ctl

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/admin"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/cli"
)

func promoteCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "promote [ORIGIN]",
		Short: "Make the network serve a standby origin's data, even if it is older",
		Long: `Make the network serve a standby origin's data, even if it is older or lacks
species. Stored responses that differ from it are no longer used.

If species would vanish, the command names them first. On a terminal it then
asks, unless you give --yes. Without a terminal it goes on.

ORIGIN is the position in the node's list of origins, from 1, as on /network.
The region's replicas are numbered after that list. You can leave ORIGIN
out if only one origin has other data.

If the leading origin is down, it leads again when it returns. If it is running,
its present data stays out of use until you promote it again.

The command also accepts an origin with the made-up sample, which otherwise
never replaces real data, even if it is the only origin.

With --dataset, the command applies to that dataset and its origins alone.`,
		Example: `  edge promote
  edge promote 2 --dataset grch37 --yes`,
		Args: cli.Args(cobra.MaximumNArgs(1)),
	}
	cl := newClient(c)

	var request admin.PromoteRequest
	c.Flags().StringVar(&request.Dataset, "dataset", "",
		"`name` of a dataset in network.yaml (default: the default one)")
	yes := c.Flags().BoolP("yes", "y", false, "do not ask if species would vanish")

	c.RunE = func(c *cobra.Command, args []string) error {
		if err := cl.check(); err != nil {
			return err
		}

		if len(args) == 1 {
			number, err := strconv.Atoi(args[0])
			if err != nil || number < 1 {
				return cli.Usagef("%q is not a position in the list of origins; write a number such as 2", args[0])
			}
			request.Origin = number
		}

		origin, loss, err := cl.previewPromotion(request)
		if err != nil {
			return err
		}

		if loss != "" {
			fmt.Fprintf(c.ErrOrStderr(), "Origin %d lacks %s.\n", origin, loss)
			request.Origin = origin // the user agrees to this one
		}
		if loss != "" && !*yes && cli.IsTerminal(c.InOrStdin()) {
			if err := askToAgree(c, "Promote it?"); err != nil {
				return err
			}
		}

		var p status.Promotion
		if err := cl.change(c, http.MethodPost, "/promote", request, &p); err != nil {
			return err
		}

		return cl.print(c.OutOrStdout(), p, func(t *tabwriter.Writer) {
			fmt.Fprintf(t, "Origin %d leads with release %s, in place of release %s.\n",
				p.Origin, p.To.Release, cmp.Or(p.From.Release, "none"))
			fmt.Fprintln(t, "Other nodes with the same origins follow within seconds; /network shows their releases.")
			if p.Sample {
				fmt.Fprintln(t, "Clients now get the made-up sample in place of real data.")
			}
			if p.StandIn {
				fmt.Fprintln(t, "The previous data returns when its origin does.")
			}
		})
	}
	return c
}

// previewPromotion returns the origin that a request selects, and describes the species that would vanish. The
// description is empty if all stay.
func (cl *client) previewPromotion(request admin.PromoteRequest) (origin int, loss string, err error) {
	query := url.Values{"origin": {strconv.Itoa(request.Origin)}, "dataset": {request.Dataset}}

	var preview adminapi.PromotionPreview
	err = cl.fetch(cl.command, "/promote/preview?"+query.Encode(), &preview)
	if err != nil || len(preview.Vanishing) == 0 {
		return 0, "", err
	}

	loss = fmt.Sprintf("%d species, which would vanish from the network: %s",
		len(preview.Vanishing), someSpecies(preview.Vanishing))
	return preview.Origin, loss, nil
}

// someSpecies lists the first names. The most requested species come first, so that a long list does not hide them.
func someSpecies(names []string) string {
	const shown = 20

	for _, known := range []string{"mus_musculus", "homo_sapiens"} {
		if i := slices.Index(names, known); i > 0 {
			names = slices.Concat([]string{known}, names[:i], names[i+1:])
		}
	}

	if len(names) <= shown {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:shown], ", "), len(names)-shown)
}
