package runcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/origin/autoload"
	"mirrornet/pkg/origin/command/datasource"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/origin/intercept/hostroute"
	"mirrornet/pkg/origin/intercept/proxy"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/bytesize"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/flaggroup"
	"mirrornet/pkg/util/redact"
)

// downloadFlags are --download and the flags that belong to it.
type downloadFlags struct {
	on          bool
	limit, from string
	config      autoload.Config // set by check
	newFolder   string          // --db, if it has no data yet
	hasVEPCache bool
	hasFrom     bool
}

func (d *downloadFlags) add(f *pflag.FlagSet) flaggroup.Group {
	f.BoolVar(&d.on, "download", false, "download the genes, orthologues and GO terms that the program asks for")
	f.StringVar(&d.limit, "download-limit", "5GB", "greatest `size` that one run downloads")
	f.StringVar(&d.from, "from", autoload.DefaultSite, "`URL` of Ensembl's download site, or of a copy")

	return flaggroup.Group{Title: "Download missing data", Flags: "download download-limit from"}
}

func (d *downloadFlags) check(f *pflag.FlagSet) error {
	for _, name := range []string{"download-limit", "from"} {
		if f.Changed(name) && !d.on {
			return cli.Usagef("--%[1]s requires --download; add --download or remove --%[1]s", name)
		}
	}
	if !d.on {
		return nil
	}

	limit, isSize := bytesize.Parse(d.limit)
	hasUnit := strings.HasSuffix(d.limit, "B") || limit == 0
	if !isSize || !hasUnit {
		return cli.Usagef("--download-limit %q is not a size; write a whole number and a unit, like 500MB or 20GB",
			d.limit)
	}

	from, isURL := parseBaseURL(strings.TrimRight(d.from, "/") + "/")
	if !isURL || strings.HasPrefix(path.Base(from.Path), "release-") {
		return cli.Usagef("--from %q is not the URL of a folder of releases; write one like %s", redact.URL(d.from),
			autoload.DefaultSite)
	}

	cache, err := autoload.CacheDir()
	if err != nil {
		return cli.Configf("%w", err)
	}

	d.config = autoload.Config{From: from, Cache: cache, Limit: limit}
	d.hasVEPCache = f.Changed("vep-cache")
	d.hasFrom = f.Changed("from")
	return nil
}

// answersFolder returns the folder that keeps the answers of upstream servers. They show what was asked, so each user
// of a shared cache has one.
func (d *downloadFlags) answersFolder() string {
	return filepath.Join(d.config.Cache, ".answers-"+strconv.Itoa(os.Geteuid()))
}

// cacheFolder returns the folder of an edition. A new --db takes the place of the last release's.
func (d *downloadFlags) cacheFolder(e autoload.Edition) autoload.Folder {
	if d.newFolder != "" && e == (autoload.Edition{Release: autoload.LastRelease()}) {
		return autoload.Folder{Edition: e, Dir: d.newFolder}
	}
	return autoload.Folder{Edition: e, Dir: filepath.Join(d.config.Cache, e.Name()) + "/", InCache: true}
}

// LoaderCommand returns the command that --download starts for each load.
func LoaderCommand() *cobra.Command {
	c := &cobra.Command{Use: autoload.LoaderCommand, Short: "Load data for a waiting program", Hidden: true,
		Args: cli.NoArgs}

	c.RunE = func(c *cobra.Command, _ []string) error {
		outside, err := proxy.NewOutside(os.Getenv)
		if err != nil {
			return err
		}

		outside.Roots = readSettings(os.Getenv, io.Discard).trust.pool()
		return autoload.Load(c.Context(), c.InOrStdin(), c.OutOrStdout(), func(mirrors []byte) http.RoundTripper {
			return hostroute.ThroughMirrors(mirrors, siteTransport(outside), c.ErrOrStderr())
		})
	}
	return c
}

