// Command demo runs a mirror network on loopback: an origin and three edges, as separate processes. If memcached is
// installed, each edge gets one. "make run" starts this command, and "demo edge REGION" adds an edge.
//
// All files go into one folder, run/: region files, edge.yaml files, a small GeoIP database and logs.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"

	"mirrornet/pkg/edge/demo/loopback"
)

func main() {
	c := loopback.Config{Out: os.Stdout, Make: true}
	bin := flag.String("bin", "bin", "folder of the programs edge and origin")
	flag.StringVar(&c.Dir, "dir", "run", "folder to write to")
	flag.StringVar(&c.Regions, "regions", "regions", "folder of the region files to copy")
	flag.StringVar(&c.Upstream, "upstream", "", "URL of an API to serve instead of the sample genome, or for what -db lacks")
	flag.IntVar(&c.Offset, "offset", 0, "added to every port, to run beside another network")
	flag.StringVar(&c.DB, "db", "", "data folder or genome file, made by origin load, to serve instead of the sample genome")
	flag.StringVar(&c.Pinned, "pinned", "", "data folder or genome file to serve as a second dataset, called pinned")
	flag.StringVar(&c.Genome.Annotation, "annotation", "", "GFF3 or GTF file to load and serve")
	flag.StringVar(&c.Genome.FASTA, "fasta", "", "sequences of -annotation")
	flag.StringVar(&c.Genome.Name, "genome", "", "accession or name of a genome to download, load and serve")
	flag.StringVar(&c.Genome.Site, "site", "", "URL of the site that has -genome; the default is Ensembl's")
	flag.StringVar(&c.Genome.Species, "species", "", "name of the loaded species")
	flag.StringVar(&c.Genome.Assembly, "assembly", "", "name of the loaded assembly")
	flag.StringVar(&c.Genome.Variants, "variants", "", "VCF file with known variants of the loaded species")
	noTraffic := flag.Bool("no-traffic", false, "send no made-up traffic; there is never any with -upstream")
	flag.Usage = func() {
		fmt.Fprintln(flag.CommandLine.Output(),
			"usage: demo [flags]              the whole network\n       demo [flags] edge REGION  one more edge")
		flag.PrintDefaults()
	}
	flag.Parse()

	c.Traffic = !*noTraffic
	c.Edge, c.Origin = filepath.Join(*bin, "edge"), filepath.Join(*bin, "origin")

	ctx, stop := signal.NotifyContext(context.Background(), loopback.StopSignals()...)
	defer stop()

	var err error
	switch args := flag.Args(); {
	case len(args) == 0:
		err = loopback.Run(ctx, c)
	case len(args) == 2 && args[0] == "edge":
		err = loopback.RunEdge(ctx, c, args[1])
	default:
		flag.Usage()
		os.Exit(2)
	}

	if err != nil && !errors.Is(err, context.Canceled) {
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}
}
