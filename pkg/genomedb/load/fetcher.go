package load

import (
	"context"
	"crypto/md5"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"os"
	"path/filepath"

	"mirrornet/pkg/genomedb/load/dump"
	"mirrornet/pkg/genomedb/load/site"
)

// fetchJob is a file to download.
type fetchJob struct {
	database string
	file     file
}

// download fetches a file into the work directory and verifies its checksum. The local name includes the version, so a
// file from an earlier run can be reused.
func (l *loader) download(ctx context.Context, database string, f file) (path string, err error) {
	dir := filepath.Join(l.work, fetchDir, database)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	path = filepath.Join(dir, fmt.Sprintf("%s.%s", f.name, versionName(f.stamp)))
	return path, l.downloadTo(ctx, path, f)
}

// downloadTo fetches a file unless path has it, and verifies its checksum.
func (l *loader) downloadTo(ctx context.Context, path string, f file) error {
	for attempt := 0; ; attempt++ {
		if _, err := os.Stat(path); err != nil {
			if _, err := l.site.Fetch(ctx, f.from, path, nil); err != nil {
				return err
			}
		}

		err := f.verify(path)
		var mismatch *dump.Error
		if !errors.As(err, &mismatch) {
			return err
		}

		if err := os.Remove(path); err != nil {
			return err
		}
		if attempt > 0 { // a second mismatch is not a transfer error
			return mismatch
		}
	}
}

// verify compares the copy at path with the file's checksum, if it has one. A mismatch is a *dump.Error.
func (f file) verify(path string) error {
	switch {
	case f.md5 != "":
		digest := md5.New()
		if err := copyFileTo(digest, path); err != nil {
			return err
		}

		got := hex.EncodeToString(digest.Sum(nil))
		if got != f.md5 {
			return checksumError(f, got, "MD5SUM", f.md5)
		}

	case f.sum != nil:
		var summer site.Summer
		if err := copyFileTo(&summer, path); err != nil {
			return err
		}

		if summer.Sum() != *f.sum {
			return wrongSum(f, summer.Sum())
		}
	}
	return nil
}

func copyFileTo(w io.Writer, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()

	_, err = io.Copy(w, f)
	return err
}

// ahead limits the number of prefetched files.
const ahead = 3

// fetcher downloads files in order, ahead of the loader.
type fetcher struct {
	ready chan fetchResult
	ended chan struct{}
}

type fetchResult struct {
	path string
	err  error
}

// newFetcher starts a fetcher that runs until ctx is done.
func newFetcher(ctx context.Context, download func(context.Context, string, file) (string, error),
	files []fetchJob) *fetcher {
	f := &fetcher{ready: make(chan fetchResult, ahead-1), ended: make(chan struct{})}
	go func() {
		defer close(f.ended)
		for _, w := range files {
			path, err := download(ctx, w.database, w.file)
			select {
			case f.ready <- fetchResult{path, err}:
			case <-ctx.Done():
				return
			}
			if err != nil {
				return
			}
		}
	}()
	return f
}

// next returns the path of the next file. The caller removes the file after loading it.
func (f *fetcher) next(ctx context.Context) (string, error) {
	select {
	case b := <-f.ready:
		return b.path, b.err
	case <-ctx.Done():
		return "", context.Cause(ctx)
	case <-f.ended:
		select {
		case b := <-f.ready:
			return b.path, b.err
		default:
			return "", errors.New("the download queue is empty")
		}
	}
}

func (f *fetcher) wait() { <-f.ended }

// versionName hashes a stamp for use in a file name.
func versionName(stamp string) string {
	h := fnv.New32a()
	h.Write([]byte(stamp))
	return fmt.Sprintf("%08x", h.Sum32())
}
