package fanout

import (
	"io"
	"testing"
)

func TestLongestBodyInMemory(t *testing.T) {
	for length, want := range map[int64]string{SmallBody: "", SmallBody + 1: "length"} {
		for _, stated := range []int64{length, -1} {
			b := New(stated, SmallBody)
			write(b, make([]byte, length), SmallBody)

			long := want != ""
			if b.UnstoredReason() != want || b.Windowed() != long || b.NeedsFile() != long {
				t.Errorf("%d bytes, stated as %d: windowed is %t for %q", length, stated, b.Windowed(), b.UnstoredReason())
			}

			if _, ok := b.Open(false); stated >= 0 && ok == long {
				t.Errorf("%d bytes: open to other requests is %t", length, ok)
			}
		}
	}
}

func TestOnlyTruncationIsAnError(t *testing.T) {
	for why, want := range map[error]error{io.EOF: nil, ErrAbandoned: nil, ErrTruncated: ErrTruncated} {
		b := New(-1, SmallBody)
		b.Finish(why)
		if b.Err() != want {
			t.Errorf("%v: got %v", why, b.Err())
		}
	}
}
