package geoip

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/oschwald/maxminddb-golang/v2"
)

// Install verifies a new location database, renames it to Config.Database and uses it. The file must be on the same
// file system, and nothing else may write it. After an error, the database in use and its file are unchanged.
//
// Install rejects a file that has any unreadable record, is older than the database in use, or covers less than half
// as many addresses.
func (l *Locator) Install(ctx context.Context, path string) error {
	if err := l.places.verify(ctx, path); err != nil {
		return err
	}

	if err := l.places.replace(path); err != nil {
		return err
	}

	info := l.Info()
	l.cfg.Logger.Info("GeoIP database replaced", "path", info.Path, "type", info.Type, "built", info.Built)
	l.changed()
	return nil
}

// verify checks a possible replacement of f. It maps the file, so the heap holds one database meanwhile.
func (f *file) verify(ctx context.Context, path string) error {
	reader, err := maxminddb.Open(path)
	if err != nil {
		return fmt.Errorf("not a complete MaxMind database: %w", err)
	}
	defer reader.Close()

	db, err := newDatabase(reader, f.kind)
	if err != nil {
		return err
	}

	old := f.current.Load()
	if old != nil && db.info.olderThan(old.info, time.Now()) {
		return fmt.Errorf("it was built on %s, before the database in use (%s)",
			db.info.Built.UTC().Format(time.DateTime), old.info.Built.UTC().Format(time.DateTime))
	}

	if err := db.checkCoverage(old); err != nil {
		return fmt.Errorf("it %w; to use it anyway, move %s away and restart the node", err, old.info.Path)
	}

	return db.readAll(ctx)
}

// olderThan reports whether replacing old with i would be a step back.
func (i Info) olderThan(old Info, now time.Time) bool {
	switch {
	case old.Built.After(now): // a wrong date must not block all updates
		return false
	case i.Type != old.Type: // products are built on different days, and an operator may change between them
		return i.Built.Before(old.Built) && now.Sub(i.Built) > OldAfter
	}

	return i.Built.Before(old.Built)
}

// readAll reads the whole search tree and decodes each record once.
func (db *database) readAll(ctx context.Context) error {
	const networksPerPoll = 1 << 12

	decoded := map[uintptr]uint64{} // a sparse bit set of record offsets
	networks := 0
	for result := range db.reader.Networks(maxminddb.IncludeNetworksWithoutData()) {
		if networks%networksPerPoll == 0 && ctx.Err() != nil {
			return context.Cause(ctx)
		}
		networks++

		if err := result.Err(); err != nil {
			return fmt.Errorf("broken search tree: %w", err)
		}
		if !result.Found() {
			continue
		}

		word, bit := result.Offset()/64, uint64(1)<<(result.Offset()%64)
		if decoded[word]&bit != 0 {
			continue
		}
		decoded[word] |= bit

		if _, err := db.read(result); err != nil {
			return fmt.Errorf("broken record of %s: %w", result.Prefix(), err)
		}
	}

	return nil
}

// replace loads the file at path and renames it to f.path.
func (f *file) replace(path string) error {
	f.mu.Lock()
	defer f.mu.Unlock()

	db, seen, err := f.load(path)
	if err != nil {
		return err
	}

	if err := os.Rename(path, f.path); err != nil {
		return err
	}

	f.seen = seen
	f.current.Store(db)
	f.failed.Store(nil)
	return nil
}
