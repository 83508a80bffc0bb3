package replica

import (
	"context"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/manifest"
)

func (p *publisher) archive(name string) {
	p.t.Helper()
	_, err := Archive(p.t.Context(), p.dir, name, 0)
	must(p.t, err)
}

func (p *publisher) retire(name string) {
	p.t.Helper()
	_, err := RemoveArchive(p.t.Context(), p.dir, name)
	must(p.t, err)
}

// newHolder is like newReplica, with --archives all.
func (p *publisher) newHolder() Config {
	c := p.newReplica()
	c.Archives = []string{manifest.AllArchives}
	return c
}

// wantArchives requires that a replica has just these archives, as the publisher has them.
func (p *publisher) wantArchives(c Config, names ...string) {
	p.t.Helper()
	wantNames(p.t, "archives", folder.ArchiveNames(c.Dir), names...)

	for _, name := range names {
		wantReplicaOf(p.t, folder.ArchiveDir(c.Dir, name), folder.ArchiveDir(p.dir, name))
	}
}

func TestReplicaFetchesNoFileThatItHas(t *testing.T) {
	p := newPublisher(t)
	c := p.newHolder()
	pull(t, c)

	p.archive("old")
	next := p.release(3)
	report := pull(t, c)

	p.wantArchives(c, "old")
	if report.Bytes > next.Size+1000 { // with the index
		t.Errorf("%d bytes were fetched for a release of %d", report.Bytes, next.Size)
	}
	wantNames(t, "leftovers", unfinishedArchives(c.Dir))

	// The archive has the files to which a rollback returns.
	must(t, Rollback(t.Context(), RollbackConfig{PublishConfig: p.config(), Done: func(RollbackReport) {}}))
	wantNames(t, "fetched", pull(t, c).Fetched)
	p.wantArchives(c, "old")
}

func TestReplicaFollowsTheListOfArchives(t *testing.T) {
	p := newPublisher(t)
	all, named := p.newHolder(), p.newHolder()
	named.Archives = []string{"b", "later"}

	p.archive("a")
	p.archive("b")
	pull(t, all)
	p.wantArchives(all)

	p.release(3)
	pull(t, all)
	pull(t, named)
	p.wantArchives(all, "a", "b")
	p.wantArchives(named, "b")

	// One name goes, and the other is given to other data.
	p.retire("a")
	p.retire("b")
	p.archive("b")
	if report := pull(t, all); report.Changed {
		t.Errorf("before the publication, a pull gives %+v", report)
	}
	wantNames(t, "retired", p.publish().RetiredArchives, "a", "b")

	plain := all
	plain.Archives = nil
	pull(t, plain)
	wantNames(t, "archives without the flag", folder.ArchiveNames(all.Dir), "a", "b")

	pull(t, all)
	p.wantArchives(all, "b")
}

func TestRollbackRepeatsTheListWithoutRetiredArchives(t *testing.T) {
	p := newPublisher(t)
	p.archive("lost")
	p.archive("retired")
	p.release(3)

	p.archive("unpublished")
	p.retire("retired")
	must(t, os.RemoveAll(folder.ArchiveDir(p.dir, "lost")))
	must(t, Rollback(t.Context(), RollbackConfig{PublishConfig: p.config(), Done: func(RollbackReport) {}}))

	wantNames(t, "listed", listedArchives(t.Context(), p.dir).Names(), "lost")
}

func TestPromotedReplicaDoesNotRetireArchives(t *testing.T) {
	p := newPublisher(t)
	p.archive("old")
	p.release(3)

	c := p.newHolder()
	pull(t, c)
	promoted := &publisher{t: t, dir: c.Dir, keyFile: p.keyFile}
	promoted.retire("old") // only its copy
	must(t, os.Remove(filepath.Join(c.Dir, "replica.json")))

	_, err := Publish(t.Context(), promoted.config())
	wantError(t, err, "archive old")

	promoted.retire("old")
	wantNames(t, "retired", promoted.publish().RetiredArchives, "old")
}

func TestSpeciesSelectWithinArchives(t *testing.T) {
	p := newPublisher(t)
	p.archive("early")
	p.load("danio_rerio_core", content(4, 5000))
	p.publish()
	p.archive("late")
	p.publish()

	c := p.newHolder()
	c.Species = []string{"danio_rerio"}
	pull(t, c)

	p.wantArchives(c, "late")
	if held := folder.ReadArchive(c.Dir, "late").Held.Databases; len(held) != 1 || held[0].Owner != "danio_rerio" {
		t.Errorf("the archive holds %+v", held)
	}
}

