package loadcmd

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/origin/flagvalue"
	"mirrornet/pkg/origin/memlimit"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/redact"
)

// genomeFlags are the flags of origin load that describe an annotated genome.
type genomeFlags struct {
	config                    load.GenomeConfig
	geneticCodes              []string
	chains                    []string
	homologies                []string
	site                      siteFlags
	replacesOlder, keepsOlder bool
	genomeOnly                *pflag.FlagSet
}

func (g *genomeFlags) add(all *pflag.FlagSet) {
	flags := pflag.NewFlagSet("genome", pflag.ContinueOnError)
	c := &g.config

	flagvalue.SplitFiles(flags, &c.Annotation, &c.MoreAnnotations, "annotation", "GFF3 or GTF file of one species")
	flagvalue.SplitFiles(flags, &c.FASTA, &c.MoreFASTA, "fasta",
		"the genome's sequences, unless the annotation has a ##FASTA section")
	flags.StringVar(&c.Assembly, "assembly", "", "name of the annotation's assembly, such as GRCh38")
	flagvalue.SplitFiles(flags, &c.Proteins, &c.MoreProteins, "proteins",
		"FASTA file of the publisher's proteins, to check the translations")
	flags.StringVar(&c.Descriptions, "descriptions", "",
		"Ensembl's GFF3 file, for the descriptions of genes that its GTF file lacks")
	flags.StringArrayVar(&c.MoreXrefs, "xrefs", nil,
		"table of cross-references, like Ensembl's xref.tsv.gz or MANE's summary.txt.gz; can be repeated")
	flagvalue.SplitFiles(flags, &c.Variants, &c.MoreVariants, "variants", "VCF file of known variants")
	flags.StringVar(&c.Source, "source", "",
		"`name` for the data of --variants, such as cases; results show it, and give its frequencies as NAME_AF")
	flags.BoolVar(&g.replacesOlder, "replace-older", false,
		"remove each loaded VCF file that is an older version of one of --variants")
	flags.BoolVar(&g.keepsOlder, "keep-older", false, "serve such a file beside the new one")
	flags.StringSliceVar(&g.geneticCodes, "genetic-code", nil,
		"NCBI's genetic code where the files imply none, such as 6; SEQUENCE=N sets that of one sequence")
	flags.BoolVar(&c.AllowMissingSequences, "allow-missing-sequences", false,
		"leave out the genes on sequences that the FASTA file lacks, instead of failing")
	flags.BoolVar(&c.AllowFaultyTranscripts, "allow-faulty-transcripts", false,
		"leave out transcripts whose rows contradict each other, even if they are over 1 % and more than ten")

	g.site.add(flags)

	g.genomeOnly = flags
	all.AddFlagSet(flags)
	all.StringArrayVar(&g.chains, "chain", nil,
		"NAME=FILE: a chain file from the assembly NAME to the loaded one, for liftover; may be repeated")
	flagvalue.Files(all, &g.homologies, "homologies", "one of Ensembl's Compara.*.homologies.tsv.gz, for BioMart")
}

// given reports whether the command loads a genome instead of dumps.
func (g *genomeFlags) given() bool { return g.config.Annotation != "" || g.site.genome != "" }

// dumpFlags are the flags of origin load that apply only to dumps.
var dumpFlags = []string{"from", "kinds", "allow-missing-tables", "skip-transcript-variation", "skip-tracks"}

// checkNotMixed refuses a mix of the flags for dumps and those for a genome.
func (g *genomeFlags) checkNotMixed(all *pflag.FlagSet) error {
	var forGenome, forDumps string
	all.Visit(func(f *pflag.Flag) {
		switch {
		case g.genomeOnly.Lookup(f.Name) != nil && forGenome == "" && !slices.Contains(additionFlags, f.Name):
			forGenome = f.Name
		case slices.Contains(dumpFlags, f.Name):
			forDumps = f.Name
		}
	})

	// A dump has its own descriptions.
	if all.Changed("descriptions") {
		forGenome = "descriptions"
	}

	if forGenome != "" && forDumps != "" {
		return cli.Usagef("--%s is for an annotated genome and --%s for dumps: load one after the other", forGenome,
			forDumps)
	}
	if err := g.checkOlder(all); err != nil {
		return err
	}
	return g.site.check(all, g.hasURLs())
}

