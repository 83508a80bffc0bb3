// Package loadcmd holds origin load and origin genomes: their flags and reports. Package genomedb/load does the work.
package loadcmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/cmd/internal/flaggroup"
	"mirrornet/cmd/origin/internal/display"
	"mirrornet/cmd/origin/internal/flagvalue"
	"mirrornet/cmd/origin/internal/memlimit"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/genomedb/folder"
	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/genomedb/load/dump"
	"mirrornet/pkg/genomedb/load/site"
	"mirrornet/pkg/redact"
	"mirrornet/pkg/words"
)

// flagGroups orders the help by what the user wants to do, the usual things first.
var flagGroups = []flaggroup.Group{
	{Title: "For every load", Flags: "db species release replace dry-run skip-disk-check output"},
	{Title: "Load your own files",
		Flags: "annotation fasta assembly variants proteins xrefs genetic-code allow-missing-sequences " +
			"allow-faulty-transcripts"},
	{Title: "Download a genome", Flags: "genome gene-set with-variants site"},
	{Title: "Load database dumps", Flags: "from kinds skip-transcript-variation allow-missing-tables"},
	{Title: "Add liftover or homologies", Flags: "chain homologies"},
}

func Command() *cobra.Command {
	var cfg load.Config
	var genome genomeFlags
	var disk diskFlags
	var output string

	c := &cobra.Command{
		Use:   "load (--annotation FILE --fasta FILE | --genome NAME | --from DIR|URL) --db DIR/",
		Short: "Load a genome's annotation, or Ensembl database dumps, into a data folder",
		Args:  cli.NoArgs,
		Long: `Load a genome's annotation, or Ensembl database dumps, into a data folder.

--annotation loads one species from a GFF3 or GTF file and its FASTA file, each
plain, gzip or bgzip. --species and --assembly are needed unless the files name
them. The report lists what was inferred or skipped.

--genome downloads such files from Ensembl into DIR/downloads, verifies them and
loads them. "origin genomes" finds accessions and names.

--from loads Ensembl's database dumps from a folder or URL, laid out as Ensembl
publishes them: one folder per database, such as mysql/homo_sapiens_core_115_38,
with a .sql file and one TABLE.txt[.gz] per table. A CHECKSUMS file is verified.
Collection databases of bacteria, fungi and protists cannot be loaded; with
--species, the error gives the command that loads the genome from its GFF3 file.

--kinds core,ontology,homologies loads what BioMart needs: genes, external IDs,
GO terms, and the orthologues in the release's TSV files of each --species.

--chain adds liftover between another assembly and the loaded one, from a UCSC or
Ensembl chain file. Give it with --annotation or --genome, or alone for a
species that is already loaded.

--homologies adds orthologues and paralogues from Ensembl's TSV files, in the same
two ways. A pair of species needs the files of both.

--db is a data folder if it is a directory or ends in /. Any other name is a
single genome file, which is larger and is rewritten by each load. The data in
--db changes only when the load is complete, and its other databases stay.
"origin data" manages a folder.

The load stops at the start if its estimated disk space is not free. After an
interruption or an error, run the same command: downloads and dumps resume.`,
		Example: `  origin load --annotation genes.gff3.gz --fasta genome.fa.gz --species my_species --assembly v1 --db data/
  origin load --genome GCA_000146045.2 --db data/
  origin load --chain hg19=hg19ToHg38.over.chain.gz --species human --db data/
  origin load --from dumps/ --db data/
  origin load --from https://ftp.ensembl.org/pub/ --release 115 --species human,mouse --kinds core,variation --db data/
  origin load --from https://ftp.ensembl.org/pub/release-116/ --species human,mouse \
    --kinds core,ontology,homologies --db data/
  origin load --from https://ftp.ensembl.org/pub/release-115/ --species human --db data/ --dry-run
  origin load --from dumps/ --skip-transcript-variation --db data/ --output json > summary.json`,
	}
	c.Flags().StringVar(&cfg.From, "from", "", "folder or http(s) URL of the dumps")
	c.Flags().StringVar(&cfg.DB, "db", "", "data folder, or single genome file, to create or extend (required)")
	c.Flags().BoolVar(&cfg.Replace, "replace", false, "discard the databases that --db already has")
	c.Flags().StringSliceVar(&cfg.Species, "species", nil,
		"the annotation's species, or those to load from dumps, such as human; multi selects the cross-species databases")
	c.Flags().StringSliceVar(&cfg.Kinds, "kinds", nil,
		"load only these kinds: core, variation, funcgen, compara, ontology, stable_ids …; homologies only if named")
	c.Flags().IntVar(&cfg.Release, "release", 0, "the annotation's Ensembl release, or the one to load from dumps")
	c.Flags().BoolVar(&cfg.AllowMissing, "allow-missing-tables", false,
		"leave a table empty if its file is missing, instead of failing")
	c.Flags().BoolVar(&cfg.SkipTranscriptVariation, "skip-transcript-variation", false,
		"leave the stored consequences of variants out of a data folder; two endpoints need them, and /vep does not")
	c.Flags().StringVar(&output, "output", "table", "format of the summary: table or json")
	genome.add(c.Flags())
	disk.add(c.Flags())
	flaggroup.Set(c, flagGroups)

	c.RunE = func(c *cobra.Command, _ []string) error {
		hasInput := cfg.From != "" || genome.given() || len(genome.chains) > 0 || len(genome.homologies) > 0
		if cfg.DB == "" || !hasInput {
			return cli.Usagef("load requires --from DIR|URL and --db DIR/, " +
				"or --annotation FILE and --db DIR/, or --genome NAME and --db DIR/")
		}
		if err := checkLoad(cfg, output); err != nil {
			return err
		}
		if err := genome.checkNotMixed(c.Flags()); err != nil {
			return err
		}

		if genome.given() {
			return genome.load(c, cfg, disk, output)
		}
		if len(genome.homologies) > 0 {
			return addHomologyFiles(c, cfg.DB, genome.homologies, output)
		}
		if len(genome.chains) > 0 {
			return addChains(c, cfg, genome.chains, output)
		}
		if disk.dryRun {
			return estimateDumps(c, cfg, output)
		}

		cfg.CheckDisk = func(estimate load.Disk) error { return disk.check(c.ErrOrStderr(), cfg.DB, estimate) }
		return RunTables(c, cfg.DB, output, func(p *display.Progress) (load.Report, error) {
			cfg.Progress, cfg.Site = p.Show, &site.Client{Retrying: p.Retrying}
			return load.Run(c.Context(), cfg)
		})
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

// RunTables runs a load of dumps or a conversion into db, and prints its progress and a summary.
func RunTables(c *cobra.Command, db, output string, run func(*display.Progress) (load.Report, error)) error {
	memlimit.TuneTableLoad()

	p := display.NewProgress(c.ErrOrStderr())
	report, err := run(p)
	p.End()
	if err != nil {
		return explainFailedLoad(db, err)
	}

	display.Notes(c.ErrOrStderr(), report.Notes)
	return printReport(c.OutOrStdout(), output, report, time.Since(p.Start))
}

// explainFailedLoad adds to the error of a load whether it has left work to resume.
func explainFailedLoad(db string, err error) error {
	work := db + ".partial"
	info, statErr := os.Stat(work)
	resumable := statErr == nil && info.IsDir()
	if folder.Is(db) {
		work = filepath.Join(db, ".partial")
		resumable = len(load.Unfinished(db)) > 0 && !errors.Is(err, folder.ErrBusy)
	}

	var malformed *dump.Error
	if resumable && errors.As(err, &malformed) {
		return fmt.Errorf("%s is unchanged, and %s keeps the finished tables until this file is corrected: %w", db, work,
			err)
	}
	if resumable {
		return fmt.Errorf("%s is unchanged; run the same command to resume from %s: %w", db, work, err)
	}
	return fmt.Errorf("nothing was loaded, %s is unchanged: %w", db, err)
}

// summary is the JSON form of a load report.
type summary struct {
	Databases []loadedDatabase `json:"databases"`
	Notes     []string         `json:"notes"`
	Resumed   int              `json:"tables_of_an_earlier_run"`
	TextBytes int64            `json:"text_bytes"`
	Seconds   float64          `json:"seconds"`
}

type loadedDatabase struct {
	Name          string `json:"name"`
	Kind          string `json:"kind"`
	Owner         string `json:"owner"`
	SchemaVersion int    `json:"schema_version"`
	Tables        int    `json:"tables"`
	Rows          int64  `json:"rows"`
	Ignored       int64  `json:"rows_ignored"`
}

func printReport(w io.Writer, output string, report load.Report, took time.Duration) error {
	if output == "json" {
		s := summary{Databases: []loadedDatabase{}, Notes: append([]string{}, report.Notes...), Resumed: report.Resumed,
			TextBytes: report.TextBytes, Seconds: took.Seconds()}
		for _, d := range report.Databases {
			s.Databases = append(s.Databases, loadedDatabase{d.Name, d.Kind, d.Owner, d.SchemaVersion, d.Tables, d.Rows,
				d.Ignored})
		}
		return json.NewEncoder(w).Encode(s)
	}

	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "DATABASE\tKIND\tOWNER\tTABLES\tROWS")
	for _, d := range report.Databases {
		fmt.Fprintf(t, "%s\t%s\t%s\t%d\t%d\n", d.Name, d.Kind, d.Owner, d.Tables, d.Rows)
	}
	err := t.Flush()

	line := fmt.Sprintf("%.1f MB of text in %v", float64(report.TextBytes)/1e6,
		words.Duration(took.Round(time.Second/10)))
	if report.TextBytes == 0 { // as in a conversion
		line = fmt.Sprintf("done in %v", words.Duration(took.Round(time.Second/10)))
	}
	if report.Resumed > 0 {
		line += fmt.Sprintf("; %s reused from an earlier run", words.Count(report.Resumed, "table was", "tables were"))
	}

	_, err2 := fmt.Fprintln(w, line)
	return errors.Join(err, err2)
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
