package purge_test

import (
	"context"
	"log/slog"
	"os"
	"strings"
	"syscall"
	"testing"

	"mirrornet/pkg/cache/purge"
)

// diskTier holds the blobs of a disk tier.
type diskTier struct {
	blobs                       map[string][]byte
	used, suspended             bool
	full, readOnly, unreachable bool
}

func (d *diskTier) WasUsed() bool { return d.used }

func (d *diskTier) SuspendReads() func() {
	d.suspended = true
	return func() { d.suspended = false }
}

func (d *diskTier) LoadBlob(_ context.Context, name string) ([]byte, error) {
	if d.unreachable {
		return nil, os.ErrDeadlineExceeded
	}
	return d.blobs[name], nil
}

func (d *diskTier) SaveBlob(_ context.Context, name string, data []byte) error {
	if d.readOnly || d.unreachable || (d.full && data != nil) {
		return syscall.EIO
	}

	d.blobs[name] = data
	return nil
}

func startOn(t *testing.T, node string, state purge.Storage, d *diskTier) *purge.Network {
	log := purge.NewLog(purge.LogConfig{Node: node})
	archive := purge.OpenArchive(t.Context(),
		purge.ArchiveConfig{Log: log, Folder: state, Disk: d, Logger: slog.New(slog.DiscardHandler)})

	d.used = true
	return purge.New(purge.Config{Log: log, Archive: archive})
}

func TestDiskWithLostStateFolder(t *testing.T) {
	for name, c := range map[string]struct {
		full     bool
		damage   func(*diskTier)
		unpurged purge.Verdict
	}{
		"intact":      {false, func(*diskTier) {}, purge.Valid},
		"log is lost": {false, func(d *diskTier) { clear(d.blobs) }, purge.Hard},
		"damaged":     {false, func(d *diskTier) { d.blobs["purges-recent"] = []byte{} }, purge.Hard},
		"was full":    {true, func(d *diskTier) { d.full = false }, purge.Hard},
	} {
		t.Run(name, func(t *testing.T) {
			d := &diskTier{blobs: map[string][]byte{}}
			startOn(t, "a", purge.Folder(t.TempDir()), d)
			n := startOn(t, "a", purge.Folder(t.TempDir()), d)
			expect(t, n, "", "other", purge.Valid)

			d.full = c.full
			n.Purge(t.Context(), tags("a"))
			c.damage(d)

			for _, node := range []string{"a", "a", "renamed"} {
				n = startOn(t, node, purge.Folder(t.TempDir()), d)
				expect(t, n, "", "a", purge.Hard)
				expect(t, n, "", "other", c.unpurged)
			}
		})
	}
}

func TestFailingDiskTier(t *testing.T) {
	d := &diskTier{blobs: map[string][]byte{}}
	n := startOn(t, "a", nil, d)

	d.readOnly = true
	if r := n.Purge(t.Context(), tags("a")); r.Complete() || !strings.Contains(r.Nodes[0].Detail, "may undo") {
		t.Errorf("receipt of a purge that is saved nowhere: %+v", r)
	}

	d.unreachable = true
	startOn(t, "a", nil, d)
	if !d.suspended {
		t.Error("responses are read before the log")
	}
}
