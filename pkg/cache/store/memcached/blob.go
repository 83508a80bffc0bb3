package memcached

import (
	"context"
	"errors"

	"mirrornet/pkg/cache/store"
)

// LoadBlob is like [Store.GetBlob], but tells failures apart. It returns nil for a missing blob, an empty
// slice for a damaged one, and an error if the server does not respond. It is not counted in Stats.
func (m *Store) LoadBlob(ctx context.Context, name string) ([]byte, error) {
	r, _, err := m.read(ctx, nil, m.place(store.BlobKey(name)), store.BlobKey(name))
	if errors.Is(err, errTorn) || store.IsUnusable(err) {
		return []byte{}, nil
	}
	if err != nil || r == nil {
		return nil, err
	}
	return r.Body.Identity()
}

// SaveBlob is like [Store.PutBlob], but waits for the server. After a change of the secret, the blob is missing
// until the caller saves it again.
func (m *Store) SaveBlob(ctx context.Context, name string, data []byte) error {
	r := store.BlobRecord(name, data)
	return m.write(ctx, &operation{slot: m.place(r.Key), response: r, until: m.now().Add(keepBlob)})
}

// SuspendReads makes Get miss until resume is called. Blobs and queued writes can still be read.
func (m *Store) SuspendReads() (resume func()) {
	m.suspended.Store(true)
	return func() { m.suspended.Store(false) }
}
