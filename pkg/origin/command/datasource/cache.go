package datasource

import (
	"context"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/autoload"
	"mirrornet/pkg/origin/upstream/mirror"
	"mirrornet/pkg/protocol/apispec"
)

// openCache puts the download cache's folder before the upstream server. An empty genome stands for a folder that has no
// data yet. If Ensembl has published no dumps of the server's data, the source stays a plain mirror.
func (s *Source) openCache(ctx context.Context, cfg Flags, m *mirror.Mirror) error {
	edition, isPublished := s.editionOf(ctx, m, cfg.Upstream)
	if !isPublished {
		return nil
	}

	f := s.cacheFolder(edition)
	hasData, err := f.HasData()
	if mayGrow := err == nil && !cfg.Upstream.Offline; mayGrow { // the server answers in place of a faulty folder
		s.Cache, s.Name = &f, f.Dir
	}
	s.DB, cfg.DB = f.Dir, f.Dir

	if hasData {
		s.Name, f.Refresh = f.Dir, s.Refresh
		return s.OpenData(ctx, cfg)
	}

	if len(slices.Concat(cfg.Scores, cfg.variantFiles, cfg.referenceSets)) > 0 || cfg.VEP.Folder != "" {
		s.Config.Logger.Warn("your files are not used, because the cache has no genome of the server's release; " +
			"run once without --upstream")
	}
	if !cfg.Upstream.Offline {
		s.Config.Genome = genomedb.Empty(f.Release, f.HumanAssembly())
		f.Refresh = s.awaitData(cfg, &f)
	}
	return nil
}

// editionOf returns the upstream server's release and assembly. If the server does not tell them in time, its kept
// answers do, or else its name.
func (s *Source) editionOf(ctx context.Context, m *mirror.Mirror, flags UpstreamFlags) (autoload.Edition, bool) {
	// The mirror would log a deadline as the server's failure, although it may only be slow.
	brief, cancel := context.WithCancel(ctx)
	defer cancel()
	defer time.AfterFunc(compareTimeout, cancel).Stop()

	// A slow lookup of its name must not make a working server count as absent, and so start downloads.
	m.AwaitConnection(brief)

	// The server may have moved on from the release of the kept answers. That release's folder would then stand in the
	// way of all that only the server has.
	promise, isEnsembl := apispec.PromiseOf(m.Host())
	isPinned := promise.Release != 0 || flags.Release != 0
	if kept, _ := strconv.Atoi(m.Release().Name); kept < autoload.LastRelease() && !isPinned {
		m.Transport().AwaitRelease(brief)
	}

	species := listSpecies(brief, m, nil)
	if species == "" {
		species = listSpecies(ctx, m, http.Header{"Cache-Control": {"only-if-cached, max-stale"}})
	}

	release := m.Release()
	if release.Name != "" {
		promise.Release, _ = strconv.Atoi(release.Name) // 0 if it has no number
	}

	isUnnumbered := promise.Release == 0 && (species != "" || release.Name != "")
	edition, isPublished := autoload.EditionOf(promise)
	if !isPublished || isUnnumbered || release.Data == apispec.SampleData {
		return edition, false
	}

	if promise.Release == 0 && !isEnsembl {
		s.Config.Logger.Warn("--upstream has not told its release, so that is assumed; set --release",
			"release", edition.Release)
	}
	return edition.WithGRCh37(strings.Contains(species, `"assembly":"GRCh37`)), true
}

// listSpecies returns the upstream server's list of species as JSON, or "" if the request fails.
func listSpecies(ctx context.Context, m *mirror.Mirror, header http.Header) string {
	r := httptest.NewRequestWithContext(ctx, http.MethodGet, "/info/species?content-type="+apispec.JSON, nil)
	maps.Copy(r.Header, header)

	w := httptest.NewRecorder()
	m.ServeHTTP(w, r)
	if w.Code != http.StatusOK {
		return ""
	}
	return w.Body.String()
}

// awaitData returns [Source.Refresh] for a folder that has no data yet. It opens the folder after the first load.
func (s *Source) awaitData(cfg Flags, f *autoload.Folder) func(context.Context) error {
	var mu sync.Mutex // guards s.genome until opened is closed
	opened := make(chan struct{})

	s.tasks = append(s.tasks, func(ctx context.Context) error {
		select {
		case <-opened:
			return s.genome.Run(ctx)
		case <-ctx.Done():
			return nil
		}
	})
	s.closers = append(s.closers, func() {
		mu.Lock()
		defer mu.Unlock()

		if s.genome != nil {
			s.genome.Close()
		}
	})

	return func(ctx context.Context) error {
		mu.Lock()
		defer mu.Unlock()

		if s.genome != nil {
			return s.Refresh(ctx)
		}

		// The site may lack what was asked for.
		hasData, err := f.HasData()
		if !hasData {
			return err
		}

		genome, err := cfg.openGenome(ctx, s.Config.Logger)
		if err != nil {
			return err
		}
		if _, err := s.switchTo(ctx, genome.Current()); err != nil {
			genome.Close()
			return err
		}

		s.adopt(genome)
		close(opened)
		return nil
	}
}
