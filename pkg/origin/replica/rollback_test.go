package replica

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/test/kit/tabixtest"
)

// loadMouse loads a database of the mouse that has a name for its content.
func (p *publisher) loadMouse(name string) manifest.File {
	return p.load("mus_musculus_core", []byte(name), func(d *manifest.Database) { d.Fingerprint = name })
}

// mouseIn returns the name that loadMouse gave. That of newPublisher is f.
func mouseIn(m *manifest.Manifest) string { return m.Databases[1].Fingerprint }

func historyOf(t *testing.T, dir string) folder.History {
	t.Helper()
	s, err := folder.Open(dir)
	must(t, err)
	defer s.Close()

	h, err := s.History()
	must(t, err)
	return h
}

// describe names the served mouse, and those of the previous and the withdrawn releases.
func (p *publisher) describe() string {
	s, err := folder.OpenPublication(p.dir)
	must(p.t, err)
	defer s.Close()

	text, h := mouseIn(s.Manifest), historyOf(p.t, p.dir)
	for _, r := range h.Previous {
		text += ", previous " + mouseIn(r.Manifest)
	}
	for _, r := range h.Withdrawn {
		text += ", withdrawn " + mouseIn(r.Manifest)
	}

	if !s.UnpublishedSince().IsZero() {
		text += ", waits"
	}
	return text
}

// rollBack returns to the release with a mouse, or to the previous one if that is "".
func (p *publisher) rollBack(mouse string) error {
	c := RollbackConfig{PublishConfig: p.config(), Done: func(RollbackReport) {}}
	for _, r := range historyOf(p.t, p.dir).Releases() {
		if mouseIn(r.Manifest) == mouse {
			c.To = r.Serial
		}
	}
	return Rollback(p.t.Context(), c)
}

func TestStoriesOfAHistory(t *testing.T) {
	type step func(*publisher)

	load := func(mouse string) step { return func(p *publisher) { p.loadMouse(mouse) } }
	back := func(mouse string) step { return func(p *publisher) { must(p.t, p.rollBack(mouse)) } }
	refused := func(why string) step { return func(p *publisher) { wantError(p.t, p.rollBack(""), why) } }
	publish := func(p *publisher) { p.publish() }
	withoutHistory := (*publisher).publishWithoutHistory

	loseHiddenFiles := func(p *publisher) { must(p.t, os.RemoveAll(p.dir+"/.retired")) }
	signByHand := func(p *publisher) {
		key, err := readKey(p.keyFile)
		must(p.t, err)
		signature := signer(key, 0, nil)(read(p.t, p.dir, manifest.Name))
		must(p.t, os.WriteFile(filepath.Join(p.dir, manifest.SignatureName), signature, 0o644))
	}
	copyLoads := func(p *publisher) { // as rsync does, from the machine that loads
		loader := &publisher{t: p.t, dir: p.mirror()}
		files := []string{loader.loadMouse("a").Path}

		m, err := manifest.Decode(read(p.t, loader.dir, manifest.Name))
		must(p.t, err)
		for _, name := range append(files, m.Index.Path, manifest.Name) {
			must(p.t, os.Rename(filepath.Join(loader.dir, name), filepath.Join(p.dir, name)))
		}
	}

	for _, c := range []struct {
		name      string
		steps     []step
		want      string
		mouseKept int // files on the disk
	}{
		{"a load waits", []step{load("a"), load("b")}, "f, waits", 2},
		{"a copied load waits", []step{copyLoads}, "f, waits", 2},
		{"one publication stays", []step{load("a"), publish, load("b"), publish}, "b, previous a", 2},
		{"a repetition displaces nothing", []step{load("a"), publish, publish}, "a, previous f", 2},
		{"a load of the same data does not wait", []step{load("a"), publish, load("a")}, "a, previous f", 2},

		{"back", []step{load("a"), publish, back(""), publish}, "f, withdrawn a", 2},
		{"back twice", []step{load("a"), publish, back(""), refused("no previous")}, "f, withdrawn a", 2},
		{"back and forth", []step{load("a"), publish, back(""), back("a")}, "a, previous f", 2},
		{"other data ends the withdrawn", []step{load("a"), publish, back(""), load("b"), publish}, "b, previous f", 2},
		{"loads make a rollback ambiguous", []step{load("a"), publish, load("b"), refused("name a serial")},
			"a, previous f, waits", 3},
		{"back over loads", []step{load("a"), publish, load("b"), back("f")}, "f, withdrawn a, withdrawn b", 3},
		{"only the loads go", []step{load("a"), publish, load("b"), back("a")}, "a, previous f, withdrawn b", 3},
		{"the loads return", []step{load("a"), publish, load("b"), back("a"), back("b")}, "b, previous a, previous f", 3},

		{"no history", []step{load("a"), withoutHistory, load("b"), refused("no history")}, "b", 1},
		{"a history begins again", []step{withoutHistory, load("a"), publish, load("b")}, "a, waits", 2},
		{"a restored backup", []step{loseHiddenFiles, load("a"), publish, back("")}, "f, withdrawn a", 2},
		{"a signature by hand ends the history", []step{load("a"), signByHand, load("b")}, "b", 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := newPublisher(t)
			for _, step := range c.steps {
				step(p)
			}

			if got := p.describe(); got != c.want {
				t.Errorf("the folder has %q, want %q", got, c.want)
			}
			if files, _ := filepath.Glob(p.dir + "/databases/mus_*"); len(files) != c.mouseKept {
				t.Errorf("the disk has %q, want %d files", files, c.mouseKept)
			}
		})
	}
}

