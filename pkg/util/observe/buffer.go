package observe

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"mirrornet/pkg/util/wake"
)

const (
	// maxQueue limits the queued bytes. It holds about 12,000 access log lines, a tenth of a second at peak load.
	maxQueue = 4 << 20
	// batch is the queue size that triggers an early flush.
	batch = 64 << 10
	// flushEvery is the interval between regular flushes.
	flushEvery = 200 * time.Millisecond
	// closeTime is the timeout for the final flush.
	closeTime = time.Second
	// pipeBuf is the largest write to a pipe that Linux never mixes with the writes of another process.
	pipeBuf = 4096
)

// errSlow is the reason for a gap if the queue overflowed without a write error.
var errSlow = errors.New("the log reader is blocked or too slow")

// Buffer is a log writer that never blocks. Write queues a line, and Run flushes the queue every 200 ms or when it
// reaches 64 KiB. Failed writes are retried, and a partly written line is completed. If the queue is full, lines are
// dropped and counted. When the log recovers, a warning marks the gap. A Buffer is safe for concurrent use.
type Buffer struct{ *lineQueue }

// lineQueue is the state of a Buffer. It is behind a pointer so that Buffers stay comparable.
type lineQueue struct {
	w        io.Writer
	terminal bool            // lines are text, not JSON
	onOutage func(err error) // if not nil, called by Run once per outage
	gapLog   *slog.Logger    // if not nil, gaps are reported there instead of in w
	stream   bool            // w is a pipe or a socket
	losses   *losses
	wake     chan struct{}

	mu    sync.Mutex
	queue []byte // whole lines
	gap   gap    // the current outage, if any

	// The fields below belong to the writing goroutine.
	chunk []byte // lines being written
	sent  int    // bytes of chunk that were written
	size  int64  // size of the log file after a failed write
}

// losses counts dropped lines and failed writes.
type losses struct{ lines, writes atomic.Uint64 }

// gap is a period in which the log could not be written.
type gap struct {
	lines  int // number of dropped lines
	since  time.Time
	reason error
}

// begin notes when and why the gap began.
func (g *gap) begin(reason error) {
	if g.reason == nil {
		g.since, g.reason = time.Now(), reason
	}
}

// NewBuffer returns a Buffer that writes to w. Each Write must be one complete line, as with slog's handlers.
func NewBuffer(w io.Writer) *Buffer {
	b := &Buffer{&lineQueue{w: w, losses: new(losses), wake: make(chan struct{}, 1)}}
	if f, ok := w.(*os.File); ok {
		if endsWithinLine(f) {
			b.queue = append(b.queue, '\n')
		}
		setAppend(f)
		b.stream = isStream(f)
	}
	return b
}

// Write queues the line p, or drops it if the queue is full. It never fails.
func (b *Buffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	before := len(b.queue)
	switch {
	case b.gap.lines > 0 || before+len(p) > maxQueue: // keep dropping until recovery, so the gap is contiguous
		b.gap.begin(errSlow)
		b.gap.lines++
		b.losses.lines.Add(1)
	default:
		b.queue = append(b.queue, p...)
	}
	full := before < batch && len(b.queue) >= batch
	b.mu.Unlock()
	if full {
		b.flushNow()
	}
	return len(p), nil
}

func (b *Buffer) flushNow() {
	wake.Signal(b.wake)
}

// lineFlusher is a Buffer that triggers a flush after every line.
type lineFlusher struct{ *Buffer }

func (f lineFlusher) Write(line []byte) (int, error) {
	defer f.flushNow()
	return f.Buffer.Write(line)
}

// Run writes queued lines until ctx is done, and then flushes for at most a second. It does not return write errors.
func (b *Buffer) Run(ctx context.Context) error {
	done := make(chan struct{})
	go func() { // a write may block for ever
		defer close(done)
		b.write(ctx)
	}()
	tick := time.NewTicker(flushEvery)
	defer tick.Stop()
	reported := false
	for {
		select {
		case <-tick.C:
			err := b.outage()
			if err != nil && !reported && b.onOutage != nil {
				b.onOutage(err)
			}
			reported = err != nil
		case <-ctx.Done():
			select {
			case <-done:
			case <-time.After(closeTime):
			}
			return nil
		}
	}
}

