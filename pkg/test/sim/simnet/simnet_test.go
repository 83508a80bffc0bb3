package simnet_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

func TestRequestMeetsTheStateOfTheNetwork(t *testing.T) {
	const limit = time.Minute

	for name, test := range map[string]struct {
		prepare func(simnet.Link, *simnet.Host)
		takes   time.Duration
		err     error
	}{
		"near":     {func(simnet.Link, *simnet.Host) {}, 0, nil},
		"far":      {func(l simnet.Link, _ *simnet.Host) { l.Delay(time.Second) }, 4 * time.Second, nil},
		"pooled":   {func(l simnet.Link, _ *simnet.Host) { l.Delay(time.Second); l.ConnectAtOnce() }, 2 * time.Second, nil},
		"narrow":   {func(l simnet.Link, _ *simnet.Host) { l.Rate(10_000) }, 10 * time.Second, nil},
		"cut":      {func(l simnet.Link, _ *simnet.Host) { l.Cut() }, limit, context.DeadlineExceeded},
		"mended":   {func(l simnet.Link, _ *simnet.Host) { l.Cut(); time.AfterFunc(limit/2, l.Mend) }, limit / 2, nil},
		"isolated": {func(_ simnet.Link, h *simnet.Host) { h.Isolate() }, limit, context.DeadlineExceeded},
		"thawed":   {func(_ simnet.Link, h *simnet.Host) { h.Freeze(); time.AfterFunc(limit/2, h.Thaw) }, limit / 2, nil},
		"killed":   {func(_ simnet.Link, h *simnet.Host) { h.Kill() }, 0, syscall.ECONNREFUSED},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			server := n.Host("server").Serve(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.Write(make([]byte, 100_000))
			}))
			test.prepare(n.Between("client", "server"), n.Host("server"))

			client := n.Host("client").Client()
			client.Timeout = limit

			start := time.Now()
			response, err := client.Get(server.URL)
			if err == nil {
				_, err = io.Copy(io.Discard, response.Body)
			}

			if took := time.Since(start).Round(time.Second); took != test.takes || !errors.Is(err, test.err) {
				t.Errorf("%s: error %v after %v, want %v after %v", name, err, took, test.err, test.takes)
			}
		})
	}
}

func TestFullWindowAndEndOfAConnection(t *testing.T) {
	for name, test := range map[string]struct {
		end               func(*simnet.Conn) error
		readErr, writeErr error // of the other side
	}{
		"close":       {(*simnet.Conn).Close, nil, syscall.EPIPE},
		"close write": {(*simnet.Conn).CloseWrite, nil, nil},
		"reset":       {(*simnet.Conn).Reset, syscall.ECONNRESET, syscall.EPIPE},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			near, far := connect(t, n)

			near.SetWriteDeadline(time.Now().Add(time.Second))
			sent, err := near.Write(make([]byte, 2*simnet.Window))
			if sent != simnet.Window || !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Errorf("%s: wrote %d bytes with error %v, want one window and a timeout", name, sent, err)
			}
			test.end(near.(*simnet.Conn))

			if got, err := io.ReadAll(far); len(got) != sent || !errors.Is(err, test.readErr) {
				t.Errorf("%s: read %d bytes with error %v, want %d with %v", name, len(got), err, sent, test.readErr)
			}
			if _, err := far.Write([]byte("late")); !errors.Is(err, test.writeErr) {
				t.Errorf("%s: a later write gives %v, want %v", name, err, test.writeErr)
			}
		})
	}
}

func TestDatagramMeetsTheStateOfTheNetwork(t *testing.T) {
	const never = time.Minute

	for name, test := range map[string]struct {
		prepare func(simnet.Link, *simnet.Host)
		takes   time.Duration
	}{
		"near":   {func(simnet.Link, *simnet.Host) {}, 0},
		"far":    {func(l simnet.Link, _ *simnet.Host) { l.Delay(time.Second) }, time.Second},
		"lossy":  {func(l simnet.Link, _ *simnet.Host) { l.Lose(func() bool { return true }) }, never},
		"mended": {func(l simnet.Link, _ *simnet.Host) { l.Cut(); time.AfterFunc(time.Second, l.Mend) }, never},
		"thawed": {func(_ simnet.Link, h *simnet.Host) { h.Freeze(); time.AfterFunc(time.Second, h.Thaw) }, time.Second},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			near, far := n.Host("client").ListenPacket(0), n.Host("server").ListenPacket(53)
			test.prepare(n.Everywhere(), n.Host("server"))

			start := time.Now()
			near.WriteTo([]byte("ping"), far.LocalAddr())
			far.SetDeadline(start.Add(never))
			size, from, err := far.ReadFrom(make([]byte, 10))

			arrived := size == 4 && from.String() == near.LocalAddr().String()
			if took := time.Since(start); took != test.takes || arrived != (took < never) {
				t.Errorf("%s: %d bytes from %v after %v (%v), want a wait of %v", name, size, from, took, err, test.takes)
			}
		})
	}
}

func connect(t *testing.T, n *simnet.Network) (near, far net.Conn) {
	listener := n.Host("server").Listen(0)

	near, err := n.Host("client").Dial(t.Context(), "tcp", listener.Addr().String())
	if err == nil {
		far, err = listener.Accept()
	}
	if err != nil {
		t.Fatal(err)
	}
	return near, far
}
