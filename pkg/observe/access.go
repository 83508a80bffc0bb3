package observe

import (
	"fmt"
	"log/slog"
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

	configuring sync.Mutex   // serializes Configure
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
	if !c.Format.Valid() {
		return fmt.Errorf("%q is not a log format; write json or combined", c.Format)
	}
	a.configuring.Lock()
	defer a.configuring.Unlock()
	var next *logFile
	if c.Enabled && c.File != "" {
		f, err := openLog(c.File)
		if err != nil {
			return err
		}
		if c == a.config { // keep the queue, so that lines held back by a full disk reach the new file
			a.file.replace(f)
			return nil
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
	return nil
}

// close turns the log off and flushes its file for at most a second.
func (a *AccessLog) close() {
	a.Configure(AccessConfig{}) // cannot fail
	a.writers.Wait()
}
