// Package datasource opens the data that the flags name, and follows its changes. A source of data is a data folder, a
// genome file, a database server or an upstream server, with the files that belong to it.
package datasource

import (
	"cmp"
	"context"
	"net/url"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/pflag"
	"golang.org/x/sync/errgroup"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/autoload"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/origin/flagvalue"
	"mirrornet/pkg/origin/memlimit"
	"mirrornet/pkg/origin/replica"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/redact"
)

// Flags are the flags that describe one source of data.
type Flags struct {
	hosts         []string
	site          string
	DB            string
	sample        bool
	offer         bool
	follow        followFlags
	Upstream      UpstreamFlags
	noForward     noForwardFlag
	Server        ServerFlags
	VEP           VEPFlags
	Scores        []string
	variantFiles  []string
	referenceSets []string
	onCache       bool // the data is in the cache, which may gain the species of the files later
	ForAnnotate   bool // the command is origin annotate, which needs less data than a server
}

func (cfg *Flags) add(f *pflag.FlagSet) {
	f.StringVar(&cfg.DB, "db", "", "data folder or genome file")
	f.BoolVar(&cfg.sample, "sample", false, "serve a made-up genome, whose genes have real names and invented sequences")
	cfg.follow.add(f)
	f.BoolVar(&cfg.offer, "offer", false,
		"serve the latest publication of the --db folder, and offer its files below /data/ for origin pull")
	cfg.Server.Add(f)
	cfg.Upstream.Add(f)
	f.IntVar(&cfg.Upstream.Release, "release", 0,
		"the only Ensembl release to serve from --dsn, --upstream or --offline (default: the newest)")
	cfg.noForward.add(f)
	cfg.VEP.Add(f)
	flagvalue.Files(f, &cfg.Scores, "scores",
		"YAML file that lists score tables, such as CADD or SpliceAI; each name becomes a /vep parameter")
	f.StringArrayVar(&cfg.variantFiles, "variant-files", nil,
		"JSON `file` that lists VCF files of genotypes and frequencies, like Ensembl's vcf_config.json; repeatable")
	flagvalue.Files(f, &cfg.referenceSets, "ga4gh-references",
		"JSON `file` that lists GA4GH reference sets, like Ensembl's ga_references.json")
	f.StringVar(&cfg.site, "site", "",
		"public `URL` of the API, for the examples on the documentation pages (default: the address that the reader uses)")
}

// HasLocal reports whether --db or --dsn is given.
func (cfg Flags) HasLocal() bool { return cfg.DB != "" || cfg.Server.DSN != "" }

// given reports whether the flags name any data.
func (cfg Flags) given() bool { return cfg.HasLocal() || cfg.Upstream.given() || cfg.sample }

// name returns the flag that names the data, without secrets.
func (cfg Flags) name() string {
	switch {
	case cfg.DB != "":
		return "--db " + cfg.DB
	case cfg.Server.DSN != "":
		return "--dsn " + redact.Text(cfg.Server.DSN)
	case cfg.Upstream.URL != "":
		return "--upstream " + redact.URL(cfg.Upstream.URL)
	case cfg.Upstream.Offline:
		return "--cache-dir " + cfg.Upstream.CacheDir
	}
	return "the sample genome"
}

// onlyMirrors reports whether the upstream server has all the data.
func (cfg Flags) onlyMirrors() bool { return cfg.Upstream.given() && !cfg.HasLocal() && !cfg.onCache }