// checkOlder refuses --source, --replace-older and --keep-older where they would not do what they say.
func (g *genomeFlags) checkOlder(all *pflag.FlagSet) error {
	hasVariants := g.config.Variants != "" || g.site.withVariants

	switch {
	case g.replacesOlder && g.keepsOlder:
		return cli.Usagef("--replace-older and --keep-older exclude each other: give one")
	case (g.replacesOlder || g.keepsOlder) && !hasVariants:
		return cli.Usagef("--replace-older and --keep-older need --variants FILE")
	case !all.Changed("source"):
		return nil
	case !hasVariants:
		return cli.Usagef("--source names the files of --variants, so it needs --variants FILE")
	}

	if err := vcfstore.CheckSource(g.config.Source); err != nil {
		return cli.Usagef("--source %q: %w", redact.URL(g.config.Source), err)
	}
	return nil
}

// complete returns the configuration, with the flags that loads of dumps share.
func (g *genomeFlags) complete(shared load.Config) (load.GenomeConfig, error) {
	c := g.config
	c.DB = shared.DB
	c.Replace = shared.Replace
	c.Release = shared.Release
	c.Older = g.older()

	c.Species = strings.Join(shared.Species, ",")
	if len(shared.Species) > 1 {
		return c, cli.Usagef("--species %q: an annotation has one species, such as homo_sapiens", c.Species)
	}

	chains, err := parseChains(g.chains)
	if err != nil {
		return c, err
	}
	c.Chains, c.Homologies = chains, homologyFiles(g.homologies)

	c.GeneticCodes = map[string]int{}
	for _, text := range g.geneticCodes {
		equals := strings.LastIndexByte(text, '=')
		code, err := strconv.Atoi(strings.TrimSpace(text[equals+1:]))

		switch {
		case err != nil || code < 1:
			return c, cli.Usagef("--genetic-code %q: write NCBI's number, such as 11, or a sequence and its number, "+
				"such as MT=2", text)
		case equals < 0:
			c.GeneticCode = code
		default:
			c.GeneticCodes[strings.TrimSpace(text[:equals])] = code
		}
	}
	return c, nil
}

// plan returns the genome to download, or nil for local files, and the disk space of the load.
func (g *genomeFlags) plan(c *cobra.Command, config load.GenomeConfig) (*siteGenome, load.Disk, error) {
	if g.site.genome == "" {
		disk, err := load.EstimateGenome(config, nil)
		return nil, disk, err
	}

	remote, err := g.site.find(c, config.DB)
	if err != nil {
		return nil, load.Disk{}, err
	}
	disk, err := remote.estimate(c.Context(), config)
	return remote, disk, err
}

// checkKeepsVariants ends a dry run whose load would fail to keep the species' variants.
func (g *genomeFlags) checkKeepsVariants(c *cobra.Command, config load.GenomeConfig, remote *siteGenome) error {
	if g.site.withVariants {
		return nil
	}

	if remote != nil {
		nameGenome(&config, remote.request.Genome)
	}
	return load.CheckKeepsVariants(c.Context(), config)
}

// load loads the genome, and prints its progress and its report.
func (g *genomeFlags) load(c *cobra.Command, shared load.Config, disk diskFlags, output string) error {
	config, err := g.complete(shared)
	if err != nil {
		return err
	}

	remote, estimate, err := g.plan(c, config)
	if err != nil {
		return fmt.Errorf("nothing was loaded, %s is unchanged: %w", config.DB, err)
	}
	display.Notes(c.ErrOrStderr(), []string{leftOutOfAnnotations})

	if disk.dryRun {
		if err := g.checkKeepsVariants(c, config, remote); err != nil {
			return err
		}
		return printEstimate(c.OutOrStdout(), output, estimate)
	}
	if err := disk.check(c.ErrOrStderr(), config.DB, estimate); err != nil {
		return err
	}

	if remote != nil {
		if err := remote.download(c.Context(), &config); err != nil {
			return err
		}
	}

	stopGoverning := memlimit.GovernGenomeLoad()
	defer stopGoverning()

	p := display.NewProgress(c.ErrOrStderr())
	config.Progress = p.Show

	report, err := load.Genome(c.Context(), config)
	p.End()
	if err != nil {
		return fmt.Errorf("nothing was loaded, %s is unchanged: %w", config.DB, err)
	}

	display.Notes(c.ErrOrStderr(), report.Notes)
	return printGenomeReport(c.OutOrStdout(), output, report, time.Since(p.Start))
}
