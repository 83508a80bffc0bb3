package replica

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/protocol/published"
	"mirrornet/pkg/util/writefile"
)

// A replica gets its archives in two steps, so that none delays or stops the current release:
//
//  1. Before the release changes, prepareArchives links the files that the replica has already, because the old release
//     is about to be deleted. It also removes the retired archives.
//  2. After the release has changed, pullArchives pulls each archive as a folder of its own.
//
// The steps use these hidden entries of archives/:
const (
	// knownDir has the links of the first step, each named by its SHA-256.
	knownDir = ".pull.known"
	// A new archive is pulled into pullPrefix and its name, and is renamed when it is whole.
	pullPrefix = ".pull-"
)

// An archivePull is an archive that the replica is to hold.
type archivePull struct {
	name string
	err  error // why it cannot be pulled; the fields below are then empty

	*puller // its Dir is the archive's final place
	next    *publication
	lacks   map[string]bool
	files   []file
}

// chooseArchives reads the manifests of the selected archives of a publication.
func (p *puller) chooseArchives(ctx context.Context, s *signature) (chosen []archivePull) {
	selected := s.archives.Select(p.Archives)

	for _, name := range selected.Names() {
		a, err := p.readArchive(ctx, name, selected[name], s.parsed.KeyID)
		switch {
		case err != nil:
			chosen = append(chosen, archivePull{name: name, err: err})
		case a.hasSpecies():
			chosen = append(chosen, a)
		}
	}
	return chosen
}

// readArchive reads the archive whose manifest has the SHA-256 sum. keyID is that of the publication.
func (p *puller) readArchive(ctx context.Context, name, sum string, keyID uint64) (archivePull, error) {
	inner := &puller{Config: p.Config, meter: p.meter}
	inner.Dir, inner.Sources = folder.ArchiveDir(p.Dir, name), nil
	for _, s := range p.Sources {
		inner.Sources = append(inner.Sources, s.below(manifest.ArchivePath(name)))
	}

	// An archive that the replica has needs no source, which may have lost it. After a change of the key, it needs the
	// new signature.
	next, err := inner.readListed(ctx, []Source{diskSource(inner.Dir)}, sum)
	if err != nil || next.signature.parsed.KeyID != keyID {
		next, err = inner.readListed(ctx, inner.Sources, sum)
	}
	if err != nil {
		return archivePull{}, err
	}

	// An archive may lack any species or kind of the current release, as if the publisher had removed it.
	want := folder.Selection{Species: p.Species, Kinds: p.Kinds}
	lacks, _, err := lacking(next.manifest, want, past{gone: want})
	if err != nil {
		return archivePull{}, err
	}

	files, err := filesOf(next.manifest, lacks)
	return archivePull{name: name, puller: inner, next: next, lacks: lacks, files: files}, err
}

// readListed returns the publication of some sources whose manifest has the SHA-256 sum. A source that lags may have an
// earlier archive of the same name.
func (p *puller) readListed(ctx context.Context, sources []Source, sum string) (*publication, error) {
	offers := readOffers(ctx, sources, p.Keys)

	for i, o := range offers {
		if o.err != nil {
			continue
		}

		found, err := p.readPublication(ctx, o)
		if err == nil && found.sha256() == sum {
			return found, nil
		}
		if err == nil {
			err = errors.New("its manifest is not the one that the publication lists")
		}
		offers[i].err = err
	}
	return nil, joinFailures(offers)
}

func (p *publication) sha256() string { return fmt.Sprintf("%x", sha256.Sum256(p.text)) }

// hasSpecies reports whether the selection leaves more of the archive than the databases that all species share.
func (a archivePull) hasSpecies() bool {
	return slices.ContainsFunc(a.next.manifest.Databases, func(d manifest.Database) bool {
		return !a.lacks[d.Name] && !slices.Contains(published.SharedKinds, d.Kind)
	})
}

// prepareArchives is the first step. It returns the names of the archives that it has removed.
func (c *change) prepareArchives() (removed []string) {
	if len(c.Archives) == 0 {
		return nil
	}
	c.keepKnownFiles()

	for _, name := range folder.ArchiveNames(c.Dir) {
		// A pull mends a damaged manifest.
		held := folder.ReadArchive(c.Dir, name)
		isReplaced := held.Err == nil && held.SHA256 != c.next.signature.archives[name]
		if c.choosesArchive(name) && !isReplaced {
			continue
		}

		if err := c.writer.RemoveArchive(name); err != nil {
			c.archives = append(c.archives, archivePull{name: name, err: err})
			continue
		}
		removed = append(removed, name)
	}

	for _, dir := range unfinishedArchives(c.Dir) {
		name, isArchive := strings.CutPrefix(filepath.Base(dir), pullPrefix)
		if isArchive && !c.choosesArchive(name) {
			_ = os.RemoveAll(dir) // the next pull tries again
		}
	}
	return removed
}

func (c *change) choosesArchive(name string) bool {
	return slices.ContainsFunc(c.archives, func(a archivePull) bool { return a.name == name })
}

// keepKnownFiles links the files that archives lack into knownDir. A file that it cannot link is fetched later.
func (c *change) keepKnownFiles() {
	known := folder.ArchiveDir(c.Dir, knownDir)

	for _, a := range c.archives {
		for _, f := range a.files {
			if sizeOf(filepath.Join(a.Dir, f.Path)) == f.Size {
				continue
			}

			if copies := folder.Copies(c.Dir, f.File); len(copies) > 0 {
				_ = os.MkdirAll(known, 0o755)
				_ = os.Link(copies[0], filepath.Join(known, f.SHA256))
			}
		}
	}
}

