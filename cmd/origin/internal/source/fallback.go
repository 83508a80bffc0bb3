package source

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"mirrornet/cmd/origin/internal/download"
	"mirrornet/cmd/origin/internal/mirror"
	"mirrornet/pkg/apispec"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/ensembl/all"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/upstream"
)

// compareTimeout limits how long start-up and a switch of files wait for the upstream server.
const compareTimeout = 10 * time.Second

// noForwardFlag lists the endpoints whose requests stay on the machine.
type noForwardFlag []string

func (n *noForwardFlag) add(f *pflag.FlagSet) {
	const usage = "comma-separated `endpoints` whose requests never go to --upstream, such as vep,variant_recoder"

	f.Func("no-forward", usage, func(names string) error {
		for name := range strings.SplitSeq(names, ",") {
			name = strings.ToLower(strings.Trim(name, " /"))
			if !slices.Contains(*n, name) {
				*n = append(*n, name)
			}
		}
		return nil
	})
}

func (n noForwardFlag) check(hasUpstream bool) error {
	if len(n) > 0 && !hasUpstream {
		return cli.Usagef("--no-forward requires --upstream; without it, no request leaves the machine")
	}

	if err := origin.CheckNoForward(all.Modules(), n); err != nil {
		return cli.Usagef("--no-forward: %v", err)
	}
	return nil
}

// openCache opens the cache's folder for the upstream server's release and assembly. In an outage, the server's name
// tells them, and an empty genome lets a run start without that folder.
func (s *Source) openCache(ctx context.Context, cfg Flags, m *mirror.Mirror) error {
	asking, cancel := context.WithTimeout(ctx, compareTimeout)
	defer cancel()
	species := httptest.NewRecorder()
	m.ServeHTTP(species, httptest.NewRequestWithContext(asking, "GET", "/info/species?content-type="+apispec.JSON, nil))

	promise, isEnsembl := apispec.PromiseOf(m.Host())
	isDown := species.Code != http.StatusOK || asking.Err() != nil
	if name := m.Release().Name; name != "" {
		promise.Release, _ = strconv.Atoi(name) // 0 if it has no number
	}

	edition, isPublished := download.EditionOf(promise)
	if !isPublished || m.Release().Data == apispec.SampleData || (promise.Release == 0 && !isDown) {
		return nil
	}

	f := s.cacheFolder(edition.WithGRCh37(strings.Contains(species.Body.String(), `"assembly":"GRCh37`)))
	if hasData, _ := f.HasData(); hasData { // the server answers in place of a faulty folder
		if !isEnsembl && promise.Release == 0 {
			s.Config.Logger.Warn("--upstream is down, so its release is assumed; set --release", "release", f.Release)
		}

		s.Name, cfg.DB = f.Dir, f.Dir
		return s.OpenData(ctx, cfg)
	}

	if len(slices.Concat(cfg.Scores, cfg.variantFiles, cfg.referenceSets)) > 0 || cfg.VEP.Folder != "" {
		s.Config.Logger.Warn("your files are not used, because the cache has no genome of the server's release; " +
			"run once without --upstream")
	}
	if isDown && !cfg.Upstream.Offline {
		s.Config.Genome = genomedb.Empty(f.Release, f.HumanAssembly())
	}
	return nil
}

// openFallback puts the upstream server behind the local data, which is open.
func (s *Source) openFallback(ctx context.Context, m *mirror.Mirror) error {
	s.Config.Fallback = m
	h, err := origin.New(s.Config)
	if err != nil {
		return err
	}
	s.Handler = h

	err = m.OnRelease(func(r upstream.Release) error {
		h.SetFallbackRelease(r.Name, r.Data, r.Others)
		return nil
	})
	if err != nil {
		return err
	}

	compareWithUpstream(ctx, m, h, s.Config.Genome)
	s.tasks = append(s.tasks, m.Follow, h.FollowFallback)
	return nil
}

// switchTo serves a new state of the local data.
func (s *Source) switchTo(ctx context.Context, next *genomedb.Registry) (<-chan struct{}, error) {
	if m, hasUpstream := s.Config.Fallback.(*mirror.Mirror); hasUpstream {
		compareWithUpstream(ctx, m, s.Handler, next)
	}
	s.warnOfScores(ctx, next)
	return s.Handler.Switch(ctx, next)
}

// compareWithUpstream tells the handler what the upstream server has of a genome's species. The handler logs those that
// have another release or assembly there.
func compareWithUpstream(ctx context.Context, m *mirror.Mirror, h *origin.Handler, genome *genomedb.Registry) {
	ctx, cancel := context.WithTimeout(ctx, compareTimeout)
	defer cancel()

	differs := h.CheckFallback(ctx, genome) != nil
	if differs { // the server may have moved to this release since the mirror's last check
		m.Check(ctx)
		_ = h.CheckFallback(ctx, genome)
	}
}
