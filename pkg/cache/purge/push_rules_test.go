package purge

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/rollout"
)

// pushRig is the node "a", whose messages all go to one function. That acts as the node "b".
type pushRig struct {
	*Network
	b        rollout.Peer
	unlisted bool
	respond  func(context.Context, message) (*message, error) // a nil message is the reply of a foreign server
	messages atomic.Int32
}

func newPushRig(respond func(context.Context, message) (*message, error)) *pushRig {
	rig := &pushRig{b: rollout.Peer{Node: "b", URL: "http://b"}, respond: respond}
	rig.Network = New(Config{Self: rollout.Peer{Node: "a"}, Transport: rig, Keys: func() [][]byte { return nil },
		Peers: func() []rollout.Peer {
			if rig.unlisted {
				return nil
			}
			return []rollout.Peer{rig.b}
		}})
	return rig
}

func (rig *pushRig) RoundTrip(r *http.Request) (*http.Response, error) {
	rig.messages.Add(1)
	request, err := open(nil, r.Header, r.Body, "request")
	if err != nil {
		return nil, err
	}

	reply, err := rig.respond(r.Context(), request)
	if err != nil {
		return nil, err
	}

	w := httptest.NewRecorder()
	if reply != nil {
		reply.From = rollout.Peer{Node: "b", URL: "http://b"}
		w.Write(seal(nil, w.Header(), *reply, ""))
	}
	return w.Result(), nil
}

// know sets what the rig has learnt of b before.
func (rig *pushRig) know(heardAgo time.Duration, failed bool) *partner {
	rig.mu.Lock()
	defer rig.mu.Unlock()

	l := rig.partnerLocked(rig.b)
	l.heard, l.failed = time.Now().Add(-heardAgo), failed
	return l
}

func (rig *pushRig) purge(t *testing.T) rollout.Receipt {
	return rig.Purge(t.Context(), Request{Tags: []string{"x"}})
}

func confirms(_ context.Context, request message) (*message, error) {
	return &message{Delta: &delta{Version: request.Delta.Version}}, nil
}

func hangs(ctx context.Context, _ message) (*message, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func failsWith(err error) func(context.Context, message) (*message, error) {
	return func(context.Context, message) (*message, error) { return nil, err }
}

func repliesWith(reply message) func(context.Context, message) (*message, error) {
	return func(context.Context, message) (*message, error) { return new(reply), nil }
}

func TestHowOftenAndHowLongANodeIsPushed(t *testing.T) {
	for name, c := range map[string]struct {
		respond  func(context.Context, message) (*message, error)
		heardAgo time.Duration
		failed   bool
		absence  string

		messages int32
		took     time.Duration
		state    rollout.State
		detail   string
	}{
		"it confirms":        {respond: confirms, messages: 1, state: rollout.Confirmed},
		"it lags behind":     {respond: repliesWith(message{}), messages: maxRounds, detail: errCatchingUp.Error()},
		"it cannot commit":   {respond: repliesWith(message{Failure: "full"}), messages: maxRounds, detail: "full"},
		"it breaks off":      {respond: failsWith(io.EOF), messages: maxRounds, detail: io.EOF.Error()},
		"its process ended":  {respond: failsWith(syscall.ECONNREFUSED), messages: 1, detail: "refused"},
		"it is no node":      {respond: failsWith(nil), messages: maxRounds, detail: "advertise"},
		"it hangs":           {respond: hangs, heardAgo: time.Hour, messages: 1, took: rollout.ReceiptTimeout},
		"it has just failed": {respond: hangs, failed: true, messages: 1, took: rollout.ReceiptTimeout},
		"it has long failed": {respond: hangs, failed: true, heardAgo: time.Hour, messages: 1, took: time.Second},
		"it is away":         {respond: hangs, failed: true, absence: "stopped", detail: "stopped"},
		"it turns out away": {respond: hangs, absence: "stopped", messages: 1, took: rollout.ReceiptTimeout,
			detail: "stopped"},
	} {
		synctest.Test(t, func(t *testing.T) {
			rig := newPushRig(c.respond)
			rig.b.Absence = c.absence
			rig.know(c.heardAgo, c.failed)
			rig.stop() // no exchanges in the background
			if c.state == "" {
				c.state = rollout.Unconfirmed
			}

			began := time.Now()
			got := rig.purge(t).Nodes[1]
			if got.State != c.state || !strings.Contains(got.Detail, c.detail) {
				t.Errorf("%s: got %+v, want %s and %q", name, got, c.state, c.detail)
			}
			if rig.messages.Load() != c.messages || time.Since(began) != c.took {
				t.Errorf("%s: %d messages in %s, want %d in %s", name, rig.messages.Load(), time.Since(began),
					c.messages, c.took)
			}
		})
	}
}

func TestUnlistedNodeInAReceipt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for err, wantLines := range map[error]int{syscall.ECONNREFUSED: 1, io.EOF: 2} {
			rig := newPushRig(failsWith(err))
			rig.unlisted = true
			rig.know(0, false)

			if got := rig.purge(t).Nodes; len(got) != wantLines {
				t.Errorf("after %v: got %+v, want %d lines", err, got, wantLines)
			}
		}
	})
}

