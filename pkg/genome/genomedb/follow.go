package genomedb

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/genomedb/sqlitepool"
	"mirrornet/pkg/protocol/manifest"
)

// FollowConfig configures a [Follower].
type FollowConfig struct {
	Config // where the databases are
	// Switch starts serving a new Registry, or rejects it with an error. The returned channel is closed when the
	// previous Registry has no users left. Run requires Switch.
	Switch func(context.Context, *Registry) (unused <-chan struct{}, err error)
	// Reload triggers an immediate check. It may be nil.
	Reload <-chan struct{}
	// Every is the polling interval for a folder or file, and the unit of the waits between retries. The default is
	// 250 ms.
	Every time.Duration
	// Looked, if not nil, is called with the result of each attempt to switch, except a retry that fails.
	Looked func(error)
}

// Follower switches to new data without interrupting requests. It reopens a folder when its manifest changes or is
// signed, and unchanged species keep their connections and derived data. It reopens a single file when another file is
// renamed over it. It follows symbolic links. It rescans a server only on Reload. If the new data is unusable, the
// Follower logs that once, keeps the current data, and tries again.
//
// With [Config.Publication], it follows the publications of a folder that keeps a history, and not the loads.
type Follower struct {
	FollowConfig
	logger    *slog.Logger
	pool      *sqlitepool.Pool
	current   *Registry
	seen      os.FileInfo  // the last file or manifest tried, even if it failed to open
	changed   os.FileInfo  // a new one that may still be growing
	signature os.FileInfo  // of a folder, at the previous check
	stamp     folder.Stamp // takes the place of signature with Config.Publication
	retryIn   int          // checks until a failed switch is tried again; 0 if there is none
	retryWait int          // the value with which retryIn began
	failure   string       // the error of that switch, as it was logged
	closing   chan struct{}
	former    sync.WaitGroup // previous registries that are still in use

	unpublishedSince atomic.Pointer[time.Time]
}

// The number of checks between the attempts at a failed switch doubles from firstRetry to lastRetry. It stays at
// firstRetry for an incomplete folder, because a copy from another machine may bring the manifest before its files.
const (
	firstRetry = 8
	lastRetry  = 128
)

// OpenFollower opens the databases. Call Run to follow changes, and Close after the last use.
func OpenFollower(ctx context.Context, c FollowConfig) (*Follower, error) {
	f := &Follower{FollowConfig: c, logger: c.Logger, pool: newPool(), closing: make(chan struct{})}
	if f.logger == nil {
		f.logger = slog.New(slog.DiscardHandler)
	}
	f.Every = cmp.Or(f.Every, 250*time.Millisecond)

	f.seen = f.statWatchedFile()
	if f.Publication {
		f.stamp, _ = folder.ReadStamp(f.SQLite) // openAfter reports the error
	}

	current, err := openAfter(ctx, c.Config, f.pool, nil)
	if err != nil {
		return nil, errors.Join(err, f.pool.Close())
	}

	f.current = current
	f.unpublishedSince.Store(new(time.Time))
	f.noteUnpublished(current)
	return f, nil
}

// UnpublishedSince returns the time of the first change of the folder that awaits a publication, or zero. It is safe
// for concurrent use.
func (f *Follower) UnpublishedSince() time.Time { return *f.unpublishedSince.Load() }

// noteUnpublished records and logs what a newly opened Registry knows of unpublished changes.
func (f *Follower) noteUnpublished(r *Registry) {
	var since time.Time
	if r.snapshot != nil {
		since = r.snapshot.UnpublishedSince()
	}

	before := f.unpublishedSince.Swap(&since)
	if !since.IsZero() && !since.Equal(*before) {
		f.logger.Warn("the folder has unpublished changes; clients get its loads after you run origin publish again",
			"folder", f.SQLite, "since", since.Format(time.RFC3339), "served_serial", r.Serial())
	}
}

// Current returns the Registry in use. It must not be called after Run has started.
func (f *Follower) Current() *Registry { return f.current }

// OpenBeside opens another folder, which shares the Follower's limit of connections. It is safe for concurrent use.
// The caller closes the Registry before the Follower.
func (f *Follower) OpenBeside(ctx context.Context, dir string) (*Registry, error) {
	return openAfter(ctx, Config{SQLite: dir + "/", Logger: f.logger.With("folder", dir)}, f.pool, nil)
}

// Run watches for new releases until ctx is done.
func (f *Follower) Run(ctx context.Context) error {
	tick := time.NewTicker(f.Every)
	defer tick.Stop()

	for {
		select {
		case <-ctx.Done():
			return nil
		case <-f.Reload:
			f.check(ctx, true)
		case <-tick.C:
			f.check(ctx, false)
		}
	}
}

// Close closes all open registries.
func (f *Follower) Close() error {
	close(f.closing)
	f.former.Wait()
	return errors.Join(f.current.Close(), f.pool.Close())
}

// statWatchedFile describes the single file or the folder's manifest, following symbolic links. It returns nil on
// error.
func (f *Follower) statWatchedFile() os.FileInfo {
	info, err := os.Stat(f.SQLite)
	if err == nil && info.IsDir() {
		info, err = os.Stat(filepath.Join(f.SQLite, manifest.Name))
	}

	if err != nil {
		return nil
	}
	return info
}

