// Package data holds the commands that manage a data folder: origin data, origin publish and origin pull.
package data

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/command/loadcmd"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/origin/flagvalue"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/util/cli"
)

func Command() *cobra.Command {
	c := &cobra.Command{
		Use:   "data",
		Short: "List, verify, archive, remove, keep and roll back the data of a folder, or convert a file",
		Args:  cli.NoArgs,
		Long: `Manage a data folder. "origin load" adds and replaces its databases.

Every command is safe while an origin serves the folder, and the origin follows
each change. With --offer, it waits for "origin publish" before it serves a load.`,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(listCommand(), verifyCommand(), removeCommand(), historyCommand(), keepCommand(), rollbackCommand(),
		archiveCommand(), convertCommand())
	return c
}

// folderFlags are the flags of every command that manages a data folder.
type folderFlags struct{ dir, output string }

// add adds the flags to c, which checks them before it runs.
func (f *folderFlags) add(c *cobra.Command) {
	c.Flags().StringVar(&f.dir, "db", "", "the data folder (required)")
	c.Flags().StringVar(&f.output, "output", "table", "format of the result: table or json")

	c.PreRunE = func(c *cobra.Command, _ []string) error {
		if f.dir == "" {
			return cli.Usagef("%s requires --db DIR", strings.TrimPrefix(c.CommandPath(), "origin "))
		}
		return cli.CheckOutput(f.output)
	}
}

// checkExists fails unless --db names a directory.
func (f *folderFlags) checkExists() error {
	info, err := os.Stat(f.dir)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return fmt.Errorf("there is no folder %s: give --db the data folder that origin load made", f.dir)
	case err != nil:
		return err
	case !info.IsDir():
		return fmt.Errorf("%s is not a folder; %s", f.dir, advice.Convert(f.dir))
	}
	return nil
}

// open reads the folder's manifest. The caller closes the snapshot.
func (f *folderFlags) open() (*folder.Snapshot, error) {
	if err := f.checkExists(); err != nil {
		return nil, err
	}
	return folder.Open(f.dir)
}

func convertCommand() *cobra.Command {
	var flags folderFlags
	var config load.ConvertConfig

	c := &cobra.Command{
		Use:   "convert FILE --db DIR",
		Short: "Convert a single genome file into a data folder",
		Args:  cli.Args(cobra.ExactArgs(1)),
		Long: `Convert a single genome file of any version into a data folder.

FILE is only read, so an origin may serve it meanwhile. The folder gives the
same answers, and edges keep their stored responses. Databases already in DIR
are kept, unless those of FILE replace them. After an interruption or an error,
run the same command to resume.`,
		Example: `  origin data convert ensembl.sqlite --db data/`,
	}
	flags.add(c)
	c.Flags().BoolVar(&config.Replace, "replace", false, "discard the databases that --db already has")
	c.Flags().BoolVar(&config.SkipTranscriptVariation, "skip-transcript-variation", false,
		"leave out the stored consequences of variants, as origin load does with this flag")

	c.PostRun = func(c *cobra.Command, _ []string) { loadcmd.NoteUnpublished(c.ErrOrStderr(), flags.dir) }
	c.RunE = func(c *cobra.Command, args []string) error {
		config.From, config.DB = args[0], flags.dir
		if err := flagvalue.CheckParent(config.DB); err != nil {
			return err
		}

		return loadcmd.RunTables(c, config.DB, flags.output, func(p *display.Progress) (load.Report, error) {
			config.Progress = p.Show
			return load.Convert(c.Context(), config)
		})
	}
	return c
}
