package ctl

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/shellquote"
	"mirrornet/pkg/util/wake"
	"mirrornet/pkg/util/words"
)

const (
	topInterval = 2 * time.Second
	clearScreen = "\x1b[H\x1b[2J"

	// With these numbers of rows, the tables fit on a terminal of 24 lines.
	topNetworks = 7
	topOthers   = 3
)

func topCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "top",
		Short: "Show whose cache misses take the most time",
		Long: `Show whose cache misses took the most time in the last minute, over all nodes.
WAITING counts the misses in progress. TIME is the share of all misses' time.
You can paste a network or an agent into edge block, unless it ends in "…".

On a terminal, the tables refresh until you press Ctrl-C. Otherwise they are
printed once, and the exit status is 1 if a node is missing. JSON has up to
100 rows of each kind. The command needs the admin token.`,
		Example: `  edge top
  edge top --output json`,
		Args: cli.NoArgs,
	}
	cl := newClient(c)

	c.RunE = func(c *cobra.Command, _ []string) error {
		if cl.output != "json" && cli.IsTerminal(c.OutOrStdout()) {
			return watchTop(c, cl)
		}

		top, err := printTop(c, cl, c.OutOrStdout())
		if err == nil && (len(top.Missing) > 0 || top.Unlisted != "") {
			return errors.New("not all nodes are counted")
		}
		return err
	}
	return c
}

// watchTop redraws the tables until the command is interrupted.
func watchTop(c *cobra.Command, cl *client) error {
	for {
		screen := bytes.NewBufferString(clearScreen)
		_, err := printTop(c, cl, screen)
		if c.Context().Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
		fmt.Fprint(c.OutOrStdout(), screen)

		if !wake.After(c.Context(), topInterval) {
			return nil
		}
	}
}

func printTop(c *cobra.Command, cl *client, w io.Writer) (top adminapi.Top, err error) {
	defer c.SetContext(c.Context()) // changeMembers leaves an ended one

	if err := cl.changeMembers(c, http.MethodPost, "/top", &top); err != nil {
		return top, err
	}
	return top, cl.print(w, top, func(t *tabwriter.Writer) { topTables(t, top) })
}

func topTables(w io.Writer, top adminapi.Top) {
	all := words.Count(len(top.Nodes)+len(top.Missing), "node")
	fmt.Fprintf(w, "Cache misses of the last minute, on %d of %s\n", len(top.Nodes), all)
	for _, missing := range top.Missing {
		fmt.Fprintf(w, "%s is not counted: %s.\n", missing.Node, missing.Reason)
	}
	if top.Unlisted != "" {
		fmt.Fprintf(w, "Further nodes may be missing: %s\n", top.Unlisted)
	}

	if len(top.Networks) == 0 {
		fmt.Fprintln(w, "\nThere were no misses.")
		return
	}

	fmt.Fprintln(w, "\nNETWORK\tADDRESSES\tMISSES\tWAITING\tTIME\tENDPOINT\tAGENT")
	for _, row := range top.Networks[:min(topNetworks, len(top.Networks))] {
		fmt.Fprintf(w, "%s\t%d\t%s\t%s\t%s%s\n", cmp.Or(row.Name, "unknown"), row.Addresses, costCells(row),
			cmp.Or(row.Endpoint, "-"), agentCell(row.Agent), blockMark(top.Blocks, drain.Network, row.Name))
	}

	fmt.Fprintln(w, "\nENDPOINT\tMISSES\tWAITING\tTIME")
	for _, row := range top.Endpoints[:min(topOthers, len(top.Endpoints))] {
		fmt.Fprintf(w, "%s\t%s\n", cmp.Or(row.Name, "-"), costCells(row))
	}

	fmt.Fprintln(w, "\nAGENT\tMISSES\tWAITING\tTIME")
	for _, row := range top.Agents[:min(topOthers, len(top.Agents))] {
		fmt.Fprintf(w, "%s\t%s%s\n", agentCell(row.Name), costCells(row), blockMark(top.Blocks, drain.Agent, row.Name))
	}
}

// blockMark returns the end of a row if a block covers all its clients. The row's earlier misses count for a minute.
func blockMark(blocks []drain.Block, kind drain.Kind, name string) (mark string) {
	for _, b := range blocks {
		if b.Kind != kind || !covers(b, name) {
			continue
		}
		if b.PerSecond == 0 {
			return "  (blocked)"
		}
		mark = "  (limited)"
	}
	return mark
}

// covers reports whether a block applies to all clients of a row of its kind.
func covers(b drain.Block, name string) bool {
	if b.Kind == drain.Agent {
		return strings.Contains(strings.ToLower(name), b.Name)
	}

	// The name may be a single address. An unknown one gives an invalid prefix, which overlaps nothing.
	name, _ = drain.BlockName(drain.Network, name)
	network, _ := netip.ParsePrefix(name)
	blocked, _ := netip.ParsePrefix(b.Name)

	return blocked.Overlaps(network) && blocked.Bits() <= network.Bits()
}

func costCells(row edge.Cost) string {
	return fmt.Sprintf("%d\t%d\t%.0f%%", row.Misses, row.Waiting, 100*row.Share)
}

// agentCell quotes an agent, because a client has written it and an operator pastes it into a shell.
func agentCell(agent string) string {
	if agent == "" {
		return "-"
	}
	return shellquote.Quoted(agent)
}
