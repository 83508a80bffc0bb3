package health

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"mirrornet/pkg/internal/teststall"
)

func TestProfileDetectsSerialServer(t *testing.T) {
	teststall.Repeat(t, testProfileDetectsSerialServer)
}

func testProfileDetectsSerialServer(t testing.TB) {
	for _, oneByOne := range []bool{false, true} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		go func() {
			for {
				c, err := l.Accept()
				if err != nil {
					return
				}
				serve := func() {
					defer c.Close()
					if _, err := http.ReadRequest(bufio.NewReader(c)); err == nil {
						io.WriteString(c, "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")
					}
				}
				if oneByOne {
					serve()
				} else {
					go serve()
				}
			}
		}()
		h := New(Config{})
		spec := Target{ID: "o", URL: "http://" + l.Addr().String(), ConnectOnly: true}
		measured := &target{Target: spec}
		h.measureProfile(t.Context(), h.client, measured, spec)
		if m := measured.profile; m.oneByOne != oneByOne || m.took == 0 || m.took > time.Second {
			t.Errorf("%+v, want one by one %v", m, oneByOne)
		}
		h.client.CloseIdleConnections()
		l.Close()
	}
}
