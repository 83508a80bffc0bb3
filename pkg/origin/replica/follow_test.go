package replica

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/manifest"
)

func TestFollower(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPublisher(t)

		var down atomic.Bool
		source := &unreliable{diskSource: diskSource(p.dir), before: func(string) error {
			if down.Load() {
				return errors.New("connection refused")
			}
			return nil
		}}

		c := p.newReplica()
		c.Sources = []Source{source}
		var log bytes.Buffer
		f := NewFollower(c, time.Second, slog.New(slog.NewTextHandler(&log, nil)))

		// An empty folder waits for its source.
		down.Store(true)
		time.AfterFunc(time.Hour, func() { down.Store(false) })
		must(t, f.Prepare(t.Context()))
		wantReplicaOf(t, c.Dir, p.dir)
		if n := strings.Count(log.String(), "connection refused"); n != 1 {
			t.Errorf("the failure was logged %d times", n)
		}

		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go f.Run(ctx)
		synctest.Wait()

		asked := len(source.asked) - source.count(manifest.SignatureName)
		synctest.Sleep(time.Minute)
		if len(source.asked)-source.count(manifest.SignatureName) != asked {
			t.Errorf("an idle Follower asks for more than the signature: %q", source.asked)
		}

		// A damaged file is fetched again rarely.
		file := p.load("mus_musculus_core", content(3, 100))
		p.publish()
		forge(t, p.dir, file)
		synctest.Sleep(10 * time.Minute)
		if n := source.count(file.CompressedPath()); n < 5 || n > 12 || !f.Status().Failing {
			t.Errorf("%d attempts, and the status %+v", n, f.Status())
		}

		// A new publication is fetched at once. The files of a reader stay until it leaves.
		reader, err := folder.Open(c.Dir)
		must(t, err)
		p.release(4)
		synctest.Sleep(time.Second + readerWait)
		wantReplicaOf(t, c.Dir, p.dir)
		if f.Status() != (Status{}) {
			t.Errorf("the status is %+v", f.Status())
		}

		replaced := reader.Manifest.Databases[1].File
		must(t, reader.Verify(t.Context(), replaced))
		reader.Close()
		synctest.Sleep(time.Minute)
		if _, err := os.Stat(reader.Path(replaced)); err == nil {
			t.Error("the replaced file is left")
		}
	})
}

func TestPrepare(t *testing.T) {
	p := newPublisher(t)
	c := p.newReplica()
	prepare := func(c Config) error {
		return NewFollower(c, time.Second, slog.New(slog.DiscardHandler)).Prepare(t.Context())
	}

	foreign := c
	foreign.Keys = []PublicKey{newPublisher(t).key}
	wantError(t, prepare(foreign), "not a --public-key")

	must(t, prepare(c))
	must(t, prepare(foreign)) // a folder with data needs no source

	must(t, os.RemoveAll(c.Dir+"/databases"))
	must(t, prepare(c))
	wantReplicaOf(t, c.Dir, p.dir)
}

func TestFollowerMendsItsFolder(t *testing.T) {
	damages := map[string]func(t *testing.T, path string){
		"lost":      func(t *testing.T, path string) { must(t, os.Remove(path)) },
		"truncated": func(t *testing.T, path string) { must(t, os.Truncate(path, 10)) },
		"replaced": func(t *testing.T, path string) {
			must(t, os.WriteFile(path+".new", make([]byte, sizeOf(path)), 0o644))
			must(t, os.Chtimes(path+".new", time.Time{}, time.Unix(1, 0)))
			must(t, os.Rename(path+".new", path))
		},
	}

	synctest.Test(t, func(t *testing.T) {
		p := newPublisher(t)
		c := p.newReplica()
		c.Species = []string{"mouse"}
		pull(t, c)

		f := NewFollower(c, time.Second, slog.New(slog.DiscardHandler))
		must(t, f.poll(t.Context()))

		for _, name := range filesBelow(t, c.Dir) {
			if name == ".lock" || name == ".node-lock" {
				continue
			}
			path := c.Dir + "/" + name
			want := read(t, path)

			for kind, damage := range damages {
				damage(t, path)
				err := f.poll(t.Context())

				got, _ := os.ReadFile(path)
				if err != nil || !bytes.Equal(got, want) {
					t.Fatalf("%s is still %s; the error is %v", name, kind, err)
				}
			}
		}

		must(t, os.RemoveAll(c.Dir))
		must(t, f.poll(t.Context()))
		wantReplicaOf(t, c.Dir, p.dir)
	})
}

func TestPullMendsAFileThatWasWrittenLater(t *testing.T) {
	p := newPublisher(t)
	f := p.load("mus_musculus_core", content(3, 100))
	p.publish()
	c := p.newReplica()
	pull(t, c)

	path := c.Dir + "/" + f.Path
	must(t, os.Chtimes(path, time.Time{}, time.Now().Add(time.Hour)))
	wantNames(t, "a touched file", pull(t, c).Fetched)

	edit(t, path, flipLastByte)
	must(t, os.Chtimes(path, time.Time{}, time.Now().Add(time.Hour)))
	wantNames(t, "a changed file", pull(t, c).Fetched, "mus_musculus_core")
	wantReplicaOf(t, c.Dir, p.dir)
}

func TestRootPullsForTheOwner(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("run this test as root: it changes the owner of files")
	}

	c := newPublisher(t).newReplica()
	service := owner{uid: 12345, gid: 12346}
	must(t, os.Chown(c.Dir, service.uid, service.gid))
	c.Dir += "/new/"
	pull(t, c)

	for _, path := range []string{".", ".lock", ".node-lock", "databases", "published", manifest.Name} {
		info, err := os.Stat(c.Dir + path)
		must(t, err)
		if ownerOf(info) != service {
			t.Errorf("%s belongs to %v", path, ownerOf(info))
		}
	}
}
