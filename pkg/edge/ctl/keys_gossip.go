package ctl

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/gossip/keyrotation"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/keyfile"
	"mirrornet/pkg/util/shellquote"
	"mirrornet/pkg/util/words"
)

const (
	// gossipStepTimeout covers the node's two waits for the others: for their keys, and for the step.
	gossipStepTimeout = 30 * time.Second
	// maxGossipSteps leaves room to start again with the key of another operator.
	maxGossipSteps = 12
)

var gossipStepNews = map[keyrotation.Step]string{
	keyrotation.Add:    "Step 1 of 3: all nodes accept key %s.\n",
	keyrotation.Use:    "Step 2 of 3: all nodes use key %s.\n",
	keyrotation.Retire: "Step 3 of 3: all nodes accept only key %s.\n",
}

func rotateGossipCommand() *cobra.Command {
	c := &cobra.Command{Use: "gossip", Short: "Replace the gossip key on all nodes",
		Long: `Make a new gossip key, and switch all nodes to it while they serve. Each node keeps
it in its state folder, where it wins over gossip.key_file until that file changes.

If a member is absent or unable to save the key, the old key stays
accepted and the exit status is 1. The same command finishes the rotation later,
through any node. It does so after an interruption too.

Every member gets the new key. To shut one out, write a new key file on the others.`,
		Example: "  edge keys rotate gossip --yes",
		Args:    cli.NoArgs}
	cl := newClient(c)
	yes := c.Flags().BoolP("yes", "y", false, "do not ask before rotating")

	c.RunE = func(c *cobra.Command, _ []string) error {
		if err := cl.check(); err != nil {
			return err
		}
		if !*yes {
			if err := askToAgree(c, "Replace the gossip key on all nodes?"); err != nil {
				return err
			}
		}

		p, err := rotateGossip(cl)
		if err != nil {
			return err
		}
		return reportGossipRotation(cl, p)
	}
	return c
}

// rotateGossip asks the node for one step after another, until the rotation is finished or a member holds it up.
func rotateGossip(cl *client) (p keyrotation.Progress, err error) {
	c, whole := cl.command, cl.command.Context()
	resumed := false

	for i := range maxGossipSteps {
		ctx, cancel := context.WithTimeout(whole, gossipStepTimeout)
		c.SetContext(ctx)
		p = keyrotation.Progress{}
		err = cl.change(c, http.MethodPost, "/keys/gossip/rotate", keyrotation.Order{Begin: i == 0}, &p)
		cancel()

		switch {
		case err != nil && i > 0:
			return p, fmt.Errorf("%w\nThe rotation is unfinished; the same command finishes it, through any node", err)
		case err != nil:
			return p, err
		case i == 0:
			resumed = p.Resumed
		}
		p.Resumed = resumed

		if news, known := gossipStepNews[p.Step]; known && p.Complete() && cl.output != "json" {
			fmt.Fprintf(c.OutOrStdout(), news, p.ID)
		}
		if p.Finished || !p.Complete() {
			break
		}
	}
	return p, nil
}

func reportGossipRotation(cl *client, p keyrotation.Progress) error {
	err := cl.print(cl.command.OutOrStdout(), p, func(t *tabwriter.Writer) {
		printReceipt(t, p.Receipt, "gossip key")
		if p.Finished && p.Resumed {
			fmt.Fprintln(t, "This finished a rotation that an earlier command began.")
		}
		if p.Finished {
			fmt.Fprintln(t, "The key files are unchanged. For a node that starts without its state folder, "+
				"edge keys export writes the new key.")
			fmt.Fprintln(t, "edge keys list may show the old key for some seconds, until each node's report arrives.")
		}
	})

	switch {
	case err != nil || p.Finished:
		return err
	case p.Complete():
		return errors.New("the rotation is unfinished, because other commands keep changing the keys; run it again")
	case p.Step == keyrotation.Retire:
		return fmt.Errorf("%s did not confirm, and may still accept the old key; run the command again to finish",
			strings.Join(p.Missing(), ", "))
	}
	return fmt.Errorf("%s did not confirm, so the old key stays accepted; "+
		"remove the cause that the receipt names, and run the command again to finish", strings.Join(p.Missing(), ", "))
}

func exportKeysCommand() *cobra.Command {
	c := &cobra.Command{Use: "export FILE", Short: "Write this node's current gossip keys as a key file",
		Long: `Write the gossip keys of the node on this machine to FILE, or to the standard
output if FILE is "-". After a rotation, they differ from those in gossip.key_file.

The command reads the node's key file and state folder, so the node may be stopped.
FILE may be the key file itself. An existing file keeps its owner and mode.`,
		Example: "  sudo edge keys export /etc/mirrornet/gossip.key",
		Args:    cli.Args(cobra.ExactArgs(1))}
	read := configFlag(c)

	c.RunE = func(c *cobra.Command, args []string) error {
		cfg, err := read()
		if err != nil { // the state folder may be unknown, and the key file alone may be outdated
			return err
		}
		if cfg.GossipKeyFile == "" {
			return errors.New("the settings have no gossip.key_file; name the node's edge.yaml with --config")
		}

		if cfg.State == "" {
			fmt.Fprintln(c.ErrOrStderr(), "edge: the settings have no state folder, so no rotated key is found; "+
				"if the node gets one by a flag, name it in EDGE_STATE")
		}

		keys, err := keyrotation.Read(cfg.GossipKeyFile, cfg.State)
		if err != nil {
			return fmt.Errorf("cannot read the node's keys: %w", err)
		}

		var text []byte
		for _, key := range keys {
			text = append(base64.StdEncoding.AppendEncode(text, key), '\n')
		}
		if args[0] == "-" {
			_, err = c.OutOrStdout().Write(text)
			return err
		}

		if err := overwriteKeyFile(args[0], text); err != nil {
			return err
		}
		fmt.Fprintf(c.OutOrStdout(), "Wrote %s to %s. The node uses %s.\n", words.Count(len(keys), "key"), args[0],
			keyfile.Fingerprint(keys[0]))

		info, err := os.Stat(args[0])
		if err == nil && info.Mode().Perm()&0o004 != 0 {
			fmt.Fprintf(c.ErrOrStderr(), "edge: every user who reaches %s can read the key; "+
				"unless its folder is private, run: chmod o-r %s\n", args[0], shellquote.Word(args[0]))
		}
		return nil
	}
	return c
}

// overwriteKeyFile writes in place, so that the file keeps its owner, its mode and its mounts in containers.
func overwriteKeyFile(path string, text []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}

	_, err = f.Write(text)
	if err == nil {
		err = errors.Join(f.Truncate(int64(len(text))), f.Sync())
	}
	return errors.Join(err, f.Close())
}
