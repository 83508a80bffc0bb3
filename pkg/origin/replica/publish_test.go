package replica

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"aead.dev/minisign"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/protocol/published"
)

func TestPublishAgainMovesNoFiles(t *testing.T) {
	p := newPublisher(t)
	c := p.newReplica()
	before := pull(t, c).Serial

	wantNames(t, "compressed", p.publish().Compressed)
	if got := pull(t, c); got.Serial <= before || len(got.Fetched) > 0 {
		t.Errorf("after serial %d, a pull reports %+v; want a higher serial and no files", before, got)
	}

	info, err := os.Stat(p.keyFile)
	must(t, err)
	if info.Mode().Perm() != 0o600 {
		t.Errorf("the key has the mode %v", info.Mode())
	}
}

func TestPublishRefusals(t *testing.T) {
	p := newPublisher(t)
	published := read(t, p.dir, manifest.SignatureName)
	replica := p.newReplica()
	pull(t, replica)

	keyFile := func(text []byte) string {
		path := filepath.Join(t.TempDir(), "key")
		must(t, os.WriteFile(path, text, 0o600))
		return path
	}
	changedKey := func(change func(raw []byte)) string {
		raw, err := base64.StdEncoding.DecodeString(string(bytes.Split(read(t, p.keyFile), []byte("\n"))[1]))
		must(t, err)
		change(raw)
		return keyFile(base64.StdEncoding.AppendEncode(nil, raw))
	}

	f := p.load("bos_taurus_core", content(3, 100))
	edit(t, p.dir+"/"+f.Path, flipLastByte)

	for want, c := range map[string]PublishConfig{
		"has changed since it was loaded": {Dir: p.dir, KeyFile: p.keyFile},
		"would publish the secret key":    {Dir: p.dir, KeyFile: p.dir + "/keys/new"},
		"is no minisign secret key":       {Dir: p.dir, KeyFile: keyFile([]byte(p.key.String()))},
		"is damaged":                      {Dir: p.dir, KeyFile: changedKey(func(raw []byte) { raw[70] ^= 1 })},
		"has a password":                  {Dir: p.dir, KeyFile: changedKey(func(raw []byte) { copy(raw[2:], "Sc") })},
		"is a replica":                    {Dir: replica.Dir, KeyFile: p.keyFile},
		"no data has been loaded":         {Dir: t.TempDir(), KeyFile: p.keyFile},
	} {
		_, err := Publish(t.Context(), c)
		wantError(t, err, want)
	}

	if !bytes.Equal(read(t, p.dir, manifest.SignatureName), published) {
		t.Error("the signature changed")
	}
	pull(t, p.newReplica())
}

func TestOnlyPublishedFilesAreOffered(t *testing.T) {
	p := newPublisher(t)
	offered := func(dir string) (paths []string, key string) {
		s, err := folder.Open(dir)
		must(t, err)
		defer s.Close()

		for _, path := range append(filesBelow(t, dir), "published/../.lock", "published", "") {
			f, err := s.OpenPublished(t.Context(), path)
			if err == nil {
				paths = append(paths, path)
				f.Close()
			}
		}
		return paths, s.KeyID()
	}

	// The signature, the manifest's copy with its signature, and three files in both forms.
	if paths, key := offered(p.dir); len(paths) != 9 || key != published.KeyID(p.key.ID()) {
		t.Errorf("the key is %q, and the files are %q", key, paths)
	}

	p.load("bos_taurus_core", content(3, 100))
	if paths, key := offered(p.dir); len(paths) != 9 || key != "" {
		t.Errorf("after a load, the key is %q, and the files are %q", key, paths)
	}
}

