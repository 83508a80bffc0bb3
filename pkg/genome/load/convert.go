package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/fingerprint"
)

// ConvertConfig configures [Convert].
type ConvertConfig struct {
	// From is a single file of any released version. It is only read.
	From string
	// DB is the data folder to create or extend. An existing database of the same species and kind is replaced.
	DB string
	// Replace drops all databases that DB already has.
	Replace bool
	// SkipTranscriptVariation is as in [Config].
	SkipTranscriptVariation bool
	// Progress, if not nil, is called periodically from Convert's goroutine.
	Progress func(Progress)
}

// Convert loads all databases of a single file into a data folder. They keep their fingerprints, so edges keep their
// stored responses. It commits and resumes as [Run] does.
func Convert(ctx context.Context, c ConvertConfig) (report Report, err error) {
	if c.From == "" || c.DB == "" {
		return report, errors.New("both From (a single file) and DB (the folder to make) are needed")
	}

	info, err := os.Stat(c.DB)
	if err == nil && !info.IsDir() {
		return report, fmt.Errorf("%s is a file: give --db the name of a folder", c.DB)
	}
	target := strings.TrimSuffix(c.DB, "/") + "/"
	if err := checkTarget(target); err != nil {
		return report, err
	}

	source, err := openSingleFile(ctx, c.From)
	if err != nil {
		return report, err
	}
	defer func() { err = errors.Join(err, source.close()) }()

	l := newLoader(Config{DB: target, SkipTranscriptVariation: c.SkipTranscriptVariation, Progress: c.Progress})
	if err := l.lockTarget(ctx, c.DB, c.Replace); err != nil {
		return report, err
	}
	defer func() { err = errors.Join(err, l.unlockTarget()) }()

	databases, err := l.convert(ctx, source, loadDir)
	if err != nil {
		return report, err
	}
	return l.finalReport(databases), nil
}

// singleFile is a single file that is being converted.
type singleFile struct {
	path     string
	version  string // see identity
	registry *genomedb.Registry
	db       *sqlite
}

// convertedDatabase is what a database keeps from the single file that it comes from.
type convertedDatabase struct {
	fingerprint string
	sources     []genomedb.SourceFile
	fromVCF     bool // its variants are those of a VCF file, so its tables of variants are empty
	vcfs        []linkedVCF
}

func openSingleFile(ctx context.Context, path string) (_ *singleFile, err error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return nil, fmt.Errorf("%s is a folder: name the single file that origin load made", path)
	}

	f := &singleFile{path: path}
	f.version, err = identity(path)
	if err != nil {
		return nil, err
	}

	f.registry, err = genomedb.Open(ctx, genomedb.Config{SQLite: path})
	if err != nil {
		return nil, err
	}
	f.db, err = openReadOnly(ctx, path)
	if err != nil {
		return nil, errors.Join(err, f.registry.Close())
	}

	if err := f.db.refuseCompact(ctx, path); err != nil {
		return nil, errors.Join(err, f.close())
	}
	return f, nil
}

func (f *singleFile) close() error { return errors.Join(f.db.close(), f.registry.Close()) }

// refuseCompact fails if the file is one of a data folder's.
func (s *sqlite) refuseCompact(ctx context.Context, path string) error {
	compact, err := s.texts(ctx, `SELECT name FROM "`+genomedb.CatalogueTable+`" WHERE format <> ?`, genomedb.Format)
	if err != nil || len(compact) == 0 {
		return err
	}
	return fmt.Errorf("%s is a part of a data folder, not a single file: give --db that folder", path)
}

// convert builds the databases of a single file below dir, and commits them.
func (l *loader) convert(ctx context.Context, f *singleFile, dir string) ([]Loaded, error) {
	l.announce("", "reading the schema")
	if err := l.planConversion(ctx, f); err != nil {
		return nil, fmt.Errorf("%s: %w", f.path, err)
	}

	now, err := identity(f.path)
	if err != nil {
		return nil, err
	}
	if now != f.version {
		return nil, fmt.Errorf("%s has changed meanwhile: run the command again", f.path)
	}
	return l.intoFolder(ctx, dir, selection{})
}

