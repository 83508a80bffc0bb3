package fileparts

import (
	"context"
	"errors"
	"io"
	"sync"
)

// errEnded means that a download has ended before a part, although its source has not failed.
var errEnded = errors.New("fileparts: the download has ended")

// Downloads holds the parts that are on their way. The zero value is ready to use.
type Downloads struct {
	mu       sync.Mutex // guards the fields below, and the changing fields of all downloads and parts
	expected map[place]*part
	answers  int64 // the responses that have begun
}

type place struct {
	file   string
	number int64
}

// download is one request for a run of parts.
type download struct {
	all  *Downloads
	file *File
	end  int64 // the number of the part after the last one

	answer  int64         // the number of its response among all answers; zero until that begins
	readers int           // that hold one of its parts
	changed chan struct{} // closed on any change; nil without waiters
}

// part is a part in memory.
type part struct {
	number   int64
	download *download // nil if the part comes from the store
	content  []byte    // so far
	wanted   bool
	err      error
}

// join returns an expected part that a reader of f may wait for, or nil. The caller holds ds.mu, and releases the
// part.
func (ds *Downloads) join(f *File, number int64) *part {
	p := ds.expected[place{f.ID, number}]
	if p == nil || (p.download.answer == 0 && p.download.file.Hops < f.Hops) {
		return nil
	}

	p.wanted = true
	p.download.readers++
	p.download.notify()
	return p
}

// find is join with the lock.
func (ds *Downloads) find(f *File, number int64) *part {
	ds.mu.Lock()
	defer ds.mu.Unlock()
	return ds.join(f, number)
}

// begin returns the first part of a new download, which the caller starts or fails. If another download expects that
// part, begin returns it instead. The caller releases the part.
func (ds *Downloads) begin(f *File, first, end int64) (p *part, isNew bool) {
	ds.mu.Lock()
	defer ds.mu.Unlock()

	if p := ds.join(f, first); p != nil {
		return p, false
	}

	p = &part{number: first, download: &download{all: ds, file: f, end: end, readers: 1}, wanted: true}
	if ds.expected == nil {
		ds.expected = map[place]*part{}
	}
	ds.expected[place{f.ID, first}] = p
	return p, true
}

// runEnd returns the number of the first part after p that the download of p, if any, does not bring.
func (p *part) runEnd() int64 {
	if p.download == nil {
		return p.number + 1
	}
	return p.download.end
}

// release ends a reader's interest in the download of p, which may be nil.
func (p *part) release() {
	if p == nil || p.download == nil {
		return
	}

	d := p.download
	d.all.mu.Lock()
	defer d.all.mu.Unlock()

	d.readers--
	d.notify()
}

// from waits for the bytes at an offset within the part.
func (p *part) from(ctx context.Context, offset int) ([]byte, error) {
	if p.download == nil {
		return p.content[offset:], nil
	}

	var content []byte
	var err error
	arrived := p.download.await(ctx, func() bool {
		content, err = p.content, p.err
		return len(content) > offset || err != nil
	})

	switch {
	case !arrived:
		return nil, context.Cause(ctx)
	case len(content) > offset:
		return content[offset:], nil
	}
	return nil, err
}

// await waits until done, which is called with the lock, returns true. It returns false if ctx ends first.
func (d *download) await(ctx context.Context, done func() bool) bool {
	for {
		d.all.mu.Lock()
		if done() {
			d.all.mu.Unlock()
			return true
		}

		if d.changed == nil {
			d.changed = make(chan struct{})
		}
		changed := d.changed
		d.all.mu.Unlock()

		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}

// change makes a change with the lock, and wakes all waiters.
func (d *download) change(do func()) {
	d.all.mu.Lock()
	defer d.all.mu.Unlock()

	do()
	d.notify()
}

// notify wakes all waiters. The caller holds d.all.mu.
func (d *download) notify() {
	if d.changed != nil {
		close(d.changed)
		d.changed = nil
	}
}

// start reads the parts from source, beginning with first, on another goroutine.
func (d *download) start(first *part, source io.ReadCloser) {
	d.change(func() {
		d.all.answers++
		d.answer = d.all.answers
	})

	go func() {
		defer source.Close()
		d.run(first, source)
	}()
}

func (d *download) run(p *part, source io.Reader) {
	for {
		// The next part is announced first, so that a reader that finishes this one finds it.
		next := d.expect(p.number + 1)

		content, err := d.fill(p, source)
		if err != nil {
			d.finish(p, err)
			d.finish(next, errEnded)
			return
		}

		d.file.Store.Save(p.number, content)
		d.finish(p, nil)

		if p.number+1 == d.end {
			_, _ = source.Read(make([]byte, 1)) // the end of the response frees its connection
		}
		if next == nil || !d.isWorthReading(next) {
			d.finish(next, errEnded)
			return
		}
		p = next
	}
}

// expect announces a further part. It returns nil beyond the end of the run, or if another download expects that part.
func (d *download) expect(number int64) *part {
	d.all.mu.Lock()
	defer d.all.mu.Unlock()

	at := place{d.file.ID, number}
	if number == d.end || d.all.expected[at] != nil {
		return nil
	}

	p := &part{number: number, download: d}
	d.all.expected[at] = p
	return p
}

// fill reads a part, and passes its bytes on as they arrive.
func (d *download) fill(p *part, source io.Reader) ([]byte, error) {
	content := make([]byte, d.file.lengthOf(p.number))

	for filled := 0; filled < len(content); {
		n, err := source.Read(content[filled:])
		filled += n
		d.change(func() { p.content = content[:filled] })

		if err == io.EOF {
			err = io.ErrUnexpectedEOF
		}
		if err != nil && filled < len(content) {
			return nil, err
		}
	}
	return content, nil
}

// isWorthReading waits until a reader wants the next part, or all have left. The last few parts of a run are read even
// then, because they are on their way anyway.
func (d *download) isWorthReading(next *part) bool {
	wanted := false
	d.await(context.Background(), func() bool {
		wanted = next.wanted
		return wanted || d.readers == 0
	})
	return wanted || d.end-next.number <= shortRest
}

// finish ends the wait for a part, which may be nil. err is nil if the part is complete.
func (d *download) finish(p *part, err error) {
	if p == nil {
		return
	}

	d.change(func() {
		p.err = err
		if at := (place{d.file.ID, p.number}); d.all.expected[at] == p {
			delete(d.all.expected, at)
		}
	})
}
