package folder

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"mirrornet/pkg/genome/genomedb/folder/nodelock"
	"mirrornet/pkg/genome/genomedb/folder/sharing"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/writefile"
)

const (
	lockName   = ".lock"
	retiredDir = ".retired"
)

// ErrLocked is wrapped by the error of [Lock] if the folder has a Writer.
var ErrLocked = errors.New("wait for it or stop it")

// errLocked means that a lock has another holder.
var errLocked = errors.New("the file is locked")

// Writer changes a folder. A folder has one Writer at a time. It is not safe for concurrent use.
type Writer struct {
	root
	holdings
	lock        *os.File
	unlockNodes func()
	current     *manifest.Manifest // nil if the folder has none
	history     History
}

// Lock creates a folder if needed, and becomes its Writer. The caller closes the Writer.
func Lock(dir string) (*Writer, error) { return lockAndRead(dir, (*Writer).readCurrent) }

func lockAndRead(dir string, read func(*Writer) error) (*Writer, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	r, err := resolve(dir)
	if err != nil {
		return nil, err
	}

	locked := fmt.Errorf("another loader is writing %s: %w", dir, ErrLocked)

	lock, err := lockExclusively(r.join(lockName), os.O_CREATE)
	if errors.Is(err, errLocked) {
		return nil, locked
	}
	if err != nil {
		return nil, err
	}

	unlockNodes, ok := nodelock.Take(lock)
	if !ok {
		return nil, errors.Join(locked, lock.Close())
	}

	w := &Writer{root: r, lock: lock, unlockNodes: unlockNodes}
	if err := read(w); err != nil {
		return nil, errors.Join(err, w.Close())
	}
	return w, nil
}

