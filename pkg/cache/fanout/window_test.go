package fanout

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/util/limit/budget"
)

// forever is how long the tests wait for a writer that has no limit of its own.
const forever = 2 * openTimeout

// inTinyWindow returns an empty body that has no memory beyond its window.
func inTinyWindow() *Body {
	b := New(-1, MaxBuffered)
	b.Admit(&budget.Budget{Limit: 1}, false)
	b.Space()
	return b
}

// inNewFile returns an empty body in a file. The file fails once it exceeds limit.
func inNewFile(t *testing.T, length, limit int64) *Body {
	diskTier, err := disk.Open(disk.Config{Dir: t.TempDir(), Synchronous: true, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { diskTier.Close() })

	file, err := diskTier.CreateBody(length, limit)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })

	b := NewLong(length, false)
	b.MoveToFile(file)
	return b
}

func mustOpen(t *testing.T, b *Body) *Reader {
	t.Helper()

	r, ok := b.Open(true)
	if !ok {
		t.Fatal("the body takes no reader")
	}
	return r
}

func grow(b *Body, n int) { write(b, make([]byte, n), n) }

// readReady reads all bytes that have arrived. It returns their number, and the error that follows them, if any.
func readReady(t *testing.T, r *Reader) (n int, err error) {
	for {
		p, err := r.Next(t.Context(), false)
		if len(p) == 0 {
			return n, err
		}
		n += len(p)
	}
}

// failFile writes until the body's file fails, and then fills the window. The given reader keeps up until the failure.
func failFile(t *testing.T, b *Body, quick *Reader) {
	for b.Filed() {
		readReady(t, quick)
		grow(b, WindowChunk)
	}
	grow(b, 2*WindowChunk)
}

// pause does what the writer does between two reads. It returns whether the download goes on, and after what time.
func pause(t *testing.T, b *Body) (goesOn bool, took time.Duration) {
	ctx, cancel := context.WithTimeout(t.Context(), forever)
	defer cancel()

	began := time.Now()
	goesOn = b.WaitForRoom(ctx)
	return goesOn, time.Since(began)
}

func TestPaceOfADownload(t *testing.T) {
	for name, c := range map[string]struct {
		body     func(t *testing.T) *Body
		mustWait bool
		goesOn   bool
		after    time.Duration
	}{
		"a window whose reader is one chunk behind": {
			body: func(t *testing.T) *Body {
				b := inTinyWindow()
				mustOpen(t, b)
				grow(b, WindowChunk)
				return b
			},
			mustWait: true, goesOn: true,
		},
		"a window whose reader is further behind": {
			body: func(t *testing.T) *Body {
				b := inTinyWindow()
				mustOpen(t, b)
				grow(b, WindowChunk+1)
				return b
			},
			mustWait: true, after: forever,
		},
		"a window that nobody opens": {
			body: func(t *testing.T) *Body {
				b := inTinyWindow()
				grow(b, WindowChunk)
				return b
			},
			mustWait: true, after: openTimeout,
		},
		"a window that nobody can open any more": {
			body: func(t *testing.T) *Body {
				b := NewLong(-1, false)
				mustOpen(t, b).Close()
				return b
			},
			mustWait: true,
		},
		"a window whose reader has left within a part": {
			body: func(t *testing.T) *Body {
				b := NewLong(10, false)
				b.EndAtMultiplesOf(4)
				grow(b, 5)
				mustOpen(t, b).Close()
				return b
			},
			goesOn: true,
		},
		"a file with a slow reader": {
			body: func(t *testing.T) *Body {
				b := inNewFile(t, -1, MaxBuffered)
				mustOpen(t, b)
				grow(b, 3*WindowChunk)
				return b
			},
			goesOn: true,
		},
		"a file whose reader has left": {
			body: func(t *testing.T) *Body {
				b := inNewFile(t, 10, MaxBuffered)
				grow(b, 9)
				mustOpen(t, b).Close()
				return b
			},
			mustWait: true, after: lingerTime,
		},
		"a complete file whose reader has left": {
			body: func(t *testing.T) *Body {
				b := inNewFile(t, 10, MaxBuffered)
				grow(b, 10)
				mustOpen(t, b).Close()
				return b
			},
			goesOn: true,
		},
		"a file whose reader has left within a part": {
			body: func(t *testing.T) *Body {
				b := inNewFile(t, 10, MaxBuffered)
				b.EndAtMultiplesOf(4)
				grow(b, 5)
				mustOpen(t, b).Close()
				return b
			},
			goesOn: true,
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			b := c.body(t)
			if b.MustWait() != c.mustWait {
				t.Errorf("%s: MustWait is %t", name, !c.mustWait)
			}

			if goesOn, after := pause(t, b); goesOn != c.goesOn || after != c.after {
				t.Errorf("%s: goes on is %t after %s, want %t after %s", name, goesOn, after, c.goesOn, c.after)
			}
		})
	}
}

func TestBodyInMemoryNeverPauses(t *testing.T) {
	b := New(-1, MaxBuffered)
	grow(b, 3*WindowChunk)

	if b.MustWait() {
		t.Error("the writer must wait")
	}
}

func TestWindowKeepsItsStartForTheFirstReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := inTinyWindow()
		grow(b, 2*WindowChunk)
		pause(t, b)

		if n, err := readReady(t, mustOpen(t, b)); n != 2*WindowChunk || err != nil {
			t.Errorf("the reader has got %d bytes and the error %v", n, err)
		}
	})
}

func TestWindowKeepsTheChunkThatIsBeingFilled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := inTinyWindow()
		grow(b, 10)
		readReady(t, mustOpen(t, b))
		pause(t, b)

		if n, _ := readReady(t, mustOpen(t, b)); n != 10 {
			t.Errorf("a later reader has got %d bytes, want 10", n)
		}
	})
}

func TestWindowReusesItsChunks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := inTinyWindow()
		first := b.Space()
		b.Grow(len(first))

		readReady(t, mustOpen(t, b))
		pause(t, b)

		if second := b.Space(); &second[0] != &first[0] {
			t.Error("the window has allocated another chunk")
		}
	})
}

func TestWindowReturnsTheMemoryOfReadChunks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		memory := &budget.Budget{Limit: 4 * WindowChunk}
		b := New(-1, MaxBuffered)
		b.Admit(memory, false)
		r := mustOpen(t, b)

		grow(b, 5*WindowChunk)
		before := memory.Used()
		readReady(t, r)
		pause(t, b)

		if before == 0 || memory.Used() != 0 {
			t.Errorf("the body has reserved %d bytes, and keeps %d", before, memory.Used())
		}
	})
}

func TestFailedFileLeavesOnlyAWillingReaderBehind(t *testing.T) {
	for mayFallBehind, want := range map[bool]time.Duration{true: catchUpTime, false: forever} {
		synctest.Test(t, func(t *testing.T) {
			b := inNewFile(t, -1, 1)
			quick, slow := mustOpen(t, b), mustOpen(t, b)
			if mayFallBehind {
				slow.AllowFallingBehind()
			}

			failFile(t, b, quick)
			readReady(t, quick)
			if _, after := pause(t, b); after != want {
				t.Errorf("may fall behind is %t: the writer has waited for %s, want %s", mayFallBehind, after, want)
			}

			// The slow reader still gets what the file has.
			n, err := readReady(t, slow)
			if n == 0 || (err == ErrBehind) != mayFallBehind {
				t.Errorf("may fall behind is %t: got %d bytes and the error %v", mayFallBehind, n, err)
			}
		})
	}
}

func TestReaderInTheWindowOfAFailedFileIsNotLeftBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := inNewFile(t, -1, 1)
		quick, slow := mustOpen(t, b), mustOpen(t, b)
		slow.AllowFallingBehind()

		failFile(t, b, quick)
		readReady(t, slow)
		grow(b, 2*WindowChunk)
		readReady(t, quick)

		if goesOn, after := pause(t, b); goesOn {
			t.Errorf("the writer has gone on after %s", after)
		}
		if b.file != nil {
			t.Error("the file is still open, although both readers have passed it")
		}
	})
}

func TestWhichReadersAreShared(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for name, c := range map[string]struct {
			body *Body
			want bool
		}{
			"in memory, of known length":   {New(10, MaxBuffered), false},
			"in memory, of unknown length": {New(-1, MaxBuffered), true},
			"in a window":                  {inTinyWindow(), true},
			"in a file":                    {inNewFile(t, -1, MaxBuffered), false},
		} {
			r := mustOpen(t, c.body)
			if r.Shared() {
				t.Errorf("%s: a single reader is shared", name)
			}

			mustOpen(t, c.body)
			if r.Shared() != c.want {
				t.Errorf("%s: one of two readers is shared: want %t", name, c.want)
			}
		}
	})
}

func TestWhenASlowReaderIsInTheWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		filed := inNewFile(t, -1, MaxBuffered)
		filed.budget, filed.cost = &budget.Budget{Limit: 1}, fileMemory

		for name, c := range map[string]struct {
			body     *Body
			complete bool
			want     bool
		}{
			"in memory":                       {body: New(-1, MaxBuffered)},
			"in a window":                     {body: inTinyWindow(), want: true},
			"in a window that is complete":    {body: inTinyWindow(), complete: true},
			"in a file, with a scarce budget": {body: filed},
		} {
			quick, slow := mustOpen(t, c.body), mustOpen(t, c.body)
			grow(c.body, 10)
			readReady(t, quick)
			if c.complete {
				c.body.Finish(io.EOF)
			}

			if slow.InTheWay() != c.want {
				t.Errorf("%s: want %t", name, c.want)
			}
		}
	})
}

// The operator's metric tells whether more memory or a higher limit would have kept a body.
func TestUnstoredReason(t *testing.T) {
	for want, b := range map[string]*Body{
		"":       New(10, MaxBuffered),
		"memory": inTinyWindow(),
		"length": New(MaxBuffered+1, MaxBuffered),
	} {
		if got := b.UnstoredReason(); got != want {
			t.Errorf("the reason is %q, want %q", got, want)
		}
	}
}
