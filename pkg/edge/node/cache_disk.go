package node

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"log/slog"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/util/bytesize"
	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/words"
)

// openDisk adds the disk tier below the others. A node with another tier runs without a disk that it cannot use.
func (t *tiers) openDisk(c settings.Config, logger *slog.Logger) error {
	if c.Disk == "" {
		return nil
	}

	diskTier, err := disk.Open(disk.Config{Dir: c.Disk, Bytes: c.DiskSize, Logger: logger})
	if err != nil && t.memory == nil && t.memcached == nil {
		return err
	}
	if err != nil {
		t.diskError = err
		logger.Error("cache.disk: the node runs without its disk tier", "error", err)
		return nil
	}

	t.disk = diskTier
	t.files = newFileStore(c, logger)
	return nil
}

// close finishes the writes to the disk.
func (t *tiers) close(logger *slog.Logger) {
	if t.disk == nil {
		return
	}

	if err := errors.Join(t.disk.Close(), t.files.close()); err != nil {
		logger.Warn("cannot finish the writes to the disk tier", "error", err)
	}
}

func (t *tiers) problems() []problem.Problem {
	fails := func(err error, advice string) []problem.Problem {
		return []problem.Problem{problem.New(problem.DiskFails, "", "cache.disk: %v", err).Advise("%s", advice)}
	}

	if t.diskError != nil {
		return fails(t.diskError, "repair the folder and restart the node")
	}
	if t.disk == nil {
		return nil
	}

	if err := t.diskFailure(); err != nil {
		return fails(err, "free space, or repair the folder or its disk")
	}

	var list []problem.Problem
	if stats := t.disk.Stats(); stats.Full {
		list = append(list, problem.New(problem.DiskFull, "cache.disk_size", "cache.disk: the disk is full, so "+
			"responses are evicted or not kept: it has room for %s of the %s of cache.disk_size",
			bytesize.Binary(stats.Room), bytesize.Binary(stats.Limit)).Advise(fullDiskAdvice))
	}

	if dropped := t.disk.DroppedLately(); dropped > 0 {
		list = append(list, problem.New(problem.DiskDropsWrites, "", "cache.disk: the disk has not kept up with %s, "+
			"which may be missing after a restart or in an outage", words.Count(dropped, "response")).
			Advise("move cache.disk to a faster disk, or keep other programs off this one"))
	}
	return list
}

const fullDiskAdvice = "free space on that disk, or move cache.disk to a larger one"

// diskFailure returns the latest failure of the disk tier, which must exist, or else that of the files.
func (t *tiers) diskFailure() error {
	_, ofFiles := t.files.state()
	return cmp.Or(t.disk.Failure(), ofFiles)
}

// diskCopies keeps the catalogue beside the responses, which cannot be found without it.
type diskCopies struct {
	disk   *disk.Store
	logger *slog.Logger
}

func (c diskCopies) GetBlob(ctx context.Context, name string) ([]byte, bool) {
	data, err := c.disk.LoadBlob(ctx, name)
	return data, err == nil && len(data) > 0
}

func (c diskCopies) PutBlob(ctx context.Context, name string, data []byte) {
	saved, err := c.disk.LoadBlob(ctx, name)
	if err == nil && !bytes.Equal(saved, data) {
		err = c.disk.SaveBlob(ctx, name, data)
	}
	if err != nil {
		c.logger.Debug("cannot save a file in the disk tier", "file", name, "error", err)
	}
}

func (t *tiers) registerDiskMetrics(m *observe.Metrics) {
	m.Gauge("mirrornet_disk_failing", "1 while the latest write or read of the disk tier has failed.", nil,
		func() float64 {
			return oneIf(t.diskFailure() != nil)
		})

	registerDiskStore(m, "disk", t.disk.Stats)
	registerDiskStore(m, "files", t.files.stats)
}

func registerDiskStore(m *observe.Metrics, tier string, stats func() disk.Stats) {
	storeGauge(m, tier, "bytes", func() float64 { return float64(stats().Bytes) })
	storeGauge(m, tier, "entries", func() float64 { return float64(stats().Entries) })
	storeGauge(m, tier, "queued", func() float64 { return float64(stats().Queued) })

	for name, f := range map[string]func(disk.Stats) uint64{
		"hits":      func(s disk.Stats) uint64 { return s.Hits },
		"misses":    func(s disk.Stats) uint64 { return s.Misses },
		"stores":    func(s disk.Stats) uint64 { return s.Stores },
		"evictions": func(s disk.Stats) uint64 { return s.Evictions },
		"errors":    func(s disk.Stats) uint64 { return s.Errors + s.Timeouts + s.Refused },
		"timeouts":  func(s disk.Stats) uint64 { return s.Timeouts },
		"foreign":   func(s disk.Stats) uint64 { return s.Damaged },
		"too_large": func(s disk.Stats) uint64 { return s.TooLarge },
		"dropped":   func(s disk.Stats) uint64 { return s.Dropped },
	} {
		storeCounter(m, tier, name, func() float64 { return float64(f(stats())) })
	}
}
