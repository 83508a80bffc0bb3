package ctl

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip/invite"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/cli"
)

// inviteTimeout leaves time for the node's disk, and for a join in progress.
const inviteTimeout = 30 * time.Second

func inviteCommand() *cobra.Command {
	c := &cobra.Command{Use: "invite", Short: "Print a command that lets a new machine join a region",
		Long: `Print a command that lets a new machine join a region. The region may be new, or
already have nodes. The command holds a token, which is a secret. It works once,
and only at the node that issued it.

With the operator's key, the invitation lets a new region choose any URL. Without
it, the URL must match announced.urls in network.yaml.

With --replica, the new node gets a copy of some species, which follows each
publication. The leading origin must serve a published data folder with --offer.
--archives adds those species' databases in the named archives.

The token's holder gets the gossip key. The new machine connects to this node's
TCP port 7947 (invite.listen).`,
		Example: `  edge invite --region africa
  edge invite --region africa --for 7d
  edge invite --region africa --replica human,mouse --public-key publish.pub`,
		Args: noInviteArgs}

	// Every setting has a flag, so --region exists already.
	cl := newClient(c, "region", "operator-key-file")
	c.Flags().Lookup("region").Usage = "region of the new node, like africa (required)"
	lifetime := settings.DurationFlag(c.Flags(), "for", 24*time.Hour, "how long the token is valid, at most 30d")
	address := c.Flags().String("address", "",
		"`address`, with or without a port, at which the new machine reaches this node (default: its gossip address)")
	addReplicaFlags(c)

	c.RunE = func(c *cobra.Command, _ []string) error {
		name := region.Name(c.Flags().Lookup("region").Value.String())
		if name == "" {
			return cli.Usagef("an invitation is for one region; give --region africa, for example")
		}

		request := invite.Request{Region: name, For: *lifetime, Address: *address}
		if err := request.Check(); err != nil {
			return cli.Usagef("%w", err)
		}

		replica, err := inviteReplica(cl)
		if err != nil {
			return err
		}

		request.Grant, err = signGrant(cl, name)
		if err != nil {
			return err
		}

		issued := printedInvitation{Replica: replica}
		if err := changeInvitations(cl, http.MethodPost, "/invitations", request, &issued.Issued); err != nil {
			return err
		}
		return cl.print(c.OutOrStdout(), issued, func(t *tabwriter.Writer) {
			printIssued(t, issued, sameNodeFlags(c))
			if !issued.RegionExists {
				fmt.Fprint(t, cl.adviseDelegatingFirst())
			}
		})
	}

	c.AddCommand(inviteListCommand(), inviteRevokeCommand())
	return c
}

// noInviteArgs is [cli.NoArgs] with an error that does not repeat a token.
func noInviteArgs(c *cobra.Command, args []string) error {
	if invite.LooksLikeToken(strings.Join(args, "")) {
		return cli.Usagef("a token belongs to edge join")
	}
	return cli.NoArgs(c, args)
}

func changeInvitations(cl *client, method, path string, body, result any) error {
	ctx, cancel := context.WithTimeout(cl.command.Context(), inviteTimeout)
	defer cancel()

	cl.command.SetContext(ctx)
	return cl.change(cl.command, method, path, body, result)
}

// onLoopback reports whether the command contacts a node of this machine.
func (cl *client) onLoopback() bool {
	address, _ := cl.address() // an earlier request has reported any error
	host, _, _ := net.SplitHostPort(strings.TrimSuffix(strings.TrimPrefix(address, "http://"), "/"))
	return isLoopbackHost(host)
}

// signGrant returns the operator's permission to add a region, or nil if this machine cannot give it.
func signGrant(cl *client, name region.Name) ([]byte, error) {
	overview, err := fetchOverview(cl)
	if err != nil {
		return nil, err
	}

	cfg, _ := cl.config() // only the key file matters here
	if cfg.OperatorKeyFile == "" {
		return nil, nil
	}

	key, err := readSigningKey(cfg.OperatorKeyFile, overview.Trust.Keys)
	if err == nil && !overview.Trust.Keys.Has(revision.PublicKey(key)) {
		err = fmt.Errorf("the node does not trust the key in %s", cfg.OperatorKeyFile)
	}
	if err != nil && cl.given("operator-key-file") {
		return nil, fmt.Errorf("--operator-key-file: %w", err)
	} else if err != nil {
		fmt.Fprintf(cl.command.ErrOrStderr(), "edge: the invitation is not signed: %v\n", err)
		return nil, nil
	}

	grant, err := revision.NewGrant(key, overview.Trust.Network, name, time.Now())
	if err != nil {
		return nil, err
	}
	return json.Marshal(grant)
}

