package genomedb

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"time"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/genomedb/linkedfile"
	"mirrornet/pkg/genome/genomedb/schema/loadlog"
	"mirrornet/pkg/genome/genomedb/sqlitepool"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/manifest"
)

// dataFolder is the source for a folder with a file for each database. It opens none of them.
type dataFolder struct {
	snapshot  *folder.Snapshot
	pool      *sqlitepool.Pool
	part      part
	isForLoad bool // see [Config.ForLoad]
}

// folderFile is the file of one database in a folder.
type folderFile struct {
	file
	summary manifest.Database
	dir     string // the data folder
	path    string
	info    os.FileInfo // nil if a replica lacks the file, or a load is to repair it

	// The mutex of the database's schema guards these fields.
	failure  error // of the last attempt to read the details
	failedAt time.Time
}

func (f *dataFolder) list(_ context.Context, logger *slog.Logger) ([]*Database, error) {
	m := f.snapshot.Manifest
	if m.Index != nil && f.part == nil {
		if _, err := f.snapshot.Stat(*m.Index); err != nil {
			return nil, fmt.Errorf("%w: restore the file", err)
		}
	}

	list := make([]*Database, 0, len(m.Databases))
	for _, summary := range m.Databases {
		if !f.part.has(summary.Owner, summary.Kind) {
			continue
		}

		d, err := f.database(summary, logger)
		if err != nil {
			return nil, err
		}
		list = append(list, d)
	}

	slices.SortFunc(list, func(a, b *Database) int { return compareEntries(a.entry(), b.entry()) })
	return list, nil
}

// database returns a Database that has not been opened. It needs no closing before its first query.
func (f *dataFolder) database(s manifest.Database, logger *slog.Logger) (*Database, error) {
	d := &Database{Name: s.Name, Kind: s.Kind, Owner: s.Owner, SchemaVersion: s.SchemaVersion,
		meta: s.Meta, content: s.Fingerprint, assembly: s.Assembly, position: s.Position, skipped: s.Skipped,
		deferred: s.Deferred, missing: s.Meta[missingKey], ensemblLacks: s.Meta[loadlog.LacksKey]}
	for _, vcf := range s.VariantFiles() {
		d.vcfs = append(d.vcfs, linkedfile.Source{Name: vcf.Name, IsOwned: vcf.Linked.IsOwned()})
	}

	f.attach(d, s)

	if !f.snapshot.Holds(s.Name) {
		d.absent, d.schema.read = &AbsentError{Database: s.Name}, d.readAbsent
		return d, d.readRelease()
	}

	info, err := f.snapshot.Stat(s.File)
	if err != nil {
		return nil, f.explainMissing(err, s.Name)
	}
	d.inFolder.info = info

	for _, file := range s.Segments {
		segment := &Database{Name: s.Name, Kind: s.Kind, Owner: s.Owner}
		f.attach(segment, manifest.Database{File: file})
		d.segments = append(d.segments, segment)

		segment.inFolder.info, err = f.snapshot.Stat(file)
		if err != nil && !f.isForLoad {
			return nil, f.explainMissing(err, "the large VCF files of "+s.Owner)
		}
	}

	for i, vcf := range s.VariantFiles() {
		if vcf.Linked == nil {
			continue
		}

		want := linkedfile.Identity{Bytes: vcf.Linked.Size, Digest: vcf.Linked.Digest}
		d.vcfs[i].File = linkedfile.New(want, f.snapshot.LinkedPaths(vcf.Linked))

		if !d.vcfs[i].File.Present() {
			logger.Warn("a VCF file is missing or changed, so requests for its variants will fail; put the loaded "+
				"file back, or load it again", "database", s.Name, "file", vcf.Linked.Absolute)
		}
	}
	return d, d.readRelease()
}

// attach gives a database its file, which the first query opens.
func (f *dataFolder) attach(d *Database, s manifest.Database) {
	path := f.snapshot.Path(s.File)

	d.inFolder = &folderFile{file: file{f.pool.Add(path, s.File.Size, d.forget)}, summary: s, path: path,
		dir: filepath.Dir(f.snapshot.Path(manifest.File{Path: manifest.Name}))}
	d.engine, d.schema.read = d.inFolder.file, d.readFolderFile
}

func (f *dataFolder) explainMissing(err error, what string) error {
	if f.snapshot.IsArchive() {
		return fmt.Errorf("%w: restore the archive's file from a backup or a replica", err)
	}
	if f.snapshot.IsReplica() {
		return fmt.Errorf("%w: run origin pull again", err)
	}
	return fmt.Errorf("%w: restore the file, or load %s again", err, what)
}

