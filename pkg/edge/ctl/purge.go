package ctl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/words"
)

// purgeTimeout covers the upload of a long list and the node's wait for confirmations.
const purgeTimeout = 30 * time.Second

func purgeCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "purge (--url URL... | --tag TAG... | --prefix PATH... | --all)",
		Short: "Remove responses from the caches of all nodes",
		Long: `Remove responses from the caches of all nodes, and print each node's confirmation.

If a node does not confirm, or the asked node has not joined its network, the exit
status is 1. The purge stays in force, and a disconnected node applies it when it
reconnects.

A URL or prefix with a dataset's hostname or /datasets/NAME/ is purged in that
dataset. Other items belong to the default dataset, unless --dataset names another.

An item that may match no response gets a warning on standard error.`,
		Example: `  edge purge --url /lookup/id/ENSG00000157764
  edge purge --tag species:homo_sapiens species:mus_musculus --soft
  edge purge --urls-from changed.txt
  edge purge --all --dataset grch37`,
		Args: cobra.ArbitraryArgs,
	}
	cl := newClient(c)
	var flags purgeFlags
	flags.add(c.Flags())
	c.RunE = func(c *cobra.Command, args []string) error {
		if err := cl.check(); err != nil {
			return err
		}
		if c.Flags().Changed("dataset") && flags.dataset == "" { // an unset variable must not widen --all
			return cli.Usagef("--dataset is empty; write the name of a dataset, or default")
		}
		request, err := flags.request(args, c.InOrStdin())
		if err != nil {
			return cli.Usagef("%w", err)
		}
		ctx, cancel := context.WithTimeout(c.Context(), purgeTimeout)
		defer cancel()
		c.SetContext(ctx)
		var receipt rollout.Receipt
		if err := cl.change(c, http.MethodPost, "/purge", request, &receipt); err != nil {
			return flags.locate(err)
		}
		if len(receipt.Nodes) == 0 {
			return errors.New("the response is not a receipt; name a node's admin listener with --admin")
		}

		table := func(t *tabwriter.Writer) { printReceipt(t, receipt, "purge") }
		if err := cl.print(c.OutOrStdout(), receipt, table); err != nil {
			return err
		}

		for i, warning := range receipt.Warnings {
			if i < len(receipt.Doubts) {
				warning = flags.place(receipt.Doubts[i].Field) + ": " + receipt.Doubts[i].Problem
			}
			fmt.Fprintln(c.ErrOrStderr(), "warning:", warning)
		}

		if receipt.Unlisted != "" {
			return unlistedError(receipt, "may still serve the old responses")
		}
		if missing := receipt.Missing(); len(missing) > 0 {
			return fmt.Errorf("%s did not confirm the purge and may still serve the old responses",
				strings.Join(missing, ", "))
		}
		return nil
	}
	return c
}

// unlistedError is the result of a command whose receipt may lack nodes.
func unlistedError(r rollout.Receipt, consequence string) error {
	return fmt.Errorf("%s may not know all nodes, and the others %s; use another node, or find the cause with "+
		"edge check --live", r.Issuer, consequence)
}

// printReceipt prints the receipt of a purge or a revision, as subject says.
func printReceipt(t *tabwriter.Writer, r rollout.Receipt, subject string) {
	fmt.Fprintln(t, "NODE\tREGION\tSTATE\tTIME\tDETAIL")
	for _, n := range r.Nodes {
		fmt.Fprintf(t, "%s\t%s\t%s\t%.1f ms\t%s\n", n.Node, n.Region, n.State, n.Milliseconds, cmp.Or(n.Detail, "-"))
	}
	fmt.Fprintf(t, "Confirmed by %d of %s (%s %s).\n",
		len(r.Nodes)-len(r.Missing()), words.Count(len(r.Nodes), "node"), subject, r.ID)
}
