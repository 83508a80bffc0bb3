package ctl

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/geo"
)

// codesInLine is the number of country codes per line in the summary.
const codesInLine = 24

func countriesCommand() *cobra.Command {
	c := &cobra.Command{Use: "countries [CODE...]", Short: "Show the first and second choice of region for each country",
		Example: `  edge regions countries
  edge regions countries JP BR`,
		Args: cli.Args(cobra.ArbitraryArgs)}
	cl := newClient(c)
	c.RunE = func(c *cobra.Command, args []string) error {
		for i, code := range args {
			args[i] = strings.ToUpper(code)
			if !geo.KnownCountry(args[i]) {
				return cli.Usagef("%q is not a country code; write two letters, like JP", code)
			}
		}
		var list []status.CountryRoute
		if err := cl.fetch(c, "/route?countries=all", &list); err != nil {
			return err
		}
		if len(args) > 0 {
			list = slices.DeleteFunc(list, func(x status.CountryRoute) bool { return !slices.Contains(args, x.Country) })
		}
		return cl.print(c.OutOrStdout(), list, func(t *tabwriter.Writer) {
			fmt.Fprintln(t, "COUNTRY\tNAME\tFIRST\tSECOND\tWHY")
			for _, x := range list {
				fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\n", x.Country, x.Name, cmp.Or(x.First, "-"), cmp.Or(x.Second, "-"), x.Reason)
			}
		})
	}
	return c
}

// countrySummary prints the countries grouped by their first and second region. The second takes over if the first
// fails. The column BY tells why a region is first.
func countrySummary(t *tabwriter.Writer, list []status.CountryRoute) {
	type group struct {
		first, second region.Name
		why           string
	}
	codes := map[group][]string{}
	for _, x := range list {
		w := group{cmp.Or(x.First, "-"), cmp.Or(x.Second, "-"), "expected round trip"}
		if x.Rule != "" {
			w.why = "rule"
		} else if x.ExpectedRTT == 0 {
			w.why = x.Reason
		}
		codes[w] = append(codes[w], x.Country)
	}
	groups := slices.SortedFunc(maps.Keys(codes), func(a, b group) int {
		return cmp.Or(cmp.Compare(a.first, b.first), cmp.Compare(len(codes[b]), len(codes[a])),
			cmp.Compare(a.second, b.second), cmp.Compare(a.why, b.why))
	})
	for i, w := range groups {
		if i == 0 {
			fmt.Fprintln(t, "\nFIRST\tSECOND\tBY\tCOUNTRIES (details: edge regions countries)")
		}
		heading := fmt.Sprintf("%s\t%s\t%s", w.first, w.second, w.why)
		for part := range slices.Chunk(codes[w], codesInLine) {
			fmt.Fprintf(t, "%s\t%s\n", heading, strings.Join(part, " "))
			heading = "\t\t" // further lines leave these columns empty
		}
	}
}
