package ctl

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/util/cli"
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
