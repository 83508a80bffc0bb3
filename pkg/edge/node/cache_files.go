package node

import (
	"log/slog"
	"os"
	"path/filepath"
	"sync"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/edge/settings"
)

// maxHeadroom is more than the disk tier writes in the second that the files need to give way.
const maxHeadroom = 1 << 30

// fileStore is the store of the mirrored sites. It is opened on demand, because a revision can add the first site.
type fileStore struct {
	config disk.Config

	mu   sync.Mutex  // guards the fields below
	disk *disk.Store // nil until it is open
	err  error       // why it cannot be opened
}

func newFileStore(c settings.Config, logger *slog.Logger) *fileStore {
	f := &fileStore{config: disk.Config{Dir: filepath.Join(c.Disk, "files"), Bytes: c.Files.Size,
		Headroom: min(c.DiskSize/4, maxHeadroom), Logger: logger}}

	if _, err := os.Stat(f.config.Dir); err == nil { // the files of a removed site must give way too
		f.open()
	}
	return f
}

// open returns nil if the folder cannot be used.
func (f *fileStore) open() *disk.Store {
	f.mu.Lock()
	defer f.mu.Unlock()

	if f.disk == nil {
		f.disk, f.err = disk.Open(f.config)
	}
	return f.disk
}

// state returns the store if it is open, and its latest failure.
func (f *fileStore) state() (*disk.Store, error) {
	f.mu.Lock()
	defer f.mu.Unlock()

	if f.disk == nil {
		return nil, f.err
	}
	return f.disk, f.disk.Failure()
}

func (f *fileStore) isOpen() bool {
	disk, _ := f.state()
	return disk != nil
}

func (f *fileStore) stats() disk.Stats {
	if diskTier, _ := f.state(); diskTier != nil {
		return diskTier.Stats()
	}
	return disk.Stats{}
}

func (f *fileStore) close() error {
	if disk, _ := f.state(); disk != nil {
		return disk.Close()
	}
	return nil
}
