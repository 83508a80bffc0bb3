package purge

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// A saved log has two parts, so that most purges rewrite only a short one.
const (
	basePart   = "purges-base"
	recentPart = "purges-recent" // the purges after the base
	// unsavedPart exists in the folder while purges are saved nowhere. It is empty, so it fits on a full disk.
	unsavedPart = "purges-unsaved"
	maxRecent   = 64 << 10
	// baseEvery is the number of refreshes between reads of the base, which memcached may have evicted.
	baseEvery = 30
	// openTries allows for memcached's short timeout on a busy machine.
	openTries = 3
)

// errUnmarked means that the next process may use responses that an unsaved purge covers.
var errUnmarked = errors.New("a restart may undo the purge")

// Storage keeps the parts of a saved log. Other processes may write the same parts.
type Storage interface {
	// Load returns nil and no error if the part does not exist.
	Load(ctx context.Context, part string) ([]byte, error)
	// Save replaces a part. In a folder, nil data removes it.
	Save(ctx context.Context, part string, data []byte) error
}

// ArchiveConfig configures an [Archive].
type ArchiveConfig struct {
	Log    *Log
	Folder Storage // usually a [Folder]; may be nil
	// Cache is the store whose responses outlive the process. It may be nil.
	Cache Storage
	// Restored, if not nil, is called once the log in Cache has been read. Until then, its responses are not safe to use.
	Restored func()
	// Disk is a disk tier, or nil. Its reads are suspended until its own copy of the log has been read.
	Disk   Blobs
	Logger *slog.Logger
}

// Archive keeps a [Log] across restarts. It is safe for concurrent use.
type Archive struct {
	config   ArchiveConfig
	copies   []*savedLog
	opened   version // of the log after OpenArchive
	failures atomic.Uint64

	mu      sync.Mutex // guards unsaved and its part
	unsaved *Position  // nil without the part
}

// savedLog is the log in one Storage.
type savedLog struct {
	name     string
	storage  Storage
	restored func()
	blobs    Blobs // nil unless the storage is a disk tier

	mu        sync.Mutex // guards the fields below
	loaded    bool
	recent    []byte            // as last read or written
	baseSum   [sha256.Size]byte // of the base as last read or written
	base, all version
	tried     *Position // at the last try to save
	err       error     // of that try
	outdated  bool      // that try left a disk with a log that lacks purges
	node      string    // that wrote the log to a disk
}

// OpenArchive adds the saved purges to the log. If a saved log is damaged, all of this node's responses are purged.
func OpenArchive(ctx context.Context, c ArchiveConfig) *Archive {
	a := &Archive{config: c}
	if c.Folder != nil {
		a.copies = append(a.copies, &savedLog{name: "state", storage: c.Folder})
	}
	if c.Cache != nil {
		a.copies = append(a.copies, &savedLog{name: "memcached", storage: c.Cache, restored: c.Restored})
	}
	if c.Disk != nil {
		a.copies = append(a.copies, diskLog(c.Disk))
	}

	for _, s := range a.copies {
		err := a.load(ctx, s, true)
		for i := 1; i < openTries && err != nil; i++ {
			err = a.load(ctx, s, true)
		}
		// Run tries again. Until then, Restored protects only against the purges in the cache's log.
		if err != nil && s.name == "state" && c.keepsResponses() {
			a.dropResponses(s.name)
		}
	}
	if c.Folder != nil {
		a.checkMark(ctx)
	}

	a.opened = c.Log.Position().version
	for _, s := range a.copies {
		if s.blobs != nil && s.loaded { // the log must reach the disk before the first response does
			a.refresh(ctx, s, false)
		}
	}
	return a
}

// keepsResponses reports whether any response outlives the process.
func (c ArchiveConfig) keepsResponses() bool { return c.Cache != nil || c.Disk != nil }

