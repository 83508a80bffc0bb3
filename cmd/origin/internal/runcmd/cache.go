package runcmd

import (
	"context"
	"net"
	"net/http"
	"sync"
	"sync/atomic"

	"mirrornet/cmd/origin/internal/download"
	"mirrornet/cmd/origin/internal/hostroute"
	"mirrornet/cmd/origin/internal/proxy"
	"mirrornet/cmd/origin/internal/serve"
	"mirrornet/cmd/origin/internal/source"
	"mirrornet/pkg/apispec"
)

// caches serves the folders of the user's cache, each from its first request on.
type caches struct {
	ctx       context.Context
	downloads *download.Run
	data      *serve.LocalData
	flags     downloadFlags

	mu      sync.Mutex
	known   map[download.Edition]*hostroute.Cache
	closers []func()
}

func (c *caches) cacheFor(p apispec.Promise) *hostroute.Cache {
	edition, isPublished := download.EditionOf(p)
	if !isPublished {
		return nil
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	if c.known[edition] == nil {
		c.known[edition] = c.serve(edition)
	}
	return c.known[edition]
}

func (c *caches) serve(e download.Edition) *hostroute.Cache {
	f := &cachedFolder{Folder: c.flags.cacheFolder(e), run: c}
	f.Refresh = f.refresh

	dial, stop := proxy.ServeInMemory(f)
	c.closers = append(c.closers, stop)
	transport := &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: 64,
		DialContext: func(context.Context, string, string) (net.Conn, error) { return dial(), nil }}

	return &hostroute.Cache{Name: f.Dir, Release: e.Release, Human: e.HumanAssembly(), Transport: transport,
		Supply: supply(c.downloads, &f.Folder), Open: sync.OnceValue(func() error { return f.refresh(c.ctx) })}
}

func (c *caches) close() {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, stop := range c.closers {
		stop()
	}
}

// A cachedFolder answers from a folder that may not exist yet.
type cachedFolder struct {
	download.Folder
	run     *caches
	handler atomic.Pointer[http.Handler]

	mu     sync.Mutex
	source *source.Source // nil until the folder has data
}

func (f *cachedFolder) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	(*f.handler.Load()).ServeHTTP(w, r)
}

func (f *cachedFolder) refresh(ctx context.Context) error {
	f.mu.Lock()
	defer f.mu.Unlock()

	hasData, err := f.HasData()
	offered := loadable(f.run.downloads, f.Edition, nil, hasData)
	switch {
	case err != nil:
		return err
	case f.source != nil && !f.run.flags.hasVEPCache: // which is matched only with the species at hand
		return f.source.Refresh(ctx)

	case hasData:
		if f.source, err = f.run.data.OpenFolder(f.Dir, offered); err != nil {
			return err
		}
		f.handler.Store(new(http.Handler(f.source.Handler)))

	case f.handler.Load() == nil:
		empty, err := source.Empty(f.run.data.Config(offered), f.Release, f.HumanAssembly())
		f.handler.Store(new(http.Handler(empty)))
		return err
	}
	return nil
}
