package keyrotation

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/util/keyfile"
	"mirrornet/pkg/util/writefile"
)

// FileName is the file in the state folder that holds rotated keys.
const FileName = "gossip-keys.json"

const formatVersion = 1

// saved is the content of [FileName].
type saved struct {
	Version int      `json:"version"`
	Keys    ring     `json:"keys"`
	KeyFile []string `json:"key_file"`          // digests of the keys in the key file that Keys win over
	Retired []string `json:"retired,omitempty"` // digests of the keys that rotations have dropped
}

func digests(secrets [][]byte) (list []string) {
	for _, secret := range secrets {
		list = append(list, fmt.Sprintf("%x", sha256.Sum256(secret)))
	}
	return list
}

func decode(data []byte) (*saved, error) {
	var s saved
	err := json.Unmarshal(data, &s) // the error could quote a key

	switch {
	case err == nil && s.Version > formatVersion:
		return nil, fmt.Errorf("its format has version %d, and this program reads version %d", s.Version, formatVersion)
	case err != nil || s.Version != formatVersion || !s.Keys.valid():
		return nil, errors.New("the file is damaged")
	}
	return &s, nil
}

// overrides reports whether the saved keys apply in place of those in the key file.
func (s *saved) overrides(file [][]byte) bool {
	listed, current := digests(file), digests(s.Keys.secrets())
	isNew := func(d string) bool { return !slices.Contains(s.Retired, d) && !slices.Contains(current, d) }

	unchanged := slices.Equal(listed, s.KeyFile)
	exported := slices.Equal(listed, current)
	lateCopy := slices.Contains(s.Retired, listed[0]) && !slices.ContainsFunc(listed, isNew)
	return unchanged || exported || lateCopy
}

// Read returns the keys with which a node would start. It changes nothing.
func Read(keyFile, state string) ([][]byte, error) {
	file, err := keyfile.Read(keyFile)
	if err != nil || state == "" {
		return file, err
	}

	s := Store{config: Config{State: state}}
	if err := s.readSaved(); err != nil {
		return nil, err
	}
	if s.saved != nil && s.saved.overrides(file) {
		return s.saved.Keys.secrets(), nil
	}
	return file, nil
}

// Config configures [Open].
type Config struct {
	KeyFile string
	State   string                    // the state folder; without one, the node refuses a rotation
	Apply   func(keys [][]byte) error // puts keys to use; the first one sends
	Logger  *slog.Logger
}

// A Store holds one node's keys. It is safe for concurrent use.
type Store struct {
	config Config

	mu         sync.Mutex // guards the fields below, and keeps the saves in order
	file       [][]byte   // the keys of the key file, as last read
	saved      *saved     // nil while the key file applies
	onDisk     []byte     // the saved file, as last read or written
	unreadable error      // why the saved file was skipped at the start
}

// Open reads a node's keys and applies them. It logs and skips saved keys that it cannot read.
func Open(c Config) (*Store, error) {
	s := &Store{config: c}

	s.unreadable = s.readSaved()
	if s.unreadable != nil {
		c.Logger.Warn("cannot read the rotated gossip keys; using gossip.key_file", "error", s.unreadable)
	}
	return s, s.Reload()
}

func (s *Store) path() string { return filepath.Join(s.config.State, FileName) }

// readSaved takes over the saved file if it has changed.
func (s *Store) readSaved() error {
	if s.config.State == "" {
		return nil
	}

	data, err := os.ReadFile(s.path())
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case s.onDisk != nil && bytes.Equal(data, s.onDisk):
		return nil
	}

	read, err := decode(data)
	if err != nil {
		return fmt.Errorf("%s: %w", s.path(), err)
	}
	s.saved, s.onDisk = read, data
	return nil
}

func (s *Store) ring() ring {
	if s.saved == nil {
		return ringOf(s.file)
	}
	return s.saved.Keys
}

// Reload reads the key file, and applies its keys if they have changed.
func (s *Store) Reload() error {
	s.mu.Lock()
	defer s.mu.Unlock()

	file, err := keyfile.Read(s.config.KeyFile)
	if err != nil {
		return err
	}
	s.file = file

	switch {
	case s.saved == nil:
	case s.saved.overrides(file):
		s.config.Logger.Info("using the rotated gossip key in place of gossip.key_file",
			"key", s.ring()[0].fingerprint())
	default:
		s.saved = nil
		s.config.Logger.Warn("gossip.key_file has changed, and replaces the rotated keys",
			"key", s.ring()[0].fingerprint())

		// They would win again if the key file got its former keys back.
		if err := os.Remove(s.path()); err != nil && !errors.Is(err, fs.ErrNotExist) {
			s.config.Logger.Warn("cannot delete the rotated gossip keys", "error", err)
		}
	}
	return s.config.Apply(s.ring().secrets())
}

// Follow applies the keys that another process of this node has saved.
func (s *Store) Follow() {
	s.mu.Lock()
	defer s.mu.Unlock()

	before := s.saved
	if s.readSaved() == nil && s.saved != before {
		_ = s.config.Apply(s.ring().secrets()) // decode has checked the keys
	}
}

// Problems returns the conditions that need an operator's attention.
func (s *Store) Problems() []problem.Problem {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.unreadable == nil {
		return nil
	}
	return []problem.Problem{
		problem.New(problem.KeysUnreadable, FileName, "state: cannot read the rotated gossip keys: %v", s.unreadable).
			Advise("get gossip.key_file from edge keys export on another node, delete %s, and restart this node", FileName),
	}
}

// take saves the keys after a step, and then applies them. It returns the node's keys. The empty step only reads them.
func (s *Store) take(step Step, target key) (ring, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.config.State == "" {
		return nil, errors.New("the node cannot save a key; write a folder as state in its edge.yaml, and restart it")
	}

	// An edit that waits for a reload would undo the rotation then.
	file, err := keyfile.Read(s.config.KeyFile)
	if err != nil {
		return nil, fmt.Errorf("gossip.key_file: %w", err)
	}
	current := s.ring()
	known := slices.EqualFunc(file, s.file, bytes.Equal) || (s.saved != nil && s.saved.overrides(file))
	if !known && slices.ContainsFunc(file, func(secret []byte) bool { return current.index(secret) < 0 }) {
		return nil, errors.New("its gossip.key_file has a key that is not loaded yet; run edge reload there")
	}
	if step == "" {
		return current, nil
	}

	keys, err := current.after(step, target)
	if err != nil {
		return nil, err
	}

	next := saved{Version: formatVersion, Keys: keys, KeyFile: digests(file)}
	if s.saved != nil {
		next.Retired = s.saved.Retired
	}
	dropped := slices.DeleteFunc(current.secrets(), func(secret []byte) bool { return keys.index(secret) >= 0 })
	next.Retired = slices.Concat(next.Retired, digests(dropped))

	data, _ := json.Marshal(next) // these types cannot fail
	if err := writefile.Replace(s.path(), data, 0o600); err != nil {
		return nil, fmt.Errorf("the node cannot save the key: %w", err)
	}

	s.file = file
	s.saved = &next
	s.onDisk = data
	s.unreadable = nil

	s.config.Logger.Info("saved a step of the gossip key's rotation", "step", string(step), "key", target.fingerprint())
	return keys, s.config.Apply(keys.secrets())
}
