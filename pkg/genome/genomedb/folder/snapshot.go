package folder

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"mirrornet/pkg/genome/genomedb/folder/nodelock"
	"mirrornet/pkg/genome/genomedb/linkedfile"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/words"
)

var (
	// ErrNoManifest is wrapped by the error for a folder into which nothing has been loaded.
	ErrNoManifest = errors.New("no data has been loaded into it")
	// ErrIncomplete is wrapped by the error for a file that is missing or has the wrong size.
	ErrIncomplete = errors.New("the folder is incomplete")
)

// Is reports whether a path names a data folder, and not a single file. It answers the same before and after a load has
// created the path.
func Is(path string) bool {
	if path == "" {
		return false
	}
	if strings.HasSuffix(path, "/") {
		return true
	}

	// What exists keeps its kind, whatever its name.
	info, err := os.Stat(path)
	if err == nil {
		return info.IsDir()
	}

	// No folder can be created in the place of a link that leads nowhere.
	_, err = os.Lstat(path)
	if err == nil {
		return false
	}

	// The extension need not come last: ensembl.sqlite.new is loaded in order to replace ensembl.sqlite.
	name := strings.ToLower(filepath.Base(path))
	return !strings.Contains(name, ".sqlite") && !strings.Contains(name, ".db")
}

// root is the absolute path of a folder, without symbolic links. A link may be changed while the folder is in use.
type root string

func resolve(dir string) (root, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}

	dir, err = filepath.EvalSymlinks(dir)
	return root(dir), err
}

func (r root) join(path string) string { return filepath.Join(string(r), filepath.FromSlash(path)) }

// Path returns the absolute path of a file of the folder.
func (r root) Path(f manifest.File) string { return r.join(f.Path) }

// Stat describes a file of the folder. It fails if the file is missing or has the wrong size.
func (r root) Stat(f manifest.File) (os.FileInfo, error) {
	path := r.Path(f)

	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("%w: %s is missing", ErrIncomplete, path)
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("%w: %s is not a file", ErrIncomplete, path)
	case info.Size() != f.Size:
		return nil, fmt.Errorf("%w: %s has %s instead of %d", ErrIncomplete, path, words.Count(info.Size(), "byte"),
			f.Size)
	}
	return info, nil
}

// CheckFiles fails if one of a database's files is missing or has the wrong size.
func (r root) CheckFiles(d manifest.Database) error {
	for _, f := range d.Files() {
		if _, err := r.Stat(f); err != nil {
			return err
		}
	}
	return nil
}

// Snapshot is one state of a folder. No Writer deletes its files before Close.
type Snapshot struct {
	root
	holdings
	Manifest *manifest.Manifest // must not be modified

	lock             *os.File
	isKept           bool // Manifest is the published release of a history
	unpublishedSince time.Time
	offer            offer
}

// Open reads the current manifest of a folder. The caller closes the Snapshot.
func Open(dir string) (*Snapshot, error) {
	r, err := resolve(dir)
	if err != nil {
		return nil, err
	}
	empty := fmt.Errorf("%s is a folder, and %w", dir, ErrNoManifest)

	lock, held, err := r.lockManifest()
	if errors.Is(err, fs.ErrNotExist) {
		return nil, empty
	}
	if err != nil {
		return nil, err
	}

	m, err := readManifest(lock)
	if err == nil && m.Serial == 0 { // the first load has not ended
		err = empty
	}
	if err != nil {
		lock.Close()
		return nil, err
	}
	return &Snapshot{root: r, holdings: held, Manifest: m, lock: lock}, nil
}

// lockManifest opens the current manifest with a shared lock, and reads what the folder holds of it.
func (r root) lockManifest() (*os.File, holdings, error) {
	path := r.join(manifest.Name)

	for {
		f, err := openShared(path)
		if err != nil {
			return nil, holdings{}, err
		}

		held, err := r.readHoldings(f)
		if err != nil {
			f.Close()
			return nil, holdings{}, err
		}

		// If the manifest was replaced meanwhile, its files and its holdings may be gone.
		current, err := isAt(f, path)
		if current {
			return f, held, nil
		}

		f.Close()
		if err != nil {
			return nil, holdings{}, err
		}
	}
}

