package mirror

import (
	"context"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"syscall"
)

// openPrivateFolder opens a folder below [Config.PrivateDir]. A folder that cannot be written is only read. It returns
// nil if there is none that this user alone controls.
func openPrivateFolder(ctx context.Context, c Config, server *url.URL) *cacheFolder {
	warn := func(err error) {
		c.Upstream.Logger.Warn("the upstream server's answers are not kept, so the command will need that server again; "+
			"to keep them, name a folder of your own with --cache-dir", "error", err)
	}

	if err := makePrivate(c.PrivateDir); err != nil {
		warn(err)
		return nil
	}

	// An earlier script relies on its answers. If new ones do not fit, [Mirror.HasKeptAll] lets their own run say so.
	c.NoEviction = true

	f, err := openFolder(ctx, c, server, false)
	if err != nil {
		warn(err)
		f, _ = openFolder(ctx, c, server, true) // nil if it cannot even be read
	}
	return f
}

// Keeps reports whether new responses go to a folder.
func (m *Mirror) Keeps() bool { return m.folder != nil && !m.folder.readOnly }

// HasKeptAll reports whether the folder has taken each response so far. It requires [Mirror.Keeps].
func (m *Mirror) HasKeptAll() bool {
	ctx, cancel := context.WithTimeout(context.Background(), saveWithin)
	defer cancel()
	_ = m.folder.disk.Flush(ctx) // a slow writer goes on until Close

	stats := m.DiskStats()
	return stats.Refused+stats.NoRoom+stats.TooLarge+stats.Dropped == 0 && m.folder.disk.Failure() == nil
}

// makePrivate creates a folder that only this user can enter, or makes sure that an existing one is such a folder.
func makePrivate(dir string) error {
	// The parent is the download cache, which a group may share.
	if err := os.MkdirAll(filepath.Dir(dir), 0o775); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, folderMode); err != nil {
		return err
	}

	// Another owner could read the queries and plant answers. The owner of a link could point it elsewhere.
	var info fs.FileInfo
	for _, stat := range []func(string) (fs.FileInfo, error){os.Lstat, os.Stat} {
		var err error
		if info, err = stat(dir); err != nil {
			return err
		}
		if owner := info.Sys().(*syscall.Stat_t).Uid; int(owner) != os.Geteuid() {
			return fmt.Errorf("%s belongs to another user (ID %d)", dir, owner)
		}
	}

	// A lab that shares its cache may have opened all of it with chmod -R.
	if isOpen := info.Mode().Perm()&^folderMode != 0; isOpen {
		return os.Chmod(dir, info.Mode().Perm()&folderMode)
	}
	return nil
}
