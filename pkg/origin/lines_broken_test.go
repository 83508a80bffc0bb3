package origin

import (
	"bytes"
	"io"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

func TestBrokenChunkClosesTheConnection(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		linesServer(t, n, nil)
		for _, before := range []string{"", "8\r\none\ntwo\n\r\n"} {
			c, err := n.Host("client").Dial(t.Context(), "tcp", "origin:80")
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			c.SetDeadline(time.Now().Add(20 * time.Second))
			io.WriteString(c, "POST /echo HTTP/1.1\r\nHost: a\r\nAccept: application/x-ndjson\r\nContent-Type: text/plain\r\n"+
				"Transfer-Encoding: chunked\r\n\r\n"+before+"zz\r\nGET /other HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
			if text, err := io.ReadAll(c); err != nil || bytes.Count(text, []byte("HTTP/1.1 ")) > 1 {
				t.Errorf("after %q: the rest of the body was read as a request: %v\n%s", before, err, text)
			}
		}
	})
}
