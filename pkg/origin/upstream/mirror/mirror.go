// Package mirror serves another server's API through a cache, and keeps that cache in a folder.
package mirror

import (
	"context"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/redact"
)

// Config describes a mirror. It needs URL or Offline.
type Config struct {
	URL     string // --upstream
	Dir     string // --cache-dir; empty keeps the responses in memory only
	Bytes   int64  // --cache-size; zero for the folder's last size
	Memory  int64  // bytes of responses to keep in memory; zero for the store's default
	Offline bool
	Pinned  string // --release; empty follows the server
	// PinnedData is the Data of the pinned release, if the caller has asked the server.
	PinnedData string
	// NoEviction keeps every stored response. Those that do not fit into the folder are not stored.
	NoEviction bool
	// PrivateDir, if not empty, is a parent of Dir that must be this user's alone. The user has not asked for such a
	// Dir, so it does no harm: a fault in it is only a warning, and it is [upstream.MirrorConfig.Inherited].
	PrivateDir string
	// Patient makes requests wait for a slow server as long as its timeout allows, also for its release.
	Patient bool
	// OwnerCounts is [upstream.MirrorConfig.OwnerCounts].
	OwnerCounts bool

	// Upstream needs a Catalogue and a Logger. Open sets its Prefix, Tiers and Mirror.
	Upstream upstream.Config
	// NewTransport defaults to upstream.New.
	NewTransport func(upstream.Config) *upstream.Transport
}

// ParseURL returns the base URL in the form that identifies a server.
func ParseURL(raw string) (*url.URL, error) {
	base, err := url.Parse(raw)
	if err != nil || (base.Scheme != "http" && base.Scheme != "https") || base.Hostname() == "" || base.RawQuery != "" {
		return nil, cli.Configf("--upstream %q is not a base URL; write one like https://rest.ensembl.org",
			redact.URL(raw))
	}

	defaultPort := map[string]string{"http": ":80", "https": ":443"}[base.Scheme]
	host := strings.TrimSuffix(strings.ToLower(base.Host), defaultPort)
	return &url.URL{Scheme: base.Scheme, Host: host, Path: strings.TrimRight(base.Path, "/")}, nil
}

// A Mirror serves another server's API through a cache.
type Mirror struct {
	transport *upstream.Transport
	handler   http.Handler
	host      string // of the server; empty with --offline
	memory    *memory.Store
	folder    *cacheFolder // nil without --cache-dir
	logger    *slog.Logger
	patient   bool
	pending   atomic.Bool // the listeners have not yet heard of a release
	failure   chan error  // holds the first error of a listener

	mu        sync.Mutex // guards the fields below
	release   upstream.Release
	listeners []func(upstream.Release) error
}

// Open returns the mirror, after a first check of the release. The caller closes it.
func Open(ctx context.Context, c Config) (*Mirror, error) {
	var base *url.URL
	var err error
	if c.URL != "" {
		base, err = ParseURL(c.URL)
		if err != nil {
			return nil, err
		}
	}

	m := &Mirror{logger: c.Upstream.Logger, failure: make(chan error, 1), release: upstream.Release{Name: c.Pinned}}
	m.memory = memory.New(memory.Config{Bytes: c.Memory})
	m.patient = c.Patient

	if c.PrivateDir != "" {
		m.folder = openPrivateFolder(ctx, c, base)
	} else if c.Dir != "" {
		m.folder, err = openFolder(ctx, c, base, c.Offline)
		if err != nil {
			return nil, cli.Configf("--cache-dir %s: %w", c.Dir, err)
		}
	}

	tiers := tiered.Tiers{Memory: m.memory}
	if m.folder != nil {
		base, m.release = m.folder.server, m.folder.release
		tiers.Disk = m.folder.disk
	}
	m.pending.Store(m.release.Name == "" && !c.Offline)
	if !c.Offline {
		m.host = base.Hostname()
	}

	if c.NewTransport == nil {
		c.NewTransport = upstream.New
	}
	c.Upstream.Prefix, c.Upstream.Tiers = base.Path, tiers
	c.Upstream.Mirror = upstream.MirrorConfig{URL: base, Release: m.release, Changed: m.setRelease, Offline: c.Offline,
		Pinned: c.Pinned, OwnerCounts: c.OwnerCounts, Patient: c.Patient, Inherited: c.PrivateDir != ""}
	m.transport = c.NewTransport(c.Upstream)
	m.handler = upstream.NewHandler(upstream.HandlerConfig{URL: base, Transport: m.transport, Logger: m.logger})

	m.Check(ctx)
	return m, nil
}

