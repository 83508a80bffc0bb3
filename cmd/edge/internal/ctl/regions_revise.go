package ctl

import (
	"bufio"
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/user"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/cmd/edge/internal/revision"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/status"
)

// reviseTimeout covers the transfer of a revision and the node's wait for confirmations.
const reviseTimeout = 30 * time.Second

// A reviser runs the steps that apply, rollback and remove share.
type reviser struct {
	*client
	yes, dryRun bool
	message     string
	afterwards  string // advice below the receipt

	// base sets these fields.
	overview revision.Overview
	key      ed25519.PrivateKey // nil in a dry run
	trusted  revision.Keys
}

func newReviser(c *cobra.Command) *reviser {
	r := &reviser{client: newClient(c, "operator-key-file")}
	c.Flags().BoolVarP(&r.yes, "yes", "y", false, "do not ask before applying")
	c.Flags().BoolVar(&r.dryRun, "dry-run", false, "only show what would change; needs no key")
	c.Flags().StringVarP(&r.message, "message", "m", "", "reason for the change, shown by edge regions history")
	return r
}

// base fetches the node's current files and verifies them.
func (r *reviser) base() (*revision.Base, error) {
	var err error
	r.overview, err = fetchOverview(r.client)
	if err != nil {
		return nil, err
	}

	r.trusted = r.overview.Trust.Keys
	if !r.dryRun {
		if err := r.readKeys(); err != nil {
			return nil, err
		}
	}

	base, err := r.overview.Verify(r.trusted)
	if err != nil {
		return nil, fmt.Errorf("cannot verify the node's current revision: %w\n"+
			"If another key signed it, name the network's public keys with --operator-public-key-file", err)
	}
	return base, nil
}

// readKeys reads the keys on this machine. A signing command does not take the node's word for them.
func (r *reviser) readKeys() error {
	nodeKeys := r.overview.Trust.Keys
	if len(nodeKeys) == 0 {
		return errors.New("the node has no operator's public key; edge keys operator makes the key and says where it goes")
	}

	cfg, _ := r.config() // only the key files matter here
	if cfg.OperatorKeyFile == "" {
		return fmt.Errorf("the operator's private key is needed; run the command on the machine that has %s, "+
			"or give --operator-key-file", revision.PrivateKeyFile)
	}

	var err error
	r.key, err = revision.ReadPrivateKey(cfg.OperatorKeyFile)
	if err != nil {
		return fmt.Errorf("operator.key_file: %w", err)
	}

	own := revision.PublicKey(r.key)
	if !nodeKeys.Has(own) {
		return fmt.Errorf("%s is not this network's key: its fingerprint is %s, and the node trusts %s; nothing was applied",
			cfg.OperatorKeyFile, revision.Fingerprint(own), revision.Fingerprint(nodeKeys[0]))
	}

	r.trusted, err = revision.ReadPublicKeys(cfg.OperatorPublicKeyFile)
	r.trusted = append(r.trusted, own)
	return err
}

// revised is the JSON output. A dry run has no receipt.
type revised struct {
	*purge.Receipt
	plan
}

// revise shows a change and applies it.
func (r *reviser) revise(base *revision.Base, draft revision.Draft) error {
	if err := base.CheckReadable(draft.Files, r.oldNodes()); err != nil {
		return err
	}

	p, err := newPlan(base, draft)
	if err != nil {
		return err
	}

	out := r.command.OutOrStdout()
	if r.dryRun {
		return r.print(out, revised{plan: p}, func(t *tabwriter.Writer) {
			p.print(out)
			fmt.Fprintln(t, "This was a dry run. Nothing was applied.")
		})
	}

	draft.Author, draft.Message, draft.Time = author(), cmp.Or(firstLine(r.message), draft.Message), time.Now()
	records, err := base.Sign(r.key, draft)
	if err != nil {
		return err
	}

	if r.output != "json" {
		p.print(out)
	}
	if err := r.askToApply(p); err != nil {
		return err
	}

	receipt, err := r.send(records)
	if err != nil {
		return err
	}
	return r.report(receipt, p)
}

// oldNodes returns the members that may reject replicas. A node of a released version tells only its own name.
func (r *reviser) oldNodes() []revision.OldNode {
	if r.overview.ReadsReplicas {
		return r.overview.OldNodes
	}

	var asked status.Report
	_ = r.fetch(r.command, "/status.json", &asked) // the refusal holds without the name
	return []revision.OldNode{{Name: cmp.Or(asked.Node, "at the admin address")}}
}

// firstLine lets a whole commit message serve as the reason.
func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return strings.Join(strings.Fields(line), " ")
}

func author() string {
	host, _ := os.Hostname() // the user's name is enough without it

	name := os.Getenv("SUDO_USER")
	account, err := user.Current()
	if name == "" && err == nil {
		name = account.Username
	}
	return firstLine(name + "@" + host)
}

func (r *reviser) askToApply(p plan) error {
	if r.yes {
		return nil
	}

	in, prompts := r.command.InOrStdin(), r.command.ErrOrStderr()
	if !cli.IsTerminal(in) {
		return cli.Usagef("there is no terminal to ask on; give --yes to apply this change")
	}
	if r.output == "json" {
		p.print(prompts)
	}

	fmt.Fprint(prompts, "Apply this to all nodes? [y/N] ")
	reply, _ := bufio.NewReader(in).ReadString('\n') // the end of the input means no

	reply = strings.ToLower(strings.TrimSpace(reply))
	if reply != "y" && reply != "yes" {
		return errors.New("nothing was applied")
	}
	return nil
}

func (r *reviser) send(records []revision.Signed) (receipt purge.Receipt, err error) {
	ctx, cancel := context.WithTimeout(r.command.Context(), reviseTimeout)
	defer cancel()
	r.command.SetContext(ctx)

	err = r.change(r.command, http.MethodPost, "/revisions", records, &receipt)
	if errors.Is(err, errNotRunning) {
		return receipt, fmt.Errorf("%w\nThe node may have got the revision; edge regions history shows that", err)
	}
	return receipt, err
}

func (r *reviser) report(receipt purge.Receipt, p plan) error {
	err := r.print(r.command.OutOrStdout(), revised{&receipt, p}, func(t *tabwriter.Writer) {
		printReceipt(t, receipt, "revision")
		if r.afterwards != "" {
			fmt.Fprintln(t, r.afterwards)
		}
	})
	if err != nil {
		return err
	}

	if missing := receipt.Missing(); len(missing) > 0 {
		return fmt.Errorf("%s did not confirm revision %s and may route by other files", strings.Join(missing, ", "),
			receipt.ID)
	}
	return nil
}
