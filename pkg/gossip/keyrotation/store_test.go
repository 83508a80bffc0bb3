package keyrotation

import (
	"bytes"
	"encoding/base64"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// named returns a key that consists of one letter.
func named(letter byte, generation uint32) key {
	return key{Secret: bytes.Repeat([]byte{letter}, 32), Generation: generation}
}

// A machine has a key file and a state folder.
type machine struct {
	t      *testing.T
	config Config
	store  *Store
	keys   string // the letters of the keys in use
}

func newMachine(t *testing.T, letters string) *machine {
	m := &machine{t: t}
	m.config = Config{KeyFile: filepath.Join(t.TempDir(), "gossip.key"), State: t.TempDir(),
		Logger: slog.New(slog.DiscardHandler)}
	m.config.Apply = func(keys [][]byte) error {
		m.keys = ""
		for _, k := range keys {
			m.keys += string(k[:1])
		}
		return nil
	}

	m.write(letters)
	m.start()
	return m
}

func (m *machine) check(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

// write replaces the key file with a new one, whose comment differs each time.
func (m *machine) write(letters string) {
	text := "# " + m.t.TempDir() + "\r\n"
	for _, letter := range []byte(letters) {
		text += base64.StdEncoding.EncodeToString(named(letter, 0).Secret) + "\r\n"
	}

	os.Remove(m.config.KeyFile)
	m.check(os.WriteFile(m.config.KeyFile, []byte(text), 0o400))
}

func (m *machine) start() {
	var err error
	m.store, err = Open(m.config)
	m.check(err)
}

func (m *machine) rotate(to key) {
	for _, step := range []Step{Add, Use, Retire} {
		_, err := m.store.take(step, to)
		m.check(err)
	}
}

func TestKeyFileAfterRotations(t *testing.T) {
	for name, c := range map[string]struct {
		files []string // written in turn, after rotations from a to b and to c
		want  string
	}{
		"copied again":                     {[]string{"a"}, "c"},
		"exported":                         {[]string{"c"}, "c"},
		"exported, then reverted":          {[]string{"c", "a"}, "c"},
		"a late export":                    {[]string{"b"}, "c"},
		"a late export during a rotation":  {[]string{"bc"}, "c"},
		"a new key":                        {[]string{"x"}, "x"},
		"a new key, then the first again":  {[]string{"x", "a"}, "a"},
		"a further key":                    {[]string{"cx"}, "cx"},
		"a retired key is to be let in":    {[]string{"ca"}, "ca"},
		"a new key in three steps by hand": {[]string{"c", "cx", "xc", "x"}, "x"},
	} {
		for how, load := range map[string]func(*machine){
			"restart": (*machine).start,
			"reload":  func(m *machine) { m.check(m.store.Reload()) },
		} {
			t.Run(name+"/"+how, func(t *testing.T) {
				m := newMachine(t, "a")
				m.rotate(named('b', 1))
				m.rotate(named('c', 2))

				for _, letters := range c.files {
					m.write(letters)
					load(m)
				}

				read, err := Read(m.config.KeyFile, m.config.State)
				m.check(err)
				if m.keys != c.want || len(read) != len(c.want) || read[0][0] != c.want[0] {
					t.Errorf("the node has %s and exports %q, want %s", m.keys, read, c.want)
				}
			})
		}
	}
}

func TestEditThatWaitsForAReload(t *testing.T) {
	m := newMachine(t, "a")
	m.rotate(named('b', 1))

	m.write("b")
	_, err := m.store.take(Add, named('c', 2))
	m.check(err)
	m.start()
	if m.keys != "bc" {
		t.Errorf("an exported key has undone a step: %s", m.keys)
	}

	m.write("x")
	if _, err := m.store.take(Use, named('c', 2)); err == nil || m.keys != "bc" {
		t.Errorf("a step has passed over a new key file: %s, %v", m.keys, err)
	}
}

func TestOldProcessFollows(t *testing.T) {
	old := newMachine(t, "a")

	successor := &machine{t: t, config: old.config}
	successor.config.Apply = func([][]byte) error { return nil }
	successor.start()
	successor.rotate(named('b', 1))

	old.store.Follow()
	if old.keys != "b" {
		t.Errorf("the old process has %s", old.keys)
	}
}

func TestSavedFile(t *testing.T) {
	m := newMachine(t, "a")
	m.rotate(named('b', 1))

	info, err := os.Stat(m.store.path())
	m.check(err)
	if info.Mode().Perm() != 0o600 {
		t.Errorf("the mode is %v", info.Mode())
	}

	whole := string(m.store.onDisk)
	for _, text := range []string{"", whole[:60], strings.Replace(whole, `"version":1`, `"version":2`, 1)} {
		m.check(os.WriteFile(m.store.path(), []byte(text), 0o600))
		m.start()

		_, err := Read(m.config.KeyFile, m.config.State)
		if m.keys != "a" || len(m.store.Problems()) != 1 || err == nil {
			t.Errorf("%q: keys %s, warnings %q, export %v", text, m.keys, m.store.Problems(), err)
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"version":1,"keys":[{"secret":"YWFhYWFhYWFhYWFhYWFhYQ==","generation":1}],"key_file":["00"]}`))

	f.Fuzz(func(t *testing.T, data []byte) {
		s, err := decode(data)
		if err != nil {
			return
		}
		if !s.overrides(s.Keys.secrets()) {
			t.Error("the keys lose against their own export")
		}
		for _, step := range []Step{Add, Use, Retire} {
			if next, err := s.Keys.after(step, s.Keys[len(s.Keys)-1]); err == nil && !next.valid() {
				t.Errorf("%s leaves no valid keys", step)
			}
		}
	})
}
