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
	settings.ArrangeHelp(c)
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
