package source

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"golang.org/x/sync/errgroup"

	"mirrornet/cmd/origin/internal/mirror"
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

// openFallback puts the upstream server behind the local data, which is open.
func (s *Source) openFallback(ctx context.Context, m *mirror.Mirror) error {
	s.Config.Fallback = m.Handler()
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

	s.genome.Switch = func(ctx context.Context, next *genomedb.Registry) (<-chan struct{}, error) {
		compareWithUpstream(ctx, m, h, next)
		return h.Switch(ctx, next)
	}

	s.follow = func(ctx context.Context, _ *origin.Handler) error {
		g, ctx := errgroup.WithContext(ctx)
		g.Go(func() error { return m.Follow(ctx) })
		g.Go(func() error { return h.FollowFallback(ctx) })
		g.Go(func() error { return s.genome.Run(ctx) })
		return g.Wait()
	}
	return nil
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
