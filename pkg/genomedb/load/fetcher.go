package load

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"os"
	"path/filepath"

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
	for attempt := 0; ; attempt++ {
		if _, err := os.Stat(path); err != nil {
			if _, err := l.site.Fetch(ctx, f.from, path, nil); err != nil {
				return "", err
			}
		}
		if f.sum == nil {
			return path, nil
		}
		got, err := sumOf(path)
		if err != nil {
			return "", err
		}
		if got == *f.sum {
			return path, nil
		}
		if err := os.Remove(path); err != nil {
			return "", err
		}
		if attempt > 0 { // a second mismatch is not a transfer error
			return "", wrongSum(f, got)
		}
	}
}

func sumOf(path string) (site.Sum, error) {
	f, err := os.Open(path)
	if err != nil {
		return site.Sum{}, err
	}
	defer f.Close()
	var s site.Summer
	if _, err := io.Copy(&s, f); err != nil {
		return site.Sum{}, err
	}
	return s.Sum(), nil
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
