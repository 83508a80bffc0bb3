package datasource

import (
	"context"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/autoload"
	"mirrornet/pkg/util/cli"
)

// List collects the sources of a command line. Each --host starts a new one.
type List struct {
	// CacheFolder is set under --download. The cache then takes the place of a missing --db.
	CacheFolder func(autoload.Edition) autoload.Folder
	// IsPatient is set by origin run, whose script wants a whole answer more than a prompt one. See [mirror.Config].
	IsPatient bool
	// OnFirstPull may be nil.
	OnFirstPull FirstPullFunc
	// ServesArchives is set by origin serve. Other commands use an archive only if a --db names it.
	ServesArchives bool

	complete []Flags
	current  Flags // the flags write here
	defaults Flags
}

var hostname = regexp.MustCompile(`^[a-z0-9_-]+(\.[a-z0-9_-]+)*$`)

func (l *List) Add(f *pflag.FlagSet) {
	ofSource := pflag.NewFlagSet("source", pflag.ContinueOnError)
	l.current.add(ofSource)
	f.AddFlagSet(ofSource)

	l.defaults = l.current
	f.Func("host", "comma-separated `hostnames` that get the source named after this flag; repeatable", l.startHost)

	var names []string
	ofSource.VisitAll(func(flag *pflag.Flag) { names = append(names, flag.Name) })
	cli.MarkSection(f.Lookup("host"), names...)
}

func (l *List) startHost(names string) error {
	if !reflect.DeepEqual(l.current, l.defaults) {
		l.complete = append(l.complete, l.current)
	}
	l.current = l.defaults

	for name := range strings.SplitSeq(names, ",") {
		name = strings.ToLower(strings.TrimSuffix(strings.TrimSpace(name), "."))
		if !hostname.MatchString(name) {
			return fmt.Errorf("%q is not a hostname; write one like grch37.example.org, without a scheme or port", name)
		}
		if slices.ContainsFunc(l.all(), func(s Flags) bool { return slices.Contains(s.hosts, name) }) {
			return fmt.Errorf("%s is named twice; give each hostname one source", name)
		}
		l.current.hosts = append(l.current.hosts, name)
	}

	l.current.site = "https://" + l.current.hosts[0]
	return nil
}

// all returns the sources. The first one also serves every hostname that has no source.
func (l *List) all() []Flags { return append(slices.Clone(l.complete), l.current) }

// KeepAnswersIn gives each --upstream without --cache-dir a folder below dir, which is for this user alone.
func (l *List) KeepAnswersIn(dir string) {
	for i := range l.complete {
		l.complete[i].Upstream.keepAnswersIn(dir)
	}
	l.current.Upstream.keepAnswersIn(dir)
}

// Given reports whether the flags name any data.
func (l *List) Given() bool { return slices.ContainsFunc(l.all(), Flags.given) }

func (l *List) Check() error {
	for i, s := range l.all() {
		s.onCache = l.CacheFolder != nil && !s.HasLocal()

		switch {
		case s.onCache && !s.given() && s.Upstream.Release != 0:
			return cli.Usagef("--release has no effect on the cache, where the hostname selects the data; remove it")
		case s.onCache && i == len(l.complete): // its files are for all folders of the cache
		case !s.given() && len(s.hosts) > 0:
			return cli.Usagef("--host %s has no source; write --db, --dsn or --upstream after it", s.hosts[0])
		case !s.given() && len(l.complete) > 0:
			return cli.Usagef("the flags before the first --host have no source; " +
				"add --db, --dsn or --upstream, or move flags such as --site after their --host")
		}
		if err := s.check(); err != nil {
			return s.withHost(err)
		}
	}
	return nil
}

// Open opens all sources. The handler of the first passes requests on to the others by hostname. The caller closes the
// sources, even after an error. The mirrors among them share a quarter of memory.
func (l *List) Open(ctx context.Context, common origin.Config, memory int64) ([]*Source, error) {
	var mirrors int64
	for _, flags := range l.all() {
		if flags.Upstream.given() {
			mirrors++
		}
	}

	var opened []*Source
	byHost := map[string]*origin.Handler{}
	for i, flags := range slices.Backward(l.all()) {
		flags.onCache = l.CacheFolder != nil && !flags.HasLocal()
		if flags.onCache { // its folders are opened late, and a faulty file must not cost a download
			var trial Source
			defer trial.Close()

			if err := trial.openFiles(ctx, flags, new(genome)); err != nil {
				return opened, err
			}
			if !flags.given() {
				continue
			}
		}

		flags.Upstream.isPatient = l.IsPatient
		flags.Upstream.memory = memory / 4 / max(mirrors, 1)
		s := &Source{Name: flags.name(), Config: common, memory: memory, onFirstPull: l.OnFirstPull,
			cacheFolder: l.CacheFolder, servesArchives: l.ServesArchives}
		opened = slices.Insert(opened, 0, s)

		if len(l.complete) > 0 {
			s.labels = map[string]string{"host": strings.Join(flags.hosts, ",")}
		}
		if len(flags.hosts) > 0 {
			s.Config.Logger = common.Logger.With("host", flags.hosts[0])
		}
		if l.CacheFolder != nil {
			s.Config.Loadable = s.listLoadable
		}
		if i == 0 {
			s.Config.Hosts = byHost
		}

		if err := s.open(ctx, flags); err != nil {
			return opened, flags.withHost(err)
		}
		if i > 0 {
			for _, name := range flags.hosts {
				byHost[name] = s.Handler
			}
		}
	}
	return opened, nil
}

// withHost adds the source's hostname to an error.
func (cfg Flags) withHost(err error) error {
	if len(cfg.hosts) == 0 {
		return err
	}
	return fmt.Errorf("--host %s: %w", cfg.hosts[0], err)
}
