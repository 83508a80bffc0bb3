package load

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/transport/sitefetch"
)

// Config configures [Run].
type Config struct {
	// From is a dump folder or any folder above it. It may be an http or https URL on a site laid out like Ensembl's
	// FTP site.
	//
	// A dump holds table.sql (or one *.sql) and one TABLE.txt per table, each optionally gzipped. If there is a
	// CHECKSUMS file, the files are verified. The folder has Ensembl's database name or the path species/kind.
	From string
	// DB is the data folder or the single SQLite file to create or extend. [folder.Is] tells which. An existing
	// database of the same species and kind is replaced.
	DB string
	// Replace drops all databases that DB already has.
	Replace bool
	// Species selects species by production name or one of a few common names. "multi" selects the shared databases.
	// The default is all.
	Species []string
	// Kinds selects kinds of database, such as core. The default is all. The kind ontology goes with any species. The
	// kind homologies must be named. It selects the TSV files of Species in the release's folder at or below From.
	Kinds []string
	// Release selects an Ensembl release. The default is any.
	Release int
	// AllowMissing loads tables without a file as empty tables, and a dump that lacks genes, transcripts or proteins.
	// A user can thus leave out a large table, such as genomic_align.
	AllowMissing bool
	// SkipTranscriptVariation leaves out the stored consequences of variants, which are most of a variation database.
	// Requests that need them are then refused. DB must be a folder.
	SkipTranscriptVariation bool
	// SkipTracks leaves out the repeats, alignments and predicted transcripts, which are large and which BioMart does
	// not read. Requests that need them are then refused. DB must be a folder.
	SkipTracks bool
	// Groups, if any, are the groups of tables that a core database in a folder gets, beside those that it has. All
	// include the group genes. A later load adds the others, unless the dump has changed. The replaced file
	// stays until [folder.Writer.Clean] or the next load, so that its readers delay nothing.
	Groups []string
	// Memory limits the sort buffers, in bytes. The default is 96 MiB. The process uses a few times this amount, plus a
	// few times the size of a row. Sequences are read in parts.
	Memory int
	// MaxRow limits the size of a row, other than a sequence. The default is 512 MiB.
	MaxRow int
	// Site is the client for downloads. If nil, a default client is used.
	Site *sitefetch.Client
	// Planned, if not nil, gets the first of the Report's notes before any table is fetched. [Estimate] calls it too.
	Planned func(notes []string)
	// CheckDisk, if not nil, gets the estimate before any table is fetched or written. Its error ends the load.
	CheckDisk func(Disk) error
	// CheckDatabases, if not nil, gets the selected dumps before their tables are read. Its error ends the load.
	CheckDatabases func([]genomedb.Entry) error
	// Progress, if not nil, is called periodically from Run's goroutine.
	Progress func(Progress)
	// Logger, if not nil, logs the Report's notes as they occur.
	Logger *slog.Logger
}

// Progress is the state of a running load. A byte from a site counts twice: when it arrives, and when it is read.
type Progress struct {
	Database     string
	Table        string
	Rows         int64 // rows read from the current table
	BytesDone    int64 // file bytes of all tables, before decompression
	BytesTotal   int64
	BytesResumed int64  // the part of BytesDone from an earlier run
	Doing        string // the current step, unless it is reading rows: "indexing", "gene.txt.gz  fetching …"

	Work     float64       // the estimated share of the CPU time that is spent; 0 unless dumps go into a folder
	FileWait time.Duration // the wait for the files of tables so far
}

// Report summarizes a finished load.
type Report struct {
	Databases []Loaded
	Notes     []string // input that was ignored or repaired
	Resumed   int      // tables that an earlier run had loaded
	TextBytes int64    // uncompressed bytes read by this run
}

// Loaded summarizes one loaded database.
type Loaded struct {
	genomedb.Entry
	Tables  int
	Rows    int64
	Ignored int64 // rows that repeat a unique key
}

// Run loads all dumps of c.From into c.DB. If it fails or ctx is done, the data in c.DB is unchanged, and the finished
// tables stay in DB/.partial for the next Run; those of a single file stay in DB.partial. A malformed dump yields a
// *mysqldump.Error with file and line. Processes that have c.DB open keep reading the old data.
func Run(ctx context.Context, c Config) (Report, error) {
	report, err := run(ctx, c)
	if err != nil {
		return Report{}, fmt.Errorf("load: %w", err)
	}
	return report, nil
}

