package sitefetch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"

	"mirrornet/pkg/util/redact"
)

// This file downloads a file that has no checksum, and whose URL may serve another version next time.

// Version returns a file's validator. It asks for the first byte, because a signed URL allows no HEAD.
func (c *Client) Version(ctx context.Context, at *url.URL) (v Validator, err error) {
	err = c.retry(ctx, at, func() (bool, error) {
		body, err := c.Open(ctx, Request{URL: at, Length: 1})

		// The file is empty.
		if StatusOf(err) == http.StatusRequestedRangeNotSatisfiable {
			return false, nil
		}
		if err != nil {
			return false, err
		}

		v = body.Version
		return false, body.Close()
	})
	return v, err
}

// FetchVersion downloads a file to local, unless an earlier call has left the site's current version there. report is
// as for [Client.FetchVerified].
func (c *Client) FetchVersion(ctx context.Context, at *url.URL, local string, current Validator,
	report func(doing string, onDisk int64)) error {
	note := local + ".version.json"
	if holdsVersion(local, note, current) {
		return nil
	}
	if err := errors.Join(os.RemoveAll(note), os.RemoveAll(local)); err != nil {
		return err
	}

	d := download{client: c, at: at, local: local, report: report}
	if err := d.fetch(ctx, "fetching"); err != nil {
		return err
	}
	if err := d.checkEnd(ctx); err != nil {
		return errors.Join(fmt.Errorf("%s: %w", redact.URL(at.String()), err), os.Remove(local))
	}

	text, _ := json.Marshal(d.version) // strings and a number cannot fail
	return os.WriteFile(note, text, 0o644)
}

// holdsVersion reports whether a finished download is of a version. Without a validator, nothing tells that.
func holdsVersion(local, note string, current Validator) bool {
	var fetched Validator
	text, err := os.ReadFile(note)
	if err != nil || json.Unmarshal(text, &fetched) != nil {
		return false
	}

	info, err := os.Stat(local)
	return err == nil && current.strong() != "" && fetched == current && info.Size() == current.Size
}

// checkEnd fails if the download may have broken off unnoticed. A text that is cut at a line's end looks whole.
func (d *download) checkEnd(ctx context.Context) error {
	if !d.hasNoEnd {
		return nil
	}

	err := d.read(ctx, "unpacking", checkGzip)
	switch {
	case err == nil || ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.Is(err, errNoGzip):
		return errors.New("the server states no length, and the file is not compressed, so a broken download would " +
			"look whole: give the URL of a gzip file, or download it yourself and give its path")
	}
	return fmt.Errorf("the download is broken (%w): run the same command again", err)
}

// OnDisk returns the bytes that a download has so far, finished or not.
func OnDisk(local string) (bytes int64) {
	for _, path := range []string{local, local + ".part"} {
		if info, err := os.Stat(path); err == nil {
			bytes += info.Size()
		}
	}
	return bytes
}
