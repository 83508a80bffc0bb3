package datasource

import (
	"context"
	"net/url"
	"path/filepath"
	"strconv"
	"time"

	"github.com/spf13/pflag"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/origin/flagvalue"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/origin/upstream/batches"
	"mirrornet/pkg/origin/upstream/mirror"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/duration"
	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/words"
)

// UpstreamFlags describe the server that an origin mirrors.
type UpstreamFlags struct {
	URL       string
	CacheDir  string
	CacheSize flagvalue.Size // zero if it is not given
	memory    int64          // bytes of responses to keep in memory; zero for the store's default
	Offline   bool
	Release   int // the only one to serve; zero follows the server
	// Filling is the release that origin prefetch adds to the folder; nil for origin serve.
	Filling *upstream.Release
	queue   queueFlags

	hasCacheDir bool   // the flag is given, perhaps with an empty value
	privateDir  string // see [mirror.Config]
	isPatient   bool   // likewise
}

// cacheDirFlag tells an empty value of --cache-dir from none.
type cacheDirFlag struct{ cfg *UpstreamFlags }

func (f cacheDirFlag) Type() string   { return "string" }
func (f cacheDirFlag) String() string { return f.cfg.CacheDir }

func (f cacheDirFlag) Set(dir string) error {
	f.cfg.CacheDir, f.cfg.hasCacheDir = dir, true
	return nil
}

// Upstream describes the upstream server of an open source.
type Upstream struct {
	Name    string // for messages, such as "--upstream https://rest.ensembl.org"
	Timeout time.Duration
	// Answers is the folder that keeps its answers although the user has named none, or "".
	Answers string
	// HasKeptAll is [mirror.Mirror.HasKeptAll]. It is nil without Answers.
	HasKeptAll func() bool
	// IsAbsent is [upstream.Transport.Absent].
	IsAbsent func() bool
	// HasServedKept is [upstream.Transport.HasServedInherited].
	HasServedKept func() bool
}

// describe returns nil for an offline mirror.
func (cfg UpstreamFlags) describe(m *mirror.Mirror) *Upstream {
	if cfg.Offline {
		return nil
	}

	u := &Upstream{Name: "--upstream " + redact.URL(cfg.URL), Timeout: m.Transport().Timeout(),
		IsAbsent: m.Transport().Absent, HasServedKept: m.Transport().HasServedInherited}
	if cfg.privateDir != "" && m.Keeps() {
		u.Answers, u.HasKeptAll = cfg.CacheDir, m.HasKeptAll
	}
	return u
}

// keepAnswersIn gives the server a folder below dir, unless the user has decided on --cache-dir.
func (cfg *UpstreamFlags) keepAnswersIn(dir string) {
	server, err := mirror.ParseURL(cfg.URL) // Open reports a faulty one
	if err != nil || cfg.hasCacheDir || cfg.Offline {
		return
	}

	cfg.privateDir = dir
	cfg.CacheDir = filepath.Join(dir, url.QueryEscape(server.Host+server.Path))
}

func (cfg *UpstreamFlags) Add(f *pflag.FlagSet) {
	f.StringVar(&cfg.URL, "upstream", "", "URL of another server of the same API to forward requests to")
	f.Var(cacheDirFlag{cfg}, "cache-dir",
		"`folder` that keeps the upstream server's responses across restarts (default: memory only)")
	f.Var(&cfg.CacheSize, "cache-size",
		"maximum disk space for --cache-dir, such as 50GiB (default: the folder's last size, or 10GiB)")
	f.BoolVar(&cfg.Offline, "offline", false,
		"contact no upstream server; answer from --cache-dir, and from local data such as --db")
	cfg.queue.add(f)
}

// Pinned returns the value of --release, or "".
func (cfg UpstreamFlags) Pinned() string {
	if cfg.Release == 0 {
		return ""
	}
	return strconv.Itoa(cfg.Release)
}

// ServerOnly returns the flags without the cache folder and the release.
func (cfg UpstreamFlags) ServerOnly() UpstreamFlags {
	return UpstreamFlags{URL: cfg.URL, queue: cfg.queue}
}

// given reports whether the flags ask for a mirror.
func (cfg UpstreamFlags) given() bool { return cfg.URL != "" || cfg.Offline }

func (cfg UpstreamFlags) Check() error {
	switch {
	case cfg.Release < 0:
		return cli.Usagef("--release %d: releases are numbers such as 115", cfg.Release)
	case cfg.Offline && cfg.CacheDir == "":
		return cli.Usagef("--offline needs --cache-dir; give the folder that origin prefetch has filled")
	case cfg.CacheSize != 0 && cfg.CacheDir == "":
		return cli.Usagef("--cache-size needs --cache-dir")
	case cfg.CacheDir != "" && !cfg.given():
		return cli.Usagef("--cache-dir needs --upstream or --offline")
	}
	return cfg.queue.check(cfg.URL)
}

