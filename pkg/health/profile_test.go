package health

import (
	"bufio"
	"io"
	"net/http"
	"testing"
	"time"

	"mirrornet/pkg/internal/testkit/simnet"
)

func TestProfileDetectsSerialServer(t *testing.T) {
	for _, oneByOne := range []bool{false, true} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			l := n.Host("o").Listen(80)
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
			h := newOn(n, Config{})
			spec := Target{ID: "o", URL: "http://" + l.Addr().String(), ConnectOnly: true}
			measured := &target{Target: spec}
			h.measureProfile(t.Context(), h.client, measured, spec)
			if m := measured.profile; m.oneByOne != oneByOne || m.took == 0 || m.took > time.Second {
				t.Errorf("%+v, want one by one %v", m, oneByOne)
			}
		})
	}
}
