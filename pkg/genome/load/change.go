package load

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/genomedb/folder/sharing"
	"mirrornet/pkg/genome/genomedb/idindex"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/lists"
)

// A folder's unfinished work lies below partialDir:
//
//	load/DATABASE/   the partial of a database that a later run can resume
//	fetch/DATABASE/  its downloaded dump files
//	kept/DATABASE/   the download of object_xref, while only the rows of genes are loaded
//	scratch/RANDOM/  work that no later run needs
//
// A directory DATABASE has another name while a load uses it; see [ownWork].
const (
	partialDir = ".partial"
	loadDir    = "load"
	fetchDir   = "fetch"
	keptDir    = "kept"
	scratchDir = "scratch"
)

// readerWait is how long a change waits for running origins to let go of the files that it replaced.
const readerWait = 2 * time.Second

// change is one change of a folder. It holds the folder's lock. Nothing is visible to readers before commit.
type change struct {
	dir    string
	writer *folder.Writer
	next   *manifest.Manifest
	staged []stagedFile
	lacks  ensemblLacks // outlasts the replacement of a core database by one of its name
	empty  []byte       // an SQLite file without databases; see emptyFile
	note   func(format string, args ...any)

	// ownScratch is its directory below scratchDir. A load on another machine does not use it, even if no lock reaches
	// that machine.
	ownScratch string
	work       ownWork

	discards      bool // the change drops all earlier databases
	onlyAdds      bool // each staged database extends the one of its name, so it outdates no other
	leavesReaders bool // readers keep the replaced files until the load has ended, so the caller deletes those
}

// stagedFile is the finished file of a database.
type stagedFile struct {
	name string
	path string
	vcfs []linkedVCF // one for each VCF file of the database

	segments []stagedSegment
}

// linkedVCF tells where a VCF file is. It matters only if the file is read in place.
type linkedVCF struct {
	path, sha256 string
	isOwned      bool // the folder has the file, or takes it over
	isKept       bool // an earlier load has read it
}

// beginChange locks a folder. If replace is true, the change drops all its databases. The caller closes the change.
func beginChange(ctx context.Context, dir string, replace bool, note func(string, ...any)) (*change, error) {
	writer, err := folder.Lock(dir)
	if err != nil {
		return nil, err
	}

	if err := writer.CheckOwn(); err != nil {
		return nil, errors.Join(err, writer.Close())
	}
	if err := CheckLinks(dir); err != nil {
		return nil, errors.Join(err, writer.Close())
	}
	if err := writer.CheckWritable(); err != nil {
		return nil, errors.Join(err, writer.Close())
	}

	c := &change{dir: dir, writer: writer, note: note, discards: replace}
	c.work.owner = rand.Text()
	c.ownScratch = filepath.Join(scratchDir, c.work.owner)

	// An earlier change may have left files that take the room for this one.
	_, err = writer.Clean(ctx, 0)
	if err == nil {
		err = c.dropOthersWork()
	}
	if err == nil {
		err = os.RemoveAll(c.path(scratchDir)) // with the directories of all killed loads
	}
	if err != nil {
		return nil, errors.Join(err, writer.Close())
	}

	c.next = writer.Manifest() // Clean has read it again
	if replace {
		c.next.Databases = nil
	}
	c.lacks = lacksIn(c.next)
	return c, nil
}

// CheckLinks creates the data folder db, and fails if it can have no hard links. A single file needs none. Each load
// checks that itself, so only a caller that first downloads files has to.
func CheckLinks(db string) error {
	if !folder.Is(db) {
		return nil
	}
	if err := os.MkdirAll(db, 0o755); err != nil {
		return err
	}

	if err := folder.CheckLinks(db); err != nil {
		return fmt.Errorf("%w; choose another disk, or load into a single file with --db NAME.sqlite", err)
	}
	return nil
}

// path returns a path below partialDir.
func (c *change) path(parts ...string) string {
	return filepath.Join(c.dir, partialDir, filepath.Join(parts...))
}

// scratch returns the path for a file that close removes.
func (c *change) scratch(name string) (string, error) {
	return c.path(c.ownScratch, name), sharing.MkdirAll(c.path(c.ownScratch))
}

