package ctl

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/words"
)

func keysCommand() *cobra.Command {
	c := &cobra.Command{Use: "keys", Short: "List, create and rotate the network's keys", Args: cli.NoArgs,
		Example: `  edge keys list
  edge keys rotate gossip`,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}

	list := &cobra.Command{Use: "list", Short: "List each node's gossip keys",
		Long: `List each node's gossip keys by fingerprint (8 hex digits of the SHA-256).
A node sends with one key, and accepts all that it has. Absent members are named,
because their keys are unknown. edge keys rotate gossip replaces the key.`,
		Example: "  edge keys list",
		Args:    cli.NoArgs}
	cl := newClient(list)

	list.RunE = func(c *cobra.Command, _ []string) error {
		var r adminapi.Status
		if err := cl.status(c, &r); err != nil {
			return err
		}

		rows, advice := keyTable(r.Report, r.Keys, sameNodeFlags(c))
		v := struct {
			Nodes  []keyRow `json:"nodes"`
			Absent []string `json:"absent,omitempty"`
			Advice []string `json:"advice"`
		}{rows, absentNodes(r.Nodes), advice}

		return cl.print(c.OutOrStdout(), v, func(t *tabwriter.Writer) {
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
			for _, name := range v.Absent {
				fmt.Fprintf(t, "%s\tabsent\t?\t?\n", name)
			}

			fmt.Fprintln(t)
			for _, line := range advice {
				fmt.Fprintln(t, line)
			}
		})
	}

	c.AddCommand(list, rotateCommand(), exportKeysCommand(), operatorKeyCommand(), metricsTokenCommand())
	return c
}

func rotateCommand() *cobra.Command {
	c := &cobra.Command{Use: "rotate", Short: "Replace a key on all nodes", Args: cli.NoArgs,
		Example: `  edge keys rotate gossip
  edge keys rotate operator`,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	c.AddCommand(rotateGossipCommand(), rotateOperatorCommand())
	return c
}

type keyRow struct {
	Node  string   `json:"node"`
	Keys  []string `json:"keys"`            // the node encrypts with the first
	Lacks []string `json:"lacks,omitempty"` // keys that other nodes encrypt with
}

// keyTable returns the keys that each node has and lacks, and advice on the next step of a key rotation.
func keyTable(report status.Report, holders []adminapi.KeyHolder, sameNode string) (rows []keyRow, advice []string) {
	users, owners := map[string][]string{}, map[string]int{}
	var silent []string

	for _, n := range report.Nodes {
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
					fmt.Sprintf("%s cannot decrypt gossip from %s: it lacks key %s. "+
						"Give it the key file that edge keys export writes there, and run edge reload.",
						rows[i].Node, strings.Join(users[k], ", "), k))
			}
		}
	}

	if silent != nil {
		advice = append(advice, fmt.Sprintf("The keys of %s are not known yet. Do not remove any key.",
			strings.Join(silent, ", ")))
	}
	absent := absentNodes(report.Nodes)
	if absent != nil {
		advice = append(advice, fmt.Sprintf("The keys of %s are unknown: absent, or sharing no key with the others. "+
			"Do not change or remove the key in use. "+
			"For a node that will not return, run: edge members forget NAME%s", strings.Join(absent, ", "), sameNode))
	}

	if report.Alone && absent == nil {
		advice = append(advice, fmt.Sprintf("%s has not joined its network, so the keys of the other nodes are unknown. "+
			"If they have rotated theirs, give it the key file that edge keys export writes there, and run edge reload.",
			report.Node))
	}

	allReported := silent == nil && absent == nil && !report.Alone
	return rows, append(advice, rotationAdvice(owners, used, len(rows), allReported)...)
}

// absentNodes returns the members that are stopped or unreachable.
func absentNodes(nodes []status.Node) (names []string) {
	for _, n := range nodes {
		if n.Absent || n.Membership == "dead" {
			names = append(names, n.Name)
		}
	}
	return names
}

// rotationAdvice describes the state of a key rotation. owners counts the nodes that have each key, and used lists the
// keys that nodes encrypt with.
func rotationAdvice(owners map[string]int, used []string, nodes int, allReported bool) (advice []string) {
	switch {
	case len(used) > 1:
		return []string{fmt.Sprintf("Nodes use %d keys: a rotation is under way. "+
			"Do not remove a key until all nodes use the same one.", len(used))}
	case allReported:
		advice = append(advice, fmt.Sprintf("%s %s.", allNodes(nodes, "use"), used[0]))
	}

	for _, k := range slices.Sorted(maps.Keys(owners)) {
		if k != used[0] {
			advice = append(advice, fmt.Sprintf("%s is also accepted, by %s. "+
				"If that lasts, edge keys rotate gossip brings all nodes to one key.", k, words.Count(owners[k], "node")))
		}
	}
	return advice
}
