package acme

import (
	"context"
	"errors"
	"io/fs"
	"maps"

	"github.com/caddyserver/certmagic"
)

// accountStorage is the certmagic.Storage for the account. It keeps all files in one record, so that a registration
// and its key always travel together.
type accountStorage struct{ records *records }

const accountName = "shared"

func (s accountStorage) update(change func(files map[string][]byte)) error {
	files := map[string][]byte{}
	maps.Copy(files, s.records.get(kindAccount, accountName).Files)
	change(files)
	return s.records.put(record{Kind: kindAccount, Name: accountName, Files: files})
}

func (s accountStorage) Store(_ context.Context, key string, value []byte) error {
	return s.update(func(files map[string][]byte) { files[key] = value })
}

func (s accountStorage) Delete(_ context.Context, key string) error {
	return s.update(func(files map[string][]byte) { delete(files, key) })
}

func (s accountStorage) Load(_ context.Context, key string) ([]byte, error) {
	if value, ok := s.records.get(kindAccount, accountName).Files[key]; ok {
		return value, nil
	}
	return nil, fs.ErrNotExist
}

func (s accountStorage) Exists(ctx context.Context, key string) bool {
	_, err := s.Load(ctx, key)
	return err == nil
}

// List and Stat are unsupported. certmagic uses them only to guess a missing email address.
func (accountStorage) List(context.Context, string, bool) ([]string, error) {
	return nil, errors.ErrUnsupported
}

func (accountStorage) Stat(context.Context, string) (certmagic.KeyInfo, error) {
	return certmagic.KeyInfo{}, errors.ErrUnsupported
}

// Lock and Unlock do nothing, because orderer.exclusive has already excluded the other nodes.
func (accountStorage) Lock(context.Context, string) error   { return nil }
func (accountStorage) Unlock(context.Context, string) error { return nil }