// openShared opens a file with a shared lock.
func openShared(path string) (*os.File, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}

	// A file system without locks can have no Writer.
	err = flock(f, syscall.LOCK_SH)
	unsupported := errors.Is(err, syscall.ENOLCK) || errors.Is(err, errors.ErrUnsupported)
	if err != nil && !unsupported {
		f.Close()
		return nil, err
	}

	nodelock.Share(f)
	return f, nil
}

// isAt reports whether path names an open file.
func isAt(f *os.File, path string) (bool, error) {
	opened, err := f.Stat()
	if err != nil {
		return false, err
	}

	named, err := os.Stat(path)
	if err != nil {
		return false, err
	}
	return os.SameFile(opened, named), nil
}

func flock(f *os.File, how int) error {
	err := syscall.Flock(int(f.Fd()), how)
	for errors.Is(err, syscall.EINTR) {
		err = syscall.Flock(int(f.Fd()), how)
	}

	if err != nil {
		return &fs.PathError{Op: "lock", Path: f.Name(), Err: err}
	}
	return nil
}

// Close allows a Writer to delete the files that the current manifest does not name.
func (s *Snapshot) Close() error { return s.lock.Close() }

// LinkedPaths lists where a linked file may be, in the order of preference.
func (r root) LinkedPaths(l *manifest.Linked) []string {
	if l.IsOwned() {
		return []string{r.join(l.Relative)}
	}
	paths := []string{r.join(l.Relative), l.Absolute, r.join(filepath.Base(l.Absolute))}

	pulled, ok := l.Copy()
	if !ok {
		return paths
	}
	return append([]string{r.Path(pulled)}, paths...)
}

// FindLinked returns the path of the linked file that a reader would use.
func (r root) FindLinked(ctx context.Context, l *manifest.Linked) (string, error) {
	f, err := linkedfile.Open(ctx, linkedfile.Identity{Bytes: l.Size, Digest: l.Digest}, r.LinkedPaths(l))
	if err != nil {
		return "", fmt.Errorf("%s: %w", l.Absolute, err)
	}
	defer f.Close()

	return f.Path(), nil
}

// HashLinked returns the SHA-256 of that file.
func (r root) HashLinked(ctx context.Context, l *manifest.Linked) (string, error) {
	path, err := r.FindLinked(ctx, l)
	if err != nil {
		return "", err
	}
	return hashAt(ctx, path)
}

// Verify reads a file of the folder, and fails unless it has the listed size and SHA-256.
func (r root) Verify(ctx context.Context, f manifest.File) error {
	if _, err := r.Stat(f); err != nil {
		return err
	}
	return compareHash(ctx, r.Path(f), f.SHA256)
}

// VerifyLinked is like Verify for the file that a reader would use.
func (s *Snapshot) VerifyLinked(ctx context.Context, l *manifest.Linked) error {
	path, err := s.FindLinked(ctx, l)
	if err != nil || l.SHA256 == "" {
		return err
	}
	return compareHash(ctx, path, l.SHA256)
}

func compareHash(ctx context.Context, path, want string) error {
	found, err := hashAt(ctx, path)
	if err != nil {
		return err
	}
	if found != want {
		return fmt.Errorf("%s is damaged: its SHA-256 is %s instead of %s", path, found, want)
	}
	return nil
}

func hashAt(ctx context.Context, path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()

	found, err := hashFile(ctx, f)
	return found.SHA256, err
}

// hashFile returns the size and SHA-256 of an open file.
func hashFile(ctx context.Context, f io.Reader) (manifest.File, error) {
	sum := sha256.New()
	buffer := make([]byte, 256<<10)

	var size int64
	for ctx.Err() == nil {
		n, err := f.Read(buffer)
		sum.Write(buffer[:n])
		size += int64(n)

		if errors.Is(err, io.EOF) {
			return manifest.File{Size: size, SHA256: hex.EncodeToString(sum.Sum(nil))}, nil
		}
		if err != nil {
			return manifest.File{}, err
		}
	}
	return manifest.File{}, ctx.Err()
}
