package folder

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/manifest"
)

func TestVariantFilesSurviveTheManifest(t *testing.T) {
	w := lock(t, t.TempDir())
	d := add(t, w, "ape", "rows")
	linked := &manifest.Linked{Absolute: "/a.vcf.gz", Digest: "d", Size: 7, SHA256: strings.Repeat("ab", 32)}
	files := []manifest.VCF{{Name: "a.vcf.gz", Linked: linked}, {Name: "b.vcf"}}

	for count, version := range []int{1, 1, 2} {
		d.SetVariantFiles(files[:count])

		m := &manifest.Manifest{Databases: []manifest.Database{d}}
		text, err := manifest.Encode(m)
		must(t, err)

		read, err := manifest.Decode(text)
		must(t, err)

		got := read.Databases[0].VariantFiles()
		if !slices.EqualFunc(got, files[:count], func(a, b manifest.VCF) bool { return reflect.DeepEqual(a, b) }) ||
			!bytes.HasPrefix(text, fmt.Appendf(nil, `{"version":%d,`, version)) {
			t.Errorf("%d files: got %+v from %.12s", count, got, text)
		}
	}

	want := manifest.File{Path: "linked/abababababababab.vcf.gz", Size: 7, SHA256: linked.SHA256}
	if got, _ := files[0].LinkedCopy(); got != want {
		t.Errorf("the copy is %+v, want %+v", got, want)
	}

	d.Linked = linked
	wantError(t, d.Check(), "excludes linked")

	d.Linked, d.VCF = nil, ""
	wantError(t, d.Check(), "requires vcf")
}

func TestNewDatabaseFollowsTheHighestPosition(t *testing.T) {
	m := &manifest.Manifest{Databases: []manifest.Database{{Name: "a", Position: 5}, {Name: "b", Position: 2}}}
	m.Put(manifest.Database{Name: "c"})

	if got := m.Databases[2].Position; got != 6 {
		t.Errorf("got position %d, want 6", got)
	}
}

func TestNewerManifestIsNotMended(t *testing.T) {
	dir := t.TempDir()
	must(t, os.WriteFile(dir+"/"+manifest.Name, []byte(`{"version":99}`), 0o600))
	must(t, os.WriteFile(dir+"/"+replicaName, []byte("damaged"), 0o600))

	_, err := LockToPull(dir)
	if !errors.Is(err, manifest.ErrNewer) || strings.Contains(err.Error(), "backup") {
		t.Errorf("got %v, want only the advice to upgrade", err)
	}
}

func TestPathsStayInsideTheFolder(t *testing.T) {
	for _, name := range []string{"", ".a", "a/b", `a\b`} {
		wantError(t, manifest.CheckName(name), "must not")
	}

	w := lock(t, t.TempDir())
	for _, path := range []string{manifest.Name, "databases/../a.0123456789abcdef.sqlite"} {
		wantError(t, w.AddPulled("nothing", manifest.File{Path: path}), "is not the path")
	}
}

func TestPublishDeletesOnlyItsOwnOldFiles(t *testing.T) {
	w := lock(t, t.TempDir())
	needed := put(t, w, "ape", "rows").CompressedPath()
	must(t, os.Mkdir(w.join(manifest.PublishedDir), 0o700))

	stays := map[string]bool{
		needed: true, "published/notes.txt": true, "published/0123456789abcdef.zst": false, "published/.new-0": false,
	}
	for path := range stays {
		must(t, os.WriteFile(w.join(path), nil, 0o600))
	}

	text, _, err := w.Signed()
	must(t, err)
	must(t, w.Publish(text, []byte("signature")))

	for path, want := range stays {
		if _, err := os.Stat(w.join(path)); (err == nil) != want {
			t.Errorf("%s: %v", path, err)
		}
	}
}

func TestReplicaIsMendedOnlyWithItsOwnManifest(t *testing.T) {
	w := lock(t, t.TempDir())
	put(t, w, "ape", "rows")

	text, _, err := w.Signed()
	must(t, err)
	must(t, w.Publish(text, []byte("signature")))

	wantError(t, w.restoreManifest(replicaState{Manifest: "another"}), "its copy is lost too")
	must(t, w.restoreManifest(newReplicaState(text, w.Manifest(), nil)))
}
