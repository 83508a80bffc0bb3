package folder

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/protocol/manifest"
)

// OpenPublication is like [Open], but returns the publication of a folder that keeps a history. That lacks the later
// loads, and the databases that were removed since. The caller closes the Snapshot.
func OpenPublication(dir string) (*Snapshot, error) {
	r, err := resolve(dir)
	if err != nil {
		return nil, err
	}

	for {
		stamp, err := ReadStamp(string(r))
		if err != nil {
			return nil, err
		}

		// If the stamp has changed before the Snapshot got its lock, the files may be gone.
		s, err := r.openStamped(stamp)
		if r.stillHas(stamp) {
			return s, err
		}
		if err == nil {
			s.Close()
		}
	}
}

func (r root) openStamped(stamp Stamp) (*Snapshot, error) {
	current, err := Open(string(r))
	if err != nil || current.IsReplica() {
		return current, err
	}

	state, _, err := stamp.state()
	if err == nil && state.Published == "" {
		return current, nil
	}
	defer current.Close()

	if err != nil {
		return nil, r.explainHistory(err)
	}

	lock, err := openShared(r.join(keptPath(state.Published)))
	if errors.Is(err, fs.ErrNotExist) { // a copy from another machine may still bring it
		err = fmt.Errorf("%w: %w", ErrIncomplete, err)
	}
	if err != nil {
		return nil, r.explainHistory(err)
	}

	m, err := readManifest(lock)
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}

	s := &Snapshot{root: r, Manifest: m, lock: lock, isKept: true}
	h := History{Published: &Release{Manifest: m}, isTrimmed: state.Trimmed}
	if h.awaitsPublication(current.Manifest) {
		s.unpublishedSince = state.Changed

		// No Writer has noted the change, because a tool such as rsync has brought the manifest.
		if state.Changed.IsZero() {
			s.unpublishedSince = current.ModTime()
		}
	}
	return s, nil
}

// ModTime returns the time at which the manifest was written, or the present if that is unknown.
func (s *Snapshot) ModTime() time.Time {
	info, err := s.lock.Stat()
	if err != nil {
		return time.Now()
	}
	return info.ModTime()
}

// UnpublishedSince returns the time of the first load or removal that awaited a publication when [OpenPublication]
// returned the Snapshot. It is zero if there was none, or if the folder keeps no history.
func (s *Snapshot) UnpublishedSince() time.Time { return s.unpublishedSince }

// SameManifest reports whether two open Snapshots have read the same file.
func (s *Snapshot) SameManifest(other *Snapshot) bool {
	own, err := s.lock.Stat()
	if err != nil {
		return false
	}

	others, err := other.lock.Stat()
	return err == nil && os.SameFile(own, others)
}

// OpenPublished opens a file that a replica may fetch. For any other path, the error matches [fs.ErrNotExist].
//
// The folder's present publication decides, and not the Snapshot's. A replica thus finds the files of each signature
// that it gets, and a withdrawal waits for no switch of the origin.
func (s *Snapshot) OpenPublished(ctx context.Context, path string) (*os.File, error) {
	if inArchive, ok := strings.CutPrefix(path, manifest.ArchivesDir+"/"); ok {
		return s.openPublishedOfArchive(ctx, inArchive)
	}

	isCompressed := strings.HasSuffix(path, ".zst")
	if path == manifest.SignatureName || (publishedFile.MatchString(path) && !isCompressed) {
		return os.Open(s.join(path))
	}

	files, err := s.offer.read(s.root)
	if err != nil {
		return nil, err
	}
	linked, isListed := files[path]

	// Without a history, a load leaves only the compressed copies to tell what was published.
	isLeftCopy := files == nil && publishedFile.MatchString(path)
	if !isListed && !isLeftCopy {
		return nil, &fs.PathError{Op: "open", Path: path, Err: fs.ErrNotExist}
	}

	f, err := os.Open(s.join(path))
	if linked == nil || !errors.Is(err, fs.ErrNotExist) {
		return f, err
	}

	// A publisher reads this file in place. Replicas need it so until a rollback has compressed it.
	place, findErr := s.FindLinked(ctx, linked)
	if findErr != nil {
		return nil, err
	}
	return os.Open(place)
}

// offeredFiles has a key for each data file of a publication, plain and compressed. The value is set for the plain form
// of a linked file.
type offeredFiles map[string]*manifest.Linked

// offer remembers the files of a folder's publication.
type offer struct {
	mu     sync.Mutex
	isRead bool
	stamp  Stamp
	files  offeredFiles
}

// read returns nil if the folder has neither a history nor a signed manifest.
func (o *offer) read(r root) (offeredFiles, error) {
	o.mu.Lock()
	defer o.mu.Unlock()

	stamp, err := ReadStamp(string(r))
	if err != nil {
		return nil, err
	}
	if o.isRead && stamp == o.stamp {
		return o.files, nil
	}

	s, err := OpenPublication(string(r))
	if err != nil {
		return nil, err
	}
	defer s.Close()

	o.isRead, o.stamp = true, stamp
	o.files = nil
	if s.isKept || s.KeyID() != "" {
		o.files = listOffered(s.Manifest)
	}
	return o.files, nil
}

func listOffered(m *manifest.Manifest) offeredFiles {
	files := offeredFiles{}
	for _, f := range m.FilesAndCopies() {
		files[f.Path], files[f.CompressedPath()] = nil, nil
	}

	for i := range m.Databases {
		for _, vcf := range m.Databases[i].VariantFiles() {
			if f, ok := vcf.LinkedCopy(); ok {
				files[f.Path] = vcf.Linked
			}
		}
	}
	return files
}
