package ctl

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/util/cli"
)

// membersTimeout covers the node's wait for the others.
const membersTimeout = 20 * time.Second

func membersCommand() *cobra.Command {
	c := &cobra.Command{Use: "members", Short: "List the nodes of the network, including absent ones", Args: cli.NoArgs,
		Example: `  edge members
  edge members --output json`}
	cl := newClient(c)

	c.RunE = func(c *cobra.Command, _ []string) error {
		var r adminapi.Status
		if err := cl.fetch(c, "/status.json?fresh", &r); err != nil {
			return err
		}
		return cl.print(c.OutOrStdout(), r.Nodes, func(t *tabwriter.Writer) { membersTable(t, r, sameNodeFlags(c)) })
	}

	c.AddCommand(forgetCommand(), leaveCommand())
	return c
}

func membersTable(t *tabwriter.Writer, r adminapi.Status, sameNode string) {
	var absent []status.Node

	fmt.Fprintln(t, "NODE\tREGION\tMEMBERSHIP\tSTATE\tREVISION\tRTT\tVERSION")
	for _, n := range r.Nodes {
		name := n.Name
		rtt := "-"
		if n.Self {
			name += " (asked)"
		}
		if n.RTT > 0 {
			rtt = fmt.Sprintf("%.1f ms", n.RTT)
		}
		if n.Absent {
			absent = append(absent, n)
		}

		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%s\t%s\n", name, n.Region, n.Membership, memberState(r, n),
			cmp.Or(n.Revision, "-"), rtt, cmp.Or(n.Version, "unknown"))
	}

	printProblems(t, r)
	if r.Applied != "" {
		fmt.Fprintf(t, "\n%s\n", explainHash(r))
	}
	if len(absent) == 0 {
		return
	}

	fmt.Fprintln(t)
	for _, n := range absent {
		fmt.Fprintf(t, "%s is absent since %s.\n", n.Name, n.Since.UTC().Format("2006-01-02 15:04 UTC"))
	}
	fmt.Fprintln(t, "Purges and other changes are not fully confirmed while a node is absent.")
	fmt.Fprintln(t, "If it will not return, run: edge members forget NAME"+sameNode)
}

// memberState returns a node's state, with its own drain and that of its region.
func memberState(r adminapi.Status, n status.Node) string {
	drainsNode := func(d drain.Drain) bool { return d.Kind == drain.Node && d.Name == n.Name }
	if slices.ContainsFunc(r.Drains, drainsNode) {
		return "draining"
	}

	isDrainingRegion := func(g status.Region) bool { return g.Name == n.Region && g.State == "draining" }
	if n.State == "serving" && slices.ContainsFunc(r.Regions, isDrainingRegion) {
		return "draining"
	}
	return n.Condition()
}

func forgetCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "forget NAME",
		Short: "Remove an absent node from the network",
		Long: `Remove a stopped or dead node from the network. Purges and other changes then no
longer need its confirmation.

All nodes forget it, including those that are down now. If it starts again, it
is a member again. To remove a running node, use edge members leave.`,
		Example: "  edge members forget asia-2",
		Args:    cli.Args(cobra.ExactArgs(1)),
	}
	cl := newClient(c)

	c.RunE = func(c *cobra.Command, args []string) error {
		if strings.Trim(args[0], "./") == "" {
			return cli.Usagef("%q is not a node's name; edge members lists the names", args[0])
		}

		var done adminapi.Forgotten
		if err := cl.changeMembers(c, http.MethodDelete, "/members/"+url.PathEscape(args[0]), &done); err != nil {
			return err
		}
		return cl.print(c.OutOrStdout(), done, func(t *tabwriter.Writer) {
			fmt.Fprintf(t, "%s is forgotten; changes no longer need its confirmation\n", done.Node)
			if len(done.Pending) > 0 {
				fmt.Fprintf(t, "%s will forget it when connected\n", strings.Join(done.Pending, ", "))
			}
		})
	}
	return c
}

func leaveCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "leave",
		Short: "Make the contacted node leave the network for good, and stop it",
		Long: `Make the contacted node leave the network for good. It finishes its requests and
exits with status 0. Purges and other changes no longer need its confirmation.

If it starts again, it is a member again, so disable its service too.`,
		Example: "  edge members leave",
		Args:    cli.NoArgs,
	}
	cl := newClient(c)

	c.RunE = func(c *cobra.Command, _ []string) error {
		var done adminapi.Left
		if err := cl.changeMembers(c, http.MethodPost, "/leave", &done); err != nil {
			return err
		}
		return cl.print(c.OutOrStdout(), done, func(t *tabwriter.Writer) {
			fmt.Fprintf(t, "%s has left the network and is stopping\n", done.Node)
			fmt.Fprintln(t, "Disable its service and socket unit, or it joins again at its next start.")
		})
	}
	return c
}

func (cl *client) changeMembers(c *cobra.Command, method, path string, result any) error {
	if err := cl.check(); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(c.Context(), membersTimeout)
	defer cancel()
	c.SetContext(ctx)

	return cl.change(c, method, path, nil, result)
}
