package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb/folder/sharing"
	"mirrornet/pkg/transport/rangefetch"
	"mirrornet/pkg/transport/sitefetch"
)

// fetchJob is a file to download.
type fetchJob struct {
	database string
	file     file
}

// downloadName includes the version, so a file from an earlier run can be reused.
func (f file) downloadName() string { return f.name + "." + versionName(f.stamp) }

// hasKept reports whether an earlier load has kept the download of a file.
func (l *loader) hasKept(database string, f file) bool {
	return slices.ContainsFunc(workOn(filepath.Join(l.work, keptDir, database)), func(dir string) bool {
		return bytesBelow(filepath.Join(dir, f.downloadName())) > 0
	})
}

// downloadPath returns the place for a file in the work directory.
func (l *loader) downloadPath(ctx context.Context, database string, f file) (string, error) {
	kind := fetchDir
	if f.isKept {
		kind = keptDir
	}

	dir, err := l.downloadDir(ctx, kind, database)
	return filepath.Join(dir, f.downloadName()), err
}

// downloadDir returns the directory for a database's downloads. kind is fetchDir or keptDir.
func (l *loader) downloadDir(ctx context.Context, kind, database string) (string, error) {
	dir := filepath.Join(l.work, kind, database)
	if l.change == nil {
		return dir, nil
	}
	return l.change.work.take(ctx, dir, salvageDownloads)
}

// download fetches and verifies a small file, which the progress does not count.
func (l *loader) download(ctx context.Context, database string, f file) (path string, err error) {
	f.path, err = l.downloadPath(ctx, database, f)
	if err != nil {
		return "", err
	}

	f, err = l.fetch(ctx, f, func(string, int64) {})
	l.noteStale(f)
	return f.path, err
}

// fetch downloads a file to f.path unless it is there, and verifies its checksum.
func (l *loader) fetch(ctx context.Context, f file, report func(doing string, onDisk int64)) (_ file, err error) {
	if err := sharing.MkdirAll(filepath.Dir(f.path)); err != nil {
		return f, err
	}

	f.isStale, err = l.site.FetchVerified(ctx, f.from, f.path, f.sum, report)
	return f, explainLoss(filepath.Dir(f.path), placeMismatch(f, err))
}

// placeMismatch adds the file's URL to the error of a wrong checksum. A stale list is no fault of the dump.
func placeMismatch(f file, err error) error {
	mismatch, isMismatch := errors.AsType[*sitefetch.ChecksumError](err)

	switch {
	case !isMismatch:
		return err
	case mismatch.MayBeStale:
		return fmt.Errorf("%s: %w", f.place(), err)
	}
	return &mysqldump.Error{File: f.place(), Line: 1, Err: err}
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

		version, err := l.site.Optional().Head(ctx, f.from)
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
}

