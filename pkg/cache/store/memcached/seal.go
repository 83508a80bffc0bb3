package memcached

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"hash"
	"sync"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/util/nocopy"
	"mirrornet/pkg/util/wake"
)

// With a secret, a record in memcached is sealed with AES-256-GCM:
//
//	"MNS", version, nonce (12 bytes), the encrypted record, tag (16 bytes)
//
// The tag replaces the record's checksum. It also covers the item's name, so an item that was moved is a miss. A long
// record is sealed whole and then split, so its manifest and chunks need no protection of their own.
//
// An item's name is an HMAC of its key text, so nobody can test whether a certain request was made. Whoever reaches
// memcached still sees the items' lengths, and can delete an item or put an earlier version of it back. That version
// has its own expiry and purge stamp.
const (
	sealHeader = "MNS\x01"
	nonceBytes = 12
	sealedFrom = len(sealHeader) + nonceBytes

	// Random nonces are safe for 2³² records under one key, which a busy network writes in a week. So the first byte of
	// an item's digest selects one of this many keys.
	sealKeys = 256
)

// seal holds what is derived from one secret.
type seal struct {
	secret  []byte
	ciphers [sealKeys]cipher.AEAD
	namers  sync.Pool // of *namer
}

// namer computes the digests of key texts without allocating.
type namer struct {
	mac hash.Hash
	sum store.Key
}

// newSeal ignores errors, because they arise only from lengths that are constant here.
func newSeal(secret []byte) *seal {
	s := &seal{secret: bytes.Clone(secret)}

	nameKey, _ := hkdf.Key(sha256.New, secret, nil, "mirrornet memcached names 1", sha256.Size)
	s.namers.New = func() any { return &namer{mac: hmac.New(sha256.New, nameKey)} }

	for i := range s.ciphers {
		key, _ := hkdf.Key(sha256.New, secret, []byte{byte(i)}, "mirrornet memcached records 1", 32)
		block, _ := aes.NewCipher(key)
		s.ciphers[i], _ = cipher.NewGCM(block)
	}
	return s
}

func (s *seal) digestOf(key string) store.Key {
	n := s.namers.Get().(*namer)
	defer s.namers.Put(n)

	n.mac.Reset()
	n.mac.Write(nocopy.Bytes(key))
	return store.Key(n.mac.Sum(n.sum[:0]))
}

// currentSeal returns the seal of the secret that is in use now, or nil without one.
func (m *Store) currentSeal() *seal {
	if m.secret == nil {
		return nil
	}

	secret, known := m.secret(), m.seal.Load()
	if bytes.Equal(secret, known.secret) {
		return known
	}

	next := newSeal(secret)
	m.seal.Store(next)
	wake.Signal(m.resealed)
	return next
}

// keepBlobs writes the blobs of PutBlob again after each change of the secret, until ctx ends. Their owner writes them
// only when they change, and the next process must find them under their new names.
func (m *Store) keepBlobs(ctx context.Context) {
	for {
		select {
		case <-m.resealed:
		case <-ctx.Done():
			return
		}

		m.blobsMu.Lock()
		for _, blob := range m.blobs {
			m.Put(ctx, blob, keepBlob)
		}
		m.blobsMu.Unlock()
	}
}

// slot is where and how memcached holds the record of one key.
type slot struct {
	name   string // of the item
	server *server
	cipher cipher.AEAD // nil without a secret
}

// encode returns the value for the slot.
func (s slot) encode(r *store.Response, until time.Time) []byte {
	if s.cipher == nil {
		return store.Encode(r, until)
	}

	b := store.EncodeUnchecked(sealedFrom, r, until)
	copy(b, sealHeader)

	nonce := b[len(sealHeader):sealedFrom]
	rand.Read(nonce)
	return s.cipher.Seal(b[:sealedFrom], nonce, b[sealedFrom:], nocopy.Bytes(s.name))
}

// decode parses the slot's value. It decrypts b in place, and the result shares memory with it.
func (s slot) decode(b []byte) (*store.Response, time.Time, error) {
	if s.cipher == nil {
		return store.Decode(b)
	}
	if len(b) < sealedFrom || string(b[:len(sealHeader)]) != sealHeader {
		return nil, time.Time{}, store.ErrForeign
	}

	nonce, sealed := b[len(sealHeader):sealedFrom], b[sealedFrom:]
	record, err := s.cipher.Open(sealed[:0], nonce, sealed, nocopy.Bytes(s.name))
	if err != nil {
		return nil, time.Time{}, store.ErrForeign
	}
	return store.DecodeUnchecked(record)
}
