package replica

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"aead.dev/minisign"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/manifest"
)

func TestLaterFormatIsRefused(t *testing.T) {
	public, key, err := minisign.GenerateKey(nil)
	must(t, err)

	for comment, refused := range map[string]bool{"format:1": false, "format:2": true} {
		hashed := minisign.NewReader(bytes.NewReader(nil))
		io.Copy(io.Discard, hashed)
		s, err := parseSignature(hashed.SignWithComments(key, comment+"\tsize:999999999999", ""))
		must(t, err)

		if err := s.verify([]PublicKey{public}, nil); (err != nil) != refused || s.maxSize != manifest.MaxBytes {
			t.Errorf("%s: %v, and a manifest of up to %d bytes", comment, err, s.maxSize)
		}
	}
}

func TestLinkedFileIsListedOnce(t *testing.T) {
	linked := &manifest.Linked{SHA256: hexSum(nil)}
	m := &manifest.Manifest{Databases: []manifest.Database{{Name: "a", VCF: "x", Linked: linked},
		{Name: "b", VCF: "x", Linked: linked}, {Name: "c", VCF: "copied"}}}

	files, err := filesOf(m, nil)
	must(t, err)
	wantNames(t, "files", namesOf(files), "a", "x", "b", "c")

	linked.SHA256 = ""
	_, err = filesOf(m, nil)
	wantError(t, err, "must run origin publish again")
}

func TestFollowerOfAPartialReplica(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPublisher(t)
		old := &publisher{t: t, dir: p.mirror(), keyFile: p.keyFile}
		human := p.load("homo_sapiens_core", content(3, 100))
		p.publish()

		// The manifest of the newer source cannot be read at first. Neither signature states its serial.
		p.signAt(time.Now())
		old.signAt(time.Now())
		broken := true
		newer := &unreliable{diskSource: diskSource(p.dir), before: func(path string) error {
			if broken && strings.HasSuffix(path, ".json") {
				return errors.New("connection reset")
			}
			return nil
		}}

		c := p.newReplica()
		c.Species, c.Sources = []string{"human"}, []Source{diskSource(old.dir), newer}
		f := NewFollower(c, time.Second, slog.New(slog.DiscardHandler))
		must(t, f.poll(t.Context()))
		if !f.Status().Failing || !isServable(c.Dir) {
			t.Errorf("with the older data: %+v", f.Status())
		}

		broken = false
		time.Sleep(time.Second)
		must(t, f.poll(t.Context()))
		wantReplicaOf(t, c.Dir, p.dir)

		// A file that is changed in place keeps its size.
		edit(t, c.Dir+"/"+human.Path, flipLastByte)
		must(t, os.Chtimes(c.Dir+"/"+human.Path, time.Time{}, time.Unix(1, 0)))
		must(t, f.poll(t.Context()))
		wantReplicaOf(t, c.Dir, p.dir)

		s, err := folder.Open(c.Dir)
		must(t, err)
		defer s.Close()
		must(t, os.Remove(s.Path(*s.Manifest.Index)))
		if f.Status().Failing || isServable(c.Dir) {
			t.Errorf("without the index: %+v", f.Status())
		}
	})
}
