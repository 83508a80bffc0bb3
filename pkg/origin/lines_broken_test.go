package origin

import (
	"bytes"
	"io"
	"net"
	"testing"
	"time"
)

func TestBrokenChunkClosesTheConnection(t *testing.T) {
	s := linesServer(t, nil)
	for _, before := range []string{"", "8\r\none\ntwo\n\r\n"} {
		c, err := net.Dial("tcp", s.Listener.Addr().String())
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
}