// TestOtherTools checks the formats against the minisign and zstd programs.
func TestOtherTools(t *testing.T) {
	run := func(name string, args ...string) []byte {
		if _, err := exec.LookPath(name); err != nil {
			t.Skipf("%s is not installed; on Debian and Ubuntu: sudo apt-get install %[1]s", name)
		}
		out, err := exec.Command(name, args...).Output()
		must(t, err)
		return out
	}

	p := newPublisher(t)
	f := p.release(3)
	listing := p.dir + "/" + manifest.Name
	run("minisign", "-Vm", listing, "-P", p.key.String())
	if !bytes.Equal(run("zstd", "-dc", p.dir+"/"+f.CompressedPath()), read(t, p.dir, f.Path)) {
		t.Error("zstd finds other bytes")
	}

	// Each program signs with the key of the other.
	run("minisign", "-Sm", p.keyFile, "-s", p.keyFile)
	run("minisign", "-Vm", p.keyFile, "-P", p.key.String())

	p.keyFile += "2"
	run("minisign", "-G", "-W", "-s", p.keyFile, "-p", p.keyFile+".pub")
	p.publish()

	key, err := published.ParseKey(p.keyFile + ".pub")
	must(t, err)
	if !key.Equal(p.key) {
		t.Errorf("the public keys differ: %v and %v", key, p.key)
	}

	p.load("bos_taurus_core", content(4, 100))
	run("minisign", "-Sm", listing, "-s", p.keyFile)
	c := p.newReplica()
	pull(t, c)
	wantReplicaOf(t, c.Dir, p.dir)
}

func FuzzSignature(f *testing.F) {
	public, key, err := minisign.GenerateKey(bytes.NewReader(make([]byte, 32)))
	must(f, err)

	listing := []byte("{}")
	valid, err := parseSignature(sign(key, listing, 1, time.Unix(1, 2), published.Archives{"e115": hexSum(listing)}))
	must(f, err)
	f.Add(valid.text)
	f.Add(bytes.Replace(valid.text, []byte("file:"), []byte("file:../"), 1))

	f.Fuzz(func(t *testing.T, text []byte) {
		s, err := parseSignature(text)
		if err != nil {
			return
		}

		if !fs.ValidPath(s.file) || s.maxSize < 0 || s.maxSize > manifest.MaxBytes {
			t.Errorf("the manifest is %q, of %d bytes", s.file, s.maxSize)
		}
		if s.verify([]PublicKey{public}, listing) == nil && !s.parsed.Equal(valid.parsed) {
			t.Errorf("a changed signature is valid: %q", text)
		}
	})
}

func FuzzFrames(f *testing.F) {
	for _, plain := range [][]byte{nil, content(1, 300), make([]byte, blockSize+1)} {
		out, err := os.Create(filepath.Join(f.TempDir(), "copy"))
		must(f, err)
		must(f, compress(f.Context(), out, bytes.NewReader(plain), int64(len(plain))))
		out.Close()
		f.Add(read(f, out.Name()), uint32(len(plain)))
	}

	f.Fuzz(func(t *testing.T, compressed []byte, signedSize uint32) {
		r, size := bytes.NewReader(compressed), int64(signedSize)
		table, err := readFrameTable(r, size)
		if err != nil {
			return
		}

		var written int64
		err = decompressing(r, table, size, func(block []byte) error {
			written += int64(len(block))
			return nil
		}).run(t.Context(), 0, blockCount(size))

		if written > size || (err == nil && written != size) {
			t.Errorf("%d of %d bytes, and the error %v", written, size, err)
		}
	})
}

// A key file gives a working key or an error without the key. A byte-order mark and CRLF change nothing.
func FuzzKeyFile(f *testing.F) {
	path := filepath.Join(f.TempDir(), "key")
	created, err := createKey(path)
	must(f, err)

	f.Add(string(read(f, path)))
	f.Add("untrusted comment: a\n" + publicHalf(created).String() + "\n")

	load := func(t *testing.T, text string) (ids [2]uint64) {
		must(t, os.WriteFile(path, []byte(text), 0o600))

		public, publicErr := published.ParseKey(path)
		if publicErr == nil {
			ids[0] = public.ID()
		}

		private, privateErr := readKey(path)
		if privateErr == nil {
			ids[1] = private.ID()
		}

		if base64Run.MatchString(strings.ReplaceAll(fmt.Sprint(publicErr, privateErr), path, "")) {
			t.Errorf("an error quotes the file: %v; %v", publicErr, privateErr)
		}
		return ids
	}

	f.Fuzz(func(t *testing.T, text string) {
		plain := load(t, text)
		if plain == [2]uint64{} || !strings.HasPrefix(text, "un") || strings.Contains(text, "\x00") {
			return
		}

		saved := load(t, "\ufeff"+strings.ReplaceAll(text, "\n", "\r\n"))
		if saved != plain {
			t.Errorf("as Windows saves it, the file has the keys %x, not %x", saved, plain)
		}
	})
}

var base64Run = regexp.MustCompile(`[A-Za-z0-9+/]{30}`)