func (cfg Flags) check() error {
	if cfg.DB != "" && cfg.Server.DSN != "" {
		return cli.Usagef("--db and --dsn exclude each other; give only one, or one for each --host")
	}
	if cfg.sample && (cfg.HasLocal() || cfg.Upstream.given()) {
		return cli.Usagef("--sample excludes real data; remove it to serve that of %s", cfg.name())
	}
	if cfg.offer && !cfg.follow.given() && !folder.Is(cfg.DB) {
		return cli.Usagef("--offer requires a data folder; write --db DIR/")
	}
	if cfg.Upstream.Release != 0 && cfg.Server.DSN == "" && !cfg.Upstream.given() {
		return cli.Usagef("--release requires --dsn, --upstream or --offline; add one or remove --release")
	}

	err := cmp.Or(cfg.noForward.check(cfg.Upstream.given()), cfg.follow.check(cfg.DB), cfg.Server.Check(),
		cfg.Upstream.Check(), cfg.VEP.Check(cfg.onlyMirrors()))
	if err != nil {
		return err
	}

	if len(cfg.Scores) > 0 && cfg.onlyMirrors() {
		return cli.Usagef("--scores needs --db or --dsn beside --upstream: the upstream server handles /vep")
	}
	if len(cfg.variantFiles) > 0 && cfg.onlyMirrors() {
		return cli.Usagef("--variant-files needs --db or --dsn beside --upstream: the upstream server reads its own files")
	}
	if len(cfg.referenceSets) > 0 && cfg.onlyMirrors() {
		return cli.Usagef("--ga4gh-references needs --db or --dsn beside --upstream: the upstream server handles /ga4gh")
	}

	u, err := url.Parse(cfg.site)
	isBaseURL := err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != "" &&
		u.RawQuery == "" && u.Fragment == ""
	if cfg.site != "" && !isBaseURL {
		return cli.Configf("--site %q is not a base URL; write one like https://rest.example.org", cfg.site)
	}
	return nil
}

// A Source is an open genome or upstream server with its handler.
type Source struct {
	Name     string // for messages, such as "--db data/"
	DB       string // the path of --db
	OnlyREST bool   // set without --db and --dsn
	Config   origin.Config
	memory   int64             // --memory of a server, in bytes
	labels   map[string]string // tell its metrics from those of other sources
	Handler  *origin.Handler
	Scores   []*scores.Source              // those of --scores
	genome   *genome                       // nil without local data
	puller   *replica.Follower             // nil without --follow
	tasks    []func(context.Context) error // keep the data current
	closers  []func()

	Upstream *Upstream // nil without --upstream
	// Cache is the download cache's folder that stands before the upstream server, or nil. It may have no data yet.
	Cache *autoload.Folder

	onFirstPull FirstPullFunc // may be nil
	cacheFolder func(autoload.Edition) autoload.Folder

	servesArchives bool // see [List.ServesArchives]

	switches switches
	loadable atomic.Pointer[Loadable]
}

func (s *Source) open(ctx context.Context, cfg Flags) (err error) {
	s.DB, s.OnlyREST = cfg.DB, !cfg.HasLocal()
	s.Config.Modules, s.Config.Site = all.Modules(), cfg.site
	s.Config.NoForward, s.Config.Offline = cfg.noForward, cfg.Upstream.Offline
	if cfg.follow.given() {
		if err := s.openReplica(ctx, cfg); err != nil {
			return err
		}
	}

	s.Config.Metrics.Gauge("mirrornet_pull_failing", "1 while the latest pull of --follow has failed.", s.labels,
		func() float64 { return oneIf(s.puller != nil && s.puller.Status().Failing) })
	s.Config.Metrics.Gauge("mirrornet_switch_failing", "1 while the origin fails to switch to its new data.", s.labels,
		func() float64 { return oneIf(s.switches.failing()) })
	s.Config.Metrics.Gauge("mirrornet_unpublished_seconds",
		"How long the folder of --offer has had changes that await origin publish; 0 if it has none.", s.labels,
		func() float64 { return s.unpublishedFor().Seconds() })

	if cfg.HasLocal() || cfg.sample {
		if err := s.OpenData(ctx, cfg); err != nil {
			return err
		}
		s.warnOfScores(ctx, s.Config.Genome)
	}
	if s.servesArchives && folder.Is(cfg.DB) {
		s.openArchives()
	}
	if !cfg.Upstream.given() {
		s.Handler, err = origin.New(s.Config)
		return err
	}

	m, err := cfg.Upstream.Open(ctx, s.Config, s.labels)
	if err != nil {
		return err
	}
	s.closers = append(s.closers, m.Close)
	s.Upstream = cfg.Upstream.describe(m)
	s.Config.Upstream = m
	s.Config.UpstreamHost, s.Config.UpstreamStatus = m.Host(), m.Status
	s.Config.UpstreamTimeout = m.Transport().Timeout()

	if cfg.onCache {
		if err := s.openCache(ctx, cfg, m); err != nil {
			return err
		}
	}
	if s.Config.Genome != nil {
		return s.openFallback(ctx, m)
	}

	s.Handler, err = origin.New(s.Config)
	if err != nil {
		return err
	}
	s.tasks = append(s.tasks, m.Follow, m.KeepSpecies)
	return m.OnRelease(func(r upstream.Release) error { return s.Handler.SetReleases(r.Name, r.Data, r.Others) })
}

