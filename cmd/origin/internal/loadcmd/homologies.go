package loadcmd

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/cmd/origin/internal/display"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/words"
)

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
	other := ""
	c.Flags().Visit(func(f *pflag.Flag) {
		if c.InheritedFlags().Lookup(f.Name) == nil && !slices.Contains(homologyFlags, f.Name) {
			other = f.Name
		}
	})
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

	display.Notes(c.ErrOrStderr(), report.Notes)
	if output == "json" {
		return json.NewEncoder(c.OutOrStdout()).Encode(report)
	}

	var text reportText
	fmt.Fprintf(&text, "Added to %s\n", db)
	text.homologies(report.Homologies)

	_, err = io.WriteString(c.OutOrStdout(), text.String())
	return err
}

func (t *reportText) homologies(parts []load.HomologyReport) {
	for _, p := range parts {
		t.heading(fmt.Sprintf("Homologies of %s, %s", p.Species, p.Collection))
		t.count(int(p.Rows), words.Noun(p.Rows, "pair")+" of genes")
		t.count(p.Partners, "other species")
	}
}
