package observe

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"sync/atomic"
	"syscall"
)

// logFile is an access log file with its queue. Each write appends whole lines, so processes can share the file.
type logFile struct {
	current atomic.Pointer[os.File]
	queue   *Buffer
	stop    context.CancelFunc // flushes and closes the file in the background
}

// openLog opens a log file for appending.
func openLog(path string) (*os.File, error) {
	// Without O_NONBLOCK, opening a named pipe waits for a reader.
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE|syscall.O_NONBLOCK, 0o640)
	if err != nil {
		return nil, err
	}
	// Each writer holds a shared lock. A partial last line is a leftover only if there is no other writer.
	if !lockConflicts(f, syscall.LOCK_EX) && endsWithinLine(f) {
		f.WriteString("\n") // if this fails, so does the first line, which reports the error
	}
	lockConflicts(f, syscall.LOCK_SH)
	return f, nil
}

// lockConflicts tries to lock f without waiting, and reports whether another lock prevents it.
func lockConflicts(f *os.File, kind int) bool {
	return errors.Is(syscall.Flock(int(f.Fd()), kind|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}

// startFile starts writing to f. Outages go to the event log, so that f holds only requests.
func (a *AccessLog) startFile(f *os.File) *logFile {
	ctx, stop := context.WithCancel(context.Background())
	l, events := &logFile{stop: stop}, a.events.With("file", f.Name())
	l.current.Store(f)
	l.queue = NewBuffer(l)
	l.queue.losses, l.queue.gapLog, l.queue.stream = &a.losses, events, isStream(f)
	l.queue.onOutage = func(err error) { events.Error(outageMessage, "error", err) }
	a.writers.Go(func() {
		l.queue.Run(ctx)
		l.current.Load().Close()
	})
	return l
}

// replace directs further writes to f. A write in progress still finishes in the previous file.
func (l *logFile) replace(f *os.File) { l.current.Swap(f).Close() }

// Write appends lines. If the disk fills up within a line, Write removes the partial line. Otherwise a rotation or
// another process could separate it from its rest.
func (l *logFile) Write(lines []byte) (int, error) {
	f := l.current.Load()
	n, err := f.Write(lines)
	if errors.Is(err, os.ErrClosed) && f != l.current.Load() {
		more, err := l.Write(lines[n:])
		return n + more, err
	}
	if whole := bytes.LastIndexByte(lines[:n], '\n') + 1; err != nil && whole < n {
		end, seekErr := f.Seek(0, io.SeekCurrent)
		if seekErr == nil && end == fileSize(f) && f.Truncate(end-int64(n-whole)) == nil {
			n = whole
		}
	}
	return n, err
}
