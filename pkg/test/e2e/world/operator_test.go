//go:build linux

package world

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"mirrornet/pkg/protocol/rollout"
)

// An operatorKey signs revisions. The private half is in no node's folder.
type operatorKey struct {
	privateFile string
	public      string // the content of operator.pub
}

func newOperatorKey(t testing.TB) operatorKey {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}

	publicDER, publicErr := x509.MarshalPKIXPublicKey(public)
	privateDER, privateErr := x509.MarshalPKCS8PrivateKey(private)
	file := filepath.Join(t.TempDir(), "operator.key")
	writeErr := os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: privateDER}), 0o600)
	if err := errors.Join(publicErr, privateErr, writeErr); err != nil {
		t.Fatal(err)
	}

	return operatorKey{file, string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: publicDER}))}
}

// regionsFolder writes the files of all sites to a new folder. changed replaces the files of some regions.
func (w *World) regionsFolder(changed map[string]string) string {
	w.t.Helper()
	files := map[string]string{"network": networkFile}
	for _, s := range sites {
		files[s.region] = s.file()
	}
	maps.Copy(files, changed)

	folder := w.t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(folder, name+".yaml"), []byte(text), 0o644); err != nil {
			w.t.Fatal(err)
		}
	}
	return folder
}

// revise runs a subcommand of edge regions that makes a revision. It checks the receipt's form and the exit status.
func (r *round) revise(issuer *host, args ...string) rollout.Receipt {
	return r.reviseWithKey(issuer, r.signer.privateFile, args...)
}

func (r *round) reviseWithKey(issuer *host, keyFile string, args ...string) (receipt rollout.Receipt) {
	flags := []string{"--yes", "--output", "json", "--operator-key-file", keyFile}
	out, err := r.command(issuer, slices.Concat([]string{"regions"}, args, flags)...)
	if json.Unmarshal([]byte(out), &receipt) != nil {
		r.failf("%s printed no receipt: %q (%v)", issuer.name, out, err)
		return receipt
	}

	var listed []string
	for _, n := range receipt.Nodes {
		listed = append(listed, n.Node)
	}
	if receipt.ID == "" || receipt.Issuer != issuer.name || !slices.Equal(listed, names(r.nodes)) {
		r.failf("the receipt of %s does not list every node once: %+v", issuer.name, receipt)
	}
	if receipt.Complete() != (err == nil) {
		r.failf("the exit status (%v) contradicts the receipt: %+v", err, receipt)
	}
	return receipt
}

// reviseEverywhere is like revise, and expects a true confirmation from every node but the absent ones.
func (r *round) reviseEverywhere(issuer *host, absent []*host, args ...string) rollout.Receipt {
	receipt := r.revise(issuer, args...)
	r.wantMissing(receipt, absent...)
	r.wantConfirmedHave(receipt, r.nodes)
	return receipt
}

// wantConfirmedHave checks those of nodes that the receipt calls confirmed. It does not wait for the revision.
func (r *round) wantConfirmedHave(receipt rollout.Receipt, nodes []*host) {
	onAll(nodes, func(_ int, h *host) {
		if !confirmed(receipt, h) {
			return
		}

		id, err := r.appliedRevision(h)
		if id != receipt.ID {
			r.failf("%s confirmed the revision %s, but has %q (%v)", h.name, receipt.ID, id, err)
		}
	})
}

func confirmed(receipt rollout.Receipt, h *host) bool {
	return slices.ContainsFunc(receipt.Nodes, func(n rollout.NodeResult) bool {
		return n.Node == h.name && n.State == rollout.Confirmed
	})
}

// appliedRevision returns the ID of the revision in force on a node.
func (w *World) appliedRevision(h *host) (string, error) {
	var report struct {
		Applied string `json:"applied_revision"`
	}
	err := w.askPatiently(h, "/status.json", &report)
	return report.Applied, err
}

// askPatiently is like ask, and waits longer for a busy node.
func (w *World) askPatiently(h *host, path string, v any) error {
	body, _, err := localRequest(w.patient, h, adminURL+path, http.Header{}, nil)
	if err != nil {
		return err
	}
	return json.Unmarshal(body, v)
}

// hasHistory checks that a node's history holds the wanted revisions. want maps an ID to its state.
func (w *World) hasHistory(h *host, want map[string]string) error {
	out, err := w.command(h, "regions", "history", "--output", "json")
	if err != nil {
		return err
	}

	var history []struct{ ID, State string }
	if err := json.Unmarshal([]byte(out), &history); err != nil {
		return err
	}

	got := map[string]string{}
	for _, entry := range history {
		got[entry.ID] = entry.State
	}
	for id, state := range want {
		if got[id] != state {
			return fmt.Errorf("the history of %s does not call %s %s: %+v", h.name, id, state, history)
		}
	}
	return nil
}
