package replica

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/test/kit/tabixtest"
	"mirrornet/pkg/transport/sitefetch"
)

func TestPullMovesOnlyWhatChanged(t *testing.T) {
	p := newPublisher(t)
	c := p.newReplica()
	wantNames(t, "first pull", pull(t, c).Fetched, "homo_sapiens_core", "mus_musculus_core", index)
	files := len(filesBelow(t, c.Dir))

	if report := pull(t, c); report.Changed || report.Transferred != 0 {
		t.Errorf("a second pull reports %+v", report)
	}

	// A load changes nothing for replicas before it is published.
	published := p.mirror()
	p.load("mus_musculus_core", content(3, large))
	other := p.newReplica()
	pull(t, other)
	wantReplicaOf(t, other.Dir, published)

	wantNames(t, "compressed", p.publish().Compressed, "mus_musculus_core", index)
	report := pull(t, c)
	wantNames(t, "second pull", report.Fetched, "mus_musculus_core", index)
	wantReplicaOf(t, c.Dir, p.dir)

	if report.Transferred > large/3 {
		t.Errorf("%d bytes were transferred for %d", report.Transferred, large)
	}
	if left := filesBelow(t, c.Dir); len(left) != files {
		t.Errorf("old files are left: %q", left)
	}
	if left := filesBelow(t, p.dir+"/published"); len(left) != 5 {
		t.Errorf("old copies are left: %q", left)
	}
}

func TestSelection(t *testing.T) {
	p := newPublisher(t)
	for i, name := range []string{"homo_sapiens_variation", "homo_sapiens_funcgen", "multi_compara", "multi_ontology"} {
		p.load(name, content(byte(10+i), 100))
	}
	p.publish()

	c := p.newReplica()
	for _, step := range []struct{ species, kinds, fetched, removed string }{
		{"human", "variation", "homo_sapiens_core homo_sapiens_variation multi_ontology " + index, ""},
		{"human mouse", "", "mus_musculus_core homo_sapiens_funcgen", ""},
		{"", "core", "", "homo_sapiens_variation homo_sapiens_funcgen"},
		{"mus_musculus multi", "", "multi_compara", "homo_sapiens_core"},
	} {
		c.Species, c.Kinds = strings.Fields(step.species), strings.Fields(step.kinds)
		report := pull(t, c)
		wantReplicaOf(t, c.Dir, p.dir)

		fetched, removed := strings.Join(report.Fetched, " "), strings.Join(report.Removed, " ")
		if fetched != step.fetched || removed != step.removed || !report.Changed {
			t.Errorf("%+v: %+v", step, report)
		}
		if files := filesBelow(t, c.Dir+"/databases"); len(files) != report.Databases {
			t.Errorf("%+v: the folder has %q", step, files)
		}
	}

	c.Species = []string{"yeti"}
	wantRefused(t, c, `no species or database "yeti"`)
	c.Species, c.Kinds = []string{"mouse"}, []string{"variation"}
	wantRefused(t, c, "no selected database is of the kind variation")
}

// signEdited publishes a changed manifest with a right checksum.
func signEdited(t *testing.T, p *publisher, old, replacement string) {
	text := read(t, p.dir, manifest.Name)
	text = bytes.Replace(text[:bytes.LastIndex(text, []byte(`"crc32"`))], []byte(old), []byte(replacement), 1)
	text = fmt.Appendf(text, "\"crc32\":%d}\n", crc32.ChecksumIEEE(text))

	key, err := readKey(p.keyFile)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(p.dir, manifest.PublishedPath(text)), text, 0o644))
	must(t, os.WriteFile(filepath.Join(p.dir, manifest.SignatureName), sign(key, text, 0, time.Now(), nil), 0o644))
}

