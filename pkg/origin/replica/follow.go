package replica

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/util/wake"
)

const (
	// maxRetryWait limits the wait before a failed pull of the same publication is repeated.
	maxRetryWait = 5 * time.Minute

	progressLogInterval = 30 * time.Second
)

// Follower keeps a replica up to date. Between publications, it fetches only the signatures, and files that
// were lost or changed.
type Follower struct {
	config Config
	every  time.Duration
	logger *slog.Logger
	via    string // names this replica in its requests (RFC 9110 §7.6.3)

	isStarting bool // the origin waits for the current release, so the archives come later

	offers    []offer // of the last pull
	settled   bool    // that pull has left nothing to do
	stamps    stamps
	retryWait time.Duration
	retryAt   time.Time

	mu       sync.Mutex // guards the fields below
	status   Status
	logged   map[string]bool // the problems that were logged since the last change of the folder
	loggedAt time.Time       // of the last line about progress
}

// Status tells what a Follower is doing.
type Status struct {
	Progress
	Pulling bool
	Failing bool   // the last attempt failed
	Error   string // of that attempt
}

// NewFollower returns a Follower that asks the sources at an interval. It sets c.Progress and c.Note.
func NewFollower(c Config, every time.Duration, logger *slog.Logger) *Follower {
	f := &Follower{every: every, logger: logger, stamps: stamps{}, logged: map[string]bool{}}

	f.via = "1.1 replica-" + rand.Text()
	c.Sources = slices.Clone(c.Sources)
	for i, s := range c.Sources {
		c.Sources[i] = withVia(s, f.via)
	}

	c.Progress = f.setProgress
	c.Note = func(format string, args ...any) {
		f.logOnce(slog.LevelWarn, "the replica or a source has a problem", fmt.Sprintf(format, args...))
	}
	f.config = c
	return f
}

// HasSent reports whether a request is one of the Follower's own, which an edge has led back to its origin. It is safe
// for concurrent use.
func (f *Follower) HasSent(r *http.Request) bool {
	return slices.ContainsFunc(r.Header["Via"], func(hops string) bool { return strings.Contains(hops, f.via) })
}

// Status is safe for concurrent use.
func (f *Follower) Status() Status {
	f.mu.Lock()
	defer f.mu.Unlock()

	return f.status
}

// HasData reports whether the folder can be served, so that Prepare returns at once.
func (f *Follower) HasData() bool { return isServable(f.config.Dir) }

// Prepare pulls if the folder cannot be served. It waits for sources that are down or have nothing published.
func (f *Follower) Prepare(ctx context.Context) error {
	if isServable(f.config.Dir) {
		return nil
	}
	f.logger.Info("the replica has no complete data yet, so serving starts after the pull", "folder", f.config.Dir)

	f.isStarting = true
	defer func() { f.isStarting = false }()

	for {
		err := f.poll(ctx)
		temporary := errors.As(err, new(unavailableError)) || errors.Is(err, folder.ErrLocked)
		if err != nil && !temporary {
			return err
		}
		if isServable(f.config.Dir) {
			return nil
		}

		if !wake.After(ctx, f.every) {
			return context.Cause(ctx)
		}
	}
}

// isServable reports whether a folder has a manifest, and the files of the databases that it holds.
func isServable(dir string) bool {
	snapshot, err := folder.Open(dir)
	if err != nil {
		return false
	}
	defer snapshot.Close()

	for _, d := range snapshot.Manifest.Databases {
		if snapshot.Holds(d.Name) && snapshot.CheckFiles(d) != nil {
			return false
		}
	}

	if index := snapshot.Manifest.Index; index != nil {
		_, err = snapshot.Stat(*index)
	}
	return err == nil
}

// Run pulls each new publication until ctx is done. It logs failures, and tries again.
func (f *Follower) Run(ctx context.Context) error {
	for {
		f.poll(ctx)
		if !wake.After(ctx, f.every) {
			return nil
		}
	}
}

// poll pulls if a signature or a file of the folder has changed, or if a retry is due.
func (f *Follower) poll(ctx context.Context) error {
	offers := readOffers(ctx, f.config.Sources, f.config.Keys)
	if !sameSignatures(offers, f.offers) {
		f.offers = offers
		f.settled = false
		f.retryWait = 0
		f.retryAt = time.Time{}
	}

	if f.settled && f.stamps.changed(f.config.Dir) {
		f.settled = false
	}
	if f.settled || time.Now().Before(f.retryAt) {
		return nil
	}

	report, err := pullOffers(ctx, f.config, offers, f.stamps)
	if err == nil && !f.isStarting {
		err = f.pullArchives(ctx, &report)
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if errors.Is(err, errOvertaken) {
		return nil
	}
	if err != nil {
		f.fail(err)
		return err
	}

	if len(report.unread) > 0 {
		f.fail(joinFailures(report.unread))
		return nil
	}

	f.succeed(report)
	return nil
}

var errOvertaken = errors.New("a source has a new publication")

// pullArchives may take hours. It yields to a new publication, which may be a rollback. The next pull resumes it.
func (f *Follower) pullArchives(ctx context.Context, report *Report) error {
	var watching sync.WaitGroup
	defer watching.Wait()

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	watching.Go(func() {
		for wake.After(ctx, f.every) {
			now := readOffers(ctx, f.config.Sources, f.config.Keys)
			if hasNewSignature(f.offers, now) {
				cancel(errOvertaken)
			}
		}
	})
	return report.pullArchives(ctx, f.config.Dir, f.stamps)
}

// postpone sets the time of the next attempt. Each attempt at a damaged file would fetch it again.
func (f *Follower) postpone() {
	f.retryWait = min(max(2*f.retryWait, f.every), maxRetryWait)
	f.retryAt = time.Now().Add(f.retryWait)
}

func (f *Follower) fail(err error) {
	f.postpone()

	f.mu.Lock()
	f.status.Pulling, f.status.Failing = false, true
	f.status.Error = err.Error()
	f.mu.Unlock()

	f.logOnce(slog.LevelError, "the pull failed and will be repeated; the replica keeps its data", err.Error())
}

func (f *Follower) succeed(report Report) {
	// Otherwise the next pull deletes the replaced files, or fetches the archives.
	awaitsArchives := f.isStarting && len(report.archives) > 0
	f.settled = report.KeptBytes == 0 && !awaitsArchives
	f.retryWait = 0

	f.mu.Lock()
	defer f.mu.Unlock()

	if report.Changed || f.status.Failing {
		clear(f.logged)
		f.logger.Info("the replica is up to date", "serial", report.Serial, "fetched_files", len(report.Fetched),
			"transferred_bytes", report.Transferred)
	}
	f.status = Status{}
}

func (f *Follower) setProgress(now Progress) {
	f.mu.Lock()
	defer f.mu.Unlock()

	if !f.status.Pulling || time.Since(f.loggedAt) >= progressLogInterval {
		f.loggedAt = time.Now()
		f.logger.Info("pulling", "serial", now.Serial, "bytes_done", now.Done, "bytes_total", now.Total)
	}
	f.status.Progress, f.status.Pulling = now, true
}

// maxLogged bounds the memory for problems whose texts keep changing.
const maxLogged = 1000

func (f *Follower) logOnce(level slog.Level, message, problem string) {
	f.mu.Lock()
	defer f.mu.Unlock()

	if f.logged[problem] {
		return
	}
	if len(f.logged) == maxLogged {
		clear(f.logged)
	}

	f.logged[problem] = true
	f.logger.Log(context.Background(), level, message, "err", problem)
}
