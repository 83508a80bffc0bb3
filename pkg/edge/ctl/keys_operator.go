package ctl

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/shellquote"
	"mirrornet/pkg/util/writefile"
)

const operatorKeyAdvice = `wrote %[1]s (secret; only its owner can read it)
wrote %[2]s (fingerprint %[3]s)

Next:
  1. Keep a copy of operator.key in a safe place. No node needs it.
  2. If the network has no key yet, copy operator.pub beside the edge.yaml of each node, and run edge reload there.
     To replace a lost or stolen key, copy operator.pub to any folder of each node, and run there:
       edge keys operator trust operator.pub
  3. Sign the region files with the new key:
       edge regions export DIR%[5]s
       edge regions apply DIR --operator-key-file %[4]s%[5]s

If you still have the old key and nobody else has, edge keys rotate operator replaces it in one step.
`

func operatorKeyCommand() *cobra.Command {
	c := &cobra.Command{Use: "operator", Short: "Create the key that signs the region files of an existing network",
		Long: `Create the operator's key: operator.key signs the revisions of edge regions apply,
and nodes verify them with operator.pub. edge init does this for a new network.
The command never replaces a file.`,
		Example: "  edge keys operator --dir ~/keys",
		Args:    cli.NoArgs}

	read := configFlag(c)
	dir := c.Flags().String("dir", "", "`folder` to write to (default: that of edge.yaml)")

	c.RunE = func(c *cobra.Command, _ []string) error {
		cfg, _ := read() // only the location of the file matters here
		if *dir == "" && cfg.OperatorPublicKeyFile != "" {
			return fmt.Errorf("the node has the operator's key %s already; edge keys rotate operator replaces it; "+
				"if it is lost, name a folder for a new one with --dir",
				cfg.OperatorPublicKeyFile)
		}

		folder := cmp.Or(*dir, filepath.Dir(cfg.File))
		privatePath := filepath.Join(folder, revision.PrivateKeyFile)
		publicPath := filepath.Join(folder, revision.PublicKeyFile)

		private, public := revision.NewKeyFiles()
		keys, err := revision.ParsePublicKeys(public)
		if err != nil {
			return err
		}

		if err := writefile.Create(privatePath, private, 0o600); err != nil {
			return err
		}
		if err := writefile.Create(publicPath, public, 0o644); err != nil {
			return errors.Join(err, os.Remove(privatePath))
		}

		_, err = fmt.Fprintf(c.OutOrStdout(), operatorKeyAdvice, privatePath, publicPath, revision.Fingerprint(keys[0]),
			shellquote.Word(privatePath), sameNodeFlags(c))
		return err
	}

	c.AddCommand(trustOperatorCommand(), showOperatorCommand())
	return c
}

func trustOperatorCommand() *cobra.Command {
	c := &cobra.Command{Use: "trust FILE", Short: "Make this machine's node trust only a new operator's key",
		Long: `Make this machine's node trust the public keys in FILE, and no others. Run it on
each node if the operator's key is lost or stolen. The current revision and the
history stay. FILE is a new operator.pub, or - for the standard input.

The command writes to the node's state folder, so it needs the rights of the
node's user or of root. The keys win over the node's operator.pub until that file
changes. A stopped node uses them when it starts.`,
		Example: "  sudo edge keys operator trust operator.pub",
		Args:    cli.Args(cobra.ExactArgs(1))}

	cl := newClient(c, "state")
	c.RunE = func(c *cobra.Command, args []string) error {
		if err := cl.check(); err != nil {
			return err
		}

		keys, err := readPublicKeys(c, args[0])
		if err != nil {
			return err
		}

		cfg, err := cl.config()
		unconfigured := cfg.File == "" && cfg.Regions == "" && !cl.given("state")
		if cfg.State == "" || unconfigured {
			return errors.Join(errors.New("the node's state folder is not known; run the command on the node's machine "+
				"with --config or --state, or replace operator.pub on a node that has no such folder"), err)
		}

		if err := revision.Choose(cfg.State, keys); err != nil {
			return fmt.Errorf("state: %w\nRun the command on the node's machine, as root or as the node's user", err)
		}

		running, err := awaitTrust(cl, cfg.State, keys)
		if err != nil {
			return err
		}

		result := struct {
			Keys    []string `json:"keys"`
			Running bool     `json:"running"`
		}{Running: running}
		for _, key := range keys {
			result.Keys = append(result.Keys, revision.Fingerprint(key))
		}

		return cl.print(c.OutOrStdout(), result, func(t *tabwriter.Writer) {
			fmt.Fprintf(t, "The node trusts only %s%s. Its revisions stay.\n", keys,
				textIf(!running, " from its next start or reload; it does not respond now"))
			fmt.Fprintln(t, "When all nodes trust the new key, run edge regions apply with it.")
		})
	}
	return c
}

func readPublicKeys(c *cobra.Command, file string) (revision.Keys, error) {
	switch file {
	case "":
		return nil, cli.Usagef("the file's name is empty; name the new operator.pub")
	case "-":
		text, err := io.ReadAll(io.LimitReader(c.InOrStdin(), 1<<20))
		if err != nil {
			return nil, err
		}
		return revision.ParsePublicKeys(text)
	}
	return revision.ReadPublicKeys(file)
}

// awaitTrust reloads the node, and returns an error unless it then trusts exactly these keys.
func awaitTrust(cl *client, state string, keys revision.Keys) (running bool, err error) {
	// A reload also fails for files that do not matter here.
	reloadErr := cl.change(cl.command, http.MethodPost, "/reload", nil, new(adminapi.Reload))

	o, err := fetchOverview(cl)
	switch {
	case errors.Is(err, errNotRunning):
		return false, nil
	case err != nil:
		return true, fmt.Errorf("the key is in %s, and applies from the next reload: %w", state, err)
	case !o.Trust.Keys.Same(keys):
		return true, errors.Join(fmt.Errorf("the node trusts %s, and not %s alone; check that %s is its state folder, "+
			"and that no rotation has replaced the key", cmp.Or(o.Trust.Keys.String(), "no key"), keys, state), reloadErr)
	}
	return true, nil
}

func showOperatorCommand() *cobra.Command {
	c := &cobra.Command{Use: "show", Short: "Print the operator's public keys that a node trusts, as an operator.pub",
		Example: "  edge keys operator show > operator.pub",
		Args:    cli.NoArgs}

	cl := newClient(c)
	c.Flags().Lookup("output").Hidden = true
	all := c.Flags().Bool("all", false, "also print the replaced keys that signed the node's revisions")

	c.RunE = func(c *cobra.Command, _ []string) error {
		o, err := fetchOverview(cl)
		if err != nil {
			return err
		}

		keys := o.Trust.Keys
		if *all {
			keys = o.AllKeys()
		}
		if len(keys) == 0 {
			return errors.New("the node has no operator's public key; edge keys operator makes one")
		}

		for _, key := range keys {
			_, err = fmt.Fprintf(c.OutOrStdout(), "# %s%s\n%s", revision.Fingerprint(key),
				textIf(!o.Trust.Keys.Has(key), ", replaced"), revision.Keys{key}.PEM())
		}
		return err
	}
	return c
}