func TestBadPublicationsLeaveTheOldData(t *testing.T) {
	type damage func(t *testing.T, p *publisher, f manifest.File)

	inCopy := func(change func([]byte) []byte) damage {
		return func(t *testing.T, p *publisher, f manifest.File) { edit(t, p.dir+"/"+f.CompressedPath(), change) }
	}
	inSignature := func(old, replacement string) damage {
		return func(t *testing.T, p *publisher, _ manifest.File) {
			edit(t, p.dir+"/"+manifest.SignatureName, func(text []byte) []byte {
				return bytes.Replace(text, []byte(old), []byte(replacement), 1)
			})
		}
	}
	signed := func(old, replacement string) damage {
		return func(t *testing.T, p *publisher, _ manifest.File) { signEdited(t, p, old, replacement) }
	}

	for name, test := range map[string]struct {
		damage damage
		want   string
	}{
		"changed byte":  {inCopy(flipLastByte), "the file is damaged or forged: frame 1"},
		"short file":    {inCopy(func(b []byte) []byte { return b[:len(b)-1] }), "the file ends too early"},
		"page of HTML":  {inCopy(func([]byte) []byte { return []byte("<!doctype html>") }), "table of frames"},
		"forged file":   {func(t *testing.T, p *publisher, f manifest.File) { forge(t, p.dir, f) }, "its SHA-256 is not"},
		"changed time":  {inSignature("timestamp:", "timestamp:1"), "minisig is damaged or forged"},
		"no signature":  {inSignature("untrusted", "<html>"), "is no minisign signature"},
		"path outside":  {signed(`"databases/mus`, `"../databases/mus`), `path is "../databases/mus`},
		"name outside":  {signed(`"name":"mus`, `"name":"../mus`), "the name must not"},
		"later version": {signed(`"version":1`, `"version":99`), "upgrade this program"},
		"huge file":     {signed(`"size":7000`, `"size":9000000000000000000`), "not enough disk space"},
		"hash as a path": {signed(`"name":"mus_musculus_core",`, `"name":"mus_musculus_core","vcf":"a","linked":`+
			`{"absolute_path":"/a","digest":"d","sha256":"../../../../../../a"},`), "is not 64 hexadecimal digits"},
		"changed manifest": {func(t *testing.T, p *publisher, _ manifest.File) {
			edit(t, p.dir+"/"+manifest.PublishedPath(read(t, p.dir, manifest.Name)), flipLastByte)
		}, "does not match its signature"},
		"foreign key": {func(t *testing.T, p *publisher, _ manifest.File) {
			p.keyFile += "2"
			_, err := createKey(p.keyFile)
			must(t, err)
			p.publish()
		}, "which is not a --public-key"},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "changed manifest" && name != "changed time" && name != "huge file" {
			}
			synctest.Test(t, func(t *testing.T) {
				p := newPublisher(t)
				c := p.newReplica()
				pull(t, c)

				f := p.load("mus_musculus_core", content(3, 7000))
				p.publish()
				good := p.mirror()
				test.damage(t, p, f)
				wantRefused(t, c, test.want)

				// With an honest source, only a valid signature for an impossible manifest stops the pull.
				c.Sources = append(c.Sources, diskSource(good))
				if name != "huge file" {
					pull(t, c)
					wantReplicaOf(t, c.Dir, good)
				}
			})
		})
	}
}

func TestOlderPublications(t *testing.T) {
	p := newPublisher(t)
	old := diskSource(p.mirror())
	p.load("bos_taurus_core", content(3, 100))
	p.publish()

	// The newest source counts, wherever it stands.
	c := p.newReplica()
	c.Sources = []Source{old, diskSource(p.dir)}
	pull(t, c)
	wantReplicaOf(t, c.Dir, p.dir)

	c.Sources = []Source{old}
	wantRefused(t, c, "its serial is 3 instead of 5")
	c.AllowOlder = true
	wantNames(t, "removed", pull(t, c).Removed, "bos_taurus_core")
	c.AllowOlder = false

	// Another folder of the same key succeeds the first one if its serial is higher.
	successor := &publisher{t: t, dir: t.TempDir(), keyFile: p.keyFile}
	successor.load("homo_sapiens_core", content(4, 100))
	successor.publish()
	c.Sources = []Source{diskSource(successor.dir)}
	wantRefused(t, c, "its serial is 2 instead of 3")

	successor.publishAs(3)
	wantRefused(t, c, "with --serial 4")

	successor.publishAs(4)
	pull(t, c)
	wantReplicaOf(t, c.Dir, successor.dir)
}

func TestRestoredBackupSucceedsTheWithdrawnPublication(t *testing.T) {
	publishAt := func(p *publisher, unix, want int64) {
		t.Helper()
		c := p.config()
		c.Now = func() time.Time { return time.Unix(unix, 0) }

		report, err := Publish(t.Context(), c)
		if err != nil || report.Serial != want {
			t.Fatalf("at %d: serial %d, %v; want %d", unix, report.Serial, err, want)
		}
	}

	p := newPublisher(t)
	publishAt(p, 1000, 1000)
	backup := &publisher{t: t, dir: p.mirror(), keyFile: p.keyFile}

	p.load("bos_taurus_core", content(3, 100))
	publishAt(p, 2000, 2000)
	publishAt(p, 500, 2001) // the clock has been set back

	c := p.newReplica()
	pull(t, c)

	publishAt(backup, 3000, 3000)
	c.Sources = append(c.Sources, diskSource(backup.dir))
	wantNames(t, "removed", pull(t, c).Removed, "bos_taurus_core")
	wantReplicaOf(t, c.Dir, backup.dir)
}

func (p *publisher) publishAs(serial int64) {
	c := p.config()
	c.Serial = serial
	_, err := Publish(p.t.Context(), c)
	must(p.t, err)
}

