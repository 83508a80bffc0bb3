package replica

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"mirrornet/pkg/protocol/manifest"
)

// stamps describes the files of a replica as they were when a pull last found them intact. Its keys are paths in the
// folder. A file that still has its stamp need not be read.
type stamps map[string]os.FileInfo

// changed reports whether a file has lost its stamp.
func (s stamps) changed(dir string) bool {
	for path, stamp := range s {
		now, err := os.Stat(filepath.Join(dir, path))
		if err != nil || !sameStamp(stamp, now) {
			return true
		}
	}
	return false
}

// take removes the stamps below a subfolder, and returns them by their paths in it.
func (s stamps) take(prefix string) stamps {
	taken := stamps{}
	for path, stamp := range s {
		if strings.HasPrefix(path, prefix) {
			taken[strings.TrimPrefix(path, prefix)] = stamp
			delete(s, path)
		}
	}
	return taken
}

// put is the reverse of take.
func (s stamps) put(prefix string, inner stamps) {
	for path, stamp := range inner {
		s[prefix+path] = stamp
	}
}

func sameStamp(a, b os.FileInfo) bool {
	return os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

// missingFiles returns the files that the folder lacks. It deletes those with wrong bytes, so that none is served.
func (c *change) missingFiles(ctx context.Context, files []file) (missing []file, _ error) {
	committed, _ := os.Stat(pathIn(c.writer, manifest.Name)) // nil in a new folder

	for _, f := range files {
		info, err := c.writer.Stat(f.File)
		if err != nil {
			missing = append(missing, f)
			continue
		}

		// A pull writes the manifest last.
		touched := committed != nil && info.ModTime().After(committed.ModTime())
		if stamp := c.stamps[f.Path]; stamp != nil {
			touched = !sameStamp(stamp, info)
		}

		intact := true
		if touched {
			intact, err = hasSum(ctx, c.writer.Path(f.File), f.File)
			if err != nil {
				return nil, err
			}
		}
		if intact {
			c.stamps[f.Path] = info
			continue
		}

		c.Note("the file of %s in %s is damaged; fetching it again", f.name, c.Dir)
		if err := os.Remove(c.writer.Path(f.File)); err != nil {
			return nil, err
		}
		missing = append(missing, f)
	}
	return missing, nil
}

// hasSum reports whether the file at path has the SHA-256 of f. A file that cannot be read to its end has not.
func hasSum(ctx context.Context, path string, f manifest.File) (bool, error) {
	in, err := os.Open(path)
	if err != nil {
		return false, err
	}
	defer in.Close()

	sum := sha256.New()
	for ctx.Err() == nil {
		if _, err := io.CopyN(sum, in, blockSize); err != nil {
			return hex.EncodeToString(sum.Sum(nil)) == f.SHA256, nil
		}
	}
	return false, context.Cause(ctx)
}

// stamp notes files that the pull has just written.
func (c *change) stamp(paths ...string) {
	for _, path := range paths {
		c.stamps[path], _ = os.Stat(pathIn(c.writer, path)) // nil equals no file, so the next poll pulls again
	}
}

// keepStamps forgets all but some files, and those of archives.
func (c *change) keepStamps(files []file) {
	needed := map[string]bool{}
	for _, f := range files {
		needed[f.Path] = true
	}
	maps.DeleteFunc(c.stamps, func(path string, _ os.FileInfo) bool {
		return !needed[path] && !strings.HasPrefix(path, manifest.ArchivesDir+"/")
	})
}
