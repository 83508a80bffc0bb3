package source

import (
	"context"
	"strconv"

	"github.com/spf13/pflag"

	"mirrornet/cmd/origin/internal/flagvalue"
	"mirrornet/cmd/origin/internal/mirror"
	"mirrornet/pkg/apispec"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/ensembl/all"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/upstream"
)

// UpstreamFlags describe the server that an origin mirrors.
type UpstreamFlags struct {
	URL       string
	CacheDir  string
	CacheSize flagvalue.Size // zero if it is not given
	memory    int64          // bytes of responses to keep in memory; zero for the store's default
	Offline   bool
	Release   int // the only one to serve; zero follows the server
	// Filling is the release that origin prefetch adds to the folder; nil for origin serve.
	Filling *upstream.Release
	queue   queueFlags
}

func (cfg *UpstreamFlags) Add(f *pflag.FlagSet) {
	f.StringVar(&cfg.URL, "upstream", "", "URL of another server of the same API to forward requests to")
	f.StringVar(&cfg.CacheDir, "cache-dir", "",
		"`folder` that keeps the upstream server's responses across restarts (default: memory only)")
	f.Var(&cfg.CacheSize, "cache-size",
		"most space that --cache-dir takes, such as 50GiB (default: the folder's last size, or 10GiB)")
	f.BoolVar(&cfg.Offline, "offline", false, "serve only what --cache-dir holds, and contact no server")
	cfg.queue.add(f)
}

// Pinned returns the value of --release, or "".
func (cfg UpstreamFlags) Pinned() string {
	if cfg.Release == 0 {
		return ""
	}
	return strconv.Itoa(cfg.Release)
}

// ServerOnly returns the flags without the cache folder and the release.
func (cfg UpstreamFlags) ServerOnly() UpstreamFlags {
	return UpstreamFlags{URL: cfg.URL, queue: cfg.queue}
}

// given reports whether the flags ask for a mirror.
func (cfg UpstreamFlags) given() bool { return cfg.URL != "" || cfg.Offline }

func (cfg UpstreamFlags) Check() error {
	switch {
	case cfg.Release < 0:
		return cli.Usagef("--release %d: releases are numbers such as 115", cfg.Release)
	case cfg.Offline && cfg.CacheDir == "":
		return cli.Usagef("--offline needs --cache-dir; give the folder that origin prefetch has filled")
	case cfg.CacheSize != 0 && cfg.CacheDir == "":
		return cli.Usagef("--cache-size needs --cache-dir")
	case cfg.CacheDir != "" && !cfg.given():
		return cli.Usagef("--cache-dir needs --upstream or --offline")
	}
	return cfg.queue.check(cfg.URL)
}

// Open returns the mirror. It uses the logger, the metrics and the limits of config. The caller closes the mirror.
func (cfg UpstreamFlags) Open(
	ctx context.Context, config origin.Config, labels map[string]string,
) (*mirror.Mirror, error) {
	spec, err := origin.Catalogue(origin.Config{Modules: all.Modules(), Limits: config.Limits})
	if err != nil {
		return nil, err
	}
	index, err := apispec.NewIndex(spec)
	if err != nil {
		return nil, err
	}

	c := mirror.Config{
		URL: cfg.URL, Dir: cfg.CacheDir, Bytes: int64(cfg.CacheSize), Memory: cfg.memory, Offline: cfg.Offline,
		Pinned:       cfg.Pinned(),
		Upstream:     upstream.Config{Catalogue: index, Logger: config.Logger},
		NewTransport: func(c upstream.Config) *upstream.Transport { return cfg.queue.open(c, config.Metrics, labels) },
	}
	if cfg.Filling != nil {
		c.Pinned, c.PinnedData, c.NoEviction = cfg.Filling.Name, cfg.Filling.Data, true
	}

	m, err := mirror.Open(ctx, c)
	if err != nil {
		return nil, err
	}

	observeStatus(m.Status, config.Metrics, labels)
	if cfg.CacheDir != "" {
		config.Metrics.Gauge("mirrornet_upstream_cache_bytes", "Space that the cache folder takes.", labels,
			func() float64 { return float64(m.DiskStats().Bytes) })
		config.Metrics.Gauge("mirrornet_disk_failing", "1 while the latest write or read of the disk tier has failed.",
			labels, func() float64 { return oneIf(m.Status().DiskFailing) })
	}
	return m, nil
}