// signAt signs the manifest as 0.3.0 does, without the serial.
func (p *publisher) signAt(at time.Time) {
	key, err := readKey(p.keyFile)
	must(p.t, err)

	signature := sign(key, read(p.t, p.dir, manifest.Name), 0, at, nil)
	must(p.t, os.WriteFile(filepath.Join(p.dir, manifest.SignatureName), signature, 0o644))
}

func TestTheSerialAloneOrders(t *testing.T) {
	p := newPublisher(t)
	backup := &publisher{t: t, dir: p.mirror(), keyFile: p.keyFile}
	p.load("bos_taurus_core", content(3, 100))
	p.publish()
	p.signAt(time.Now().AddDate(1, 0, 0))

	fresh := &publisher{t: t, dir: t.TempDir(), keyFile: p.keyFile + "2"}
	fresh.load("homo_sapiens_core", content(4, 100))
	fresh.publish()

	c := p.newReplica()
	c.Keys = append(c.Keys, fresh.key)
	c.Sources = []Source{diskSource(fresh.dir), diskSource(backup.dir), diskSource(p.dir)}
	pull(t, c)
	wantReplicaOf(t, c.Dir, p.dir)

	backup.publishAs(99)
	backup.signAt(time.Unix(1, 0))
	pull(t, c)
	wantReplicaOf(t, c.Dir, backup.dir)

	c.Sources = c.Sources[:1]
	wantRefused(t, c, "with --serial 100")
	fresh.publishAs(100)
	pull(t, c)
	wantReplicaOf(t, c.Dir, fresh.dir)
}

func TestLoadedDataIsNotReplacedUnasked(t *testing.T) {
	p, own := newPublisher(t), newPublisher(t)
	own.load("bos_taurus_core", content(3, 100))

	c := p.newReplica()
	c.Dir = own.dir
	wantRefused(t, c, "would delete its database bos_taurus_core")

	c.Replace = true
	wantNames(t, "fetched", pull(t, c).Fetched) // the folder's own publication has the same files
	wantReplicaOf(t, c.Dir, p.dir)

	if h := historyOf(t, c.Dir); h.Published != nil || slices.Contains(filesBelow(t, c.Dir), ".retired/history.json") {
		t.Errorf("the replica has kept the history: %q", filesBelow(t, c.Dir))
	}
}

func TestWithdrawnDataIsNotReplacedUnasked(t *testing.T) {
	p, own := newPublisher(t), newPublisher(t)
	own.loadMouse("a")
	must(t, own.rollBack("f"))

	c := p.newReplica()
	c.Dir = own.dir
	wantRefused(t, c, "would delete the database mus_musculus_core of its release")

	c.Replace = true
	pull(t, c)
	wantReplicaOf(t, c.Dir, p.dir)
}

func TestPublisherKeepsWhatAPullDoesNotSelect(t *testing.T) {
	p := newPublisher(t)

	c := p.newReplica()
	c.Dir, c.Species = p.dir, []string{"human"}
	wantRefused(t, c, "would delete its database mus_musculus_core")
}

// interrupt pulls until a file has its first block.
func interrupt(t *testing.T, c Config) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	// Only the first frame arrives, so the result does not depend on the speed of the pipeline.
	source := &unreliable{diskSource: c.Sources[0].(diskSource), cutAt: blockSize / 3}
	c.Sources = []Source{source}
	c.Note = func(string, ...any) { cancel() }

	if _, err := Pull(ctx, c); !errors.Is(err, context.Canceled) {
		t.Fatalf("the interrupted pull returned %v", err)
	}
}

func TestResume(t *testing.T) {
	for name, test := range map[string]struct {
		change   func([]byte) []byte
		restarts bool
	}{
		"whole blocks": {slices.Clone[[]byte], false},
		"torn block":   {func(b []byte) []byte { return append(b, "torn"...) }, false},
		"damaged part": {flipLastByte, true},
		"long part":    {func(b []byte) []byte { return append(b, make([]byte, large)...) }, true},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPublisher(t)
			c := p.newReplica()
			pull(t, c)
			before := intactManifest(t, c.Dir)

			f := p.release(3)
			interrupt(t, c)
			if !bytes.Equal(intactManifest(t, c.Dir), before) {
				t.Fatal("the interrupted pull changed the manifest")
			}
			edit(t, filepath.Join(c.Dir, stagingDir, f.SHA256+partSuffix), test.change)

			var last Progress
			c.Progress = func(now Progress) { last = now }
			report := pull(t, c)
			wantReplicaOf(t, c.Dir, p.dir)

			whole := sizeOf(p.dir + "/" + f.CompressedPath())
			if restarted := report.Transferred >= whole; restarted != test.restarts {
				t.Errorf("%d bytes were transferred for a file of %d", report.Transferred, whole)
			}
			if last.Done != last.Total || last.Total < large {
				t.Errorf("the last progress is %+v", last)
			}
		})
	}
}

