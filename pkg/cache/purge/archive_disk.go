package purge

import (
	"context"
	"slices"
)

// Blobs are the named files of a disk tier. A *disk.Store implements them.
type Blobs interface {
	// LoadBlob returns nil for a missing blob, and an empty slice for a damaged one.
	LoadBlob(ctx context.Context, name string) ([]byte, error)
	// SaveBlob removes the blob if data is nil.
	SaveBlob(ctx context.Context, name string, data []byte) error
	// SuspendReads hides the responses until resume is called.
	SuspendReads() (resume func())
	// WasUsed reports whether the tier may hold responses of an earlier process.
	WasUsed() bool
}

// diskStorage keeps the log beside the responses that it applies to.
//
// The log is saved there even if it is empty, and removed if it cannot be brought up to date. So responses without
// a log count as purged, and the disk does not depend on the state folder.
type diskStorage struct{ blobs Blobs }

func (s diskStorage) Load(ctx context.Context, part string) ([]byte, error) {
	return s.blobs.LoadBlob(ctx, part)
}

func (s diskStorage) Save(ctx context.Context, part string, data []byte) error {
	return s.blobs.SaveBlob(ctx, part, data)
}

func diskLog(blobs Blobs) *savedLog {
	return &savedLog{name: "disk", storage: diskStorage{blobs}, restored: blobs.SuspendReads(), blobs: blobs}
}

// missing reports whether the log on a disk has yet to be written. The caller holds s.mu.
func (s *savedLog) missing() bool { return s.blobs != nil && len(s.recent) == 0 }

// coversDisk reports whether the log that was just read protects the responses on its disk. The caller holds s.mu.
func (s *savedLog) coversDisk(log *Log) bool {
	if s.missing() {
		return !s.blobs.WasUsed()
	}
	if s.node == "" || s.node == log.config.Node {
		return true
	}

	// The folder belonged to a node with another name, and that node's own purges have no effect on this one.
	log.mu.RLock()
	defer log.mu.RUnlock()
	return !slices.ContainsFunc(log.records, func(a applied) bool { return a.Only == s.node })
}

// withdraw removes a disk's log that lacks purges. The caller holds s.mu.
func (a *Archive) withdraw(ctx context.Context, s *savedLog) {
	onlyUnread := !s.loaded && a.opened.covers(s.tried.version) // a slow start must not cost the responses
	s.outdated = !onlyUnread && s.storage.Save(ctx, recentPart, nil) != nil
}
