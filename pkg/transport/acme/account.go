package acme

import (
	"bytes"
	"context"
	"crypto"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"github.com/mholt/acmez/v3/acme"
)

const (
	accountName = "shared"

	// The account's record has two files for each email address that was ever set. Released versions read them.
	registrationSuffix = ".json"
	keySuffix          = ".key"
)

// A registrar keeps the network's account at the CA. One record holds the registration and its key, so that they always
// travel together.
type registrar struct {
	config  Account
	records *records
	logger  *slog.Logger

	// pendingKey is reused until a registration succeeds. The CA may have bound it although its response was lost.
	pendingKey crypto.Signer
}

// account returns the account. It registers one if there is none, and updates the contact if the address has changed.
func (r *registrar) account(ctx context.Context, client *acme.Client) (acme.Account, error) {
	account, found := r.load()
	if !found {
		return r.register(ctx, client)
	}

	contact := r.contact()
	if len(contact) == 0 || slices.Equal(account.Contact, contact) {
		return account, nil
	}

	// The result is ignored, because acmez clears its Location, and some CAs do not repeat the contact.
	change := acme.Account{Location: account.Location, PrivateKey: account.PrivateKey, Contact: contact}
	if _, err := client.UpdateAccount(ctx, change); err != nil {
		r.logger.Warn("acme: cannot change the account's email address; the next order tries again", "error", err)
		return account, nil
	}

	account.Contact = contact
	return account, r.save(account)
}

func (r *registrar) register(ctx context.Context, client *acme.Client) (account acme.Account, err error) {
	if r.pendingKey == nil {
		if r.pendingKey, err = newKey(); err != nil {
			return account, err
		}
	}

	account = acme.Account{PrivateKey: r.pendingKey, Contact: r.contact(), TermsOfServiceAgreed: true}
	if r.config.KeyID != "" {
		binding := acme.EAB{KeyID: r.config.KeyID, MACKey: r.config.MACKey}
		if err := account.SetExternalAccountBinding(ctx, client, binding); err != nil {
			return account, err
		}
	}

	account, err = client.NewAccount(ctx, account)
	if err != nil {
		return account, fmt.Errorf("registering the account: %w", err)
	}

	r.pendingKey = nil
	account.Contact = r.contact()
	return account, r.save(account)
}

func (r *registrar) email() string { return strings.ToLower(strings.TrimSpace(r.config.Email)) }

func (r *registrar) contact() []string {
	if r.email() == "" {
		return nil
	}
	return []string{"mailto:" + r.email()}
}

// load returns the account of the configured address, or else that of an earlier address.
func (r *registrar) load() (acme.Account, bool) {
	files := r.records.get(kindAccount, accountName).Files

	for _, stem := range append([]string{r.stem()}, stems(files)...) {
		var account acme.Account
		if json.Unmarshal(files[stem+registrationSuffix], &account) != nil {
			continue
		}

		key, err := decodeKey(files[stem+keySuffix])
		if err == nil {
			account.PrivateKey = key
			return account, true
		}
	}
	return acme.Account{}, false
}

// save stores the account under the configured address and under its earlier ones, which other nodes may still have.
func (r *registrar) save(account acme.Account) error {
	registration, err := json.Marshal(account)
	if err != nil {
		return err
	}

	return r.update(account, func(files map[string][]byte, stem string, key []byte) {
		files[stem+registrationSuffix], files[stem+keySuffix] = registration, key
	})
}

// forget removes an account that the CA no longer knows.
func (r *registrar) forget(account acme.Account) error {
	return r.update(account, func(files map[string][]byte, stem string, _ []byte) {
		delete(files, stem+registrationSuffix)
		delete(files, stem+keySuffix)
	})
}

// update calls change for the configured address and for each address that has the account's key.
func (r *registrar) update(account acme.Account, change func(files map[string][]byte, stem string, key []byte)) error {
	key, err := encodeKey(account.PrivateKey)
	if err != nil {
		return err
	}

	files := map[string][]byte{}
	maps.Copy(files, r.records.get(kindAccount, accountName).Files)

	for _, stem := range stems(files) {
		if bytes.Equal(files[stem+keySuffix], key) {
			change(files, stem, key)
		}
	}
	change(files, r.stem(), key)

	return r.records.put(record{Kind: kindAccount, Name: accountName, Files: files})
}

// stems lists the names of the key files without their suffix, in order.
func stems(files map[string][]byte) (list []string) {
	for name := range files {
		if stem, ok := strings.CutSuffix(name, keySuffix); ok {
			list = append(list, stem)
		}
	}

	slices.Sort(list)
	return list
}