func TestPushFollowsANewEpoch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rig := newPushRig(func(ctx context.Context, request message) (*message, error) {
			if request.Delta.Version.Epoch == 0 {
				return &message{Delta: &delta{Version: version{Epoch: 1}}}, nil
			}
			return confirms(ctx, request)
		})
		rig.stop()

		// The second message has the purge of everything, with which the issuer has entered the epoch.
		if receipt := rig.purge(t); !receipt.Complete() || rig.messages.Load() != 2 {
			t.Errorf("got %+v after %d messages, want a confirmation after 2", receipt, rig.messages.Load())
		}
	})

	if (partnerState{confirmed: version{Epoch: 1}}).hasConfirmed(version{Counts: map[string]uint64{"a": 1}}) {
		t.Error("a confirmation from a later epoch counts")
	}
}

func TestLateReplyTakesBackNoConfirmation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rig := newPushRig(confirms)
		l := rig.know(0, false)
		rig.stop()
		rig.purge(t)

		rig.respond = repliesWith(message{Delta: &delta{}})
		err := rig.pushOnce(t.Context(), l, message{Limit: allRecords})
		if s, _ := rig.state(l); err != nil || !s.hasConfirmed(rig.log.Position().version) {
			t.Errorf("got %v, and the confirmed version %+v", err, s.confirmed)
		}
	})
}

// unwritable is a Storage that is empty and stays so.
type unwritable struct{}

func (unwritable) Load(context.Context, string) ([]byte, error) { return nil, nil }
func (unwritable) Save(context.Context, string, []byte) error   { return errors.New("read-only") }

func TestPurgeThatIsSavedNowhere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		withArchive := func() *pushRig {
			rig := newPushRig(confirms)
			rig.stop()
			rig.config.Warning = func() string { return "a general warning" }
			rig.config.Archive = OpenArchive(t.Context(), ArchiveConfig{Log: rig.log, Folder: unwritable{},
				Cache: unwritable{}, Logger: slog.New(slog.DiscardHandler)})
			return rig
		}

		// The other node would give the purge back after a restart.
		got := withArchive().purge(t).Nodes[0]
		if got.State != rollout.Confirmed || !strings.Contains(got.Detail, "read-only") {
			t.Errorf("with another node: got %+v, want a confirmation with the archive's warning", got)
		}

		rig, handover := withArchive(), newPushRig(failsWith(io.EOF))
		handover.log = rig.log
		rig.config.Relatives = &Relatives{network: handover.Network}
		if got := rig.purge(t).Nodes[0]; got.State != rollout.Unconfirmed {
			t.Errorf("with another process that fails: got %+v, want no confirmation", got)
		}
	})
}
