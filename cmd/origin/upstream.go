package main

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/ensembl/all"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/upstream"
)

// releaseEvery is how often the upstream server's release is polled.
const releaseEvery = time.Minute

// openUpstream returns a handler that forwards to the API at raw, and a function that keeps the catalogue's release in
// step with that API.
func openUpstream(
	raw string, logger *slog.Logger, metrics *observe.Metrics, labels map[string]string,
) (http.Handler, func(context.Context, *origin.Handler) error, error) {
	base, err := url.Parse(raw)
	if err != nil || base.Scheme != "http" && base.Scheme != "https" || base.Host == "" || base.RawQuery != "" {
		return nil, nil, cli.Configf("--upstream %q is not a base URL; write one like https://rest.ensembl.org", raw)
	}
	for len(base.Path) > 0 && base.Path[len(base.Path)-1] == '/' {
		base.Path = base.Path[:len(base.Path)-1]
	}
	base.RawPath = ""
	spec, err := origin.Catalogue(origin.Config{Modules: all.Modules()})
	if err != nil {
		return nil, nil, err
	}
	ix, err := apispec.NewIndex(spec)
	if err != nil {
		return nil, nil, err
	}
	transport := upstream.New(upstream.Config{Catalogue: ix, Prefix: base.Path, Logger: logger})
	metrics.Gauge("mirrornet_upstream_paused_until_seconds",
		"Unix time until which requests to the upstream server are paused after it refused some; 0 if not paused.", labels,
		func() float64 {
			if until := transport.PausedUntil(); !until.IsZero() {
				return float64(until.Unix())
			}
			return 0
		})
	h := upstream.NewHandler(upstream.HandlerConfig{URL: base, Transport: transport, Logger: logger})
	follow := func(ctx context.Context, h *origin.Handler) error {
		tick := time.NewTicker(releaseEvery)
		defer tick.Stop()
		for {
			release, data, others := upstreamRelease(ctx, transport, base)
			if release != "" {
				if err := h.SetReleases(release, data, others); err != nil {
					return err
				}
			}
			select {
			case <-tick.C:
			case <-ctx.Done():
				return nil
			}
		}
	}
	return h, follow, nil
}

// upstreamRelease returns the upstream server's release and its Ensembl-Data header, which marks sample data. If the
// request fails, release is empty. others lists the further releases that its responses may name.
func upstreamRelease(
	ctx context.Context, t *upstream.Transport, base *url.URL,
) (release, data string, others []string) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, base.Scheme+"://"+base.Host+"/info/data", nil)
	if err != nil {
		return "", "", nil
	}
	req.Header.Set("Accept", apispec.JSON)
	resp, err := t.RoundTrip(req)
	if err != nil {
		return "", "", nil
	}
	defer resp.Body.Close()
	var body struct{ Releases []int }
	if resp.StatusCode != http.StatusOK || json.NewDecoder(io.LimitReader(resp.Body, 1<<20)).Decode(&body) != nil ||
		len(body.Releases) == 0 {
		return "", "", nil
	}

	release, data = resp.Header.Get(apispec.ReleaseField), resp.Header.Get(apispec.DataField)
	if release == "" { // Ensembl's own server
		return strconv.Itoa(body.Releases[len(body.Releases)-1]), data, nil
	}

	others = []string{apispec.NoRelease} // /info/data may omit it
	for _, number := range body.Releases {
		if number > 0 {
			others = append(others, strconv.Itoa(number))
		}
	}
	return release, data, slices.DeleteFunc(others, func(other string) bool { return other == release })
}