// close releases the folder. It keeps only the work that a later run can resume.
func (c *change) close() error {
	c.work.release()
	err := os.RemoveAll(c.path(c.ownScratch))
	removeEmptyDirs(c.path())
	c.writer.KeepReserve()
	return errors.Join(err, c.writer.Close())
}

// removeEmptyDirs removes the directories in and below dir that hold no file.
func removeEmptyDirs(dir string) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if e.IsDir() {
			removeEmptyDirs(filepath.Join(dir, e.Name()))
		}
	}
	os.Remove(dir) // fails unless it is empty
}

// commit publishes the staged files and c.next in one step. It calls progress before each slow step.
func (c *change) commit(ctx context.Context, progress func(doing string)) error {
	before := c.writer.Manifest()

	if err := c.publish(ctx, progress); err != nil {
		_, cleanErr := c.writer.Clean(ctx, 0)
		return errors.Join(err, cleanErr)
	}

	// The change has taken effect, so nothing after this point makes it fail.
	progress("removing replaced files")
	if err := c.cleanUp(ctx, before); err != nil {
		c.note("the change is complete, but old files are left: %v", err)
	}
	return nil
}

func (c *change) publish(ctx context.Context, progress func(doing string)) error {
	added := make([]manifest.Database, len(c.staged))
	for i, s := range c.staged {
		progress("the checksum of " + s.name)

		var err error
		added[i], err = c.addFile(ctx, s)
		if err != nil {
			return err
		}
	}

	if err := c.keepVariants(ctx, added, progress); err != nil {
		return err
	}
	if err := c.put(ctx, added); err != nil {
		return err
	}
	c.lacks.recordIn(c.next)

	progress("the index of stable IDs")
	if err := c.updateIndex(ctx); err != nil {
		return fmt.Errorf("the index of stable IDs: %w", err)
	}

	if err := ctx.Err(); err != nil {
		return err
	}
	return c.writer.Commit(c.next)
}

// put enters the databases of the staged files in c.next, and notes what that drops or changes.
func (c *change) put(ctx context.Context, added []manifest.Database) error {
	if c.onlyAdds {
		for _, d := range added {
			c.next.Put(d)
		}
		return nil
	}

	r := replacement{target: c.dir, discards: c.discards, note: c.note}
	for _, d := range c.writer.Manifest().Databases {
		r.before = append(r.before, entryOf(d))
	}
	for i, d := range added {
		r.added = append(r.added, newDatabase{entryOf(d), c.staged[i].path, len(d.Meta[genomedb.ReleaseKey]) > 0})
	}

	r.report(ctx)
	return c.putDatabases(c.next, added, c.note)
}

// addFile gives the folder a hard link to a staged file. The staged name remains, in case the change must be resumed.
func (c *change) addFile(ctx context.Context, s stagedFile) (manifest.Database, error) {
	d, err := genomedb.Describe(ctx, s.path)
	if err != nil {
		return d, err
	}

	for i, vcf := range d.VariantFiles() {
		if vcf.Linked == nil || i >= len(s.vcfs) {
			continue
		}

		if err := c.addVCF(s.vcfs[i], vcf.Linked); err != nil {
			return d, err
		}
	}

	d.Segments, err = c.addSegments(ctx, s)
	if err != nil {
		return d, err
	}

	link, err := c.scratch(s.name + ".link")
	if err != nil {
		return d, err
	}
	if err := os.Link(s.path, link); err != nil {
		return d, err
	}

	d.File, err = c.writer.AddDatabase(ctx, link, s.name)
	return d, err
}

// addVCF completes the manifest's entry of a file that is read in place.
func (c *change) addVCF(vcf linkedVCF, entry *manifest.Linked) (err error) {
	entry.SHA256 = vcf.sha256
	if !vcf.isOwned {
		entry.Relative, entry.Absolute, err = locate(vcf.path, c.dir)
		return err
	}

	// The manifest is published, so it tells neither where the file came from nor where the folder is.
	own, _ := entry.Copy()
	entry.Relative, entry.Absolute = own.Path, own.Path
	if vcf.isKept {
		return nil
	}

	// A download keeps its name, in case the change fails.
	link, err := c.scratch(filepath.Base(own.Path))
	if err != nil {
		return err
	}
	if err := errors.Join(os.RemoveAll(link), os.Link(vcf.path, link)); err != nil {
		return err
	}
	return c.writer.AddLinked(link, own)
}

