package ctl

import (
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/demo/loopback"
	"mirrornet/pkg/util/cli"
)

func demoCommand() *cobra.Command {
	c := &cobra.Command{Use: "demo", Short: "Run a network of three regions on this machine", Args: cli.NoArgs,
		Long: `Run an origin and edges for Europe, Asia and the eastern US on loopback. Print
links and commands that show redirects by location, the caches, gossip, a failover
and a new region. Ctrl-C stops all processes.

The program origin must be in the same folder as edge, or in PATH. If memcached
is installed, each edge gets one.`,
		Example: `  edge demo
  edge demo --db data/
  edge demo --offset 1000 --dir second-demo`}
	var cfg loopback.Config
	f := c.Flags()
	f.StringVar(&cfg.Dir, "dir", loopback.DefaultDir, "`folder` for the demo's settings, region files and logs")
	f.IntVar(&cfg.Offset, "offset", 0, "`number` to add to every port")
	f.StringVar(&cfg.DB, "db", "", "data `folder` or file, made by origin load, to serve instead of the sample genome")
	f.StringVar(&cfg.Upstream, "upstream", "", "`URL` of an API to serve instead of the sample genome, or for what --db lacks")
	noTraffic := f.Bool("no-traffic", false, "send no made-up traffic; there is never any with --upstream")
	region := f.String("region", "",
		"add the edge of this `region` to a running demo; its file is DIR/regions/REGION.yaml")
	c.RunE = func(c *cobra.Command, _ []string) (err error) {
		switch {
		case *region != "" && cfg.DB+cfg.Upstream != "":
			return cli.Usagef("--region uses the running demo's origin; remove --db and --upstream")
		case cfg.Offset < 0 || cfg.Offset > loopback.MaxOffset:
			return cli.Usagef("--offset %d: write a number from 0 to %d", cfg.Offset, loopback.MaxOffset)
		}
		if cfg.Edge, cfg.Origin, err = findPrograms(); err != nil {
			return err
		}
		cfg.Out = c.OutOrStdout()
		cfg.Traffic = !*noTraffic
		ctx, stop := signal.NotifyContext(c.Context(), loopback.StopSignals()...)
		defer stop()
		if *region != "" {
			err = loopback.RunEdge(ctx, cfg, *region)
		} else {
			err = loopback.Run(ctx, cfg)
		}
		if ctx.Err() != nil {
			return nil
		}
		return err
	}
	return c
}

// findPrograms returns the paths of this program and of origin. An origin in the same folder comes first, because it
// most likely has the same version.
func findPrograms() (edge, origin string, err error) {
	if edge, err = os.Executable(); err != nil {
		return "", "", err
	}
	for _, name := range []string{filepath.Join(filepath.Dir(edge), "origin"), "origin"} {
		if origin, err = exec.LookPath(name); err == nil {
			return edge, origin, nil
		}
	}
	return "", "", fmt.Errorf("the demo needs the program origin; put it into %s or into a folder of PATH\n"+
		"To cache a running API without it: edge serve --origins URL", filepath.Dir(edge))
}
