// Package serve holds origin serve, and the commands that describe or check a server: endpoints, openapi, healthcheck.
package serve

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"runtime/debug"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/sync/errgroup"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/command/datasource"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/memlimit"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/duration"
	"mirrornet/pkg/util/cli/flaggroup"
	"mirrornet/pkg/util/observe"
)

// config holds the flags of origin serve.
type config struct {
	listen, admin  string
	sources        datasource.List
	limits         ensembl.Limits
	rate           limitFlags
	tracing        tracingFlags
	memory         memlimit.Flag
	gff3Source     string
	version        string // of the program
	notice, drain  time.Duration
	access, debug  bool
	fastPath       bool
	bbr            bool
	stdout, stderr io.Writer
}

// flagGroups orders the help by what the user wants to do, the usual things first.
var flagGroups = []flaggroup.Group{
	{Title: "Serve your data", Flags: "db sample listen memory site host"},
	{Title: "Mirror another server", Flags: "upstream cache-dir cache-size offline release no-forward"},
	{Title: "Read a MySQL or MariaDB server", Flags: "dsn dsn-password-file dsn-connections"},
	{Title: "Add data files", Flags: "vep-cache fasta scores variant-files ga4gh-references"},
	{Title: "Keep or offer a replica",
		Flags: "follow public-key species kinds archives bandwidth connections follow-interval offer"},
	{Title: "Monitor", Flags: "admin access-log debug"},
	{Title: "Limit the rate of clients",
		Flags: "limit-per-hour limit-per-second limit-exempt memcached edge-key-file edges"},
	{Title: "Limit the size of requests",
		Flags: "max-sequence max-overlap max-alignment max-post max-post-sequence max-post-vep max-sv-size"},
	{Title: "Pace the requests to the upstream server",
		Flags: "upstream-per-second upstream-concurrent upstream-timeout upstream-wait upstream-combine"},
	{Title: "Send traces", Flags: "tracing-endpoint tracing-sample-ratio tracing-headers-file tracing-trusted"},
	{Title: "Tune the server", Flags: "notice drain bbr fast-path gff3-source"},
}

func Command() *cobra.Command {
	var cfg config
	c := &cobra.Command{Use: "serve", Short: "Serve the API", Args: cli.NoArgs,
		Long: `Serve the API from one of these sources:

  --db        a data folder or genome file written by origin load
  --dsn       Ensembl's databases on a MySQL or MariaDB server
  --upstream  another server of the same API
  --sample    a small made-up genome, for a trial

Without a source, the origin answers 503. With --upstream beside --db or --dsn,
it forwards only what its own data cannot answer completely.
With --follow, it pulls each new publication into --db, as "origin pull" does.

New data needs no restart. The origin follows each change of a data folder, a
replaced --db file, and a changed symbolic link to either. With --dsn, add the
release to the server and send SIGHUP.

To serve several sources, write --host before each further one. The first source
also serves all other hostnames. These flags belong to the --host before them:
--db, --dsn…, --release, --upstream…, --cache-dir, --cache-size, --offline,
--no-forward, --vep-cache, --fasta, --scores, --variant-files, --ga4gh-references,
--offer, --site, --sample, and --follow with its flags.

SIGINT or SIGTERM starts a graceful shutdown. A second signal exits immediately.`,
		Example: `  origin serve --sample
  origin serve --db data/ --listen 0.0.0.0:8000
  origin serve --db data/ --follow https://data.example.org/ensembl/ --public-key RWQ…
  origin serve --dsn 'anonymous@tcp(ensembldb.ensembl.org:3306)/' --release 115
  origin serve --db grch38/ --host grch37.example.org --db grch37/
  origin serve --upstream https://rest.ensembl.org --cache-dir /var/cache/ensembl
  origin serve --db data/ --upstream https://rest.ensembl.org --no-forward vep,variant_recoder
  origin serve --offline --cache-dir /data/ensembl-mirror --release 115`}

	cfg.addFlags(c.Flags())
	flaggroup.Set(c, flagGroups)
	flaggroup.Shorten(c, flaggroup.Usual{Paragraphs: 3,
		Flags: "db sample listen memory upstream cache-dir offline release dsn follow public-key access-log"})

	c.RunE = func(c *cobra.Command, _ []string) error {
		cfg.stdout, cfg.stderr = c.OutOrStdout(), c.ErrOrStderr()
		cfg.version = c.Root().Version
		return serve(c.Context(), cfg)
	}
	return c
}