// ping queries one database, so that its cost does not grow with their number.
func (f *dataFolder) ping(ctx context.Context, r *Registry) error {
	if r.main != nil && r.main.Held() {
		return r.main.inFolder.readFirstEntry(ctx)
	}

	first := slices.IndexFunc(r.databases, (*Database).Held)
	if first < 0 {
		return nil
	}
	return r.databases[first].inFolder.readFirstEntry(ctx)
}

func (f *dataFolder) edition(r *Registry) string { return r.contentEdition() }

func (f *dataFolder) close() error { return f.snapshot.Close() }

// failureHold is how long a database that could not be opened keeps failing. Meta and HasTable cannot return an error,
// so the queries that follow them must.
const failureHold = time.Second

// detailsKey is the cache key of the details of a database in a folder.
type detailsKey struct{}

// readFolderFile returns the details of a database in a folder. While its file is closed, the memory budget decides
// whether they are kept.
func (d *Database) readFolderFile(ctx context.Context) (*details, error) {
	f := d.inFolder
	if f.failure != nil && time.Since(f.failedAt) < failureHold {
		return nil, f.failure
	}

	// Other requests wait for the result, and it takes milliseconds.
	ctx = context.WithoutCancel(ctx)

	found, err := Cached(ctx, d, detailsKey{}, func(ctx context.Context) (*details, int64, error) {
		found, err := f.readDetails(ctx, d)
		if err != nil {
			return nil, 0, err
		}
		return found, found.size(), nil
	})
	if err != nil {
		f.CloseIdle() // the next attempt may find a restored file
		f.failure, f.failedAt = fmt.Errorf("%s: %w; %s", f.path, err, advice.Verify(f.dir)), time.Now()
		return nil, f.failure
	}
	return found, nil
}

func (f *folderFile) readDetails(ctx context.Context, d *Database) (*details, error) {
	entries, err := Catalogue(ctx, f)
	if err != nil {
		return nil, err
	}
	if len(entries) != 1 || entries[0].Name != d.Name {
		return nil, fmt.Errorf("it is not the file of %s", d.Name)
	}

	names, err := f.tableNames(ctx)
	if err != nil {
		return nil, err
	}
	tables, err := f.tables(ctx, d.Name, names[d.Name])
	if err != nil {
		return nil, err
	}

	meta, err := d.readMetaTable(ctx)
	if err != nil {
		return nil, err
	}
	loads, err := f.readLoads(ctx)
	if err != nil {
		return nil, err
	}
	return &details{tables: tables, meta: meta, dumpFiles: loads[d.Name].sources}, nil
}

// forget frees what a database keeps while its file is open. So the limit of connections also limits that memory.
func (d *Database) forget() {
	loaded := d.schema.loaded.Swap(nil)
	if loaded != nil {
		loaded.expansions.clear()
	}

	for _, vcf := range d.vcfs {
		if vcf.File != nil {
			vcf.File.Release()
		}
	}
}

// keepUnchanged replaces databases of list with their equals in previous, which have connections and derived data.
//
// Derived data may refer to other databases of the same species. So a species keeps all its databases or none, and so
// do the multi-species databases together.
func keepUnchanged(list []*Database, previous *Registry) {
	before := groupBySpecies(previous.databases)

	kept := map[string]*Database{}
	for species, group := range groupBySpecies(list) {
		if !slices.EqualFunc(group, before[species], sameFolderFile) {
			continue
		}
		for _, d := range before[species] {
			kept[d.Name] = d
		}
	}

	for i, d := range list {
		if kept[d.Name] != nil {
			list[i] = kept[d.Name]
		}
	}
}

// groupBySpecies groups databases by their owners. Those whose owner has no core database are under "".
func groupBySpecies(list []*Database) map[string][]*Database {
	hasCore := map[string]bool{}
	for _, d := range list {
		if d.Kind == "core" {
			hasCore[d.Owner] = true
		}
	}

	groups := map[string][]*Database{}
	for _, d := range list {
		species := ""
		if hasCore[d.Owner] {
			species = d.Owner
		}
		groups[species] = append(groups[species], d)
	}
	return groups
}

// sameFolderFile also compares the inodes, because loading a database again repairs a damaged file under its old name.
func sameFolderFile(a, b *Database) bool {
	x, y := a.inFolder, b.inFolder
	if x == nil || y == nil {
		return false
	}

	bothAbsent := !a.Held() && !b.Held()
	sameFile := bothAbsent || linkedfile.Same(x.info, y.info)
	sameSegments := slices.EqualFunc(a.segments, b.segments, sameFolderFile)
	return x.path == y.path && sameFile && sameSegments && reflect.DeepEqual(&x.summary, &y.summary)
}
