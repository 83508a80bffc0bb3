package ctl

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/rollout"
)

// readSigningKey reads the operator's private key. Near the end of a rotation, only the new key beside it can sign.
func readSigningKey(file string, trusted revision.Keys) (ed25519.PrivateKey, error) {
	key, err := revision.ReadPrivateKey(file)
	if err != nil || trusted.Has(revision.PublicKey(key)) {
		return key, err
	}

	next, err := revision.ReadPrivateKey(linkTarget(file) + newKeySuffix)
	if err == nil && trusted.Has(revision.PublicKey(next)) {
		return next, nil
	}
	return key, nil
}

// keyFile returns the path of the operator's private key.
func (r *reviser) keyFile() (string, error) {
	if len(r.overview.Trust.Keys) == 0 {
		return "", errors.New("the node has no operator's public key; " +
			"edge keys operator makes the key and says where it goes")
	}

	cfg, _ := r.config() // only the key files matter here
	if cfg.OperatorKeyFile == "" {
		return "", fmt.Errorf("the operator's private key is needed; run the command on the machine that has %s, "+
			"or give --operator-key-file", revision.PrivateKeyFile)
	}
	return cfg.OperatorKeyFile, nil
}

// checkKey returns an error unless the node trusts r.key, which is from file.
func (r *reviser) checkKey(file string) error {
	own := revision.PublicKey(r.key)
	if r.overview.Trust.Keys.Has(own) {
		return nil
	}
	return fmt.Errorf("%s is not this network's key: its fingerprint is %s, and the node trusts %s; nothing was applied",
		file, revision.Fingerprint(own), r.overview.Trust.Keys)
}

// keyChange starts from the keys on this machine. A signing command does not take the node's word for them.
func (r *reviser) keyChange() (*revision.KeyChange, error) {
	cfg, _ := r.config() // only the key files matter here

	file, err := revision.ReadPublicKeys(cfg.OperatorPublicKeyFile)
	if err != nil && (r.given("operator-public-key-file") || !revision.RemembersKeys(cfg.State)) {
		return nil, err
	}

	own := revision.LocalVerifier(cfg.State, r.overview.Trust.Network, file)
	own.Keys = append(own.Keys, revision.PublicKey(r.key))
	return r.overview.KeyChange(own)
}

// unknownSigner adds the remedy to the error about a record that this machine cannot verify.
func (r *reviser) unknownSigner(err error) error {
	return fmt.Errorf("%w\nIf another key signed it, run the command on a node's machine, or name the network's present "+
		"and former public keys with --operator-public-key-file. The node names %s; edge keys operator show --all "+
		"prints them", err, r.overview.AllKeys())
}

// handOver signs a change of keys, and sends it to all nodes.
func (r *reviser) handOver(change *revision.KeyChange, key ed25519.PrivateKey) (receipt rollout.Receipt, err error) {
	records := slices.Clone(r.overview.Records)
	for _, entry := range r.overview.History {
		var signed revision.Signed
		if err := fetchRecords(r.client, "/revisions/"+string(entry.ID), &signed); err != nil {
			return receipt, err
		}
		records = append(records, signed)
	}

	signed, err := change.Sign(key, records)
	if errors.Is(err, revision.ErrUnknownSigner) {
		return receipt, r.unknownSigner(err)
	}
	if err != nil {
		return receipt, err
	}

	unlimited := r.command.Context()
	defer r.command.SetContext(unlimited)

	ctx, cancel := context.WithTimeout(unlimited, reviseTimeout)
	defer cancel()
	r.command.SetContext(ctx)

	err = r.change(r.command, http.MethodPost, "/keys/operator", signed, &receipt)
	return receipt, err
}

// adopt makes the key vouch for the records that a replaced key has left on the node. All nodes then accept these, and
// drop whatever else that key signed. A failure does not hold back the revision, whose receipt names the same nodes.
func (r *reviser) adopt() {
	if !r.overview.Unvouched {
		return
	}

	change, err := r.keyChange()
	if err == nil {
		_, err = r.handOver(change, r.key)
	}
	if err != nil {
		fmt.Fprintf(r.command.ErrOrStderr(), "edge: new nodes will lack the revisions of the former key: %v\n", err)
	}
}