// lockExclusively opens and locks a file. It does not wait. NFS locks only files that are open for writing.
func lockExclusively(path string, flags int) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|flags, sharing.FileMode(path))
	if errors.Is(err, fs.ErrPermission) { // it belongs to another user
		f, err = os.OpenFile(path, os.O_RDONLY|flags, 0o644)
	}
	if err != nil {
		return nil, err
	}

	// The question precedes the flock, because on NFS it would find that.
	if nodelock.HasOtherHolder(f) {
		f.Close()
		return nil, errLocked
	}

	err = flock(f, syscall.LOCK_EX|syscall.LOCK_NB)
	if nodelock.IsHeld(err) {
		err = errLocked
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

// readCurrent reads the manifest, if there is one, and the history.
func (w *Writer) readCurrent() error {
	w.current, w.holdings = nil, holdings{}
	w.history = History{}

	f, err := os.Open(w.join(manifest.Name))
	if errors.Is(err, fs.ErrNotExist) {
		return w.checkNoDatabases()
	}
	if err != nil {
		return err
	}
	defer f.Close()

	w.holdings, err = w.readHoldings(f)
	if err != nil {
		return err
	}

	w.current, err = readManifest(f)
	if err != nil || w.IsReplica() {
		return err
	}

	stamp, err := ReadStamp(string(w.root))
	if err != nil {
		return err
	}
	w.history, err = w.readHistory(stamp)
	return err
}

// checkNoDatabases fails if a folder without a manifest holds databases, because Clean would delete them.
func (w *Writer) checkNoDatabases() error {
	paths, err := w.ownFiles(manifest.DatabasesDir)
	if err != nil || len(paths) == 0 {
		return err
	}
	return fmt.Errorf("%s holds databases, but %s is missing: restore it from a backup, or load into another folder",
		w.root, manifest.Name)
}

func readManifestAt(path string) (*manifest.Manifest, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()

	return readManifest(f)
}

// Close releases the folder. Files that were added and not committed stay until the next Clean.
func (w *Writer) Close() error {
	w.unlockNodes()
	return w.lock.Close()
}

// Manifest returns a copy of the current manifest, to change and commit. That of a new folder is empty.
func (w *Writer) Manifest() *manifest.Manifest {
	if w.current == nil {
		return &manifest.Manifest{}
	}
	return w.current.Clone()
}

// AddDatabase moves a database's finished file into the folder. The file must be on the folder's file system. Readers
// do not see it before Commit.
func (w *Writer) AddDatabase(ctx context.Context, path, name string) (manifest.File, error) {
	if err := manifest.CheckName(name); err != nil {
		return manifest.File{}, fmt.Errorf("database %q: %w", name, err)
	}
	return w.add(ctx, path, func(sha256 string) string { return manifest.DatabasePath(name, sha256) })
}

// AddIndex is like AddDatabase for the index of stable IDs.
func (w *Writer) AddIndex(ctx context.Context, path string) (manifest.File, error) {
	return w.add(ctx, path, manifest.IndexPath)
}

// AddLinked is like AddDatabase for a VCF file that the folder is to own. The caller has computed its checksum.
func (w *Writer) AddLinked(path string, f manifest.File) error {
	if err := errors.Join(w.initialize(), sharing.MkdirAll(w.join(manifest.LinkedDir))); err != nil {
		return err
	}

	file, err := os.Open(path)
	if err != nil {
		return err
	}
	if err := errors.Join(file.Chmod(0o644), file.Sync(), file.Close()); err != nil {
		return err
	}

	if err := os.Rename(path, w.Path(f)); err != nil {
		return err
	}
	return writefile.SyncFolder(w.join(manifest.LinkedDir))
}

func (w *Writer) add(ctx context.Context, path string, pathOf func(sha256 string) string) (manifest.File, error) {
	if err := w.initialize(); err != nil {
		return manifest.File{}, err
	}

	f, err := os.Open(path)
	if err != nil {
		return manifest.File{}, err
	}
	defer f.Close()

	added, err := hashFile(ctx, f)
	if err != nil {
		return manifest.File{}, err
	}
	added.Path = pathOf(added.SHA256)

	if err := errors.Join(f.Chmod(0o644), f.Sync()); err != nil {
		return manifest.File{}, err
	}

	// A file of the same name is replaced. It has the same bytes, unless it is damaged.
	return added, os.Rename(path, w.Path(added))
}

// initialize prepares a folder for its first file. A manifest with the serial 0 tells the files of an interrupted
// first load from those of a lost manifest.
func (w *Writer) initialize() error {
	if err := sharing.MkdirAll(w.join(manifest.DatabasesDir)); err != nil {
		return err
	}
	if w.current != nil {
		return nil
	}

	if err := writefile.SyncFolder(filepath.Dir(string(w.root))); err != nil {
		return err
	}
	return w.write(&manifest.Manifest{})
}

// Commit makes m the current manifest, atomically and durably. It fails in a replica. It sets m.Serial to the
// next serial, unless it is higher.
func (w *Writer) Commit(m *manifest.Manifest) error {
	if err := w.checkNext(m); err != nil {
		return err
	}

	commit := func() error {
		if err := w.noteChange(); err != nil {
			return err
		}
		return w.commit(m)
	}

	// A load would use up the reserve, and give nothing back.
	if w.addsDatabase(m) {
		return commit()
	}
	return w.withReserve(commit)
}

// checkNext fails if m cannot become the current manifest.
func (w *Writer) checkNext(m *manifest.Manifest) error {
	if err := w.CheckOwn(); err != nil {
		return err
	}
	if err := m.Check(); err != nil {
		return fmt.Errorf("the new manifest of %s: %w", w.root, err)
	}
	return w.checkAdded(m)
}

func (w *Writer) commit(m *manifest.Manifest) error {
	if err := w.prepareCommit(); err != nil {
		return err
	}

	m.Serial = max(m.Serial, w.current.Serial+1)
	return w.write(m)
}

// prepareCommit does what must precede the replacement of the manifest.
func (w *Writer) prepareCommit() error {
	if err := w.initialize(); err != nil {
		return err
	}

	// The files must have their names on the disk before the manifest has.
	err := errors.Join(writefile.SyncFolder(w.join(manifest.DatabasesDir)), writefile.SyncFolder(string(w.root)))
	if err != nil {
		return err
	}
	return w.retire()
}

// checkAdded fails if a file that is new in m is absent. Other files are not checked, so that a damaged folder can be
// repaired one database at a time.
func (w *Writer) checkAdded(m *manifest.Manifest) error {
	listed := map[manifest.File]bool{}
	for _, f := range w.Manifest().OwnFiles() {
		listed[f] = true
	}

	for _, f := range m.OwnFiles() {
		if listed[f] {
			continue
		}
		if _, err := w.Stat(f); err != nil {
			return err
		}
	}
	return nil
}

// retire keeps a link to the current manifest, through which Clean finds its readers.
func (w *Writer) retire() error {
	if w.current.Serial == 0 {
		return nil
	}
	if err := sharing.MkdirAll(w.join(retiredDir)); err != nil {
		return err
	}

	link := fmt.Sprintf("%s/%d-%s.json", retiredDir, w.current.Serial, rand.Text())
	if err := os.Link(w.join(manifest.Name), w.join(link)); err != nil {
		return fmt.Errorf("cannot keep a hard link to the manifest: %w", err)
	}
	return nil
}

func (w *Writer) write(m *manifest.Manifest) error {
	text, err := manifest.Encode(m)
	if err != nil {
		return fmt.Errorf("the new manifest of %s: %w", w.root, err)
	}

	path := w.join(manifest.Name)
	err = nodelock.ReplaceIf(path, text, sharing.FileMode(path), func() error {
		if err := w.checkUnchanged(); err != nil {
			return err
		}
		return w.checkAdded(m) // another Writer's Clean takes uncommitted files for leftovers
	})
	if err != nil {
		return err
	}

	// That Clean may also have chosen its files before the replacement, and deleted them after it.
	if err := w.checkAdded(m); err != nil {
		return err
	}

	w.current = m.Clone()
	return nil
}

// checkUnchanged fails if another Writer has committed since this one read the manifest. That happens only where no
// lock reaches from one machine to another.
func (w *Writer) checkUnchanged() error {
	now, err := readManifestAt(w.join(manifest.Name))
	if errors.Is(err, fs.ErrNotExist) { // the folder is new
		return nil
	}
	if err != nil {
		return err
	}

	if now.Serial != w.Manifest().Serial {
		return fmt.Errorf("%s: %w", w.root, nodelock.ErrOtherWriter)
	}
	return nil
}
