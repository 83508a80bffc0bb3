package data

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/command/loadcmd"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/words"
)

// removeFlags are the flags of origin data remove.
type removeFlags struct {
	folderFlags
	kinds, variants   []string
	species, archive  string
	yes, keepArchives bool
}

func removeCommand() *cobra.Command {
	var flags removeFlags

	c := &cobra.Command{
		Use:   "remove (NAME... | SERIAL... | --variants FILE | --archive NAME) --db DIR",
		Short: "Remove species, databases, files of variants, kept releases or archives",
		Long: `Remove species or databases from a data folder, and delete their files.

NAME is a species or a database, as "origin data list" shows them. The work of
its unfinished load is deleted too. If a name matches nothing, nothing changes.
Your own VCF files and the downloads of --genome are never deleted.

In a published folder, the databases also leave the publication and all kept
releases, so no rollback brings them back. On a terminal, the command asks first.
The origin stops serving and offering them at once. Replicas drop them when you
run "origin publish".

--variants removes the variants of one loaded VCF file. Like a load, that waits
for "origin publish", and a rollback undoes it.

SERIAL is a previous, withdrawn or kept release, as "origin data history" shows.

An archive never changes. So the command stops if one would go on serving the
data. Retire that with --archive, or add --keep-archives.

--db may also be a single genome file. It keeps its size.`,
		Example: `  origin data remove mus_musculus --db data/
  origin data remove human --kinds variation,funcgen --db data/
  origin data remove --variants cohort_2026.vcf.gz --species human --db data/
  origin data remove ensembl_compara_115 --db data/
  origin data remove 1799200000 --db data/
  origin data remove --archive e115 --db data/`,
	}
	flags.add(c)
	c.Flags().StringSliceVar(&flags.kinds, "kinds", nil, "remove only these kinds of database: variation, funcgen …")
	c.Flags().StringArrayVar(&flags.variants, "variants", nil,
		"remove only the variants of this loaded VCF `file`, by its name, its path or its URL; can be repeated")
	c.Flags().StringVar(&flags.species, "species", "", "the species of --variants, if --db has several")
	c.Flags().StringVar(&flags.archive, "archive", "", "retire the archive with this `name`")
	c.Flags().BoolVar(&flags.keepArchives, "keep-archives", false, "remove the data although an archive still serves it")
	c.Flags().BoolVarP(&flags.yes, "yes", "y", false, "do not ask before databases leave the published releases")

	c.PostRun = func(c *cobra.Command, _ []string) { loadcmd.NoteUnpublished(c.ErrOrStderr(), flags.dir) }
	c.RunE = func(c *cobra.Command, names []string) error {
		if err := flags.check(names); err != nil {
			return err
		}
		if _, err := os.Stat(flags.dir); err != nil {
			return flags.checkExists() // which explains it
		}

		if flags.archive != "" {
			return flags.removeArchive(c)
		}
		if len(flags.variants) > 0 {
			return flags.removeVariants(c)
		}
		return flags.removeNamed(c, names)
	}
	return c
}

func (f *removeFlags) check(names []string) error {
	hasVariants := len(f.variants) > 0

	switch {
	case f.archive != "" && (len(names)+len(f.kinds) > 0 || hasVariants || f.species != "" || f.keepArchives):
		return cli.Usagef("--archive retires a whole archive, and goes alone; remove other data by a command of its own")
	case f.archive != "":
		return checkArchiveName(f.archive)
	case hasVariants && len(names)+len(f.kinds) > 0:
		return cli.Usagef("--variants goes without NAME and --kinds: repeat it for each file, and name the species with " +
			"--species")
	case !hasVariants && f.species != "":
		return cli.Usagef("--species goes with --variants; to remove the whole species, write its name without the flag")
	case slices.ContainsFunc(names, func(name string) bool { return strings.Contains(name, ".vcf") }):
		return cli.Usagef("to remove the variants of a VCF file, write --variants before its name")
	case !hasVariants && len(names) == 0:
		return cli.Usagef("data remove requires a species, a database, a serial, --variants FILE or --archive NAME")
	}
	return nil
}

func (f *removeFlags) removeVariants(c *cobra.Command) error {
	p := display.NewProgress(c.ErrOrStderr())
	report, err := load.RemoveVariants(c.Context(), load.RemoveVariantsConfig{DB: f.dir, Species: f.species,
		Files: f.variants, KeepArchives: f.keepArchives, Progress: p.Show})
	p.End()
	if err != nil {
		return fmt.Errorf("%s is unchanged: %w", f.dir, err)
	}

	text := ""
	for _, name := range report.Removed {
		text += fmt.Sprintf("removed the variants of %s from %s\n", name, report.Species)
	}

	display.Notes(c.ErrOrStderr(), report.Notes)
	return display.Result(c.OutOrStdout(), f.output, report, text)
}

func (f *removeFlags) removeNamed(c *cobra.Command, names []string) error {
	config := load.RemoveConfig{DB: f.dir, Names: names, Kinds: f.kinds, KeepArchives: f.keepArchives}

	// A script's input belongs to the script, and nobody would see a question that goes to a log.
	if !f.yes && cli.IsTerminal(c.InOrStdin()) && cli.IsTerminal(c.ErrOrStderr()) {
		config.Confirm = func(databases []string, serials []int64) error { return confirmLoss(c, databases, serials) }
	}

	report, err := load.Remove(c.Context(), config)
	if errors.Is(err, load.ErrHalfRemoved) {
		return err
	}
	if err != nil {
		return fmt.Errorf("no database of %s was removed: %w", f.dir, err)
	}

	display.Notes(c.ErrOrStderr(), report.Notes)
	return printRemoved(c.OutOrStdout(), f.output, report)
}

// confirmLoss asks the operator whether the releases with some serials may lose the databases.
func confirmLoss(c *cobra.Command, databases []string, serials []int64) error {
	var numbers []string
	for _, serial := range serials {
		numbers = append(numbers, fmt.Sprint(serial))
	}

	question := fmt.Sprintf("This erases %s from the %s %s, so no rollback can undo it.\nRemove?",
		strings.Join(databases, ", "), words.Noun(len(serials), "serial"), strings.Join(numbers, ", "))

	if !cli.Confirm(c.Context(), c.InOrStdin(), c.ErrOrStderr(), question) {
		return errors.New("you did not answer y")
	}
	return nil
}

func printRemoved(w io.Writer, output string, report load.RemoveReport) error {
	text := ""
	for _, name := range report.Databases {
		text += "removed " + name + "\n"
	}
	for _, name := range report.Unfinished {
		text += "removed the unfinished load of " + name + "\n"
	}
	for _, serial := range report.Releases {
		text += fmt.Sprintf("removed the release %d\n", serial)
	}

	return display.Result(w, output, report, text)
}
