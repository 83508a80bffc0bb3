package serve

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/pflag"
	"golang.org/x/sync/errgroup"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/autoload"
	"mirrornet/pkg/origin/command/datasource"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/flaggroup"
	"mirrornet/pkg/util/observe"
)

// Local holds the data flags of origin serve, for a command that answers requests without listening.
type Local struct {
	cfg   config
	flags []*pflag.Flag
}

// Add declares the flags, and returns their groups for the help.
func (l *Local) Add(f *pflag.FlagSet) (groups []flaggroup.Group) {
	data := pflag.NewFlagSet("data", pflag.ContinueOnError)
	l.cfg.addDataFlags(data)
	data.Lookup("host").Usage = "`name` of a further source, whose flags follow; repeatable"

	// --offer and --site need a listener, and a script that asks for Ensembl's data must not get the sample.
	onlyForServe := []string{"offer", "site", "sample"}
	for _, group := range flagGroups {
		var names []string
		for name := range strings.FieldsSeq(group.Flags) {
			if flag := data.Lookup(name); flag != nil && !slices.Contains(onlyForServe, name) {
				f.AddFlag(flag)
				l.flags = append(l.flags, flag)
				names = append(names, name)
			}
		}

		if len(names) > 0 {
			groups = append(groups, flaggroup.Group{Title: group.Title, Flags: strings.Join(names, " ")})
		}
	}
	return groups
}

// Given reports whether the flags name any data.
func (l *Local) Given() bool { return l.cfg.sources.Given() }

// AllowDownloads prepares for data that arrives later. If --db has no data yet, it leaves that folder to the caller.
// answers is the folder for the answers of upstream servers.
func (l *Local) AllowDownloads(cacheFolder func(autoload.Edition) autoload.Folder, answers string) (newFolder string) {
	l.cfg.sources.CacheFolder = cacheFolder
	l.cfg.sources.KeepAnswersIn(answers)
	return l.cfg.sources.TakeNewFolder()
}

func (l *Local) Check() error {
	for _, flag := range l.flags {
		if flag.Changed && !l.Given() && l.cfg.sources.CacheFolder == nil {
			return cli.Usagef("--%[1]s has no effect on a server; add --db, --dsn or --upstream, or remove --%[1]s",
				flag.Name)
		}
	}
	return l.cfg.checkData()
}

// LocalData is the open data of a [Local].
type LocalData struct {
	Sources []*datasource.Source

	cfg    *config
	common origin.Config
	ctx    context.Context // ends with Close

	mu   sync.Mutex
	open []*datasource.Source // with those of OpenFolder

	following     sync.WaitGroup
	stopFollowing context.CancelFunc
	stopGovernor  func()
}

// Open opens the data, and follows its changes until Close.
func (l *Local) Open(ctx context.Context, logger *slog.Logger) (_ *LocalData, err error) {
	observe.SetDefault(logger)

	governor, stopGovernor := l.cfg.memory.Govern()
	d := &LocalData{cfg: &l.cfg, common: l.cfg.common(governor, logger), stopGovernor: stopGovernor}
	d.common.DeferExamples = true // few commands ask for documentation
	d.ctx, d.stopFollowing = context.WithCancel(ctx)

	l.cfg.sources.IsPatient = true
	d.Sources, err = l.cfg.sources.Open(d.ctx, d.common, l.cfg.memory.Bytes())
	d.open = slices.Clone(d.Sources)
	if err != nil {
		d.Close()
		return nil, err
	}

	for _, s := range d.Sources {
		d.follow(s)
	}
	return d, nil
}

func (d *LocalData) follow(s *datasource.Source) {
	tasks, ctx := errgroup.WithContext(d.ctx)
	s.Follow(ctx, tasks)

	d.following.Go(func() {
		if err := tasks.Wait(); err != nil && d.ctx.Err() == nil {
			d.common.Logger.Error("changes of the data are no longer followed", "err", err)
		}
	})
}

// Config returns the settings for a further origin, which shares the limits and the memory of the others.
func (d *LocalData) Config(loadable datasource.Loadable) origin.Config {
	c := d.common
	c.Loadable, c.Metrics = loadable, observe.NewMetrics("origin", "")
	return c
}

// OpenFolder opens a data folder that no flag names, and follows its changes until Close.
func (d *LocalData) OpenFolder(dir string, loadable datasource.Loadable) (*datasource.Source, error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	s, err := d.cfg.sources.OpenFolder(d.ctx, dir, d.Config(loadable), d.cfg.memory.Bytes())
	if err := cmp.Or(err, d.ctx.Err()); err != nil {
		s.Close()
		return nil, err
	}

	d.open = append(d.open, s)
	d.follow(s)
	return s, nil
}

func (d *LocalData) Close() {
	d.stopFollowing()

	d.mu.Lock()
	defer d.mu.Unlock()

	d.following.Wait()
	for _, s := range d.open {
		s.Close()
	}
	d.stopGovernor()
}
