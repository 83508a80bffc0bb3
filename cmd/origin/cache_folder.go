package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"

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
func (cfg upstreamFlags) openFolder(server *url.URL, logger *slog.Logger) (*cacheFolder, error) {
	f := &cacheFolder{dir: cfg.cacheDir, server: server}

	err := f.read()
	isNew := errors.Is(err, fs.ErrNotExist)
	switch {
	case isNew && cfg.offline:
		return nil, cli.Configf("--cache-dir %s has no %s; give a whole folder that origin prefetch or "+
			"origin serve --upstream has filled", f.dir, mirrorFile)
	case isNew:
		err = os.MkdirAll(f.dir, 0o700) // the entries show what users have asked for
	}
	if err != nil {
		return nil, cli.Configf("--cache-dir %s: %w", f.dir, err)
	}

	f.disk, err = store.OpenDisk(store.DiskConfig{Dir: f.dir, Bytes: int64(cfg.cacheSize), Synchronous: true,
		ReadOnly: cfg.offline, Logger: logger})
	if err != nil {
		return nil, cli.Configf("--cache-dir %s: %w", f.dir, err)
	}

	if isNew {
		if err := f.remember(upstream.Release{}); err != nil {
			logger.Error("cannot write to the cache folder", "error", err)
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

	server, invalid := parseUpstream(record.Upstream)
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

// byteSize is the value of --cache-size or --memory.
type byteSize int64

var (
	sizeText  = regexp.MustCompile(`^([0-9]{1,15}) ?(B|[KMGT]i?B)?$`)
	sizeUnits = map[string]int64{"": 1, "B": 1, "KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30, "TiB": 1 << 40,
		"KB": 1e3, "MB": 1e6, "GB": 1e9, "TB": 1e12}
)

const maxSize = 1 << 50

// parseSize reads a size with an optional unit. The result for a size above maxSize is also above it, but not exact.
func parseSize(text string) (bytes int64, ok bool) {
	parts := sizeText.FindStringSubmatch(text)
	if parts == nil {
		return 0, false
	}

	number, _ := strconv.ParseInt(parts[1], 10, 64) // 15 digits fit
	unit := sizeUnits[parts[2]]
	return min(number, maxSize/unit+1) * unit, true
}

func (s *byteSize) Set(text string) error {
	bytes, ok := parseSize(text)
	if !ok {
		return errors.New("write a size like 500MiB or 50GiB")
	}
	if bytes > maxSize || bytes < store.MinDiskBytes {
		return errors.New("write a size from 4MiB to 1024TiB")
	}

	*s = byteSize(bytes)
	return nil
}

func (s *byteSize) String() string { return strconv.FormatInt(int64(*s), 10) }

func (*byteSize) Type() string { return "size" }
