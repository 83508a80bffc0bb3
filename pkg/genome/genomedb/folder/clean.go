package folder

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"time"

	"mirrornet/pkg/genome/genomedb/folder/nodelock"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/wake"
	"mirrornet/pkg/util/writefile"
)

// readerPoll is how often Clean checks whether the readers of replaced manifests have left.
const readerPoll = 25 * time.Millisecond

// Clean deletes the files that the current state, the history and all open Snapshots can do without. It first gives
// readers of replaced manifests the time wait to close them. It returns the bytes that must stay for such readers. A
// later Clean deletes those.
func (w *Writer) Clean(ctx context.Context, wait time.Duration) (kept int64, err error) {
	// A Commit that failed may have replaced the manifest all the same.
	if err := w.readCurrent(); err != nil || w.current == nil {
		return 0, err
	}

	// Otherwise a power cut could bring back a manifest whose files are deleted.
	if err := writefile.SyncFolder(string(w.root)); err != nil {
		return 0, err
	}

	inUse, err := w.awaitReaders(ctx, wait)
	if err != nil {
		return 0, err
	}

	named := map[string]bool{}
	for _, f := range w.needed(w.current).FilesAndCopies() {
		named[f.Path] = true
	}
	for _, r := range w.history.Releases() {
		for _, f := range r.FilesAndCopies() {
			named[f.Path] = true
		}
	}

	for _, retired := range inUse {
		m, err := readManifestAt(retired)
		if err != nil {
			return 0, err
		}

		for _, f := range m.FilesAndCopies() {
			if named[f.Path] {
				continue
			}
			named[f.Path] = true

			if _, err := w.Stat(f); err == nil { // a replica may lack it
				kept += f.Size
			}
		}
	}

	for _, dir := range []string{".", manifest.DatabasesDir, manifest.LinkedDir} {
		err = errors.Join(err, w.removeOthers(dir, named))
	}
	return kept, err
}

// awaitReaders returns the paths of the replaced manifests that are still in use after wait.
func (w *Writer) awaitReaders(ctx context.Context, wait time.Duration) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()

	for {
		inUse, err := w.dropRetired()
		if err != nil || len(inUse) == 0 {
			return nil, err
		}

		if !wake.After(ctx, readerPoll) {
			return inUse, nil
		}
	}
}

// dropRetired deletes the replaced manifests that have no reader, and returns the paths of the others.
func (w *Writer) dropRetired() (inUse []string, err error) {
	entries, err := w.list(retiredDir)
	if err != nil {
		return nil, err
	}

	history := w.history.paths()
	for _, e := range entries {
		name := path.Join(retiredDir, e.Name())
		if slices.Contains(history, name) {
			continue
		}
		retired := w.join(name)

		lock, err := lockExclusively(retired, 0)
		if errors.Is(err, errLocked) {
			inUse = append(inUse, retired)
			continue
		}
		if err != nil {
			return nil, err
		}

		if err := errors.Join(lock.Close(), os.Remove(retired)); err != nil {
			return nil, err
		}
	}

	if len(inUse) == 0 && len(history) == 0 {
		return nil, os.RemoveAll(w.join(retiredDir))
	}
	return inUse, nil
}

// removeOthers deletes a Writer's files in one directory, except the named ones.
func (w *Writer) removeOthers(dir string, named map[string]bool) error {
	paths, err := w.ownFiles(dir)
	paths = slices.DeleteFunc(paths, func(p string) bool { return named[p] })
	if err != nil || len(paths) == 0 {
		return err
	}

	// Where no lock reaches other machines, the list may have files that a Writer there is committing, or has committed.
	if err := w.checkAlone(); err != nil {
		return err
	}

	for batch := range slices.Chunk(paths, removalBatch()) {
		err = errors.Join(err, w.remove(batch))
		if errors.Is(err, nodelock.ErrOtherWriter) {
			break
		}
	}
	return err
}

// ownFiles returns the relative paths of the files that a Writer made in one directory.
func (w *Writer) ownFiles(dir string) (paths []string, err error) {
	entries, err := w.list(dir)
	for _, e := range entries {
		p := path.Join(dir, e.Name())
		if manifest.OwnPath.MatchString(p) {
			paths = append(paths, p)
		}
	}
	return paths, err
}

// list reads a directory of the folder. A missing one is empty.
func (r root) list(dir string) ([]os.DirEntry, error) {
	entries, err := os.ReadDir(r.join(dir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return entries, err
}
