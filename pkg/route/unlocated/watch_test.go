package unlocated

import (
	"net/netip"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

var peer = Sender{Addr: netip.MustParseAddr("10.0.0.5")}

const head = "GET /a HTTP/1.1\r\nHost: a\r\nUser-Agent: curl\r\nx-real-ip: 133.39.1.1\r\n\r\n"

func TestBusyNodePausesForASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w Watch
		for range pauseAfter {
			w.AddHead(peer, []byte(head), time.Now())
		}
		if !w.Paused() {
			t.Errorf("no pause after %d requests, want one", pauseAfter)
		}

		synctest.Sleep(time.Second)
		if w.Paused() {
			t.Error("still paused after a second, want it to go on")
		}
	})
}

func TestAddHeadDoesNotAllocate(t *testing.T) {
	w, request, now := new(Watch), []byte(head), time.Now()
	if n := testing.AllocsPerRun(100, func() { w.AddHead(peer, request, now) }); n > 0 {
		t.Errorf("%v allocations for %q, want none", n, head)
	}
}

// No text of a client reaches a warning.
func FuzzAddHead(f *testing.F) {
	f.Add([]byte(head))
	f.Add([]byte(":\n\nForwarded"))

	f.Fuzz(func(t *testing.T, head []byte) {
		var w Watch
		w.AddHead(peer, head, time.Now())

		for from := range w.since(time.Time{}) {
			if from.header != "" && !slices.Contains(addressHeaders[:], from.header) {
				t.Errorf("%q: header %q, want a known one", head, from.header)
			}
		}
	})
}
