package main

import (
	"context"
	"strconv"

	"github.com/spf13/pflag"

	"mirrornet/cmd/origin/internal/mirror"
	"mirrornet/pkg/apispec"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/ensembl/all"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/upstream"
)

// upstreamFlags describe the server that an origin mirrors.
type upstreamFlags struct {
	url       string
	cacheDir  string
	cacheSize byteSize // zero if it is not given
	memory    int64    // bytes of responses to keep in memory; zero for the store's default
	offline   bool
	release   int // the only one to serve; zero follows the server
	// filling is the release that origin prefetch adds to the folder; nil for origin serve.
	filling *upstream.Release
	queue   queueFlags
}

func (cfg *upstreamFlags) add(f *pflag.FlagSet) {
	f.StringVar(&cfg.url, "upstream", "", "URL of another server of the same API to forward requests to")
	f.StringVar(&cfg.cacheDir, "cache-dir", "",
		"`folder` that keeps the upstream server's responses across restarts (default: memory only)")
	f.Var(&cfg.cacheSize, "cache-size",
		"most space that --cache-dir takes, such as 50GiB (default: the folder's last size, or 10GiB)")
	f.BoolVar(&cfg.offline, "offline", false, "serve only what --cache-dir holds, and contact no server")
	cfg.queue.add(f)
}

// pinned returns the value of --release, or "".
func (cfg upstreamFlags) pinned() string {
	if cfg.release == 0 {
		return ""
	}
	return strconv.Itoa(cfg.release)
}

// given reports whether the flags ask for a mirror.
func (cfg upstreamFlags) given() bool { return cfg.url != "" || cfg.offline }

func (cfg upstreamFlags) check() error {
	switch {
	case cfg.release < 0:
		return cli.Usagef("--release %d: releases are numbers such as 115", cfg.release)
	case cfg.offline && cfg.cacheDir == "":
		return cli.Usagef("--offline needs --cache-dir; give the folder that origin prefetch has filled")
	case cfg.cacheSize != 0 && cfg.cacheDir == "":
		return cli.Usagef("--cache-size needs --cache-dir")
	case cfg.cacheDir != "" && !cfg.given():
		return cli.Usagef("--cache-dir needs --upstream or --offline")
	}
	return cfg.queue.check(cfg.url)
}

// open returns the mirror. It uses the logger, the metrics and the limits of hc. The caller closes the mirror.
func (cfg upstreamFlags) open(ctx context.Context, hc origin.Config, labels map[string]string) (*mirror.Mirror, error) {
	spec, err := origin.Catalogue(origin.Config{Modules: all.Modules(), Limits: hc.Limits})
	if err != nil {
		return nil, err
	}
	index, err := apispec.NewIndex(spec)
	if err != nil {
		return nil, err
	}

	c := mirror.Config{
		URL: cfg.url, Dir: cfg.cacheDir, Bytes: int64(cfg.cacheSize), Memory: cfg.memory, Offline: cfg.offline,
		Pinned:       cfg.pinned(),
		Upstream:     upstream.Config{Catalogue: index, Logger: hc.Logger},
		NewTransport: func(c upstream.Config) *upstream.Transport { return cfg.queue.open(c, hc.Metrics, labels) },
	}
	if cfg.filling != nil {
		c.Pinned, c.PinnedData, c.NoEviction = cfg.filling.Name, cfg.filling.Data, true
	}

	m, err := mirror.Open(ctx, c)
	if err != nil {
		return nil, err
	}

	observeStatus(m.Status, hc.Metrics, labels)
	if cfg.cacheDir != "" {
		hc.Metrics.Gauge("mirrornet_upstream_cache_bytes", "Space that the cache folder takes.", labels,
			func() float64 { return float64(m.DiskStats().Bytes) })
		hc.Metrics.Gauge("mirrornet_disk_failing", "1 while the latest write or read of the disk tier has failed.",
			labels, func() float64 { return oneIf(m.Status().DiskFailing) })
	}
	return m, nil
}
