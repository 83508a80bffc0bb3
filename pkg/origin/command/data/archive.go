package data

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/origin/replica"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/cli"
)

func archiveCommand() *cobra.Command {
	var flags folderFlags
	var serialText string

	c := &cobra.Command{
		Use:   "archive NAME --db DIR",
		Short: "Keep the served release reachable under a name, such as e115",
		Args:  cli.Args(cobra.ExactArgs(1)),
		Long: `Keep the served release as the read-only folder DIR/archives/NAME/, which every
--db takes. In a published folder, that is the publication, without later loads.

The archive is public: an origin that serves DIR serves it below /datasets/NAME/.
From the next "origin publish" on, replicas with --archives hold it too.

It shares its files with DIR, and takes space only as later loads replace them.
A VCF file that is read in place is copied, once for all archives.

An archive never changes. "origin data remove --archive NAME" retires it.`,
		Example: `  origin data archive e115 --db data/
  origin data archive paper-2027 --serial 1799200000 --db data/`,
	}
	flags.add(c)
	c.Flags().StringVar(&serialText, "serial", "", "archive the release with this `number` in origin data history")

	c.RunE = func(c *cobra.Command, args []string) (err error) {
		if err := checkArchiveName(args[0]); err != nil {
			return err
		}

		var serial int64
		if c.Flag("serial").Changed {
			if serial, err = parseSerial(serialText); err != nil {
				return err
			}
		}
		if err := flags.checkExists(); err != nil {
			return err
		}

		report, err := replica.Archive(c.Context(), flags.dir, args[0], serial)
		if err != nil {
			return fmt.Errorf("no archive was made: %w", err)
		}
		return display.Result(c.OutOrStdout(), flags.output, report, describeArchived(flags.dir, report))
	}
	return c
}

func checkArchiveName(name string) error {
	if !manifest.IsArchiveName(name) {
		return cli.Usagef("%q cannot name an archive; write %s", name, manifest.ArchiveNames)
	}
	return nil
}

func describeArchived(dir string, r replica.ArchiveReport) string {
	verb := "archived"
	if !r.IsNew {
		verb = "already archived"
	}

	return fmt.Sprintf(`%[2]s serial %[3]d as %[4]s/, which takes %[5]s of its own
An origin that serves %[6]s makes it public below /datasets/%[1]s/, with:
%[7]sTo serve it in every region, add this line under "datasets:" in network.yaml, with your hostname:
  %[1]s: {kind: archive, hostnames: [%[1]s.rest.example.org]}
Replicas with --archives get it with the next publication.
`, r.Name, verb, r.Serial, folder.ArchiveDir(dir, r.Name), display.Bytes(r.OwnBytes), dir, listPublic(r.ArchiveContent))
}

// listPublic returns indented lines with all species and VCF files of an archive, so that none is public by surprise.
func listPublic(content replica.ArchiveContent) string {
	text := "  " + describeSpecies(content.Species, len(content.Species)) + "\n"
	if len(content.VariantFiles) > 0 {
		text += "  variants from " + strings.Join(content.VariantFiles, ", ") + "\n"
	}
	return text
}

func (f *removeFlags) removeArchive(c *cobra.Command) error {
	isPublished, err := replica.RemoveArchive(c.Context(), f.dir, f.archive)
	if err != nil {
		return err
	}

	notes := []string{"if network.yaml has " + f.archive + ", remove it there, or edges go on with their stored answers"}
	if isPublished {
		notes = append(notes, "replicas serve the archive until you run origin publish again")
	}
	display.Notes(c.ErrOrStderr(), notes)

	result := struct {
		Archive string `json:"archive"`
	}{f.archive}
	return display.Result(c.OutOrStdout(), f.output, result, "removed the archive "+f.archive+"\n")
}

// listedArchive is an archive in origin data list.
type listedArchive struct {
	replica.ArchiveContent
	OwnBytes int64 `json:"own_bytes"` // of the files that neither the folder nor another archive shares
}

// listArchives also returns a warning for each entry of archives/ that an origin cannot serve.
func listArchives(dir string) (list []listedArchive, warnings []string) {
	archives, others := folder.Archives(dir)
	for _, a := range others {
		warnings = append(warnings, fmt.Sprintf("%v, so it is not served", a.Err))
	}

	for _, a := range archives {
		list = append(list, listedArchive{replica.ContentOf(a), a.OwnBytes()})
		if err := a.CheckFiles(a.Held); err != nil {
			warnings = append(warnings, fmt.Sprintf("%v, so the archive %s is not served", err, a.Name))
		}
	}
	return list, warnings
}
