package node

import (
	"bytes"
	"context"
	"log/slog"

	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/store"
)

// openDisk adds the disk tier below the others. A node with another tier runs without a disk that it cannot use.
func (t *tiers) openDisk(c settings.Config, logger *slog.Logger) error {
	if c.Disk == "" {
		return nil
	}

	disk, err := store.OpenDisk(store.DiskConfig{Dir: c.Disk, Bytes: c.DiskSize, Logger: logger})
	if err != nil && t.store == nil {
		return err
	}
	if err != nil {
		t.diskError = err
		logger.Error("cache.disk: the node runs without its disk tier", "error", err)
		return nil
	}

	t.disk = disk
	t.store = store.NewTiered(t.memory, store.NewTiered(t.memcached, disk))
	return nil
}

// close finishes the writes to the disk.
func (t *tiers) close(logger *slog.Logger) {
	if t.disk == nil {
		return
	}

	if err := t.disk.Close(); err != nil {
		logger.Warn("cannot finish the writes to the disk tier", "error", err)
	}
}

func (t *tiers) warnings() []string {
	if t.diskError != nil {
		return []string{"cache.disk: " + t.diskError.Error() + "; repair the folder and restart the node"}
	}
	if t.disk == nil {
		return nil
	}

	if err := t.disk.Failure(); err != nil {
		return []string{"cache.disk: " + err.Error() + "; free space, or repair the folder or its disk"}
	}
	return nil
}

// diskCopies keeps the catalogue beside the responses, which cannot be found without it.
type diskCopies struct {
	disk      *store.Disk
	memcached *store.Memcached // nil if disabled
	logger    *slog.Logger
}

func (c diskCopies) GetBlob(ctx context.Context, name string) ([]byte, bool) {
	data, err := c.disk.LoadBlob(ctx, name)
	if err == nil && len(data) > 0 {
		return data, true
	}

	if c.memcached == nil {
		return nil, false
	}
	return c.memcached.GetBlob(ctx, name)
}

func (c diskCopies) PutBlob(ctx context.Context, name string, data []byte) {
	if c.memcached != nil {
		c.memcached.PutBlob(ctx, name, data)
	}

	saved, err := c.disk.LoadBlob(ctx, name)
	if err == nil && !bytes.Equal(saved, data) {
		err = c.disk.SaveBlob(ctx, name, data)
	}
	if err != nil {
		c.logger.Debug("cannot save a file in the disk tier", "file", name, "error", err)
	}
}

func registerDiskMetrics(m *observe.Metrics, disk *store.Disk) {
	m.Gauge("mirrornet_disk_failing", "1 while the latest write or read of the disk tier has failed.", nil,
		func() float64 {
			return oneIf(disk.Failure() != nil)
		})

	storeGauge(m, "disk", "bytes", func() float64 { return float64(disk.Stats().Bytes) })
	storeGauge(m, "disk", "entries", func() float64 { return float64(disk.Stats().Entries) })
	storeGauge(m, "disk", "queued", func() float64 { return float64(disk.Stats().Queued) })

	for name, f := range map[string]func(store.DiskStats) uint64{
		"hits":      func(s store.DiskStats) uint64 { return s.Hits },
		"misses":    func(s store.DiskStats) uint64 { return s.Misses },
		"stores":    func(s store.DiskStats) uint64 { return s.Stores },
		"evictions": func(s store.DiskStats) uint64 { return s.Evictions },
		"errors":    func(s store.DiskStats) uint64 { return s.Errors + s.Timeouts + s.Refused },
		"timeouts":  func(s store.DiskStats) uint64 { return s.Timeouts },
		"foreign":   func(s store.DiskStats) uint64 { return s.Damaged },
		"too_large": func(s store.DiskStats) uint64 { return s.TooLarge },
		"dropped":   func(s store.DiskStats) uint64 { return s.Dropped },
	} {
		storeCounter(m, "disk", name, func() float64 { return float64(f(disk.Stats())) })
	}
}
