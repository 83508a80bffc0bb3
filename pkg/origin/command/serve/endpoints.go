package serve

import (
	"encoding/json"
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/words"
)

func EndpointsCommand() *cobra.Command {
	var output string
	c := &cobra.Command{Use: "endpoints", Short: "List the API's endpoints", Args: cli.NoArgs,
		Long: `List all endpoints that this program has. FRESH is how long a cache may serve a
response without validating it. A running origin lists only the endpoints whose
data it has.`,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := cli.CheckOutput(output); err != nil {
				return err
			}

			catalogue, err := origin.Catalogue(origin.Config{Modules: all.Modules()})
			if err != nil {
				return err
			}
			if output == "json" {
				return writeIndented(c.OutOrStdout(), catalogue)
			}

			t := tabwriter.NewWriter(c.OutOrStdout(), 0, 0, 2, ' ', 0)
			fmt.Fprintln(t, "METHOD\tPATH\tFRESH\tSUMMARY")
			for _, e := range catalogue.Endpoints {
				for _, path := range append([]string{e.Path}, e.Aliases...) {
					fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", e.Method, path,
						words.Duration(time.Duration(e.Freshness.MaxAge)*time.Second), e.Summary)
				}
			}
			return t.Flush()
		}}

	c.Flags().StringVar(&output, "output", "table", "table, or json for the whole catalogue")
	return c
}

func OpenAPICommand() *cobra.Command {
	return &cobra.Command{Use: "openapi", Short: "Print the API's OpenAPI document", Args: cli.NoArgs,
		Long: `Print the OpenAPI 3.1 document of all endpoints, for generators of typed clients.
A running origin serves the document for its own data at /openapi.json.`,
		Example: `  origin openapi > openapi.json`,
		RunE: func(c *cobra.Command, _ []string) error {
			catalogue, err := origin.Catalogue(origin.Config{Modules: all.Modules()})
			if err != nil {
				return err
			}
			doc, err := origin.OpenAPI(catalogue, all.Modules())
			if err != nil {
				return err
			}
			return writeIndented(c.OutOrStdout(), json.RawMessage(doc))
		}}
}

func writeIndented(w io.Writer, v any) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	return enc.Encode(v)
}
