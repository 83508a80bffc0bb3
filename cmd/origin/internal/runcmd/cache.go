package runcmd

import (
	"context"
	"net"
	"net/http"
	"path/filepath"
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
	newFolder string // takes the place of the last release's folder, if it is set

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
	f := &cachedFolder{data: c.data, loadable: loadable(c.downloads, e, nil)}
	f.Folder = download.Folder{Edition: e, Dir: filepath.Join(c.downloads.Cache, e.Name()) + "/", InCache: true,
		Refresh: f.refresh}
	if c.newFolder != "" && e == (download.Edition{Release: download.LastRelease()}) {
		f.Dir, f.InCache = c.newFolder, false
	}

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
	data     *serve.LocalData
	loadable source.Loadable
	handler  atomic.Pointer[http.Handler]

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
	switch {
	case err != nil:
		return err
	case f.source != nil:
		return f.source.Refresh(ctx)

	case hasData:
		if f.source, err = f.data.OpenFolder(f.Dir, f.loadable); err != nil {
			return err
		}
		f.handler.Store(new(http.Handler(f.source.Handler)))

	case f.handler.Load() == nil:
		empty, err := source.Empty(f.data.Config(f.loadable), f.Release, f.HumanAssembly())
		f.handler.Store(new(http.Handler(empty)))
		return err
	}
	return nil
}
