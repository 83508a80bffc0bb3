package leader

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strings"
	"time"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/gzipbody"
)

// downloaded is a source's response to a request for its catalogue.
type downloaded struct {
	version *Version
	etag    string
	header  http.Header // also after an error; nil if the source has not responded
}

// download gets the catalogue of a source. extra holds further request headers, and may be nil. It logs a failure.
func (k *Keeper) download(
	ctx context.Context, o origin, timeout time.Duration, extra http.Header,
) (got downloaded, err error) {
	defer func() {
		if err != nil {
			k.Logger.Debug("no catalogue", "source", o.source.Name, "error", err)
		}
	}()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	h := http.Header{"Accept": {apispec.JSON}, "Accept-Encoding": {"gzip"}}
	maps.Copy(h, extra)
	if o.etag != "" {
		h.Set("If-None-Match", o.etag)
	}

	a, err := k.Fetcher.Do(ctx, []fetch.Source{o.source}, fetch.Request{Method: http.MethodGet,
		Target: apispec.WellKnown, Header: h, Repeatable: true, Long: o.pollsLong})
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

	body, etag := a.Response.Body, got.header.Get("ETag")
	if content, compressed := respond.Decode(got.header.Get("Content-Encoding"), body); compressed {
		body, etag = content, gzipbody.ContentTag(strings.TrimPrefix(etag, "W/")) // a proxy that compresses weakens it
	}

	text, err := io.ReadAll(io.LimitReader(body, apispec.MaxBytes+1))
	if err != nil {
		return got, err
	}

	got.version, got.etag = k.View().known(text), etag
	if got.version == nil {
		got.version, err = parse(text)
	}
	if err != nil {
		return got, classify(a.Response, err)
	}
	return got, nil
}

// known returns the parsed copy of a catalogue, or nil. Origins with the same data share one copy.
func (v *View) known(text []byte) *Version {
	if v.Current != nil && bytes.Equal(v.Current.Text, text) {
		return v.Current
	}

	for _, o := range v.event.origins {
		if o.version != nil && bytes.Equal(o.version.Text, text) {
			return o.version
		}
	}
	return nil
}