func sameFile(a, b os.FileInfo) bool {
	if a == nil || b == nil {
		return a == nil && b == nil
	}
	return os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

// check reopens the databases if they have changed, if a retry is due, or if forced is true.
func (f *Follower) check(ctx context.Context, forced bool) {
	now := f.statWatchedFile()
	fresh := forced || f.isNewAndStable(now) || f.publicationChanged()
	if fresh {
		f.seen = now
		f.changed = nil
		f.retryWait = 0
		f.failure = ""
	} else if !sameFile(now, f.seen) || !f.retryDue() { // a new file is tried once it has settled
		return
	}

	err := f.open(ctx, forced)
	if f.Looked != nil && (fresh || err == nil) {
		f.Looked(err)
	}

	switch {
	case err == nil || ctx.Err() != nil:
		f.retryIn = 0
		return
	case errors.Is(err, folder.ErrIncomplete):
		f.retryWait = firstRetry
	default:
		f.retryWait = min(max(2*f.retryWait, firstRetry), lastRetry)
	}
	f.retryIn = f.retryWait

	if err.Error() != f.failure {
		f.failure = err.Error()
		f.logger.Error("the new release is not used, the previous one is still served; the switch is tried again",
			"release", f.current.ReleaseName(), "err", err)
	}
}

// isNewAndStable reports whether the watched file is new, and unchanged since the previous check. A copy may be in
// progress.
func (f *Follower) isNewAndStable(now os.FileInfo) bool {
	if now == nil || sameFile(now, f.seen) { // a deleted file stays readable while it is open
		f.changed = nil
		return false
	}

	unchanged := sameFile(now, f.changed)
	f.changed = now
	return unchanged
}

// publicationChanged reports whether a publication, a rollback or a removal since the previous check concerns the
// served data.
func (f *Follower) publicationChanged() bool {
	if !f.Publication {
		return f.signatureChanged()
	}

	// Without a free file descriptor, the next check looks again.
	now, err := folder.ReadStamp(f.SQLite)
	if err != nil || now == f.stamp {
		return false
	}

	f.stamp = now
	return true
}

// signatureChanged reports whether the current manifest has got a signature, or one of another key, since the previous
// check.
func (f *Follower) signatureChanged() bool {
	snapshot := f.current.snapshot
	if snapshot == nil {
		return false
	}

	now, _ := os.Stat(filepath.Join(f.SQLite, manifest.SignatureName)) // nil if there is none
	if sameFile(now, f.signature) {
		return false
	}

	// Without a free file descriptor, the manifest would seem unsigned. The next check then looks again.
	if now != nil && !canOpen(filepath.Join(f.SQLite, manifest.SignatureName)) {
		return false
	}
	f.signature = now

	key := snapshot.KeyID() // "" once a later manifest is published
	return key != "" && key != f.current.keyID
}

func canOpen(path string) bool {
	file, err := os.Open(path)
	return err == nil && file.Close() == nil
}

// retryDue counts one check, and reports whether it is time to try a failed switch again.
func (f *Follower) retryDue() bool {
	if f.retryIn == 0 {
		return false
	}

	f.retryIn--
	return f.retryIn == 0
}

func (f *Follower) open(ctx context.Context, forced bool) error {
	next, err := openAfter(ctx, f.Config, f.pool, f.current)
	if err != nil {
		return err
	}

	// A switch doubles the connections until the last request to the old Registry ends, and a server may refuse them.
	if f.SQLite == "" && next.sameAs(f.current) {
		f.logger.Info("the server has no other release", "release", f.current.ReleaseName())
		return next.Close()
	}

	// A load has changed only what is not published, so the log must not speak of a switch.
	f.noteUnpublished(next)
	if f.Publication && !forced && next.hasFilesOf(f.current) {
		return next.Close()
	}

	unused, err := f.Switch(ctx, next)
	if err != nil {
		return errors.Join(err, next.Close())
	}

	message := "switched to a new release"
	if next.ReleaseName() == f.current.ReleaseName() {
		message = "switched to new data"
	}
	f.logger.Info(message, "release", next.ReleaseName(), "former", f.current.ReleaseName(),
		"species", len(next.species), "databases", len(next.databases))

	old := f.current
	f.current = next
	f.former.Go(func() { // waits for the last request to the old release
		select {
		case <-unused:
		case <-f.closing:
		}
		if err := old.Close(); err != nil {
			f.logger.Warn("cannot close the previous release", "err", err)
		}
	})
	return nil
}

// sameAs reports whether both registries have databases with the same fingerprints.
func (r *Registry) sameAs(other *Registry) bool {
	return slices.EqualFunc(r.databases, other.databases, func(a, b *Database) bool {
		return a.Fingerprint() == b.Fingerprint()
	})
}

// hasFilesOf reports whether both registries have read the same files of a folder, under the same signature.
func (r *Registry) hasFilesOf(other *Registry) bool {
	if r.snapshot == nil || other.snapshot == nil {
		return false
	}
	return r.snapshot.SameManifest(other.snapshot) && r.keyID == other.keyID && slices.Equal(r.databases, other.databases)
}
