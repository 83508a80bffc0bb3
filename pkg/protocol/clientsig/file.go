package clientsig

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/keyfile"
)

const (
	readEvery = time.Second
	// overlap is how long replaced keys still verify. An edge that shares the file reads it up to readEvery later, and
	// has requests under way.
	overlap = 2 * readEvery
	// unpaddedKey is the size of the only key whose base64 form can be the start of a longer key.
	unpaddedKey = 24
)

// A File holds the keys of a key file, and follows its changes. It keeps its keys while the file is missing or invalid.
// It is safe for concurrent use.
type File struct {
	path    string
	reading sync.Mutex
	version atomic.Pointer[version]
}

// A version is one valid content of a key file.
type version struct {
	secrets [][]byte
	keys    *Keys

	replaced *Keys // nil in the first version
	since    time.Time
}

// OpenFile reads a key file.
func OpenFile(path string) (*File, error) {
	secrets, err := keyfile.Read(path)
	if err != nil {
		return nil, err
	}

	keys, err := New(secrets)
	if err != nil {
		return nil, err
	}

	f := &File{path: path}
	f.version.Store(&version{secrets: secrets, keys: keys})
	return f, nil
}

// Keys returns the current keys, or nil if f is nil.
func (f *File) Keys() *Keys {
	if f == nil {
		return nil
	}
	return f.version.Load().keys
}

// Secret returns the first key of the file.
func (f *File) Secret() []byte { return f.version.Load().secrets[0] }

// Reload reads the file by its path, so it also follows a renamed file and a changed link.
func (f *File) Reload() error {
	f.reading.Lock()
	defer f.reading.Unlock()

	info, err := os.Stat(f.path)
	if err != nil || !info.Mode().IsRegular() { // a pipe can be read only once
		return err
	}

	data, err := os.ReadFile(f.path)
	if err != nil {
		return err
	}

	secrets, err := keyfile.Parse(data)
	if err != nil {
		return fmt.Errorf("%s: %w", f.path, err)
	}

	old := f.version.Load()
	if slices.EqualFunc(secrets, old.secrets, bytes.Equal) {
		return nil
	}

	mayContinue := len(secrets[len(secrets)-1]) == unpaddedKey && !bytes.HasSuffix(data, []byte("\n"))
	if mayContinue && len(old.secrets[0]) != unpaddedKey {
		return fmt.Errorf("%s: the last key seems cut off; if it is whole, end its line", f.path)
	}

	keys, err := New(secrets)
	if err != nil {
		return err
	}

	f.version.Store(&version{secrets: secrets, keys: keys, replaced: old.keys, since: time.Now()})
	return nil
}

// Follow reloads the file until ctx ends. It logs each change and each new error.
func (f *File) Follow(ctx context.Context, logger *slog.Logger) {
	tick := time.NewTicker(readEvery)
	defer tick.Stop()

	logged, problem := f.version.Load(), ""
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}

		err := f.Reload()
		if err != nil && err.Error() != problem {
			logger.Warn("cannot read the keys for "+header.Client+"; the previous ones stay in use", "error", err)
		}
		problem = fmt.Sprint(err)

		current := f.version.Load()
		if current != logged {
			logger.Info("the keys for "+header.Client+" have changed", "file", f.path,
				"first", keyfile.Fingerprint(current.secrets[0]), "keys", len(current.secrets))
		}
		logged = current
	}
}

// Verify is like [Keys.Verify]. It does not matter whether the edge or the origin notices a change first.
func (f *File) Verify(field string, now time.Time) (netip.Addr, error) {
	client, err := f.version.Load().verify(field, now)
	if !errors.Is(err, ErrSignature) {
		return client, err
	}

	_ = f.Reload() // Follow logs an error
	return f.version.Load().verify(field, now)
}

func (v *version) verify(field string, now time.Time) (netip.Addr, error) {
	client, err := v.keys.Verify(field, now)
	if errors.Is(err, ErrSignature) && v.replaced != nil && time.Since(v.since) < overlap {
		return v.replaced.Verify(field, now)
	}
	return client, err
}
