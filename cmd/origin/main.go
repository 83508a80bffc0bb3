// Command origin serves the Ensembl REST API from a data folder, a database server or another API server.
// It also loads Ensembl's database dumps into data folders, copies those to replicas, annotates files of
// variants, and answers the requests that other programs send to Ensembl.
package main

import (
	"context"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"mirrornet/pkg/origin/command/annotate"
	"mirrornet/pkg/origin/command/data"
	"mirrornet/pkg/origin/command/loadcmd"
	"mirrornet/pkg/origin/command/prefetchcmd"
	"mirrornet/pkg/origin/command/runcmd"
	"mirrornet/pkg/origin/command/serve"
	"mirrornet/pkg/origin/command/vepflags"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/flaggroup"
)

var version = "dev" // set by the linker

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

func run(args []string, stdout, stderr io.Writer) int {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // a second signal kills the process
	if os.Getenv("NOTIFY_SOCKET") != "" {
		// "systemctl reload" must not end an origin that has no database to reload.
		signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP)
	}

	root := rootCommand()
	if len(args) > 0 && args[0] == "annotate" {
		command, _, _ := root.Find(args[:1])
		args = append(args[:1:1], vepflags.Respell(command.Flags(), args[1:])...)
	}
	if len(args) > 0 && args[0] == "load" {
		args = loadcmd.RepeatBeforeGlobs(args)
	}
	return cli.Run(ctx, root, args, stdout, stderr)
}

func rootCommand() *cobra.Command {
	root := cli.NewRoot("origin", "Serve the Ensembl REST API as the origin of a mirror network", cli.Version(version))
	root.Long = `Serve the Ensembl REST API, by itself or as the origin of a mirror network.

"origin serve --sample" serves a made-up genome. For real data, mirror another
server, load a genome, or pull a data folder that someone has published.`
	root.Example = `  # Answer a script's requests to Ensembl on this machine.
  origin run --download -- Rscript analysis.R

  # Load a genome, annotate a file with it, and serve it.
  origin load --species yeast --db data/
  origin annotate --db data/ in.vcf -o out.vcf
  origin serve --db data/

  # Mirror Ensembl's server.
  origin serve --upstream https://rest.ensembl.org --cache-dir cache`

	everyday := &cobra.Group{ID: "everyday", Title: "Everyday Commands:"}
	root.AddGroup(everyday)
	for _, c := range []*cobra.Command{serve.Command(), runcmd.Command(), loadcmd.Command(), loadcmd.GenomesCommand(),
		annotate.Command(), data.Command(), data.PublishCommand(), data.PullCommand(), prefetchcmd.Command()} {
		c.GroupID = everyday.ID
		root.AddCommand(c)
	}

	root.AddCommand(serve.EndpointsCommand(), serve.OpenAPICommand(), serve.HealthcheckCommand(), runcmd.LoaderCommand())
	flaggroup.AcceptHelpAll(root)
	return root
}
