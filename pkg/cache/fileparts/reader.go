package fileparts

import (
	"context"
	"io"
	"time"

	"mirrornet/pkg/util/wake"
)

const (
	// maxTries is how often a response that has begun tries to get one part.
	maxTries = 3
	// retryPause outlasts a source's limit of requests for each second.
	retryPause = time.Second
)

// Reading says how a client reads a file, which decides how much one request fetches.
type Reading int

const (
	// Bounded is the reading of a range with an end.
	Bounded Reading = iota
	// Open is the reading of a range without an end, or of several ranges.
	Open
	// Whole is the reading of the whole file. One request fetches all from the first missing part on.
	Whole
)

// Reader reads a file for one client. One goroutine uses it, and must close it.
type Reader struct {
	ctx       context.Context
	downloads *Downloads
	file      *File
	reading   Reading
	wanted    Span

	earlierAnswers int64 // the responses that began before this reader

	fetched int64 // the parts that this reader has asked for
	part    *part // that was read last, or nil
	ahead   *part // a later part whose download must not end yet, or nil
}

// NewReader returns a Reader for a client that wants a span. It may read other bytes too. ctx ends its waits.
func (ds *Downloads) NewReader(ctx context.Context, f *File, wanted Span, reading Reading) *Reader {
	ds.mu.Lock()
	defer ds.mu.Unlock()

	return &Reader{ctx: ctx, downloads: ds, file: f, reading: reading, wanted: wanted, earlierAnswers: ds.answers}
}

// Adopt takes over a response that the caller has fetched. It holds the bytes of a span of whole parts.
func (r *Reader) Adopt(source io.ReadCloser, span Span) {
	p, isNew := r.downloads.begin(r.file, span.Start/Size, count(span.End))
	if isNew {
		p.download.start(p, source)
	} else {
		source.Close()
	}

	r.ahead = p
	r.fetched += count(span.End) - p.number
}

// FetchEnd has the last few bytes of a longer file stored.
func (ds *Downloads) FetchEnd(ctx context.Context, f *File, bytes int64) {
	r := ds.NewReader(ctx, f, Span{f.Length - bytes, f.Length}, Bounded)
	_, _ = r.Prepare() // a client that needs them asks again
	r.Close()
}

// Prepare gets the first part of the wanted span. Unless the reading is Open, it also asks for the first missing one.
// It reports whether it has needed no source. If the source of a whole file fails, its stored start can still be read.
func (r *Reader) Prepare() (stored bool, err error) {
	if r.wanted.Start >= r.wanted.End {
		return true, nil
	}

	if _, err := r.read(r.wanted.Start); err != nil {
		return false, err
	}

	stored = r.part.download == nil
	if r.reading == Open {
		return stored, nil
	}

	for next := r.part.runEnd(); next < count(r.wanted.End); {
		if r.file.Store.Has(r.ctx, next) {
			next++
			continue
		}
		stored = false

		err = r.readAhead(next)
		if err != nil || r.confirmsVersion(r.ahead) {
			break
		}
		next = r.ahead.runEnd()
	}

	if r.reading == Whole && err != ErrOtherVersion {
		err = nil
	}
	return stored, err
}

// readAhead waits for the first bytes of a later part, and keeps that part in r.ahead.
func (r *Reader) readAhead(number int64) error {
	current := r.part
	r.part = nil
	_, err := r.read(number * Size)

	r.ahead.release()
	r.part, r.ahead = current, r.part
	return err
}

// confirmsVersion reports whether a part whose bytes are arriving shows that the source still has this version. A
// response that began before the reader does not, because the file may have changed since.
func (r *Reader) confirmsVersion(p *part) bool {
	return p.download != nil && p.download.answer > r.earlierAnswers
}

// From returns at least one byte, beginning at offset, or an error. At the end it returns io.EOF. The client's response
// has begun, so the source is asked again after any failure. Another of its machines may have this version.
func (r *Reader) From(offset int64) ([]byte, error) {
	if offset >= r.file.Length {
		return nil, io.EOF
	}

	for try := 1; ; try++ {
		bytes, err := r.read(offset)
		if err == nil || try == maxTries {
			return bytes, err
		}

		if !wake.After(r.ctx, retryPause) {
			return nil, err
		}
	}
}

// read is From with one try. Within that, a download that breaks off is continued at once.
func (r *Reader) read(offset int64) ([]byte, error) {
	for broken := false; ; {
		if err := r.turnTo(offset / Size); err != nil {
			return nil, err
		}

		bytes, err := r.part.from(r.ctx, int(offset%Size))
		if err == nil {
			return bytes, nil
		}

		r.part.release()
		r.part = nil

		if r.ctx.Err() != nil || (broken && err != errEnded) {
			return nil, err
		}
		broken = broken || err != errEnded
	}
}

// turnTo sets r.part: to one that is on its way, to a stored one, or to the first of a new download.
func (r *Reader) turnTo(number int64) (err error) {
	if r.part != nil && r.part.number == number {
		return nil
	}

	// The previous part is released last, because its download may bring this one.
	defer r.part.release()

	if r.ahead != nil && r.ahead.number == number {
		r.part, r.ahead = r.ahead, nil
		return nil
	}

	r.part = r.find(number)

	isFurtherRun := r.reading == Open && number >= r.wanted.Start/Size+firstRun
	if r.part == nil && isFurtherRun && r.file.Pause != nil {
		r.file.Pause(r.ctx)
		r.part = r.find(number)
	}
	if r.part == nil {
		r.part, err = r.fetch(number)
	}
	return err
}

// find returns a part that is on its way or stored, or nil.
func (r *Reader) find(number int64) *part {
	if p := r.downloads.find(r.file, number); p != nil {
		return p
	}
	if content := r.file.Store.Load(r.ctx, number); len(content) == r.file.lengthOf(number) {
		return &part{number: number, content: content}
	}
	return nil
}

// fetch returns a missing part, once a source has begun to send it or another reader has asked for it.
func (r *Reader) fetch(number int64) (*part, error) {
	if r.ctx.Err() != nil {
		return nil, context.Cause(r.ctx)
	}
	end := r.runEnd(number)

	p, isNew := r.downloads.begin(r.file, number, end)
	if !isNew {
		return p, nil
	}
	r.fetched += end - number

	source, err := r.file.Fetch(r.ctx, r.file.span(number, end))
	if err != nil {
		p.download.finish(p, errEnded) // the others try for themselves
		p.release()
		return nil, err
	}

	p.download.start(p, source)
	return p, nil
}

// runEnd returns the number of the part after the last one that a request for first should fetch.
func (r *Reader) runEnd(first int64) int64 {
	limit := count(r.file.Length)

	switch {
	case r.reading == Whole:
		return limit
	case r.reading == Bounded && first < count(r.wanted.End):
		limit = count(r.wanted.End)
	case r.fetched < shortRuns:
		limit = min(limit, first+firstRun+r.fetched)
	}

	for end := first + 1; end < min(limit, first+lookAhead); end++ {
		if r.file.Store.Has(r.ctx, end) {
			return end
		}
	}
	return limit
}

// Close lets the downloads end that no other reader needs.
func (r *Reader) Close() error {
	r.part.release()
	r.ahead.release()

	r.part, r.ahead = nil, nil
	return nil
}
