package observe

import (
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
)

// AccessConfig configures an [AccessLog]. The zero value turns it off.
type AccessConfig struct {
	Enabled bool
	File    string // "" means the requests writer of [OpenLogs]
	Format  Format // "" means JSON
}

// AccessLog writes one line per request. Its file and format can change while it is in use. It is safe for concurrent
// use.
type AccessLog struct {
	events   *slog.Logger
	standard *Buffer // the output if no file is set
	enabled  atomic.Bool
	losses   losses         // of all files so far
	writers  sync.WaitGroup // one for each file that is not flushed yet

	configuring sync.Mutex   // serializes use
	mu          sync.RWMutex // guards the fields below; never held during I/O
	config      AccessConfig
	file        *logFile // nil if lines go to standard
}

// Enabled reports whether requests are logged. It is false for a nil AccessLog.
func (a *AccessLog) Enabled() bool { return a != nil && a.enabled.Load() }

var linePool = sync.Pool{New: func() any { return new(line) }}

// Log queues the line for o. It does not block, allocate or retain o.
func (a *AccessLog) Log(o *Outcome) {
	if !a.Enabled() {
		return
	}
	l := linePool.Get().(*line)
	defer linePool.Put(l)
	a.mu.RLock()
	defer a.mu.RUnlock()
	switch {
	case a.file != nil:
		a.file.queue.Write(l.format(a.config.Format, o))
	case a.config.Enabled:
		a.standard.Write(l.format(a.config.Format, o))
	}
}

// Configure applies c. It always opens the file again, which completes a rotation. After an error, the previous
// configuration and the open file stay in use.
func (a *AccessLog) Configure(c AccessConfig) error {
	apply, _, err := a.Prepare(c)
	if err == nil {
		apply()
	}
	return err
}

// Prepare does the part of [AccessLog.Configure] that can fail. Unless it fails, call either apply or abandon.
func (a *AccessLog) Prepare(c AccessConfig) (apply, abandon func(), err error) {
	if !c.Format.Valid() {
		return nil, nil, fmt.Errorf("%q is not a log format; write json or combined", c.Format)
	}
	var f *os.File
	if c.Enabled && c.File != "" {
		if f, err = openLog(c.File); err != nil {
			return nil, nil, err
		}
	}
	return func() { a.use(c, f) }, func() { f.Close() }, nil
}

// use switches to c. f is its open file, or nil.
func (a *AccessLog) use(c AccessConfig, f *os.File) {
	a.configuring.Lock()
	defer a.configuring.Unlock()
	var next *logFile
	if f != nil {
		if c == a.config { // keep the queue, so that lines held back by a full disk reach the new file
			a.file.replace(f)
			return
		}
		next = a.startFile(f)
	}
	a.mu.Lock()
	previous := a.file
	a.config, a.file = c, next
	a.enabled.Store(c.Enabled)
	a.mu.Unlock()
	if previous != nil {
		previous.stop()
	}
}

// close turns the log off and flushes its file for at most a second.
func (a *AccessLog) close() {
	a.use(AccessConfig{}, nil)
	a.writers.Wait()
}