func run(ctx context.Context, c Config) (report Report, err error) {
	if c.From == "" || c.DB == "" {
		return report, errors.New("both From (a folder or site of dumps) and DB (the file to make) are needed")
	}
	want, err := newSelection(c)
	if err != nil {
		return report, err
	}
	if err := checkTarget(c.DB); err != nil {
		return report, err
	}

	l := newLoader(c)
	sources, err := l.sources(ctx, c.From, want)
	if err != nil {
		return report, err
	}

	if err := l.lockTarget(ctx, c.DB, c.Replace); err != nil {
		return report, err
	}
	defer func() { err = errors.Join(err, l.unlockTarget()) }()

	if err := l.plan(ctx, sources); err != nil {
		return report, err
	}
	if c.CheckDatabases != nil {
		if err := c.CheckDatabases(l.plannedEntries()); err != nil {
			return report, err
		}
	}
	if err := l.checkAddedFiles(ctx, c, false); err != nil {
		return report, err
	}
	l.reportPlan(c)

	if err := l.checkDisk(c); err != nil {
		return report, err
	}

	if l.compact {
		report.Databases, err = l.intoFolder(ctx, loadDir, want)
	} else {
		report.Databases, err = l.intoFile(ctx, c.Replace, want)
	}
	if err != nil {
		return report, err
	}
	return l.finalReport(report.Databases), nil
}

func (l *loader) reportPlan(c Config) {
	if c.Planned != nil {
		c.Planned(slices.Clone(l.notes))
	}
}

// checkTarget fails unless a load can create or extend target.
func checkTarget(target string) error {
	parent := filepath.Dir(filepath.Clean(target))
	info, err := os.Stat(parent)
	if err != nil {
		return err
	}
	if !info.IsDir() {
		return fmt.Errorf("%s is not a folder", parent)
	}

	if !folder.Is(target) {
		_, err := identity(target)
		return err
	}

	info, err = os.Stat(filepath.Clean(target))
	if err == nil && !info.IsDir() {
		return fmt.Errorf("%s is a file, not a folder: leave out the last slash, or %s", filepath.Clean(target),
			advice.Convert(filepath.Clean(target)))
	}
	return nil
}

// lockTarget keeps other loaders away from target until unlockTarget.
func (l *loader) lockTarget(ctx context.Context, target string, replace bool) (err error) {
	if l.compact {
		l.work = filepath.Join(target, partialDir)
		l.change, err = beginChange(ctx, target, replace, l.note)
		return err
	}

	l.work = target + ".partial"
	l.partial, err = openPartial(target)
	return err
}

func (l *loader) unlockTarget() error {
	if l.compact {
		return l.change.close()
	}
	return l.partial.close()
}

// intoFile adds the planned databases to a copy of the single file, and renames the copy over it.
func (l *loader) intoFile(ctx context.Context, replace bool, want selection) ([]Loaded, error) {
	base := l.partial.target
	if replace {
		base = ""
	}
	if err := l.begin(ctx, base); err != nil {
		return nil, err
	}
	if err := l.tables(ctx, l.planned); err != nil {
		return nil, errors.Join(err, l.partial.saveIfOpen()) // keep the finished tables
	}

	var all []Loaded
	owners := productionNames{}
	for _, d := range l.planned {
		loaded, err := l.summarize(d, want, owners)
		if err != nil {
			return nil, err
		}
		all = append(all, loaded)
	}

	for i := range all {
		all[i].Owner = owners.of(all[i].Owner)
	}
	if err := checkDistinct(all); err != nil {
		return nil, err
	}

	homologies, err := l.loadHomologies(ctx)
	if err != nil {
		return nil, err
	}
	all = append(all, homologies...)

	l.partial.lacks = l.lacks
	l.announce("", "the schema and statistics")
	return all, l.partial.finish(ctx, all, l.note)
}

func (l *loader) finalReport(databases []Loaded) Report {
	l.progress.Doing = ""
	l.reportProgress(0, l.progress.BytesTotal)
	return Report{Databases: databases, Notes: l.notes, Resumed: l.resumed, TextBytes: l.text}
}
