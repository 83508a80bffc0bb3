package loadcmd

import (
	"cmp"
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

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/autoload"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/origin/memlimit"
	"mirrornet/pkg/util/cli/flaggroup"
	"mirrornet/pkg/util/words"
)

var dumpsGroup = flaggroup.Group{
	Title: "Load database dumps",
	Flags: "from kinds skip-tracks skip-transcript-variation allow-missing-tables",
}

const dumpsHelp = `--from loads Ensembl's database dumps from a folder or URL, laid out as Ensembl
publishes them: one folder per database, such as mysql/homo_sapiens_core_115_38,
with a .sql file and one TABLE.txt[.gz] per table. A CHECKSUMS file is verified.
Collection databases of bacteria, fungi and protists cannot be loaded; with
--species, the error gives the command that loads the genome from its GFF3 file.

--kinds core,ontology,homologies loads what BioMart needs: genes, external IDs,
GO terms, and the orthologues in the release's TSV files of each --species.
--skip-tracks then leaves out large tables that BioMart never reads.

--species without --from adds the kind core from Ensembl, in the folder's release.
--from without --kinds loads all kinds. --dry-run prints the size of any load.`

// addDumpExamples appends to the examples of origin load.
func addDumpExamples(c *cobra.Command) {
	c.Example += `  origin load --species yeast --db data/
  origin load --from dumps/ --db data/
  # For BioMart. The protein homologies are downloads of about 110 MB for each species.
  origin load --from https://ftp.ensembl.org/pub/release-116/ --species human,mouse \
    --kinds core,ontology,homologies --skip-tracks --db data/
  # Human variation takes an estimated 1 TB of disk, most of it for transcript_variation.
  origin load --from https://ftp.ensembl.org/pub/release-116/ --species human --kinds variation --db data/ --dry-run
  origin load --from dumps/ --skip-transcript-variation --db data/ --output json > summary.json`
}

func addDumpFlags(c *cobra.Command, cfg *load.Config) {
	c.Flags().StringVar(&cfg.From, "from", "", "folder or http(s) URL of the dumps")
	c.Flags().StringSliceVar(&cfg.Kinds, "kinds", nil,
		"load only these kinds: core, variation, funcgen, compara, ontology, stable_ids …; homologies only if named")
	c.Flags().BoolVar(&cfg.AllowMissing, "allow-missing-tables", false,
		"load a dump that lacks a table's file, or many genes, transcripts or proteins, instead of failing")
	c.Flags().BoolVar(&cfg.SkipTracks, "skip-tracks", false,
		"leave repeats, alignments and predicted transcripts out of a data folder; BioMart needs none of them")
	c.Flags().BoolVar(&cfg.SkipTranscriptVariation, "skip-transcript-variation", false,
		"leave the stored consequences of variants out of a data folder; two endpoints need them, and /vep does not")
}

// byNameFlags are the flags of a load that names no source.
var byNameFlags = strings.Fields("species kinds release db output dry-run skip-disk-check connections skip-tracks " +
	"skip-transcript-variation allow-missing-tables " + staleFlag)

func isHuman(species string) bool { return load.ProductionName(species) == "homo_sapiens" }

