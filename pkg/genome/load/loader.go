package load

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/words"
)

// loader holds the state of one run.
type loader struct {
	memory   int
	maxRow   int
	site     *sitefetch.Client
	notify   func(Progress)
	logger   *slog.Logger
	lenient  bool     // tables without a file stay empty
	compact  bool     // the target is a folder
	target   string   // Config.DB
	work     string   // the directory of unfinished work
	change   *change  // nil unless the target is a folder
	partial  *partial // the file that is being written
	planned  []plannedDump
	fetcher  *fetcher // nil if all files are local
	progress Progress
	done     int64 // bytes of the finished files
	text     int64 // uncompressed bytes of rows
	resumed  int
	notes    []string

	homologySources []homologySource
	downloads       downloadMeter

	omitted  omissions
	lacks    ensemblLacks // as the source shows them
	replaces bool         // Config.Replace
	groups   []string
	effort   effort
}

// plannedDump is a source with its schema.
type plannedDump struct {
	dumpFolder
	tables    []plannedTable
	converted *convertedDatabase // nil for a dump

	allowsMissing bool // see [Config.AllowMissing]

	isIncomplete bool              // some tables are deferred
	versions     map[string]string // see [groupRecord]
	earlier      *groupRecord      // nil unless the load adds to the folder's file
}

// plannedTable is a table with its file, if it has one.
type plannedTable struct {
	*mysqldump.Table
	file        file
	has         bool
	published   bool // an official dump, in which every table should have a file that ends with a newline
	fingerprint string
	stored      *storedTable // set if the rows come from a single file
	geneFilter  *geneFilter  // nil unless only the object xrefs of genes are loaded
}

func newLoader(c Config) *loader {
	l := &loader{memory: c.Memory, maxRow: c.MaxRow, site: c.Site, notify: c.Progress, logger: c.Logger,
		target: c.DB, lenient: c.AllowMissing, compact: folder.Is(c.DB), omitted: omissionsOf(c),
		lacks: ensemblLacks{}, replaces: c.Replace, groups: c.Groups}
	l.memory = cmp.Or(l.memory, 96<<20)
	if l.site == nil {
		l.site = &sitefetch.Client{}
	}
	if l.logger == nil {
		l.logger = slog.New(slog.DiscardHandler)
	}
	if l.notify == nil {
		l.notify = func(Progress) {}
	}
	return l
}

// reportProgress calls the progress callback. BytesDone never decreases, even if a table is read twice.
func (l *loader) reportProgress(rows, done int64) {
	l.progress.Rows, l.progress.BytesDone = rows, min(max(done, l.progress.BytesDone), l.progress.BytesTotal)
	if e := l.effort; e.total > 0 {
		l.progress.Work = max(l.progress.Work, min((e.done+e.step*e.share)/e.total, 1))
	}
	l.notify(l.progress)
}

func (l *loader) note(format string, args ...any) {
	n := redact.Text(fmt.Sprintf(format, args...))
	l.notes = append(l.notes, n)
	l.logger.Warn(n)
}

// plan reads the schemas of the sources, and lists their tables in the order of the load.
func (l *loader) plan(ctx context.Context, sources []dumpFolder) error {
	present, err := folder.Open(l.target)
	if err == nil { // the target may be new, or a single file
		defer present.Close()
	}

	definitions := sharedDefinitions{}
	for _, s := range sources {
		if s.multiSpecies {
			l.note("%s: skipped, %v", s.dir, errMultiSpecies)
			continue
		}
		l.progress.BytesTotal += s.bytes()
		p := plannedDump{dumpFolder: s}
		schema, err := l.schema(ctx, s)
		if err != nil {
			return err
		}
		if len(schema.Tables) == 0 {
			return fmt.Errorf("%s defines no table", s.schemas[0].place())
		}
		for i := range schema.Tables {
			t := plannedTable{Table: definitions.share(schema.Tables[i])}
			key := strings.ToLower(t.Name)
			t.file, t.has = s.tables[key]
			delete(s.tables, key)
			if l.leavesOut(s.entry.Kind, t.Name) {
				continue
			}

			t.fingerprint = tableHash(s, t)
			t.published = published.MatchString(s.entry.Name)
			p.tables = append(p.tables, t)
		}
		p.allowsMissing = l.lenient
		if err := l.missing(&p); err != nil {
			return err
		}
		p.tables = append(p.tables, l.marksOfSkipped(s, schema.Tables)...)
		l.planGroups(ctx, &p, present)
		if l.compact && s.entry.Kind == "core" {
			p.loadDNALast()
		}

		for _, table := range slices.Sorted(maps.Keys(s.tables)) {
			f := s.tables[table]
			l.done += max(f.size, 0)
			l.progress.BytesResumed = l.done
			l.note("%s: ignored, the schema has no such table", f.place())
		}
		l.planned = append(l.planned, p)
	}
	return nil
}

// sharedDefinitions holds the last definition of each table name. Thousands of species have the same schema.
type sharedDefinitions map[string]*mysqldump.Table

