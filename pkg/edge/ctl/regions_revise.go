package ctl

import (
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

	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/util/cli"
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
	trusted  revision.Verifier

	sent revision.ID // once the node has accepted it, even if others do not confirm it
}

func newReviser(c *cobra.Command) *reviser {
	r := &reviser{client: newClient(c, "operator-key-file")}
	c.Flags().BoolVarP(&r.yes, "yes", "y", false, "do not ask before applying")
	c.Flags().BoolVar(&r.dryRun, "dry-run", false, "only show what would change; needs no key")
	c.Flags().StringVarP(&r.message, "message", "m", "", "`reason` for the change, shown by edge regions history")
	return r
}

// base fetches the node's current files and verifies them.
func (r *reviser) base() (*revision.Base, error) {
	var err error
	r.overview, err = fetchOverview(r.client)
	if err != nil {
		return nil, err
	}

	r.trusted = r.overview.Verifier()
	if !r.dryRun {
		if err := r.readKeys(); err != nil {
			return nil, err
		}
	}

	base, err := r.overview.Verify(r.trusted)
	if err != nil {
		return nil, r.unknownSigner(fmt.Errorf("cannot verify the node's current revision: %w", err))
	}
	return base, nil
}

// readKeys reads the keys on this machine.
func (r *reviser) readKeys() error {
	file, err := r.keyFile()
	if err != nil {
		return err
	}

	r.key, err = readSigningKey(file, r.overview.Trust.Keys)
	if err != nil {
		return fmt.Errorf("operator.key_file: %w", err)
	}
	if err := r.checkKey(file); err != nil {
		return err
	}

	change, err := r.keyChange()
	if err != nil {
		return err
	}

	r.trusted = change.Verifier
	return nil
}

// revised is the JSON output. A dry run has no receipt.
type revised struct {
	*rollout.Receipt
	plan
}

// revise shows a change and applies it.
func (r *reviser) revise(base *revision.Base, draft revision.Draft) error {
	p, err := r.newPlan(base, draft)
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

	draft.Author = author()
	draft.Message = cmp.Or(firstLine(r.message), draft.Message)
	draft.Time = time.Now()

	if r.output != "json" {
		p.print(out)
	}
	if err := r.askToApply(p); err != nil {
		return err
	}

	r.adopt()
	if base.Current.Exhausting() && r.overview.Unvouched { // the nodes have just dropped it
		base, err = r.base()
		if err != nil {
			return err
		}
	}

	records, err := base.Sign(r.key, draft)
	if err != nil {
		return err
	}

	receipt, err := r.send(records)
	if err != nil {
		return err
	}

	r.sent = revision.ID(receipt.ID)
	return r.report(receipt, p)
}

// checkStillCurrent fails if a colleague has applied a revision while the question was open. One of the two changes
// would be lost.
func (r *reviser) checkStillCurrent() error {
	now, err := fetchOverview(r.client)
	if err != nil {
		return err
	}

	if len(now.History) == 0 {
		return nil
	}
	if len(r.overview.History) > 0 && r.overview.History[0].ID == now.History[0].ID {
		return nil
	}
	return fmt.Errorf("%s has applied revision %s meanwhile, so nothing was applied; run the command again",
		now.History[0].Author, now.History[0].ID)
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
	asks := !r.yes && cli.IsTerminal(r.command.InOrStdin())
	if asks && r.output == "json" {
		p.print(r.command.ErrOrStderr())
	}

	if err := r.ask("Apply this to all nodes?"); err != nil || r.yes {
		return err
	}
	return r.checkStillCurrent()
}

// ask returns an error unless the user agrees.
func (r *reviser) ask(question string) error {
	if r.yes {
		return nil
	}
	return askToAgree(r.command, question)
}

func askToAgree(c *cobra.Command, question string) error {
	in, prompts := c.InOrStdin(), c.ErrOrStderr()
	if !cli.IsTerminal(in) {
		return cli.Usagef("there is no terminal to ask on; give --yes to apply this change")
	}

	if !cli.Confirm(c.Context(), in, prompts, question) {
		return errors.New("nothing was applied")
	}
	return nil
}

func (r *reviser) send(records []revision.Signed) (receipt rollout.Receipt, err error) {
	ctx, cancel := context.WithTimeout(r.command.Context(), reviseTimeout)
	defer cancel()
	r.command.SetContext(ctx)

	err = r.change(r.command, http.MethodPost, "/revisions", records, &receipt)
	if errors.Is(err, errNotRunning) {
		return receipt, fmt.Errorf("%w\nThe node may have got the revision; edge regions history shows that", err)
	}
	return receipt, err
}

func (r *reviser) report(receipt rollout.Receipt, p plan) error {
	err := r.print(r.command.OutOrStdout(), revised{&receipt, p}, func(t *tabwriter.Writer) {
		printReceipt(t, receipt, "revision")
		if r.afterwards != "" {
			fmt.Fprintln(t, r.afterwards)
		}
	})
	if err != nil {
		return err
	}

	if receipt.Unlisted != "" {
		return unlistedError(receipt, "may route by other files")
	}
	if missing := receipt.Missing(); len(missing) > 0 {
		return fmt.Errorf("%s did not confirm revision %s and may route by other files", strings.Join(missing, ", "),
			receipt.ID)
	}
	return nil
}
