package spool

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"testing"
	"testing/iotest"
	"testing/synctest"
)

// numbered returns n bytes without short repeats.
func numbered(n int) []byte {
	b := make([]byte, n)
	r := rand.New(rand.NewPCG(1, 2))
	for i := range b {
		b[i] = byte(r.Uint32())
	}
	return b
}

// sender counts the bytes read from it.
type sender struct {
	io.Reader
	taken int
}

func (s *sender) Read(p []byte) (int, error) {
	n, err := s.Reader.Read(p)
	s.taken += n
	return n, err
}

// A sender waits for the reader unless the data can overflow to a file.
func TestOverflow(t *testing.T) {
	const length = 3 << 20
	for _, c := range []struct {
		overflow bool
		limit    int64
		taken    int // before anything is read
	}{{false, 10 << 20, memory + block}, {true, 10 << 20, length}, {true, 1 << 20, 1<<20 + memory + block}} {
		synctest.Test(t, func(t *testing.T) {
			content := numbered(length)
			from, disk := &sender{Reader: bytes.NewReader(content)}, &Disk{Limit: c.limit}
			s := New(from, disk)
			s.Overflow(c.overflow)
			synctest.Wait()
			if from.taken != c.taken {
				t.Errorf("%+v: %d bytes were taken", c, from.taken)
			}
			got, err := io.ReadAll(iotest.HalfReader(s))
			if err != nil || !bytes.Equal(got, content) {
				t.Errorf("%+v: other %d bytes, %v", c, len(got), err)
			}
			s.Close()
			if n := disk.used.Load(); n != 0 {
				t.Errorf("%+v: %d bytes are still counted", c, n)
			}
		})
	}
}

// The file is reused when the reader pauses repeatedly.
func TestReuse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		content := numbered(5 << 20)
		s := New(bytes.NewReader(content), &Disk{Limit: 1 << 20})
		var got []byte
		for i := 0; len(got) < len(content); i++ {
			s.Overflow(i%3 > 0)
			synctest.Wait()
			piece := make([]byte, 700<<10)
			n, err := io.ReadFull(s, piece)
			if got = append(got, piece[:n]...); err != nil && err != io.ErrUnexpectedEOF {
				t.Fatal(err)
			}
		}
		if !bytes.Equal(got, content) {
			t.Error("other bytes")
		}
		s.Close()
	})
}

// If the file cannot be written, the source waits for the reader.
func TestNoFile(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir()+"/none")
	content, disk := numbered(1<<20), &Disk{Limit: 10 << 20}
	s := New(bytes.NewReader(content), disk)
	defer s.Close()
	s.Overflow(true)
	if got, err := io.ReadAll(s); err != nil || !bytes.Equal(got, content) || disk.used.Load() != 0 {
		t.Errorf("other %d bytes, %v, %d counted", len(got), err, disk.used.Load())
	}
}

// The reader gets the buffered data before the error.
func TestError(t *testing.T) {
	broken := errors.New("broken")
	s := New(io.MultiReader(bytes.NewReader([]byte("abc")), iotest.ErrReader(broken)), &Disk{})
	defer s.Close()
	if got, err := io.ReadAll(s); string(got) != "abc" || err != broken {
		t.Errorf("%q, %v", got, err)
	}
}

// Close ends the reader, and does not wait for the source.
func TestClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		in, out := io.Pipe()
		disk := &Disk{Limit: 10 << 20}
		s := New(in, disk)
		s.Overflow(true)
		out.Write(numbered(2 << 20))
		read := make(chan error)
		go func() {
			_, err := io.Copy(io.Discard, s)
			read <- err
		}()
		synctest.Wait()
		out.Write([]byte("more"))
		s.Close()
		if err := <-read; err == nil {
			t.Error("the reader saw a clean EOF")
		}
		in.Close()
		<-s.Released()
		if n := disk.used.Load(); n != 0 {
			t.Errorf("%d bytes are still counted", n)
		}
	})
}
