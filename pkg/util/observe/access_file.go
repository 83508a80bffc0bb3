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
	l.queue.losses = &a.losses
	l.queue.gapLog = events
	l.queue.stream = isStream(f)
	l.queue.onOutage = func(err error) { events.Error(outageMessage, "error", err) }
	a.writers.Go(func() {
		l.queue.Run(ctx)
		l.current.Load().Close()
	})
	return l
}

// replace directs further writes to f. A write in progress still finishes in the previous file.
func (l *logFile) replace(f *os.File) { l.current.Swap(f).Close() }

// Write appends lines. If a rotation closes the file first, the rest goes to the new file.
func (l *logFile) Write(lines []byte) (int, error) {
	f := l.current.Load()
	written, err := appendLines(f, lines)

	rotated := f != l.current.Load()
	if errors.Is(err, os.ErrClosed) && rotated {
		more, err := l.Write(lines[written:])
		return written + more, err
	}

	return written, err
}

// appendLines writes lines to f. If the disk fills up within a line, it removes the partial line. Otherwise a rotation
// or another process could separate that line from its rest.
func appendLines(f *os.File, lines []byte) (written int, err error) {
	raw, err := f.SyscallConn()
	if err != nil {
		return 0, err
	}

	// Control keeps the descriptor open for the repair, even if a rotation closes f during the write.
	controlErr := raw.Control(func(fd uintptr) {
		written, err = f.Write(lines)
		if err == nil {
			return
		}

		whole := bytes.LastIndexByte(lines[:written], '\n') + 1
		if whole < written && undoWrite(int(fd), written-whole) {
			written = whole
		}
	})
	if controlErr != nil {
		return 0, os.ErrClosed // its only cause
	}

	return written, err
}

// undoWrite removes the last count bytes written to fd, and reports whether it did. It leaves a file alone to which
// another process has appended since.
func undoWrite(fd, count int) bool {
	end, err := syscall.Seek(fd, 0, io.SeekCurrent)
	if err != nil {
		return false
	}

	var info syscall.Stat_t
	err = syscall.Fstat(fd, &info)
	if err != nil || info.Size != end {
		return false
	}

	return syscall.Ftruncate(fd, end-int64(count)) == nil
}
