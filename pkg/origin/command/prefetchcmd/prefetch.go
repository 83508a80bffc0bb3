// Package prefetchcmd holds origin prefetch. It opens a mirror at one release, and lets package prefetch fill it.
package prefetchcmd

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"

	"github.com/spf13/cobra"

	"mirrornet/pkg/origin/command/datasource"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/upstream/mirror"
	"mirrornet/pkg/origin/upstream/prefetch"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/observe"
)

const (
	exitUnknownIDs  = 3
	exitInterrupted = 130
)

// config holds the flags of origin prefetch.
type config struct {
	upstream       datasource.UpstreamFlags
	list           prefetch.Options
	stdin          io.Reader
	stdout, stderr io.Writer
}

func Command() *cobra.Command {
	var cfg config
	c := &cobra.Command{Use: "prefetch [FILE...]", Short: "Fill a mirror's cache from IDs, URLs or an access log",
		Long: `Fill a mirror's cache folder. origin serve --offline serves it, or a copy of it,
without a network.

A file holds an ID or a URL on each line, or is an access log of edge, origin,
nginx or Apache. It may be compressed with gzip. Without a file, or with -,
standard input is read. Without --endpoint, an ID's form selects the request:

  ENSG00000157764   /lookup/id/{id}
  rs699             /variation/{species}/{id}
  BRAF              /lookup/symbol/{species}/{id}

A name that the server does not know as a symbol is tried as a stable ID, and
the other way round. A gene is also stored under its stable ID. Batches of the
listed IDs work too, with the same options and in any grouping.

A response is stored as JSON, unless its URL or --endpoint names another format,
such as content-type=text/x-fasta. --endpoint puts each ID in the place of {id}
as it is written, so /sequence/id needs stable IDs.

The dashboard shows the summary of a stored gene. --pages stores the rest of
its page, which takes about 15 requests for each gene.

Stored responses are skipped, so the same command resumes after Ctrl-C.
Lines that are not stored are listed on standard output. A running mirror may
use the folder meanwhile.

The command drops no stored response. It stops if the folder is full, or if the
server has another release than the folder. --release then confirms the change.

The exit code is 0 if all is stored, 3 if only unknown IDs or requests that the
server refuses are missing, 1 after another failure, and 130 after Ctrl-C.`,
		Example: `  origin prefetch --upstream https://rest.ensembl.org --cache-dir mirror ids.txt
  origin prefetch --upstream https://rest.ensembl.org --cache-dir mirror access.log.gz
  origin prefetch --upstream https://rest.ensembl.org --cache-dir mirror --pages genes.txt
  origin prefetch --upstream https://rest.ensembl.org --cache-dir mirror \
    --column gene_id --endpoint '/lookup/id/{id}?expand=1' genes.csv
  origin prefetch --upstream https://rest.ensembl.org --cache-dir mirror \
    --endpoint '/sequence/id/{id}?content-type=text/x-fasta' ids.txt`}

	f := c.Flags()
	cfg.upstream.Add(f)
	f.MarkHidden("offline")
	f.IntVar(&cfg.upstream.Release, "release", 0,
		"the only release to fetch; needed to add another release to a folder (default: the folder's)")
	f.StringVar(&cfg.list.Species, "species", "homo_sapiens", "species of symbols and rsIDs, spelled as your scripts do")
	f.StringArrayVar(&cfg.list.Endpoints, "endpoint", nil,
		"request for each ID, like '/lookup/id/{id}?expand=1'; may be repeated")
	f.BoolVar(&cfg.list.Pages, "pages", false, "also store all that the dashboard's page of each listed gene shows")
	f.StringVar(&cfg.list.Column, "column", "", "heading or number of the column of IDs in a CSV, TSV or VCF file")

	c.RunE = func(c *cobra.Command, files []string) error {
		cfg.stdin = c.InOrStdin()
		cfg.stdout = c.OutOrStdout()
		cfg.stderr = c.ErrOrStderr()

		err := cfg.run(c.Context(), files)
		if err != nil && c.Context().Err() != nil {
			return cli.WithExitCode(exitInterrupted, errors.New("interrupted; run the same command again to resume"))
		}

		return err
	}

	return c
}

func (cfg config) check(files []string) error {
	switch {
	case cfg.upstream.Offline:
		return cli.Usagef("--offline belongs to origin serve; origin prefetch needs the upstream server")
	case cfg.upstream.URL == "":
		return cli.Usagef("--upstream is missing; write one like https://rest.ensembl.org")
	case cfg.upstream.CacheDir == "":
		return cli.Usagef("--cache-dir is missing; name the folder to fill")
	case cfg.list.Species == "":
		return cli.Usagef("--species is empty; write one like homo_sapiens")
	case len(files) == 0 && cli.IsTerminal(cfg.stdin):
		return cli.Usagef("name a file of IDs or URLs, or an access log")
	default:
		return cfg.upstream.Check()
	}
}

func (cfg config) run(ctx context.Context, files []string) error {
	if err := cfg.check(files); err != nil {
		return err
	}

	list, err := cfg.readList(ctx, files)
	if err != nil {
		return err
	}

	report := newReporter(list, cfg.stdout, cfg.stderr)
	if len(list.Requests) == 0 {
		report.printProblems(nil)
		return errors.New("the input has no ID, URL or logged GET request of the API")
	}

	logger := observe.NewLogger(cfg.stderr, true, slog.LevelError) // the report lists failed requests
	return fillMirror(ctx, cfg.upstream, logger, list, report)
}

func (cfg config) readList(ctx context.Context, files []string) (*prefetch.List, error) {
	var err error
	cfg.list.Index, err = datasource.MirrorIndex(ensembl.Limits{})
	if err != nil {
		return nil, err
	}

	cfg.list.Upstream, err = mirror.ParseURL(cfg.upstream.URL)
	if err != nil {
		return nil, err
	}

	list, err := prefetch.NewList(cfg.list)
	if err != nil {
		return nil, cli.Usagef("%w", err)
	}

	if len(files) == 0 {
		files = []string{"-"}
	}

	// A read from a pipe cannot be cancelled, so Ctrl-C abandons it.
	done := make(chan error, 1)
	go func() {
		var err error
		for _, name := range files {
			err = errors.Join(err, cfg.readFile(ctx, list, name))
		}
		done <- err
	}()

	select {
	case err := <-done:
		return list, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (cfg config) readFile(ctx context.Context, list *prefetch.List, name string) error {
	if name == "-" {
		return list.Read(ctx, "stdin", cfg.stdin)
	}

	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()

	return list.Read(ctx, name, file)
}
