package memcached

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/bradfitz/gomemcache/memcache"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/util/limit/budget"
)

// A record of up to chunkBytes is stored as one item. A larger record is split into chunks, and its item holds a
// manifest instead:
//
//	"MNC", version, digest of the record (8 bytes), record length (4 bytes)
//
// The name of chunk i consists of the record's name, the digest and i. The digest keeps two writers of one key from
// mixing their chunks, so a torn write reads as a miss.
const (
	manifestMagic   = "MNC"
	manifestVersion = 1
	manifestBytes   = len(manifestMagic) + 1 + 8 + 4
	maxRecord       = store.MaxBody + 1<<20 // an incompressible body plus its header
)

var (
	errTorn = errors.New("store: record has missing chunks")
	errSlow = errors.New("store: timed out before reading the chunks")
)

// read fetches and decodes the record for key. On a miss it returns nil and no error. It starts no further request once
// the timeout has elapsed.
func (m *Store) read(ctx context.Context, ahead *readAhead, at slot, key string) (*store.Response, time.Time, error) {
	item, known := m.takeReadAhead(ctx, ahead, at.name, key)
	began := time.Now()

	var err error
	if !known {
		item, err = at.server.getBatched(ctx, at.name)
	}
	if err != nil || item == nil {
		return nil, time.Time{}, err
	}

	b := item.Value
	digest, size, chunked := parseManifest(b)

	// A request that must wait for the memory of a long record reads it again afterwards.
	memory := int64(max(len(b), 2*size)) // the chunks, and the record that is joined from them
	if !budget.TryStored(ctx, memory) {
		if budget.AwaitStored(ctx, memory) != nil {
			return nil, time.Time{}, nil
		}
		return m.read(ctx, ahead, at, key)
	}

	if chunked {
		if time.Since(began) > m.timeout {
			return nil, time.Time{}, errSlow
		}
		if b, err = readChunks(ctx, at.server, at.name, digest, size); err != nil {
			return nil, time.Time{}, err
		}
	}

	r, until, err := at.decode(b)
	if err != nil {
		return nil, until, err
	}
	if r.Key != key { // a digest collision, or another program's item
		return nil, until, store.ErrOtherKey
	}
	return r, until, nil
}

func readChunks(ctx context.Context, s *server, name, digest string, size int) ([]byte, error) {
	names := make([]string, (size+chunkBytes-1)/chunkBytes)
	for i := range names {
		names[i] = chunkName(name, digest, i)
	}
	items, err := s.get(ctx, s.client, names)
	if err != nil {
		return nil, err
	}

	b := make([]byte, 0, size)
	for _, name := range names {
		if items[name] == nil {
			return nil, errTorn
		}
		b = append(b, items[name].Value...)
	}
	if len(b) != size { // decode verifies the checksum or the tag, so the digest is not recomputed
		return nil, errTorn
	}
	return b, nil
}

// command is an encoded operation. A nil record deletes the item.
type command struct {
	name   string
	record []byte
	expiry int32
}

// commandFor encodes op. A response that has expired meanwhile still replaces the previous one, so it is a delete.
func (m *Store) commandFor(op *operation) command {
	now := m.now()
	expiry, ok := expiration(op.until.Sub(now), now)
	if op.response == nil || !ok {
		return command{name: op.name}
	}
	return command{op.name, op.slot.encode(op.response, op.until), expiry}
}

// write performs one operation, and waits for the server.
func (m *Store) write(ctx context.Context, op *operation) error {
	return op.server.perform(ctx, m.commandFor(op))
}

// perform sends a command in round trips of its own.
func (s *server) perform(ctx context.Context, c command) error {
	switch {
	case c.record == nil:
		return s.delete(ctx, c.name)
	case len(c.record) <= chunkBytes:
		return s.set(ctx, &memcache.Item{Key: c.name, Value: c.record, Expiration: c.expiry})
	}

	err := s.setChunks(ctx, c)
	if isRefusal(err) {
		_ = s.delete(ctx, c.name) // the previous version is outdated; the caller counts the refusal
	}
	return err
}

// setChunks writes the manifest last, so that a manifest never refers to unwritten chunks.
func (s *server) setChunks(ctx context.Context, c command) error {
	if len(c.record) > maxRecord {
		return errTooLarge
	}

	digest := digestOf(c.record)
	for i, chunk := range slices.Collect(slices.Chunk(c.record, chunkBytes)) {
		item := &memcache.Item{Key: chunkName(c.name, digest, i), Value: chunk, Expiration: c.expiry}
		if err := s.set(ctx, item); err != nil {
			return err
		}
	}
	return s.set(ctx, &memcache.Item{Key: c.name, Value: manifest(digest, len(c.record)), Expiration: c.expiry})
}

func chunkName(name, digest string, i int) string { return fmt.Sprintf("%s:%s:%02d", name, digest, i) }

func digestOf(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:8])
}

func manifest(digest string, size int) []byte {
	b := append([]byte(manifestMagic), manifestVersion)
	b, _ = hex.AppendDecode(b, []byte(digest)) // digestOf returns valid hex
	return binary.BigEndian.AppendUint32(b, uint32(size))
}

// parseManifest parses b. ok is false unless b is a manifest that write could have produced.
func parseManifest(b []byte) (digest string, size int, ok bool) {
	if len(b) != manifestBytes || string(b[:3]) != manifestMagic || b[3] != manifestVersion {
		return "", 0, false
	}
	size = int(binary.BigEndian.Uint32(b[12:]))
	if size <= chunkBytes || size > maxRecord {
		return "", 0, false
	}
	return hex.EncodeToString(b[4:12]), size, true
}

// expiration converts keep to a memcached expiry: relative seconds up to 30 days, a Unix time beyond. It rounds up,
// because the record holds the exact expiry.
func expiration(keep time.Duration, now time.Time) (int32, bool) {
	if keep <= 0 {
		return 0, false
	}
	seconds := int64((keep + time.Second - 1) / time.Second)
	if keep > maxRelative {
		seconds += now.Unix()
	}
	return int32(min(seconds, math.MaxInt32)), true
}