func TestRefusedRollbackChangesNothing(t *testing.T) {
	p := newPublisher(t)
	previous := historyOf(t, p.dir).Published
	p.loadMouse("a")
	p.publish()

	replica := p.newReplica()
	pull(t, replica)
	before := read(t, p.dir, manifest.Name)
	missingKey := filepath.Join(t.TempDir(), "typo")

	for want, change := range map[string]func(*RollbackConfig){
		"there is no file":      func(c *RollbackConfig) { c.KeyFile = missingKey },
		"replicas would refuse": func(c *RollbackConfig) { c.KeyFile = newPublisher(t).keyFile },
		"keeps no release":      func(c *RollbackConfig) { c.To = 999 },
		"is a replica":          func(c *RollbackConfig) { c.Dir = replica.Dir },
		"is missing": func(c *RollbackConfig) {
			c.Dir = p.mirror()
			must(t, os.Remove(filepath.Join(c.Dir, previous.Databases[1].File.Path)))
		},
	} {
		c := RollbackConfig{PublishConfig: p.config()}
		change(&c)
		wantError(t, Rollback(t.Context(), c), want)

		if !bytes.Equal(read(t, c.Dir, manifest.Name), before) {
			t.Errorf("the refusal %q has changed the manifest", want)
		}
	}

	if _, err := os.Stat(missingKey); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the rollback has made a key: %v", err)
	}
}

func TestRollbackPrecedesTheCompression(t *testing.T) {
	p := newPublisher(t)
	good := historyOf(t, p.dir).Published.Databases[1].File
	bad := p.loadMouse("a")
	p.publish()

	replica := p.newReplica()
	pull(t, replica)

	// The origin has not switched yet, but offers what the signature names.
	origin, err := folder.OpenPublication(p.dir)
	must(t, err)
	defer origin.Close()

	wantOffered := func(want map[string]bool) {
		t.Helper()
		for path, isOffered := range want {
			f, err := origin.OpenPublished(t.Context(), path)
			if (err == nil) != isOffered {
				t.Errorf("%s gives the error %v, want it offered: %v", path, err, isOffered)
			}
			f.Close()
		}
	}
	wantOffered(map[string]bool{bad.Path: true, bad.CompressedPath(): true, good.Path: false})

	must(t, Rollback(t.Context(), RollbackConfig{PublishConfig: p.config(), Done: func(RollbackReport) {
		wantOffered(map[string]bool{bad.Path: false, bad.CompressedPath(): false, good.Path: true,
			good.CompressedPath(): false})
		pull(t, replica)
		wantReplicaOf(t, replica.Dir, p.dir)
		origin.Close()
	}}))

	if sizeOf(filepath.Join(p.dir, good.CompressedPath())) == 0 {
		t.Error("the rollback has left no compressed copy")
	}
}

