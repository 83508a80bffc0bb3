package ctl

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"mirrornet/cmd/edge/internal/adminapi"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/status"
)

func keysCommand() *cobra.Command {
	c := &cobra.Command{Use: "keys", Short: "List, create and rotate the network's keys", Args: cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	list := &cobra.Command{Use: "list", Short: "List each node's gossip keys and the next step of a rotation",
		Long: `List each node's gossip keys by fingerprint (8 hex digits of the SHA-256).
A node encrypts with the first key in its key file.

To rotate the key, finish each step on all nodes, sending SIGHUP after each edit:

  1. Add the new key below the old key.
  2. Move the new key to the top.
  3. Remove the old key.`,
		Args: cli.NoArgs}
	a := newClient(list)
	list.RunE = func(c *cobra.Command, _ []string) error {
		var r adminapi.Status
		if err := a.status(c, &r); err != nil {
			return err
		}
		rows, advice := keyTable(r.Nodes, r.Keys)
		v := struct {
			Nodes  []keyRow `json:"nodes"`
			Advice []string `json:"advice"`
		}{rows, advice}
		return a.print(c.OutOrStdout(), v, func(t *tabwriter.Writer) {
			fmt.Fprintln(t, "NODE\tUSES\tALSO HAS\tLACKS")
			for _, k := range rows {
				uses, too := "-", "-"
				if len(k.Keys) > 0 {
					uses = k.Keys[0]
				}
				if len(k.Keys) > 1 {
					too = strings.Join(k.Keys[1:], " ")
				}
				fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", k.Node, uses, too, cmp.Or(strings.Join(k.Lacks, " "), "-"))
			}
			fmt.Fprintln(t)
			for _, line := range advice {
				fmt.Fprintln(t, line)
			}
		})
	}
	c.AddCommand(list, rotateCommand(), operatorKeyCommand())
	return c
}

func rotateCommand() *cobra.Command {
	c := &cobra.Command{Use: "rotate", Short: "Replace a key on all nodes", Args: cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	return c
}

type keyRow struct {
	Node  string   `json:"node"`
	Keys  []string `json:"keys"`            // the node encrypts with the first
	Lacks []string `json:"lacks,omitempty"` // keys that other nodes encrypt with
}

// keyTable returns the keys that each node has and lacks, and advice on the next step of a key rotation.
func keyTable(nodes []status.Node, holders []adminapi.KeyHolder) (rows []keyRow, advice []string) {
	users, owners := map[string][]string{}, map[string]int{}
	var silent, dead []string
	for _, n := range nodes {
		if n.Membership == "dead" {
			dead = append(dead, n.Name)
		}
		if n.Membership != "alive" && n.Membership != "suspect" && !n.Self {
			continue
		}
		row := keyRow{Node: n.Name}
		if i := slices.IndexFunc(holders, func(h adminapi.KeyHolder) bool { return h.Node == n.Name }); i >= 0 {
			row.Keys = holders[i].Keys
		}
		if len(row.Keys) == 0 {
			silent = append(silent, n.Name)
		} else {
			users[row.Keys[0]] = append(users[row.Keys[0]], n.Name)
		}
		for _, k := range row.Keys {
			owners[k]++
		}
		rows = append(rows, row)
	}
	if len(owners) == 0 {
		return rows, []string{"No node reports a key: gossip is not encrypted. This is allowed only on loopback."}
	}
	used := slices.Sorted(maps.Keys(users))
	for i := range rows {
		for _, k := range used {
			if len(rows[i].Keys) > 0 && !slices.Contains(rows[i].Keys, k) {
				rows[i].Lacks = append(rows[i].Lacks, k)
				advice = append(advice,
					fmt.Sprintf("%s cannot decrypt gossip from %s: add key %s to its gossip.key_file and send it HUP.",
						rows[i].Node, strings.Join(users[k], ", "), k))
			}
		}
	}
	if silent != nil {
		advice = append(advice, fmt.Sprintf("The keys of %s are not known yet. Do not remove any key.",
			strings.Join(silent, ", ")))
	}
	if dead != nil {
		advice = append(advice,
			fmt.Sprintf("%s cannot be reached: down, or sharing no key with the other nodes. "+
				"Compare the gossip.key_file there before you remove any key.", strings.Join(dead, ", ")))
	}
	return rows, append(advice, rotationAdvice(owners, used, len(rows), silent == nil)...)
}

// rotationAdvice describes the state of a key rotation. owners counts the nodes that have each key, and used lists the
// keys that nodes encrypt with.
func rotationAdvice(owners map[string]int, used []string, nodes int, allReported bool) (advice []string) {
	for _, k := range slices.Sorted(maps.Keys(owners)) {
		if slices.Contains(used, k) {
			continue
		}
		switch {
		case owners[k] == nodes:
			advice = append(advice,
				fmt.Sprintf("All nodes have %s and none uses it: if it is the new one, "+
					"move it to the top everywhere and send HUP; if it is the old one, remove it.", k))
		case allReported:
			advice = append(advice,
				fmt.Sprintf("%d of %d nodes have %s and none uses it: if it is the new one, "+
					"add it to the other nodes before any node uses it.", owners[k], nodes, k))
		}
	}
	switch {
	case len(used) == 1 && allReported:
		advice = append(advice, fmt.Sprintf("%s %s.", allNodes(nodes, "use"), used[0]))
	case len(used) > 1:
		advice = append(advice,
			fmt.Sprintf("Nodes use %d keys: a rotation is under way. Do not remove a key until all nodes use the same one.",
				len(used)))
	}
	return advice
}