// locate returns the path of a file relative to the real place of dir, and its absolute path.
func locate(path, dir string) (relative, absolute string, err error) {
	absolute, err = filepath.Abs(path)
	if err != nil {
		return "", "", err
	}

	from, err := realPath(dir)
	if err != nil {
		return "", "", err
	}
	to, err := realPath(filepath.Dir(absolute))
	if err != nil {
		return "", "", err
	}

	relative, err = filepath.Rel(from, filepath.Join(to, filepath.Base(absolute)))
	return relative, absolute, err
}

func realPath(dir string) (string, error) {
	absolute, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(absolute)
}

// updateIndex is addIndex, but lets a removal free a full disk. Readers skip the databases that only the index names.
func (c *change) updateIndex(ctx context.Context) error {
	previous := c.next.Index
	err := c.addIndex(ctx)

	onlyRemoves := len(c.staged) == 0
	if !onlyRemoves || !folder.IsFull(err) {
		return err
	}

	c.next.Index = previous
	return os.RemoveAll(c.path(c.ownScratch))
}

// addIndex writes the index of stable IDs for c.next.
func (c *change) addIndex(ctx context.Context) error {
	var sources []idindex.Source
	for _, d := range c.next.Databases {
		sources = append(sources, idindex.Source{Name: d.Name, Key: d.File.Path, Path: c.writer.Path(d.File)})
	}

	previous := ""
	if c.next.Index != nil {
		previous = c.writer.Path(*c.next.Index)
	}

	path, err := c.scratch("ids.index")
	if err != nil {
		return err
	}
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	if err := errors.Join(idindex.Write(ctx, f, previous, sources), f.Close()); err != nil {
		return err
	}

	index, err := c.writer.AddIndex(ctx, path)
	c.next.Index = &index
	return err
}

// cleanUp removes the work of a committed change, and the files that it replaced.
func (c *change) cleanUp(ctx context.Context, before *manifest.Manifest) error {
	for _, s := range c.staged {
		err := errors.Join(os.RemoveAll(filepath.Dir(s.path)), removeWork(c.path(fetchDir, s.name)))
		if err != nil {
			return err
		}
	}

	for _, name := range Unfinished(c.dir) {
		c.note("an unfinished load of %s is kept: run its command again, or delete %s to give up all unfinished loads",
			name, c.path())
	}

	if err := c.dropKeptFiles(); err != nil || c.leavesReaders {
		return err
	}

	kept, err := c.writer.Clean(ctx, readerWait)
	if kept > 0 && droppedFile(before, c.next) {
		c.noteInUse(kept)
	}
	return err
}

func (c *change) noteInUse(bytes int64) {
	c.note("a running origin still uses %.1f MB of replaced files; the next change of %s deletes them",
		float64(bytes)/1e6, c.dir)
}

// droppedFile reports whether before has a database file that after lacks.
func droppedFile(before, after *manifest.Manifest) bool {
	stays := map[manifest.File]bool{}
	for _, f := range after.Files() {
		stays[f] = true
	}

	goes := func(f manifest.File) bool { return !stays[f] }
	return slices.ContainsFunc(before.Databases, func(d manifest.Database) bool {
		return slices.ContainsFunc(d.Files(), goes)
	})
}

// Unfinished returns the names of the databases for which a folder keeps the work of an unfinished load.
func Unfinished(dir string) []string {
	var names []string
	for _, kind := range []string{loadDir, fetchDir} {
		files, _ := fs.Glob(os.DirFS(filepath.Join(dir, partialDir, kind)), "*/*")
		for _, f := range files {
			names = append(names, databaseOf(filepath.Dir(f)))
		}
	}

	return lists.SortedSet(names)
}
