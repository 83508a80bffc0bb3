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
	"sync"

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
// it does not hold. Call Publish afterwards.
func (w *Writer) CommitPulled(text, signature []byte, lacks []string) error {
	if err := writefile.SyncFolder(w.join(manifest.LinkedDir)); err != nil && !errors.Is(err, fs.ErrNotExist) {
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
	public := path == manifest.SignatureName || publishedFile.MatchString(path) || s.publishedPlainFiles()[path]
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
		for _, f := range s.Manifest.FilesAndCopies() {
			s.plain.paths[f.Path] = true
		}
	})
	return s.plain.paths
}
