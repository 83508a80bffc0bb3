// Package loadcmd holds origin load and origin genomes: their flags and reports. Package genomedb/load does the work.
package loadcmd

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/autoload"
	"mirrornet/pkg/origin/flagvalue"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/flaggroup"
	"mirrornet/pkg/util/redact"
)

// flagGroups orders the help by what the user wants to do, the usual things first.
var flagGroups = []flaggroup.Group{
	{Title: "For every load", Flags: "db species release replace dry-run skip-disk-check accept-stale-checksums " +
		"connections output"},
	{Title: "Load your own files",
		Flags: "annotation fasta assembly proteins genetic-code allow-missing-sequences " +
			"allow-faulty-transcripts"},
	downloadGroup,
	dumpsGroup,
	{Title: "Add to a genome, in its load or later", Flags: "variants source replace-older keep-older xrefs " +
		"descriptions chain homologies"},
}

func Command() *cobra.Command {
	var cfg load.Config
	var genome genomeFlags
	var disk diskFlags
	var output string

	c := &cobra.Command{
		Use:   "load (--species NAME | --annotation FILE --fasta FILE | --genome NAME | --from DIR|URL) --db DIR/",
		Short: "Load a genome's annotation, or Ensembl database dumps, into a data folder",
		Args:  cli.NoArgs,
		Long: `--annotation loads one species from a GFF3 or GTF file and its FASTA file, each
plain, gzip or bgzip. --species and --assembly are needed unless the files name
them. The report lists what was inferred or skipped. Any FILE may be an http or
https URL.

` + downloadHelp + `

` + dumpsHelp + `

--variants, --xrefs, --chain and --homologies go with any load of one species.
On their own, they add to a loaded species and change nothing else. So does
--descriptions, for a genome from a GTF file. --chain takes a UCSC or Ensembl
chain file, for liftover. --homologies takes Ensembl's TSV files, for BioMart; a
pair of species needs the files of both.

A VCF file replaces the one from the same path or URL. If the load finds another
older version, it needs --replace-older or --keep-older. That is an earlier
ClinVar, a file of the same --source on the same sequence, or one whose path
differs only by a date or a version.

Loading a genome again replaces it, and its --variants replace those of the
earlier genome's load. Its chains, homologies and other VCF files stay, and the
report names all that is dropped or changed.

A new --db becomes a data folder, which "origin data" manages. If its last part
contains .sqlite or .db and no / follows, it becomes a single genome file, which
is larger and is rewritten by each load. An existing --db keeps its kind. Its
data changes only when the load is complete, and its other databases stay.

The load stops at the start if its estimated disk space is not free. After an
interruption or an error, run the same command: downloads and dumps resume.`,
		Example: `  origin load --annotation genes.gff3.gz --fasta genome.fa.gz --species my_species --assembly v1 --db data/
  origin load --genome GCA_000146045.2 --db data/
  origin load --variants cases.vcf.gz --source cases --species human --db data/
  origin load --variants https://ftp.ncbi.nlm.nih.gov/pub/clinvar/vcf_GRCh38/clinvar.vcf.gz --replace-older --species human --db data/
  origin load --chain hg19=hg19ToHg38.over.chain.gz --species human --db data/
`,
	}
	addDumpExamples(c)

	c.Flags().StringVar(&cfg.DB, "db", "", "data folder, or single genome file, to create or extend (required)")
	c.Flags().BoolVar(&cfg.Replace, "replace", false, "discard the databases that --db already has")
	c.Flags().StringSliceVar(&cfg.Species, "species", nil,
		"the species to load or to add to, such as human; dumps take several, and multi for the cross-species databases")
	c.Flags().IntVar(&cfg.Release, "release", 0, "the annotation's Ensembl release, or the one to load from dumps")
	c.Flags().StringVar(&output, "output", "table", "format of the summary: table or json")
	c.Flags().Bool("accept-stale-checksums", false,
		"load a download that differs from the site's checksum, if it is a whole gzip file and two downloads are alike")
	new(flagvalue.Connections).Add(c.Flags())
	addDumpFlags(c, &cfg)
	genome.add(c.Flags())
	disk.add(c.Flags())
	flaggroup.Set(c, flagGroups)
	flaggroup.Shorten(c, flaggroup.Usual{Paragraphs: 3,
		Flags: "db species annotation fasta assembly variants genome from release kinds dry-run"})

	c.PostRun = func(c *cobra.Command, _ []string) { NoteUnpublished(c.ErrOrStderr(), cfg.DB) }
	c.RunE = func(c *cobra.Command, _ []string) error {
		isByName := len(cfg.Species) > 0 && flagOutside(c, byNameFlags) == ""
		if isByName {
			cfg.From = autoload.DefaultSite
		}

		hasInput := cfg.From != "" || genome.given() || genome.adds()
		if cfg.DB == "" || !hasInput {
			return cli.Usagef("load requires --db DIR/ and one of --species NAME, --from DIR|URL, " +
				"--annotation FILE or --genome NAME; --replace needs one of the last three; " +
				"--variants, --xrefs, --descriptions, --chain or --homologies and --db DIR/ add to a loaded species")
		}
		if err := checkLoad(cfg, output); err != nil {
			return err
		}
		if err := genome.checkNotMixed(c.Flags()); err != nil {
			return err
		}
		if err := genome.planDownloads(c, cfg.DB); err != nil {
			return err
		}

		if isByName {
			return loadByName(c, cfg, disk, output)
		}
		if genome.given() {
			return genome.load(c, cfg, disk, output)
		}
		if genome.adds() && cfg.From != "" {
			return genome.loadDumpsAndAdd(c, cfg, disk, output)
		}
		if genome.adds() {
			return genome.addToLoaded(c, cfg, disk, output)
		}
		return loadDumps(c, cfg, disk, output)
	}
	return c
}

func checkLoad(cfg load.Config, output string) error {
	if scheme, _, isURL := strings.Cut(cfg.From, "://"); isURL && scheme != "http" && scheme != "https" {
		return cli.Usagef("--from %q: write a folder or an http(s) URL, like https://ftp.ensembl.org/pub/",
			redact.URL(cfg.From))
	}
	if err := flagvalue.CheckParent(cfg.DB); err != nil {
		return err
	}
	if cfg.Release < 0 {
		return cli.Usagef("--release %d: releases are numbers such as 115", cfg.Release)
	}
	return cli.CheckOutput(output)
}

// globFlags are the flags of origin load that a shell pattern may follow.
var globFlags = []string{"--variants", "--fasta", "--proteins", "--xrefs", "--annotation", "--homologies"}

// RepeatBeforeGlobs turns "--variants a b" into "--variants a --variants b". origin load has no other arguments.
func RepeatBeforeGlobs(args []string) (out []string) {
	flag, hasValue := "", false

	for _, arg := range args {
		switch {
		case strings.HasPrefix(arg, "-"):
			flag, _, hasValue = strings.Cut(arg, "=")
		case hasValue && slices.Contains(globFlags, flag):
			out = append(out, flag)
		default:
			hasValue = true
		}
		out = append(out, arg)
	}
	return out
}
