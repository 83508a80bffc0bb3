package data

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"mirrornet/cmd/origin/internal/display"
	"mirrornet/cmd/origin/internal/replica"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/words"
)

func PullCommand() *cobra.Command {
	var data folderFlags
	var flags replica.Flags
	var allowOlder, replace bool

	c := &cobra.Command{
		Use:   "pull URL... --db DIR --public-key KEY",
		Short: "Copy or update a published data folder",
		Args:  cli.Args(cobra.MinimumNArgs(1)),
		Long: `Make DIR a replica of a folder that "origin publish" has signed. URL is the
address of that folder or of another replica, or its path on this machine.

Only missing files are fetched. All are verified before DIR changes, and an origin
that serves DIR then switches to them. After an interruption or an error, run the
same command to resume.

With several URLs, the highest serial counts. Each file comes from the first
source that delivers it intact.

--species and --kinds state all that DIR holds afterwards: other databases are
deleted from it. "origin serve --follow" pulls each new publication.`,
		Example: `  origin pull https://data.example.org/ensembl/ --db data/ --public-key RWQ…
  origin pull /mnt/disk/data --db data/ --public-key publish.pub --species human,mouse`,
	}
	data.add(c)
	flags.Add(c.Flags())
	c.Flags().BoolVar(&allowOlder, "allow-older", false, "accept a publication that is older than that of --db")
	c.Flags().BoolVar(&replace, "replace", false, "discard the databases that were loaded into --db")

	c.RunE = func(c *cobra.Command, sources []string) error {
		config, err := flags.Config(data.dir, sources)
		if err != nil {
			return err
		}

		p := display.NewProgress(c.ErrOrStderr())
		config.AllowOlder, config.Replace = allowOlder, replace
		config.Progress, config.Note = showTransfer(p), p.PrintLine

		report, err := replica.Pull(c.Context(), config)
		p.End()
		switch {
		case err != nil && report.Changed:
			return err
		case err != nil && c.Context().Err() != nil:
			return fmt.Errorf("interrupted, and %s keeps its data; run the same command to resume", data.dir)
		case err != nil:
			return fmt.Errorf("%s keeps its data: %w", data.dir, err)
		}
		return printPulled(c.OutOrStdout(), data.output, report)
	}
	return c
}

// showTransfer shows the progress of a pull or a publication.
func showTransfer(p *display.Progress) func(replica.Progress) {
	return func(now replica.Progress) {
		p.Show(load.Progress{Doing: now.File, BytesDone: now.Done, BytesTotal: now.Total, BytesResumed: now.Resumed})
	}
}

func printPulled(w io.Writer, output string, report replica.Report) error {
	if output == "json" {
		return json.NewEncoder(w).Encode(report)
	}

	var text strings.Builder
	for _, name := range report.Fetched {
		fmt.Fprintf(&text, "fetched %s\n", name)
	}
	for _, name := range report.Removed {
		fmt.Fprintf(&text, "removed %s\n", name)
	}
	if report.KeptBytes > 0 {
		fmt.Fprintf(&text, "a running origin still uses %s of replaced files; the next pull deletes them\n",
			display.Bytes(report.KeptBytes))
	}

	state := fmt.Sprintf("serial %d, %d of %s", report.Serial, report.Databases,
		words.Count(report.Databases+report.Lacking, "database"))
	if report.Changed {
		fmt.Fprintf(&text, "pulled %s: %s in %s of traffic\n", state, display.Bytes(report.Bytes),
			display.Bytes(report.Transferred))
	} else {
		fmt.Fprintf(&text, "up to date: %s\n", state)
	}

	_, err := io.WriteString(w, text.String())
	return err
}
