package folder

import (
	"bytes"
	"crypto/sha256"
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
	"sync"

	"mirrornet/pkg/writefile"
)

// SignatureName is the name of the minisign signature of the published manifest. No other published file changes.
const SignatureName = ManifestName + signatureSuffix

const (
	signatureSuffix = ".minisig"
	publishedDir    = "published"
	linkedDir       = "linked"
)

var (
	publishedManifest = regexp.MustCompile(`^published/manifest\.[0-9a-f]{16}\.json$`)
	publishedFile     = regexp.MustCompile(`^published/(manifest\.[0-9a-f]{16}\.json(\.minisig)?|[0-9a-f]{16}\.zst)$`)
	unfinishedFile    = regexp.MustCompile(`^published/\.new-\d+$`)
)

// PublishedManifestPath returns the path of the published copy of a manifest. Its signature lies beside it.
func PublishedManifestPath(text []byte) string {
	sum := sha256.Sum256(text)
	return fmt.Sprintf("%s/manifest.%x.json", publishedDir, sum[:hashDigits/2])
}

// IsPublishedManifest reports whether path has the form of a result of [PublishedManifestPath].
func IsPublishedManifest(path string) bool { return publishedManifest.MatchString(path) }

// CompressedPath returns the path of the file's compressed copy in a published folder.
func (f File) CompressedPath() string { return publishedDir + "/" + f.SHA256[:hashDigits] + ".zst" }

// LinkedCopy is like [Database.LinkedCopy] for one of several files.
func (v VCF) LinkedCopy() (File, bool) { return v.Linked.copy() }

func (l *Linked) copy() (File, bool) {
	if l == nil || len(l.SHA256) < hashDigits {
		return File{}, false
	}
	return File{Path: linkedPath(l.SHA256), Size: l.Size, SHA256: l.SHA256}, true
}

func linkedPath(sha256 string) string { return linkedDir + "/" + sha256[:hashDigits] + ".vcf.gz" }

// filesAndCopies is like Files, with a replica's copies of the linked files.
func (m *Manifest) filesAndCopies() []File {
	files := m.Files()
	for i := range m.Databases {
		for _, v := range m.Databases[i].VariantFiles() {
			f, ok := v.LinkedCopy()
			if ok {
				files = append(files, f)
			}
		}
	}
	return files
}

// Signed returns the bytes of the current manifest, and its signature. The signature is nil if that manifest is not
// published, and both are nil in a new folder.
func (w *Writer) Signed() (text, signature []byte, err error) {
	if w.current == nil {
		return nil, nil, nil
	}

	text, err = os.ReadFile(w.join(ManifestName))
	if err != nil {
		return nil, nil, err
	}
	return text, w.signatureOf(text), nil
}

// signatureOf returns the stored signature of a manifest, or nil.
func (r root) signatureOf(text []byte) []byte {
	signature, _ := os.ReadFile(r.join(PublishedManifestPath(text) + signatureSuffix))
	return signature
}

// AddCompressed stores the compressed copy of a file, unless the folder has it. fill writes it to an empty file.
func (w *Writer) AddCompressed(f File, fill func(*os.File) error) error {
	target := w.join(f.CompressedPath())
	if _, err := os.Stat(target); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.MkdirAll(w.join(publishedDir), 0o755); err != nil {
		return err
	}

	// The name is fixed, so that a killed process leaves one such file at most.
	unfinished, err := os.Create(w.join(publishedDir + "/.new-0"))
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
	if err := w.replaceIfChanged(SignatureName, signature); err != nil {
		return err
	}

	manifest := PublishedManifestPath(text)
	needed := map[string]bool{manifest: true, manifest + signatureSuffix: true}
	for _, f := range w.current.filesAndCopies() {
		needed[f.CompressedPath()] = true
	}

	entries, err := w.list(publishedDir)
	for _, e := range entries {
		p := path.Join(publishedDir, e.Name())
		own := publishedFile.MatchString(p) || unfinishedFile.MatchString(p)
		if own && !needed[p] {
			err = errors.Join(err, os.Remove(w.join(p)))
		}
	}
	return err
}

// addSigned stores the published copy of a manifest, and its signature.
func (w *Writer) addSigned(text, signature []byte) error {
	manifest := PublishedManifestPath(text)
	if err := w.replaceIfChanged(manifest, text); err != nil {
		return err
	}
	return w.replaceIfChanged(manifest+signatureSuffix, signature)
}

func (w *Writer) replaceIfChanged(path string, content []byte) error {
	stored, err := os.ReadFile(w.join(path))
	if err == nil && bytes.Equal(stored, content) {
		return nil
	}
	return writefile.Replace(w.join(path), content, 0o644)
}

// AddPulled gives the folder a hard link to a verified file. Readers do not see it before CommitPulled.
func (w *Writer) AddPulled(path string, f File) error {
	if !ownPath.MatchString(f.Path) || !fs.ValidPath(f.Path) {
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
// it does not hold. Call Publish afterwards.
func (w *Writer) CommitPulled(text, signature []byte, lacks []string) error {
	if err := writefile.SyncFolder(w.join(linkedDir)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := w.addSigned(text, signature); err != nil {
		return err
	}
	return w.commitReplica(text, lacks)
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

// OpenPublished opens a file that a replica may fetch. For any other path, the error matches [fs.ErrNotExist].
func (s *Snapshot) OpenPublished(path string) (*os.File, error) {
	public := path == SignatureName || publishedFile.MatchString(path) || s.publishedPlainFiles()[path]
	if !public {
		return nil, &fs.PathError{Op: "open", Path: path, Err: fs.ErrNotExist}
	}
	return os.Open(s.join(path))
}

// plainFiles remembers the result of publishedPlainFiles.
type plainFiles struct {
	once  sync.Once
	paths map[string]bool
}

// publishedPlainFiles returns the paths of the manifest's files. It is empty unless the manifest is published.
func (s *Snapshot) publishedPlainFiles() map[string]bool {
	s.plain.once.Do(func() {
		if s.KeyID() == "" {
			return
		}

		s.plain.paths = map[string]bool{}
		for _, f := range s.Manifest.filesAndCopies() {
			s.plain.paths[f.Path] = true
		}
	})
	return s.plain.paths
}
