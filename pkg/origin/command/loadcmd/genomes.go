package loadcmd

import (
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/pkg/genome/load/organismsite"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/redact"
)

func GenomesCommand() *cobra.Command {
	var address, output string
	c := &cobra.Command{
		Use:   "genomes [WORD...]",
		Short: "Search the genomes that Ensembl publishes",
		Args:  cobra.ArbitraryArgs,
		Long: `Search the genomes that Ensembl publishes, for "origin load --genome".

A genome is listed if each word occurs in its scientific name, common name,
taxon ID, assembly name or accession. The closest matches come first. The first
gene set of a genome is its default.

The site's index is kept in the user's cache folder until the site changes it.`,
		Example: `  origin genomes yeast
  origin genomes human GRCh38 --output json`,
	}
	addSiteFlag(c.Flags(), &address)
	c.Flags().StringVar(&output, "output", "table", "format of the list: table or json")

	c.RunE = func(c *cobra.Command, words []string) error {
		if err := cli.CheckOutput(output); err != nil {
			return err
		}

		source, p, err := openSite(address, c.ErrOrStderr())
		if err != nil {
			return err
		}

		query := strings.Join(words, " ")
		genomes, err := source.Search(c.Context(), query)
		p.End()

		switch {
		case err != nil:
			return err
		case output == "json":
			return json.NewEncoder(c.OutOrStdout()).Encode(genomes)
		case len(genomes) == 0:
			return fmt.Errorf("no genome matches %q; try fewer words, or the scientific name", query)
		}
		return organismsite.WriteTable(c.OutOrStdout(), genomes)
	}
	return c
}

func addSiteFlag(flags *pflag.FlagSet, address *string) {
	flags.StringVar(address, "site", organismsite.DefaultURL, "`URL` of the folder with species.json and the genomes")
}

// openSite returns the site at the value of --site. It reports to stderr, and the caller ends the progress line.
func openSite(address string, stderr io.Writer) (*organismsite.Site, *display.Progress, error) {
	at, err := url.Parse(strings.TrimSuffix(address, organismsite.IndexName))
	if err != nil || at.Host == "" || (at.Scheme != "http" && at.Scheme != "https") {
		return nil, nil, cli.Usagef("--site %q: write an http(s) URL, like %s", redact.URL(address), organismsite.DefaultURL)
	}

	p := display.NewProgress(stderr)
	source := &organismsite.Site{
		URL:      at,
		Client:   &sitefetch.Client{Retrying: p.Retrying},
		Progress: p.Show,
		Note:     func(format string, args ...any) { p.PrintLine("note: "+format, args...) },
	}

	cache, err := os.UserCacheDir()
	if err == nil {
		source.Cache = filepath.Join(cache, "mirrornet", "genomes")
	}
	return source, p, nil
}
