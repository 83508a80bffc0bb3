package datasource

import (
	"context"
	"sync"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/autoload"
	"mirrornet/pkg/origin/ensembl/all"
)

// Loadable is the type of [origin.Config.Loadable].
type Loadable = func(ctx context.Context, division string) ([]string, error)

// SetLoadable makes an open source offer further species.
func (s *Source) SetLoadable(list Loadable) { s.loadable.Store(&list) }

func (s *Source) listLoadable(ctx context.Context, division string) ([]string, error) {
	if list := s.loadable.Load(); list != nil {
		return (*list)(ctx, division)
	}
	return nil, nil
}

// TakeNewFolder removes --db and returns it, if it belongs to the only source and names a data folder without databases.
func (l *List) TakeNewFolder() (dir string) {
	dir = l.current.DB
	isAlone := len(l.complete) == 0 && !l.current.follow.given() && l.current.Server.DSN == ""
	if dir == "" || !isAlone || !folder.Is(dir) || !autoload.IsNew(dir) {
		return ""
	}

	l.current.DB = ""
	return dir
}

// OpenFolder opens a folder of the cache. The caller closes the source, even after an error.
func (l *List) OpenFolder(ctx context.Context, dir string, common origin.Config, memory int64) (*Source, error) {
	flags := l.defaults
	if !l.current.HasLocal() {
		flags = l.current
		flags.Upstream, flags.noForward = l.defaults.Upstream, nil
	}
	flags.DB, flags.onCache = dir, true

	s := &Source{Name: dir, Config: common, memory: memory}
	return s, s.open(ctx, flags)
}

// Empty returns a handler without data, whose refusals tell what to load.
func Empty(common origin.Config, release int, humanAssembly string) (*origin.Handler, error) {
	common.Modules, common.Genome = all.Modules(), genomedb.Empty(release, humanAssembly)
	return origin.New(common)
}

// Refresh returns when a followed source serves all that its data folder holds now.
func (s *Source) Refresh(ctx context.Context) error {
	snapshot, err := folder.Open(s.DB)
	if err != nil {
		return err
	}
	wanted := snapshot.Manifest.Serial
	snapshot.Close()

	for now := s.switches.latest(); now.serial < wanted; {
		s.genome.askToReload()

		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-now.outdated:
		}

		now = s.switches.latest()
		if now.err != nil {
			return now.err
		}
	}
	return nil
}

// switches holds the result of the latest attempt to switch to new data.
type switches struct {
	mu   sync.Mutex
	last switchResult
}

type switchResult struct {
	serial   int64 // of the manifest that is served
	err      error
	outdated chan struct{} // closed by the next attempt
}

func (s *switches) record(serial int64, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.last.outdated != nil {
		close(s.last.outdated)
	}
	s.last = switchResult{serial, err, make(chan struct{})}
}

func (s *switches) latest() switchResult {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.last
}

// failing reports whether the latest data is not served.
func (s *switches) failing() bool { return s.latest().err != nil }
