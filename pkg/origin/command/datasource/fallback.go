package datasource

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/origin/upstream/mirror"
	"mirrornet/pkg/util/cli"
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

	s.compareWithUpstream(ctx, m, s.Config.Genome)
	s.tasks = append(s.tasks, m.Follow, h.FollowFallback)
	return nil
}

// switchTo serves a new state of the local data.
func (s *Source) switchTo(ctx context.Context, next *genomedb.Registry) (<-chan struct{}, error) {
	if m, hasUpstream := s.Config.Upstream.(*mirror.Mirror); hasUpstream {
		s.compareWithUpstream(ctx, m, next)
	}
	s.warnOfScores(ctx, next)
	return s.Handler.Switch(ctx, next)
}

// compareWithUpstream tells the handler what the upstream server has of a genome's species. The handler logs those that
// have another release or assembly there.
func (s *Source) compareWithUpstream(ctx context.Context, m *mirror.Mirror, genome *genomedb.Registry) {
	// The cache's folder was chosen to fit the server, so the comparison can wait for a request that needs it.
	if s.Cache != nil {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, compareTimeout)
	defer cancel()

	differs := s.Handler.CheckFallback(ctx, genome) != nil
	if differs { // the server may have moved to this release since the mirror's last check
		m.Check(ctx)
		_ = s.Handler.CheckFallback(ctx, genome)
	}
}