// addDataFlags declares the flags that decide what the answers are.
func (cfg *config) addDataFlags(f *pflag.FlagSet) {
	cfg.sources.Add(f)

	f.Int64Var(&cfg.limits.Sequence, "max-sequence", 10_000_000, "maximum length of a /sequence interval, in bases")
	f.Int64Var(&cfg.limits.Overlap, "max-overlap", 5_000_000, "maximum length of an /overlap interval, in bases")
	f.Int64Var(&cfg.limits.Alignment, "max-alignment", 10_000_000, "maximum length of an /alignment interval, in bases")
	f.IntVar(&cfg.limits.Post, "max-post", 1000, "maximum number of items in a POST")
	f.IntVar(&cfg.limits.PostSequence, "max-post-sequence", 50, "maximum number of items in a POST to /sequence")
	f.IntVar(&cfg.limits.PostVEP, "max-post-vep", 200, "maximum number of items in a POST to /vep")
	f.Int64Var(&cfg.limits.StructuralVariant, "max-sv-size", 10_000_000,
		"maximum length of a structural variant for /vep, in bases")

	cfg.memory.Add(f)
	f.StringVar(&cfg.gff3Source, "gff3-source", ".", "GFF3 source column for features whose source is unknown")
}

func (cfg *config) addFlags(f *pflag.FlagSet) {
	f.StringVar(&cfg.listen, "listen", "127.0.0.1:8000", "address to listen on; port 0 picks a free port")
	f.StringVar(&cfg.admin, "admin", "", "address for /livez, /readyz and /metrics (default: disabled)")
	cfg.addDataFlags(f)

	cfg.rate.add(f)
	cfg.tracing.add(f)
	duration.Var(f, &cfg.notice, "notice", 0, "at shutdown, how long to report not ready before refusing connections")
	duration.Var(f, &cfg.drain, "drain", 10*time.Second, "at shutdown, how long to wait for requests in flight")
	f.BoolVar(&cfg.bbr, "bbr", true, "send long responses with BBR, if the host has that congestion control")
	f.BoolVar(&cfg.fastPath, "fast-path", true, "serve plain GET and HEAD requests with less work than Go's HTTP server")
	cli.MarkForDevelopers(f.Lookup("fast-path"))
	f.BoolVar(&cfg.access, "access-log", false, "log each request but successful health checks")
	f.BoolVar(&cfg.debug, "debug", false, "log debug messages")
}

func (cfg config) checkData() error {
	if err := cmp.Or(cfg.sources.Check(), cfg.memory.Check()); err != nil {
		return err
	}

	for _, limit := range []struct {
		flag  string
		value int64
	}{{"--max-sequence", cfg.limits.Sequence}, {"--max-overlap", cfg.limits.Overlap},
		{"--max-post", int64(cfg.limits.Post)}, {"--max-post-sequence", int64(cfg.limits.PostSequence)},
		{"--max-post-vep", int64(cfg.limits.PostVEP)}, {"--max-alignment", cfg.limits.Alignment},
		{"--max-sv-size", cfg.limits.StructuralVariant}} {
		if limit.value < 1 {
			return cli.Configf("%s %d: write 1 or more, or omit it for the default", limit.flag, limit.value)
		}
	}
	return nil
}

func (cfg config) check() error {
	if err := cfg.checkData(); err != nil {
		return err
	}

	for flag, addr := range map[string]string{"--listen": cfg.listen, "--admin": cfg.admin} {
		if addr == "" && flag == "--admin" {
			continue
		}
		if _, port, err := net.SplitHostPort(addr); err != nil || port == "" {
			return cli.Configf("%s %q is not host:port; write one like 127.0.0.1:8000", flag, addr)
		}
	}
	return nil
}

