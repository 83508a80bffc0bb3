package data

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/origin/replica"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/words"
)

// maxSerial keeps serials exact in all JSON readers.
const maxSerial int64 = 1 << 52

func PublishCommand() *cobra.Command {
	var flags folderFlags
	var isDryRun bool
	config := replica.PublishConfig{Now: time.Now}

	c := &cobra.Command{
		Use:   "publish --db DIR --key-file FILE",
		Short: "Sign and compress a data folder, so that replicas can pull it",
		Args:  cli.NoArgs,
		Long: `Sign the manifest of a data folder, and add compressed copies of its files. Then
any web server, object store or disk can carry the folder to "origin pull".

Run it again after each load, and after you have restored a backup. It compresses
only new files. Until it has ended, replicas get the previous publication.

"origin serve --offer" serves the publication, and not the later loads. The folder
keeps the previous publication for "origin data rollback", and drops older ones
unless "origin data keep" has spared them.

The output lists the species that change, or all if none does, new and retired
archives, and the releases that are dropped. Its last line is the public key
that replicas need.

The key file is a minisign secret key. A folder's first publication makes it if it
does not exist.`,
		Example: `  origin publish --db data/ --dry-run
  origin publish --db data/ --key-file publish.key`,
	}
	flags.add(c)
	c.Flags().StringVar(&config.KeyFile, "key-file", "", "the secret key, outside the data folder (required)")
	c.Flags().BoolVar(&isDryRun, "dry-run", false, "only list what would change; this needs no key")
	c.Flags().BoolVar(&config.NewKey, "new-key", false,
		"make a missing key although the folder is published; replicas stop until they get its public key")
	c.Flags().Int64Var(&config.Serial, "serial", 0,
		"raise the serial to this `number`, above the replicas', if a clock is or was wrong (default: the Unix time)")
	c.Flags().BoolVar(&config.NoHistory, "no-history", false,
		"save disk space: keep no release for a rollback, and let the origin serve each later load at once")

	c.RunE = func(c *cobra.Command, _ []string) error {
		if config.KeyFile == "" && !isDryRun {
			return cli.Usagef("publish requires --key-file FILE; the first publication makes the key if the file does not exist")
		}
		if config.Serial < 0 || config.Serial > maxSerial {
			return cli.Usagef("--serial %d: write a number from 1 to %d", config.Serial, maxSerial)
		}
		if err := flags.checkExists(); err != nil {
			return err
		}

		p := display.NewProgress(c.ErrOrStderr())
		config.Dir, config.Note = flags.dir, p.PrintLine
		if isDryRun {
			changes, err := replica.Preview(c.Context(), config)
			if err != nil {
				return err
			}
			return display.Result(c.OutOrStdout(), flags.output, changes, describeChanges(changes, "would drop"))
		}

		config.Progress = showTransfer(p)
		report, err := replica.Publish(c.Context(), config)
		p.End()
		if err != nil {
			return err
		}

		text := describeChanges(report.Changes, "dropped")
		text += fmt.Sprintf("published serial %d: %s, %s, compressed to %s\nThe public key is:\n%s\n",
			report.Serial, words.Count(report.Files, "file"), display.Bytes(report.Bytes),
			display.Bytes(report.CompressedBytes), report.PublicKey)
		return display.Result(c.OutOrStdout(), flags.output, report, text)
	}
	return c
}

// describeChanges lists what a publication changes. drops is the verb for a release that leaves the history.
func describeChanges(changes replica.Changes, drops string) string {
	var text strings.Builder
	if len(changes.Unchanged) > 0 {
		text.WriteString("the folder is as it was last published; replicas with later data go back to this:\n")
	}
	for _, species := range slices.Sorted(maps.Keys(changes.Unchanged)) {
		fmt.Fprintf(&text, "  %s: %s\n", species, describeState(changes.Unchanged[species], ""))
	}

	for _, change := range changes.Species {
		fmt.Fprintf(&text, "%s (%s)\n", change.Species, strings.Join(change.Kinds, ", "))
		fmt.Fprintf(&text, "  before: %s\n", describeState(change.Before, "not published"))
		fmt.Fprintf(&text, "  after:  %s\n", describeState(change.After, "removed"))
	}

	for _, name := range changes.RetiredArchives {
		fmt.Fprintf(&text, "retired archive %s, which replicas delete\n", name)
	}
	for _, a := range changes.NewArchives {
		fmt.Fprintf(&text, "new archive %s, which anyone can download\n%s", a.Name, listPublic(a))
	}

	for _, r := range changes.Dropped {
		fmt.Fprintf(&text, "%s serial %d of %s UTC from the history\n", drops, r.Serial, formatDate(r.Date))
	}
	return text.String()
}

// describeState returns absent for a species that a publication lacks.
func describeState(s *replica.SpeciesState, absent string) string {
	if s == nil {
		return absent
	}

	parts := []string{"release " + s.Release}
	if s.Genes != nil {
		parts = append(parts, words.Count(*s.Genes, "gene"))
	}

	if len(s.VariantFiles) == 0 {
		parts = append(parts, "no variant files")
	} else {
		parts = append(parts, "variants from "+strings.Join(s.VariantFiles, ", "))
	}
	return strings.Join(parts, ", ")
}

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

With several URLs, the newest publication wins. Each file comes from the first
source that delivers it intact.

With --species or --kinds, the command deletes all databases that they do not
select from DIR. They also select within each archive of --archives.
"origin serve --follow" pulls each new publication.`,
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
		case err != nil && report.Serial != 0: // it has the current release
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
	var text strings.Builder
	for _, name := range report.Fetched {
		fmt.Fprintf(&text, "fetched %s\n", name)
	}
	for _, name := range report.Removed {
		fmt.Fprintf(&text, "removed %s\n", name)
	}
	for _, name := range report.RemovedArchives {
		fmt.Fprintf(&text, "removed the archive %s\n", name)
	}
	for _, name := range report.PulledArchives {
		fmt.Fprintf(&text, "pulled the archive %s\n", name)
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

	return display.Result(w, output, report, text.String())
}
