package loadcmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/cmd/origin/internal/display"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/words"
)

// parseChains parses the values of --chain.
func parseChains(values []string) (files []load.ChainFile, err error) {
	for _, value := range values {
		name, path, _ := strings.Cut(value, "=")
		if name == "" || path == "" {
			return nil, cli.Usagef("--chain %q: write the other assembly and the file, such as "+
				"hg19=hg19ToHg38.over.chain.gz", value)
		}
		files = append(files, load.ChainFile{Assembly: name, Path: path})
	}
	return files, nil
}

// chainFlags are the flags of origin load that apply when it only adds chain files.
var chainFlags = []string{"chain", "db", "species", "output", "skip-disk-check"}

// addChains adds chain files to a loaded species, and prints the report.
func addChains(c *cobra.Command, shared load.Config, values []string, output string) error {
	other := flagOutside(c, chainFlags)
	switch {
	case other != "":
		return cli.Usagef("--%s does not apply when --chain adds to a loaded species: load the species first, and "+
			"then give only --chain, --species and --db", other)
	case len(shared.Species) > 1:
		return cli.Usagef("--species %q: a chain file belongs to one species", strings.Join(shared.Species, ","))
	}

	files, err := parseChains(values)
	if err != nil {
		return err
	}

	config := load.ChainsConfig{DB: shared.DB, Species: strings.Join(shared.Species, ""), Files: files}
	report, err := load.Chains(c.Context(), config)
	if err != nil {
		return fmt.Errorf("nothing was loaded, %s is unchanged: %w", config.DB, err)
	}

	var text reportText
	fmt.Fprintf(&text, "Added to %s, assembly %s\n", report.Species, report.Assembly)
	text.chains(report.Chains)

	display.Notes(c.ErrOrStderr(), report.Notes)
	return display.Result(c.OutOrStdout(), output, report, text.String())
}

func (t *reportText) chains(files []load.ChainReport) {
	for _, f := range files {
		t.heading("Liftover from and to " + f.Assembly)
		t.count(f.Chains, words.Noun(f.Chains, "chain")+" of "+words.Count(f.Bases, "aligned base"))
		if f.Skipped > 0 {
			t.count(f.Skipped, words.Noun(f.Skipped, "chain")+" skipped, on sequences that the genome lacks")
		}
	}
}

func homologyFiles(paths []string) (files []load.HomologyFile) {
	for _, path := range paths {
		files = append(files, load.HomologyFile{Path: path})
	}
	return files
}

// homologyFlags are the flags of origin load that apply when it only adds homology files.
var homologyFlags = []string{"homologies", "db", "output", "skip-disk-check"}

// addHomologyFiles adds homology files to loaded data, and prints the report.
func addHomologyFiles(c *cobra.Command, db string, paths []string, output string) error {
	other := flagOutside(c, homologyFlags)
	if other != "" {
		return cli.Usagef("--%s does not apply when --homologies adds to loaded data: load the species first, and "+
			"then give only --homologies and --db; the files name their species", other)
	}

	p := display.NewProgress(c.ErrOrStderr())
	report, err := load.Homologies(c.Context(),
		load.HomologiesConfig{DB: db, Files: homologyFiles(paths), Progress: p.Show})
	p.End()
	if err != nil {
		return fmt.Errorf("nothing was loaded, %s is unchanged: %w", db, err)
	}

	var text reportText
	fmt.Fprintf(&text, "Added to %s\n", db)
	text.homologies(report.Homologies)

	display.Notes(c.ErrOrStderr(), report.Notes)
	return display.Result(c.OutOrStdout(), output, report, text.String())
}

// flagOutside returns the name of a given flag that is not among the allowed ones, or "".
func flagOutside(c *cobra.Command, allowed []string) (name string) {
	c.Flags().Visit(func(f *pflag.Flag) {
		if c.InheritedFlags().Lookup(f.Name) == nil && !slices.Contains(allowed, f.Name) {
			name = f.Name
		}
	})
	return name
}

func (t *reportText) homologies(parts []load.HomologyReport) {
	for _, p := range parts {
		t.heading(fmt.Sprintf("Homologies of %s, %s", p.Species, p.Collection))
		t.count(int(p.Rows), words.Noun(p.Rows, "pair")+" of genes")
		t.count(p.Partners, "other species")
	}
}
