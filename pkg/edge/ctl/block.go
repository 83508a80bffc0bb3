package ctl

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/words"
)

// blockTimeout includes the node's wait for the other nodes.
const blockTimeout = 30 * time.Second

func blockCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "block [NETWORK]",
		Short: "Refuse or slow a client's cache misses for a while, or list blocks",
		Long: `Refuse or slow the cache misses of a network or a user agent on all nodes.
The client gets status 429, Retry-After and your reason. It still gets cache
hits and the pages. edge top shows whom to block.

The block ends automatically. It survives restarts if the node that you contact
has a state folder. The exit status is 1 unless all nodes confirm the block.

Without a network or an agent, the command lists the active blocks.`,
		Example: `  edge block 203.0.113.0/24 --for 2h --why "Please write to help@example.org"
  edge block --agent harvest/1.0 --for 1d --per-second 5
  edge block`,
		Args: cli.Args(cobra.MaximumNArgs(1)),
	}

	cl, agent := newClient(c), blockedAgentFlag(c)
	howLong := settings.DurationFlag(c.Flags(), "for", 0, "duration of the block, from 1m to 7d (required to block)")
	why := c.Flags().String("why", "", "`reason`, shown to the blocked clients")
	rate := c.Flags().Int("per-second", 0, "`number` of misses per second that each node still allows")

	c.RunE = func(c *cobra.Command, args []string) error {
		if err := cl.check(); err != nil {
			return err
		}
		if len(args) == 0 && !slices.ContainsFunc([]string{"agent", "for", "why", "per-second"}, c.Flags().Changed) {
			return cl.listBlocks(c)
		}

		request, err := blockSubject(args, *agent)
		switch {
		case strings.HasSuffix(*agent, "…"):
			return cli.Usagef("--agent ends with …, where edge top has cut it; browsers may begin alike, " +
				"so give only the part that names the program, or block its network")
		case err != nil:
			return err
		case *howLong <= 0:
			return cli.Usagef("a block needs a duration; give --for 2h, for example")
		case *rate < 0:
			return cli.Usagef("--per-second %d; give a positive number, or leave it out to refuse all misses", *rate)
		}

		request.For, request.Why = howLong.String(), *why
		request.PerSecond = *rate
		return cl.changeBlock(c, http.MethodPost, request, func(b drain.Block) string {
			return fmt.Sprintf("The cache misses of %s are %s %s.", b.Subject(), blockEffect(b), b.End())
		})
	}
	return c
}

func unblockCommand() *cobra.Command {
	c := &cobra.Command{Use: "unblock [NETWORK]", Short: "End a block early", Args: cli.Args(cobra.MaximumNArgs(1)),
		Example: "  edge unblock 203.0.113.0/24\n  edge unblock --agent harvest/1.0"}
	cl, agent := newClient(c), blockedAgentFlag(c)

	c.RunE = func(c *cobra.Command, args []string) error {
		if err := cl.check(); err != nil {
			return err
		}
		request, err := blockSubject(args, *agent)
		if err != nil {
			return err
		}

		return cl.changeBlock(c, http.MethodDelete, request, func(b drain.Block) string {
			return fmt.Sprintf("The block of %s has ended.", b.Subject())
		})
	}
	return c
}

func blockedAgentFlag(c *cobra.Command) *string {
	return c.Flags().String("agent", "", "`text` that the user agent contains, in any case; replaces NETWORK")
}

func blockSubject(args []string, agent string) (adminapi.BlockRequest, error) {
	hasNetwork, hasAgent := len(args) == 1, agent != ""
	if hasNetwork == hasAgent {
		return adminapi.BlockRequest{}, cli.Usagef("give either a network, such as 203.0.113.0/24, or --agent TEXT")
	}

	request := adminapi.BlockRequest{Kind: drain.Agent, Name: agent}
	if hasNetwork {
		request.Kind, request.Name = drain.Network, args[0]
	}
	if _, err := drain.BlockName(request.Kind, request.Name); err != nil {
		return request, cli.Usagef("%v", err)
	}
	return request, nil
}

func blockEffect(b drain.Block) string {
	if b.PerSecond == 0 {
		return "refused"
	}
	return fmt.Sprintf("limited to %d per second at each node", b.PerSecond)
}

// changeBlock sends a request and prints its receipt. It fails unless all nodes have confirmed.
func (cl *client) changeBlock(c *cobra.Command, method string, request adminapi.BlockRequest,
	describe func(drain.Block) string) error {
	ctx, cancel := context.WithTimeout(c.Context(), blockTimeout)
	defer cancel()
	c.SetContext(ctx)

	var receipt adminapi.BlockReceipt
	if err := cl.change(c, method, "/blocks", request, &receipt); err != nil {
		return err
	}

	err := cl.print(c.OutOrStdout(), receipt, func(t *tabwriter.Writer) {
		fmt.Fprintf(t, "%s\nConfirmed by %d of %s.\n", describe(receipt.Block), len(receipt.Confirmed),
			words.Count(len(receipt.Confirmed)+len(receipt.Unconfirmed), "node"))
		for _, name := range slices.Sorted(maps.Keys(receipt.Unconfirmed)) {
			fmt.Fprintf(t, "  %s: %s\n", name, receipt.Unconfirmed[name])
		}

		if len(receipt.Overlapping) > 0 {
			fmt.Fprintln(t, "\nOther blocks may apply to the same clients. The strictest one decides.")
			blockTable(t, receipt.Overlapping)
		}
	})

	switch {
	case receipt.Unlisted != "":
		return errors.New("other nodes may lack the change: " + receipt.Unlisted)
	case len(receipt.Unconfirmed) > 0:
		return fmt.Errorf("%s did not confirm; the change holds on the others",
			words.Count(len(receipt.Unconfirmed), "node"))
	}
	return err
}

func (cl *client) listBlocks(c *cobra.Command) error {
	var list []drain.Block
	if err := cl.change(c, http.MethodPost, "/blocks/list", nil, &list); err != nil {
		return err
	}

	return cl.print(c.OutOrStdout(), list, func(t *tabwriter.Writer) {
		if len(list) == 0 {
			fmt.Fprintln(t, "No block is active.")
			return
		}
		blockTable(t, list)
	})
}

func blockTable(t *tabwriter.Writer, list []drain.Block) {
	fmt.Fprintln(t, "BLOCKED\tMISSES\tUNTIL\tBY\tWHY")
	for _, b := range list {
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\n", b.Subject(), blockEffect(b),
			b.Until.UTC().Format(time.RFC3339), b.By, b.Why)
	}
}
