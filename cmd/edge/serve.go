package main

import (
	"io"
	"log/slog"
	"os"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/node"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/transport/sockets"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/flaggroup"
	"mirrornet/pkg/util/observe"
)

// serveGroups orders the help by what the operator wants to do, the usual things first.
var serveGroups = []flaggroup.Group{
	{Title: "Serve an API", Flags: "config origins listen-http catalogue state"},
	{Title: "Size the cache", Flags: "cache-memory cache-disk cache-disk-size cache-memcached"},
	{Title: "Mirror a download site",
		Flags: "files cache-files-size cache-files-connections cache-files-site-connections"},
	{Title: "Monitor and control",
		Flags: "admin-listen admin-token-file admin-guard-reads access-log access-log-file access-log-format debug"},
	{Title: "Serve HTTPS",
		Flags: "listen-https-listen listen-https-cert-file listen-https-key-file listen-https-acme-email " +
			"listen-http3 listen-http3-port"},
	{Title: "Limit the rate of clients",
		Flags: "limits-per-second limits-per-hour limits-count limits-exempt origin-key-file"},
	{Title: "Run behind a load balancer", Flags: "trusted-proxies listen-proxy-protocol"},
	{Title: "Be a node of a network",
		Flags: "node region regions gossip-listen gossip-join gossip-key-file advertise replicas datasets"},
	{Title: "Locate clients", Flags: "geo-update geo-database geo-asn-database"},
	{Title: "Answer DNS queries", Flags: "listen-dns-listen addresses listen-dns-names listen-dns-ttl listen-dns-limit"},
	{Title: "Choose a certificate authority",
		Flags: "listen-https-acme-directory listen-https-acme-ca-file listen-https-acme-eab-key-id " +
			"listen-https-acme-eab-key-file listen-https-acme-profile"},
	{Title: "Secure and tune the network",
		Flags: "gossip-advertise gossip-allow gossip-label gossip-leave-at-stop invite-listen advertise-ca-file " +
			"operator-key-file operator-public-key-file listen-bbr"},
	{Title: "Tune the cache", Flags: "cache-max-object cache-ignore-query cache-purge-from cache-spill cache-shield " +
		"cache-shield-detour cache-warm-time cache-refuse-incomplete-files"},
	{Title: "Set timeouts",
		Flags: "timeouts-connect timeouts-answer timeouts-unsafe-answer timeouts-body timeouts-send timeouts-takeover"},
	{Title: "Send traces", Flags: "tracing-endpoint tracing-sample-ratio tracing-headers-file tracing-trusted"},
}

// developersFlags exist to measure one mechanism, or to rule it out as the cause of a fault. The help omits them, and
// the man page has them.
var developersFlags = []string{"fast-path", "limits-take-turns", "cache-warm-bandwidth"}

func serveCommand() *cobra.Command {
	c := &cobra.Command{Use: "serve", Short: "Run a node", Args: cli.NoArgs, PreRun: settings.UseLocalFile,
		Long: `With only --origins, a single edge serves port 8080. If all its sources are on
loopback and it has no origin key, it listens only there; --listen-http :8080
opens it to other machines. A node of a network needs the edge.yaml that edge
init or edge join writes. Without --config and --origins, ./edge.yaml is read.

Each setting in edge.yaml is also a flag and an environment variable. A flag
overrides the variable, the variable the file, and the file the defaults in
network.yaml. Separate list items with commas. To turn a switch off, add =false.

SIGHUP reloads edge.yaml, the region files, the certificate and the keys. SIGINT
or SIGTERM starts a graceful shutdown. A second signal exits immediately.
SIGUSR2 hands the sockets to a new process; see edge restart.`,
		Example: `  edge serve --origins http://127.0.0.1:8000
  edge serve --config /etc/mirrornet/edge.yaml
  edge serve --origins http://127.0.0.1:8000 --listen-http 127.0.0.1:8081 \
    --cache-memory 1GiB --access-log
  # Mirror a download site.
  edge serve --files https://ftp.ensembl.org --cache-disk cache \
    --cache-files-size 60GiB
  # Cache any other HTTP API or site, on disk.
  edge serve --origins https://files.example.org --catalogue none \
    --cache-disk cache --cache-disk-size 50GiB
  # Replace an nginx cache: HTTPS, a rate limit, a log and Prometheus metrics.
  edge serve --origins http://127.0.0.1:8000 --cache-disk cache \
    --listen-https-listen :8443 --listen-https-cert-file cert.pem \
    --listen-https-key-file key.pem --limits-per-second 15 \
    --access-log --access-log-file access.log --access-log-format combined \
    --admin-listen 127.0.0.1:9080`}

	read := settings.AddFlags(c)
	debug := c.Flags().Bool("debug", false, "log debug messages")
	for _, name := range developersFlags {
		cli.MarkForDevelopers(c.Flag(name))
	}
	flaggroup.Set(c, serveGroups)
	flaggroup.Shorten(c, flaggroup.Usual{Paragraphs: 2,
		Flags: "config origins listen-http cache-memory cache-disk cache-memcached files cache-files-size " +
			"admin-listen access-log gossip-advertise"})

	c.RunE = func(c *cobra.Command, _ []string) (err error) {
		defer func() { sockets.ReportFailure(err) }()
		node.CatchHangups()
		cfg, m, err := settings.Check(read)
		if err != nil {
			return err
		}

		level := slog.LevelInfo
		if *debug {
			level = slog.LevelDebug
		}
		logs := observe.OpenLogs(os.Stderr, os.Stdout, cli.IsTerminal(os.Stderr), level)
		defer logs.Close()
		observe.SetDefault(logs.Events)

		for _, text := range cfg.Warnings(m, os.Environ(), time.Now()) {
			logs.Events.Warn("configuration", "warning", text)
		}
		return cfg.NameFlagsIn(node.Run(c.Context(), cfg, cli.Version(version), logs, terminal()))
	}
	return c
}

// terminal returns the output that a person reads, or nil. Files and pipes get only logs, because programs parse them.
func terminal() io.Writer {
	for _, output := range []*os.File{os.Stdout, os.Stderr} {
		if cli.IsTerminal(output) {
			return output
		}
	}
	return nil
}