// checkMark drops the stored responses if the previous process had purges that it saved nowhere. If the folder refused
// even the mark, the receipt of such a purge has said that a restart may undo it.
func (a *Archive) checkMark(ctx context.Context) {
	mark, err := a.config.Folder.Load(ctx, unsavedPart)

	switch {
	case err != nil && a.config.keepsResponses(): // the mark may be there
		a.dropResponses("state")
	case err == nil && mark != nil:
		a.dropResponses("state")
		a.unsaved = a.config.Log.Position()
	}
}

func (a *Archive) dropResponses(where string) {
	a.config.Logger.Warn("the saved purge log is incomplete, so this node drops its stored responses", "in", where)
	a.config.Log.issue(record{Only: a.config.Log.config.Node, All: true})
}

// markUnsaved makes the next process distrust the cache. It returns errUnmarked if the folder refuses the mark.
// Without a folder, it marks nothing and returns nil.
func (a *Archive) markUnsaved(ctx context.Context) error {
	if a.config.Folder == nil {
		return nil
	}

	a.mu.Lock()
	defer a.mu.Unlock()

	marked := a.config.Folder.Save(ctx, unsavedPart, []byte{}) == nil
	if marked || a.unsaved != nil { // an earlier mark must now stay until this purge is saved too
		a.unsaved = a.config.Log.Position()
		return nil
	}

	if !a.config.keepsResponses() {
		return nil
	}
	return errUnmarked
}

func (a *Archive) markSaved(ctx context.Context, saved version) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.unsaved != nil && saved.covers(a.unsaved.version) && a.config.Folder.Save(ctx, unsavedPart, nil) == nil {
		a.unsaved = nil
	}
}

// IsSaved reports whether this node's last purge is saved in a place that outlasts a reboot, which memcached does not.
func (n *Network) IsSaved() bool {
	if n.config.Archive == nil {
		return false
	}

	return slices.ContainsFunc(n.config.Archive.copies, func(s *savedLog) bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.name != "memcached" && s.err == nil
	})
}

// Failures returns the number of failed tries to save purges.
func (a *Archive) Failures() uint64 { return a.failures.Load() }

// Run saves new purges and repairs lost copies until ctx ends.
func (a *Archive) Run(ctx context.Context) error {
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for i := 1; ctx.Err() == nil; i++ {
		select {
		case <-ticker.C:
		case <-ctx.Done():
		}
		for _, s := range a.copies {
			s.mu.Lock()
			a.refresh(context.WithoutCancel(ctx), s, i%baseEvery == 0 || ctx.Err() != nil)
			s.mu.Unlock()
		}
	}
	return nil
}

// Save writes the current purges. It returns an error if every storage fails, or if a reboot could undo a purge.
func (a *Archive) Save(ctx context.Context) error {
	ctx = context.WithoutCancel(ctx) // concurrent calls share the result
	wanted, failed := a.config.Log.Position().version, []error(nil)
	inFolder, outdatedDisk := false, false

	for _, s := range a.copies {
		s.mu.Lock()
		if s.tried == nil || !s.tried.version.covers(wanted) {
			a.refresh(ctx, s, false)
		}
		if s.err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", s.name, s.err))
		}
		inFolder = inFolder || (s.name == "state" && s.err == nil)
		outdatedDisk = outdatedDisk || s.outdated
		s.mu.Unlock()
	}

	if outdatedDisk && !inFolder { // the disk outlives a copy in memcached
		if a.config.Folder == nil {
			return errors.Join(append(failed, errUnmarked)...)
		}
		return errors.Join(append(failed, a.markUnsaved(ctx))...)
	}
	if len(failed) < len(a.copies) || len(failed) == 0 {
		return nil
	}
	return errors.Join(append(failed, a.markUnsaved(ctx))...)
}