// siteTransport reaches the download site with the user's proxy and authorities.
func siteTransport(outside *proxy.Outside) *http.Transport {
	transport, usersProxy := sitefetch.NewTransport(outside.Roots), outside.Transport().Proxy

	transport.Proxy = func(r *http.Request) (*url.URL, error) {
		if isLoopback(r.URL.Hostname()) {
			return nil, nil
		}
		return usersProxy(r)
	}
	return transport
}

// allowDownloads lets the router add to the user's folders and to the cache, and says so. The router has already asked
// the sources what they hold, so its plan names nothing that is merely loadable.
//
// A load needs no confirmation, and shows its size and progress on standard error.
func (s *session) allowDownloads(ctx context.Context, flags downloadFlags, outside *proxy.Outside) {
	cfg := flags.config
	from := redact.URL(cfg.From.String())
	if mirrors := s.router.Mirrors(); len(mirrors) > 0 && !flags.hasFrom {
		cfg.Mirrors = mirrors
		from += ", through its mirror,"
	}

	cfg.Transport = hostroute.ThroughMirrors(cfg.Mirrors, siteTransport(outside), s.stderr)
	cfg.Stderr = s.stderr
	s.downloads = autoload.New(cfg)
	s.closers = slices.Insert(s.closers, 0, s.downloads.Clean) // it runs last

	cached := &caches{ctx: ctx, downloads: s.downloads, data: s.data, flags: flags,
		known: map[autoload.Edition]*hostroute.Cache{}}
	s.closers = append(s.closers, cached.close)
	routes := hostroute.Downloads{CacheFor: cached.cacheFor, Supplies: map[string]hostroute.Supply{}}

	var places []string
	if flags.newFolder != "" {
		places = append(places, flags.newFolder)
	}

	for i, own := range s.data.Sources {
		routes.OnlyMart = routes.OnlyMart || own.Config.Upstream != nil
		if own.Cache != nil {
			own.SetLoadable(loadable(s.downloads, own.Cache.Edition, nil, true))
			routes.Supplies[localHost(i)] = supply(s.downloads, own.Cache)
		}
		if own.OnlyREST {
			s.router.IgnoreMarts(i)
			continue
		}

		f, divisions, err := folderOf(own)
		if err != nil {
			s.fixedSources = append(s.fixedSources, fmt.Sprintf("nothing is added to %s, because %v", own.Name, err))
			continue
		}

		own.SetLoadable(loadable(s.downloads, f.Edition, divisions, true))
		routes.Supplies[localHost(i)] = supply(s.downloads, f)
		places = append(places, f.Dir)
	}
	s.router.Allow(routes)

	fmt.Fprintf(s.stderr, "origin run: missing data is downloaded from %s into %s/, up to %s\n",
		from, strings.Join(append(places, cfg.Cache), " or "), display.Bytes(cfg.Limit))
	s.describeUpstreams()
}

// describeUpstreams tells that the upstream servers come before a download, and where their answers stay.
func (s *session) describeUpstreams() {
	for _, own := range s.data.Sources {
		if own.Upstream == nil {
			continue
		}

		fmt.Fprintf(s.stderr, "origin run: a REST request starts a download only if %s fails it\n", own.Upstream.Name)
		if own.Upstream.Answers != "" {
			fmt.Fprintf(s.stderr, "  Your queries and its answers are kept in %s/, which only you can read. "+
				"To keep none, add --cache-dir ''\n", own.Upstream.Answers)
		}
	}
}