// loadByName adds Ensembl's dumps of the release and assembly that the data has. It replaces no genome.
func loadByName(c *cobra.Command, cfg load.Config, disk diskFlags, output string) (err error) {
	loaded := genomedb.Empty(0, "")
	if !autoload.IsNew(cfg.DB) {
		if loaded, err = genomedb.Open(c.Context(), genomedb.Config{SQLite: cfg.DB}); err != nil {
			return fmt.Errorf("the release of %s is unknown, so name the dumps with --from: %w", cfg.DB, err)
		}
		defer loaded.Close()
	}

	species := load.ProductionName(cfg.Species[0])
	data := loaded.Advice(species)
	cfg.Release = cmp.Or(cfg.Release, data.Release, autoload.LastRelease())
	isGRCh37 := slices.ContainsFunc(cfg.Species, isHuman) && data.Assembly == "GRCh37" // that site has only human
	edition := autoload.Edition{Release: cfg.Release, Division: data.Division}.WithGRCh37(isGRCh37)
	if cfg.From, err = autoload.SiteOf(c.Context(), species, edition, c.ErrOrStderr()); err != nil {
		return err
	}

	if len(cfg.Kinds) == 0 {
		cfg.Kinds = []string{"core"}
	}
	fmt.Fprintf(c.ErrOrStderr(), "The load takes --from %s --release %d --kinds %s\n", cfg.From, cfg.Release,
		strings.Join(cfg.Kinds, ","))

	cfg.CheckDatabases = func(dumps []genomedb.Entry) error {
		for _, d := range dumps {
			present, wasLoaded := loaded.Resolve(d.Owner)
			completes := wasLoaded && present.Core().Name == d.Name && slices.Contains(loaded.Incomplete(), present.Core())
			lacking, err := load.Lacking(c.Context(), cfg.DB, "core", []string{d.Owner}) // fails for a single file
			isLoaded := (wasLoaded && !completes) || (err == nil && len(lacking) == 0)

			if isLoaded && d.Kind == "core" {
				return fmt.Errorf("%s is already loaded; name other --kinds than core. The dump %s may have another "+
					"assembly and other gene IDs; if you want those, replace the genome with "+
					"--from %s --kinds %s", d.Owner, d.Name, cfg.From, strings.Join(cfg.Kinds, ","))
			}
		}
		return nil
	}
	return loadDumps(c, cfg, disk, output)
}

func loadDumps(c *cobra.Command, cfg load.Config, disk diskFlags, output string) error {
	var shown int
	cfg.Planned = func(notes []string) {
		display.Notes(c.ErrOrStderr(), append(leftOutOfDumps(cfg), notes...))
		shown = len(notes)
	}

	if disk.dryRun {
		return estimateDumps(c, cfg, output)
	}

	cfg.CheckDisk = func(estimate load.Disk) error { return disk.check(c.ErrOrStderr(), cfg.DB, estimate) }
	return runTables(c, cfg.DB, output, &shown, func(p *display.Progress) (load.Report, error) {
		cfg.Progress, cfg.Site = p.Show, newSiteClient(c, p)
		return load.Run(c.Context(), cfg)
	})
}

// RunTables runs a load of dumps or a conversion into db, and prints its progress and a summary.
func RunTables(c *cobra.Command, db, output string, run func(*display.Progress) (load.Report, error)) error {
	return runTables(c, db, output, new(int), run)
}

// runTables is RunTables for a run that prints its first notes itself, and counts them in shown.
func runTables(c *cobra.Command, db, output string, shown *int,
	run func(*display.Progress) (load.Report, error)) error {
	stopGoverning := memlimit.GovernTableLoad()
	defer stopGoverning()

	p := display.NewProgress(c.ErrOrStderr())
	report, err := run(p)
	p.End()
	if err != nil {
		return explainFailedLoad(db, err)
	}

	display.Notes(c.ErrOrStderr(), report.Notes[*shown:])
	return printReport(c.OutOrStdout(), output, report, time.Since(p.Start))
}

// explainFailedLoad adds to the error of a load whether it has left work to resume.
func explainFailedLoad(db string, err error) error {
	work := db + ".partial"
	info, statErr := os.Stat(work)
	resumable := statErr == nil && info.IsDir()
	if folder.Is(db) {
		work = filepath.Join(db, ".partial")
		resumable = len(load.Unfinished(db)) > 0 && !errors.Is(err, folder.ErrLocked)
	}

	var malformed *mysqldump.Error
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
	Added     *load.AddReport  `json:"added,omitempty"`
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

func summarize(report load.Report, took time.Duration) summary {
	s := summary{Databases: []loadedDatabase{}, Notes: append([]string{}, report.Notes...), Resumed: report.Resumed,
		TextBytes: report.TextBytes, Seconds: took.Seconds()}
	for _, d := range report.Databases {
		s.Databases = append(s.Databases, loadedDatabase{d.Name, d.Kind, d.Owner, d.SchemaVersion, d.Tables, d.Rows,
			d.Ignored})
	}
	return s
}

func printReport(w io.Writer, output string, report load.Report, took time.Duration) error {
	if output == "json" {
		return json.NewEncoder(w).Encode(summarize(report, took))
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
