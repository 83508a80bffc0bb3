package ctl

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/dashboard/network"
	"mirrornet/pkg/edge/problems"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/words"
)

func regionsCommand() *cobra.Command {
	c := &cobra.Command{Use: "regions", Short: "List the regions, their data and any problems, or change the regions",
		Example: `  edge regions
  edge regions export network
  edge regions apply network --dry-run`,
		Args: cli.NoArgs}
	cl := newClient(c)
	c.RunE = func(c *cobra.Command, _ []string) error {
		var r adminapi.Status
		if err := cl.fetch(c, "/status.json?fresh", &r); err != nil {
			return err
		}
		var countries []status.CountryRoute
		if err := cl.fetch(c, "/route?countries=all", &countries); err != nil {
			countries = nil // the regions are worth showing without them
		}
		v := struct {
			Revision      string           `json:"revision"`
			Regions       []status.Region  `json:"regions"`
			Nodes         []status.Node    `json:"nodes"`
			Announcements []region.Outcome `json:"announcements,omitempty"`
			Drains        []drain.Drain    `json:"drains,omitempty"`
			Problems      []string         `json:"region_problems,omitempty"`

			Countries []status.CountryRoute `json:"countries,omitempty"`
			Applied   string                `json:"applied_revision,omitempty"`
			Denials   []status.Denial       `json:"denials,omitempty"`

			Data []network.RegionData `json:"data,omitempty"`
			List problems.List        `json:"problems,omitempty"`
		}{r.Revision, r.Regions, r.Nodes, r.Announcements, r.Drains, r.Problems, countries, r.Applied, r.Denials,
			network.DataOfRegions(r.Report), r.List()}
		return cl.print(c.OutOrStdout(), v, func(t *tabwriter.Writer) {
			regionsTable(t, r)
			if len(r.Regions) != 1 || r.Regions[0].URL != "" { // a single edge serves every country
				countrySummary(t, countries)
			}

			// These come last, so that they stay on the screen.
			printRejectedFiles(t, r)
			printProblems(t, r)
		})
	}
	c.AddCommand(schemaCommand(), addCommand(), replayCommand(), countriesCommand(),
		applyCommand(), historyCommand(), rollbackCommand(), exportCommand(), removeCommand())
	return c
}

func regionsTable(t *tabwriter.Writer, r adminapi.Status) {
	drained := map[string]string{}
	for _, d := range r.Drains {
		drained[string(d.Kind)+" "+d.Name] = d.String()
	}
	fmt.Fprintln(t, "REGION\tSTATE\tNODES\tURL\tFROM\tWHY")
	for _, g := range r.Regions {
		// FROM tells what defines the region: its file, only its nodes, or the default of a single edge.
		from, why := "file", g.Why
		if g.Announced {
			from = "announced"
		} else if g.URL == "" {
			g.URL, from = "any", "default"
		}
		if d := drained["region "+string(g.Name)]; d != "" {
			if strings.HasPrefix(d, why) { // why only repeats the end of the drain
				why = "drained " + d
			} else {
				why = "drained " + d + "; " + why
			}
		}
		fmt.Fprintf(t, "%s\t%s\t%d\t%s\t%s\t%s\n", g.Name, g.Condition(), g.Nodes, g.URL, from, why)
	}

	dataTable(t, r)
	revisionsTable(t, r)
	if absent := absentNodes(r.Nodes); absent != nil {
		fmt.Fprintf(t, "Absent, and not counted: %s. See edge members.\n", strings.Join(absent, ", "))
	}
	for _, n := range r.Nodes {
		if isSilent(n) && !r.Differs(&n) {
			fmt.Fprintf(t, "%s does not respond, and is not counted.\n", n.Name)
		}
	}
	if r.Applied != "" {
		fmt.Fprintln(t, explainHash(r))
	}

	for i, o := range withNotes(r.Announcements) {
		if i == 0 {
			fmt.Fprintln(t, "\nNODE\tREGION\tANNOUNCES\tUSED\tWHY")
		}
		for j, note := range o.Notes {
			if j == 0 {
				fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\n", o.Node, o.Region, o.Digest, o.Use, note)
			} else {
				fmt.Fprintf(t, "\t\t\t\t%s\n", note)
			}
		}
	}
}

func printRejectedFiles(t *tabwriter.Writer, r adminapi.Status) {
	for i, p := range r.Problems {
		if i == 0 {
			fmt.Fprintln(t, "\nThe current region files are invalid, so the last valid ones stay in use:")
		}
		fmt.Fprintln(t, p)
	}
}

