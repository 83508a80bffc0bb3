package ctl

import (
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/writefile"
)

func exportCommand() *cobra.Command {
	c := &cobra.Command{Use: "export DIR", Short: "Write the current region files to a folder",
		Long: `Write the current region files to a folder, including those of joined and announced
regions. The command notes each file's hash in ` + notesFile + `. A further export
replaces the files that you have not edited, and with --force the others too.
Before the first revision, every file that differs counts as edited. An export
never deletes a file.`,
		Example: `  edge regions export network
  edge regions export earlier --revision 3`,
		Args: cli.Args(cobra.ExactArgs(1))}

	cl := newClient(c)
	c.Flags().Lookup("output").Hidden = true
	force := c.Flags().Bool("force", false, "replace edited files too")
	wanted := c.Flags().String("revision", "", "`ID` or number of an earlier revision to write instead")

	c.RunE = func(c *cobra.Command, args []string) error {
		dir := args[0]
		o, err := fetchOverview(cl)
		if err != nil {
			return err
		}
		base, err := o.Verify(o.Verifier())
		if err != nil {
			return err
		}

		files := base.AllFiles()
		if *wanted != "" {
			record, err := fetchRevision(cl, o, o.Verifier(), *wanted)
			if err != nil {
				return err
			}
			files = record.Revision.Files
		}
		if _, err := files.Map(); err != nil { // also checks the files' names
			return err
		}

		earlier, _, err := readNotes(cl, dir, o)
		if err != nil && !*force {
			return err
		}
		kept, err := writeRegionFiles(c.OutOrStdout(), dir, files, earlier, *force)
		if err != nil {
			return err
		}

		// The notes have the current files even with --revision, so that an apply takes the earlier ones for edits.
		notes := newNotes(o, base.Current.ID, base.AllFiles())
		for _, name := range kept {
			if hash, noted := earlier.Hashes[name]; noted {
				notes.Hashes[name] = hash
			}
		}

		if sameFolder(dir, o.Dir) {
			fmt.Fprintf(c.ErrOrStderr(), liveFolderNote, dir)
		}
		return notes.write(dir)
	}
	return c
}

const liveFolderNote = `note: %s is the node's live regions folder. Until the first apply, an edit there takes effect
at once, and no rollback undoes it. To prepare a change, export to another folder, such as network.
`

// writeRegionFiles returns the names of the files that it has kept although they differ.
func writeRegionFiles(out io.Writer, dir string, files revision.Files, notes exportNotes, force bool) (
	kept []string, err error) {
	existing, err := revision.Paths(dir)
	if err != nil && !os.IsNotExist(err) {
		return nil, err
	}

	for _, name := range slices.Sorted(maps.Keys(files)) {
		path, exists := existing[name]
		if !exists {
			path = filepath.Join(dir, name)
		}

		text, _ := revision.ReadFile(path) // a missing or unreadable file differs
		isEdited := exists && !notes.have(name, text)

		switch {
		case text == files[name]:
			fmt.Fprintln(out, "unchanged", path)
			continue
		case isEdited && !force:
			fmt.Fprintf(out, "kept %s, which differs from the network's file; --force replaces it\n", path)
			kept = append(kept, name)
			continue
		}

		if err := writefile.Replace(path, []byte(files[name]), 0o644); err != nil {
			return nil, err
		}
		fmt.Fprintln(out, "wrote", path)
	}

	for _, name := range slices.Sorted(maps.Keys(existing)) {
		if _, exported := files[name]; !exported {
			fmt.Fprintf(out, "kept %s, which the network lacks; delete it, unless you want to add the region\n",
				existing[name])
			kept = append(kept, name)
		}
	}
	return kept, nil
}
