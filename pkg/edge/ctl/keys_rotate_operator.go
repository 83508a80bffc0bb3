package ctl

import (
	"cmp"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/writefile"
)

// newKeySuffix marks the file in which the new key waits beside the old one, until all nodes have retired that.
const newKeySuffix = ".new"

// An operatorRotation replaces the operator's key. Each step can be repeated, so a second run finishes an interrupted
// one.
type operatorRotation struct {
	*reviser
	newFile string // of --new-key-file

	oldFile   string
	old, next ed25519.PrivateKey
}

// operatorRotated is the JSON output.
type operatorRotated struct {
	rollout.Receipt
	OldKey   string `json:"old_key"`
	NewKey   string `json:"new_key"`
	KeyFile  string `json:"key_file"` // holds the new private key
	Finished bool   `json:"finished"`
}

func rotateOperatorCommand() *cobra.Command {
	c := &cobra.Command{Use: "operator", Short: "Replace the operator's key on all nodes",
		Long: `Make a new operator's key, sign it with the old one, and send it to all nodes.
When all have saved it, retire the old key and replace operator.key. The current
revision and the history stay. Invitations signed with the old key stop working.

If a node does not confirm, the old key stays accepted and the exit status is 1.
Run the command again to finish, also after an interruption.

If the old key is lost or stolen, see edge keys operator trust.`,
		Example: `  edge keys rotate operator
  edge keys rotate operator --operator-key-file old.key --new-key-file new.key --yes`,
		Args: cli.NoArgs}

	r := &operatorRotation{reviser: &reviser{client: newClient(c, "operator-key-file")}}
	c.Flags().BoolVarP(&r.yes, "yes", "y", false, "do not ask before replacing the key")
	c.Flags().StringVar(&r.newFile, "new-key-file", "",
		"`file` of the new private key, created if it is missing; the old file then stays as it is")

	c.RunE = func(*cobra.Command, []string) error { return r.run() }
	return c
}

func (r *operatorRotation) run() error {
	if err := r.prepare(); err != nil {
		return err
	}

	old, next := revision.PublicKey(r.old), revision.PublicKey(r.next)
	result := operatorRotated{OldKey: revision.Fingerprint(old), NewKey: revision.Fingerprint(next), KeyFile: r.nextFile()}

	var err error
	if r.overview.Trust.Keys.Has(old) {
		result.Receipt, err = r.step(func(c *revision.KeyChange) error { return c.Introduce(r.old, next) })
		if err != nil {
			return err
		}
		if !result.Complete() {
			return r.reportRotation(result, "the old key stays accepted and in use")
		}
	}

	result.Receipt, err = r.step(func(c *revision.KeyChange) error {
		c.Retire(next)
		return nil
	})
	if err != nil {
		return err
	}
	if !result.Complete() {
		return r.reportRotation(result, "the old key may still be accepted there")
	}

	if r.newFile == "" {
		if err := r.replaceFiles(); err != nil {
			return fmt.Errorf("all nodes trust only the key in %s, but it cannot be moved into place: %w", r.nextFile(), err)
		}
		result.KeyFile = r.oldFile
	}

	result.Finished = true
	return r.reportRotation(result, "")
}

func (r *operatorRotation) nextFile() string { return cmp.Or(r.newFile, r.oldFile+newKeySuffix) }

// prepare reads the old key, asks, and reads or creates the new key. That is on disk before any node hears of it.
func (r *operatorRotation) prepare() (err error) {
	r.overview, err = fetchOverview(r.client)
	if err != nil {
		return err
	}

	r.oldFile, err = r.keyFile()
	if err != nil {
		return err
	}

	r.oldFile = linkTarget(r.oldFile)
	r.old, err = revision.ReadPrivateKey(r.oldFile)
	if err != nil {
		return fmt.Errorf("operator.key_file: %w", err)
	}

	r.next, err = revision.ReadPrivateKey(r.nextFile())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := r.checkKeys(); err != nil {
		return err
	}

	question := fmt.Sprintf("Replace the operator's key %s on all nodes?", revision.Fingerprint(revision.PublicKey(r.old)))
	if err := r.ask(question); err != nil {
		return err
	}
	if r.next != nil {
		return nil
	}

	private, _ := revision.NewKeyFiles()
	if err := writefile.Create(r.nextFile(), private, 0o600); err != nil {
		return fmt.Errorf("cannot save the new key, so nothing was changed: %w\nName another place with --new-key-file", err)
	}

	r.next, err = revision.ReadPrivateKey(r.nextFile())
	return err
}

