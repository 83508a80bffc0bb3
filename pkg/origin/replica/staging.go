package replica

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sync/errgroup"

	"mirrornet/pkg/genome/genomedb/folder"
)

// stagingDir holds the downloads of an unfinished pull. Each is named by its SHA-256.
const stagingDir = ".partial/pull"

// parallelFiles is the number of files that are fetched at once.
const parallelFiles = 4

// staged returns the path of a verified download.
func (c *change) staged(f file) string { return pathIn(c.writer, stagingDir+"/"+f.SHA256) }

// errNoRoom is wrapped by the error for a download that would not fit.
var errNoRoom = errors.New("not enough disk space")

// fetchAll downloads the files that are not staged yet.
func (c *change) fetchAll(ctx context.Context, files []file, offers []offer) error {
	if len(files) == 0 {
		return nil
	}

	pending, progress := c.pendingFiles(files)
	if err := c.checkRoom(progress.Total - progress.Done); err != nil {
		return err
	}
	if err := os.MkdirAll(pathIn(c.writer, stagingDir), 0o755); err != nil {
		return err
	}

	d := &downloader{meter: c.meter, progress: &tracker{now: progress, report: c.Progress}, note: c.Note,
		sources: c.Sources, failures: map[Source]int{}}
	for _, o := range offers {
		if o.err != nil {
			d.demote(o.source)
		}
	}
	d.progress.add("", 0)

	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelFiles)
	for _, f := range pending {
		group.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}
			if err := d.fetch(ctx, f, c.staged(f)); err != nil {
				return fmt.Errorf("cannot fetch %s: %w", f.name, err)
			}
			return nil
		})
	}
	return group.Wait()
}

// pendingFiles returns the files that an earlier run has not verified, and how far that run came.
func (c *change) pendingFiles(files []file) (pending []file, progress Progress) {
	seen := map[string]bool{}
	for _, f := range files {
		if seen[f.SHA256] {
			continue
		}
		seen[f.SHA256] = true
		progress.Total += f.Size

		info, err := os.Stat(c.staged(f))
		if err == nil && info.Size() == f.Size {
			progress.Resumed += f.Size
			continue
		}

		progress.Resumed += resumable(c.staged(f)+partSuffix, f)
		pending = append(pending, f)
	}

	progress.Serial, progress.Done = c.next.manifest.Serial, progress.Resumed
	return pending, progress
}

// checkRoom fails if the disk cannot take some more bytes, and two copies of the manifest.
func (c *change) checkRoom(bytes int64) error {
	needed := bytes + 2*int64(len(c.next.text))

	free := folder.FreeSpace(c.Dir)
	if free < 0 || needed <= free {
		return nil
	}
	return fmt.Errorf("%w for %s: %.1f MB are needed beside the old data, and %.1f MB are free; "+
		"free some space, or select less with --species, --kinds or --archives", errNoRoom, c.Dir,
		float64(needed)/1e6, float64(free)/1e6)
}

// pruneStaged deletes all downloads but those of some files.
func (c *change) pruneStaged(keep []file) error {
	dir := pathIn(c.writer, stagingDir)
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	wanted := map[string]bool{}
	for _, f := range keep {
		wanted[f.SHA256] = true
	}
	for _, e := range entries {
		if !wanted[strings.TrimSuffix(e.Name(), partSuffix)] {
			err = errors.Join(err, os.Remove(filepath.Join(dir, e.Name())))
		}
	}

	// Both fail unless the directory is empty.
	os.Remove(dir)
	os.Remove(filepath.Dir(dir))
	return err
}
