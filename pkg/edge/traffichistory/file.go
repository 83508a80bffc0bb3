package traffichistory

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"mirrornet/pkg/util/writefile"
)

const saveEvery = time.Minute

// stateFile keeps a Store across restarts. One goroutine uses it at a time.
type stateFile struct {
	store   *Store
	loaded  os.FileInfo // of the version that was read last
	failing bool
}

func (f *stateFile) path() string { return filepath.Join(f.store.cfg.State, "history.json.gz") }

// keep saves regularly. It also reads changes, because the previous process may save after this one has started.
func (f *stateFile) keep(ctx context.Context) {
	for saved := time.Now(); nextStep(ctx, fetchDelay); {
		f.load()
		if time.Since(saved) >= saveEvery {
			saved = time.Now()
			f.save()
		}
	}
}

// load merges the file if it has changed.
func (f *stateFile) load() {
	if f.store.cfg.State == "" {
		return
	}
	info, err := os.Stat(f.path())
	if err != nil {
		return
	}

	// Two saves within one tick of the file system's clock have the same time, but each makes a new file.
	if os.SameFile(info, f.loaded) && info.ModTime().Equal(f.loaded.ModTime()) {
		return
	}

	f.loaded = info
	file, err := os.Open(f.path())
	if err == nil {
		defer file.Close()
		err = f.store.mergeCompressed(file)
	}
	if err != nil {
		f.store.cfg.Logger.Warn("failed to read the traffic history; it will be replaced", "file", f.path(), "error", err)
	}
}

func (f *stateFile) save() {
	if f.store.cfg.State == "" {
		return
	}
	f.load()
	err := writefile.Replace(f.path(), compress(f.store.export(true, 0)), 0o644)
	if err != nil && !f.failing {
		f.store.cfg.Logger.Warn("failed to save the traffic history; it stays in memory", "error", err)
	}
	f.failing = err != nil
}