// OpenData opens the databases and data files.
func (s *Source) OpenData(ctx context.Context, cfg Flags) error {
	config := &s.Config
	genome, err := cfg.openGenome(ctx, config.Logger)
	if err != nil {
		return err
	}
	s.closers = append(s.closers, func() { genome.Close() })
	config.Genome, config.Offer = genome.Current(), cfg.offer
	if cfg.offer {
		config.UnpublishedSince = genome.UnpublishedSince
	}

	config.VEPCache, err = cfg.VEP.Open(config.Genome, config.Logger)
	if err != nil && cfg.onCache {
		config.Logger.Warn("a VEP cache is not used", "folder", cfg.DB, "why", err)
	} else if err != nil {
		return err
	}

	config.Workers = 4 * runtime.GOMAXPROCS(0)
	if cfg.Server.DSN != "" { // workers mostly wait for the database server
		config.Workers = max(config.Workers, 2*cfg.Server.connections)
	}
	if s.memory > 0 {
		config.Workers = min(config.Workers, memlimit.MaxWorkers(s.memory))
	}

	s.adopt(genome)
	s.tasks = append(s.tasks, genome.Run)
	return s.openFiles(ctx, cfg, genome)
}

// unpublishedFor returns the age of the first change that awaits a publication, or 0.
func (s *Source) unpublishedFor() time.Duration {
	if s.Config.UnpublishedSince == nil {
		return 0
	}

	since := s.Config.UnpublishedSince()
	if since.IsZero() {
		return 0
	}
	return max(time.Since(since), 0)
}

// adopt makes the source follow the changes of a genome, once that runs.
func (s *Source) adopt(genome *genome) {
	s.genome = genome
	genome.Looked = func(err error) { s.switches.record(genome.Current().Serial(), err) }
	genome.Looked(nil)
	genome.Switch = s.switchTo
}

// AbsentSpecies returns the species that a partial replica lists, but does not hold.
func (s *Source) AbsentSpecies() (names []string) {
	if s.Config.Genome == nil {
		return nil
	}

	for _, species := range s.Config.Genome.Species() {
		if !species.Core().Held() {
			names = append(names, species.Name)
		}
	}
	return names
}

// openFiles opens the files that name their own species.
func (s *Source) openFiles(ctx context.Context, cfg Flags, genome *genome) (err error) {
	if s.Config.VariantFiles, err = genome.openVariantFiles(ctx, cfg); err != nil {
		return err
	}
	s.closers = append(s.closers, func() { s.Config.VariantFiles.Close() })
	if s.Config.ReferenceSets, err = genome.readReferenceSets(ctx, cfg.referenceSets); err != nil {
		return err
	}

	for _, file := range cfg.Scores {
		if err := s.openScoreFile(file, cfg.onCache); err != nil {
			return err
		}
		if s.Config.Modules, err = all.WithScores(s.Scores); err != nil {
			return cli.Configf("--scores: %s: %w", strings.Join(cfg.Scores, ", "), err)
		}
	}
	return nil
}

// Follow starts the tasks that keep the source's data current until ctx ends.
func (s *Source) Follow(ctx context.Context, g *errgroup.Group) {
	for _, task := range s.tasks {
		g.Go(func() error { return task(ctx) })
	}
}

func (s *Source) Close() {
	for _, f := range slices.Backward(s.closers) {
		f()
	}
}
