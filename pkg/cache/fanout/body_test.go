package fanout

import (
	"bytes"
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"mirrornet/pkg/util/limit/budget"
)

// write puts p into the body as a source would, in pieces of at most n.
func write(b *Body, p []byte, n int) {
	for len(p) > 0 {
		k := copy(b.Space(), p[:min(n, len(p))])
		b.Grow(k)
		p = p[k:]
	}
}

// take reads all of the body.
func take(ctx context.Context, r *Reader) ([]byte, error) {
	var got []byte
	for {
		p, err := r.Next(ctx, true)
		if err != nil {
			return got, err
		}
		got = append(got, p...)
	}
}

// Every reader gets the same bytes, for any body size, chunk size and start time.
func TestReadersGetTheSameBytes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		content := make([]byte, rapid.IntRange(0, 3<<20).Draw(t, "size"))
		for i := range content {
			content[i] = byte(i * 7 >> 3)
		}
		piece := rapid.IntRange(1000, 1<<20).Draw(t, "piece")
		length := int64(-1)
		if rapid.Bool().Draw(t, "declared") {
			length = int64(len(content))
		}
		b := New(length, MaxBuffered)
		half := len(content) / 2
		write(b, content[:half], piece)
		results := make(chan []byte, 3)
		for range 3 {
			r, ok := b.Open(false)
			if !ok {
				t.Fatal("not open")
			}
			go func() {
				got, err := take(context.Background(), r)
				if err != io.EOF {
					got = []byte(err.Error())
				}
				r.Close()
				results <- got
			}()
		}
		write(b, content[half:], piece)
		b.Finish(io.EOF)
		if got := b.Bytes(); !bytes.Equal(got, content) {
			t.Fatalf("whole: %d bytes, want %d", len(got), len(content))
		}
		for range 3 {
			if got := <-results; !bytes.Equal(got, content) {
				t.Fatalf("a reader: %d bytes, want %d", len(got), len(content))
			}
		}
		if late, ok := b.Open(false); !ok {
			t.Fatal("Open failed on a complete body")
		} else if got, err := take(context.Background(), late); err != io.EOF || !bytes.Equal(got, content) {
			t.Fatalf("a late reader: %d bytes, %v", len(got), err)
		}
	})
}

// long returns a windowed body and a reader at its start.
func long(t *testing.T) (b *Body, r *Reader) {
	t.Helper()
	b = New(-1, MaxBuffered)
	r, ok := b.Open(true)
	if !ok {
		t.Fatal("not open")
	}
	write(b, make([]byte, MaxBuffered+1), 1<<20)
	return b, r
}

func (b *Body) held() (n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, c := range b.chunks {
		n += cap(c)
	}
	return n
}

func TestLongBodyIsAWindow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, r := long(t)
		read := 0
		go func() {
			for {
				p, err := r.Next(t.Context(), true)
				if err != nil {
					return
				}
				read += len(p)
			}
		}()
		for range 200 {
			if !b.WaitForRoom(t.Context()) {
				t.Fatal("WaitForRoom failed despite a reader")
			}
			write(b, make([]byte, WindowChunk), 5000)
			if n := b.held(); b.end > MaxBuffered+1<<20 && n > 3*WindowChunk {
				t.Fatalf("%d bytes are held of a long body", n)
			}
		}
		b.Finish(io.EOF)
		synctest.Wait()
		if want := MaxBuffered + 1 + 200*WindowChunk; read != want {
			t.Errorf("read %d, want %d", read, want)
		}
		if _, ok := b.Open(false); ok {
			t.Error("Open succeeded after the first chunk was dropped")
		}
		if _, err := r.ReadAll(t.Context()); err != ErrTooLong {
			t.Errorf("whole: %v", err)
		}
	})
}

func TestInTheWay(t *testing.T) {
	b, quick := long(t)
	slow, _ := b.Open(false)
	if slow.InTheWay() || !slow.Shared() {
		t.Error("readers at the same offset share the body, and neither waits for the other")
	}

	quick.Next(t.Context(), false)
	quick.Next(t.Context(), false)
	if !slow.InTheWay() || quick.InTheWay() {
		t.Error("only the reader that is behind is in the way")
	}

	quick.Close()
	if slow.InTheWay() || slow.Shared() {
		t.Error("a single reader is in nobody's way")
	}

	for length, want := range map[int64]bool{2 << 20: false, 12 << 20: true} {
		b := New(length, MaxBuffered)
		b.Admit(new(budget.Budget), false)
		if r, _ := b.Open(true); r.InTheWay() != want {
			t.Errorf("the reader of %d buffered bytes is in the way: want %t", length, want)
		}
	}
}

// A single stalled reader is not dropped. Without readers, the writer stops.
func TestWriterStopsWithoutReaders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, r := long(t)
		done := make(chan bool, 1)
		go func() { done <- b.WaitForRoom(t.Context()) }()
		<-time.After(10 * openTimeout)
		select {
		case <-done:
			t.Fatal("the only reader was dropped")
		default:
		}
		r.Close()
		start := time.Now()
		if <-done || time.Since(start) > openTimeout {
			t.Errorf("WaitForRoom must fail promptly; it returned after %s", time.Since(start))
		}
	})
}

func TestTruncatedBody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := New(100, MaxBuffered)
		r, _ := b.Open(true)
		ctx, cancel := context.WithCancelCause(t.Context())
		mine := errors.New("mine")
		go func() { <-time.After(time.Second); cancel(mine) }()
		if _, err := r.Next(ctx, true); err != mine {
			t.Errorf("%v", err)
		}
		if _, err := r.ReadAll(ctx); err != mine {
			t.Errorf("whole: %v", err)
		}
		if p, err := r.Next(t.Context(), false); p != nil || err != nil {
			t.Errorf("without waiting: %q %v", p, err)
		}
		write(b, []byte("half"), 4)
		b.Finish(ErrTruncated)
		if p, err := take(t.Context(), r); string(p) != "half" || err != ErrTruncated {
			t.Errorf("%q %v", p, err)
		}
		if _, err := r.ReadAll(t.Context()); err != ErrTruncated {
			t.Errorf("whole: %v", err)
		}
		if _, ok := b.Open(false); ok || b.Err() != ErrTruncated {
			t.Error("Open succeeded on a truncated body")
		}
	})
}
