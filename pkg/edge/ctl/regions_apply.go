package ctl

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/shellquote"
)

func applyCommand() *cobra.Command {
	c := &cobra.Command{Use: "apply DIR", Short: "Send a folder of region files to all nodes",
		Long: `Validate a folder of region files, show the difference and the countries that
move, sign the files with the operator's key, and send them to all nodes.

The command refuses an exported file that you have not edited if the network has
changed it since. Export again to update such files.

The receipt names each node that keeps its own value in place of one under
defaults in network.yaml, and each that needs a restart.

If a node does not confirm, the exit status is 1. The revision stays in force,
and a disconnected node applies it when it reconnects.`,
		Example: `  edge regions apply ./regions --dry-run
  edge regions apply ./regions --yes --message "Drain asia for the move"`,
		Args: cli.Args(cobra.ExactArgs(1))}

	r := newReviser(c)
	force := c.Flags().Bool("force", false,
		"apply also files that undo changes since the export, or that keep no origin that serves")

	c.RunE = func(c *cobra.Command, args []string) error {
		dir := args[0]
		files, m, err := revision.ReadFolder(dir)
		if err != nil {
			return cli.Problems{err.Error(), "Nothing was applied."}
		}
		if unread := m.Unread(); len(unread) > 0 {
			return cli.Problems{unread.Error(), "Nothing was applied."}
		}
		if err := settings.CheckDefaults(m.Network().Defaults); err != nil {
			return cli.Problems{err.Error(), "Nothing was applied."}
		}
		for _, note := range m.Notes() {
			fmt.Fprintln(c.ErrOrStderr(), "warning:", note)
		}

		base, err := r.base()
		if err != nil {
			return err
		}

		next, err := base.Map(files)
		if err != nil {
			return err
		}
		if stranded := base.Stranded(next); len(stranded) > 0 {
			return strandedError(dir, base, stranded, sameNodeFlags(c))
		}

		if !*force {
			if err := r.checkAnOriginStays(base, next); err != nil {
				return err
			}
		}

		return applyFolder(r, base, dir, files, *force)
	}
	return c
}

// applyFolder sends a folder's files, unless its notes show that they are outdated. It keeps those notes current.
func applyFolder(r *reviser, base *revision.Base, dir string, files revision.Files, force bool) error {
	warnings := r.command.ErrOrStderr()

	notes, hasNotes, err := readNotes(r.client, dir, r.overview)
	if err != nil && !force {
		return err
	}

	err = notes.checkNothingUndone(files, base, warnings)
	if err != nil && !force {
		return fmt.Errorf("%w\n  to keep the network's changes and your edits: edge regions export %s%s\n"+
			"  to undo the network's changes: add --force\nnothing was applied", err, shellquote.Word(dir),
			sameNodeFlags(r.command))
	}

	err = r.revise(base, revision.Draft{Files: files})

	// Otherwise these files would count as edited for good, and a later apply could undo somebody's change of them.
	if hasNotes && r.sent != "" {
		if err := newNotes(r.overview, r.sent, files).write(dir); err != nil {
			fmt.Fprintln(warnings, "warning: cannot update the notes of the export:", err)
		}
	}
	return err
}

func strandedError(dir string, base *revision.Base, names []region.Name, sameNode string) error {
	var problems []error
	for _, name := range names {
		cause := ""
		if base.Announced().Has(name) {
			cause = ", and its network.yaml does not accept the region's announcement"
		}

		problems = append(problems, fmt.Errorf("region %s is part of the network, but %s lacks %s%s\n"+
			"  to keep it:   edge regions export %s%s\n  to remove it: edge regions remove %s%s",
			name, dir, revision.FileName(name), cause, shellquote.Word(dir), sameNode, name, sameNode))
	}
	return errors.Join(append(problems, errors.New("nothing was applied"))...)
}

func rollbackCommand() *cobra.Command {
	c := &cobra.Command{Use: "rollback [REVISION]", Short: "Return to the files of an earlier revision",
		Long: `Apply the files of an earlier revision as a new revision. Without an argument, that
is the one before the current revision. Regions that have joined since then stay.

A second rollback undoes the first. To go further back, give a number from
edge regions history.`,
		Example: `  edge regions rollback
  edge regions rollback 3 --dry-run`,
		Args: cli.Args(cobra.MaximumNArgs(1))}

	r := newReviser(c)
	c.RunE = func(_ *cobra.Command, args []string) error {
		base, err := r.base()
		if err != nil {
			return err
		}

		var wanted string
		switch {
		case len(args) == 1:
			wanted = args[0]
		case base.Current.ID == "" || base.Current.Revision.Parent == "":
			return errors.New("the network has no earlier revision")
		default:
			wanted = string(base.Current.Revision.Parent)
		}

		earlier, err := fetchRevision(r.client, r.overview, r.trusted, wanted)
		if errors.Is(err, revision.ErrUnknownSigner) {
			return r.unknownSigner(err)
		}
		if err != nil {
			return err
		}

		draft, err := base.Return(earlier)
		if err != nil {
			return fmt.Errorf("revision %s conflicts with a region that has joined since:\n%w", earlier.ID, err)
		}
		return r.revise(base, draft)
	}
	return c
}

func removeCommand() *cobra.Command {
	c := &cobra.Command{Use: "remove NAME", Short: "Remove a region from the network",
		Long: `Apply a revision without the region. No node sends it clients any more, and its
nodes cannot announce it again. They stay members until you run edge members leave
on them, or edge members forget on another node. Each node revokes the open
invitations that it has issued for the region.`,
		Example: `  edge regions remove africa --dry-run
  edge regions remove africa --yes --message "The site has closed"`,
		Args: cli.Args(cobra.ExactArgs(1))}

	r := newReviser(c)
	c.RunE = func(_ *cobra.Command, args []string) error {
		base, err := r.base()
		if err != nil {
			return err
		}

		name := region.Name(args[0])
		if names := base.AllFiles().Regions(); !slices.Contains(names, name) {
			return fmt.Errorf("the network has no region %q; its regions are %v", name, names)
		}

		files := maps.Clone(base.Files)
		delete(files, revision.FileName(name))
		if _, err := files.Map(); err != nil {
			return fmt.Errorf("other files need region %s; change them first with edge regions apply:\n%w", name, err)
		}

		r.afterwards = fmt.Sprintf("Delete %s from the folder that you apply. Run edge members leave on the region's nodes.",
			revision.FileName(name))
		r.afterwards += "\nEach node that confirms revokes its open invitations for the region."
		return r.revise(base, revision.Draft{Files: files, Remove: []region.Name{name}, Message: "remove " + args[0]})
	}
	return c
}
