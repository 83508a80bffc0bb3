package fastpath

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/util/limit/budget"
)

func TestLongHeadsWaitForMemory(t *testing.T) {
	for _, name := range []string{"cleartext", "OverTLS"} {
		t.Run(name, func(t *testing.T) {
			memory := &budget.Budget{Limit: longHeadBytes}
			s := serve(t, true, func(srv *http.Server, c *Config) { srv.ReadHeaderTimeout, c.Budget = time.Hour, memory })
			unfinished := "GET /a HTTP/1.1\r\nHost: x\r\nReferer: " + strings.Repeat("x", 20<<10) + "\r\n"

			first, second := s.dial(t), s.dial(t)
			first.send(unfinished)
			until(t, "the first head has its memory", func() bool { return memory.Used() == longHeadBytes })

			second.send(unfinished + "\r\n")
			s.dial(t).get("/a") // a short head passes
			if memory.Used() != longHeadBytes {
				t.Errorf("%d bytes are in use", memory.Used())
			}

			first.send("\r\n")
			first.answer("GET")
			second.answer("GET")
			if memory.Used() != 0 {
				t.Errorf("%d bytes are in use after the heads", memory.Used())
			}
		})
	}
}