func TestFailedArchiveLeavesTheRest(t *testing.T) {
	p := newPublisher(t)
	p.archive("a")
	p.archive("b")
	p.release(3)

	// The source has another archive of that name, with a valid signature.
	source := p.mirror()
	p.retire("a")
	p.archive("a")
	p.publish()
	must(t, os.RemoveAll(folder.ArchiveDir(source, "a")))
	must(t, os.CopyFS(folder.ArchiveDir(source, "a"), os.DirFS(folder.ArchiveDir(p.dir, "a"))))

	c := p.newHolder()
	c.Sources = []Source{diskSource(source)}
	_, err := Pull(t.Context(), c)

	wantError(t, err, "the archive a")
	wantReplicaOf(t, c.Dir, source)
	p.wantArchives(c, "b")
}

func TestDamageOfASharedFileIsMended(t *testing.T) {
	p := newPublisher(t)
	shared := p.release(3)
	p.archive("same")
	p.publish()

	c := p.newHolder()
	f := NewFollower(c, time.Second, slog.New(slog.DiscardHandler))
	must(t, f.poll(t.Context()))

	path := filepath.Join(c.Dir, shared.Path)
	edit(t, path, flipLastByte)
	must(t, os.Chtimes(path, time.Time{}, time.Now().Add(time.Hour)))
	must(t, f.poll(t.Context()))

	wantReplicaOf(t, c.Dir, p.dir)
	p.wantArchives(c, "same")
	if own := folder.ReadArchive(c.Dir, "same").OwnBytes(); own != 0 {
		t.Errorf("the archive takes %d bytes of its own", own)
	}
}

// slowArchives is a source whose archives' databases do not arrive while isStalled is set.
type slowArchives struct {
	diskSource
	isStalled *atomic.Bool
}

func (s slowArchives) below(path string) Source {
	return slowArchives{s.diskSource.below(path).(diskSource), s.isStalled}
}

func (s slowArchives) open(ctx context.Context, m *meter, path string, offset, length int64) (io.ReadCloser, error) {
	isOfArchive := filepath.Base(filepath.Dir(s.String())) == manifest.ArchivesDir
	if isOfArchive && strings.HasPrefix(path, manifest.DatabasesDir) && s.isStalled.Load() {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return s.diskSource.open(ctx, m, path, offset, length)
}

func TestSlowArchiveDelaysNoRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPublisher(t)
		p.archive("old")
		p.release(3)

		source := slowArchives{diskSource(p.dir), new(atomic.Bool)}
		source.isStalled.Store(true)
		c := p.newHolder()
		c.Sources = []Source{source}

		f := NewFollower(c, time.Second, slog.New(slog.DiscardHandler))
		must(t, f.Prepare(t.Context()))
		go f.Run(t.Context())
		time.Sleep(time.Minute)

		p.release(4)
		time.Sleep(5 * time.Second)
		wantReplicaOf(t, c.Dir, p.dir)
		p.wantArchives(c)

		source.isStalled.Store(false)
		p.publish()
		time.Sleep(5 * time.Second)
		p.wantArchives(c, "old")
	})
}

func TestArchiveGetsTheFoldersOwnerAndModes(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give files away")
	}
	const owner = 4711

	p := newPublisher(t)
	must(t, os.Chown(p.dir, owner, owner))
	must(t, os.Chmod(p.dir, 0o750))

	defer syscall.Umask(syscall.Umask(0o077))
	p.archive("old")
	p.publish()

	for path, mode := range map[string]os.FileMode{"..": 0o750, ".": 0o750, "databases": 0o750, "published": 0o750,
		manifest.Name: 0o644, "replica.json": 0o644, ".lock": 0o644} {
		info, err := os.Stat(filepath.Join(folder.ArchiveDir(p.dir, "old"), path))
		must(t, err)

		if ownerOf(info).uid != owner || info.Mode().Perm() != mode {
			t.Errorf("%s has the owner %d and the mode %v", path, ownerOf(info).uid, info.Mode())
		}
	}
}