// Host returns the server's hostname. It is empty if the mirror is offline.
func (m *Mirror) Host() string { return m.host }

// Transport returns the cache and queue in front of the server.
func (m *Mirror) Transport() *upstream.Transport { return m.transport }

// DiskStats describes the folder. It is zero without one.
func (m *Mirror) DiskStats() disk.Stats {
	if m.folder == nil {
		return disk.Stats{}
	}
	return m.folder.disk.Stats()
}

var _ origin.Mirror = (*Mirror)(nil)

// ServeHTTP serves the upstream server's API.
func (m *Mirror) ServeHTTP(w http.ResponseWriter, r *http.Request) { m.handler.ServeHTTP(w, r) }

// CountResponse is [upstream.Transport.CountResponse].
func (m *Mirror) CountResponse(answered bool) { m.transport.CountResponse(answered) }

// ReleasePending reports whether the server has not yet told its release.
func (m *Mirror) ReleasePending() bool { return m.pending.Load() }

// AwaitRelease makes the caller of a patient mirror wait until a slow server has told its release.
func (m *Mirror) AwaitRelease(ctx context.Context) {
	if m.patient && m.ReleasePending() {
		m.transport.AwaitRelease(ctx)
	}
}

// AwaitConnection returns when the server has accepted a connection or has failed, or when ctx ends.
func (m *Mirror) AwaitConnection(ctx context.Context) {
	for m.transport.Absent() && !m.transport.Down() && ctx.Err() == nil {
		m.Check(ctx)
	}
}

// Release returns the release that the mirror serves. Its name is empty while the release is unknown.
func (m *Mirror) Release() upstream.Release { return m.transport.Release() }

// OnRelease calls f with the current release, if it is known, and then with each new one. Requests to the server go on
// while f runs, but further checks of the release wait for it.
func (m *Mirror) OnRelease(f func(upstream.Release) error) error {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.listeners = append(m.listeners, f)
	if m.release.Name == "" {
		return nil
	}
	return f(m.release)
}

// Check asks the server for its release now. It returns quietly if the server is down or the mirror is offline.
func (m *Mirror) Check(ctx context.Context) { m.transport.CheckRelease(ctx) }

// Follow keeps the release in step with the upstream server until ctx ends or a listener fails.
func (m *Mirror) Follow(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go m.transport.FollowRelease(ctx)
	if m.host == "" && !m.folder.pinned {
		go m.folder.watchForRelease(ctx)
	}

	select {
	case err := <-m.failure:
		return err
	case <-ctx.Done():
		return nil
	}
}

func (m *Mirror) setRelease(r upstream.Release) {
	m.mu.Lock()
	defer m.mu.Unlock()
	defer m.pending.Store(false)

	if m.folder != nil {
		m.folder.remember(r)
	}

	if r.Name == "" {
		m.logger.Warn("the upstream server names no release at /info/data, so a new release will go unnoticed")
		return
	}
	if r.Name != m.release.Name {
		m.logger.Info("serving a release of the upstream server", "release", r.Name, "before", m.release.Name)
	}

	// A script may get answers of both releases, because it began before the server's answer.
	if m.patient && len(m.listeners) > 0 && m.release.Name != "" && r.Name != m.release.Name {
		m.logger.Warn("the upstream server has another release than the run began with; run the command again",
			"release", r.Name, "before", m.release.Name)
	}
	m.release = r

	for _, f := range m.listeners {
		if err := f(r); err != nil && len(m.failure) == 0 {
			m.failure <- err
		}
	}
}

// Close ends the checks of the release, and writes what is left to the folder.
func (m *Mirror) Close() {
	m.transport.Close()
	if m.folder == nil {
		return
	}

	if err := m.folder.disk.Close(); err != nil {
		m.logger.Warn("cannot close the cache folder", "error", err)
	}
}
