package compat_test

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/klauspost/compress/zstd"
)

// These archives hold files that a release wrote.
const (
	regionsArchive = "regions.tar.zst"
	sampleArchive  = "sample.tar.zst"
	loadsArchive   = "loads.tar.zst"
	mirrorArchive  = "mirror.tar.zst"
	nodeArchive    = "node.tar.zst"
	filesArchive   = "files.tar.zst"
	packsArchive   = "packs.tar.zst"
)

// answersFile lies in an archive. It has the responses that the release gave from the other files, by target.
const answersFile = "answers.json"

// pack writes files and folders of the machine into an archive of a release, without their owners and times.
func (m *machine) pack(r release, archive string, roots ...string) {
	var packed strings.Builder
	compressor, err := zstd.NewWriter(&packed, zstd.WithEncoderLevel(zstd.SpeedBestCompression),
		zstd.WithWindowSize(64<<20), zstd.WithEncoderDictRaw(0, r.dictionary(m.t, archive)))
	must(m.t, err)
	w := tar.NewWriter(compressor)

	host, err := os.Hostname()
	must(m.t, err)

	add := func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}

		content := m.read(name)
		if strings.Contains(content, m.dir) || strings.Contains(content, "@"+host+`"`) {
			m.t.Errorf("%s names the folder %s or the host %s", name, m.dir, host)
		}

		must(m.t, w.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(content))}))
		_, err = io.WriteString(w, content)
		return err
	}
	for _, root := range roots {
		must(m.t, fs.WalkDir(os.DirFS(m.dir), root, add))
	}

	must(m.t, w.Close())
	must(m.t, compressor.Close())
	r.write(m.t, archive, packed.String())
}

// unpack writes the files of a release's archive into the machine's folder.
func (m *machine) unpack(r release, archive string) {
	for files := tar.NewReader(bytes.NewReader(r.decompress(m.t, archive))); ; {
		header, err := files.Next()
		if err == io.EOF {
			return
		}
		must(m.t, err)

		content := make([]byte, header.Size)
		_, err = io.ReadFull(files, content)
		must(m.t, err)
		m.put(header.Name, string(content))
	}
}

// dictionary returns the previous release's tar file for the sample, which is long and changes little. So the zstd
// command needs that file in --patch-from, and a sample that is written again needs the later ones written again too.
func (r release) dictionary(t *testing.T, archive string) []byte {
	all := releases(t)
	if archive != sampleArchive || r == all[0] {
		return nil
	}
	return all[slices.Index(all, r)-1].decompress(t, archive)
}

// tarFiles holds the results of decompress, by the archive's path.
var tarFiles sync.Map

func (r release) decompress(t *testing.T, archive string) []byte {
	if content, ok := tarFiles.Load(r.path(archive)); ok {
		return content.([]byte)
	}

	decompressor, err := zstd.NewReader(nil, zstd.WithDecoderDictRaw(0, r.dictionary(t, archive)))
	must(t, err)
	defer decompressor.Close()

	content, err := decompressor.DecodeAll([]byte(r.read(t, archive)), nil)
	if err != nil {
		t.Fatalf("%s: %v; run make release-data VERSION=%s", r.path(archive), err, r.number)
	}
	tarFiles.Store(r.path(archive), content)
	return content
}

func (m *machine) putAnswers(bodies map[string]string) {
	text, err := json.MarshalIndent(bodies, "", "\t")
	must(m.t, err)
	m.put(answersFile, string(text))
}

func (m *machine) answers() (bodies map[string]string) {
	must(m.t, json.Unmarshal([]byte(m.read(answersFile)), &bodies))
	return bodies
}
