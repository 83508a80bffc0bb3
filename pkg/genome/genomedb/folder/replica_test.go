package folder

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/manifest"
)

// sourceText adds databases whose content is their name, and returns the text of a manifest that lists them.
func sourceText(t *testing.T, w *Writer, serial int64, names ...string) []byte {
	t.Helper()
	m := &manifest.Manifest{Serial: serial}
	for _, name := range names {
		m.Put(add(t, w, name, name))
	}

	text, err := manifest.Encode(m)
	must(t, err)
	return text
}

func wantHeld(t *testing.T, s *Snapshot, want string) {
	t.Helper()
	var held []string
	for _, d := range s.Manifest.Databases {
		if s.Holds(d.Name) {
			held = append(held, d.Name)
		}
	}

	if got := strings.Join(held, " "); got != want {
		t.Errorf("the folder holds %q, want %q", got, want)
	}
}

func TestReplicaKeepsTheManifestAndOnlyItsOwnFiles(t *testing.T) {
	dir := t.TempDir()
	w := lock(t, dir)
	text := sourceText(t, w, 7, "cow", "fly", "rat")
	must(t, w.commitReplica(text, []string{"fly"}, Selection{}))
	wantAfterClean(t, w, 0, "cow", "rat")

	before := open(t, dir)
	wantHeld(t, before, "cow rat")

	stored, err := os.ReadFile(w.join(manifest.Name))
	if !bytes.Equal(stored, text) || !before.IsReplica() {
		t.Errorf("replica: %v, with the manifest %s: %v", before.IsReplica(), stored, err)
	}

	wantError(t, w.commitReplica(text, nil, Selection{}), "fly.")
	wantError(t, w.Commit(w.Manifest()), "is a replica")

	must(t, w.commitReplica(text, []string{"fly", "rat"}, Selection{}))
	wantHeld(t, open(t, dir), "cow")
	wantAfterClean(t, w, int64(len("rat")), "cow", "rat")

	must(t, before.Close())
	wantAfterClean(t, w, 0, "cow")
}

// A kill between the two files of a commit leaves a state whose files are all there.
func TestInterruptedCommitOfAReplica(t *testing.T) {
	for name, c := range map[string]struct {
		serial int64
		want   string
	}{
		"a new manifest":    {8, "cow fly"},
		"the same manifest": {7, "cow"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			w := lock(t, dir)
			must(t, w.commitReplica(sourceText(t, w, 7, "cow", "fly", "rat"), []string{"rat"}, Selection{}))

			text := sourceText(t, w, c.serial, "cow", "fly", "rat")
			next := newReplicaState(text, w.current, []string{"fly", "rat"})
			must(t, w.writeReplica(append([]replicaState{next}, w.states...)))

			wantHeld(t, open(t, dir), c.want)
			wantAfterClean(t, w, 0, "cow", "fly")
		})
	}
}

func TestInvalidReplicaFile(t *testing.T) {
	dir := t.TempDir()
	w := lock(t, dir)
	must(t, w.commitReplica(sourceText(t, w, 1, "cow"), nil, Selection{}))

	for text, want := range map[string]string{
		`{"version":1,"states":[{"manif`: "run origin pull again",
		`{"version":1}`:                  "no state",
		`{"version":2,"states":7}`:       "upgrade this program",
	} {
		must(t, os.WriteFile(w.join(replicaName), []byte(text), 0o644))

		_, err := Open(dir)
		wantError(t, err, want)
	}
}

func FuzzDecodeReplica(f *testing.F) {
	f.Add(`{"version":1,"states":[{"manifest_sha256":"00","databases":["a"]}]}`)

	f.Add("untrusted comment: a\nRUQBAgMEBQYHCA==\n")

	f.Fuzz(func(t *testing.T, text string) {
		id := signerID([]byte(text))
		if id != "" && len(id) != 16 {
			t.Errorf("the signer's ID is %q", id)
		}

		states, err := decodeReplica(strings.NewReader(text))
		if (err == nil) == (len(states) == 0) {
			t.Errorf("%d states and the error %v", len(states), err)
		}
	})
}