// track counts a download to f.path, and returns the function that takes its reports. A file counts once, even if it
// is fetched twice.
func (m *downloadMeter) track(f file) func(onDisk int64) {
	size := max(f.size, 0)
	counted := min(bytesBelow(f.path)+bytesBelow(f.path+".part"), size)

	m.mu.Lock()
	defer m.mu.Unlock()
	m.earlier += counted

	return func(onDisk int64) {
		m.mu.Lock()
		defer m.mu.Unlock()

		more := max(min(onDisk, size)-counted, 0)
		counted += more
		m.arrived += more
	}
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

// The files that wait for the loader share its room, which limits the disk that they take. It holds three long files,
// or 24 short ones. Eager files take no room.
const (
	longFileRoom = 8
	roomAhead    = 3 * longFileRoom
)

// isLong reports whether a file may arrive in ranges, and so take all connections.
func (f file) isLong() bool { return f.size < 0 || f.size >= rangefetch.LongFile }

// room returns how much of roomAhead a file takes.
func (f file) room() int64 {
	switch {
	case f.isEager:
		return 0
	case f.isLong():
		return longFileRoom
	}
	return 1
}

// loadDNALast lets the loader work on the other tables of a core database while its DNA arrives. The DNA is most of the
// download, but little of the work.
func (p *plannedDump) loadDNALast() {
	// Downloads begin in the order of the tables, so one that waited for the loader would hold back the DNA. The price is
	// that all files of the database may lie on disk together.
	for i := range p.tables {
		p.tables[i].file.isEager = true
	}

	at := p.indexOf("dna")
	if at < 0 {
		return
	}

	// The marks stay at the end, where an addition of groups cuts them off.
	for ; at+1 < len(p.tables) && !isMark(p.tables[at+1].Name); at++ {
		p.tables[at], p.tables[at+1] = p.tables[at+1], p.tables[at]
	}
}

// bytesAtOnce returns the size of the first file, and of those that a fast network may deliver while it is loaded. If
// the files are eager, that is all of them.
func bytesAtOnce(files []file) float64 {
	bytes, room := float64(max(files[0].size, 0)), int64(roomAhead)

	for _, f := range files[1:] {
		room -= f.room()
		if room < 0 {
			break
		}
		bytes += float64(max(f.size, 0))
	}
	return bytes
}

// fetcher downloads files ahead of the loader. Short files arrive side by side, and long ones one after the other. The
// site's limit on connections holds for eager files too.
type fetcher struct {
	begun   chan *transfer // in the order of the jobs; holds them all, and is closed after the last one
	room    *semaphore.Weighted
	running sync.WaitGroup
}

// transfer is the download of one job.
type transfer struct {
	doing atomic.Pointer[string]

	done chan struct{} // file and err are valid once it is closed
	file file
	err  error
}

// startFetcher starts a fetcher that runs until ctx is done.
func (l *loader) startFetcher(ctx context.Context, jobs []fetchJob) *fetcher {
	f := &fetcher{begun: make(chan *transfer, len(jobs)), room: semaphore.NewWeighted(roomAhead)}

	f.running.Go(func() {
		defer close(f.begun)

		// A failure ends only the start of further files, so the loader still gets the earlier ones.
		transfers, starting := errgroup.WithContext(ctx)
		transfers.SetLimit(l.site.Connections.Limit())
		defer transfers.Wait()

		var lastLong *transfer
		for _, job := range jobs {
			t := &transfer{done: make(chan struct{})}

			if job.file.isLong() {
				if lastLong != nil {
					<-lastLong.done
				}
				lastLong = t
			}
			if err := f.room.Acquire(starting, job.file.room()); err != nil {
				return
			}

			t.doing.Store(new(job.file.name + "  fetching"))
			f.begun <- t
			transfers.Go(func() error { return l.runTransfer(ctx, job, t) })
		}
	})
	return f
}

func (l *loader) runTransfer(ctx context.Context, job fetchJob, t *transfer) error {
	defer close(t.done)

	job.file.path, t.err = l.downloadPath(ctx, job.database, job.file)
	if t.err != nil {
		return t.err
	}
	count := l.downloads.track(job.file)

	t.file, t.err = l.fetch(ctx, job.file, func(doing string, onDisk int64) {
		count(onDisk)
		t.doing.Store(new(job.file.name + "  " + doing))
	})
	return t.err
}

func (f *fetcher) wait() { f.running.Wait() }

// awaitFile returns the fetcher's next file, and reports its download meanwhile. The caller removes the file after
// loading it.
func (l *loader) awaitFile(ctx context.Context) (file, error) {
	t, isOpen := <-l.fetcher.begun
	if !isOpen {
		return file{}, cmp.Or(context.Cause(ctx), errors.New("the download queue is empty"))
	}

	defer func() { l.progress.Doing = "" }()
	ticks := time.Tick(time.Second / 10)
	began := time.Now().Add(-l.progress.FileWait)

	for {
		l.progress.FileWait = time.Since(began)
		l.progress.Doing = *t.doing.Load()
		l.notify(l.progress)

		select {
		case <-t.done:
			l.fetcher.room.Release(t.file.room())
			return t.file, t.err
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
