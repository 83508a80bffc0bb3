package folder

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/manifest"
)

// This file reads the archives of a folder. An archive is a replica of one past state, in archives/NAME/. Its files are
// hard links, so it needs nothing of the folder around it, and no Clean concerns it.

// An Archive describes an entry of archives/.
type Archive struct {
	Name, Dir string
	Err       error // why it cannot be read; the fields below are then empty

	Manifest *manifest.Manifest
	Held     *manifest.Manifest // without the databases that a partial replica lacks
	SHA256   string             // of the manifest's text
}

// ArchiveDir returns the path of an archive of the folder dir.
func ArchiveDir(dir, name string) string { return filepath.Join(dir, manifest.ArchivesDir, name) }

// HomeOf returns the data folder in whose archives/ the path dir lies, or false. dir need not exist.
func HomeOf(dir string) (home string, ok bool) {
	r, err := resolve(dir)
	if err != nil {
		absolute, _ := filepath.Abs(dir) // an empty path has no home
		r = root(absolute)
	}

	parent := filepath.Dir(string(r))
	home = filepath.Dir(parent)
	return home, filepath.Base(parent) == manifest.ArchivesDir && exists(filepath.Join(home, manifest.Name))
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// IsArchive reports whether the folder is an archive of another.
func (s *Snapshot) IsArchive() bool { return s.isArchive(s.holdings) }

// IsArchive reports whether the folder is an archive of another.
func (w *Writer) IsArchive() bool { return w.isArchive(w.holdings) }

// isArchive takes no folder that a user has loaded or copied into archives/, because an archive is public.
func (r root) isArchive(h holdings) bool {
	_, hasHome := HomeOf(string(r))
	return hasHome && h.IsReplica()
}

// HasArchive reports whether a folder has an archive of a name. Unlike [ReadArchive], it reads no file.
func HasArchive(dir, name string) bool {
	if !manifest.IsArchiveName(name) {
		return false
	}

	archive := root(ArchiveDir(dir, name))
	return exists(archive.join(manifest.Name)) && exists(archive.join(replicaName))
}

// ArchiveNames returns the sorted names for which [HasArchive] holds.
func ArchiveNames(dir string) []string {
	return slices.DeleteFunc(archiveEntries(dir), func(name string) bool { return !HasArchive(dir, name) })
}

// archiveEntries returns the sorted names in archives/, except the hidden ones.
func archiveEntries(dir string) (names []string) {
	entries, _ := root(dir).list(manifest.ArchivesDir) // an origin serves none of an unreadable directory
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") {
			names = append(names, e.Name())
		}
	}
	return names
}

// Archives reads all entries of archives/, in the order of their names. It returns those apart that are not served.
func Archives(dir string) (readable, others []Archive) {
	for _, name := range archiveEntries(dir) {
		a := ReadArchive(dir, name)
		if a.Err == nil {
			readable = append(readable, a)
		} else {
			others = append(others, a)
		}
	}
	return readable, others
}

// ReadArchive describes one archive of a folder.
func ReadArchive(dir, name string) Archive {
	a := Archive{Name: name, Dir: ArchiveDir(dir, name)}
	a.Err = a.read()
	return a
}

func (a *Archive) read() error {
	switch {
	case !manifest.IsArchiveName(a.Name):
		return fmt.Errorf("%s has no name of an archive", a.Dir)
	case !exists(a.Dir):
		return fmt.Errorf("%s is missing", a.Dir)
	case !exists(filepath.Join(a.Dir, manifest.Name)):
		return fmt.Errorf("%s lacks its %s", a.Dir, manifest.Name)
	}

	s, err := Open(a.Dir)
	if err != nil {
		return err
	}
	defer s.Close()

	if !s.IsReplica() {
		return fmt.Errorf("%s was not made by origin data archive, or lacks its %s", a.Dir, replicaName)
	}

	sum := sha256.New()
	if _, err := io.Copy(sum, io.NewSectionReader(s.lock, 0, math.MaxInt64)); err != nil {
		return err
	}

	a.Manifest, a.Held = s.Manifest, s.needed(s.Manifest)
	a.SHA256 = fmt.Sprintf("%x", sum.Sum(nil))
	return nil
}

// CheckFiles fails if the archive lacks a file of m, which is its Manifest or its Held.
func (a Archive) CheckFiles(m *manifest.Manifest) error {
	for _, f := range m.FilesAndCopies() {
		if _, err := root(a.Dir).Stat(f); err != nil {
			return err
		}
	}
	return nil
}

// Verify is like [Snapshot.Verify].
func (a Archive) Verify(ctx context.Context, f manifest.File) error {
	return root(a.Dir).Verify(ctx, f)
}

// OwnBytes returns the space that the archive's removal would free.
func (a Archive) OwnBytes() (bytes int64) {
	counted := map[manifest.File]bool{}
	for _, f := range a.Held.FilesAndCopies() {
		info, err := root(a.Dir).Stat(f)
		if err == nil && !counted[f] && !hasOtherLinks(info) {
			bytes += f.Size
		}
		counted[f] = true
	}
	return bytes
}

// ArchivesWith returns the names of the archives that hold a database for which isMeant is true.
func ArchivesWith(dir string, isMeant func(manifest.Database) bool) (names []string) {
	archives, _ := Archives(dir)
	for _, a := range archives {
		if slices.ContainsFunc(a.Held.Databases, isMeant) {
			names = append(names, a.Name)
		}
	}
	return names
}

// ArchivesOfReleases returns the names of the archives that hold a database which only the releases gone have, and none
// of those that stay.
func ArchivesOfReleases(dir string, gone, staying []*Release) []string {
	goes := map[manifest.File]bool{}
	for _, r := range gone {
		for _, d := range r.Databases {
			goes[d.File] = true
		}
	}
	for _, r := range staying {
		for _, d := range r.Databases {
			delete(goes, d.File)
		}
	}
	return ArchivesWith(dir, func(d manifest.Database) bool { return goes[d.File] })
}

// Copies returns the paths at which the folder dir and its archives have a file, to judge by its size.
func Copies(dir string, f manifest.File) (paths []string) {
	places := []root{root(dir)}
	for _, name := range archiveEntries(dir) {
		places = append(places, root(ArchiveDir(dir, name)))
	}

	for _, place := range places {
		if _, err := place.Stat(f); err == nil {
			paths = append(paths, place.Path(f))
		}
	}
	return paths
}

// openPublishedOfArchive is [Snapshot.OpenPublished] for a path below archives/. An archive offers nothing before a
// publication has signed it.
func (r root) openPublishedOfArchive(ctx context.Context, path string) (*os.File, error) {
	name, inner, _ := strings.Cut(path, "/")
	if !HasArchive(string(r), name) {
		return nil, &fs.PathError{Op: "open", Path: path, Err: fs.ErrNotExist}
	}

	s, err := Open(ArchiveDir(string(r), name))
	if errors.Is(err, ErrNoManifest) { // it has just been removed
		return nil, fs.ErrNotExist
	}
	if err != nil {
		return nil, err
	}
	defer s.Close()

	return s.OpenPublished(ctx, inner)
}
