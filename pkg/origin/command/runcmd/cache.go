package runcmd

import (
	"context"
	"net"
	"net/http"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/origin/autoload"
	"mirrornet/pkg/origin/command/datasource"
	"mirrornet/pkg/origin/command/serve"
	"mirrornet/pkg/origin/intercept/hostroute"
	"mirrornet/pkg/origin/intercept/proxy"
	"mirrornet/pkg/protocol/apispec"
)

// caches serves the folders of the user's cache, each from its first request on.
type caches struct {
	ctx       context.Context
	downloads *autoload.Run
	data      *serve.LocalData
	flags     downloadFlags

	mu      sync.Mutex
	known   map[autoload.Edition]*hostroute.Cache
	closers []func()
}

func (c *caches) cacheFor(p apispec.Promise) *hostroute.Cache {
	edition, isPublished := autoload.EditionOf(p)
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

func (c *caches) serve(e autoload.Edition) *hostroute.Cache {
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
	autoload.Folder
	run     *caches
	handler atomic.Pointer[http.Handler]

	mu     sync.Mutex
	source *datasource.Source // nil until the folder has data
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
		empty, err := datasource.Empty(f.run.data.Config(offered), f.Release, f.HumanAssembly())
		f.handler.Store(new(http.Handler(empty)))
		return err
	}
	return nil
}
