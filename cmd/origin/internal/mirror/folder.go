package mirror

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"

	"mirrornet/pkg/cli"
	"mirrornet/pkg/store"
	"mirrornet/pkg/upstream"
	"mirrornet/pkg/writefile"
)

const (
	// mirrorFile says whose responses a cache folder holds.
	mirrorFile    = "mirror.json"
	mirrorVersion = 1
)

// mirrorRecord is the content of mirrorFile.
type mirrorRecord struct {
	Version  int              `json:"version"`
	Upstream string           `json:"upstream"`
	Release  upstream.Release `json:"release"`
}

// A cacheFolder is the open folder of --cache-dir.
type cacheFolder struct {
	dir     string
	server  *url.URL
	release upstream.Release // when the folder was opened
	disk    *store.Disk
}

// openFolder opens --cache-dir, or creates it. server is nil without --upstream.
func openFolder(c Config, server *url.URL) (*cacheFolder, error) {
	f := &cacheFolder{dir: c.Dir, server: server}

	err := f.read()
	isNew := errors.Is(err, fs.ErrNotExist)
	switch {
	case isNew && c.Offline:
		return nil, cli.Configf("--cache-dir %s has no %s; give a whole folder that origin prefetch or "+
			"origin serve --upstream has filled", f.dir, mirrorFile)
	case isNew:
		err = os.MkdirAll(f.dir, 0o700) // the entries show what users have asked for
	}
	if err != nil {
		return nil, cli.Configf("--cache-dir %s: %w", f.dir, err)
	}

	f.disk, err = store.OpenDisk(store.DiskConfig{Dir: f.dir, Bytes: c.Bytes, Synchronous: true,
		ReadOnly: c.Offline, Logger: c.Upstream.Logger})
	if err != nil {
		return nil, cli.Configf("--cache-dir %s: %w", f.dir, err)
	}

	if isNew {
		if err := f.remember(upstream.Release{}); err != nil {
			c.Upstream.Logger.Error("cannot write to the cache folder", "error", err)
		}
	}
	return f, nil
}

// read loads mirrorFile, and refuses the folder of another server.
func (f *cacheFolder) read() error {
	text, err := os.ReadFile(filepath.Join(f.dir, mirrorFile))
	if err != nil {
		return err
	}

	var record mirrorRecord
	err = json.Unmarshal(text, &record)
	if record.Version > mirrorVersion {
		return fmt.Errorf("a newer program has written %s (version %d); upgrade, or give another folder", mirrorFile,
			record.Version)
	}

	server, invalid := ParseURL(record.Upstream)
	if err != nil || invalid != nil || record.Version < 1 {
		return fmt.Errorf("%s is damaged; restore it from a copy, or delete it and start with --upstream", mirrorFile)
	}

	if f.server == nil {
		f.server = server
	}
	if identity(f.server) != identity(server) {
		return fmt.Errorf("the folder holds responses of %s, not of %s; give each server its own folder", server, f.server)
	}

	f.release = record.Release
	return nil
}

// identity omits the scheme, which does not change the data.
func identity(server *url.URL) string { return server.Host + server.Path }

// remember saves the release that the folder's current entries belong to.
func (f *cacheFolder) remember(r upstream.Release) error {
	text, err := json.MarshalIndent(mirrorRecord{mirrorVersion, f.server.String(), r}, "", "  ")
	if err != nil {
		return err
	}
	return writefile.Replace(filepath.Join(f.dir, mirrorFile), append(text, '\n'), 0o644)
}
