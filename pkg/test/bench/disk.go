//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

const (
	// diskEntryBytes is the space for a 1 kB response: one block, and its share of the directories and the free room.
	diskEntryBytes = 4500
	// memoryShare is the number of entries on disk for each one in memory.
	memoryShare = 20
	readyGoal   = 2 * time.Second
)

// withEntries sizes a row of disk hits.
func (r row) withEntries(entries int) row {
	r.keys = entries
	r.setup.DiskMB = entries*diskEntryBytes>>20 + 8
	r.setup.CacheMB = entries/memoryShare*1400>>20 + 1 // an entry takes about 1,400 bytes
	r.title = fmt.Sprintf("hits, 1 kB, uniform over %s keys on disk, memory for a twentieth", thousands(float64(entries)))
	return r
}

// diskFolder returns the cache folder of a server that stores on disk.
func (r *rig) diskFolder(s *server) (string, error) {
	if r.o.diskDir == "" {
		return filepath.Join(s.Dir, "cache"), nil
	}

	dir, err := os.MkdirTemp(r.o.diskDir, "bench")
	if err != nil {
		return "", err
	}
	return filepath.Abs(dir)
}

// prepareDisk fills a server's disk. An edge is then killed and started again.
func (r *rig) prepareDisk(ctx context.Context, s *server, row row) error {
	if !isEdge(s.name) {
		return fill(ctx, s.Addr, row, row.keys)
	}

	// The edge drops writes rather than delay responses, so its queue empties between the parts.
	const part = 8000
	for from := 0; from < row.keys; from += part {
		if err := fillRange(ctx, s.Addr, row, from, min(from+part, row.keys)); err != nil {
			return err
		}
		if err := s.await(ctx, s.queueIsEmpty); err != nil {
			return err
		}
	}

	s.processes.Kill()
	s.processes = nil

	began := time.Now()
	if err := startEdge(ctx, r, s); err != nil {
		return err
	}
	err := s.await(ctx, s.isReady)
	s.readyAfter = time.Since(began)
	return err
}

// admin returns the body of a page of the admin listener, if its status is 200.
func (s *server) admin(path string) (body []byte, ok bool) {
	c, err := dial(s.Admin)
	if err != nil {
		return nil, false
	}
	defer c.conn.Close()

	resp, body, err := c.get(path, "")
	return body, err == nil && resp.StatusCode == http.StatusOK
}

func (s *server) isReady() bool {
	_, ok := s.admin("/readyz")
	return ok
}

// tierStatus is a part of the edge's /status.json.
type tierStatus struct {
	Memory, Disk struct{ Hits, Entries, Queued int }
}

func (s *server) tiers() (status tierStatus, ok bool) {
	body, ok := s.admin("/status.json")
	ok = ok && json.Unmarshal(body, &status) == nil
	return status, ok
}

func (s *server) queueIsEmpty() bool {
	status, ok := s.tiers()
	return ok && status.Disk.Queued == 0
}

// checkDisk adds the start time and the size of the folder to a result. It first stores a tenth more than fits.
func (r *rig) checkDisk(ctx context.Context, s *server, row row, result *Result) error {
	status, ok := s.tiers()
	if !ok {
		return errors.New("cannot read /status.json")
	}
	share := 100 * float64(status.Disk.Hits) / float64(max(1, status.Disk.Hits+status.Memory.Hits))

	limit := int64(s.DiskMB) << 20
	if err := fillRange(ctx, s.Addr, row, row.keys, int(limit/4096*11/10)); err != nil {
		return err
	}
	if err := s.await(ctx, s.queueIsEmpty); err != nil {
		return err
	}
	used := diskUsage(s.Disk)

	result.Notes = append(result.Notes,
		fmt.Sprintf("%s: %.0f %% of the hits came from disk, which held %s entries", s.name, share,
			thousands(float64(status.Disk.Entries))),
		fmt.Sprintf("%s: ready %s after kill -9, goal ≤ %s", s.name, s.readyAfter.Round(time.Millisecond), readyGoal),
		fmt.Sprintf("%s: the folder takes %d of %d MiB after more responses than fit", s.name, used>>20, s.DiskMB))

	switch {
	case used > limit:
		return errors.New("the folder exceeds cache.disk_size")
	case s.readyAfter > readyGoal:
		return errors.New("the start took too long")
	}
	return nil
}

// diskUsage returns the bytes that du would report.
func diskUsage(dir string) (sum int64) {
	filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		var info syscall.Stat_t
		if syscall.Lstat(path, &info) == nil {
			sum += info.Blocks * 512
		}
		return nil
	})
	return sum
}