// checkKeys returns an error unless the rotation can start or go on with the keys that were read.
func (r *operatorRotation) checkKeys() error {
	r.key = r.old
	if r.next != nil && r.overview.Trust.Keys.Has(revision.PublicKey(r.next)) {
		r.key = r.next
	}
	if err := r.checkKey(r.oldFile); err != nil {
		return err
	}
	if r.next == nil {
		return nil
	}

	change, err := r.keyChange()
	if err != nil {
		return err
	}
	if r.next.Equal(r.old) || change.IsRetired(revision.PublicKey(r.next)) {
		return fmt.Errorf("%s holds a key that the network has used before; move it away, or give another --new-key-file",
			r.nextFile())
	}

	oldIsKnown := r.overview.Trust.Keys.Has(revision.PublicKey(r.old)) || change.IsRetired(revision.PublicKey(r.old))
	if !oldIsKnown {
		return fmt.Errorf("the node trusts the key in %s, and does not know the one in %s; use the former from now on",
			r.nextFile(), r.oldFile)
	}
	return nil
}

// step sends one handover, which starts from what the node has now. A handover lists the node's revisions, so the step
// is repeated if one has come between.
func (r *operatorRotation) step(edit func(*revision.KeyChange) error) (receipt rollout.Receipt, err error) {
	r.overview, err = fetchOverview(r.client)
	if err != nil {
		return receipt, unfinished(err)
	}

	for {
		change, err := r.keyChange()
		if err != nil {
			return receipt, err
		}
		if err := edit(change); err != nil {
			return receipt, err
		}

		receipt, err = r.handOver(change, r.next)
		if err == nil && receipt.Complete() {
			return receipt, nil
		}

		later, fetchErr := fetchOverview(r.client)
		if fetchErr != nil || sameRecords(r.overview, later) {
			return receipt, unfinished(err)
		}
		r.overview = later
	}
}

// sameRecords reports whether a node has got no revision and no joined region between two overviews.
func sameRecords(earlier, later revision.Overview) bool {
	sameID := func(a, b revision.Entry) bool { return a.ID == b.ID }
	return slices.EqualFunc(earlier.History, later.History, sameID) && len(earlier.Records) == len(later.Records)
}

func unfinished(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w\nThe rotation is not finished; the same command finishes it", err)
}

// replaceFiles puts the new key in the place of the old one. The private key comes last, because its file marks the
// rotation as unfinished.
func (r *operatorRotation) replaceFiles() error {
	publicFile := filepath.Join(filepath.Dir(r.oldFile), revision.PublicKeyFile)
	keys, _ := revision.ReadPublicKeys(publicFile) // none if the folder has no such file

	old, next := revision.PublicKey(r.old), revision.PublicKey(r.next)
	if keys.Has(old) {
		keys = slices.DeleteFunc(keys, revision.Keys{old, next}.Has)

		// A node reaches the new key from the old one too.
		if err := writefile.Replace(linkTarget(publicFile), append(keys, next).PEM(), 0o644); err != nil {
			fmt.Fprintf(r.command.ErrOrStderr(), "edge: %s keeps the old key: %v\n", publicFile, err)
		}
	}

	if err := os.Rename(r.nextFile(), r.oldFile); err != nil {
		return err
	}
	return writefile.SyncFolder(filepath.Dir(r.oldFile))
}

// linkTarget returns the file that a path leads to.
func linkTarget(path string) string {
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return path
	}
	return target
}

// reportRotation prints the receipt. consequence is what follows from a missing confirmation.
func (r *operatorRotation) reportRotation(result operatorRotated, consequence string) error {
	err := r.print(r.command.OutOrStdout(), result, func(t *tabwriter.Writer) {
		printReceipt(t, result.Receipt, "change")
		if !result.Finished {
			fmt.Fprintf(t, "The new key %s is in %s. Keep that file.\n", result.NewKey, result.KeyFile)
			return
		}

		fmt.Fprintf(t, "The operator's key is now %s.\n", result.NewKey)
		fmt.Fprintf(t, "The old key %s signs nothing new, and its open invitations have ended.\n", result.OldKey)
		fmt.Fprintf(t, "Replace your copies of the old key with %s.\n", result.KeyFile)
	})
	if err != nil || result.Finished {
		return err
	}

	if result.Unlisted != "" {
		return unfinished(unlistedError(result.Receipt, "may still accept the old key"))
	}
	return unfinished(fmt.Errorf("%s did not confirm, so %s; start or mend each, "+
		"or remove it with edge members forget", strings.Join(result.Missing(), ", "), consequence))
}
