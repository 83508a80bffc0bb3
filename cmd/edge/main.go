// Command edge runs a node of the mirror network, and inspects or controls a running node.
//
// Package settings reads the configuration, package node runs the node, and package ctl holds the other commands.
package main

import (
	"context"
	"io"
	"log/slog"
	"os"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/cmd/edge/internal/ctl"
	"mirrornet/cmd/edge/internal/node"
	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/sockets"
)

var version = "dev" // set by the linker

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

func run(args []string, stdout, stderr io.Writer) int {
	const summary = "Run and operate a node of a mirror network for a read-mostly HTTP API"

	root := cli.NewRoot("edge", summary, cli.Version(version))
	root.Long = `Run and operate a node of a mirror network for a read-mostly HTTP API.

To begin, run one of these:

  edge demo                  three regions on this machine
  edge serve --origins URL   one cache in front of an API
  edge init                  the files of a network's first node`

	root.AddCommand(serveCommand())
	root.AddCommand(ctl.Commands()...)
	return cli.Run(context.Background(), root, args, stdout, stderr)
}

func serveCommand() *cobra.Command {
	c := &cobra.Command{Use: "serve", Short: "Run a node", Args: cli.NoArgs, PreRun: settings.UseLocalFile,
		Long: `Run a node of the mirror network.

Each setting in edge.yaml is also a flag and an environment variable. A flag
overrides the variable, and the variable overrides the file. Separate list items
with commas. Without --config and --origins, ./edge.yaml is read.

With only --origins, a single edge serves port 8080 on all interfaces. A node of
a network also needs node, region, regions and listen.http; see edge init.

SIGHUP reloads edge.yaml, the region files, the certificate and the keys. SIGINT
or SIGTERM starts a graceful shutdown. A second signal exits immediately.
SIGUSR2 hands the sockets to a new process; see edge restart.`}
	read := settings.AddFlags(c)
	debug := c.Flags().Bool("debug", false, "log debug messages")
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
		slog.SetDefault(logs.Events) // for packages that use the default logger
		for _, text := range cfg.Warnings(m, os.Environ(), time.Now()) {
			logs.Events.Warn("configuration", "warning", text)
		}
		return node.Run(c.Context(), cfg, cli.Version(version), logs)
	}
	return c
}