func TestSeveralSources(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPublisher(t)
		f := p.release(3)

		replica := p.newReplica()
		replica.Species = []string{"mouse"}
		pull(t, replica)

		liar := p.mirror()
		forge(t, liar, f)

		breaking := func(dir string, cutAt int64) Source {
			return &unreliable{diskSource: diskSource(dir), cutAt: cutAt}
		}
		dead := &unreliable{before: func(string) error { return errors.New("connection refused") }}

		for name, sources := range map[string][]Source{
			"dead, then good":             {dead, diskSource(p.dir)},
			"breaks after each frame":     {breaking(p.dir, blockSize/3)},
			"forges a part, then good":    {breaking(liar, blockSize/3), diskSource(p.dir)},
			"good breaks, then forger":    {breaking(p.dir, blockSize/3), diskSource(liar)},
			"partial replica, then good":  {diskSource(replica.Dir), diskSource(p.dir)},
			"frames, then the plain file": {breaking(p.dir, blockSize/3), breaking(replica.Dir, blockSize+1)},
		} {
			t.Log(name)
			c := p.newReplica()
			c.Sources = sources
			pull(t, c)
			wantReplicaOf(t, c.Dir, p.dir)
		}
	})
}

func TestRetriesEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPublisher(t)
		c := p.newReplica()
		pull(t, c)
		path := p.release(3).CompressedPath()

		busy := &unreliable{diskSource: diskSource(p.dir), before: func(asked string) error {
			if asked != path {
				return nil
			}
			return &sitefetch.StatusError{Code: http.StatusTooManyRequests, RetryAfter: 20 * time.Second}
		}}
		c.Sources = []Source{busy}

		start := time.Now()
		wantRefused(t, c, "cannot fetch mus_musculus_core: "+p.dir+": the server returned 429")
		if busy.count(path) != maxRounds || time.Since(start) != (maxRounds-1)*20*time.Second {
			t.Errorf("%d requests in %v", busy.count(path), time.Since(start))
		}
	})
}

func TestPublicationChangesDuringAPull(t *testing.T) {
	for _, trigger := range []string{".json", ".zst"} {
		p := newPublisher(t)
		released := false

		c := p.newReplica()
		c.Sources = []Source{&unreliable{diskSource: diskSource(p.dir), before: func(path string) error {
			if strings.HasSuffix(path, trigger) && !released {
				released = true
				p.load("mus_musculus_core", content(3, 100))
				p.publishWithoutHistory() // or the disk would still have the files of the first
			}
			return nil
		}}}

		pull(t, c)
		wantReplicaOf(t, c.Dir, p.dir)
	}
}

func TestBandwidth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPublisher(t)
		p.release(3)
		c := p.newReplica()
		c.Bandwidth = 10_000

		start := time.Now()
		report := pull(t, c)

		speed := float64(report.Transferred) / time.Since(start).Seconds()
		if speed < 9_900 || speed > 10_100 {
			t.Errorf("%.0f bytes a second", speed)
		}
	})
}

func TestLinkedFilesTravel(t *testing.T) {
	p := newPublisher(t)
	c := p.newReplica()

	for seed := range byte(2) {
		path := filepath.Join(t.TempDir(), "known.vcf.gz")
		tabixtest.Write(t, path, fmt.Sprintf("1\t%d\n", seed+1), 1, 2, 2)
		vcf := read(t, path)
		must(t, os.Remove(path))

		// The manifest of a converted file may lack the SHA-256.
		p.load("homo_sapiens_variation", []byte{seed}, func(d *manifest.Database) {
			d.VCF = "known.vcf.gz"
			d.Linked = &manifest.Linked{Relative: "../a", Absolute: path, Size: int64(len(vcf)), Digest: hexSum(vcf)}
		})

		_, err := Publish(t.Context(), p.config())
		wantError(t, err, "known.vcf.gz: it is missing")

		must(t, os.WriteFile(path, vcf, 0o644))
		p.publish()
		must(t, os.Remove(path))
		pull(t, c)

		s, err := folder.Open(c.Dir)
		must(t, err)
		must(t, s.VerifyLinked(t.Context(), s.Manifest.Databases[2].Linked))
		s.Close()
		wantNames(t, "linked files", filesBelow(t, c.Dir+"/linked"), hexSum(vcf)[:16]+".vcf.gz")
	}

	second := p.newReplica()
	second.Sources = []Source{diskSource(c.Dir)}
	if !slices.Contains(pull(t, second).Fetched, "known.vcf.gz") {
		t.Error("a replica does not pass the file on")
	}

	c.Kinds = []string{"core"}
	pull(t, c)
	wantNames(t, "linked files", filesBelow(t, c.Dir+"/linked"))
}