func (l *loader) planConversion(ctx context.Context, f *singleFile) error {
	schema, err := readStoredSchema(ctx, f.db, "", l.note)
	if err != nil {
		return err
	}
	fingerprints, err := f.fingerprints(ctx)
	if err != nil {
		return err
	}

	for _, s := range f.registry.Species() {
		l.lacks[s.Core().Name] = optionalKinds(s.EnsemblLacks)
	}

	for _, d := range f.databases() {
		converted, err := f.carriedOver(d, fingerprints[d.Name])
		if err != nil {
			return err
		}

		entry := genomedb.Entry{Name: d.Name, Owner: d.Owner, Kind: d.Kind, SchemaVersion: d.SchemaVersion}
		planned := plannedDump{entry: entry, dir: f.path, converted: converted}
		for _, stored := range schema[d.Name] {
			l.planStoredTable(&planned, stored, f.version)
		}
		l.planned = append(l.planned, planned)
	}
	return nil
}

func (l *loader) planStoredTable(planned *plannedDump, stored *storedTable, version string) {
	name := stored.definition.Name
	if l.leavesOut(planned.entry.Kind, name) {
		if !isUnread(planned.entry.Kind, name) { // some answers change
			planned.converted.fingerprint = fingerprint.Of(planned.converted.fingerprint, "without "+name)
		}
		return
	}

	t := plannedTable{Table: stored.definition, has: true, stored: stored}
	t.file = file{name: planned.converted.fingerprint, path: planned.dir + ": table " + stored.name, size: stored.bytes,
		stamp: version}
	t.fingerprint = tableHash(planned.dumpFolder, t)

	// The manifest of a folder says where a VCF file is.
	if name == "vcf_path" {
		t.has, t.file.size = false, 0
	}

	planned.tables = append(planned.tables, t)
	l.progress.BytesTotal += t.file.size
}

// databases returns the databases in the search order of their species, which the folder must keep.
func (f *singleFile) databases() []*genomedb.Database {
	rank := map[string]int{}
	for i, s := range f.registry.SearchOrder() {
		rank[s.Name] = i
	}

	all := f.registry.Databases()
	slices.SortStableFunc(all, func(a, b *genomedb.Database) int { return cmp.Compare(rank[a.Owner], rank[b.Owner]) })
	return all
}

// fingerprints returns the fingerprint of each database's rows. It computes those that the file lacks.
func (f *singleFile) fingerprints(ctx context.Context) (all map[string]string, err error) {
	err = f.db.withBytes(f.path, func(file fingerprint.File) error {
		all, err = file.Recorded(ctx)
		if err != nil {
			return err
		}

		for _, d := range f.registry.Databases() {
			if all[d.Name] != "" {
				continue
			}

			all[d.Name], err = file.Compute(ctx, d.Name)
			if err != nil {
				return err
			}
		}
		return nil
	})
	return all, err
}

func (f *singleFile) carriedOver(d *genomedb.Database, rows string) (_ *convertedDatabase, err error) {
	c := &convertedDatabase{fingerprint: rows}
	if !d.FromAnnotation() {
		c.sources, err = d.Sources()
		return c, err
	}

	files := d.VariantFiles()
	c.fromVCF = len(files) > 0

	core, hasCore := f.registry.Owned(d.Owner, "core")
	if !c.fromVCF || !hasCore {
		return c, nil
	}

	sources, err := genomedb.VariantSources(core, d)
	c.vcfs = make([]linkedVCF, len(files))
	for i, vcf := range files {
		if vcf.File != nil {
			c.vcfs[i].path = vcf.File.Path()
		}
		if i < len(sources) {
			c.vcfs[i].sha256 = sources[i].SHA256
		}
	}
	return c, err
}