// MirrorIndex returns the endpoints by which a mirror stores its answers.
func MirrorIndex(limits ensembl.Limits) (*apispec.Index, error) {
	spec, err := origin.Catalogue(origin.Config{Modules: all.Modules(), Limits: limits})
	if err != nil {
		return nil, err
	}

	batches.Declare(spec)
	return apispec.NewIndex(spec)
}

// Open returns the mirror. It uses the logger, the metrics and the limits of config. The caller closes the mirror.
func (cfg UpstreamFlags) Open(
	ctx context.Context, config origin.Config, labels map[string]string,
) (*mirror.Mirror, error) {
	index, err := MirrorIndex(config.Limits)
	if err != nil {
		return nil, err
	}

	c := mirror.Config{
		URL: cfg.URL, Dir: cfg.CacheDir, Bytes: int64(cfg.CacheSize), Memory: cfg.memory, Offline: cfg.Offline,
		Pinned:       cfg.Pinned(),
		PrivateDir:   cfg.privateDir,
		Patient:      cfg.isPatient,
		OwnerCounts:  config.Genome != nil,
		Upstream:     upstream.Config{Catalogue: index, Logger: config.Logger},
		NewTransport: func(c upstream.Config) *upstream.Transport { return cfg.queue.open(c, config.Metrics, labels) },
	}
	if cfg.Filling != nil {
		c.Pinned = cfg.Filling.Name
		c.PinnedData = cfg.Filling.Data
		c.NoEviction = true
	}

	m, err := mirror.Open(ctx, c)
	if err != nil {
		return nil, err
	}

	observeStatus(m.Status, config.Metrics, labels)
	if cfg.CacheDir != "" {
		config.Metrics.Gauge("mirrornet_upstream_cache_bytes", "Space that the cache folder takes.", labels,
			func() float64 { return float64(m.DiskStats().Bytes) })
		config.Metrics.Gauge("mirrornet_disk_failing", "1 while the latest write or read of the disk tier has failed.",
			labels, func() float64 { return oneIf(m.Status().DiskFailing) })
	}
	return m, nil
}

// longestUpstreamTime limits --upstream-timeout and --upstream-wait.
const longestUpstreamTime = 24 * time.Hour

// queueFlags control how requests go out to the upstream server.
type queueFlags struct {
	timeout     time.Duration
	wait        time.Duration
	perSecond   int
	concurrency int
	combine     bool
}

var defaultQueueFlags = queueFlags{timeout: upstream.DefaultTimeout, wait: upstream.DefaultMaxWait,
	concurrency: upstream.DefaultMaxConcurrent, combine: true}

func (q *queueFlags) add(f *pflag.FlagSet) {
	duration.Var(f, &q.timeout, "upstream-timeout", defaultQueueFlags.timeout,
		"timeout of a request to the upstream server, including its wait in the queue and its retries")
	duration.Var(f, &q.wait, "upstream-wait", defaultQueueFlags.wait,
		"how long a request may wait in the queue for the upstream server; a longer queue answers 429")
	f.IntVar(&q.perSecond, "upstream-per-second", defaultQueueFlags.perSecond,
		"maximum number of requests to the upstream server in a second (default: 15, unless the server allows more)")
	f.IntVar(&q.concurrency, "upstream-concurrent", defaultQueueFlags.concurrency,
		"maximum number of requests that the upstream server works on at a time")
	f.BoolVar(&q.combine, "upstream-combine", defaultQueueFlags.combine,
		"send GETs that wait in the queue as one POST, where the answers are the same")
	cli.MarkForDevelopers(f.Lookup("upstream-combine"))
}

// check validates the flags. address is the value of --upstream.
func (q queueFlags) check(address string) error {
	switch {
	case q == queueFlags{}, q == defaultQueueFlags:
		return nil
	case address == "":
		return cli.Usagef("--upstream-timeout, --upstream-wait, --upstream-per-second, --upstream-concurrent and " +
			"--upstream-combine need --upstream")
	case q.timeout < time.Second || q.timeout > longestUpstreamTime:
		return cli.Usagef("--upstream-timeout is %s; write a time from 1s to 24h, such as 10m",
			words.Setting(q.timeout))
	case q.wait <= 0 || q.wait > longestUpstreamTime:
		return cli.Usagef("--upstream-wait is %s; write a time above 0 and up to 24h, such as 20s",
			words.Setting(q.wait))
	case q.perSecond < 0:
		return cli.Usagef("--upstream-per-second is %d; write 1 or more", q.perSecond)
	case q.concurrency < 1:
		return cli.Usagef("--upstream-concurrent is %d; write 1 or more", q.concurrency)
	}

	return nil
}

// open returns a Transport with the flags' queue, and registers the queue's metrics.
func (q queueFlags) open(c upstream.Config, metrics *observe.Metrics, labels map[string]string) *upstream.Transport {
	c.Timeout, c.MaxWait = q.timeout, q.wait
	c.PerSecond = q.perSecond
	c.MaxConcurrent = q.concurrency
	c.NoCombine = !q.combine

	transport := upstream.New(c)
	observeQueue(transport, metrics, labels)

	return transport
}
