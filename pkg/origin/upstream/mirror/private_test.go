package mirror

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/standin"
)

// network is the way to the rig's server. Like a real transport, it tells a request that it has a connection.
type network struct{ *rig }

func (n network) RoundTrip(r *http.Request) (*http.Response, error) {
	if n.dropsPackets.Load() {
		select {
		case <-time.After(30 * time.Second):
		case <-r.Context().Done():
		}
		return nil, errors.New("dial: timeout")
	}

	if trace := httptrace.ContextClientTrace(r.Context()); trace != nil {
		trace.GotConn(httptrace.GotConnInfo{})
	}
	return n.server.RoundTrip(r)
}

// startRun starts the mirror as origin run --download does.
func (r *rig) startRun() { r.start(Config{PrivateDir: filepath.Dir(r.dir), Patient: true}) }

// wantWithin is like want, and also checks how long the request takes.
func (r *rig) wantWithin(limit time.Duration, id, release string) {
	r.t.Helper()

	began := time.Now()
	r.want(id, release)
	if took := time.Since(began); took > limit {
		r.t.Fatalf("%s took %v, want at most %v", id, took, limit)
	}
}

func TestKeptAnswerHidesNoNewerOne(t *testing.T) {
	inRig(t, func(r *rig) {
		r.startRun()
		r.want("A", "115")
		ask(r.mirror, "", "B", "C")

		// The data changes within its release, in the second between two runs.
		time.Sleep(time.Millisecond)
		r.release.Store(1)
		r.server.SetDelay(time.Second)
		r.startRun()
		r.want("A", "1")
		r.wantBatch("1", "B", "C")

		r.server.ResetLog()
		r.want("A", "1")
		r.wantBatch("1", "B", "C")
		if sent := r.server.Log().Under("/lookup"); len(sent) > 0 {
			t.Errorf("answers of the same run were fetched again: %v", sent.IDs())
		}
	})
}

func TestKeptAnswerStandsIn(t *testing.T) {
	for name, trouble := range map[string]func(*rig){
		"failing":       func(r *rig) { r.server.SetState(standin.Unavailable) },
		"hung":          func(r *rig) { r.server.SetState(standin.Hung) },
		"slow":          func(r *rig) { r.server.SetDelay(13 * time.Second) },
		"slow database": func(r *rig) { r.server.SetDatabase(standin.DatabaseFrozen) },
		"no database":   func(r *rig) { r.server.SetDatabase(standin.DatabaseStopped) },
		"no connection": func(r *rig) { r.dropsPackets.Store(true) },
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(r *rig) {
				r.startRun()
				r.want("A", "115")
				r.wantBatch("115", "B", "C")
				r.shutDown()

				time.Sleep(365 * 24 * time.Hour)
				trouble(r)
				r.startRun()
				r.wantWithin(4*time.Second, "A", "115")
				r.wantBatch("115", "B", "C")
			})
		})
	}
}

// A request that has a partial answer or a download must get to these as soon as without kept answers.
func TestMissDoesNotWaitForAnAbsentServer(t *testing.T) {
	inRig(t, func(r *rig) {
		r.startRun()
		r.want("A", "115")

		r.dropsPackets.Store(true)
		r.startRun()
		r.wantWithin(0, "B", "")

		r.dropsPackets.Store(false)
		time.Sleep(lifetime)
		r.want("B", "115")
	})
}

func TestNextRunFollowsTheReleaseAtOnce(t *testing.T) {
	for _, c := range []struct {
		release string
		number  int
		delay   time.Duration
	}{{"116", 116, usualDelay}, {"114", 114, usualDelay}, {"116", 116, 13 * time.Second}} {
		inRig(t, func(r *rig) {
			r.startRun()
			r.want("A", "115")
			r.shutDown()

			r.setRelease(c.number)
			r.server.SetDelay(c.delay)
			r.startRun()
			if got := ask(r.mirror, "", "B").Header().Get(header.Release); got != c.release {
				t.Errorf("%+v: the first answer is labelled with release %q", c, got)
			}
			r.want("A", c.release)

			r.server.SetState(standin.Down)
			r.startRun()
			r.want("A", c.release)
			r.want("B", c.release)
		})
	}
}

