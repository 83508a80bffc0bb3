package disk

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestHungReadsAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var calls diskCalls
		calls.init(maxDiskReads, time.Second)
		recovered, start := make(chan struct{}), time.Now()

		for range 1000 {
			err := calls.do(t.Context(), func() error { <-recovered; return nil })
			if err != errDiskHangs {
				t.Fatal(err)
			}
		}

		blocked := len(calls.slots)
		if blocked != maxDiskReads/4 || time.Since(start) != time.Duration(blocked)*time.Second {
			t.Errorf("%d threads are blocked after %v", blocked, time.Since(start))
		}

		close(recovered)
		synctest.Wait()
		if err := calls.do(t.Context(), func() error { return nil }); err != nil {
			t.Errorf("after the recovery: %v", err)
		}
	})
}

func TestRemovalsAreNeverForgotten(t *testing.T) {
	var q diskQueue
	q.init()

	const count = maxRemovals + 1000
	for i := range count {
		q.remove(fileNameOf(fmt.Sprint(i)))
	}
	_, removals := q.next()
	for _, r := range removals {
		q.finishRemoval(r, false)
	}

	if held := len(q.removals) + len(q.failed); held != maxRemovals {
		t.Errorf("%d removals are held by name", held)
	}
	for i := range count {
		if _, outdated := q.find(fileNameOf(fmt.Sprint(i))); !outdated {
			t.Fatalf("record %d can be read", i)
		}
	}
}

func FuzzLedger(f *testing.F) {
	f.Add((&ledger{limit: 1 << 30}).appendTo(nil))

	f.Add([]byte("00112233445566778899aabbccddeeff"))

	f.Fuzz(func(t *testing.T, data []byte) {
		name, ok := parseFileName(string(data), 0)
		if ok && hex.EncodeToString(name[:]) != string(data) {
			t.Errorf("the file %q is taken for %x", data, name)
		}

		var l ledger
		if l.parse(data) && !bytes.Equal(l.appendTo(nil), data) {
			t.Error("the ledger changes when it is saved again")
		}
	})
}