// share returns one copy for all equal definitions.
func (d sharedDefinitions) share(t mysqldump.Table) *mysqldump.Table {
	if !reflect.DeepEqual(d[t.Name], &t) {
		d[t.Name] = &t
	}
	return d[t.Name]
}

// schema parses and merges a source's schema files.
func (l *loader) schema(ctx context.Context, d dumpFolder) (all mysqldump.Schema, err error) {
	for _, f := range d.schemas {
		part, err := l.readSchema(ctx, d.entry.Name, f)
		if err != nil {
			return all, err
		}
		for _, i := range part.Ignored {
			l.note("%s: ignored, %s", f.place(), i)
		}
		all.Tables = append(all.Tables, part.Tables...)
	}
	return all, nil
}

func (l *loader) readSchema(ctx context.Context, database string, f file) (mysqldump.Schema, error) {
	if f.from != nil {
		var err error
		if f.path, err = l.download(ctx, database, f); err != nil {
			return mysqldump.Schema{}, err
		}
		defer os.Remove(f.path)
	}
	r, err := openFile(f)
	if err != nil {
		return mysqldump.Schema{}, err
	}
	defer r.Close()
	schema, err := mysqldump.ParseSchema(f.place(), r)
	if err == nil {
		err = r.check()
	}
	return schema, err
}

// tableHash hashes a table's definition and file version, to detect changes between runs.
func tableHash(d dumpFolder, t plannedTable) string {
	h := sha256.New()
	fmt.Fprintln(h, createTable(d.entry.Name, t.Table))
	fmt.Fprintln(h, createIndexes(d.entry.Name, t.Table))
	for _, c := range t.Columns { // these properties affect decoding
		value := "none"
		if c.Default != nil {
			value = strconv.Quote(*c.Default)
		}
		c.Default = nil // the address differs between runs
		fmt.Fprintf(h, "%+v %s\n", c, value)
	}
	fmt.Fprintln(h, t.has, t.file.name, t.file.size, t.file.stamp)
	return hex.EncodeToString(h.Sum(nil)[:16])
}

// begin resumes an earlier load of a single file, or starts a new one.
func (l *loader) begin(ctx context.Context, base string) error {
	count := len(l.homologySources) // so that a file without them is not taken for complete
	for _, d := range l.planned {
		count += len(d.tables)
	}

	why, err := l.partial.begin(ctx, base, count, unchangedIn(l.planned))
	if err != nil {
		return err
	}
	l.noteResumed(why)
	return nil
}

// unchangedIn returns a function that reports whether a finished table is still planned as it was loaded.
func unchangedIn(planned []plannedDump) func(tableState) bool {
	prints := map[[2]string]string{}
	for _, d := range planned {
		for _, t := range d.tables {
			prints[[2]string{d.entry.Name, t.Name}] = t.fingerprint
		}
	}

	return func(t tableState) bool {
		planned, isPlanned := prints[[2]string{t.Database, t.Table}]
		return isPlanned && planned == t.Fingerprint
	}
}

// noteResumed counts the tables of an earlier run. why explains any discarded work.
func (l *loader) noteResumed(why string) {
	resumed := len(l.partial.state.Tables)
	l.resumed += resumed

	if why == "" {
		return
	}

	if resumed == 0 {
		l.note("cannot resume the earlier run in %s: %s", l.partial.dir, why)
	} else {
		l.note("resuming the earlier run in %s with only %s: %s", l.partial.dir, words.Count(resumed, "table"), why)
	}
}

// tables loads the unfinished tables of some sources into l.partial.
func (l *loader) tables(ctx context.Context, planned []plannedDump) (err error) {
	l.partial.dumps = planned
	finished := map[[2]string]tableState{}
	for _, t := range l.partial.state.Tables {
		finished[[2]string{t.Database, t.Table}] = t
	}

	before := l.done
	var ahead []fetchJob
	for _, d := range planned {
		for _, t := range d.tables {
			if f, ok := finished[[2]string{d.entry.Name, t.Name}]; ok {
				l.done += max(t.file.size, 0)
				l.effort.total -= t.effort()
				l.notes = append(l.notes, f.Notes...)
			} else if t.has && t.file.from != nil {
				ahead = append(ahead, fetchJob{d.entry.Name, t.file})
			}
		}
	}
	l.progress.BytesResumed += l.done - before
	l.reportProgress(0, l.done)
	if len(ahead) > 0 {
		ctx, cancel := context.WithCancel(ctx)
		l.fetcher = l.startFetcher(ctx, ahead)
		defer func() {
			cancel()
			l.fetcher.wait()
		}()
	}

	for _, d := range planned {
		l.progress.Database = d.entry.Name
		for _, t := range d.tables {
			if _, ok := finished[[2]string{d.entry.Name, t.Name}]; ok {
				continue
			}
			l.progress.Table, l.progress.Rows = t.Name, 0
			l.effort.begin(t.effort())
			state, err := l.table(ctx, d.entry.Name, t)
			if err != nil {
				return err
			}
			if err := l.partial.add(state); err != nil {
				return err
			}
		}
	}
	return l.partial.saveIfOpen()
}
