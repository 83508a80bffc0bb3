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

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/origin/replica"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/lists"
)

type releaseState string

const (
	stateUnpublished releaseState = "unpublished"
	statePublished   releaseState = "published"
	statePrevious    releaseState = "previous"
	stateWithdrawn   releaseState = "withdrawn"
	stateKept        releaseState = "kept"
)

// listedRelease is a row of origin data history.
type listedRelease struct {
	Serial   int64             `json:"serial"`
	State    releaseState      `json:"state"`
	IsKept   bool              `json:"kept"` // by origin data keep, in any state
	Date     time.Time         `json:"date"`
	OwnBytes int64             `json:"own_bytes"` // of the files that no other row has
	Species  map[string]string `json:"species"`   // the release of each

	// VariantFiles has the VCF files of each species: the path of one that is read in place, and else its name.
	VariantFiles map[string][]string `json:"variant_files"`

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
  kept         what "origin data keep" has spared; it returns in the same way

DATE is the time of the publication, or else of the last load, in UTC.
OWN SIZE counts the files that no other row has. "origin data remove SERIAL" frees
those of a previous, withdrawn or kept release.

VARIANT FILES has the path of each VCF file that is read in place, which the row
needs. Of a file that was copied, it has only the name.`,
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
	if s.IsArchive() {
		return dir + " is an archive, so it has only one release"
	}
	if s.IsReplica() {
		return dir + " is a replica, so it keeps no history; its publisher does"
	}
	return dir + " keeps no history; that begins when origin publish runs without --no-history"
}

// listReleases returns the rows of a folder, the highest serial first.
func listReleases(s *folder.Snapshot, history folder.History) (rows []listedRelease) {
	add := func(r *folder.Release, state releaseState) {
		row := listedRelease{Serial: r.Serial, State: state, IsKept: slices.Contains(history.Spared, r),
			Date: r.Date.UTC().Truncate(time.Second), Species: map[string]string{}, VariantFiles: map[string][]string{}}
		for _, d := range r.Databases {
			if !s.Holds(d.Name) {
				continue
			}

			row.files = append(row.files, d.OwnFiles()...)
			if d.Kind == "core" {
				row.Species[d.Owner] = genomedb.ReleaseOf(d)
			}

			for _, vcf := range d.VariantFiles() {
				name := vcf.Name
				if vcf.Linked != nil && !vcf.Linked.IsOwned() && !s.IsReplica() { // a replica has its own copy
					name = vcf.Linked.Absolute
				}
				row.VariantFiles[d.Owner] = append(row.VariantFiles[d.Owner], name)
			}
		}
		rows = append(rows, row)
	}

	current := &folder.Release{Manifest: s.Manifest, Date: s.ModTime()}
	switch {
	case history.Published != nil:
		if !history.Published.Has(s.Manifest) {
			add(current, stateUnpublished)
		}
	case s.KeyID() != "" || s.IsReplica():
		add(current, statePublished)
	default:
		add(current, stateUnpublished)
	}

	for _, r := range history.Releases() {
		switch {
		case r == history.Published:
			add(r, statePublished)
		case slices.Contains(history.Previous, r):
			add(r, statePrevious)
		case r.Serial == current.Serial: // an interrupted rollback has set the loads aside, but has not replaced them
		case slices.Contains(history.Withdrawn, r):
			add(r, stateWithdrawn)
		default:
			add(r, stateKept)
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

	titles := "SERIAL\tSTATE\tDATE (UTC)\tOWN SIZE\tRELEASES"
	hasVariants := slices.ContainsFunc(rows, func(row listedRelease) bool { return len(row.VariantFiles) > 0 })
	if hasVariants {
		titles += "\tVARIANT FILES"
	}

	fmt.Fprintln(t, titles)
	for _, row := range rows {
		state := row.State
		if row.IsKept && state != stateKept {
			state += " (kept)"
		}

		fmt.Fprintf(t, "%d\t%s\t%s\t%s\t%s", row.Serial, state, formatDate(row.Date), display.Bytes(row.OwnBytes),
			describeSpecies(row.Species, fewSpecies))
		if hasVariants {
			files := lists.SortedSet(slices.Concat(slices.Collect(maps.Values(row.VariantFiles))...))
			fmt.Fprint(t, "\t", cmp.Or(strings.Join(files, ", "), "-"))
		}
		fmt.Fprintln(t)
	}
	if err := t.Flush(); err != nil {
		return err
	}

	result := struct {
		Releases []listedRelease `json:"releases"`
	}{rows}
	return display.Result(w, output, result, text.String())
}

func formatDate(date time.Time) string { return date.UTC().Format("2006-01-02 15:04") }

// fewSpecies fit in the row of a table.
const fewSpecies = 3

// describeSpecies names the release of each species. Of a release with more than mostNamed, it gives only their number.
func describeSpecies(releases map[string]string, mostNamed int) string {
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

func parseSerial(text string) (int64, error) {
	serial, err := strconv.ParseInt(text, 10, 64)
	if err != nil || serial < 1 {
		return 0, cli.Usagef("%q is no serial; write a number from the first column of origin data history", text)
	}
	return serial, nil
}

func keepCommand() *cobra.Command {
	var flags folderFlags

	c := &cobra.Command{
		Use:   "keep SERIAL... --db DIR",
		Short: "Spare a publication, so that you can return to it after any number of later ones",
		Args:  cli.Args(cobra.MinimumNArgs(1)),
		Long: `Spare a release of "origin data history". Without this command, a folder keeps
only the publication before the present one.

"origin data rollback SERIAL" returns to the release. It stays, and takes disk
space, until you run "origin data remove SERIAL".`,
		Example: `  origin data keep 1799200000 --db data/`,
	}
	flags.add(c)

	c.RunE = func(c *cobra.Command, args []string) error {
		var result struct {
			Serials []int64 `json:"kept"`
		}
		text := ""

		for _, arg := range args {
			serial, err := parseSerial(arg)
			if err != nil {
				return err
			}

			result.Serials = append(result.Serials, serial)
			text += fmt.Sprintf("%d is kept until you remove it\n", serial)
		}

		if err := flags.checkExists(); err != nil {
			return err
		}
		if err := replica.Keep(flags.dir, result.Serials...); err != nil {
			return err
		}
		return display.Result(c.OutOrStdout(), flags.output, result, text)
	}
	return c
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
			serial, err := parseSerial(args[0])
			if err != nil {
				return err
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
		config.Done = func(r replica.RollbackReport) {
			printErr = printRollback(c.OutOrStdout(), flags.dir, flags.output, r)
		}

		if err := replica.Rollback(c.Context(), config); err != nil {
			return err
		}
		return printErr
	}
	return c
}

func printRollback(w io.Writer, dir, output string, r replica.RollbackReport) error {
	text := fmt.Sprintf("went back to %d, published as serial %d\n", r.Restored, r.Serial)
	for _, serial := range r.Withdrawn {
		text += fmt.Sprintf("%d is withdrawn, and stays until you publish other data or remove it\n", serial)
	}
	for _, name := range r.Archives {
		text += fmt.Sprintf("the archive %s still serves withdrawn data; to end that, %s\n", name,
			advice.RetireArchive(dir, name))
	}
	return display.Result(w, output, r, text)
}
