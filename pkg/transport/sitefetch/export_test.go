package sitefetch

import (
	"context"
	"net/url"
)

// Fetch downloads a file without checking its size or its checksum. progress may be nil.
func (c *Client) Fetch(ctx context.Context, at *url.URL, path string, progress func(n int64)) (Validator, error) {
	if progress == nil {
		progress = func(int64) {}
	}
	return c.fetch(ctx, at, path, func(*Body) error { return nil }, progress)
}