func TestWhoWaitsForTheRelease(t *testing.T) {
	const delay = 3 * lifetime
	slow := func(r *rig) { r.server.SetDelay(delay) }

	for name, c := range map[string]struct {
		isPatient bool
		trouble   func(*rig)
		longest   time.Duration
		isTold    bool
	}{
		"origin run":       {true, slow, delay, true},
		"origin serve":     {false, slow, 0, false},
		"no connection":    {true, func(r *rig) { r.dropsPackets.Store(true) }, 0, false},
		"a failing server": {true, func(r *rig) { r.server.SetState(standin.Unavailable) }, 2 * time.Second, false},
		"a hung server":    {true, func(r *rig) { r.server.SetState(standin.Hung) }, 4 * lifetime, false},
	} {
		inRig(t, func(r *rig) {
			c.trouble(r)
			r.start(Config{Patient: c.isPatient})

			began := time.Now()
			r.mirror.AwaitRelease(context.Background())
			r.mirror.AwaitRelease(context.Background())

			if took := time.Since(began); took > c.longest || r.mirror.ReleasePending() == c.isTold {
				t.Errorf("%s: waited for %v, and pending is %v", name, took, r.mirror.ReleasePending())
			}
		})
	}
}

// An origin gives a partial answer once the server counts as down.
func TestSlowServerIsNotDownForARun(t *testing.T) {
	for isPatient, want := range map[bool]apispec.UpstreamState{true: apispec.UpstreamSlow, false: apispec.UpstreamDown} {
		inRig(t, func(r *rig) {
			r.start(Config{Patient: isPatient})
			r.server.SetDelay(3 * lifetime)

			go ask(r.mirror, "", "A")
			time.Sleep(2 * lifetime)
			if got := r.mirror.Status().State; got != want {
				t.Errorf("patient: %v; the server is %s after two minutes, want %s", isPatient, got, want)
			}
		})
	}
}

func TestOnlyIfCachedAsksNoServer(t *testing.T) {
	inRig(t, func(r *rig) {
		r.startRun()
		r.want("A", "115")
		r.startRun()
		r.server.ResetLog()

		for id, want := range map[string]int{"A": http.StatusOK, "B": http.StatusGatewayTimeout} {
			if got := ask(r.mirror, "only-if-cached, max-stale", id).Code; got != want {
				t.Errorf("%s: status %d, want %d", id, got, want)
			}
		}
		if got := ask(r.mirror, "only-if-cached", "C", "D").Code; got != http.StatusGatewayTimeout {
			t.Errorf("a batch: status %d, want 504", got)
		}

		synctest.Wait()
		if sent := r.server.Log().Under("/lookup"); len(sent) > 0 {
			t.Errorf("the server was asked for %v", sent.IDs())
		}
	})
}

func TestFullFolderLosesNoEarlierAnswer(t *testing.T) {
	for _, isDiskFull := range []bool{true, false} {
		inRig(t, func(r *rig) {
			r.start(Config{PrivateDir: filepath.Dir(r.dir), Bytes: disk.MinBytes})
			r.want("A", "115")
			if !r.mirror.HasKeptAll() {
				t.Error("an answer is reported as lost although there is room")
			}

			// Each result has its long ID twice, so the batches also exceed the folder's size.
			r.setFull(isDiskFull)
			for batch := range 10 {
				var ids []string
				for i := range 600 {
					ids = append(ids, fmt.Sprintf("B%d-%0240d", batch, i))
				}
				r.wantBatch("115", ids...)
			}

			hasKeptAll := r.mirror.HasKeptAll()
			r.shutDown()
			r.setFull(false)
			if hasKeptAll {
				t.Errorf("full disk: %v; the loss of answers is not reported", isDiskFull)
			}

			r.server.SetState(standin.Down)
			r.startRun()
			r.want("A", "115")
		})
	}
}

func TestKeptAnswersArePrivate(t *testing.T) {
	inRig(t, func(r *rig) {
		private := filepath.Dir(r.dir)
		r.must(os.Chmod(private, 0o777))

		r.startRun()
		info, err := os.Stat(private)
		r.must(err)
		if info.Mode().Perm() != 0o700 || !r.mirror.Keeps() {
			t.Errorf("the folder has the mode %v, and keeps answers: %v", info.Mode(), r.mirror.Keeps())
		}
	})
}

func TestFolderOfAnotherUserIsNotUsed(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give a folder to another user")
	}

	inRig(t, func(r *rig) {
		r.startRun()
		r.want("A", "115")
		r.shutDown()

		private := filepath.Dir(r.dir)
		link := filepath.Join(t.TempDir(), "link")
		r.must(os.Symlink(private, link))
		r.must(os.Lchown(link, 4242, 4242))
		if err := makePrivate(link); err == nil {
			t.Error("another user's link to this user's folder is used")
		}

		r.must(os.Chown(private, 4242, 4242))
		r.startRun()
		r.want("B", "115")

		r.server.SetState(standin.Down)
		r.startRun()
		r.want("A", "")

		r.must(os.Chown(private, 0, 0))
		r.startRun()
		r.want("A", "115")
		r.want("B", "")
	})
}
