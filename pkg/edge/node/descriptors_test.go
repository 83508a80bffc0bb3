package node

import (
	"bytes"
	"log/slog"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// exhausted is a listener in a process that has run out of file descriptors.
type exhausted struct{}

func (exhausted) Accept() (net.Conn, error) {
	return nil, &net.OpError{Op: "accept", Net: "tcp", Err: os.NewSyscallError("accept4", syscall.EMFILE)}
}
func (exhausted) Close() error   { return nil }
func (exhausted) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 80} }

// A shortage of file descriptors is logged once, with the limit. It is logged again only after a pause.
func TestNoFileDescriptors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		a := &watchedListener{Listener: exhausted{}, logger: slog.New(slog.NewTextHandler(&log, nil))}
		for range 100 {
			if _, err := a.Accept(); err == nil {
				t.Fatal("accepted")
			}
			time.Sleep(time.Second)
		}
		if text := log.String(); strings.Count(text, "\n") != 1 ||
			!strings.Contains(text, "no file descriptors are left") || strings.Contains(text, "limit=0") ||
			!strings.Contains(text, "limit=") {
			t.Error(text)
		}
		time.Sleep(fullAgain)
		a.Accept()
		if text := log.String(); strings.Count(text, "\n") != 2 {
			t.Error(text)
		}
	})
}
