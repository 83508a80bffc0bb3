package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/load/site"
)

// Config configures [Run].
type Config struct {
	// From is a dump folder or any folder above it. It may be an http or https URL on a site laid out like Ensembl's
	// FTP site.
	//
	// A dump holds table.sql (or one *.sql) and one TABLE.txt per table, each optionally gzipped. If there is a
	// CHECKSUMS file, the files are verified. The folder has Ensembl's database name or the path species/kind.
	From string
	// DB is the SQLite file to create or extend. An existing database of the same species and kind is replaced.
	DB string
	// Replace starts from an empty file even if DB exists.
	Replace bool
	// Species selects species by production name or one of a few common names. "multi" selects the shared databases.
	// The default is all.
	Species []string
	// Kinds selects kinds of database, such as core. The default is all.
	Kinds []string
	// Release selects an Ensembl release. The default is any.
	Release int
	// AllowMissing loads tables without a file as empty tables.
	AllowMissing bool
	// SkipTranscriptVariation leaves out the stored consequences of variants, which are most of a variation database.
	// Requests that need them are then refused. DB must be a folder.
	SkipTranscriptVariation bool
	// Memory limits the sort buffers, in bytes. The default is 96 MiB. The process uses a few times this amount, plus a
	// few times the size of a row.
	Memory int
	// MaxRow limits the size of a row. The default is 512 MiB.
	MaxRow int
	// Site is the client for downloads. If nil, a default client is used.
	Site *site.Client
	// Progress, if not nil, is called periodically from Run's goroutine.
	Progress func(Progress)
	// Logger, if not nil, logs the Report's notes as they occur.
	Logger *slog.Logger
}

// Progress is the state of a running load.
type Progress struct {
	Database     string
	Table        string
	Rows         int64 // rows read from the current table
	BytesDone    int64 // file bytes of all tables, before decompression
	BytesTotal   int64
	BytesResumed int64  // the part of BytesDone from an earlier run
	Doing        string // the current step, unless it is reading rows: "index stable_id", "fetching"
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

// Run loads all dumps of c.From into c.DB. If it fails or ctx is done, c.DB is unchanged, and the finished tables stay
// in the folder DB.partial for the next Run. A malformed dump yields a *dump.Error with file and line. Processes that
// have c.DB open keep reading the old file.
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
	if st, err := os.Stat(filepath.Dir(c.DB)); err != nil {
		return report, err
	} else if !st.IsDir() {
		return report, fmt.Errorf("%s is not a folder", filepath.Dir(c.DB))
	}
	if _, err := identity(c.DB); err != nil {
		return report, err
	}
	l := newLoader(c)
	sources, err := l.sources(ctx, c.From, want)
	if err != nil {
		return report, err
	}
	if l.partial, err = openPartial(c.DB); err != nil {
		return report, err
	}
	defer func() { err = errors.Join(err, l.partial.close()) }()
	base := c.DB
	if c.Replace {
		base = ""
	}
	if err := l.plan(ctx, sources); err != nil {
		return report, err
	}
	if err := l.begin(ctx, base); err != nil {
		return report, err
	}
	if err := l.tables(ctx); err != nil {
		if l.partial.file != nil { // keep the finished tables
			err = errors.Join(err, l.partial.save())
		}
		return report, err
	}
	if report.Databases, err = l.summarize(want); err != nil {
		return report, err
	}
	l.progress.Doing = "the schema and statistics"
	l.notify(l.progress)
	if err := l.partial.finish(ctx, report.Databases, l.note); err != nil {
		return report, err
	}
	l.progress.Doing = ""
	l.reportProgress(0, l.progress.BytesTotal)
	report.Notes, report.Resumed, report.TextBytes = l.notes, l.resumed, l.text
	return report, nil
}

func (l *loader) sources(ctx context.Context, from string, want selection) (found []source, err error) {
	if isSite(from) {
		found, err = findSite(ctx, from, l.site, want)
	} else {
		found, err = findLocal(from, want)
	}
	if err != nil {
		return nil, err
	}
	return checkSources(found, from, want)
}

// summarize checks and lists the loaded databases. The production name in a core database's meta table overrides the
// owner from the folder name.
func (l *loader) summarize(want selection) ([]Loaded, error) {
	var all []Loaded
	metas := map[string]map[string][]string{}
	for _, s := range l.planned {
		all = append(all, Loaded{Entry: s.entry})
	}
	for _, t := range l.partial.state.Tables {
		i := slices.IndexFunc(all, func(d Loaded) bool { return d.Name == t.Database })
		all[i].Tables++
		all[i].Rows += t.Rows
		all[i].Ignored += t.Ignored
		if t.Rows == 0 && all[i].Kind == "core" && all[i].Owner != "ancestral_sequences" &&
			published.MatchString(t.Database) &&
			slices.Contains(requiredTables["core"], strings.ToLower(t.Table)) {
			l.note("%s: table %s has no rows; if it should have some, fetch its file again", t.Database, t.Table)
		}
		if t.Meta != nil {
			metas[t.Database] = t.Meta
		}
	}
	for i, s := range l.planned {
		version, err := schemaVersion(s, metas[s.entry.Name], want)
		if err != nil {
			return nil, err
		}
		all[i].SchemaVersion = version
	}
	for _, core := range all {
		names := metas[core.Name][metaProduction]
		if core.Kind != "core" || len(names) == 0 {
			continue
		}
		if len(names) > 1 {
			return nil, fmt.Errorf("%s holds %d species (%s, %s …): %w", core.Name, len(names), names[0], names[1],
				errMultiSpecies)
		}
		for i := range all {
			if all[i].Owner == core.Owner {
				all[i].Entry.Owner = names[0]
			}
		}
	}
	for i, d := range all {
		if j := slices.IndexFunc(all[:i], func(other Loaded) bool { return other.Conflicts(d.Entry) }); j >= 0 {
			return nil, fmt.Errorf("%s and %s are both the %s database of %s: load one of them", all[j].Name, d.Name,
				d.Kind, d.Owner)
		}
	}
	return all, nil
}

// The keys of meta whose values the loader needs.
const (
	metaVersion    = "schema_version"
	metaProduction = "species.production_name"
)

// genomesBehind is the offset between release numbers: Ensembl Genomes 62 corresponds to Ensembl 115.
const genomesBehind = 53

// schemaVersion returns the schema version from the meta table, or 0. It must match the release in the folder name, or
// else the selected release.
func schemaVersion(s plannedSource, meta map[string][]string, want selection) (int, error) {
	versions := meta[metaVersion]
	if len(versions) == 0 {
		return 0, nil
	}
	name := s.entry.Name
	n, err := strconv.Atoi(strings.TrimSpace(versions[0]))
	if err != nil {
		return 0, fmt.Errorf("%s: meta schema_version is %q, and should be a number such as 115", name, versions[0])
	}
	if named := cmp.Or(s.release, want.release); named != 0 && named != n && named+genomesBehind != n {
		return 0, fmt.Errorf("%s: meta schema_version is %d, expected release %d: the folder %s holds another "+
			"release's dump", name, n, named, s.dir)
	}
	return n, nil
}
