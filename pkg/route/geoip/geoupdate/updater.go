// Package geoupdate keeps a node's GeoIP database current. It downloads and unpacks a new file beside the database, and
// [geoip.Locator.Install] verifies and swaps it.
//
// A lock file lets one process at a time update a database. The others find the new file as they find any replacement.
//
// A download fails if its file is damaged, is older than the database in use, or covers less than half as many
// addresses. To use a smaller database, an operator replaces the file and restarts the node.
package geoupdate

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"

	"mirrornet/pkg/route/geoip"
	"mirrornet/pkg/transport/sitefetch"
)

const (
	checkEvery = 24 * time.Hour
	firstRetry = time.Minute // each further failure doubles the delay

	longestRetry        = 12 * time.Hour
	longestRetryWithout = time.Hour // while the node has no database

	// The schedule is read from the wall clock at this interval, because timers ignore a corrected clock.
	pollEvery     = 10 * time.Second
	lockPollEvery = 200 * time.Millisecond
)

// Config configures an Updater.
type Config struct {
	Source    Source
	Database  string // the file that Locator reads
	Locator   *geoip.Locator
	Roots     *x509.CertPool // nil means the system's certificate authorities
	UserAgent string
	Logger    *slog.Logger
}

// An Updater keeps one database current.
type Updater struct {
	cfg    Config
	client *http.Client
	limits limits
	wake   chan struct{}
	status atomic.Pointer[Status]

	// Only Run uses these.
	progress progress
	unsaved  bool // the progress file is behind, for example because the disk is full
}

// New returns an Updater. Only Run downloads or writes anything.
func New(cfg Config) *Updater {
	u := &Updater{cfg: cfg, client: newClient(cfg.Roots), limits: defaultLimits, wake: make(chan struct{}, 1)}
	u.progress = readProgress(cfg.Source, cfg.Database)
	u.publish()
	return u
}

// Status describes the last try and the next.
func (u *Updater) Status() Status { return *u.status.Load() }

// Wake makes Run look for a new database at once.
func (u *Updater) Wake() {
	select {
	case u.wake <- struct{}{}:
	default:
	}
}

// Run updates the database whenever that is due. It returns nil when ctx ends.
func (u *Updater) Run(ctx context.Context) error {
	tick := time.NewTicker(pollEvery)
	defer tick.Stop()

	u.update(ctx, false) // a predecessor may have changed the schedule since New
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-u.wake:
			u.update(ctx, true)
		case <-tick.C:
			if u.due(time.Now()) {
				u.update(ctx, false)
			}
		}
	}
}

func (u *Updater) due(now time.Time) bool {
	info := u.cfg.Locator.Info()
	fileLost := (info.Path == "" || info.Err != "") && u.progress.Failures == 0
	clockWentBack := u.progress.Next.Sub(now) > 2*checkEvery

	return !now.Before(u.progress.Next) || fileLost || clockWentBack
}

// update makes one try, if it is forced or still due once this process has the lock.
func (u *Updater) update(ctx context.Context, forced bool) {
	defer u.publish()

	lock, err := lockFile(ctx, u.cfg.Database+".lock")
	if err != nil {
		if ctx.Err() == nil {
			u.progress.Tried, u.unsaved = time.Now(), true
			u.fail(fmt.Errorf("the database's folder cannot be written: %w", err), time.Now())
		}
		return
	}
	defer lock.Close()

	u.catchUp()
	if !forced && !u.due(time.Now()) {
		return
	}

	before := u.progress
	u.progress.Tried, u.progress.Running = time.Now(), true
	u.save()

	err = u.fetchNewest(ctx, u.progress.Tried)
	u.progress.Running = false
	switch {
	case err == nil:
		u.succeed(time.Now())
	case ctx.Err() != nil: // a successor starts again at once
		u.progress = before
	default:
		u.fail(err, time.Now())
	}
	u.save()
}

// catchUp adopts the work of other processes. The caller holds the lock.
func (u *Updater) catchUp() {
	u.cfg.Locator.Reload()
	if u.unsaved {
		return
	}

	u.progress = readProgress(u.cfg.Source, u.cfg.Database)
	if u.progress.Running { // as a failure, it keeps a node that crashes again and again from flooding the source
		u.progress.Running = false
		u.fail(errors.New("the process was killed meanwhile"), u.progress.Tried)
		u.save()
	}
}

func (u *Updater) succeed(now time.Time) {
	p := &u.progress
	p.Succeeded, p.Next = now, now.Add(jitter(checkEvery))
	p.Failures, p.Error = 0, ""
}

func (u *Updater) fail(err error, now time.Time) {
	p := &u.progress
	p.Failures++
	p.Error = err.Error()

	longest := longestRetry
	if u.cfg.Locator.Info().Path == "" {
		longest = longestRetryWithout
	}
	delay := jitter(min(firstRetry<<min(p.Failures-1, 16), longest))

	refusal, refused := errors.AsType[*sitefetch.StatusError](err)
	if refused {
		delay = max(delay, min(refusal.RetryAfter, checkEvery))
	}

	p.Next = now.Add(delay)
	u.cfg.Logger.Warn("GeoIP download failed", "source", p.Source, "error", p.Error, "failures", p.Failures,
		"next", p.Next)
}

func (u *Updater) save() { u.unsaved = u.progress.write(u.cfg.Database) != nil }

func (u *Updater) publish() { u.status.Store(new(u.progress.Status)) }

// jitter shortens d by up to a quarter, so that nodes that started together do not download together.
func jitter(d time.Duration) time.Duration { return d - rand.N(d/4) }

// lockFile waits for an exclusive lock. Closing it releases it.
func lockFile(ctx context.Context, path string) (*flock.Flock, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}

	lock := flock.New(path, flock.SetFlag(os.O_RDWR|os.O_CREATE)) // NFS locks only a file that is open for writing
	if _, err := lock.TryLockContext(ctx, lockPollEvery); err != nil {
		return nil, fmt.Errorf("lock %s: %w", path, err)
	}
	return lock, nil
}
