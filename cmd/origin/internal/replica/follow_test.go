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

	"mirrornet/pkg/genomedb/folder"
)

// pass lets simulated time go by, and waits until the Follower rests.
func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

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

		asked := len(source.asked) - source.count(folder.SignatureName)
		pass(time.Minute)
		if len(source.asked)-source.count(folder.SignatureName) != asked {
			t.Errorf("an idle Follower asks for more than the signature: %q", source.asked)
		}

		// A damaged file is fetched again rarely.
		file := p.load("mus_musculus_core", content(3, 100))
		p.publish()
		forge(t, p.dir, file)
		pass(10 * time.Minute)
		if n := source.count(file.CompressedPath()); n < 5 || n > 12 || !f.Status().Failing {
			t.Errorf("%d attempts, and the status %+v", n, f.Status())
		}

		// A new publication is fetched at once. The files of a reader stay until it leaves.
		reader, err := folder.Open(c.Dir)
		must(t, err)
		p.release(4)
		pass(time.Second + readerWait)
		wantReplicaOf(t, c.Dir, p.dir)
		if f.Status() != (Status{}) {
			t.Errorf("the status is %+v", f.Status())
		}

		replaced := reader.Manifest.Databases[1].File
		must(t, reader.Verify(t.Context(), replaced))
		reader.Close()
		pass(time.Minute)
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
