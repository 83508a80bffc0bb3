package purge_test

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/purge"
)

// disk is a folder that can be full.
type disk struct {
	purge.Folder
	full bool
}

func (d *disk) Save(ctx context.Context, part string, data []byte) error {
	if d.full && len(data) > 0 {
		return syscall.ENOSPC
	}
	return d.Folder.Save(ctx, part, data)
}

func startWith(t *testing.T, folder purge.Storage) *purge.Network {
	log := purge.NewLog(purge.LogConfig{Node: "a"})
	return purge.New(purge.Config{Log: log, Archive: purge.OpenArchive(t.Context(),
		purge.ArchiveConfig{Log: log, Folder: folder, Logger: slog.New(slog.DiscardHandler)})})
}

// A mirror would otherwise fetch again all that it has fetched since the purge.
func TestPurgeKeepsItsAgeAcrossRestarts(t *testing.T) {
	for _, first := range []purge.Request{tags("first"), manyTags(2000)} {
		synctest.Test(t, func(t *testing.T) {
			folder := purge.Folder(t.TempDir())
			n := startWith(t, folder)

			stamps := []purge.Stamp{""}
			for _, r := range []purge.Request{first, tags("second"), tags("third")} {
				n.Purge(t.Context(), r)
				stamps = append(stamps, n.Log().Position().Stamp())
				time.Sleep(time.Hour)
				n = startWith(t, folder)
			}

			for i, want := range stamps {
				age := 210*time.Minute - time.Duration(i)*time.Hour
				if got := n.Log().StampAgo(age); got != want {
					t.Errorf("%v ago: got the stamp %q, want %q of %q", age, got, want, stamps)
				}
			}
		})
	}
}

func TestRestart(t *testing.T) {
	for name, damage := range map[string]func(prefix string) error{
		"intact":       nil,
		"base is gone": func(prefix string) error { return os.Remove(prefix + "base.json.gz") },
		"rest is gone": func(prefix string) error { return os.Remove(prefix + "recent.json.gz") },
		"truncated":    func(prefix string) error { return os.Truncate(prefix+"recent.json.gz", 30) },
	} {
		t.Run(name, func(t *testing.T) {
			dir, unpurged := t.TempDir(), purge.Valid
			n := startWith(t, purge.Folder(dir))
			n.Purge(t.Context(), manyTags(2000))
			between := n.Log().Position().Stamp()
			n.Purge(t.Context(), tags("last"))
			if damage != nil {
				if unpurged = purge.Hard; damage(filepath.Join(dir, "purges-")) != nil {
					t.Fatal("the part does not exist")
				}
			}
			n = startWith(t, purge.Folder(dir))
			expect(t, n, "", "id:7", purge.Hard)
			expect(t, n, between, "last", purge.Hard)
			expect(t, n, between, "id:7", unpurged)
			expect(t, n, "", "other", unpurged)
		})
	}
}

func TestFullDisk(t *testing.T) {
	d := &disk{purge.Folder(t.TempDir()), true}
	n := startWith(t, d)
	if r := n.Purge(t.Context(), tags("a")); !r.Complete() || !strings.Contains(r.Nodes[0].Detail, "no space left") {
		t.Errorf("receipt: %+v", r)
	}
	expect(t, startWith(t, d), "", "a", purge.Hard)
	d.full = false
	n.Purge(t.Context(), tags("b"))
	n = startWith(t, d)
	expect(t, n, "", "a", purge.Hard)
	expect(t, n, "", "other", purge.Valid)
}

// failing is a Storage that can be read-only or unreachable.
type failing struct {
	purge.Folder
	readOnly, unreachable bool
}

func (f *failing) Load(ctx context.Context, part string) ([]byte, error) {
	if f.unreachable {
		return nil, os.ErrDeadlineExceeded
	}
	return f.Folder.Load(ctx, part)
}

func (f *failing) Save(ctx context.Context, part string, data []byte) error {
	if f.readOnly || f.unreachable {
		return syscall.EROFS
	}
	return f.Folder.Save(ctx, part, data)
}

func TestReadOnlyFolder(t *testing.T) {
	folder := &failing{Folder: purge.Folder(filepath.Join(t.TempDir(), "not yet made"))}
	cache := &failing{Folder: purge.Folder(t.TempDir())}

	start := func() *purge.Network {
		log := purge.NewLog(purge.LogConfig{Node: "a"})
		return purge.New(purge.Config{Log: log, Archive: purge.OpenArchive(t.Context(), purge.ArchiveConfig{
			Log: log, Folder: folder, Cache: cache, Logger: slog.New(slog.DiscardHandler),
		})})
	}

	n := start()
	expect(t, n, "", "other", purge.Valid)

	folder.readOnly = true
	if r := n.Purge(t.Context(), tags("saved in the cache")); !r.Complete() {
		t.Errorf("receipt: %+v", r)
	}

	cache.unreachable = true
	if r := n.Purge(t.Context(), tags("a")); r.Complete() || !strings.Contains(r.Nodes[0].Detail, "may undo") {
		t.Errorf("receipt of a purge that is saved nowhere: %+v", r)
	}

	cache.unreachable = false
	restarted := start()
	expect(t, restarted, "", "other", purge.Valid)
	expect(t, restarted, "", "saved in the cache", purge.Hard)
}

// fixed is a Storage whose parts all have the same content.
type fixed []byte

func (f fixed) Load(context.Context, string) ([]byte, error) { return f, nil }
func (fixed) Save(context.Context, string, []byte) error     { return nil }

// Messages between nodes have the same decoder as saved parts.
func FuzzSavedLog(f *testing.F) {
	f.Add([]byte(`{"version":{"epoch":1,"counts":{"a":3}},"forgotten":{"a":2},` +
		`"records":[null,{"issuer":"a","number":3,"prefixes":["/"]}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		n := startWith(t, fixed(data))
		before := n.Log().Position().Stamp()
		n.Purge(t.Context(), tags("a"))
		expect(t, n, before, "a", purge.Hard)
		expect(t, n, n.Log().Position().Stamp(), "a", purge.Valid)
	})
}
