package serve

import (
	"context"
	"log/slog"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"golang.org/x/sync/errgroup"

	"mirrornet/cmd/internal/flaggroup"
	"mirrornet/cmd/origin/internal/source"
	"mirrornet/pkg/cli"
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
	data.Lookup("db").Usage = "data folder or genome file"
	data.Lookup("host").Usage = "`name` of a further source, whose flags follow; repeatable"

	needsListener := []string{"offer", "site"}
	for _, group := range flagGroups {
		var names []string
		for name := range strings.FieldsSeq(group.Flags) {
			if flag := data.Lookup(name); flag != nil && !slices.Contains(needsListener, name) {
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

// Given reports whether the flags name any data. The sample genome never stands in for it.
func (l *Local) Given() bool { return l.cfg.sources.Given() }

func (l *Local) Check() error {
	for _, flag := range l.flags {
		if flag.Changed && !l.Given() {
			return cli.Usagef("--%[1]s has no effect on a server; add --db, --dsn or --upstream, or remove --%[1]s",
				flag.Name)
		}
	}
	return l.cfg.checkData()
}

// LocalData is the open data of a [Local].
type LocalData struct {
	Sources []*source.Source

	following     errgroup.Group
	stopFollowing context.CancelFunc
	stopGovernor  func()
}

// Open opens the data, and follows its changes until Close.
func (l *Local) Open(ctx context.Context, logger *slog.Logger) (_ *LocalData, err error) {
	slog.SetDefault(logger) // for packages that use the default logger

	governor, stopGovernor := l.cfg.memory.Govern()
	d := &LocalData{stopGovernor: stopGovernor}
	ctx, d.stopFollowing = context.WithCancel(ctx)

	if d.Sources, err = l.cfg.sources.Open(ctx, l.cfg.common(governor, logger), l.cfg.memory.Bytes()); err != nil {
		d.Close()
		return nil, err
	}

	for _, s := range d.Sources {
		s.Follow(ctx, &d.following)
	}
	go func() {
		if err := d.following.Wait(); err != nil && ctx.Err() == nil {
			logger.Error("changes of the data are no longer followed", "err", err)
		}
	}()
	return d, nil
}

func (d *LocalData) Close() {
	d.stopFollowing()
	_ = d.following.Wait() // Open has logged a failure

	for _, s := range d.Sources {
		s.Close()
	}
	d.stopGovernor()
}
