package catalogue

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/cachekey"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/status"
	"mirrornet/pkg/writefile"
)

const (
	pollInterval  = 5 * time.Second
	retryInterval = 500 * time.Millisecond // while there is no catalogue, or a rollback is pending
	minInterval   = 100 * time.Millisecond // between polls triggered by PollNow
	pollTimeout   = 2 * time.Second
	fileName      = "catalogue.json" // in the state folder and in memcached
)

// Copies stores named blobs in memcached. A node that restarts while its origins are down finds the last catalogue
// there.
type Copies interface {
	GetBlob(ctx context.Context, name string) ([]byte, bool)
	PutBlob(ctx context.Context, name string, data []byte)
}

// Settings are the fields of edge.Config that a [Keeper] reads.
type Settings struct {
	State  string // folder for the saved catalogue; may be empty
	Copies Copies // may be nil
	Logger *slog.Logger
	Now    func() time.Time
}

// Config configures a [Keeper].
type Config struct {
	Settings func() Settings // called at each use
	Fetcher  *fetch.Client
	// Origins and Peers return the sources to poll. Peers are only polled while there is no catalogue.
	Origins, Peers func() []fetch.Source
	Changed        func() // called after a different catalogue was installed
}

// Keeper holds the current catalogue. It is safe for concurrent use.
type Keeper struct {
	Config
	current  atomic.Pointer[Version]
	wake     chan struct{} // holds one pending PollNow
	editions editions
}

// New returns a Keeper without a catalogue.
func New(c Config) *Keeper { return &Keeper{Config: c, wake: make(chan struct{}, 1)} }

// Current returns the catalogue in use, or nil.
func (c *Keeper) Current() *Version { return c.current.Load() }

// Version is one parsed catalogue. It is immutable.
type Version struct {
	Index *apispec.Index
	Keys  *cachekey.Keys
	Text  []byte // the JSON as published
	Hash  string
	etag  string // the source's ETag
	from  string
	since time.Time

	canaries []apispec.Canary
}

// Keys returns the current catalogue's key builder, or nil.
func (c *Keeper) Keys() *cachekey.Keys {
	if s := c.current.Load(); s != nil {
		return s.Keys
	}
	return nil
}

// Canaries returns the probe targets, one per endpoint class, or nil without a catalogue.
func (c *Keeper) Canaries() []apispec.Canary {
	if s := c.current.Load(); s != nil {
		return s.canaries
	}
	return nil
}

// Install parses text and makes it the current catalogue.
func (c *Keeper) Install(text []byte, etag, from string) error {
	cfg := c.Settings()
	spec, err := apispec.Decode(bytes.NewReader(text))
	if err != nil {
		return err
	}
	ix, err := apispec.NewIndex(spec)
	if err != nil {
		return err
	}
	s := &Version{Index: ix, Keys: cachekey.New(ix), Text: text, Hash: spec.Hash(), etag: etag, from: from,
		since: cfg.Now(), canaries: spec.Canaries()}
	if !c.editions.accept(c.current.Load(), s, cfg.Now()) {
		return errEarlierData
	}
	if old := c.current.Load(); old != nil && old.Hash == s.Hash {
		s.since = old.since
	} else {
		defer c.Changed() // after the Store below
		cfg.Logger.Info("catalogue in use", "hash", s.Hash, "release", spec.Release, "endpoints", len(spec.Endpoints),
			"fingerprint", s.fingerprint(), "from", from)
	}
	c.current.Store(s)
	return nil
}

// Restore loads the catalogue that an earlier run saved.
func (c *Keeper) Restore() {
	cfg := c.Settings()
	if cfg.State != "" {
		path := filepath.Join(cfg.State, fileName)
		text, err := os.ReadFile(path)
		if err == nil {
			err = c.Install(text, "", "state folder")
		}
		if err == nil {
			return
		}
		if !os.IsNotExist(err) {
			cfg.Logger.Warn("the saved catalogue is invalid and will be replaced", "file", path, "error", err)
		}
	}
	if cfg.Copies == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), pollTimeout)
	defer cancel()
	if text, ok := cfg.Copies.GetBlob(ctx, fileName); ok {
		if err := c.Install(text, "", "memcached"); err != nil {
			cfg.Logger.Warn("the catalogue in memcached is invalid", "error", err)
		}
	}
}

