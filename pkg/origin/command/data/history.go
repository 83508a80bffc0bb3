package data

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/origin/replica"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/cli"
)

type releaseState string

const (
	stateUnpublished releaseState = "unpublished"
	statePublished   releaseState = "published"
	statePrevious    releaseState = "previous"
	stateWithdrawn   releaseState = "withdrawn"
)

// listedRelease is a row of origin data history.
type listedRelease struct {
	Serial   int64             `json:"serial"`
	State    releaseState      `json:"state"`
	OwnBytes int64             `json:"own_bytes"` // of the files that no other row has
	Species  map[string]string `json:"species"`   // the release of each

	files []manifest.File
}

func historyCommand() *cobra.Command {
	var flags folderFlags
	c := &cobra.Command{
		Use:   "history --db DIR",
		Short: "List the publication of a data folder, and the releases that it keeps",
		Args:  cli.NoArgs,
		Long: `List the publication of a data folder, and the releases that it keeps.

  unpublished  the loads since the publication; "origin publish" publishes them
  published    what replicas and "origin serve --offer" serve
  previous     where "origin data rollback" returns to
  withdrawn    what a rollback has left; it returns only if you name its serial

OWN SIZE counts the files that no other row has. "origin data remove SERIAL" frees
those of a previous or withdrawn release.`,
	}
	flags.add(c)

	c.RunE = func(c *cobra.Command, _ []string) error {
		snapshot, err := flags.open()
		if err != nil {
			return err
		}
		defer snapshot.Close()

		history, err := snapshot.History()
		if err != nil {
			return err
		}

		if history.Published == nil {
			display.Notes(c.ErrOrStderr(), []string{whyNoHistory(snapshot, flags.dir)})
		}
		return printHistory(c.OutOrStdout(), flags.output, listReleases(snapshot, history))
	}
	return c
}

func whyNoHistory(s *folder.Snapshot, dir string) string {
	if s.IsReplica() {
		return dir + " is a replica, so it keeps no history; its publisher does"
	}
	return dir + " keeps no history; that begins when origin publish runs without --no-history"
}

// listReleases returns the rows of a folder, the highest serial first.
func listReleases(s *folder.Snapshot, history folder.History) (rows []listedRelease) {
	add := func(m *manifest.Manifest, state releaseState) {
		row := listedRelease{Serial: m.Serial, State: state, Species: map[string]string{}}
		for _, d := range m.Databases {
			if !s.Holds(d.Name) {
				continue
			}

			row.files = append(row.files, d.File)
			if d.Kind == "core" {
				row.Species[d.Owner] = releaseOf(d)
			}
		}
		rows = append(rows, row)
	}

	switch {
	case history.Published != nil:
		if !history.Published.Has(s.Manifest) {
			add(s.Manifest, stateUnpublished)
		}
		add(history.Published.Manifest, statePublished)
	case s.KeyID() != "" || s.IsReplica():
		add(s.Manifest, statePublished)
	default:
		add(s.Manifest, stateUnpublished)
	}

	for _, r := range history.Previous {
		add(r.Manifest, statePrevious)
	}
	for _, r := range history.Withdrawn {
		// An interrupted rollback has set the loads aside, but has not replaced them.
		if r.Serial != s.Manifest.Serial {
			add(r.Manifest, stateWithdrawn)
		}
	}

	countOwnBytes(rows)
	slices.SortFunc(rows, func(a, b listedRelease) int { return cmp.Compare(b.Serial, a.Serial) })
	return rows
}

func countOwnBytes(rows []listedRelease) {
	owners := map[manifest.File]int{}
	for _, row := range rows {
		for _, f := range row.files {
			owners[f]++
		}
	}

	for i := range rows {
		for _, f := range rows[i].files {
			if owners[f] == 1 {
				rows[i].OwnBytes += f.Size
			}
		}
	}
}

func printHistory(w io.Writer, output string, rows []listedRelease) error {
	var text strings.Builder
	t := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)

	fmt.Fprintln(t, "SERIAL\tSTATE\tOWN SIZE\tRELEASES")
	for _, row := range rows {
		fmt.Fprintf(t, "%d\t%s\t%s\t%s\n", row.Serial, row.State, display.Bytes(row.OwnBytes), describeSpecies(row.Species))
	}
	if err := t.Flush(); err != nil {
		return err
	}

	result := struct {
		Releases []listedRelease `json:"releases"`
	}{rows}
	return display.Result(w, output, result, text.String())
}

// describeSpecies names the release of each species. Of a release with many species, it gives only their number.
func describeSpecies(releases map[string]string) string {
	const mostNamed = 3

	byRelease := map[string][]string{}
	for _, species := range slices.Sorted(maps.Keys(releases)) {
		byRelease[releases[species]] = append(byRelease[releases[species]], species)
	}

	var parts []string
	for release, names := range byRelease {
		if len(names) > mostNamed {
			parts = append(parts, fmt.Sprintf("%d species of release %s", len(names), release))
			continue
		}
		for _, name := range names {
			parts = append(parts, name+" "+release)
		}
	}

	slices.Sort(parts)
	return cmp.Or(strings.Join(parts, ", "), "-")
}

func rollbackCommand() *cobra.Command {
	var flags folderFlags
	var config replica.RollbackConfig

	c := &cobra.Command{
		Use:   "rollback [SERIAL] --db DIR --key-file FILE",
		Short: "Return the origin, its replicas and all regions to the previous publication",
		Args:  cli.Args(cobra.MaximumNArgs(1)),
		Long: `Publish the previous publication again, under a higher serial. The origin, its
replicas and all regions then return to it. SERIAL chooses another release of
"origin data history". The published serial takes back only the unpublished loads.

The rollback takes effect in seconds, also on a full disk. The command then
compresses the files, and replicas fetch them uncompressed until it has ended.

Nothing is lost. What the folder leaves stays as a withdrawn release, until you
publish other data or remove it. It is neither served nor offered.`,
		Example: `  origin data rollback --db data/ --key-file publish.key
  origin data rollback 1799200000 --db data/ --key-file publish.key`,
	}
	flags.add(c)
	c.Flags().StringVar(&config.KeyFile, "key-file", "", "the secret key of origin publish (required)")

	c.RunE = func(c *cobra.Command, args []string) error {
		if config.KeyFile == "" {
			return cli.Usagef("data rollback requires --key-file FILE, the secret key of origin publish")
		}
		if len(args) > 0 {
			serial, err := strconv.ParseInt(args[0], 10, 64)
			if err != nil || serial < 1 {
				return cli.Usagef("%q is no serial; write a number from the first column of origin data history", args[0])
			}
			config.To = serial
		}
		if err := flags.checkExists(); err != nil {
			return err
		}

		p := display.NewProgress(c.ErrOrStderr())
		defer p.End()

		config.Dir, config.Now = flags.dir, time.Now
		config.Progress, config.Note = showTransfer(p), p.PrintLine

		// The operator learns at once that the rollback has taken effect, although the compression may take long.
		var printErr error
		config.Done = func(r replica.RollbackReport) { printErr = printRollback(c.OutOrStdout(), flags.output, r) }

		if err := replica.Rollback(c.Context(), config); err != nil {
			return err
		}
		return printErr
	}
	return c
}

func printRollback(w io.Writer, output string, r replica.RollbackReport) error {
	text := fmt.Sprintf("went back to %d, published as serial %d\n", r.Restored, r.Serial)
	for _, serial := range r.Withdrawn {
		text += fmt.Sprintf("%d is withdrawn, and stays until you publish other data or remove it\n", serial)
	}
	return display.Result(w, output, r, text)
}