// outage returns the reason for the current outage, or nil if the log works.
func (b *Buffer) outage() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.gap.reason
}

func (b *Buffer) write(ctx context.Context) {
	tick := time.NewTicker(flushEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-b.wake:
		case <-ctx.Done():
			b.flush()
			b.abandon()
			return
		}
		b.flush()
	}
}

// flush writes until the queue is empty or a write fails.
func (b *Buffer) flush() {
	for b.sent < len(b.chunk) || b.next() {
		if b.sent > 0 && fileSize(b.w) < b.size {
			// The log was truncated, so write the partial line again from its start.
			b.sent = bytes.LastIndexByte(b.chunk[:b.sent], '\n') + 1
		}
		n, err := b.w.Write(b.nextChunk())
		b.sent += n
		if err != nil {
			b.losses.writes.Add(1)
			b.size = fileSize(b.w)
			b.mu.Lock()
			b.gap.begin(err)
			b.mu.Unlock()
			return
		}
	}
}

// nextChunk returns the lines for the next write. During a restart, two processes may share a stream.
func (b *Buffer) nextChunk() []byte {
	rest := b.chunk[b.sent:]
	if !b.stream || len(rest) <= pipeBuf {
		return rest
	}
	if end := max(bytes.LastIndexByte(rest[:pipeBuf], '\n'), bytes.IndexByte(rest, '\n')); end >= 0 {
		return rest[:end+1]
	}
	return rest
}

// abandon counts the lines that the final flush could not write, and reports them to gapLog.
func (b *Buffer) abandon() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.gapLog == nil || b.gap.reason == nil {
		return
	}
	n := bytes.Count(b.chunk[b.sent:], []byte("\n")) + bytes.Count(b.queue, []byte("\n"))
	b.losses.lines.Add(uint64(n))
	b.gap.lines += n
	b.reportGap()
}

// next moves the queue to b.chunk and reports whether there is anything to write.
func (b *Buffer) next() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.gap.reason != nil {
		b.reportGap()
	}

	b.chunk, b.queue = b.queue, b.chunk[:0]
	b.sent = 0
	return len(b.chunk) > 0
}

// reportGap ends the current gap with a warning. The caller holds b.mu.
func (b *Buffer) reportGap() {
	var line bytes.Buffer
	cmp.Or(b.gapLog, NewLogger(&line, b.terminal, slog.LevelInfo)).Warn("the log could not be written for a while",
		"since", b.gap.since, "reason", b.gap.reason.Error(), "lines_dropped", b.gap.lines)
	b.queue, b.gap = append(b.queue, line.Bytes()...), gap{}
}

func isStream(f *os.File) bool {
	info, err := f.Stat()
	return err == nil && info.Mode()&(os.ModeNamedPipe|os.ModeSocket) != 0
}

// fileSize returns the size of w if it is a regular file, and 0 otherwise.
func fileSize(w io.Writer) int64 {
	if f, ok := w.(*os.File); ok {
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
			return info.Size()
		}
	}
	return 0
}

// setAppend makes each write to a regular file go to its end, as if the shell had opened it with >>. Without that,
// logrotate's copytruncate leaves a hole of zero bytes before the next line. The flag also holds for the descriptors
// that 2>&1 has duplicated, so they do not overwrite the log.
func setAppend(f *os.File) {
	info, err := f.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return
	}

	flags, err := unix.FcntlInt(f.Fd(), unix.F_GETFL, 0)
	if err == nil {
		_, _ = unix.FcntlInt(f.Fd(), unix.F_SETFL, flags|unix.O_APPEND) // the log works without it
	}
}

// endsWithinLine reports whether a log file ends with a partial line, as after a full disk. It returns false if it
// cannot read the file.
func endsWithinLine(f *os.File) bool {
	size := fileSize(f)
	if size == 0 {
		return false
	}
	r, err := os.Open(fmt.Sprintf("/proc/self/fd/%d", f.Fd())) // f is write-only
	if err != nil {
		return false
	}
	defer r.Close()
	last := make([]byte, 1)
	_, err = r.ReadAt(last, size-1)
	return err == nil && last[0] != '\n'
}
