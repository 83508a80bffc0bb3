package main

import (
	"context"
	"net/url"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/spf13/pflag"

	"mirrornet/cmd/origin/internal/replica"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/ensembl/all"
	"mirrornet/pkg/genomedb/folder"
	"mirrornet/pkg/genomedb/scores"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/upstream"
)

// sourceFlags are the flags that describe one source of data.
type sourceFlags struct {
	hosts         []string
	site          string
	db            string
	offer         bool
	follow        followFlags
	upstream      upstreamFlags
	noForward     noForwardFlag
	server        serverFlags
	vep           vepFlags
	scores        []string
	variantFiles  []string
	referenceSets []string
}

func (cfg *sourceFlags) add(f *pflag.FlagSet) {
	f.StringVar(&cfg.db, "db", "", "data folder or genome file (default: a made-up sample genome)")
	cfg.follow.add(f)
	f.BoolVar(&cfg.offer, "offer", false, "serve the published files of the --db folder below /data/, for origin pull")
	cfg.server.add(f)
	cfg.upstream.add(f)
	f.IntVar(&cfg.upstream.release, "release", 0,
		"the only Ensembl release to serve from --dsn, --upstream or --offline (default: the newest)")
	cfg.noForward.add(f)
	cfg.vep.add(f)
	filesFlag(f, &cfg.scores, "scores",
		"YAML file that lists score tables, such as CADD or SpliceAI; each name becomes a /vep parameter")
	f.StringArrayVar(&cfg.variantFiles, "variant-files", nil,
		"JSON `file` that lists VCF files of genotypes and frequencies, like Ensembl's vcf_config.json; repeatable")
	filesFlag(f, &cfg.referenceSets, "ga4gh-references",
		"JSON `file` that lists GA4GH reference sets, like Ensembl's ga_references.json")
	f.StringVar(&cfg.site, "site", "",
		"public `URL` of the API, for the examples on the documentation pages (default: the address that the reader uses)")
}

// hasLocal reports whether --db or --dsn is given.
func (cfg sourceFlags) hasLocal() bool { return cfg.db != "" || cfg.server.dsn != "" }

// given reports whether the flags name any data.
func (cfg sourceFlags) given() bool { return cfg.hasLocal() || cfg.upstream.given() }

// onlyMirrors reports whether the upstream server has all the data.
func (cfg sourceFlags) onlyMirrors() bool { return cfg.upstream.given() && !cfg.hasLocal() }

func (cfg sourceFlags) check() error {
	if cfg.db != "" && cfg.server.dsn != "" {
		return cli.Usagef("--db and --dsn exclude each other; give only one, or one for each --host")
	}
	if cfg.offer && !cfg.follow.given() && !folder.Is(cfg.db) {
		return cli.Usagef("--offer requires a data folder; write --db DIR/")
	}
	if cfg.upstream.release != 0 && cfg.server.dsn == "" && !cfg.upstream.given() {
		return cli.Usagef("--release requires --dsn, --upstream or --offline; add one or remove --release")
	}
	if err := cfg.noForward.check(cfg.upstream.given()); err != nil {
		return err
	}
	if err := cfg.follow.check(cfg.db); err != nil {
		return err
	}
	if err := cfg.server.check(); err != nil {
		return err
	}
	if err := cfg.upstream.check(); err != nil {
		return err
	}
	if err := cfg.vep.check(cfg.onlyMirrors()); err != nil {
		return err
	}
	if len(cfg.scores) > 0 && cfg.onlyMirrors() {
		return cli.Usagef("--scores needs --db or --dsn beside --upstream: the upstream server handles /vep")
	}
	if len(cfg.variantFiles) > 0 && cfg.onlyMirrors() {
		return cli.Usagef("--variant-files needs --db or --dsn beside --upstream: the upstream server reads its own files")
	}
	if len(cfg.referenceSets) > 0 && cfg.onlyMirrors() {
		return cli.Usagef("--ga4gh-references needs --db or --dsn beside --upstream: the upstream server handles /ga4gh")
	}
	if cfg.site != "" && !isBaseURL(cfg.site) {
		return cli.Configf("--site %q is not a base URL; write one like https://rest.example.org", cfg.site)
	}
	return nil
}

func isBaseURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil {
		return false
	}

	return (u.Scheme == "http" || u.Scheme == "https") && u.Host != "" && u.RawQuery == "" && u.Fragment == ""
}