// folderOf returns the folder of a source and the divisions of its species, or why nothing can be added to it.
// That is so for a --dsn, a single file, a replica and a folder without a release.
func folderOf(own *datasource.Source) (f *autoload.Folder, divisions []string, err error) {
	if own.DB == "" || !folder.Is(own.DB) {
		return nil, nil, errors.New("it is not a data folder")
	}
	snapshot, err := folder.Open(own.DB)
	if err != nil {
		return nil, nil, err
	}
	defer snapshot.Close()

	genome := own.Config.Genome
	release, _ := strconv.Atoi(genome.ReleaseName()) // 0 if it has no number

	switch {
	case snapshot.IsArchive():
		return nil, nil, errors.New("it is an archive")
	case snapshot.IsReplica():
		return nil, nil, errors.New("it is a replica")
	case release == 0 || release > autoload.LastRelease():
		return nil, nil, errors.New("it has no release of Ensembl's dumps")
	}

	f = &autoload.Folder{Release: release, Dir: own.DB, Refresh: own.Refresh}
	for _, species := range genome.SearchOrder() {
		data := genome.Advice(species.Name)
		divisions = append(divisions, data.Division)
		f.Edition = f.WithGRCh37(apispec.Promise{GRCh37: true}.FitsHuman(data.Assembly))
	}
	return f, divisions, nil
}

// loadable lists the species of an edition, and those of further divisions in its release.
func loadable(downloads *autoload.Run, e autoload.Edition, further []string, hasData bool) datasource.Loadable {
	return func(_ context.Context, division string) ([]string, error) {
		switch {
		case division == e.Division:
			return downloads.Species(e, hasData)
		case slices.Contains(further, division):
			return downloads.Species(autoload.Edition{Release: e.Release, Division: division}, hasData)
		}
		return nil, nil
	}
}

func supply(downloads *autoload.Run, f *autoload.Folder) hostroute.Supply {
	return func(ctx context.Context, demand hostroute.Demand) error {
		return downloads.Supply(ctx, f, autoload.Demand(demand))
	}
}

// finishDownloads waits for the loads that the command has left behind, unless a signal has ended the run or does now.
func (s *session) finishDownloads(signals *catcher, code int) {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	if signals.toldToEnd || code == signalBase+int(syscall.SIGINT) {
		stop()
	}

	finished := make(chan struct{})
	go func() {
		s.downloads.Finish(ctx)
		close(finished)
	}()

	for {
		select {
		case <-finished:
			return
		case received := <-signals.signals:
			if !slices.Contains(ignoredAtStart, received) {
				signals.interrupted = signals.interrupted || received == syscall.SIGINT
				stop()
			}
		}
	}
}

// summarizeDownloads ends the summary. The last commandLength words of line are the command that has run.
// Its advice repeats the command line, with --download and a limit that is high enough.
func (s *session) summarizeDownloads(line []string, commandLength int) {
	for _, reason := range s.fixedSources {
		fmt.Fprintf(s.stderr, "origin run: %s; without that flag, the cache answers its names\n", reason)
	}

	for _, own := range s.data.Sources {
		if u := own.Upstream; u != nil && u.HasServedKept() {
			warn(s.stderr, "some answers are those of an earlier run, because %s failed or was slow; "+
				"it may have newer data or a new release. To wait for its current answers, add --cache-dir ''", u.Name)
		}
		if u := own.Upstream; u != nil && u.Answers != "" && !u.HasKeptAll() {
			warn(s.stderr, "not all answers could be kept in %s/, so the command will need %s again; "+
				"free some space, raise --cache-size, or name another folder with --cache-dir", u.Answers, u.Name)
		}
	}

	s.downloads.WriteSummary(func(size string) string {
		return withDownload(withLimit(line, commandLength, size), commandLength)
	})
}

// withLimit returns a command line with another limit, and without --download.
func withLimit(line []string, commandLength int, size string) []string {
	const flag = "--download-limit"

	start, end := slices.Index(line, "run")+1, len(line)-commandLength
	if start == 0 || end < start {
		return line
	}

	flags := []string{flag, size}
	for i := start; i < end; i++ {
		if !strings.HasPrefix(line[i], "--download") && line[i-1] != flag {
			flags = append(flags, line[i])
		}
	}
	return slices.Concat(line[:start], flags, line[end:])
}