// printedInvitation is the output of edge invite. The node knows nothing of the replica.
type printedInvitation struct {
	invite.Issued
	Replica *invitedReplica `json:"replica,omitempty"`
}

func printIssued(t *tabwriter.Writer, i printedInvitation, sameNode string) {
	fmt.Fprintf(t, "Run this on the new machine:\n\n  edge join %s%s%s\n\n", i.Token, i.Replica.joinFlags(),
		textIf(!i.RegionExists, " --url URL --country CODE"))

	switch {
	case i.RegionExists:
		fmt.Fprintf(t, "It adds a further node to region %s.\n", i.Region)
	case i.Signed:
		fmt.Fprintf(t, "It adds region %s. URL is the region's public URL, and CODE its country, like ZA.\n", i.Region)
	default:
		fmt.Fprintf(t, "It adds region %s. CODE is its country, like ZA. The invitation lacks the operator's signature,\n"+
			"so URL must match announced.urls in network.yaml.\n", i.Region)
	}

	if !i.RegionExists {
		fmt.Fprintln(t, "In a large country, add the servers' --lat and --lon, or the region lies at the country's centre.")
	}
	if i.Replica != nil {
		i.Replica.describe(t)
	}

	host, port, _ := net.SplitHostPort(i.Address)
	fmt.Fprintf(t, "The new machine connects to TCP port %s of %s.%s\n", port, host,
		textIf(isLoopbackHost(host), " That is loopback, so it works only on this machine."))
	fmt.Fprintf(t, "The token is a secret. It works once, until %s. To withdraw it: edge invite revoke %s%s\n",
		i.Expires.UTC().Format(time.RFC3339), i.ID, sameNode)
}

func inviteListCommand() *cobra.Command {
	c := &cobra.Command{Use: "list", Short: "List this node's open invitations, and those that ended in the last week",
		Example: "  edge invite list",
		Args:    noInviteArgs}
	cl := newClient(c)

	c.RunE = func(c *cobra.Command, _ []string) error {
		var list []invite.Invitation
		if err := cl.fetch(c, "/invitations", &list); err != nil {
			return err
		}

		return cl.print(c.OutOrStdout(), list, func(t *tabwriter.Writer) {
			if len(list) == 0 {
				fmt.Fprintln(t, "This node has no invitations.")
				return
			}

			fmt.Fprintln(t, "ID\tREGION\tSTATE\tEXPIRES\tNODE")
			for _, i := range list {
				fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\n", i.ID, i.Region, i.State, i.Expires.UTC().Format(time.RFC3339),
					cmp.Or(i.Node, "-"))
			}
		})
	}
	return c
}

func inviteRevokeCommand() *cobra.Command {
	c := &cobra.Command{Use: "revoke ID", Short: "Withdraw an invitation, named by its ID or its token",
		Example: "  edge invite revoke ID",
		Args:    cli.Args(cobra.ExactArgs(1))}
	cl := newClient(c)

	c.RunE = func(c *cobra.Command, args []string) error {
		id, err := invitationID(args[0])
		if err != nil {
			return cli.Usagef("%w", err)
		}
		if err := cl.check(); err != nil {
			return err
		}

		var ended invite.Invitation
		if err := changeInvitations(cl, http.MethodDelete, "/invitations/"+id, nil, &ended); err != nil {
			return err
		}
		return cl.print(c.OutOrStdout(), ended, func(t *tabwriter.Writer) {
			fmt.Fprintf(t, "Invitation %s for region %s is %s.\n", ended.ID, ended.Region, ended.State)
		})
	}
	return c
}

// invitationID accepts an ID or a token.
func invitationID(text string) (string, error) {
	if invite.LooksLikeToken(text) {
		token, err := invite.ParseToken(text)
		return token.ID, err
	}

	id := strings.ToLower(text)
	if !invite.ValidID(id) {
		return "", errors.New("an invitation's ID has 8 hex digits; edge invite list shows them")
	}
	return id, nil
}
