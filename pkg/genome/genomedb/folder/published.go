package folder

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"

	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/writefile"
)

var (
	publishedFile  = regexp.MustCompile(`^published/(manifest\.[0-9a-f]{16}\.json(\.minisig)?|[0-9a-f]{16}\.zst)$`)
	unfinishedFile = regexp.MustCompile(`^published/\.new-\d+$`)
)

// Signed returns the bytes of the current manifest, and its signature. The signature is nil if that manifest is not
// published, and both are nil in a new folder.
func (w *Writer) Signed() (text, signature []byte, err error) {
	if w.current == nil {
		return nil, nil, nil
	}

	text, err = os.ReadFile(w.join(manifest.Name))
	if err != nil {
		return nil, nil, err
	}
	return text, w.signatureOf(text), nil
}

// signatureOf returns the stored signature of a manifest, or nil.
func (r root) signatureOf(text []byte) []byte {
	signature, _ := os.ReadFile(r.join(manifest.PublishedPath(text) + manifest.SignatureSuffix))
	return signature
}

// AddCompressed stores the compressed copy of a file, unless the folder has it. fill writes it to an empty file.
func (w *Writer) AddCompressed(f manifest.File, fill func(*os.File) error) error {
	target := w.join(f.CompressedPath())
	if _, err := os.Stat(target); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.MkdirAll(w.join(manifest.PublishedDir), 0o755); err != nil {
		return err
	}

	// The name is fixed, so that a killed process leaves one such file at most.
	unfinished, err := os.Create(w.join(manifest.PublishedDir + "/.new-0"))
	if err != nil {
		return err
	}
	defer os.Remove(unfinished.Name()) // no effect after the rename
	defer unfinished.Close()

	if err := fill(unfinished); err != nil {
		return err
	}
	if err := errors.Join(unfinished.Chmod(0o644), unfinished.Sync()); err != nil {
		return err
	}
	return os.Rename(unfinished.Name(), target)
}

// Publish makes a signed manifest the published one, and deletes the copies that only an earlier one needs. text is the
// current manifest.
func (w *Writer) Publish(text, signature []byte) error {
	if err := w.addSigned(text, signature); err != nil {
		return err
	}
	if err := w.replaceIfChanged(manifest.SignatureName, signature); err != nil {
		return err
	}

	published := manifest.PublishedPath(text)
	needed := map[string]bool{published: true, published + manifest.SignatureSuffix: true}
	for _, f := range w.current.FilesAndCopies() {
		needed[f.CompressedPath()] = true
	}

	entries, err := w.list(manifest.PublishedDir)
	for _, e := range entries {
		p := path.Join(manifest.PublishedDir, e.Name())
		own := publishedFile.MatchString(p) || unfinishedFile.MatchString(p)
		if own && !needed[p] {
			err = errors.Join(err, os.Remove(w.join(p)))
		}
	}
	return err
}

// addSigned stores the published copy of a manifest, and its signature.
func (w *Writer) addSigned(text, signature []byte) error {
	published := manifest.PublishedPath(text)
	if err := w.replaceIfChanged(published, text); err != nil {
		return err
	}
	return w.replaceIfChanged(published+manifest.SignatureSuffix, signature)
}

func (w *Writer) replaceIfChanged(path string, content []byte) error {
	stored, err := os.ReadFile(w.join(path))
	if err == nil && bytes.Equal(stored, content) {
		return nil
	}
	return writefile.Replace(w.join(path), content, 0o644)
}

// AddPulled gives the folder a hard link to a verified file. Readers do not see it before CommitPulled.
func (w *Writer) AddPulled(path string, f manifest.File) error {
	if !manifest.OwnPath.MatchString(f.Path) || !fs.ValidPath(f.Path) {
		return fmt.Errorf("%q is not the path of a folder's file", f.Path)
	}
	if err := w.initialize(); err != nil {
		return err
	}

	target := w.Path(f)
	if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
		return err
	}
	if err := os.Remove(target); err != nil && !errors.Is(err, fs.ErrNotExist) { // it has the wrong size
		return err
	}
	return os.Link(path, target)
}

