package mirror

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/util/writefile"
)

const (
	folderMode = 0o700 // the entries show what users have asked for
	// saveWithin limits how long a switch of the release waits for the disk.
	saveWithin = time.Second
)

// A cacheFolder is the open folder of --cache-dir. It has one rule: before each write of responses, and every second,
// it writes whatever its index lacks. Releases are only added, so several processes may share the folder.
type cacheFolder struct {
	dir     string
	server  *url.URL
	release upstream.Release // when the folder was opened
	pinned  bool
	// readOnly is set for an offline mirror, and for an optional folder that cannot be written.
	readOnly bool
	logger   *slog.Logger
	disk     *disk.Store
	named    atomic.Pointer[upstream.Release] // by the server, and not yet in mirrorFile

	// The fields below belong to the disk's writer.
	releases releases
	version  int // that mirrorFile needs
	saved    int // the version that mirrorFile had at the last look
	failing  bool
}

// openFolder opens --cache-dir, or creates it. server is nil without --upstream.
func openFolder(ctx context.Context, c Config, server *url.URL, readOnly bool) (*cacheFolder, error) {
	held, err := readContents(ctx, c, server)
	if err != nil {
		return nil, err
	}

	f := &cacheFolder{dir: c.Dir, server: held.server, pinned: c.Pinned != "", logger: c.Upstream.Logger,
		releases: held.releases, readOnly: readOnly, version: firstVersion}
	f.release, err = held.start(c)
	if err != nil {
		return nil, err
	}

	if !readOnly {
		if err := os.MkdirAll(f.dir, folderMode); err != nil {
			return nil, err
		}
	}

	f.disk, err = disk.Open(disk.Config{Dir: f.dir, Bytes: c.Bytes, Synchronous: true, ReadOnly: readOnly,
		KeepOlder: true, KeepWhenFull: true, NoEviction: c.NoEviction, BeforeWrite: f.keepIndex,
		BeforePack: f.admitPacks, Logger: f.logger})
	if err != nil {
		return nil, err
	}
	return f, nil
}

// remember saves a release that the server has named.
func (f *cacheFolder) remember(r upstream.Release) {
	f.named.Store(&r)

	ctx, cancel := context.WithTimeout(context.Background(), saveWithin)
	defer cancel()
	_ = f.disk.Flush(ctx) // a slow writer saves it later
}

// admitPacks returns an error unless mirrorFile has the version that keeps older programs out.
func (f *cacheFolder) admitPacks() error {
	if f.saved == versionWithPacks {
		return nil
	}

	found, err := f.readOwnIndex()
	if err != nil {
		return err
	}

	// In a sticky folder, only its owner may replace the file. That is no fault, because the answers of other users then
	// get a file each.
	before := f.version
	f.version = versionWithPacks
	err = f.writeRecord(found, nil)
	if err != nil {
		f.version = before
	}
	return err
}

// readOwnIndex reads the index and adopts its releases. It returns an error if the folder is of another server.
func (f *cacheFolder) readOwnIndex() (index, error) {
	f.saved = 0

	found, err := readIndex(f.dir)
	if err != nil {
		return found, err
	}
	if found.server != nil && identity(found.server) != identity(f.server) {
		return found, otherServer(found.server.String(), f.server)
	}

	for _, r := range found.all() {
		f.releases.add(r)
	}
	return found, nil
}

// keepIndex brings the index up to date. It returns an error if responses with these keys could not be found again.
func (f *cacheFolder) keepIndex(keys []string) error {
	for _, key := range keys {
		_, r, ok := parseKey(key)
		if ok {
			f.releases.add(r)
		}
	}

	// A pinned release joins the folder with its first response, so a wrong --release hides nothing.
	named := f.named.Load()
	if named != nil && !f.pinned {
		f.releases.add(*named)
	}

	found, err := f.readOwnIndex()
	if err != nil {
		f.report(err)
		return err
	}

	markersErr := f.writeMarkers(found)
	recordErr := f.writeRecord(found, named)
	f.report(errors.Join(recordErr, markersErr))

	if markersErr == nil {
		return nil
	}
	return recordErr
}

func (f *cacheFolder) writeMarkers(found index) error {
	err := os.MkdirAll(f.dir, folderMode)

	for _, r := range f.releases {
		if !found.markers.has(r) {
			err = errors.Join(err, os.WriteFile(filepath.Join(f.dir, markerName(r)), nil, 0o644))
		}
	}
	return err
}

// writeRecord writes mirrorFile, unless it is up to date.
func (f *cacheFolder) writeRecord(found index, named *upstream.Release) error {
	// Only the server and mirrorFile tell the releases of single species.
	latest := f.releases.latest()
	isNamed := named != nil && compareReleases(*named, latest) == 0
	isSaved := found.server != nil && compareReleases(found.release, latest) == 0
	switch {
	case isNamed:
		latest = *named
	case isSaved:
		latest = found.release
	}
	if len(f.releases) > 0 {
		f.releases[len(f.releases)-1] = latest
	}

	f.version = max(f.version, found.version)
	if !isSaved || found.version < f.version || !slices.Equal(found.release.Others, latest.Others) {
		text, err := json.MarshalIndent(mirrorRecord{f.version, f.server.String(), latest}, "", "  ")
		if err != nil {
			return err
		}
		if err := writefile.Replace(filepath.Join(f.dir, mirrorFile), append(text, '\n'), 0o644); err != nil {
			return err
		}
	}
	f.saved = f.version

	if isNamed {
		f.named.CompareAndSwap(named, nil)
	}
	return nil
}

// report logs the first of a run of failures.
func (f *cacheFolder) report(err error) {
	if err != nil && !f.failing {
		f.logger.Error("cannot save the release in the cache folder; trying again every second", "folder", f.dir,
			"error", err)
	}
	f.failing = err != nil
}

// watchForRelease tells the operator of an offline mirror when a prefetch adds a release. It returns when ctx ends.
func (f *cacheFolder) watchForRelease(ctx context.Context) {
	tick := time.NewTicker(time.Minute)
	defer tick.Stop()

	for known := f.release; ; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}

		found, _ := readIndex(f.dir) // the reads of responses report a failing disk
		latest := found.all().latest()
		if compareReleases(latest, known) > 0 {
			known = latest
			f.logger.Warn("the cache folder has got another release; restart the origin to serve it",
				"serving", f.release.Name, "release", latest.Name)
		}
	}
}
