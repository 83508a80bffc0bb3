package loadcmd

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/load/urlfile"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/origin/memlimit"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/words"
)

// parseChains parses the values of --chain.
func parseChains(values []string) (files []load.ChainFile, err error) {
	for _, value := range values {
		name, path, _ := strings.Cut(value, "=")
		if name == "" || path == "" || urlfile.Is(value) {
			return nil, cli.Usagef("--chain %q: write the other assembly and the file, such as "+
				"hg19=hg19ToHg38.over.chain.gz", redact.URL(value))
		}
		files = append(files, load.ChainFile{Assembly: name, Path: path})
	}
	return files, nil
}

// adds reports whether the command names files that a loaded species can get.
func (g *genomeFlags) adds() bool {
	return g.hasLargeAdditions() || len(g.chains) > 0 || len(g.homologies) > 0
}

// hasLargeAdditions reports whether the command names files whose disk space is estimated.
func (g *genomeFlags) hasLargeAdditions() bool {
	return g.config.Variants != "" || len(g.config.MoreXrefs) > 0 || g.config.Descriptions != ""
}

// additionFlags are the flags of origin load that apply when it adds to a loaded species.
var additionFlags = strings.Fields("variants xrefs descriptions chain homologies species db output dry-run " +
	"skip-disk-check replace-older keep-older source connections")

// addedFiles returns the configuration for the files that the command adds to db, without their species.
func (g *genomeFlags) addedFiles(db string) (config load.AddConfig, err error) {
	config = load.AddConfig{DB: db, Xrefs: g.config.MoreXrefs, Descriptions: g.config.Descriptions,
		Homologies: homologyFiles(g.homologies), Source: g.config.Source, Older: g.older(), Downloads: g.config.Downloads}
	if g.config.Variants != "" {
		config.Variants = append([]string{g.config.Variants}, g.config.MoreVariants...)
	}

	config.Chains, err = parseChains(g.chains)
	return config, err
}

func (g *genomeFlags) older() vcfscan.Older {
	switch {
	case g.replacesOlder:
		return vcfscan.ReplaceOlder
	case g.keepsOlder:
		return vcfscan.KeepOlder
	}
	return vcfscan.RefuseOlder
}

// addition returns the configuration for files that a loaded species gets.
func (g *genomeFlags) addition(c *cobra.Command, shared load.Config, disk diskFlags) (load.AddConfig, error) {
	config, err := g.addedFiles(shared.DB)
	config.Species = strings.Join(shared.Species, ",")

	other := flagOutside(c, additionFlags)
	switch {
	case other != "":
		return config, cli.Usagef("--%s does not apply when --variants, --xrefs, --descriptions, --chain or "+
			"--homologies adds to a loaded species: leave it out, or load the genome again with --annotation or --genome",
			other)
	case len(shared.Species) > 1:
		return config, cli.Usagef("--species %q: an added file belongs to one species", config.Species)
	case disk.dryRun && !g.hasLargeAdditions():
		return config, cli.Usagef("--dry-run does not apply to --chain and --homologies, whose space is not estimated")
	}
	return config, err
}

// errDryRun ends a load after its estimate.
var errDryRun = errors.New("dry run")

// addToLoaded adds files to a loaded species, and prints the progress and the report.
func (g *genomeFlags) addToLoaded(c *cobra.Command, shared load.Config, disk diskFlags, output string) error {
	config, err := g.addition(c, shared, disk)
	if err != nil {
		return err
	}

	var estimate load.Disk
	config.CheckDisk = func(d load.Disk) error {
		estimate = d
		if disk.dryRun {
			return errDryRun
		}
		return disk.check(c.ErrOrStderr(), config.DB, d)
	}

	report, err := runAddition(c, config)
	switch {
	case errors.Is(err, errDryRun):
		return printEstimate(c.OutOrStdout(), output, estimate)
	case err != nil:
		return fmt.Errorf("nothing was loaded, %s is unchanged: %w", config.DB, err)
	}

	return display.Result(c.OutOrStdout(), output, report, describeAddition(config.DB, report))
}

// runAddition adds the files, and prints the progress and the notes.
func runAddition(c *cobra.Command, config load.AddConfig) (load.AddReport, error) {
	stopGoverning := memlimit.GovernGenomeLoad()
	defer stopGoverning()

	p := display.NewProgress(c.ErrOrStderr())
	config.Progress = p.Show

	report, err := load.Add(c.Context(), config)
	p.End()

	display.Notes(c.ErrOrStderr(), report.Notes)
	return report, err
}

func describeAddition(db string, r load.AddReport) string {
	var text reportText
	if r.Species == "" {
		fmt.Fprintf(&text, "Added to %s\n", db)
	} else {
		fmt.Fprintf(&text, "Added to %s, assembly %s\n", r.Species, r.Assembly)
	}

	text.xrefs(r.Xrefs)
	if r.Descriptions > 0 {
		text.count(r.Descriptions, words.Noun(r.Descriptions, "description")+" of genes")
	}
	if r.Variants != nil {
		text.variants(*r.Variants)
	}
	if len(r.KeptVariants) > 0 {
		text.list(r.KeptVariants, words.Noun(len(r.KeptVariants), "earlier file stays", "earlier files stay"))
	}
	text.chains(r.Chains)
	text.homologies(r.Homologies)
	return text.String()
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
