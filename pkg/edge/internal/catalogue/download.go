package catalogue

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/fetch"
)

// downloaded is a source's response to a request for its catalogue.
type downloaded struct {
	version *Version
	etag    string
	header  http.Header // also after an error; nil if the source has not responded
}

// download gets the catalogue of a source. extra holds further request headers, and may be nil. It logs a failure.
func (c *Keeper) download(
	ctx context.Context, o origin, timeout time.Duration, extra http.Header,
) (got downloaded, err error) {
	defer func() {
		if err != nil {
			c.Settings().Logger.Debug("no catalogue", "source", o.source.Name, "error", err)
		}
	}()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	h := http.Header{"Accept": {apispec.JSON}}
	maps.Copy(h, extra)
	if o.etag != "" {
		h.Set("If-None-Match", o.etag)
	}

	a, err := c.Fetcher.Do(ctx, []fetch.Source{o.source}, fetch.Request{Method: http.MethodGet,
		Target: apispec.WellKnown, Header: h, Repeatable: true})
	if err != nil {
		return got, err
	}
	defer a.Response.Body.Close()

	got.header = a.Response.Header
	code := a.Response.StatusCode
	switch {
	case code == http.StatusNotModified && o.etag != "":
		got.version, got.etag = o.version, o.etag
		return got, nil
	case code != http.StatusOK:
		return got, classify(a.Response, fmt.Errorf("%s%s returned status %d", o.source.Name, apispec.WellKnown, code))
	}

	got.etag = got.header.Get("ETag")
	got.version, err = readVersion(a.Response, o.version, c.Current())
	return got, err
}

// readVersion parses the catalogue in a response, unless it equals a known one. Those may be nil.
func readVersion(response *http.Response, known ...*Version) (*Version, error) {
	text, err := io.ReadAll(io.LimitReader(response.Body, apispec.MaxBytes+1))
	if err != nil {
		return nil, err
	}

	for _, version := range known {
		if version != nil && bytes.Equal(version.Text, text) {
			return version, nil
		}
	}

	version, err := parse(text)
	if err != nil {
		return nil, classify(response, err)
	}
	return version, nil
}

// firstCopy returns the first known catalogue that equals v, or else v. Origins that switch data together are polled
// together, and each would otherwise keep its own parsed copy. current may be nil.
func firstCopy(v, current *Version, origins []*origin) *Version {
	known := []*Version{current}
	for _, o := range origins {
		known = append(known, o.version)
	}

	for _, other := range known {
		if other != nil && bytes.Equal(other.Text, v.Text) {
			return other
		}
	}
	return v
}
