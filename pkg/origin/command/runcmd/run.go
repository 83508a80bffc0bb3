// Package runcmd holds origin run, which runs a command whose requests for Ensembl's hostnames mirrornet answers.
package runcmd

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"slices"

	"github.com/spf13/cobra"

	"mirrornet/pkg/origin/autoload"
	"mirrornet/pkg/origin/command/serve"
	"mirrornet/pkg/origin/intercept/hostroute"
	"mirrornet/pkg/origin/intercept/proxy"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/flaggroup"
	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/redact"
)

// config holds the flags of origin run.
type config struct {
	servers  []string
	strict   bool
	data     serve.Local
	download downloadFlags

	eitherOrder     bool
	noKnownVariants bool
}

func Command() *cobra.Command {
	var cfg config
	c := &cobra.Command{Use: "run [flags] -- COMMAND [ARGUMENT…]",
		Short: "Run a program unchanged, and answer its requests to Ensembl",
		Long: `The program finds a private proxy in its environment. That proxy answers requests
for Ensembl's hostnames from your data or servers.

Each hostname stands for certain data, such as GRCh37 or one release.
The first source with that data answers: your own data, then each --server in order.
If no source has a hostname's data, its requests go to Ensembl; --strict refuses
them. Traffic to other hosts passes unread. A program that ignores proxy variables
still reaches Ensembl.

With --download, a request waits while its species, orthologues or GO terms are
loaded from Ensembl's dumps. A --db folder gains only what it lacks. Other releases
and assemblies go to your cache folder, or to $MIRRORNET_CACHE. A second
run needs no network. Variation and compara are never downloaded. With
--upstream, REST requests that the cache cannot answer go to that server first. Its
answers are kept in the cache for you alone, unless you give --cache-dir ''.

A --server that mirrors ftp.ensembl.org gets the requests for its files, and
those of --download unless you give --from.

To open several data folders, write --host with any name before each further one.

The plan and a summary go to standard error. The exit code is the program's own,
128 plus the signal that ended it, 126 if it cannot start, or 127 if it is missing.`,
		Example: `  origin run --download -- Rscript analysis.R
  origin run --db data/ -- Rscript analysis.R
  origin run --server https://rest.example.org -- python3 script.py
  origin run --strict --db grch38/ --host grch37 --db grch37/ -- snakemake`}

	f := c.Flags()
	f.SetInterspersed(false) // the flags after the command's name are its own
	f.StringArrayVar(&cfg.servers, "server", nil, "`URL` of a mirrornet server or network; repeatable")
	f.BoolVar(&cfg.strict, "strict", false, "refuse a hostname whose data you lack, instead of asking Ensembl")
	f.BoolVar(&cfg.eitherOrder, "either-order", false,
		"either allele of a variant that the program sends to /vep may be the reference allele, as in a GWAS list")
	f.BoolVar(&cfg.noKnownVariants, "no-known-variants", false,
		"leave colocated_variants out of the results of /vep, for a program that needs none and fails on null")
	groups := []flaggroup.Group{{Title: "Choose who answers", Flags: "server strict"},
		{Title: "Annotate variants", Flags: "either-order no-known-variants"}, cfg.download.add(f)}
	flaggroup.Set(c, append(groups, cfg.data.Add(f)...))
	flaggroup.Shorten(c, flaggroup.Usual{Paragraphs: 3,
		Flags: "download download-limit from db host server strict upstream cache-dir offline"})

	c.RunE = func(c *cobra.Command, args []string) error {
		if err := cfg.download.check(f); err != nil {
			return err
		}
		if cfg.download.on {
			cfg.download.newFolder = cfg.data.AllowDownloads(cfg.download.cacheFolder, cfg.download.answersFolder())
		}

		servers, err := cfg.check(args)
		if err != nil {
			return err
		}

		command, err := findCommand(args)
		if err != nil {
			return err
		}
		command.Stdin = c.InOrStdin()
		command.Stdout, command.Stderr = c.OutOrStdout(), c.ErrOrStderr()

		return cfg.run(c.Context(), servers, command)
	}
	return c
}

// check validates the command line, and returns the URLs of --server.
// Each URL is that of an origin, a network or a dataset.
func (cfg *config) check(args []string) (servers []*url.URL, err error) {
	if len(args) == 0 {
		return nil, cli.Usagef("the command is missing; write it after the flags, like -- Rscript analysis.R")
	}
	if len(cfg.servers) == 0 && !cfg.data.Given() && !cfg.download.on {
		return nil, cli.Usagef("nothing could answer; give --server URL, --download, " +
			"or data with --db, --dsn or --upstream")
	}

	for _, text := range cfg.servers {
		u, isBaseURL := parseBaseURL(text)
		if !isBaseURL {
			return nil, cli.Usagef("--server %q is not a base URL; write one like https://rest.example.org",
				redact.URL(text))
		}
		servers = append(servers, u)
	}
	return servers, cfg.data.Check()
}