func TestRollbackOffersALinkedFileFromItsPlace(t *testing.T) {
	p := newPublisher(t)
	path := filepath.Join(t.TempDir(), "known.vcf.gz")
	tabixtest.Write(t, path, "1\t1\n", 1, 2, 2)
	vcf := read(t, path)

	linked := &manifest.Linked{Relative: "../a", Absolute: path, Size: int64(len(vcf)), Digest: hexSum(vcf),
		SHA256: hexSum(vcf)}
	p.load("homo_sapiens_variation", []byte("linked"), func(d *manifest.Database) { d.VCF, d.Linked = "known", linked })
	p.publish()
	p.load("homo_sapiens_variation", []byte("copied"))
	p.publish()

	// Nothing changes while the file is away.
	must(t, os.Remove(path))
	wantError(t, p.rollBack(""), "known.vcf.gz: it is missing")
	must(t, os.WriteFile(path, vcf, 0o644))

	must(t, Rollback(t.Context(), RollbackConfig{PublishConfig: p.config(), Done: func(RollbackReport) {
		origin, err := folder.OpenPublication(p.dir)
		must(t, err)
		defer origin.Close()

		copied, _ := linked.Copy()
		f, err := origin.OpenPublished(t.Context(), copied.Path)
		must(t, err)
		defer f.Close()

		if got, err := io.ReadAll(f); err != nil || !bytes.Equal(got, vcf) {
			t.Errorf("%s has %d bytes and the error %v, want the %d of the VCF file", copied.Path, len(got), err, len(vcf))
		}
	}}))
}

func TestReplicasAndLabsKeepNoHistory(t *testing.T) {
	p := newPublisher(t)
	replica := p.newReplica()
	lab := &publisher{t: t, dir: t.TempDir()}
	lab.load("homo_sapiens_core", content(1, 10))

	wantNone := func(what, dir string) {
		t.Helper()
		mice, _ := filepath.Glob(dir + "/databases/mus_*")
		hasRetired := slices.ContainsFunc(filesBelow(t, dir), func(f string) bool { return strings.HasPrefix(f, ".retired") })
		if len(mice) != 1 || hasRetired {
			t.Errorf("%s has the files %q", what, filesBelow(t, dir))
		}
	}

	for _, mouse := range []string{"a", "b", "c"} {
		p.loadMouse(mouse)
		p.publish()
		pull(t, replica)
		lab.loadMouse(mouse)

		wantNone("the replica", replica.Dir)
		wantNone("the lab", lab.dir)
	}

	must(t, os.Remove(replica.Dir+"/replica.json"))
	(&publisher{t: t, dir: replica.Dir}).loadMouse("d")
	wantNone("a former replica", replica.Dir)
}

func TestDamagedHistoryServesNoLoad(t *testing.T) {
	for _, text := range []string{"{", `{"version":3}`, "{}"} {
		p := newPublisher(t)
		p.loadMouse("a")
		must(t, os.WriteFile(p.dir+"/.retired/history.json", []byte(text), 0o644))

		_, openErr := folder.OpenPublication(p.dir)
		_, lockErr := folder.Lock(p.dir)
		for _, err := range []error{openErr, lockErr} {
			if message := fmt.Sprint(err); !strings.Contains(message, "history.json") {
				t.Errorf("%s gives %q, want an error that names the file", text, message)
			}
		}
	}
}
