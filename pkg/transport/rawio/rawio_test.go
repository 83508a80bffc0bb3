package rawio_test

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/transport/rawio"
)

func pair(t *testing.T) (near, far *net.TCPConn) {
	t.Helper()
	ln, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	if near, err = net.DialTCP("tcp", nil, ln.Addr().(*net.TCPAddr)); err != nil {
		t.Fatal(err)
	}
	if far, err = ln.AcceptTCP(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { near.Close(); far.Close() })
	return near, far
}

func TestStreamLongerThanSocketBuffers(t *testing.T) {
	near, far := pair(t)
	near.SetWriteBuffer(64 << 10)
	want := make([]byte, 2<<20)
	rand.NewChaCha8([32]byte{}).Read(want)
	go func() {
		defer near.Close()
		w := rawio.New(near)
		for part := range slices.Chunk(want, 4001) {
			if n, err := w.Write(part); n != len(part) || err != nil {
				t.Errorf("wrote %d of %d bytes: %v", n, len(part), err)
				return
			}
		}
	}()
	var got bytes.Buffer
	_, err := io.CopyBuffer(struct{ io.Writer }{&got}, rawio.New(far), make([]byte, 100))
	if err != nil || !bytes.Equal(got.Bytes(), want) {
		t.Errorf("the %d bytes read differ from the %d written; error %v", got.Len(), len(want), err)
	}
}

func TestErrorsMatchPackageNet(t *testing.T) {
	for name, c := range map[string]struct {
		cause       func(near, far *net.TCPConn)
		read, write error
	}{
		"deadline": {func(near, _ *net.TCPConn) { near.SetDeadline(time.Unix(1, 0)) },
			os.ErrDeadlineExceeded, os.ErrDeadlineExceeded},
		"closed": {func(near, _ *net.TCPConn) { near.Close() }, net.ErrClosed, net.ErrClosed},
		"reset":  {func(_, far *net.TCPConn) { far.SetLinger(0); far.Close() }, syscall.ECONNRESET, syscall.EPIPE},
	} {
		near, far := pair(t)
		check := func(op string, call func([]byte) (int, error), want error) {
			n, err := call(make([]byte, 1))
			if failed, ok := err.(*net.OpError); n != 0 || !ok || failed.Op != op || !errors.Is(err, want) {
				t.Errorf("%s: %s returned %d, %v; want %v", name, op, n, err, want)
			}
		}
		rw := rawio.New(near)
		c.cause(near, far)
		check("read", rw.Read, c.read)
		check("write", rw.Write, c.write)
	}
}

func TestNoAllocations(t *testing.T) {
	near, far := pair(t)
	w, r, b := rawio.New(near), rawio.New(far), make([]byte, 1)
	if n := testing.AllocsPerRun(100, func() { w.Write(b); r.Read(b) }); n != 0 {
		t.Errorf("%v allocations for a write and a read", n)
	}
}