func serve(ctx context.Context, cfg config) (err error) {
	if err := cfg.check(); err != nil {
		return err
	}

	governor, stopGovernor := cfg.memory.Govern()
	defer stopGovernor()

	level := slog.LevelInfo
	if cfg.debug {
		level = slog.LevelDebug
	}
	logs := observe.OpenLogs(cfg.stderr, cfg.stderr, cli.IsTerminal(cfg.stderr), level)
	defer logs.Close()
	logger := logs.Events
	observe.SetDefault(logger)

	common := cfg.common(governor, logger)
	governor.Publish(common.Metrics)
	logs.Publish(common.Metrics)
	if cfg.access {
		common.Access = logs.Requests
	}

	if common.Rate, err = cfg.rate.config(logger); err != nil {
		return err
	}
	if common.Rate.EdgeKeyFile != nil {
		following, stop := context.WithCancel(ctx)
		defer stop()
		go common.Rate.EdgeKeyFile.Follow(following, logger)
	}

	stopTracing, err := cfg.tracing.start(&common, cfg.version)
	if err != nil {
		return err
	}
	defer stopTracing()

	sockets := &listeners{config: origin.ServeConfig{Listen: cfg.listen, Admin: cfg.admin, Logger: logger,
		Notice: cfg.notice, Drain: cfg.drain, Systemd: true, NoFastPath: !cfg.fastPath, NoBBR: !cfg.bbr}}
	defer sockets.close()
	if !cfg.sources.Given() {
		return cfg.refuseAll(ctx, sockets.config)
	}
	cfg.sources.OnFirstPull = sockets.reportFirstPull
	cfg.sources.ServesArchives = true

	sources, err := cfg.sources.Open(ctx, common, cfg.memory.Bytes())
	for _, s := range sources {
		defer s.Close()
	}
	if ctx.Err() != nil {
		return nil // a signal during the start is an ordinary stop
	}
	if err != nil {
		return err
	}
	return cfg.listenAndServe(ctx, sources, sockets)
}

// DeferExamples is [origin.Config.DeferExamples] for origin serve. Only tests that start many servers set it.
var DeferExamples bool

// common returns the settings that all sources share.
func (cfg config) common(governor *memlimit.Governor, logger *slog.Logger) origin.Config {
	return origin.Config{Limits: cfg.limits, GFF3Source: cfg.gff3Source, ProgramVersion: cfg.version,
		Budget: origin.NewBudget(cfg.memory.Bytes() / 4), MemoryShort: governor.Short,
		Logger: logger, Metrics: observe.NewMetrics("origin", ""), DeferExamples: DeferExamples}
}

// listenAndServe serves requests until ctx ends or a source fails.
func (cfg config) listenAndServe(ctx context.Context, sources []*datasource.Source, sockets *listeners) error {
	s, err := sockets.serverOf(sources[0].Handler)
	if err != nil {
		return err
	}
	fmt.Fprintf(cfg.stdout, "serving http://%s\n", reachable(s.Addr()))

	g, ctx := errgroup.WithContext(ctx)
	go debug.FreeOSMemory() // an idle origin would keep the garbage of its start
	g.Go(func() error { return s.Run(ctx) })
	for _, each := range sources {
		each.Follow(ctx, g)
	}
	return g.Wait()
}

// refuseAll answers 503 until ctx ends. An origin without a source stays up, because a package or a cluster starts it
// before the operator has loaded any data.
func (cfg config) refuseAll(ctx context.Context, sockets origin.ServeConfig) error {
	server, err := origin.ListenWithoutSource(sockets)
	if err != nil {
		return explainListen(err)
	}
	defer server.Close()

	sockets.Logger.Warn("this origin has no source of data, so it answers 503. " + advice.AddSource())
	fmt.Fprintf(cfg.stdout, "serving http://%s\n", reachable(server.Addr()))

	<-ctx.Done()
	return nil
}

// reachable returns an address that local clients can connect to: it replaces a wildcard address with loopback.
func reachable(a netip.AddrPort) netip.AddrPort {
	if !a.Addr().IsUnspecified() {
		return a
	}
	return netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), a.Port())
}
