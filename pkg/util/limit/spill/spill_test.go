package spill

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"
)

func noise(n int) []byte {
	b := make([]byte, n)
	rand.NewChaCha8([32]byte{}).Read(b)
	return b
}

// A queue behaves like a buffer, reuses its blocks and stays within the limit.
func TestQueue(t *testing.T) {
	folder, source := t.TempDir(), noise(4*blockSize)

	rapid.Check(t, func(t *rapid.T) {
		disk := &Disk{Folder: folder, Limit: 5 * blockSize}
		q := disk.NewQueue()

		var model bytes.Buffer
		t.Repeat(map[string]func(*rapid.T){
			"write": func(t *rapid.T) {
				p := source[rapid.IntRange(0, len(source)).Draw(t, "from"):]
				n, err := q.Write(p)
				model.Write(p[:n])

				full := err == ErrFull && model.Len() >= 4*blockSize
				if full == (err == nil && n == len(p)) {
					t.Fatalf("wrote %d of %d bytes and holds %d: %v", n, len(p), model.Len(), err)
				}
			},
			"read": func(t *rapid.T) {
				p := make([]byte, rapid.IntRange(0, len(source)).Draw(t, "length"))
				n, _ := io.ReadFull(q, p)
				if !bytes.Equal(p[:n], model.Next(len(p))) {
					t.Fatal("wrong bytes")
				}
			},
			"": func(t *rapid.T) {
				if q.Len() != int64(model.Len()) || disk.Used() > disk.Limit {
					t.Fatalf("length %d, want %d; %d on disk", q.Len(), model.Len(), disk.Used())
				}
			},
		})

		names, _ := os.ReadDir(folder)
		q.Close()
		if len(names) > 0 || disk.Used() != 0 {
			t.Fatalf("left behind: %v, %d bytes", names, disk.Used())
		}
	})
}

// client takes no bytes until resumed is closed, and then fails with err if that is not nil.
type client struct {
	*httptest.ResponseRecorder
	resumed chan struct{}
	err     error
}

func (c *client) Write(p []byte) (int, error) {
	<-c.resumed
	if c.err != nil {
		return 0, c.err
	}
	return c.ResponseRecorder.Write(p)
}

func TestWriterWithPausedClient(t *testing.T) {
	body := noise(1 << 20)

	for name, tt := range map[string]struct {
		folder       string
		limit, ahead int64
		clientErr    error
		accepted     int // while the client pauses
	}{
		"room":           {ahead: DefaultAhead, accepted: len(body)},
		"missing folder": {folder: "missing", ahead: DefaultAhead, accepted: len(body)},
		"client fails":   {ahead: DefaultAhead, accepted: len(body), clientErr: errors.New("gone")},
		"far ahead":      {ahead: 100_000, accepted: largePiece + 100_000},
		"disk full":      {limit: blockSize, ahead: DefaultAhead, accepted: largePiece + blockSize},
		"no disk":        {limit: -1, ahead: DefaultAhead, accepted: largePiece},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				disk := &Disk{Folder: filepath.Join(t.TempDir(), tt.folder), Limit: tt.limit}
				c := &client{httptest.NewRecorder(), make(chan struct{}), tt.clientErr}
				w := disk.NewWriter(c, Patience)
				w.Ahead, w.Blocked = tt.ahead, func() bool { return true }
				w.WriteHeader(http.StatusOK)

				began := time.Now()
				n, err := w.Write(body)
				if n != tt.accepted || (err == ErrBlocked) != (n < len(body)) || time.Since(began) > Patience+fullPatience {
					t.Errorf("accepted %d bytes in %s, %v; want %d", n, time.Since(began), err, tt.accepted)
				}

				close(c.resumed)
				w.Write(body[n:])
				w.FlushError()
				w.Header().Set(http.TrailerPrefix+"Sum", "7")

				if err := w.Close(); err != tt.clientErr || disk.Used() != 0 {
					t.Errorf("Close: %v, and %d bytes stay on disk", err, disk.Used())
				}
				complete := bytes.Equal(c.Body.Bytes(), body) && c.Flushed && c.Result().Trailer.Get("Sum") == "7"
				if complete != (tt.clientErr == nil) {
					t.Errorf("the client got %d bytes and the trailer %v", c.Body.Len(), c.Result().Trailer)
				}
			})
		})
	}
}

func TestFastClientNeedsNoFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk, c, body := new(Disk), httptest.NewRecorder(), noise(1<<20)
		w := disk.NewWriter(c, Patience)
		w.Write(body)

		used := disk.Used()
		if err := w.Close(); err != nil || used != 0 || !bytes.Equal(c.Body.Bytes(), body) {
			t.Errorf("%d bytes sent, %d on disk, %v", c.Body.Len(), used, err)
		}
	})
}

func TestHungDiskIsLeftAloneUntilItResponds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := &Disk{Folder: t.TempDir()}
		q := disk.NewQueue()
		defer q.Close()

		thawed, undone := make(chan struct{}), ""
		_, err := await(disk, func() (string, error) {
			<-thawed
			return "a file", nil
		}, func(late string) { undone = late })

		began := time.Now()
		if _, next := q.Write([]byte("a")); err != errHangs || next != errHangs || time.Since(began) > 0 {
			t.Errorf("got %v, and then %v after %s", err, next, time.Since(began))
		}

		close(thawed)
		synctest.Wait()
		if _, err := q.Write([]byte("a")); err != nil || undone != "a file" {
			t.Errorf("afterwards a write gives %v, and %q was undone", err, undone)
		}
	})
}
