package ctl

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/admin"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/shellquote"
)

func drainCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "drain [REGION|NODE]",
		Short: "Take a region or node out of service for a while, or list drains",
		Long: `Take a region or node out of service for a while. No node sends it new clients.
A drained region's hostname keeps working: its nodes proxy to the nearest region
in service. They serve requests themselves only if there is none. A drained node
still fetches for other nodes if no node in service in its region can.

If the edges answer DNS, the hostname moves to the regions that can serve it, and
the command names those that cannot. Wait one TTL before you stop the nodes.

The drain ends automatically. It survives restarts if the node that you contact
has a state folder.

Without a name, the command lists the active drains.`,
		Example: `  edge drain asia --for 2h --why "Moving the servers"
  edge drain asia-1 --for 30m
  edge drain`,
		Args: cli.Args(cobra.MaximumNArgs(1)),
	}
	cl := newClient(c)
	howLong := settings.DurationFlag(c.Flags(), "for", 0, "duration of the drain, from 1m to 7d (required with a name)")
	why := c.Flags().String("why", "", "`reason`, shown to other operators")
	kind := kindFlag(c)

	// An operator who writes --region in place of the name needs the right command, and no advice on settings.
	c.PreRunE = func(c *cobra.Command, args []string) error {
		if len(args) == 0 {
			return cmp.Or(cl.refuseDrainWithoutName(c), cl.refuseUnreadSettings())
		}
		return cl.refuseUnreadSettings()
	}

	c.RunE = func(c *cobra.Command, args []string) error {
		if err := cl.check(); err != nil {
			return err
		}
		if len(args) == 0 {
			return cl.listDrains(c)
		}
		if *howLong <= 0 {
			return cli.Usagef("a drain needs a duration; give --for 2h, for example")
		}

		k, name, r, err := cl.subject(c, args[0], *kind)
		if err != nil {
			return err
		}
		var made drain.Drain
		request := admin.DrainRequest{Kind: k, Name: name, For: howLong.String(), Why: *why}
		if err := cl.change(c, http.MethodPost, "/drains", request, &made); err != nil {
			return err
		}

		warnIfAlone(c, r.Report)
		for _, text := range r.DrainWarnings(string(k), name) {
			fmt.Fprintln(c.ErrOrStderr(), "edge:", text)
		}
		return cl.print(c.OutOrStdout(), made, func(t *tabwriter.Writer) {
			fmt.Fprintf(t, "%s %s is drained %s\nedge resume %s ends the drain early.\n", made.Kind, made.Name, made, made.Name)
		})
	}
	return c
}

// listDrains prints the active drains.
func (cl *client) listDrains(c *cobra.Command) error {
	where, err := cl.address()
	if err != nil {
		return err
	}
	var list []drain.Drain
	if err := cl.get(c, where, "/drains", &list); err != nil {
		return err
	}

	return cl.print(c.OutOrStdout(), list, func(t *tabwriter.Writer) {
		if len(list) == 0 {
			fmt.Fprintln(t, "No drain is active.")
			return
		}
		fmt.Fprintln(t, "DRAINED\tUNTIL\tBY\tWHY")
		for _, d := range list {
			fmt.Fprintf(t, "%s %s\t%s\t%s\t%s\n", d.Kind, d.Name, d.Until.UTC().Format(time.RFC3339), d.By, d.Why)
		}
	})
}

// refuseDrainWithoutName returns an error if the flags show that the operator wants to start a drain. A list of drains
// and the exit code 0 would let a script go on to stop the region.
func (cl *client) refuseDrainWithoutName(c *cobra.Command) error {
	name := "NAME"
	switch {
	// These two flags are settings of a node, and select nothing to drain.
	case cl.given("node"):
		name = shellquote.Word(c.Flag("node").Value.String())
	case cl.given("region"):
		name = shellquote.Word(c.Flag("region").Value.String())

	case !slices.ContainsFunc([]string{"for", "why", "kind"}, cl.given):
		return nil
	}

	flags := givenFlags(c, []string{"for", "why", "kind"})
	if !cl.given("for") {
		flags = " --for 2h" + flags
	}
	return cli.Usagef("nothing was drained, because the region or node must be the argument; run edge drain %s%s%s",
		name, flags, sameNodeFlags(c))
}

func resumeCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "resume REGION|NODE",
		Short: "Put a region or node back into service",
		Long: `End the drain of a region or node early.

The command also helps if a region counts as unreachable because a firewall blocks
the other nodes' probes, although clients can reach it. The region then gets its
clients back. If it is drained too, run the command twice.`,
		Args:    cli.Args(cobra.ExactArgs(1)),
		Example: "  edge resume asia",
	}

	cl := newClient(c)
	kind := kindFlag(c)
	c.RunE = func(c *cobra.Command, args []string) error {
		if err := cl.check(); err != nil {
			return err
		}
		k, name, r, err := cl.subject(c, args[0], *kind)
		if err != nil {
			return err
		}
		var done map[string]any
		path := "/drains/" + string(k) + "/" + url.PathEscape(name)
		if err := cl.change(c, http.MethodDelete, path, nil, &done); err != nil {
			return err
		}
		warnIfAlone(c, r.Report)

		result := "takes clients again"
		for _, g := range r.Regions {
			if k == drain.Region && string(g.Name) == name && g.Drained != "" && g.Closed {
				result = "is no longer drained, but its entrances are closed; edge regions tells why"
			}
		}
		return cl.print(c.OutOrStdout(), done, func(t *tabwriter.Writer) { fmt.Fprintln(t, k, name, result) })
	}
	return c
}

// warnIfAlone tells the operator that a change has not left the asked node.
func warnIfAlone(c *cobra.Command, r status.Report) {
	if r.Alone {
		fmt.Fprintf(c.ErrOrStderr(), "edge: %s is alone, so no other node has heard of this yet\n", r.Node)
	}
}

func kindFlag(c *cobra.Command) *string {
	return c.Flags().String("kind", "",
		"`kind` of the name: region or node; required if a region and a node share the name")
}

// subject determines whether name refers to a region or a node. Names in active drains count too.
func (cl *client) subject(c *cobra.Command, name, kind string) (drain.Kind, string, adminapi.Status, error) {
	var r adminapi.Status
	if kind != "" && kind != string(drain.Region) && kind != string(drain.Node) {
		return "", "", r, cli.Usagef("--kind %q; write region or node", kind)
	}

	if err := cl.status(c, &r); err != nil {
		return "", "", r, err
	}
	if kind != "" {
		return drain.Kind(kind), name, r, nil
	}

	var known []string
	found := map[drain.Kind]bool{}
	note := func(k drain.Kind, n string) {
		known = append(known, n)
		if n == name {
			found[k] = true
		}
	}

	for _, g := range r.Regions {
		note(drain.Region, string(g.Name))
	}
	for _, n := range r.Nodes {
		note(drain.Node, n.Name)
	}
	for _, d := range r.Drains {
		note(d.Kind, d.Name)
	}

	switch {
	case len(found) == 2:
		return "", "", r, cli.Usagef("a region and a node are named %s; choose one with --kind", name)
	case found[drain.Region]:
		return drain.Region, name, r, nil
	case found[drain.Node]:
		return drain.Node, name, r, nil
	}

	slices.Sort(known)
	return "", "", r, fmt.Errorf("neither a region nor a node is named %s; the known names are %s",
		name, strings.Join(slices.Compact(known), ", "))
}

// change sends a request that requires the admin token.
func (cl *client) change(c *cobra.Command, method, path string, body, v any) error {
	where, err := cl.address()
	if err != nil {
		return err
	}
	text, err := json.Marshal(body)
	if err != nil {
		return err
	}
	return cl.request(c.Context(), maxResponse, method, where, path, text, v)
}
