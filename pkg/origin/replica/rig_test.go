package replica

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"time"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/protocol/published"
)

func TestMain(m *testing.M) {
	// The codecs have channels, which must not belong to the first synctest bubble.
	decoder().DecodeAll(encoder().EncodeAll([]byte("x"), nil), nil)
	m.Run()
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Fatalf("error %v, want %q", err, want)
	}
}

func wantNames(t *testing.T, what string, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: %q, want %q", what, got, want)
	}
}

const (
	index = "the index of stable IDs"
	large = 2*blockSize + 1000
)

// content returns bytes that compress to about a quarter.
func content(seed byte, size int) []byte {
	data := make([]byte, size)
	random := rand.NewChaCha8([32]byte{seed})
	for chunk := range slices.Chunk(data, 4096) {
		random.Read(chunk[:(len(chunk)+3)/4])
	}
	return data
}

// publisher is a data folder with its key. A pull never opens a database, so the files hold arbitrary bytes.
type publisher struct {
	t            *testing.T
	dir, keyFile string
	key          PublicKey
}

// newPublisher publishes small core databases of human and mouse.
func newPublisher(t *testing.T) *publisher {
	p := &publisher{t: t, dir: t.TempDir(), keyFile: filepath.Join(t.TempDir(), "key")}
	p.load("homo_sapiens_core", content(1, 5000))
	p.load("mus_musculus_core", content(2, 5000))
	p.publish()
	return p
}

// load adds the database OWNER_KIND and a new index.
func (p *publisher) load(name string, data []byte, edits ...func(*manifest.Database)) manifest.File {
	t := p.t
	t.Helper()
	w, err := folder.Lock(p.dir)
	must(t, err)
	defer w.Close()

	cut := strings.LastIndex(name, "_")
	d := manifest.Database{Name: name, Owner: name[:cut], Kind: name[cut+1:], Fingerprint: "f"}
	for _, edit := range edits {
		edit(&d)
	}

	scratch := filepath.Join(p.dir, "scratch")
	must(t, os.WriteFile(scratch, data, 0o644))
	d.File, err = w.AddDatabase(t.Context(), scratch, name)
	must(t, err)

	m := w.Manifest()
	m.Put(d)
	must(t, os.WriteFile(scratch, fmt.Append(nil, m.Files()), 0o644))
	ids, err := w.AddIndex(t.Context(), scratch)
	must(t, err)

	m.Index = &ids
	must(t, w.Commit(m))
	_, err = w.Clean(t.Context(), 0)
	must(t, err)
	return d.File
}

func (p *publisher) config() PublishConfig {
	return PublishConfig{Now: func() time.Time { return time.Unix(0, 0) }, // the serials stay small
		Dir: p.dir, KeyFile: p.keyFile, Note: p.t.Logf}
}

func (p *publisher) publish() PublishReport {
	p.t.Helper()
	report, err := Publish(p.t.Context(), p.config())
	must(p.t, err)

	p.key, err = published.ParseKey(report.PublicKey)
	must(p.t, err)
	return report
}

func (p *publisher) publishWithoutHistory() {
	c := p.config()
	c.NoHistory = true

	_, err := Publish(p.t.Context(), c)
	must(p.t, err)
}

// release publishes a large new database of the mouse.
func (p *publisher) release(seed byte) manifest.File {
	f := p.load("mus_musculus_core", content(seed, large))
	p.publish()
	return f
}

// mirror returns a copy of the folder.
func (p *publisher) mirror() string {
	dir := p.t.TempDir()
	must(p.t, os.CopyFS(dir, os.DirFS(p.dir)))
	return dir
}

// newReplica returns the configuration of a new folder that pulls from the publisher's.
func (p *publisher) newReplica() Config {
	return Config{Dir: p.t.TempDir(), Sources: []Source{diskSource(p.dir)}, Keys: []PublicKey{p.key}}
}

func pull(t *testing.T, c Config) Report {
	t.Helper()
	report, err := Pull(t.Context(), c)
	must(t, err)
	return report
}

func read(t testing.TB, parts ...string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(parts...))
	must(t, err)
	return data
}

// edit changes a file.
func edit(t *testing.T, path string, change func([]byte) []byte) {
	t.Helper()
	must(t, os.WriteFile(path, change(read(t, path)), 0o644))
}

func flipLastByte(data []byte) []byte {
	data[len(data)-1] ^= 1
	return data
}

// intactManifest verifies the files that a folder holds, and returns its manifest.
func intactManifest(t *testing.T, dir string) []byte {
	t.Helper()
	s, err := folder.Open(dir)
	must(t, err)
	defer s.Close()

	must(t, s.Verify(t.Context(), *s.Manifest.Index))
	for _, d := range s.Manifest.Databases {
		if s.Holds(d.Name) {
			must(t, s.Verify(t.Context(), d.File))
		}
	}
	return read(t, dir, manifest.Name)
}

func wantReplicaOf(t *testing.T, replica, source string) {
	t.Helper()
	if !bytes.Equal(intactManifest(t, replica), read(t, source, manifest.Name)) {
		t.Fatal("the replica has another manifest than its source")
	}
}

// wantRefused runs a pull that must fail, and must leave the folder's data as it is.
func wantRefused(t *testing.T, c Config, want string) {
	t.Helper()
	before := intactManifest(t, c.Dir)

	_, err := Pull(t.Context(), c)
	wantError(t, err, want)

	if !bytes.Equal(intactManifest(t, c.Dir), before) {
		t.Fatal("the failed pull changed the manifest")
	}
}

// filesBelow lists the files of a folder.
func filesBelow(t *testing.T, dir string) (paths []string) {
	t.Helper()
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			paths = append(paths, path)
		}
		return err
	}))
	return paths
}

// forge replaces the compressed copy of a file by a well-formed one with other content.
func forge(t *testing.T, dir string, f manifest.File) {
	t.Helper()
	out, err := os.Create(filepath.Join(dir, f.CompressedPath()))
	must(t, err)
	defer out.Close()

	must(t, compress(t.Context(), out, bytes.NewReader(content(99, int(f.Size))), f.Size))
}

// unreliable is a folder behind a bad network.
type unreliable struct {
	diskSource
	before func(path string) error // may refuse a request
	cutAt  int64                   // if it is not 0, a response breaks after that many bytes

	mu    sync.Mutex
	asked []string
}

func (s *unreliable) open(ctx context.Context, m *meter, path string, offset, length int64) (io.ReadCloser, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.asked = append(s.asked, path)
	if s.before != nil {
		if err := s.before(path); err != nil {
			return nil, err
		}
	}

	body, err := s.diskSource.open(ctx, m, path, offset, length)
	if err != nil || s.cutAt == 0 || sizeOf(filepath.Join(s.String(), path))-offset <= s.cutAt {
		return body, err
	}

	broken := io.MultiReader(io.LimitReader(body, s.cutAt), iotest.ErrReader(fmt.Errorf("connection reset")))
	return struct {
		io.Reader
		io.Closer
	}{broken, body}, nil
}

// count returns how often a file was asked for.
func (s *unreliable) count(path string) (n int) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, asked := range s.asked {
		if asked == path {
			n++
		}
	}
	return n
}

func hexSum(data []byte) string { return fmt.Sprintf("%x", sha256.Sum256(data)) }