// dataTable prints the data that each region serves.
func dataTable(t *tabwriter.Writer, r adminapi.Status) {
	hasDatasets := len(r.Datasets) > 0

	for i, d := range network.DataOfRegions(r.Report) {
		if i == 0 {
			fmt.Fprintf(t, "\nREGION\t%sRELEASE\tSERIAL\tREPLICA\n", textIf(hasDatasets, "DATASET\t"))
		}

		dataset := textIf(hasDatasets, cmp.Or(string(d.Dataset), "-")+"\t")
		fmt.Fprintf(t, "%s\t%s%s\t%s\t%s\n", d.Region, dataset, d.ReleaseText(), d.SerialText(r.Time),
			d.ReplicasText(r.Time))
	}
}

// printProblems prints the list of problems, as a paragraph.
func printProblems(t *tabwriter.Writer, r adminapi.Status) {
	for i, p := range r.List() {
		if i == 0 {
			fmt.Fprintln(t)
		}
		fmt.Fprintln(t, "warning:", p)
	}
}

// explainHash relates the hash that nodes report to the numbered revision that edge regions apply printed.
func explainHash(r adminapi.Status) string {
	return fmt.Sprintf("%s is the hash of the regions in force. This node has them from revision %s in "+
		"edge regions history.", r.Revision, r.Applied)
}

// isSilent reports whether a node answers neither gossip nor probes, but is not yet declared absent.
func isSilent(n status.Node) bool { return n.Membership == "suspect" && n.State == "unreachable" }

// withNotes returns the announcements that have notes.
func withNotes(list []region.Outcome) (out []region.Outcome) {
	for _, o := range list {
		if len(o.Notes) > 0 {
			out = append(out, o)
		}
	}
	return out
}

// revisionsTable prints which nodes run which revision.
func revisionsTable(t *tabwriter.Writer, r adminapi.Status) {
	order, nodes := []string{r.Revision}, map[string][]string{}
	var unknown []string
	for _, n := range r.Nodes {
		revision := r.Revision
		switch there := n.Membership == "alive" || n.Membership == "suspect"; {
		case r.Differs(&n):
			revision = n.Revision
		case isSilent(n):
			continue
		case n.Self, there && n.Revision == revision:
		case there: // the node has just joined or has not reported a revision
			unknown = append(unknown, n.Name)
			continue
		default:
			continue
		}
		if !slices.Contains(order, revision) {
			order = append(order, revision)
		}
		nodes[revision] = append(nodes[revision], n.Name)
	}

	same := len(nodes[r.Revision])
	switch {
	case len(order) == 1 && len(unknown) == 0:
		fmt.Fprintf(t, "\n%s revision %s.\n", allNodes(same, "run"), r.Revision)
		return
	case len(order) == 1:
		fmt.Fprintf(t, "\nRevision %s is on %s; the revision of %s is not known yet.\n",
			r.Revision, words.Count(same, "node"), strings.Join(unknown, ", "))
		return
	}

	fmt.Fprintln(t, "\nNodes report different revisions. That is normal for some seconds after a change.\n"+
		"If it lasts, compare their region files, especially network.yaml, or use edge regions apply:\nREVISION\tNODES")
	for _, revision := range order {
		fmt.Fprintf(t, "%s%s\t%s\n", revision, textIf(revision == r.Revision, " (asked)"), strings.Join(nodes[revision], " "))
	}
	if len(unknown) > 0 {
		fmt.Fprintf(t, "not known yet\t%s\n", strings.Join(unknown, " "))
	}
}

// allNodes begins a sentence like "All 3 nodes run". verb is in the plural.
func allNodes(n int, verb string) string {
	if n == 1 {
		return "The only node " + verb + "s"
	}
	return fmt.Sprintf("All %d nodes %s", n, verb)
}

func schemaCommand() *cobra.Command {
	c := &cobra.Command{Use: "schema", Short: "Print the JSON Schema of region files, for editors and CI",
		Example: `  edge regions schema > region.schema.json
  edge regions schema --network > network.schema.json`,
		Args: cli.NoArgs}
	ofNetwork := c.Flags().Bool("network", false, "print the schema of network.yaml instead")
	c.RunE = func(c *cobra.Command, _ []string) error {
		text := region.RegionSchema()
		if *ofNetwork {
			text = region.NetworkSchema()
		}
		_, err := c.OutOrStdout().Write(text)
		return err
	}
	return c
}