// A source is an open genome or upstream server with its handler.
type source struct {
	config  origin.Config
	memory  int64             // --memory of a server, in bytes
	labels  map[string]string // tell its metrics from those of other sources
	handler *origin.Handler
	genome  *genome           // nil without local data
	replica *replica.Follower // nil without --follow
	// follow switches the handler to each new release until ctx ends.
	follow  func(ctx context.Context, h *origin.Handler) error
	closers []func()

	switchFails atomic.Bool // the latest data is not served
}

func (s *source) open(ctx context.Context, cfg sourceFlags) (err error) {
	s.config.Modules, s.config.Site = all.Modules(), cfg.site
	s.config.NoForward, s.config.Offline = cfg.noForward, cfg.upstream.offline
	if cfg.follow.given() {
		if err := s.openReplica(ctx, cfg); err != nil {
			return err
		}
	}

	s.config.Metrics.Gauge("mirrornet_pull_failing", "1 while the latest pull of --follow has failed.", s.labels,
		func() float64 { return oneIf(s.replica != nil && s.replica.Status().Failing) })
	s.config.Metrics.Gauge("mirrornet_switch_failing", "1 while the origin fails to switch to its new data.", s.labels,
		func() float64 { return oneIf(s.switchFails.Load()) })

	if cfg.onlyMirrors() {
		return s.openMirror(ctx, cfg)
	}
	if err := s.openData(ctx, cfg); err != nil {
		return err
	}
	if cfg.upstream.given() {
		return s.openFallback(ctx, cfg)
	}

	s.handler, err = origin.New(s.config)
	return err
}

// openMirror makes the source a mirror of the upstream server.
func (s *source) openMirror(ctx context.Context, cfg sourceFlags) error {
	m, err := cfg.upstream.open(ctx, s.config, s.labels)
	if err != nil {
		return err
	}
	s.closers = append(s.closers, m.Close)

	s.config.Upstream, s.config.UpstreamHost = m.Handler(), m.Host()
	s.config.UpstreamTimeout = m.Transport().Timeout()
	s.config.UpstreamStatus = m.Status
	s.handler, err = origin.New(s.config)
	if err != nil {
		return err
	}

	s.follow = func(ctx context.Context, _ *origin.Handler) error { return m.Follow(ctx) }
	return m.OnRelease(func(r upstream.Release) error { return s.handler.SetReleases(r.Name, r.Data, r.Others) })
}

// openData opens the databases and data files.
func (s *source) openData(ctx context.Context, cfg sourceFlags) error {
	hc := &s.config
	genome, err := cfg.openGenome(ctx, hc.Logger)
	if err != nil {
		return err
	}
	s.closers = append(s.closers, func() { genome.Close() })
	hc.Genome, hc.Offer = genome.Current(), cfg.offer
	if hc.VEPCache, err = cfg.vep.open(hc.Genome, hc.Logger); err != nil {
		return err
	}
	if hc.VariantFiles, err = genome.openVariantFiles(ctx, cfg.variantFiles); err != nil {
		return err
	}
	s.closers = append(s.closers, func() { hc.VariantFiles.Close() })
	if hc.ReferenceSets, err = genome.readReferenceSets(ctx, cfg.referenceSets); err != nil {
		return err
	}
	if len(cfg.scores) > 0 {
		sources, err := openScores(cfg.scores, hc.Genome)
		if err != nil {
			return err
		}
		s.closers = append(s.closers, func() { scores.Close(sources) })
		if hc.Modules, err = all.WithScores(sources); err != nil {
			return cli.Configf("--scores: %s: %w", strings.Join(cfg.scores, ", "), err)
		}
	}
	hc.Workers = 4 * runtime.GOMAXPROCS(0)
	if cfg.server.dsn != "" { // workers mostly wait for the database server
		hc.Workers = max(hc.Workers, 2*cfg.server.connections)
	}
	if s.memory > 0 {
		hc.Workers = min(hc.Workers, int(max(s.memory, minMemory)/workerMemory))
	}
	s.genome = genome
	genome.Looked = func(err error) { s.switchFails.Store(err != nil) }
	s.follow = func(ctx context.Context, h *origin.Handler) error {
		genome.Switch = h.Switch
		return genome.Run(ctx)
	}
	return nil
}

func (s *source) close() {
	for _, f := range slices.Backward(s.closers) {
		f()
	}
}
