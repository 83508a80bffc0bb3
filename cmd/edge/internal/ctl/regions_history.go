package ctl

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/cmd/edge/internal/revision"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/writefile"
)

// fetchRecords allows more time than other requests have, because a revision can have a megabyte.
func fetchRecords(cl *client, path string, v any) error {
	unlimited := cl.command.Context()
	defer cl.command.SetContext(unlimited)

	ctx, cancel := context.WithTimeout(unlimited, reviseTimeout)
	defer cancel()

	cl.command.SetContext(ctx)
	return cl.fetch(cl.command, path, v)
}

func fetchOverview(cl *client) (o revision.Overview, err error) {
	err = fetchRecords(cl, "/revisions", &o)
	return o, err
}

// fetchRevision returns the revision with the given ID or number, if it can be verified.
func fetchRevision(cl *client, o revision.Overview, trusted revision.Verifier, wanted string) (
	revision.Record, error) {
	var found []string
	for _, entry := range o.History {
		id := string(entry.ID)
		if id == wanted || strings.HasPrefix(id, wanted+"-") {
			found = append(found, id)
		}
	}

	switch {
	case len(found) == 0:
		return revision.Record{}, fmt.Errorf("the node has no revision %q; edge regions history lists them", wanted)
	case len(found) > 1:
		return revision.Record{}, fmt.Errorf("several revisions have the number %s; write one of %s", wanted,
			strings.Join(found, ", "))
	}

	var signed revision.Signed
	if err := fetchRecords(cl, "/revisions/"+found[0], &signed); err != nil {
		return revision.Record{}, err
	}

	record, err := trusted.Open(signed)
	claimed, invalid := o.Verifier().Open(signed)

	if err != nil && invalid == nil {
		return record, fmt.Errorf("the key %s signed %s: %w", revision.Fingerprint(claimed.Signer), claimed.ID,
			revision.ErrUnknownSigner)
	}
	if err == nil && (record.Revision == nil || string(record.ID) != found[0]) {
		err = fmt.Errorf("the node sent %s instead of %s", record.ID, found[0])
	}
	return record, err
}

func historyCommand() *cobra.Command {
	c := &cobra.Command{Use: "history", Short: "List the revisions of the region files",
		Long: `List the last 100 revisions, the current one first. A revision is lost if another
one that was applied at the same time has won. edge regions export DIR --revision ID
writes its files.`,
		Example: "  edge regions history",
		Args:    cli.NoArgs}

	cl := newClient(c)
	c.RunE = func(c *cobra.Command, _ []string) error {
		o, err := fetchOverview(cl)
		if err != nil {
			return err
		}

		return cl.print(c.OutOrStdout(), o.History, func(t *tabwriter.Writer) {
			if len(o.History) == 0 {
				fmt.Fprintln(t, "No revision has been applied. Each node reads its own regions folder.")
				return
			}

			fmt.Fprintln(t, "REVISION\tSTATE\tTIME\tAUTHOR\tMESSAGE")
			for _, e := range o.History {
				fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\n", e.ID, e.Fate, e.Time.Format(time.RFC3339), e.Author,
					cmp.Or(e.Message, "-"))
			}
		})
	}
	return c
}

func exportCommand() *cobra.Command {
	c := &cobra.Command{Use: "export DIR", Short: "Write the current region files to a folder",
		Long: `Write the current region files to a folder, including those of joined and announced
regions. Files that the folder has already stay as they are, unless you give --force.
The command never deletes a file.`,
		Example: `  edge regions export network
  edge regions export earlier --revision 3`,
		Args: cli.Args(cobra.ExactArgs(1))}

	cl := newClient(c)
	c.Flags().Lookup("output").Hidden = true
	force := c.Flags().Bool("force", false, "replace files that differ")
	wanted := c.Flags().String("revision", "", "`ID` or number of an earlier revision to write instead")

	c.RunE = func(c *cobra.Command, args []string) error {
		o, err := fetchOverview(cl)
		if err != nil {
			return err
		}

		files, err := filesToExport(cl, o, *wanted)
		if err != nil {
			return err
		}
		if _, err := files.Map(); err != nil { // also checks the files' names
			return err
		}
		if err := writeRegionFiles(c.OutOrStdout(), args[0], files, *force); err != nil {
			return err
		}

		if sameFolder(args[0], o.Dir) {
			fmt.Fprintf(c.ErrOrStderr(), liveFolderNote, args[0])
		}
		return nil
	}
	return c
}

const liveFolderNote = `note: %s is the node's live regions folder. Until the first apply, an edit there takes effect
at once, and no rollback undoes it. To prepare a change, export to another folder, such as network.
`

func filesToExport(cl *client, o revision.Overview, wanted string) (revision.Files, error) {
	if wanted != "" {
		record, err := fetchRevision(cl, o, o.Verifier(), wanted)
		if err != nil {
			return nil, err
		}
		return record.Revision.Files, nil
	}

	base, err := o.Verify(o.Verifier())
	if err != nil {
		return nil, err
	}
	return base.AllFiles(), nil
}

func writeRegionFiles(out io.Writer, dir string, files revision.Files, force bool) error {
	existing, err := revision.Paths(dir)
	if err != nil && !os.IsNotExist(err) {
		return err
	}

	for _, name := range slices.Sorted(maps.Keys(files)) {
		path, exists := existing[name]
		if !exists {
			path = filepath.Join(dir, name)
		}

		text, _ := revision.ReadFile(path) // a missing or unreadable file differs
		switch {
		case text == files[name]:
			fmt.Fprintln(out, "unchanged", path)
			continue
		case exists && !force:
			fmt.Fprintf(out, "kept %s, which differs from the network's file; --force replaces it\n", path)
			continue
		}

		if err := writefile.Replace(path, []byte(files[name]), 0o644); err != nil {
			return err
		}
		fmt.Fprintln(out, "wrote", path)
	}

	for _, name := range slices.Sorted(maps.Keys(existing)) {
		if _, exported := files[name]; !exported {
			fmt.Fprintf(out, "kept %s, which the network lacks; delete it, or an apply of this folder adds the region\n",
				existing[name])
		}
	}
	return nil
}