// refresh merges the saved log and the current one. The caller holds s.mu.
func (a *Archive) refresh(ctx context.Context, s *savedLog, withBase bool) {
	if s.name != "memcached" || a.config.Disk == nil { // the disk outlives a copy in memcached
		defer func() { a.markSaved(ctx, s.all) }()
	}

	s.outdated = false
	s.tried = a.config.Log.Position()
	err := a.load(ctx, s, withBase)
	if s.all.covers(s.tried.version) && !s.missing() {
		s.err = nil
		return
	}
	if err == nil {
		err = s.write(ctx, a.config.Log)
	}
	if err != nil {
		a.failures.Add(1)
		if s.err == nil {
			a.config.Logger.Warn("cannot save the purge log; retrying every second", "in", s.name, "error", err)
		}
		if s.blobs != nil {
			a.withdraw(ctx, s)
		}
	}
	s.err = err
}

func (a *Archive) load(ctx context.Context, s *savedLog, withBase bool) error {
	recent, err := s.storage.Load(ctx, recentPart)
	if err != nil || (s.loaded && !withBase && bytes.Equal(recent, s.recent)) {
		return err
	}
	base, err := s.storage.Load(ctx, basePart)
	if err != nil {
		return err
	}
	sum := sha256.Sum256(base)
	if s.loaded && sum == s.baseSum && bytes.Equal(recent, s.recent) {
		return nil
	}
	s.baseSum = sum
	intact := s.merge(a.config.Log, base, recent)
	if s.loaded {
		return nil
	}
	if !intact || !s.coversDisk(a.config.Log) {
		a.dropResponses(s.name)
	}
	s.loaded = true
	if s.restored != nil {
		s.restored()
	}
	return nil
}

// savedPart is the content of a part.
type savedPart struct {
	delta
	After version `json:"after"`          // the base that a recent part needs
	Node  string  `json:"node,omitempty"` // the writer; only on a disk tier
	// Applied tells when the writer has applied each record, in Unix milliseconds. Versions up to 0.8.0 leave it out.
	Applied []int64 `json:"applied,omitempty"`
}

// partSince returns the part with the purges that other lacks.
func partSince(log *Log, other version) *savedPart {
	d := log.since(other, math.MaxInt)
	return &savedPart{delta: *d, Applied: log.timesOf(d.Records)}
}

// merge adds the parts to log. It reports whether they are a complete log.
func (s *savedLog) merge(log *Log, base, recent []byte) bool {
	s.recent = recent
	s.base = version{}
	s.all = version{}

	var old, latest savedPart
	if base != nil && decode(base, &old) == nil {
		s.mergePart(log, &old)
		s.base = old.Version
	}
	if decode(recent, &latest) != nil {
		return base == nil && recent == nil
	}
	s.mergePart(log, &latest)
	s.node = latest.Node
	if !s.base.covers(latest.After) {
		return false
	}
	s.all = latest.Version
	return true
}

// mergePart adds the purges of one part to log.
func (s *savedLog) mergePart(log *Log, part *savedPart) {
	// Another process has written the part meanwhile, so its times are those of another clock.
	if s.loaded {
		log.merge(&part.delta)
		return
	}
	log.mergeDated(&part.delta, part.Applied)
}

func (s *savedLog) write(ctx context.Context, log *Log) error {
	part, weight := partSince(log, s.base), 0
	for _, r := range part.Records {
		weight += r.weight()
	}
	if weight > maxRecent {
		whole := partSince(log, version{})
		base := encodeDelta(whole, &whole.delta, true, gzipped)
		if err := s.storage.Save(ctx, basePart, base); err != nil {
			return err
		}
		s.base = whole.Version
		s.baseSum = sha256.Sum256(base)
		part = &savedPart{Version: whole.Version}
	}

	part.After = s.base
	if s.blobs != nil {
		part.Node = log.config.Node
	}

	recent := encode(part, true)
	if err := s.storage.Save(ctx, recentPart, recent); err != nil {
		return err
	}
	s.recent, s.all = recent, part.Version
	return nil
}
