package geoip

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// file is a database file that can be replaced at run time.
type file struct {
	path     string
	kind     kind
	optional bool                     // the file may be missing or invalid at the start
	initial  string                   // see [Config.Initial]
	current  atomic.Pointer[database] // nil without a database
	failed   atomic.Pointer[string]

	mu   sync.Mutex  // one check at a time; guards seen
	seen os.FileInfo // the last file tried, valid or not; nil if it was missing
}

func (f *file) info() Info {
	var info Info
	db := f.current.Load()
	if db != nil {
		info = db.info
	}

	why := f.failed.Load()
	if why != nil {
		info.Err = *why
	}

	return info
}

// open opens the file for the first time.
func (f *file) open() error {
	db, seen, err := f.load(f.path)
	f.seen = seen

	replaceable := f.optional && (seen == nil || seen.Mode().IsRegular())
	switch {
	case err == nil:
		f.current.Store(db)
	case !replaceable:
		return err
	case !errors.Is(err, fs.ErrNotExist):
		f.failed.Store(new(err.Error()))
	}

	if f.initial != "" {
		f.openInitial()
	}
	return nil
}

// openInitial uses the initial file if it is valid, unless the download is at least as new.
func (f *file) openInitial() {
	db, _, err := f.load(f.initial)
	if err != nil {
		return
	}

	downloaded := f.current.Load()
	if downloaded != nil && !downloaded.info.olderThan(db.info, time.Now()) {
		return
	}

	db.info.Path, db.info.Credit = f.initial, creditFor(db.reader.Metadata, f.initial)
	f.current.Store(db)
}

// check loads the file if it has changed and is valid. It reports whether the database was replaced.
func (f *file) check(logger *slog.Logger) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	now, err := os.Stat(f.path)
	if err == nil && unchanged(f.seen, now) {
		return false
	}

	awaited := f.info().Path != f.path && errors.Is(err, fs.ErrNotExist)
	if awaited {
		f.failed.Store(nil)
		return false
	}

	var db *database
	if err == nil {
		db, now, err = f.load(f.path)
	}
	f.seen = now
	if errors.Is(err, errChanged) {
		f.seen = nil // still being written; retry at the next check
		return false
	}
	if err == nil {
		err = db.checkReplacement(f.current.Load())
	}
	if err != nil {
		why := err.Error()
		if last := f.failed.Swap(&why); last == nil || *last != why {
			logger.Error("rejected the new GeoIP database; keeping the current one", "error", why)
		}
		return false
	}
	f.current.Store(db)
	f.failed.Store(nil)
	logger.Info("GeoIP database replaced", "path", db.info.Path, "type", db.info.Type, "built", db.info.Built)
	return true
}

func unchanged(a, b os.FileInfo) bool {
	return a != nil && os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

var errChanged = errors.New("the file changed while it was being read")

// load reads and parses a consistent snapshot of path, and describes it as f.path. The FileInfo is nil if the file is
// missing.
func (f *file) load(path string) (*database, os.FileInfo, error) {
	opened, err := os.Open(path)
	if err != nil {
		return nil, nil, err
	}
	defer opened.Close()
	before, err := opened.Stat()
	if err != nil {
		return nil, nil, err
	}
	if !before.Mode().IsRegular() {
		return nil, before, fmt.Errorf("%s is not a regular file", path)
	}
	data := make([]byte, before.Size())
	_, err = io.ReadFull(opened, data)
	if after, statErr := opened.Stat(); statErr != nil || !unchanged(before, after) {
		return nil, before, fmt.Errorf("%s: %w", path, errChanged)
	}
	if err != nil {
		return nil, before, err
	}
	db, err := open(data, f.kind)
	if err != nil {
		return nil, before, fmt.Errorf("%s: %w", path, err)
	}

	db.info.Path, db.info.Loaded = f.path, time.Now()
	db.info.Size, db.info.Credit = before.Size(), creditFor(db.reader.Metadata, f.path)
	return db, before, nil
}