// CommitPulled makes the folder a replica of a signed manifest, atomically and durably. lacks names the databases that
// it does not hold, and gone is for [Snapshot.Gone]. Call Publish afterwards.
func (w *Writer) CommitPulled(text, signature []byte, lacks []string, gone Selection) error {
	if err := w.syncLinked(); err != nil {
		return err
	}
	if err := w.addSigned(text, signature); err != nil {
		return err
	}
	return w.commitReplica(text, lacks, gone)
}

// syncLinked makes the names of the VCF files durable.
func (w *Writer) syncLinked() error {
	if err := writefile.SyncFolder(w.join(manifest.LinkedDir)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// KeyID returns the ID of the key that signed the manifest, as minisign prints it. It is "" if the manifest is not
// published. KeyID does not verify the signature.
func (s *Snapshot) KeyID() string {
	text, err := io.ReadAll(io.NewSectionReader(s.lock, 0, math.MaxInt64))
	if err != nil {
		return ""
	}
	return signerID(s.signatureOf(text))
}

// signerID returns the key's ID in a minisign signature, or "".
func signerID(signature []byte) string {
	// The second line starts with 2 bytes for the algorithm, and 8 for the key.
	lines := bytes.Split(signature, []byte("\n"))
	if len(lines) < 2 {
		return ""
	}
	decoded, err := base64.StdEncoding.DecodeString(string(lines[1]))
	if err != nil || len(decoded) < 10 {
		return ""
	}
	return fmt.Sprintf("%016X", binary.LittleEndian.Uint64(decoded[2:]))
}

func (r root) hasCompressed(f manifest.File) bool {
	_, err := os.Stat(r.join(f.CompressedPath()))
	return err == nil
}

// Offered returns the manifest that replicas get, as it was signed. It is nil if the folder has none, or if another
// program has signed it.
func (r root) Offered() (*manifest.Manifest, error) {
	signature, err := os.ReadFile(r.join(manifest.SignatureName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	paths, err := r.publishedManifests()
	for _, p := range paths {
		own, _ := os.ReadFile(p + manifest.SignatureSuffix) // an interrupted publication may lack it
		if bytes.Equal(own, signature) {
			return readManifestAt(p)
		}
	}
	return nil, err
}

// publishedManifests returns the paths of the published copies of manifests. An interrupted publication leaves two.
func (r root) publishedManifests() (paths []string, err error) {
	entries, err := r.list(manifest.PublishedDir)
	for _, e := range entries {
		p := path.Join(manifest.PublishedDir, e.Name())
		if manifest.IsPublishedPath(p) {
			paths = append(paths, r.join(p))
		}
	}
	return paths, err
}

// Compressed returns the databases of the signed manifest that have a compressed copy. Without a history, the folder
// may have no other trace of them.
func (w *Writer) Compressed() (databases []manifest.Database, err error) {
	paths, err := w.publishedManifests()
	if err != nil {
		return nil, err
	}

	for _, p := range paths {
		m, err := readManifestAt(p)
		if err != nil {
			return nil, err
		}
		for _, d := range m.Databases {
			if slices.ContainsFunc(d.Files(), w.hasCompressed) {
				databases = append(databases, d)
			}
		}
	}
	return databases, nil
}

// removeCompressed deletes the compressed copies of some databases and of their linked files.
func (w *Writer) removeCompressed(isRemoved func(manifest.Database) bool) error {
	databases, err := w.Compressed()
	if err != nil {
		return err
	}

	// An interrupted publication may have compressed the current databases.
	databases = append(databases, w.Manifest().Databases...)
	removed := manifest.Manifest{Databases: slices.DeleteFunc(databases, func(d manifest.Database) bool {
		return !isRemoved(d)
	})}

	// A database's own copy goes last, so that the next attempt finds it if this one is killed.
	for _, f := range slices.Backward(removed.FilesAndCopies()) {
		err := os.Remove(w.join(f.CompressedPath()))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
