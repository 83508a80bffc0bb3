package geoupdate

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/words"
)

// limits bound one download.
type limits struct {
	size  int64         // bytes, both as sent and unpacked
	total time.Duration // including the verification
	stall time.Duration // without a byte from the server
}

var defaultLimits = limits{size: 512 << 20, total: time.Hour, stall: time.Minute}

// fetchNewest installs the source's newest database, unless it is in use already.
func (u *Updater) fetchNewest(ctx context.Context, now time.Time) error {
	source := u.cfg.Source
	now = now.UTC()

	err := u.fetch(ctx, source.url(now))
	if err == nil || !source.monthly() {
		return err
	}

	// Some servers refuse a missing file with another status. A node without a database takes what it can get.
	unpublished := sitefetch.IsNotFound(err)
	if !unpublished && u.cfg.Locator.Info().Path != "" {
		return err
	}

	lastMonth := now.AddDate(0, 0, -now.Day())
	earlier := u.fetch(ctx, source.url(lastMonth))
	switch {
	case earlier == nil:
		return nil
	case !unpublished:
		return err
	case sitefetch.IsNotFound(earlier):
		return fmt.Errorf("there is no file for %s or %s; check the URL and this machine's clock",
			now.Format("2006-01"), lastMonth.Format("2006-01"))
	}
	return earlier
}

// fetch installs the database at address, unless it is in use already.
func (u *Updater) fetch(ctx context.Context, address string) error {
	current := u.lastDownload()
	if current.URL != hashURL(address) {
		current.ETag, current.LastModified = "", ""
	} else if u.cfg.Source.monthly() { // a month's file does not change
		return nil
	}

	ctx, cancel := context.WithTimeoutCause(ctx, u.limits.total,
		fmt.Errorf("it took longer than %v", words.Duration(u.limits.total)))
	defer cancel()

	partial := u.cfg.Database + ".part" // the lock protects it; a fixed name leaves one file at most after crashes
	defer os.Remove(partial)

	next, err := u.download(ctx, address, current, partial)
	if errors.Is(err, errNotModified) {
		return nil
	}
	if err != nil {
		return err
	}

	if next.SHA256 != current.SHA256 {
		if err := u.cfg.Locator.Install(ctx, partial); err != nil {
			return fmt.Errorf("the file was rejected: %w", err)
		}
	}

	next.Built = u.cfg.Locator.Info().Built
	u.progress.Installed = next
	return nil
}

// lastDownload returns the last download. It returns the zero value if its file has been removed or replaced.
func (u *Updater) lastDownload() downloaded {
	info := u.cfg.Locator.Info()
	if info.Path == "" || info.Err != "" || !info.Built.Equal(u.progress.Installed.Built) {
		return downloaded{}
	}

	return u.progress.Installed
}

// download writes the unpacked database at address to path. It returns errNotModified if the server still has current.
func (u *Updater) download(ctx context.Context, address string, current downloaded, path string) (downloaded, error) {
	defer u.client.CloseIdleConnections()

	body, err := u.get(ctx, address, current)
	if err != nil {
		return downloaded{}, err
	}
	defer body.Close()

	version := body.Version
	if version.Size > u.limits.size {
		return downloaded{}, tooLarge(u.limits.size)
	}

	u.cfg.Logger.Info("downloading the GeoIP database", "source", u.cfg.Source.String())
	sum, err := writeUnpacked(path, body, u.limits.size)
	if err != nil {
		return downloaded{}, err
	}

	return downloaded{URL: hashURL(address), SHA256: sum, ETag: version.ETag, LastModified: version.LastModified}, nil
}

// writeUnpacked writes the database in body to disk and returns its SHA-256.
func writeUnpacked(path string, body io.Reader, limit int64) (string, error) {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o644)
	if err != nil {
		return "", err
	}
	defer file.Close()

	hash := sha256.New()
	if err := unpack(io.MultiWriter(file, hash), body, limit); err != nil {
		return "", err
	}

	if err := file.Sync(); err != nil { // a power cut after the rename must not leave half a database
		return "", err
	}
	return hex.EncodeToString(hash.Sum(nil)), nil
}
