package main

import (
	"context"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/spf13/pflag"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/ensembl/all"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/store"
	"mirrornet/pkg/upstream"
)

// upstreamFlags describe the server that an origin mirrors.
type upstreamFlags struct {
	url       string
	cacheDir  string
	cacheSize byteSize // zero if it is not given
	memory    int64    // bytes of responses to keep in memory; zero for the store's default
	offline   bool
	queue     queueFlags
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

// given reports whether the flags ask for a mirror.
func (cfg upstreamFlags) given() bool { return cfg.url != "" || cfg.offline }

func (cfg upstreamFlags) check() error {
	switch {
	case cfg.offline && cfg.cacheDir == "":
		return cli.Usagef("--offline needs --cache-dir; give the folder that origin prefetch has filled")
	case cfg.cacheSize != 0 && cfg.cacheDir == "":
		return cli.Usagef("--cache-size needs --cache-dir")
	case cfg.cacheDir != "" && !cfg.given():
		return cli.Usagef("--cache-dir needs --upstream or --offline")
	}
	return cfg.queue.check(cfg.url)
}

// parseUpstream returns the base URL in the form that identifies a server.
func parseUpstream(raw string) (*url.URL, error) {
	base, err := url.Parse(raw)
	if err != nil || (base.Scheme != "http" && base.Scheme != "https") || base.Hostname() == "" || base.RawQuery != "" {
		return nil, cli.Configf("--upstream %q is not a base URL; write one like https://rest.ensembl.org", raw)
	}

	defaultPort := map[string]string{"http": ":80", "https": ":443"}[base.Scheme]
	host := strings.TrimSuffix(strings.ToLower(base.Host), defaultPort)
	return &url.URL{Scheme: base.Scheme, Host: host, Path: strings.TrimRight(base.Path, "/")}, nil
}

// A mirror serves another server's API through a cache.
type mirror struct {
	transport *upstream.Transport
	handler   http.Handler
	host      string       // of the server; empty with --offline
	folder    *cacheFolder // nil without --cache-dir
	logger    *slog.Logger
	pending   atomic.Bool // the listeners have not yet heard of a release
	failure   chan error  // holds the first error of a listener

	mu        sync.Mutex // guards the fields below
	release   upstream.Release
	listeners []func(upstream.Release) error
}

// open returns the mirror. It uses the logger, the metrics and the limits of hc. The caller closes the mirror.
func (cfg upstreamFlags) open(ctx context.Context, hc origin.Config, labels map[string]string) (*mirror, error) {
	spec, err := origin.Catalogue(origin.Config{Modules: all.Modules(), Limits: hc.Limits})
	if err != nil {
		return nil, err
	}
	index, err := apispec.NewIndex(spec)
	if err != nil {
		return nil, err
	}

	var base *url.URL
	if cfg.url != "" {
		base, err = parseUpstream(cfg.url)
		if err != nil {
			return nil, err
		}
	}

	m := &mirror{logger: hc.Logger, failure: make(chan error, 1)}
	var entries store.Store = store.NewMemory(store.MemoryConfig{Bytes: cfg.memory})
	if cfg.cacheDir != "" {
		m.folder, err = cfg.openFolder(base, hc.Logger)
		if err != nil {
			return nil, err
		}
		base, m.release = m.folder.server, m.folder.release
		entries = store.NewTiered(entries, m.folder.disk)
	}
	m.pending.Store(m.release.Name == "" && !cfg.offline)
	if !cfg.offline {
		m.host = base.Hostname()
	}

	m.transport = cfg.queue.open(upstream.Config{Catalogue: index, Prefix: base.Path, Store: entries, Logger: hc.Logger,
		Mirror: &upstream.MirrorConfig{URL: base, Release: m.release, Changed: m.setRelease, Offline: cfg.offline}},
		hc.Metrics, labels)
	m.handler = upstream.NewHandler(upstream.HandlerConfig{URL: base, Transport: m.transport, Logger: hc.Logger})
	m.publishMetrics(hc, labels)

	m.Check(ctx)
	return m, nil
}

func (m *mirror) publishMetrics(hc origin.Config, labels map[string]string) {
	if m.folder != nil {
		hc.Metrics.Gauge("mirrornet_upstream_cache_bytes", "Space that the cache folder takes.", labels,
			func() float64 { return float64(m.folder.disk.Stats().Bytes) })
	}
}

// Handler serves the upstream server's API.
func (m *mirror) Handler() origin.Mirror { return m }

func (m *mirror) ServeHTTP(w http.ResponseWriter, r *http.Request) { m.handler.ServeHTTP(w, r) }

// ReleasePending reports whether the server has not yet told its release.
func (m *mirror) ReleasePending() bool { return m.pending.Load() }

// Release returns the release that the mirror serves. Its name is empty while the release is unknown.
func (m *mirror) Release() upstream.Release { return m.transport.Release() }

// OnRelease calls f with the current release, if it is known, and then with each new one. Requests to the server go on
// while f runs, but further checks of the release wait for it.
func (m *mirror) OnRelease(f func(upstream.Release) error) error {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.listeners = append(m.listeners, f)
	if m.release.Name == "" {
		return nil
	}
	return f(m.release)
}

// Check asks the server for its release now. It returns quietly if the server is down or the mirror is offline.
func (m *mirror) Check(ctx context.Context) { m.transport.CheckRelease(ctx) }

// Follow keeps the release in step with the upstream server until ctx ends or a listener fails.
func (m *mirror) Follow(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go m.transport.FollowRelease(ctx)

	select {
	case err := <-m.failure:
		return err
	case <-ctx.Done():
		return nil
	}
}

func (m *mirror) setRelease(r upstream.Release) {
	m.mu.Lock()
	defer m.mu.Unlock()
	defer m.pending.Store(false)

	if r.Name == "" {
		m.logger.Warn("the upstream server names no release at /info/data, so a new release will go unnoticed")
		return
	}
	if r.Name != m.release.Name {
		m.logger.Info("serving a release of the upstream server", "release", r.Name, "before", m.release.Name)
	}
	m.release = r

	if m.folder != nil {
		if err := m.folder.remember(r); err != nil {
			m.logger.Error("cannot save the release, so a restart during an outage will not find its responses",
				"error", err)
		}
	}

	for _, f := range m.listeners {
		if err := f(r); err != nil && len(m.failure) == 0 {
			m.failure <- err
		}
	}
}

// Close ends the checks of the release, and writes what is left to the folder.
func (m *mirror) Close() {
	m.transport.Close()
	if m.folder == nil {
		return
	}

	if err := m.folder.disk.Close(); err != nil {
		m.logger.Warn("cannot close the cache folder", "error", err)
	}
}
