package load

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/genome/genomedb/folder/nodelock"
	"mirrornet/pkg/genome/genomedb/folder/sharing"
)

// ownerMark separates the name of a database from that of the load which owns its directory.
const ownerMark = "~"

// ownerSuffix matches the mark and a result of [rand.Text].
var ownerSuffix = regexp.MustCompile(ownerMark + `[A-Z2-7]{26,}$`)

// ownWork gives a load directories in which no other load writes, even if no lock reaches that load's machine.
//
// A load works in DATABASE~OWNER, and renames that to DATABASE when it has closed its files. The next load takes such a
// directory by a rename. One that still has an owner belongs to a killed load, or to a living one on another machine.
// Nobody can tell which, so the files that it may have open are copied.
//
// It is safe for concurrent use.
type ownWork struct {
	owner string

	mu    sync.Mutex
	taken []string // the paths, without their owner
}

// databaseOf returns the database to which a directory of unfinished work belongs.
func databaseOf(dirName string) string { return ownerSuffix.ReplaceAllString(dirName, "") }

// workOn returns the directories of all loads that have worked on the path of a database.
func workOn(path string) (dirs []string) {
	parent, database := filepath.Split(path)

	entries, _ := os.ReadDir(parent) // most folders have none
	for _, e := range entries {
		if databaseOf(e.Name()) == database {
			dirs = append(dirs, filepath.Join(parent, e.Name()))
		}
	}
	return dirs
}

// removeWork deletes what any load has done on the path of a database.
func removeWork(path string) (err error) {
	for _, dir := range workOn(path) {
		err = errors.Join(err, os.RemoveAll(dir))
	}
	return err
}

// A salvager fills the new directory to with what can be resumed of from, whose owner may still write to open files.
type salvager func(ctx context.Context, from, to string) error

// take returns this load's directory for the path of a database, with the work of an earlier load if there is any.
// Work that it cannot take, as without room for a copy, is given up, so that no leftover blocks a load.
func (w *ownWork) take(ctx context.Context, path string, salvage salvager) (own string, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()

	own = path + ownerMark + w.owner
	if slices.Contains(w.taken, path) {
		return own, nil
	}

	earlier := workOn(path)
	if len(earlier) > 0 {
		furthest := slices.MaxFunc(earlier, func(a, b string) int { return cmp.Compare(bytesBelow(a), bytesBelow(b)) })

		if furthest == path {
			err = os.Rename(path, own)
		} else {
			err = takeFromOwner(ctx, furthest, path+ownerMark+rand.Text(), own, salvage)
		}
	}

	// After an interruption, the earlier work stays for the next run.
	if err != nil && ctx.Err() != nil {
		return "", context.Cause(ctx)
	}

	for _, dir := range workOn(path) {
		if dir != own {
			_ = os.RemoveAll(dir) // what stays only takes space
		}
	}
	w.taken = append(w.taken, path)
	return own, nil
}

// takeFromOwner first renames a directory, so that a living owner fails at its next step. It then fills a new one,
// because a client of NFS can go on finding the old one by its old name.
func takeFromOwner(ctx context.Context, dir, aside, own string, salvage salvager) error {
	if err := os.Rename(dir, aside); err != nil {
		return err
	}

	if err := salvage(ctx, aside, own); err != nil {
		return errors.Join(err, os.RemoveAll(own))
	}
	return nil
}

// release offers the work to later loads. The caller has closed all its files.
func (w *ownWork) release() {
	for _, path := range w.taken {
		_ = os.Rename(path+ownerMark+w.owner, path) // what stays is resumed like the work of a killed load
	}
}

// explainLoss adds the cause to the error of a load whose directory another load has taken.
func explainLoss(own string, err error) error {
	if err == nil {
		return nil
	}

	if _, statErr := os.Stat(own); errors.Is(statErr, fs.ErrNotExist) {
		return fmt.Errorf("%w (%v)", nodelock.ErrOtherWriter, err)
	}
	return err
}

// salvageTables is the salvager of a database's partial.
func salvageTables(ctx context.Context, from, to string) error {
	earlier, own := partial{dir: from}, partial{dir: to}

	// The state comes first, because the pages that it lists stay as they are.
	text, err := os.ReadFile(earlier.path("state.json"))
	if err != nil {
		return err
	}
	if err := errors.Join(json.Unmarshal(text, &own.state), sharing.MkdirAll(to)); err != nil {
		return err
	}

	if own.state.Sealed > 0 { // nobody writes it again
		err = os.Link(earlier.path(fileName), own.path(fileName))
	} else {
		err = copyStart(ctx, earlier.path(fileName), own.path(fileName), int64(own.state.Pages)*pageSize)
	}
	if err != nil {
		return err
	}
	return own.writeState()
}

// salvageDownloads is the salvager of a database's downloads.
func salvageDownloads(ctx context.Context, from, to string) error {
	return fs.WalkDir(os.DirFS(from), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		earlier, own := filepath.Join(from, name), filepath.Join(to, name)

		switch {
		case entry.IsDir():
			return sharing.MkdirAll(own)
		case strings.HasSuffix(name, ".part"), strings.HasSuffix(name, ".part.json"):
			return copyStart(ctx, earlier, own, bytesBelow(earlier))
		}
		return os.Link(earlier, own) // nobody writes a finished download again
	})
}

// copyStart copies the first bytes of a file to a new one, durably.
func copyStart(ctx context.Context, from, to string, size int64) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()

	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}

	// Steps let the user interrupt the copy. A reader that did so would keep the file system from sharing the blocks.
	const step = 64 << 20
	for ; size > 0 && err == nil; size -= step {
		_, err = io.CopyN(target, source, min(size, step))
		err = cmp.Or(err, ctx.Err())
	}
	return errors.Join(err, target.Sync(), target.Close())
}
