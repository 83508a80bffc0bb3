// Command edge runs a node of the mirror network, and inspects or controls a running node.
//
// Package settings reads the configuration, package node runs the node, and package ctl holds the other commands.
package main

import (
	"context"
	"io"
	"os"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/ctl"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/flaggroup"
)

var version = "dev" // set by the linker

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

func run(args []string, stdout, stderr io.Writer) int {
	return cli.Run(context.Background(), rootCommand(), args, stdout, stderr)
}

func rootCommand() *cobra.Command {
	const summary = "Cache the Ensembl REST API, and send each user to the nearest region"

	root := cli.NewRoot("edge", summary, cli.Version(version))
	root.Long = summary + "."
	root.Example = `  edge demo                                    # three regions on this machine
  edge serve --origins http://127.0.0.1:8000   # one cache in front of an API
  edge init                                    # a network's first node
  edge invite --region asia                    # let a further node join
  edge regions                                 # which regions serve
  edge check --live                            # faults, and what to do`

	ctl.AddCommands(root, serveCommand())
	flaggroup.AcceptHelpAll(root)
	return root
}
