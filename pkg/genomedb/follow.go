package genomedb

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"
)

// FollowConfig configures a [Follower].
type FollowConfig struct {
	Config // where the databases are
	// Switch starts serving a new Registry, or rejects it with an error. The returned channel is closed when the
	// previous Registry has no users left. Run requires Switch.
	Switch func(context.Context, *Registry) (unused <-chan struct{}, err error)
	// Reload triggers an immediate check. It may be nil.
	Reload <-chan struct{}
	// Every is the polling interval for the file. The default is 250 ms.
	Every time.Duration
	// Looked, if not nil, is called with the result of each attempt to switch.
	Looked func(error)
}

// Follower switches to a new release without interrupting requests. It reopens a file when another file is renamed over
// it, as package load does, or when its symbolic link changes. It rescans a server only on Reload. If the new data is
// unusable, the Follower logs that once and keeps the current release.
type Follower struct {
	FollowConfig
	logger  *slog.Logger
	current *Registry
	seen    os.FileInfo // the last file tried, even if it failed to open
	changed os.FileInfo // a new file that may still be growing
	closing chan struct{}
	former  sync.WaitGroup // previous registries that are still in use
}

// OpenFollower opens the databases. Call Run to follow changes, and Close after the last use.
func OpenFollower(ctx context.Context, c FollowConfig) (*Follower, error) {
	f := &Follower{FollowConfig: c, logger: c.Logger, closing: make(chan struct{})}
	if f.logger == nil {
		f.logger = slog.New(slog.DiscardHandler)
	}
	if f.Every == 0 {
		f.Every = 250 * time.Millisecond
	}
	f.seen = stat(f.SQLite)
	var err error
	if f.current, err = Open(ctx, c.Config); err != nil {
		return nil, err
	}
	return f, nil
}

// Current returns the Registry in use. It must not be called after Run has started.
func (f *Follower) Current() *Registry { return f.current }

// Run watches for new releases until ctx is done.
func (f *Follower) Run(ctx context.Context) error {
	var tick <-chan time.Time
	if f.SQLite != "" {
		t := time.NewTicker(f.Every)
		defer t.Stop()
		tick = t.C
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-f.Reload:
			f.check(ctx, true)
		case <-tick:
			f.check(ctx, false)
		}
	}
}

// Close closes all open registries.
func (f *Follower) Close() error {
	close(f.closing)
	f.former.Wait()
	return f.current.Close()
}

// stat returns the file's information, following symbolic links, or nil on error.
func stat(path string) os.FileInfo {
	st, err := os.Stat(path)
	if err != nil {
		return nil
	}
	return st
}

func sameFile(a, b os.FileInfo) bool {
	if a == nil || b == nil {
		return a == nil && b == nil
	}
	return os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

// check reopens the databases if the file has changed or forced is true.
func (f *Follower) check(ctx context.Context, forced bool) {
	if f.SQLite != "" {
		now := stat(f.SQLite)
		if !forced && (now == nil || sameFile(now, f.seen)) { // a deleted file stays readable while it is open
			f.changed = nil
			return
		}
		// A copy may be in progress. A file counts as complete if it is unchanged between two checks.
		if !forced && !sameFile(now, f.changed) {
			f.changed = now
			return
		}
		f.seen, f.changed = now, nil
	}
	err := f.open(ctx)
	if f.Looked != nil {
		f.Looked(err)
	}
	if err != nil && ctx.Err() == nil {
		f.logger.Error("the new release is not used, the previous one is still served; replace the file, or send SIGHUP "+
			"to retry", "release", f.current.ReleaseName(), "err", err)
	}
}

func (f *Follower) open(ctx context.Context) error {
	next, err := Open(ctx, f.Config)
	if err != nil {
		return err
	}
	if f.SQLite == "" && next.sameAs(f.current) {
		f.logger.Info("the server has no other release", "release", f.current.ReleaseName())
		return next.Close()
	}
	unused, err := f.Switch(ctx, next)
	if err != nil {
		return errors.Join(err, next.Close())
	}
	f.logger.Info("switched to a new release", "release", next.ReleaseName(), "former", f.current.ReleaseName(), "species",
		len(next.species), "databases", len(next.databases))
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
