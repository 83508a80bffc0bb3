package replica

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/wake"
)

const (
	// A download fails when all sources have failed this many times in a row without sending a block.
	maxRounds = 5

	firstPause = time.Second / 2 // between two rounds; it doubles
	maxPause   = time.Minute     // even if a server asks for more
)

// downloader fetches files from several sources. It is safe for concurrent use.
//
// A long file arrives in several ranges at once. One that an edge has not stored yet arrives on one connection, so
// that the edge keeps it.
type downloader struct {
	meter    *meter
	progress *tracker
	note     func(format string, args ...any)

	mu       sync.Mutex
	sources  []Source
	failures map[Source]int
}

// ranked returns the sources, those with the fewest failures first.
func (d *downloader) ranked() []Source {
	d.mu.Lock()
	defer d.mu.Unlock()

	ranked := slices.Clone(d.sources)
	slices.SortStableFunc(ranked, func(a, b Source) int { return cmp.Compare(d.failures[a], d.failures[b]) })
	return ranked
}

func (d *downloader) demote(s Source) {
	d.mu.Lock()
	defer d.mu.Unlock()

	d.failures[s]++
}

// download is the transfer of one file.
type download struct {
	*downloader
	part *part

	lastErrors map[Source]error
	sender     Source // of all bytes of the part; nil if they are from several sources or from an earlier run
	restarts   int
}

// fetch stores a verified file at path.
func (d *downloader) fetch(ctx context.Context, f file, path string) error {
	part, err := openPart(ctx, path+partSuffix, f, d.progress)
	if err != nil {
		return err
	}
	defer part.out.Close()

	one := &download{downloader: d, part: part, lastErrors: map[Source]error{}}
	if err := one.run(ctx); err != nil {
		return err
	}
	return part.finish(path)
}

// run tries the sources in rounds until the part is verified.
func (d *download) run(ctx context.Context) error {
	idleRounds := 0
	for {
		before := d.part.length
		done, err := d.trySources(ctx)
		if done || err != nil {
			return err
		}

		idleRounds++
		if d.part.length > before {
			idleRounds = 0
		}

		hopeful := slices.ContainsFunc(d.sources, func(s Source) bool { return !isFinal(d.lastErrors[s]) })
		if !hopeful || idleRounds == maxRounds || d.restarts > maxRounds*len(d.sources) {
			return d.failure()
		}

		if !wake.After(ctx, d.pause(idleRounds)) {
			return context.Cause(ctx)
		}
	}
}

// trySources tries each source that may still have the file. It fails only if no source can help.
func (d *download) trySources(ctx context.Context) (done bool, _ error) {
	for _, s := range d.ranked() {
		if isFinal(d.lastErrors[s]) {
			continue
		}

		err := d.try(ctx, s, s)
		if errors.Is(err, errMixed) { // the source deserves an attempt of its own
			err = d.try(ctx, s, s)
		}

		// A cache on the way may have kept a damaged copy, or a 404 from before the upload.
		direct := uncached(s)
		cacheMayBeWrong := errors.Is(err, errDamaged) || errors.Is(err, fs.ErrNotExist)
		if direct != s && cacheMayBeWrong {
			err = d.try(ctx, s, direct)
		}

		if err == nil {
			return true, nil
		}
		if ctx.Err() != nil {
			return false, context.Cause(ctx)
		}
		if _, ok := errors.AsType[diskError](err); ok {
			return false, err
		}

		d.lastErrors[s] = err
		if !errors.Is(err, fs.ErrNotExist) { // a partial replica is a good source of its other files
			d.demote(s)
			d.note("%s from %s: %v", d.part.name, s, err)
		}
	}
	return false, nil
}

var errMixed = errors.New("a resumed download has the wrong SHA-256")

// try completes the part from one source, and verifies it. A part with a wrong hash is discarded.
// via is s, or its uncached form.
func (d *download) try(ctx context.Context, s, via Source) error {
	before := d.part.length
	err := d.transfer(ctx, via)

	switch {
	case before == 0:
		d.sender = s
	case d.part.length > before && d.sender != s:
		d.sender = nil
	}

	if err != nil || d.part.intact() {
		return err
	}

	d.restarts++
	if err := d.part.discard(); err != nil {
		return err
	}
	if d.sender != s {
		return errMixed
	}
	return fmt.Errorf("%w: its SHA-256 is not that of the signed manifest", errDamaged)
}

// transfer appends the rest of the file to the part. A replica has no compressed copies, so it sends the plain file.
func (d *download) transfer(ctx context.Context, s Source) error {
	if d.part.complete() {
		return nil
	}
	first, end := d.part.length/blockSize, blockCount(d.part.Size)

	body, table, err := d.openFrames(ctx, s, first)
	if err == nil {
		defer body.Close()
		return decompressing(body, table, d.part.Size, d.part.write).run(ctx, first, end)
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	body, err = s.open(ctx, d.meter, d.part.Path, d.part.length, 0)
	if err != nil {
		return err
	}
	defer body.Close()

	return copying(body, d.part.Size, d.part.write).run(ctx, first, end)
}

// openFrames opens the compressed copy at a frame.
func (d *download) openFrames(ctx context.Context, s Source, first int64) (io.ReadCloser, frameTable, error) {
	path := d.part.CompressedPath()

	var length int64
	if first > 0 {
		length = tableSize(d.part.Size)
	}
	body, err := s.open(ctx, d.meter, path, 0, length)
	if err != nil {
		return nil, nil, err
	}

	table, err := readFrameTable(body, d.part.Size)
	if err == nil && first == 0 {
		return body, table, nil
	}

	body.Close()
	if err != nil {
		return nil, nil, err
	}

	body, err = s.open(ctx, d.meter, path, table.offset(first), 0)
	return body, table, err
}

// pause returns the wait before the next round.
func (d *download) pause(idleRounds int) time.Duration {
	pause := firstPause << idleRounds / 2
	for _, err := range d.lastErrors {
		if status, ok := errors.AsType[*sitefetch.StatusError](err); ok {
			pause = max(pause, status.RetryAfter)
		}
	}
	return min(pause, maxPause)
}

// failure tells why each source failed.
func (d *download) failure() error {
	var failed []offer
	isNowhere := true

	for _, s := range d.sources {
		err := d.lastErrors[s]
		isNowhere = isNowhere && errors.Is(err, fs.ErrNotExist)
		if !errors.Is(err, errDamaged) {
			err = unavailableError{err}
		}
		failed = append(failed, offer{source: s, err: err})
	}

	// A removal has no key, so the signed manifest lists the database until the next publication.
	if isNowhere {
		return fmt.Errorf("%w; if its publisher has removed it, the publisher must run origin publish again",
			joinFailures(failed))
	}
	return joinFailures(failed)
}
