package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/genomedb/load/dump"
	"mirrornet/pkg/genomedb/load/site"
)

// fetchJob is a file to download.
type fetchJob struct {
	database string
	file     file
}

// downloadPath returns the place for a file in the work directory. Its name includes the version, so a file from an
// earlier run can be reused.
func (l *loader) downloadPath(database string, f file) string {
	return filepath.Join(l.work, fetchDir, database, f.name+"."+versionName(f.stamp))
}

// download fetches and verifies a small file, which the progress does not count.
func (l *loader) download(ctx context.Context, database string, f file) (path string, err error) {
	f.path = l.downloadPath(database, f)
	f, err = l.fetch(ctx, f, func(string, int64) {})
	l.noteStale(f)
	return f.path, err
}

// fetch downloads a file to f.path unless it is there, and verifies its checksum.
func (l *loader) fetch(ctx context.Context, f file, report func(doing string, onDisk int64)) (_ file, err error) {
	if err := os.MkdirAll(filepath.Dir(f.path), 0o755); err != nil {
		return f, err
	}

	f.isStale, err = l.site.FetchVerified(ctx, f.from, f.path, f.sum, report)
	return f, placeMismatch(f, err)
}

// placeMismatch adds the file's URL to the error of a wrong checksum. A stale list is no fault of the dump.
func placeMismatch(f file, err error) error {
	mismatch, isMismatch := errors.AsType[*site.ChecksumError](err)

	switch {
	case !isMismatch:
		return err
	case mismatch.MayBeStale:
		return fmt.Errorf("%s: %w", f.place(), err)
	}
	return &dump.Error{File: f.place(), Line: 1, Err: err}
}

func (l *loader) noteStale(f file) {
	if f.isStale {
		l.note("%s: loaded although the site's %s is stale; two downloads gave the same whole gzip file", f.place(),
			f.sum.List)
	}
}

// mostSizeChecks limits the requests of checkListedSizes. A release has tens of thousands of files.
const mostSizeChecks = 100

// checkListedSizes compares the largest planned downloads with the sizes in CHECKSUMS, as the load will.
func (l *loader) checkListedSizes(ctx context.Context) error {
	var files []file
	for _, d := range l.planned {
		for _, t := range d.tables {
			files = append(files, t.file)
		}
	}
	for _, h := range l.homologySources {
		files = append(files, h.file)
	}

	files = slices.DeleteFunc(files, func(f file) bool { return f.from == nil || f.sum.BSD == nil })
	slices.SortStableFunc(files, func(a, b file) int { return cmp.Compare(b.size, a.size) })

	for _, f := range files[:min(len(files), mostSizeChecks)] {
		if l.site.AcceptStale && isCompressedName(f.name) {
			continue
		}

		version, err := l.site.Head(ctx, f.from)
		if err != nil {
			return ctx.Err() // a load needs no HEAD request, so a site may refuse them
		}
		if err := f.sum.CheckSize(f.name, version.Size); err != nil {
			return placeMismatch(f, err)
		}
	}
	return nil
}

// downloadMeter counts the bytes of a load's downloads. It is safe for concurrent use.
type downloadMeter struct {
	mu      sync.Mutex
	earlier int64 // bytes that an earlier run left on disk
	arrived int64
	doing   string // the step of the latest download
}

// track counts a download to f.path, and returns the function that takes its reports. A file counts once, even if it
// is fetched twice.
func (m *downloadMeter) track(f file) func(doing string, onDisk int64) {
	size := max(f.size, 0)
	counted := min(bytesBelow(f.path)+bytesBelow(f.path+".part"), size)

	m.mu.Lock()
	defer m.mu.Unlock()
	m.earlier += counted
	m.doing = f.name + "  fetching"

	return func(doing string, onDisk int64) {
		m.mu.Lock()
		defer m.mu.Unlock()

		more := max(min(onDisk, size)-counted, 0)
		counted += more
		m.arrived += more
		m.doing = f.name + "  " + doing
	}
}

func (m *downloadMeter) step() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.doing
}

// addTo returns a callback that adds the downloads to the progress. Each byte then counts twice, when it arrives and
// when it is read, because either step can take hours.
func (m *downloadMeter) addTo(notify func(Progress)) func(Progress) {
	return func(p Progress) {
		m.mu.Lock()
		resumed := p.BytesResumed + m.earlier
		fetched := resumed + m.arrived
		m.mu.Unlock()

		p.BytesDone += min(max(fetched, p.BytesDone), p.BytesTotal)
		p.BytesResumed += min(resumed, p.BytesTotal)
		p.BytesTotal *= 2
		notify(p)
	}
}

// ahead limits the number of prefetched files.
const ahead = 3

// fetcher downloads files in order, ahead of the loader.
type fetcher struct {
	ready chan fetchResult // is closed after the last result
	ended chan struct{}
}

type fetchResult struct {
	file file
	err  error
}

// startFetcher starts a fetcher that runs until ctx is done.
func (l *loader) startFetcher(ctx context.Context, jobs []fetchJob) *fetcher {
	f := &fetcher{ready: make(chan fetchResult, ahead-1), ended: make(chan struct{})}

	go func() {
		defer close(f.ended)
		defer close(f.ready)

		for _, job := range jobs {
			job.file.path = l.downloadPath(job.database, job.file)
			fetched, err := l.fetch(ctx, job.file, l.downloads.track(job.file))

			select {
			case f.ready <- fetchResult{fetched, err}:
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

func (f *fetcher) wait() { <-f.ended }

// awaitFile returns the fetcher's next file, and reports the download meanwhile. The caller removes the file after
// loading it.
func (l *loader) awaitFile(ctx context.Context) (file, error) {
	defer func() { l.progress.Doing = "" }()
	ticks := time.Tick(time.Second / 10)

	for {
		l.progress.Doing = cmp.Or(l.downloads.step(), "fetching")
		l.notify(l.progress)

		select {
		case result, isOpen := <-l.fetcher.ready:
			if !isOpen {
				return file{}, cmp.Or(context.Cause(ctx), errors.New("the download queue is empty"))
			}
			return result.file, result.err
		case <-ticks:
		}
	}
}

// versionName hashes a stamp for use in a file name.
func versionName(stamp string) string {
	h := fnv.New32a()
	h.Write([]byte(stamp))
	return fmt.Sprintf("%08x", h.Sum32())
}