// unfinishedArchives returns the directories with the work of earlier pulls of archives.
func unfinishedArchives(dir string) (dirs []string) {
	entries, _ := os.ReadDir(filepath.Join(dir, manifest.ArchivesDir)) // most folders have none
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), pullPrefix) || e.Name() == knownDir {
			dirs = append(dirs, folder.ArchiveDir(dir, e.Name()))
		}
	}
	return dirs
}

// makeRoom gives the space of unfinished archives to the current release. It reports whether there were any.
func (c *change) makeRoom() bool {
	dirs := unfinishedArchives(c.Dir)
	for _, dir := range dirs {
		_ = os.RemoveAll(dir) // the next attempt reports the lack of space
	}

	// The files of the present release take no further space before it is replaced.
	c.keepKnownFiles()
	return len(dirs) > 0
}

// linkKnown stages those files that the folder, its archives or the folder around it have. It returns the others.
func (c *change) linkKnown(ctx context.Context, files []file) (unknown []file, _ error) {
	home, isArchive := folder.HomeOf(c.Dir)
	if !isArchive {
		home = c.Dir
	}

	for _, f := range files {
		copies := append(folder.Copies(home, f.File), filepath.Join(folder.ArchiveDir(home, knownDir), f.SHA256))
		isStaged := c.stageOneOf(ctx, copies, f)
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		if !isStaged {
			unknown = append(unknown, f)
		}
	}
	return unknown, nil
}

// stageOneOf links the first intact one of some copies. A file may be missing just because all its links were damaged.
func (c *change) stageOneOf(ctx context.Context, copies []string, f file) bool {
	for _, path := range copies {
		if intact, _ := hasSum(ctx, path, f.File); !intact {
			continue
		}

		_ = os.MkdirAll(pathIn(c.writer, stagingDir), 0o755)
		err := os.Link(path, c.staged(f))
		if err == nil || errors.Is(err, os.ErrExist) {
			return true
		}
	}
	return false
}

// pullArchives is the second step. It adds to the report of the first, and updates known.
func (r *Report) pullArchives(ctx context.Context, dir string, known stamps) (err error) {
	before := known.take(manifest.ArchivesDir + "/")

	for _, a := range r.archives {
		if a.err == nil {
			a.stamps = before.take(a.name + "/")
			a.err = r.pullArchive(ctx, dir, a)
			known.put(manifest.ArchivePath(a.name), a.stamps)
		}

		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if a.err != nil {
			err = errors.Join(err, fmt.Errorf("the archive %s: %w", a.name, a.err))
		}
	}

	// An unfinished archive has its own links by now.
	if len(r.archives) > 0 {
		err = errors.Join(err, os.RemoveAll(folder.ArchiveDir(dir, knownDir)))
	}
	if err != nil {
		return fmt.Errorf("%s has the current release, but lacks %w", dir, err)
	}
	return nil
}

func (r *Report) pullArchive(ctx context.Context, home string, a archivePull) error {
	place := a.Dir
	_, err := os.Lstat(place)
	isNew := err != nil
	if isNew {
		a.Dir = folder.ArchiveDir(home, pullPrefix+a.name)
	}

	// The work of an interrupted pull may be of an earlier archive of this name.
	a.AllowOlder = true

	c := &change{puller: a.puller, next: a.next, lacks: a.lacks, isListedArchive: true}
	pulled, err := c.lockAndRun(ctx, a.files, nil)
	if err != nil {
		return err
	}
	if isNew {
		if err := errors.Join(os.Rename(a.Dir, place), writefile.SyncFolder(filepath.Dir(place))); err != nil {
			return err
		}
	}

	if pulled.Changed || isNew {
		r.Changed, r.PulledArchives = true, append(r.PulledArchives, a.name)
		r.Bytes, r.Transferred = r.Bytes+pulled.Bytes, pulled.Transferred
	}
	r.KeptBytes += pulled.KeptBytes
	return nil
}

// checkArchiveStays fails if a pull whose --db names an archive would give that other data. text is its manifest so
// far. Such a pull may mend the archive, or bring back a lost one.
func (c *change) checkArchiveStays(ctx context.Context, text []byte) error {
	home, isArchive := folder.HomeOf(c.Dir)
	if !isArchive || c.isListedArchive {
		return nil
	}

	name := filepath.Base(filepath.Dir(pathIn(c.writer, manifest.Name)))
	listed := listedArchives(ctx, home)[name]
	isSame := bytes.Equal(text, c.next.text)
	wouldGo := func(d manifest.Database) bool { return c.writer.Holds(d.Name) && c.lacks[d.Name] }

	switch {
	case c.writer.IsArchive() && isSame && slices.ContainsFunc(c.next.manifest.Databases, wouldGo):
		return fmt.Errorf("%s is an archive, which never loses a database; leave out --species and --kinds", c.Dir)
	case c.writer.IsArchive() && isSame:
		return nil
	case c.writer.IsArchive(), listed != "" && listed != c.next.sha256():
		return fmt.Errorf("%s is the place of an archive, and the source has other data; to mend the archive, give a URL "+
			"that ends in /%s", c.Dir, manifest.ArchivePath(name))
	}
	return checkArchivable(name, c.next.manifest)
}