// save writes the current catalogue to memcached and the state folder.
func (c *Keeper) save(ctx context.Context) {
	cfg := c.Settings()
	s := c.current.Load()
	if cfg.Copies != nil {
		cfg.Copies.PutBlob(ctx, fileName, s.Text)
	}
	if cfg.State == "" {
		return
	}
	path := filepath.Join(cfg.State, fileName)
	if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, s.Text) {
		return
	}
	if err := writefile.Replace(path, s.Text, 0o644); err != nil {
		cfg.Logger.Warn("cannot save the catalogue", "file", path, "error", err)
	}
}

// Run polls for the catalogue until ctx ends.
func (c *Keeper) Run(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for last := (time.Time{}); ; last = time.Now() {
		select {
		case <-timer.C:
		case <-c.wake:
			if delay := minInterval - time.Since(last); delay > 0 { // origins with different releases would cause a busy loop
				timer.Reset(delay)
				select {
				case <-timer.C:
				case <-ctx.Done():
					return
				}
			}
		case <-ctx.Done():
			return
		}
		if !c.Poll(ctx, c.Origins()) && c.Current() == nil {
			c.Poll(ctx, c.Peers())
		}
		if c.current.Load() == nil || c.editions.waiting() {
			timer.Reset(retryInterval)
		} else {
			timer.Reset(pollInterval)
		}
	}
}

// PollNow makes Run poll without waiting for the interval.
func (c *Keeper) PollNow() {
	select {
	case c.wake <- struct{}{}:
	default: // a poll is already pending
	}
}

// Poll installs the catalogue of the first source that has one, and reports whether any did.
func (c *Keeper) Poll(ctx context.Context, sources []fetch.Source) bool {
	for _, s := range sources {
		err := c.download(ctx, s)
		if err == nil || err == errEarlierData {
			return true
		}
		if ctx.Err() != nil {
			return false
		}
		c.Settings().Logger.Debug("no catalogue", "source", s.Name, "error", err)
	}
	return false
}

func (c *Keeper) download(ctx context.Context, s fetch.Source) error {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout+2*s.Latency)
	defer cancel()
	h := http.Header{"Accept": {apispec.JSON}}
	old := c.current.Load()
	if old != nil && old.etag != "" && old.from == s.Name {
		h.Set("If-None-Match", old.etag)
	}
	a, err := c.Fetcher.Do(ctx, []fetch.Source{s}, fetch.Request{Method: http.MethodGet, Target: apispec.WellKnown,
		Header: h, Repeatable: true})
	if err != nil {
		return err
	}
	defer a.Response.Body.Close()
	switch a.Response.StatusCode {
	case http.StatusNotModified:
		c.editions.confirm()
		return nil
	case http.StatusOK:
	default:
		return fmt.Errorf("%s%s returned status %d", s.Name, apispec.WellKnown, a.Response.StatusCode)
	}
	text, err := io.ReadAll(io.LimitReader(a.Response.Body, apispec.MaxBytes+1))
	if err != nil {
		return err
	}
	if err := c.Install(text, a.Response.Header.Get("ETag"), s.Name); err != nil {
		return err
	}
	c.save(ctx)
	return nil
}

// Summary describes the catalogue for a status report. It returns nil if s is nil.
func (s *Version) Summary() *status.Catalogue {
	if s == nil {
		return nil
	}
	c := s.Index.Catalogue()
	return &status.Catalogue{Title: c.Title, Hash: s.Hash, Release: c.Release, Endpoints: len(c.Endpoints), Since: s.since}
}

// Notice triggers a poll if tag, which an origin sent to a health probe, is not that of the current catalogue.
func (c *Keeper) Notice(tag string) {
	if s := c.Current(); s != nil && tag != "" && tag != cmp.Or(strings.Trim(s.etag, `"`), s.Hash) {
		c.PollNow()
	}
}