func parseBaseURL(text string) (u *url.URL, ok bool) {
	u, err := url.Parse(text)
	return u, err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Hostname() != "" &&
		u.RawQuery == "" && u.Fragment == ""
}

func (cfg *config) run(ctx context.Context, servers []*url.URL, command *exec.Cmd) error {
	// Once the command runs, signals are its business and must not end the proxy.
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	signals := catchSignals(cancel)
	defer signals.stop()

	s := &session{stderr: command.Stderr, log: &heldLog{out: command.Stderr}}
	defer s.close()

	err := s.open(ctx, cfg, servers)
	if early := signals.endStart(); early != 0 {
		return cli.WithExitCode(signalBase+int(early), nil)
	}
	if err != nil {
		return err
	}

	s.router.WritePlan(s.stderr)
	warnOfCache(s.stderr)
	warnOfOwnProxies(s.stderr, os.Getenv)
	s.log.hold()

	command.Env = append(os.Environ(), s.variables...)
	code, err := signals.supervise(command)
	if err != nil {
		return err
	}

	s.proxy.Close()
	if s.downloads == nil {
		s.summarize(func() string { return withDownload(s.withRecordedSite(os.Args), len(command.Args)) })
	} else {
		s.finishDownloads(signals, code)
		s.summarize(nil)
		s.summarizeDownloads(os.Args, len(command.Args))
	}

	if code != 0 {
		return cli.WithExitCode(code, nil)
	}
	return nil
}

// A session is all that exists for the sake of one command.
type session struct {
	stderr    io.Writer
	log       *heldLog
	data      *serve.LocalData // nil without data flags and --download
	router    *hostroute.Router
	proxy     *proxy.Proxy
	closers   []func()
	variables []string // for the command alone, so that this process never uses its own proxy

	downloads    *autoload.Run // nil without --download
	fixedSources []string      // why downloads cannot add to some sources
}

func (s *session) open(ctx context.Context, cfg *config, servers []*url.URL) (err error) {
	outside, err := proxy.NewOutside(os.Getenv)
	if err != nil {
		return cli.Configf("%w", err)
	}
	user := readSettings(os.Getenv, s.stderr)
	user.waitsForLoads = cfg.download.on
	outside.Roots = user.trust.pool()

	observe.SetDefault(s.log.logger())

	if cfg.data.Given() || cfg.download.on {
		if s.data, err = cfg.data.Open(ctx, s.log.logger()); err != nil {
			return err
		}
		s.closers = append(s.closers, s.data.Close)
	}

	routes := s.reachServers(outside, servers)
	routes.Strict = cfg.strict
	routes.RewordFor = func(dir string) func(string) string { return autoload.RecordedCopy(dir).Reword }
	if s.router, err = hostroute.New(ctx, routes); err != nil {
		return err
	}
	if cfg.download.on {
		s.allowDownloads(ctx, cfg.download, outside)
	}

	if s.proxy, err = proxy.Start(cfg.withParams(s.router), outside); err != nil {
		return err
	}
	s.closers = append(s.closers, s.proxy.Close)

	folder, err := makeFolder()
	if err == nil {
		s.closers = append(s.closers, func() { s.remove(folder) })
		s.variables, err = user.variables(folder, s.proxy.URL(), s.proxy.Authority())
	}
	if err != nil {
		return fmt.Errorf("%w; set TMPDIR to a folder that can take temporary files", err)
	}
	return nil
}

func (s *session) summarize(withDownload func() string) {
	rejections := s.proxy.Rejections()
	for _, r := range rejections {
		s.router.Distrusted(r.Host, r.Connections)
	}

	s.log.release()
	s.router.WriteSummary(s.stderr, withDownload)

	warnOfRejections(s.stderr, rejections)
	if n := s.proxy.WithoutPassword(); n > 0 {
		warn(s.stderr, "the proxy refused %d of its requests with status 407; "+
			"a client must send the user and the password that are in $http_proxy", n)
	}
}

func (s *session) remove(folder string) {
	if err := os.RemoveAll(folder); err != nil {
		warn(s.stderr, "temporary files are left: %v", err)
	}
}

func (s *session) close() {
	for _, f := range slices.Backward(s.closers) {
		f()
	}
}

func warn(w io.Writer, format string, args ...any) {
	fmt.Fprintln(w, "warning:", fmt.Sprintf(format, args...))
}
