package proxyproto

import (
	"net"
	"net/http"
	"testing"
	"time"

	"mirrornet/pkg/transport/fastpath"
)

type fixedListener struct {
	net.Listener
	conn net.Conn
}

func (l fixedListener) Accept() (net.Conn, error) { return l.conn, nil }

func TestOnlyDirectConnectionsAreMeasured(t *testing.T) {
	for trusted, want := range map[string]int{"127.0.0.0/8": 0, "10.0.0.0/8": 1} {
		_, accepted := connect(t, trusted, time.Minute)
		socket, measured := fixedListener{conn: accepted}, 0
		measure := func(*net.TCPConn) { measured++ }
		plain, err := fastpath.Wrap(socket, new(http.Server), fastpath.Config{Table: new(fastpath.Table), Closing: measure})
		if err != nil {
			t.Fatal(err)
		}
		c, _ := plain.Accept()
		c.Close()
		if measured != want {
			t.Errorf("trusting %s: %d measurements, want %d", trusted, measured, want)
		}
	}
}
