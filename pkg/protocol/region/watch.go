package region

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fsnotify/fsnotify"
)

// settle is the delay between the last file event and a reload. Saving or copying a file often takes several
// writes.
const settle = 50 * time.Millisecond

// Config configures [NewWatcher].
type Config struct {
	Dir string // required
	// Every is the polling interval. The default is 2 s. Polling is needed because file events miss swapped
	// symbolic links and changes on network file systems.
	Every time.Duration
	// Logger receives one record per new Map and per distinct set of problems. The default is slog.Default.
	Logger *slog.Logger
	// Accept, if not nil, may refuse a changed folder for its defaults. It must not call Reload.
	Accept func(Defaults) error
	// OnChange, if not nil, is called whenever the revision changes. The next reload waits until it returns, so
	// it must not call Reload.
	OnChange func(old, new *Map)
}

// A Watcher reloads a folder when it changes and keeps the last valid Map. Its methods are safe for concurrent
// use.
type Watcher struct {
	cfg     Config
	current atomic.Pointer[Map]
	refused atomic.Pointer[Problems]
	count   atomic.Uint64

	mu     sync.Mutex // serialises loads; guards the fields below
	seen   [sha256.Size]byte
	logged string // the problems logged last
	unread string // the unread files logged last
	notes  string // the likely slips that were logged last

	unaccepted bool // Config.Accept has refused the files that were seen last
}

// NewWatcher loads the folder once. It returns the same errors as [Load].
func NewWatcher(cfg Config) (*Watcher, error) {
	if cfg.Dir == "" {
		return nil, errors.New("region: Config.Dir is empty; name the folder of regions")
	}
	if cfg.Every <= 0 {
		cfg.Every = 2 * time.Second
	}
	cfg.Logger = cmp.Or(cfg.Logger, slog.Default())
	w := &Watcher{cfg: cfg}
	files := read(cfg.Dir)
	m, err := parse(cfg.Dir, files)
	if err != nil {
		return nil, err
	}
	w.seen = sum(files)
	w.current.Store(m)
	w.warn(m)
	return w, nil
}

// Map returns the current Map. It is never nil.
func (w *Watcher) Map() *Map { return w.current.Load() }

// Refused returns the problems found by the last reload, or nil if the folder was valid.
func (w *Watcher) Refused() Problems {
	if ps := w.refused.Load(); ps != nil {
		return *ps
	}
	return nil
}

// RefusedCount returns the number of rejected versions of the folder.
func (w *Watcher) RefusedCount() uint64 { return w.count.Load() }

// Reload reads the folder now, and parses it if its content changed. An error is of type [Problems] and leaves
// the Map unchanged.
func (w *Watcher) Reload() error {
	if w.cfg.Dir == "" { // see Fixed
		return nil
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	files := read(w.cfg.Dir)
	previous := w.seen
	w.seen = sum(files)

	// What Accept has refused may be acceptable by now, although the files are the same.
	changed := w.seen != previous
	if !changed && !w.unaccepted {
		return w.Refused().err()
	}

	m, err := w.parse(files)
	problems, invalid := errors.AsType[Problems](err)
	if invalid {
		if changed {
			w.count.Add(1)
		}
		w.refuse(problems)
		return err
	}

	w.logged = ""
	w.refused.Store(nil)
	w.warn(m)

	old := w.current.Load()
	if m.Revision() == old.Revision() {
		return nil
	}

	w.current.Store(m)
	w.cfg.Logger.Info("regions changed", "revision", m.Revision(), "was", old.Revision(), "regions", len(m.Regions()))
	if w.cfg.OnChange != nil {
		w.cfg.OnChange(old, m)
	}
	return nil
}

// parse validates the files, and has their defaults accepted. The caller holds w.mu.
func (w *Watcher) parse(files []file) (*Map, error) {
	w.unaccepted = false

	m, err := parse(w.cfg.Dir, files)
	if err != nil || w.cfg.Accept == nil {
		return m, err
	}

	if err := w.cfg.Accept(m.Network().Defaults); err != nil {
		w.unaccepted = true
		return nil, Problems{{File: filepath.Join(w.cfg.Dir, "network.yaml"), Line: 1, Col: 1,
			What:   "the node could not start with these defaults",
			Advice: strings.ReplaceAll(err.Error(), "\n", "; ")}}
	}
	return m, nil
}

// refuse records an invalid version of the folder. It logs the problems unless they were the last ones logged.
func (w *Watcher) refuse(problems Problems) {
	w.refused.Store(&problems)

	text := problems.Error()
	if text == w.logged {
		return
	}
	w.logged = text

	lines := make([]string, len(problems))
	for i, p := range problems {
		lines[i] = p.String()
	}
	w.cfg.Logger.Error("regions refused; keeping the previous map", "revision", w.Map().Revision(), "problems", lines)
}

// warn logs the misnamed files and the likely slips whenever their list changes.
func (w *Watcher) warn(m *Map) {
	notes := m.Notes().Error()
	if notes != w.notes && notes != "" {
		w.cfg.Logger.Warn("likely slips in the regions folder", "notes", strings.Split(notes, "\n"))
	}
	w.notes = notes

	unread := m.Unread()
	text := unread.Error()
	if text != w.unread && len(unread) > 0 {
		w.cfg.Logger.Warn("ignored misnamed files in the regions folder", "files", strings.Split(text, "\n"))
	}
	w.unread = text
}

// Run keeps the Map up to date until ctx is done. It returns nil.
func (w *Watcher) Run(ctx context.Context) error {
	if w.cfg.Dir == "" { // see Fixed
		<-ctx.Done()
		return nil
	}

	events, err := fsnotify.NewWatcher()
	if err != nil {
		w.cfg.Logger.Warn("cannot watch the regions folder; polling it instead", "every", w.cfg.Every, "error", err)
		events = &fsnotify.Watcher{}
	} else {
		defer events.Close()
		events.Add(w.cfg.Dir)
	}

	tick := time.NewTicker(w.cfg.Every)
	defer tick.Stop()
	quiet := time.NewTimer(0) // the folder may have changed since NewWatcher
	defer quiet.Stop()

	for {
		select {
		case <-ctx.Done():
			return nil
		case <-events.Events:
			quiet.Reset(settle)
		case <-events.Errors: // the event queue overflowed
			quiet.Reset(settle)
		case <-quiet.C:
			w.Reload()
		case <-tick.C:
			// The path may now point to another folder. Adding the same folder again has no effect.
			if err == nil {
				events.Add(w.cfg.Dir)
			}
			w.Reload()
		}
	}
}
