package datasource

import (
	"context"
	"fmt"
	"reflect"
	"time"

	"github.com/spf13/pflag"

	"mirrornet/pkg/origin/flagvalue"
	"mirrornet/pkg/origin/replica"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/duration"
	"mirrornet/pkg/util/words"
)

const (
	defaultFollowInterval = 5 * time.Second
	minFollowInterval     = 100 * time.Millisecond
)

// followFlags are --follow and the flags that belong to it.
type followFlags struct {
	sources []string
	every   time.Duration
	pull    replica.Flags
}

func (cfg *followFlags) add(f *pflag.FlagSet) {
	f.Func("follow", "keep --db a replica of the published folder at this `URL`, as origin pull does; repeatable",
		flagvalue.AppendTo(&cfg.sources))
	duration.Var(f, &cfg.every, "follow-interval", defaultFollowInterval, "how often --follow looks for a publication")
	cfg.pull.Add(f)
}

func (cfg followFlags) given() bool { return len(cfg.sources) > 0 }

func (cfg followFlags) check(db string) error {
	switch {
	case !cfg.given() && !reflect.DeepEqual(cfg, followFlags{every: defaultFollowInterval}):
		return cli.Usagef("--public-key, --species, --kinds, --archives, --bandwidth, --connections and " +
			"--follow-interval require --follow URL")
	case !cfg.given():
		return nil
	case db == "":
		return cli.Usagef("--follow requires --db DIR, the folder of the replica")
	case cfg.every < minFollowInterval:
		return cli.Configf("--follow-interval %v: write %v or more", words.Setting(cfg.every),
			words.Setting(minFollowInterval))
	}

	_, err := cfg.pull.Config(db, cfg.sources)
	return err
}

// A FirstPullFunc is called before a replica without data begins to pull. Its error ends the start.
type FirstPullFunc func(progress func() apispec.Pull) error

// openReplica makes the source follow a published folder. If --db cannot be served yet, it waits for the first pull.
func (s *Source) openReplica(ctx context.Context, cfg Flags) error {
	config, err := cfg.follow.pull.Config(cfg.DB, cfg.follow.sources)
	if err != nil {
		return err
	}

	follower := replica.NewFollower(config, cfg.follow.every, s.Config.Logger)
	if s.onFirstPull != nil && !follower.HasData() {
		err := s.onFirstPull(func() apispec.Pull {
			now := follower.Status()
			failing := now.Failing && !now.Pulling // a source that started a moment later must not mark the whole pull
			return apispec.Pull{Serial: now.Serial, Done: now.Done, Total: now.Total, Failing: failing, Error: now.Error}
		})
		if err != nil {
			return err
		}
	}

	err = follower.Prepare(ctx)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		return fmt.Errorf("--follow: %w", err)
	}

	s.puller = follower
	s.tasks = append(s.tasks, follower.Run)
	s.Config.IsOwnPull = follower.HasSent
	s.Config.Pull = func() (apispec.Pull, bool) {
		now := follower.Status()
		pull := apispec.Pull{Serial: now.Serial, Done: now.Done, Total: now.Total, Failing: now.Failing, Error: now.Error}

		// The replica has pulled a publication that it cannot serve.
		if err := s.switches.latest().err; err != nil && !pull.Failing {
			pull.Failing, pull.Error = true, err.Error()
		}
		return pull, now.Pulling || pull.Failing
	}
	return nil
}
